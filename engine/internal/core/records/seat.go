package records

import (
	"context"
	"sort"

	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// scanSeat finds the booking that has the query's seat, and ends the walk.
func (w *bookingWalk) scanSeat(ctx context.Context) error {
	at := w.at
	w.at = position{group: at.group + 1}
	return txn.Read(ctx, w.onlyEvent, func(v txn.View) error {
		seats, err := v.Resolve([]string{w.SeatID}, 1)
		if err != nil {
			return err
		}
		n := bookingWith(v.Inventory(), seats[0])
		if n == 0 {
			return nil
		}
		if moved := v.Office.PaidFor(v.No, n); moved != 0 { // n only records the extra payment for moving another booking
			n = moved // the seat's surcharge is paid, and the booking is about to get the seat
		}
		if n > at.number && w.selects(v.Office, boxoffice.OrderAt{Event: v.No, Booking: n}) {
			w.found = append(w.found, position{at.group, v.No, n})
		}
		return nil
	})
}

// bookingWith returns the number of the booking that has a seat, or 0 if there is none.
func bookingWith(e *inventory.Event, seat uint32) uint32 {
	if e.Status(seat) != inventory.Booked {
		return 0
	}
	hold := e.Owner(seat)
	if h, known := e.Hold(hold); known {
		return h.Booking()
	}
	// The hold's record is dropped a day after the sale, so search for the booking that refers to it. Bookings are nearly in the
	// order of their holds, except those that were moved, so the search starts where the hold would be in that order.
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
