//go:build slow && !race

package released

import (
	"encoding/json"
	"os/exec"
	"strings"
	"testing"

	"github.com/usherhq/usher/proptest/process"
)

// TestDemoKeepsTheDataOfARelease: the data directory of a release's demo opens with its sales.
func TestDemoKeepsTheDataOfARelease(t *testing.T) {
	t.Parallel()
	released, _ := newest(t)
	dir := t.TempDir()
	run := func(binary string, args ...string) []byte {
		t.Helper()
		var stderr strings.Builder
		c := exec.Command(binary, append(args, "--data", dir, "--json")...)
		c.Stderr = &stderr
		out, err := c.Output()
		if err != nil {
			t.Fatalf("%v: %v\n%s", args, err, &stderr)
		}
		return out
	}
	bookings := func() (sum int) {
		t.Helper()
		var report struct {
			Replicas []struct {
				Groups []struct{ Bookings int }
			}
		}
		if err := json.Unmarshal(run(process.Binary(t), "check"), &report); err != nil || len(report.Replicas) != 3 {
			t.Fatalf("%+v, %v", report, err)
		}
		for _, group := range report.Replicas[0].Groups {
			sum += group.Bookings
		}
		return sum
	}
	demo := []string{"demo", "--listen", "127.0.0.1:0", "--admin-listen", "off", "--duration", "1s", "--no-buyers"}

	run(released, demo...) // the theatre begins with hundreds of bookings
	before := bookings()
	run(process.Binary(t), append(demo, "--rush")...)
	if after := bookings(); after != before || before == 0 {
		t.Errorf("%d bookings before the upgrade, and %d after it", before, after)
	}
}
