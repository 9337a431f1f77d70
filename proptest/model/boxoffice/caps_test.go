package boxoffice

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

func TestCapsAgainstModel(t *testing.T) {
	t.Parallel()
	property.Check(t, NewCapHouse)
}

// TestCapsFromSeeds makes longer runs, and shows that the steps reach what they are for.
func TestCapsFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Once("late payment booked: true", "late payment booked: false", "offered without a type", "paid exchange", "resold", "taken back", "archived")
	for _, c := range []any{&shard.Hold{}, &boxoffice.ChangeHold{}, &boxoffice.SetPartyTerms{}, &boxoffice.ChangeTickets{}} {
		for _, err := range []error{boxoffice.ErrTypeSoldOut, boxoffice.ErrTypeNotOnSale} {
			reach[fmt.Sprintf("%T: %v", c, err)] = 1
		}
	}
	property.Seeds(t, 6, 200, reach, func(d property.Dice) (property.Tally, error) {
		h, err := NewCapHouse(d)
		if err != nil {
			return nil, err
		}
		return h.Seen, property.Play(200, property.Stepper(h), h.Thaw)
	})
}
