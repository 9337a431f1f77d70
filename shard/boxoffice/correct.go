package boxoffice

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// This file lets staff correct a booking's money. Corrections are entries in the event's journal, the list of what became of
// payments after their sale. A payment is identified by a booking record: the booking itself, or a hidden record for an extra
// payment that was made for an exchange. A "tender" is the means of payment.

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

// Fields encodes the command for the log, or decodes it.
func (c *CorrectLedger) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Booking)
	fields.List(f, &c.Entries, maxPaidChanges, func(f *fields.Fields, e *shard.JournalEntry) { e.Fields(f) })
	key(f, &c.Key)
}

// apply makes all of the corrections, or none. It fails with ErrBookingChanged if the money that the organizer has kept is no longer
// the amount that the caller has read (the entry's From).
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
			o.seats.NoteChange(now, c.Event, c.Booking, inventory.ChangeDetails)
		}
	})
}

// refuse returns why the corrections cannot be made, or nil. Each must be about the booking's sale, or one of its extra payments.
func (c *CorrectLedger) refuse(o *Office) error {
	if !o.seats.BookingIsShown(c.Event, c.Booking) {
		return inventory.ErrUnknownBooking
	}
	for i, entry := range c.Entries {
		isOutOfOrder := i > 0 && entry.Payment <= c.Entries[i-1].Payment
		switch {
		case !entry.Valid(), isOutOfOrder, !o.isPaymentOf(c.Event, c.Booking, entry.Payment):
			return inventory.ErrBadRequest
		case entry.Kind == shard.JournalTender: // needs no further check
		case entry.Reason != shard.RefundOfKept || entry.Amount > entry.From:
			return inventory.ErrBadRequest
		case entry.From != o.seats.Kept(c.Event, entry.Payment):
			return ErrBookingChanged
		}
	}
	return nil
}

// isPaymentOf reports whether a payment is the booking's sale, or one of its extra payments.
func (o *Office) isPaymentOf(event, booking, payment uint32) bool {
	return payment == booking || o.PaidFor(event, payment) == booking
}
