package records

import (
	"context"
	"sort"

	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// scanSeat finds the booking of the query's seat. There is at most one, so this is the walk's only step.
func (w *bookingWalk) scanSeat(ctx context.Context) error {
	at := w.at
	w.at = position{group: at.group + 1} // beyond the walk's only group, which ends the walk
	return txn.Read(ctx, w.onlyEvent, func(v txn.View) error {
		seats, err := v.Resolve([]string{w.SeatID}, 1)
		if err != nil {
			return err
		}
		booking := bookingWith(v.Inventory(), seats[0])
		if booking == 0 {
			return nil
		}

		// The record may be just the surcharge that was paid to move another booking to this seat. That booking is about to get
		// the seat, so it is the result.
		if moved := v.Office.PaidFor(v.No, booking); moved != 0 {
			booking = moved
		}
		if booking > at.number && w.selects(v.Office, boxoffice.OrderAt{Event: v.No, Booking: booking}) {
			w.found = append(w.found, position{at.group, v.No, booking})
		}
		return nil
	})
}

// bookingWith returns a seat's booking, or 0. The state leads from a seat only to its hold.
func bookingWith(e *inventory.Event, seat uint32) uint32 {
	if e.Status(seat) != inventory.Booked {
		return 0
	}
	hold := e.Owner(seat)
	if h, known := e.Hold(hold); known {
		return h.Booking()
	}

	// The hold's record is dropped a day after the sale. Bookings are nearly in the order of their holds, except those that were
	// moved, so the search starts where the hold would be, and widens.
	count := int(e.Bookings())
	guess := 1 + sort.Search(count, func(i int) bool { return e.Booking(uint32(i+1)).Hold >= hold })
	for distance := range count + 1 {
		for _, n := range [...]int{guess + distance, guess - distance - 1} {
			if 1 <= n && n <= count && e.Booking(uint32(n)).Hold == hold {
				return uint32(n)
			}
		}
	}
	return 0
}
