package boxoffice

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// AnnounceBooking moves a booking over several events to the end of the feed, after another group has changed the tickets in one
// of them. From shard.RelayVersion on, shard.Relay does that.
type AnnounceBooking struct {
	Event, Booking uint32
	Key            inventory.Key
}

var opAnnounceBooking = opcode.Define[AnnounceBooking](opcode.Op{Number: 23, Since: shard.AcrossGroupsVersion, Office: true})

func (*AnnounceBooking) Op() *opcode.Op { return opAnnounceBooking }

// Fields implements [fields.Value].
func (c *AnnounceBooking) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Booking)
	key(f, &c.Key)
}

// apply moves the booking unless it is cancelled, so that a cancellation stays in the feed.
func (c *AnnounceBooking) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, &c.Key, out, func(*inventory.Event) {
		if !o.seats.BookingIsShown(c.Event, c.Booking) {
			out.Err = inventory.ErrUnknownBooking
		} else if o.isBooked(c.Event, c.Booking) {
			o.seats.NoteChange(now, c.Event, c.Booking, inventory.ChangeDetails)
		}
	})
}
