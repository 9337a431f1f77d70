//go:build slow && !race

package checkout

import (
	"testing"

	"github.com/usherhq/usher/proptest/plant"
)

func TestSagaBugsAreNoticed(t *testing.T) {
	t.Parallel()
	plant.MustNoticeBug(t, "-sagas", "-seeds", "40000")
}

func TestBugsCanBePlanted(t *testing.T) {
	t.Parallel()
	plant.MustCompile(t)
}
