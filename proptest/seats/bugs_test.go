//go:build slow && !race

package seats

import (
	"testing"

	"github.com/usherhq/usher/proptest/plant"
)

// TestSourceBugsAreNoticed gives each bug 2,000 runs. The test stops at the first run that notices the
// bug, so a high limit costs little. With only 40 runs, a bug that one run in thirty notices would be
// missed in one of four cases.
func TestSourceBugsAreNoticed(t *testing.T) {
	t.Parallel()
	plant.MustNoticeBug(t, "-seeds", "2000")
}

func TestBugsCanBePlanted(t *testing.T) {
	t.Parallel()
	plant.MustCompile(t)
}
