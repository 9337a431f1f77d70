package boxoffice

import (
	"testing"

	"github.com/usherhq/usher/proptest/internal/property"
)

func TestTourFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Once(
		"hold refused", "claim refused", "change refused", "late payment refused", "request refused", "acceptance refused",
		"refused from memory", "evicted",
	)
	property.Seeds(t, 10, 200, reach, func(d property.Dice) (property.Tally, error) {
		h, err := NewTourHouse(d)
		if err != nil {
			return nil, err
		}
		return h.Seen, property.Play(300, property.Stepper(h), h.Thaw)
	})
}

func TestGuaranteeFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Once(
		"claim refused", "change refused", "late payment refused", "block refused", "channel refused", "chart refused", "import refused",
		"refused from memory", "overridden", "promise restored", "offered", "admitted to the last places",
	)
	property.Seeds(t, 10, 200, reach, func(d property.Dice) (property.Tally, error) {
		h, err := NewGuaranteeHouse(d)
		if err != nil {
			return nil, err
		}
		return h.Seen, property.Play(300, property.Stepper(h), h.Thaw)
	})
}

func TestNetworksFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Once(
		"waits for the network's places", "claimed from another network", "claimed more than a tenth", "hold grown",
		"promise taken over", "takeover ends a deferral", "full with a network above its share",
	)
	property.Seeds(t, 6, 100, reach, func(d property.Dice) (property.Tally, error) {
		h, err := NewNetworkHouse(d)
		if err != nil {
			return nil, err
		}
		return h.Seen, property.Play(150, property.Stepper(h), h.Thaw)
	})
}
