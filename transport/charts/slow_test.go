//go:build slow

package charts

import (
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/chart"
)

// The number of problems is bounded, so that a file of a million bad lines does not cause a gigabyte of messages.
func TestHostileCSV(t *testing.T) {
	_, err := Import([]byte(csvHead+strings.Repeat("x,y\n", 150_000)), "csv", "")
	problems := err.(*chart.BadChart).Problems
	if n := len(problems); n != 100_001 || !strings.Contains(problems[n-1].Problem, "50000") {
		t.Errorf("%d problems, the last %v", n, problems[n-1])
	}
	_, err = Import([]byte(csvHead+strings.Repeat("a,S,1,1,c\n", chart.MaxSeats+5)), "csv", "")
	if p := err.(*chart.BadChart).Problems[0]; p.Where != "line 1000002" || !strings.Contains(p.Problem, "1000000") {
		t.Errorf("too many seats: %v", p)
	}
}
