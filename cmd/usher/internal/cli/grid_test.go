package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mattn/go-runewidth"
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
	text := strings.Join(lines, "\n") + " "
	for i := range 58 {
		if !strings.Contains(text, fmt.Sprintf("二楼-%d ", i)) || !strings.Contains(text, fmt.Sprintf("1,%03d", i)) {
			t.Errorf("section %d is missing", i)
		}
	}
	for _, line := range lines {
		if n := runewidth.StringWidth(line); n > pageWidth || n != runewidth.StringWidth(lines[0]) && n != runewidth.StringWidth(lines[len(lines)-1]) {
			t.Errorf("%d columns: %q", n, line)
		}
	}
}
