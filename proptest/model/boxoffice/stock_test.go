package boxoffice

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

func TestStockFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Once(
		"offered", "party passed over", "retry of *boxoffice.Adjust", "retry of *boxoffice.WriteOff", "retry of *boxoffice.ChangeTickets",
	)
	expect := func(err error, steps ...string) {
		for _, step := range steps {
			reach[fmt.Sprintf("%s: %v", step, err)] = 1
		}
	}
	expect(nil, "adjust 1", "adjust 2", "new item", "block", "unblock", "hold of both nights", "change", "exchange", "confirm", "confirm late")
	for _, what := range []string{"all", "units", "a night's units"} {
		expect(nil, "return of "+what, "write-off of "+what)
	}
	expect(nil, "late write-off")
	expect(boxoffice.ErrBookingCancelled, "late write-off")
	expect(boxoffice.ErrCountChanged, "adjust 1", "adjust 2")
	expect(inventory.ErrSeatsUnavailable, "adjust 1", "adjust 2", "hold", "hold of both nights", "change", "exchange", "block")
	expect(inventory.ErrProductLimit, "hold", "hold of both nights", "change", "exchange", "join")
	for _, why := range []error{inventory.ErrSeatsUnavailable, inventory.ErrProductLimit} {
		expect(inventory.ErrHoldExpired, fmt.Sprintf("confirm late (%v)", why))
	}
	property.Seeds(t, 10, 200, reach, func(d property.Dice) (property.Tally, error) {
		h, err := NewStockHouse(d)
		if err != nil {
			return nil, err
		}
		return h.Seen, property.Play(300, property.Stepper(h), h.Thaw)
	})
}
