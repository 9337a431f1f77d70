package shard

import (
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// RecordDispute records a chargeback, or its outcome.
//
// Money that was charged back must not be refunded too. Cancellations, moves and resales know nothing of disputes, and add their
// refunds to the checkout. The checkout's driver, the leader's job that calls the provider, sends no refund while
// CheckoutInfo.Disputes withholds it. If the organizer wins, the refund is sent. Otherwise the driver makes sure that it was not
// sent before, and reports ReportCovered: the chargeback then "covers", or replaces, the refund up to the disputed amount.
type RecordDispute struct {
	dispute.Report
	Cancel bool // if the report adds or changes a dispute, cancel the booking too
	Key    inventory.Key
}

var opRecordDispute = opcode.Define[RecordDispute](opcode.Op{Number: 165, Since: TicketsVersion})

func (*RecordDispute) Op() *opcode.Op                         { return opRecordDispute }
func (c *RecordDispute) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }

func (c *RecordDispute) Fields(f *fields.Fields) {
	f.Nested(&c.Report, 8*dispute.MaxText)
	f.Flags(&c.Cancel)
	keyField(f, &c.Key)
}

// apply is idempotent. out.Count is 1 if the dispute's status has changed, and out.Number is the booking that callers see, or 0.
// The error is ErrPaymentOpen while the payment may still get a booking.
func (c *RecordDispute) apply(s *State, now int64, out *Result) {
	s.Once(now, c.Event, &c.Key, out, func(e *inventory.Event) {
		if out.Err = c.refuse(s, e); out.Err != nil {
			return
		}
		out.Number = s.shownBooking(c.Payment)
		n, record := s.disputes.Find(c.Payment, c.ID)
		isNew := n == 0
		if !isNew && !record.ChangedBy(&c.Report) {
			return
		}

		// If the buyer now keeps less than the dispute has covered, the difference must be refunded after all.
		s.beginFeed()
		if isNew {
			record.OpenedAt = now
		}
		if record.Status != c.Status {
			out.Count = 1
			if c.Status != dispute.Open {
				record.ClosedAt = max(now, 1) // 0 would mean that it is not closed
			}
		}
		record.Report = c.Report
		uncovered := max(record.Covered-record.Lost(), 0)
		record.Covered -= uncovered
		s.disputes.Put(n, record, s.gen)
		s.oweAgain(now, e, c.Payment, uncovered)
		if checkoutNo := s.checkoutOfPayment(c.Payment); s.checkouts.Get(checkoutNo) != nil {
			s.changes.add(checkoutNo) // wakes the checkout's driver, which may now send or withhold a refund
		}

		if c.Booking == 0 {
			return
		}
		if c.Cancel {
			s.cancelAndRefund(now, e, out.Number)
		}
		s.noteChangeAll(now, e, out.Number, inventory.ChangeDisputed, nil)
	})
}

func (c *RecordDispute) refuse(s *State, e *inventory.Event) error {
	switch {
	case !c.Valid() || c.RespondBy > maxStamp || s.version < TicketsVersion:
		return inventory.ErrBadRequest
	case !s.hasPayment(c.Payment):
		return inventory.ErrUnknownBooking
	case c.Booking != 0 && !s.bookingIsShown(e, s.shownBooking(c.Payment)):
		return inventory.ErrUnknownBooking
	}

	// A report that names no booking must wait if the payment has a booking by now, or may still get one.
	r := s.checkouts.Get(s.checkoutOfPayment(c.Payment))
	if c.Booking != 0 || r == nil {
		return nil
	}
	mayStillBeBooked := r.state == CheckoutPaying || r.state == CheckoutLapsed || r.state == CheckoutDeclined
	if r.booking != 0 || mayStillBeBooked {
		return ErrPaymentOpen
	}
	return nil
}

// Disputes returns the group's disputes, for reading.
func (s *State) Disputes() *dispute.Table { return &s.disputes }

func (s *State) hasPayment(p dispute.Payment) bool {
	if int(p.Event) >= len(s.events) || s.Deleted(p.Event) {
		return false
	}
	e := s.Head(p.Event)
	return p.Booking <= e.Bookings() && p.Hold <= e.LastHold()
}

// shownBooking returns the booking that a payment is for, resolving an extra payment, or 0.
func (s *State) shownBooking(p dispute.Payment) uint32 {
	if paidFor := s.PaidFor(p.Event, p.Booking); paidFor != 0 {
		return paidFor
	}
	return p.Booking
}

// checkoutOfPayment returns the number of a payment's checkout, which may be 0 or forgotten.
func (s *State) checkoutOfPayment(p dispute.Payment) uint32 {
	if p.Booking != 0 {
		return s.at(p.Event).Booking(p.Booking).Checkout
	}
	c, _ := s.CheckoutTry(p.Event, p.Hold, p.Try)
	return c.Number
}

func (r *checkout) disputeKey() dispute.Payment {
	if r.booking != 0 {
		return dispute.Payment{Event: r.event, Booking: r.booking}
	}
	return dispute.Payment{Event: r.event, Hold: r.hold, Try: r.try}
}

func (s *State) describe(n uint32, r *checkout) CheckoutInfo {
	c := r.info(n)
	c.Disputes = s.disputes.Totals(r.disputeKey())
	return c
}

func (s *State) covered(e *inventory.Event, n uint32) int64 {
	return s.disputes.Totals(dispute.Payment{Event: e.No(), Booking: n}).Covered
}

// disputed returns the amount of a record's open and lost disputes, less the refunds that they have covered and the refunds that
// are pending.
func (s *State) disputed(e *inventory.Event, n uint32) (amount int64) {
	for _, d := range s.disputes.Of(dispute.Payment{Event: e.No(), Booking: n}) {
		if d.Status != dispute.Won {
			amount += d.Amount - d.Covered
		}
	}
	return max(amount-s.Refunding(e.Booking(n)), 0)
}

// coverRefund applies ReportCovered: it reduces the refund by the disputes' Credit.
func (s *State) coverRefund(t *transition) {
	key := t.checkout.disputeKey()
	r := &t.checkout

	// The report names the totals that the driver saw, and is outdated if they have changed since.
	totals := s.disputes.Totals(key)
	isOutdated := t.settle.Step != r.returned || t.settle.Amount != totals.Covered
	if totals.Open || totals.Credit == 0 || isOutdated {
		return
	}
	if r.state == CheckoutUnwinding { // its driver refunds whatever remains
		s.disputes.Cover(key, totals.Credit, s.gen)
		s.changes.add(t.number)
		return
	}

	covered := s.disputes.Cover(key, r.refunding, s.gen)
	s.record(t.now, s.at(r.event), JournalEntry{Payment: r.booking, Kind: JournalCovered, Amount: covered, From: r.returned})
	r.refunding -= covered
	if r.refunding == 0 {
		r.refunding = r.next
		r.next = 0
	}
	money := inventory.MoneyReturning
	if r.refunding == 0 {
		money = inventory.MoneyTaken
		r.finish(t.now, CheckoutCaptured)
	}
	s.putCheckout(t.number, *r)
	s.noteChangeAll(t.now, s.own(r.event), r.booking, inventory.ChangeDisputed, func(b *inventory.Booking) { b.Money = money })
	if paidFor := s.PaidFor(r.event, r.booking); paidFor != 0 {
		s.noteChange(t.now, s.own(r.event), paidFor, inventory.ChangeDisputed, nil)
	}
}

// oweAgain makes amount due to the buyer again. A chargeback had replaced refunds of that amount, and has been reversed.
func (s *State) oweAgain(now int64, e *inventory.Event, p dispute.Payment, amount int64) {
	n := s.checkoutOfPayment(p)
	r := s.checkouts.Get(n)
	isForgotten := r == nil && p.Booking == 0               // without a booking, the checkout cannot be rebuilt
	isUnwinding := r != nil && r.state == CheckoutUnwinding // its driver refunds whatever remains
	if amount == 0 || isForgotten || isUnwinding {
		return
	}

	// A payment without a booking is unwanted as a whole.
	if p.Booking == 0 {
		next := *r
		next.unwind(r.reason)
		next.taken = true
		s.putCheckout(n, next)
		return
	}

	if r == nil {
		n = s.reviveCheckout(now, e, p.Booking, amount)
		r = s.checkouts.Get(n)
	}
	next := *r
	amount = min(amount, next.refundable()-s.covered(e, p.Booking))
	switch {
	case amount <= 0:
	case next.state == CheckoutRefunding:
		next.next += amount
	default:
		next.state = CheckoutRefunding
		next.endedAt = 0
		next.refunding = amount
	}
	s.putCheckout(n, next)

	for _, part := range s.bookedTogether(e, p.Booking) {
		s.own(part.Event).Amend(part.Booking, func(b *inventory.Booking) {
			b.Checkout = n
			if next.state == CheckoutRefunding {
				b.Money = inventory.MoneyReturning
			}
		})
	}
}
