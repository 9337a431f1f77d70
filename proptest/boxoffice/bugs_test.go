//go:build slow && !race

package boxoffice

import (
	"testing"

	"github.com/usherhq/usher/proptest/plant"
)

func TestOfficeBugsAreNoticed(t *testing.T) {
	t.Parallel()
	plant.MustNoticeBug(t, "-office", "-seeds", "2000")
}

func TestBugsCanBePlanted(t *testing.T) {
	t.Parallel()
	plant.MustCompile(t)
}
