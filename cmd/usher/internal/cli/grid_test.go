package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jedib0t/go-pretty/v6/text"
)

// A stadium's sections fit on a screen, in any script, and none is left out.
func TestGridOfAStadium(t *testing.T) {
	g := NewGrid("SECTION", "ROWS", "SEATS", "COMPANION")
	for i := range 58 {
		g.Add(fmt.Sprintf("二楼-%d", i), i+1, 1000+i, 0)
	}
	lines := g.Lines()
	if len(lines) > 21 || strings.Contains(lines[0], "COMPANION") {
		t.Errorf("%d lines:\n%s", len(lines), strings.Join(lines, "\n"))
	}
	all := strings.Join(lines, "\n") + " "
	for i := range 58 {
		if !strings.Contains(all, fmt.Sprintf("二楼-%d ", i)) || !strings.Contains(all, fmt.Sprintf("1,%03d", i)) {
			t.Errorf("section %d is missing", i)
		}
	}
	for _, line := range lines {
		if n := text.StringWidth(line); n > pageWidth || n != text.StringWidth(lines[0]) && n != text.StringWidth(lines[len(lines)-1]) {
			t.Errorf("%d columns: %q", n, line)
		}
	}
}
