package boxoffice

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// CorrectLedger corrects the record of a booking's money: it changes how a payment was made (cash or card), or refunds money that
// the organizer kept at a cancellation. The booking may be cancelled.
type CorrectLedger struct {
	Event, Booking uint32
	// Entries lists the corrections, ascending by payment; their At is ignored. Each is either a shard.JournalTender, or a refund
	// with the reason shard.RefundOfKept. In a refund, From is the kept amount that the caller has read, so that a concurrent change
	// is noticed.
	Entries []shard.JournalEntry
	Key     inventory.Key
}

var opCorrectLedger = opcode.Define[CorrectLedger](opcode.Op{Number: 210, Since: shard.LineageVersion, Office: true})

func (*CorrectLedger) Op() *opcode.Op { return opCorrectLedger }

func (c *CorrectLedger) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Booking)
	fields.List(f, &c.Entries, maxExtraPayments, func(f *fields.Fields, e *shard.JournalEntry) { e.Fields(f) })
	key(f, &c.Key)
}

// apply makes all of the corrections, or none. The error is ErrBookingChanged if another amount is kept by now.
func (c *CorrectLedger) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, &c.Key, out, func(*inventory.Event) {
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
			o.seats.NoteChange(now, c.Event, c.Booking, inventory.ChangeDetails, nil)
		}
	})
}

// refuse returns why the corrections cannot be made, or nil. Each must be about the booking's sale, or one of its extra payments.
func (c *CorrectLedger) refuse(o *Office) error {
	if !o.seats.BookingIsShown(c.Event, c.Booking) {
		return inventory.ErrUnknownBooking
	}
	for i, e := range c.Entries {
		switch {
		case !e.Valid(), i > 0 && e.Payment <= c.Entries[i-1].Payment, e.Payment != c.Booking && o.PaidFor(c.Event, e.Payment) != c.Booking:
			return inventory.ErrBadRequest
		case e.Kind == shard.JournalTender: // needs no further check
		case e.Reason != shard.RefundOfKept || e.Amount > e.From:
			return inventory.ErrBadRequest
		case e.From != o.seats.Kept(c.Event, e.Payment):
			return ErrBookingChanged
		}
	}
	return nil
}
