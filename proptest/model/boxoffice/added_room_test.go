package boxoffice

import (
	"testing"

	"github.com/usherhq/usher/proptest/internal/property"
)

func TestAddedRoomsAgainstModel(t *testing.T) {
	t.Parallel()
	property.Check(t, NewRush)
}

// TestAddedRoomsFromSeeds makes longer runs, and shows that the steps reach what they are for.
func TestAddedRoomsFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Once(
		"night gets a room that exists: false", "night gets a room that exists: true", "change retried", "hold from before the room is booked",
		"night named twice", "stale event", "stale other night", "night left out", "night of another room", "invalid room",
		"guarantee for several nights", "cancelled event",
	)
	property.Seeds(t, 10, 200, reach, func(d property.Dice) (property.Tally, error) {
		r, err := NewRush(d)
		if err != nil {
			return nil, err
		}
		return r.Seen, property.Play(100, property.Stepper(r), r.Thaw)
	})
}
