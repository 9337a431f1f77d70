package blocks

import (
	"testing"

	"github.com/usherhq/usher/proptest/chance"
	_ "github.com/usherhq/usher/shard/ballast" // fewer collections
	"github.com/usherhq/usher/shard/inventory"
)

func TestBlocksAgainstModel(t *testing.T) {
	t.Parallel()
	chance.Check(t, NewHouse)
}

// TestBlocksFromSeeds makes longer runs, and shows that the steps reach what they are for.
func TestBlocksFromSeeds(t *testing.T) {
	t.Parallel()
	reach := chance.Once(
		"a seat ended free", "a seat ended taken", "a place ended free", "a place ended taken", "channel ended", "blocked places taken out",
		"more places than the channel has", "a channel's hold changed", "moved with a channel's places", "moved into a channel",
		inventory.ErrBadRequest.Error(), inventory.ErrUnknownChannel.Error(), inventory.ErrSeatsUnavailable.Error(),
	)
	chance.Seeds(t, 40, 400, reach, func(d chance.Dice) (chance.Tally, error) {
		h, err := NewHouse(d)
		if err != nil {
			return nil, err
		}
		return h.Seen, chance.Play(200, chance.Stepper(h), h.Thaw)
	})
}
