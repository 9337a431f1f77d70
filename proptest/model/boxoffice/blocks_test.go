package boxoffice

import (
	"testing"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

func TestBlocksAgainstModel(t *testing.T) {
	t.Parallel()
	property.Check(t, NewBlockHouse)
}

// TestBlocksFromSeeds makes longer runs, and shows that the steps reach what they are for.
func TestBlocksFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Once(
		"a seat ended free", "a seat ended taken", "a place ended free", "a place ended taken", "channel ended", "blocked places taken out",
		"more places than the channel has", "a channel's hold changed", "moved with a channel's places", "moved into a channel",
		inventory.ErrBadRequest.Error(), inventory.ErrUnknownChannel.Error(), inventory.ErrSeatsUnavailable.Error(), boxoffice.ErrChartChanged.Error(),
	)
	property.Seeds(t, 10, 400, reach, func(d property.Dice) (property.Tally, error) {
		h, err := NewBlockHouse(d)
		if err != nil {
			return nil, err
		}
		return h.Seen, property.Play(200, property.Stepper(h), h.Thaw)
	})
}
