//go:build slow

package features

import (
	"testing"

	"github.com/usherhq/usher/proptest/chance"
)

// TestFeaturesNearSellOut begins each run with a rush of buyers, since other runs rarely sell a night out.
func TestFeaturesNearSellOut(t *testing.T) {
	t.Parallel()
	chance.Seeds(t, 4, 20, chance.Once("waiting room of a sold-out night"), inWorld(t, func(w *world) error {
		w.open()
		for range 150 {
			w.buy()
		}
		return chance.Play(50, chance.Stepper(w), w.Thaw)
	}))
}
