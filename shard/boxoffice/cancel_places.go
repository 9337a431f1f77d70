package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// CancelPlaces is shard.CancelSeats for a booking whose places in one area have different prices. It cancels the last
// of them first, so the refund is right only as long as the booking has the places that it was computed for.
type CancelPlaces struct {
	Cancel shard.CancelSeats
	Has    []uint32 // the booking's seats and places, as in shard.Hold
}

var opCancelPlaces = opcode.Define[CancelPlaces](opcode.Op{Number: 31, Since: 8, Office: true})

func (*CancelPlaces) Op() *opcode.Op { return opCancelPlaces }

func (c *CancelPlaces) Fields(f *fields.Fields) {
	f.U32(&c.Cancel.Event)
	f.U32(&c.Cancel.Booking)
	f.U32s(&c.Cancel.Seats, seating.MaxSeatsPerHold)
	f.I64(&c.Cancel.Refund)
	f.U32s(&c.Has, seating.MaxSeatsPerHold)
	key(f, &c.Cancel.Key)
}

// apply has the result of shard.CancelSeats, or ErrBookingChanged if the booking has other places than c.Has.
func (c *CancelPlaces) apply(o *Office, now int64, out *shard.Result) {
	cancel := c.Cancel
	cancel.Key = inventory.Key{} // Once remembers the result
	o.seats.Once(now, cancel.Event, &c.Cancel.Key, out, func(e *inventory.Event) {
		booked := o.seats.BookingIsShown(cancel.Event, cancel.Booking) && e.Booking(cancel.Booking).State == inventory.BookingBooked
		if booked && !slices.Equal(c.Has, e.BookingSeats(cancel.Booking)) {
			out.Err = ErrBookingChanged
			return
		}
		o.seats.Apply(now, &cancel, out)
	})
}
