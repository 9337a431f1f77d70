//go:build slow && !race

package guides

import "testing"

func TestSlowCallGuide(t *testing.T) {
	t.Parallel()
	g := Open(t, "docs/operations/monitoring.md", " 2>", " --log-level warn 2>") // the guides run with the level error
	g.Follow()
	if left := g.Running(); left != "" {
		t.Errorf("the page leaves this running:\n%s", left)
	}
}
