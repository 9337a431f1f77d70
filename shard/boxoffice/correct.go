package boxoffice

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// CorrectLedger changes a payment's tender (cash or card), or refunds money that the organizer kept at a cancellation. It makes
// all of the corrections or none. The booking may be cancelled.
type CorrectLedger struct {
	Event, Booking uint32
	// Entries lists the corrections, ascending by payment; their At is ignored. Each is either a shard.JournalTender, or a refund
	// with the reason shard.RefundOfKept. In a refund, From is the kept amount that the caller has read, so that a concurrent
	// change fails with ErrBookingChanged.
	Entries []shard.JournalEntry
	Key     inventory.Key
}

var opCorrectLedger = opcode.Define[CorrectLedger](opcode.Op{Number: 210, Since: shard.LineageVersion, Office: true})

func (*CorrectLedger) Op() *opcode.Op { return opCorrectLedger }

// Fields implements [fields.Value].
func (c *CorrectLedger) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Booking)
	fields.List(f, &c.Entries, maxPaidChanges, func(f *fields.Fields, e *shard.JournalEntry) { e.Fields(f) })
	key(f, &c.Key)
}

func (c *CorrectLedger) apply(o *Office, now int64, out *shard.Result) {
	o.seats.OnceForever(now, c.Event, &c.Key, out, func(*inventory.Event) {
		if out.Err = c.refuse(o); out.Err != nil {
			return
		}
		for _, e := range c.Entries {
			e.At = now
			if e.Kind == shard.JournalTender {
				o.Record(c.Event, e)
			} else {
				o.seats.RefundKept(now, c.Event, e.Payment, e.Amount)
			}
		}
		out.Number = c.Booking
		if len(c.Entries) > 0 {
			o.seats.NoteChange(now, c.Event, c.Booking, inventory.ChangeDetails)
		}
	})
}

func (c *CorrectLedger) refuse(o *Office) error {
	if !o.seats.BookingIsShown(c.Event, c.Booking) {
		return inventory.ErrUnknownBooking
	}
	for i, entry := range c.Entries {
		isOutOfOrder := i > 0 && entry.Payment <= c.Entries[i-1].Payment
		switch {
		case !entry.Valid(), isOutOfOrder, !o.isPaymentOf(c.Event, c.Booking, entry.Payment):
			return inventory.ErrBadRequest
		case entry.Kind == shard.JournalTender:
		case entry.Reason != shard.RefundOfKept || entry.Amount > entry.From:
			return inventory.ErrBadRequest
		case entry.From != o.seats.Kept(c.Event, entry.Payment):
			return ErrBookingChanged
		}
	}
	return nil
}

func (o *Office) isPaymentOf(event, booking, payment uint32) bool {
	return payment == booking || o.PaidFor(event, payment) == booking
}
