//go:build slow

package features

import (
	"testing"

	"github.com/usherhq/usher/proptest/internal/property"
)

// TestFeaturesNearSellOut begins each run with a rush of buyers, since other runs rarely sell a night out.
func TestFeaturesNearSellOut(t *testing.T) {
	t.Parallel()
	property.Seeds(t, 4, 20, property.Once("waiting room of a sold-out night"), inWorld(t, func(w *world) error {
		w.open()
		for range 150 {
			w.buy()
		}
		return property.Play(50, property.Stepper(w), w.Thaw)
	}))
}
