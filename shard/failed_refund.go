package shard

import (
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/table"
)

// RefundFailure is a provider's report that a refund has failed after its checkout had counted it as made, as when the buyer's bank
// returns it. The money is then owed to the buyer, and no checkout refunds it again.
type RefundFailure struct {
	Event     uint32
	Booking   uint32 // the payment's booking record; 0 if the payment has bought nothing
	Hold, Try uint32 // the attempt to pay
	// From and Amount locate the refund within the payment's refunded money, as in a JournalPayout.
	From, Amount int64
	Replaced     int64 // how much of Amount staff have refunded again at the provider
	Currency     [3]byte
	FailedAt     int64  // unix ms
	ID           string // the provider's id of the refund
	Method       string
	PaymentID    string
	Reason       string // the provider's text
}

// Fields implements [fields.Value].
func (r *RefundFailure) Fields(f *fields.Fields) {
	for _, v := range [...]*uint32{&r.Event, &r.Booking, &r.Hold, &r.Try} {
		f.U32(v)
	}
	for _, v := range [...]*int64{&r.From, &r.Amount, &r.Replaced, &r.FailedAt} {
		f.I64(v)
	}
	f.Raw(r.Currency[:])
	f.Text(&r.ID, inventory.MaxPaymentLen)
	f.Text(&r.Method, MaxMethodLen)
	f.Text(&r.PaymentID, inventory.MaxPaymentLen)
	f.Text(&r.Reason, inventory.MaxReasonLen)
}

// maxRefundFailure is more than the bytes of a RefundFailure, or of a FailedRefund.
const maxRefundFailure = 2 << 10

// Payment returns the key under which the payment's disputes and failed refunds are stored.
func (r *RefundFailure) Payment() dispute.Payment {
	if r.Booking != 0 {
		return dispute.Payment{Event: r.Event, Booking: r.Booking}
	}
	return dispute.Payment{Event: r.Event, Hold: r.Hold, Try: r.Try}
}

func (r *RefundFailure) valid() bool {
	validRange := r.From >= 0 && r.Amount > 0 && max(r.From, r.Amount) <= dispute.MaxAmount
	validReplaced := r.Replaced >= 0 && r.Replaced <= r.Amount
	validTime := r.FailedAt > 0 && r.FailedAt <= maxStamp
	return validRange && validReplaced && validTime && r.ID != "" && r.Hold != 0
}

// FailedRefund is a stored RefundFailure. It is kept forever.
//
// Payouts settle its range from the beginning, and refunds at the provider from the end, so PaidOut + Replaced <= Amount.
type FailedRefund struct {
	RefundFailure
	PaidOut int64  // how much staff have paid without the provider
	Shown   uint32 // the booking that callers see, which differs from Booking for an extra payment
}

// Fields implements [fields.Value].
func (r *FailedRefund) Fields(f *fields.Fields) {
	r.RefundFailure.Fields(f)
	f.I64(&r.PaidOut)
	f.U32(&r.Shown)
}

// Unsettled returns the amount that is neither paid out nor replaced. A chargeback may cover it: see State.OwedFor.
func (r *FailedRefund) Unsettled() int64 { return r.Amount - r.PaidOut - r.Replaced }

// OwedFor returns how much of a failed refund the buyer is still owed. As in the ledger, a lost chargeback covers the newest refunds
// first. Read-only.
func (s *State) OwedFor(r *FailedRefund) int64 {
	credit := s.disputes.Totals(r.Payment()).Credit
	for _, other := range s.FailedRefundsOf(r.Payment()) {
		if other.From > r.From {
			credit -= other.Unsettled()
		}
	}
	return max(r.Unsettled()-max(credit, 0), 0)
}

// RecordFailedRefund stores a RefundFailure. For a refund that is already stored, it only updates Replaced.
type RecordFailedRefund struct{ RefundFailure }

var opRecordFailedRefund = opcode.Define[RecordFailedRefund](opcode.Op{Number: 166, Since: FailedRefundsVersion})

// FailedRefundsVersion stores the refunds that fail late, and lets a payout state its payer once.
const FailedRefundsVersion = 20

func (*RecordFailedRefund) Op() *opcode.Op { return opRecordFailedRefund }

func (c *RecordFailedRefund) Fields(f *fields.Fields) { f.Nested(&c.RefundFailure, maxRefundFailure) }

// apply is idempotent. out.Count is 1 if more money is owed than before.
func (c *RecordFailedRefund) apply(s *State, now int64, out *Result) {
	s.Once(now, c.Event, new(inventory.Key), out, func(e *inventory.Event) {
		n, record := s.failedRefunds.find(c.Payment(), c.ID)
		if out.Err = c.refuse(s, e, n == 0); out.Err != nil {
			return
		}
		before := record
		if n == 0 {
			record = FailedRefund{RefundFailure: c.RefundFailure, Shown: s.shownBooking(c.Payment())}
		}
		record.Replaced = min(c.Replaced, record.Amount-record.PaidOut)
		if record == before {
			return
		}

		if record.Unsettled() > before.Unsettled() {
			out.Count = 1
		}
		s.failedRefunds.put(n, record, s.gen)
		s.publishFailedRefund(now, &record)
	})
}

func (c *RecordFailedRefund) refuse(s *State, e *inventory.Event, isNew bool) error {
	switch {
	case !c.valid():
		return inventory.ErrBadRequest
	case !s.hasPaymentOf(&c.RefundFailure):
		return inventory.ErrUnknownBooking
	case c.Booking == 0 || !isNew:
		return nil
	case !s.bookingIsShown(e, s.shownBooking(c.Payment())):
		return inventory.ErrUnknownBooking
	case c.From+c.Amount > s.PaidAmount(e.Booking(c.Booking)):
		return inventory.ErrBadRequest
	}

	// No money may be owed twice, or be owed after it was paid out.
	overlaps := func(from, amount int64) bool { return from < c.From+c.Amount && c.From < from+amount }
	for _, other := range s.FailedRefundsOf(c.Payment()) {
		if overlaps(other.From, other.Amount) {
			return inventory.ErrBadRequest
		}
	}
	for entry := range s.office.Journal(c.Event, c.Booking) {
		if entry.Kind == JournalPayout && overlaps(entry.From, entry.Amount) {
			return inventory.ErrBadRequest
		}
	}
	return nil
}

func (s *State) hasPaymentOf(r *RefundFailure) bool {
	return s.hasPayment(dispute.Payment{Event: r.Event, Booking: r.Booking, Hold: r.Hold})
}

func (s *State) publishFailedRefund(now int64, r *FailedRefund) {
	s.beginFeed()
	if r.Shown != 0 {
		s.noteChangeAll(now, s.own(r.Event), r.Shown, inventory.ChangeDetails, nil)
	}
}

// EndFailedRefund is EndPayment for a failed refund, whose checkout may be forgotten.
type EndFailedRefund struct {
	Event      uint32
	Number     uint32 // of the failed refund
	By, Reason string // as in EndPayment
}

var opEndFailedRefund = opcode.Define[EndFailedRefund](opcode.Op{Number: 167, Since: FailedRefundsVersion})

func (*EndFailedRefund) Op() *opcode.Op { return opEndFailedRefund }

func (c *EndFailedRefund) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	fields.Fixed32(f, &c.Number)
	fields.Blob(f, fields.Len8, &c.By, MaxByLen)
	fields.Blob(f, fields.Len8, &c.Reason, inventory.MaxReasonLen)
	f.Require(c.By != "" && len(c.By) <= MaxByLen, "the operator's name is empty or too long")
	f.Require(c.Reason != "", "the reason is empty")
}

// apply records a payout of all that is owed, and is idempotent. out.Count is 1 if something was owed. The error is ErrMoneyWanted
// while the payment has an open dispute.
func (c *EndFailedRefund) apply(s *State, now int64, out *Result) {
	s.Once(now, c.Event, new(inventory.Key), out, func(e *inventory.Event) {
		stored := s.failedRefunds.records.Get(c.Number)
		switch {
		case stored == nil || stored.Event != c.Event:
			out.Err = ErrUnknownCheckout
		case s.OwedFor(stored) == 0:
		case s.disputes.Totals(stored.Payment()).Open:
			out.Err = ErrMoneyWanted
		default:
			c.end(s, now, e, *stored)
			out.Count = 1
		}
	})
}

func (c *EndFailedRefund) end(s *State, now int64, e *inventory.Event, r FailedRefund) {
	owed := s.OwedFor(&r)
	if r.Booking != 0 {
		s.record(now, e, JournalEntry{Payment: r.Booking, Kind: JournalPayout, From: r.From + r.PaidOut, Amount: owed, By: c.By})
	}
	r.PaidOut += owed
	s.failedRefunds.put(c.Number, r, s.gen)
	s.publishFailedRefund(now, &r)

	number := table.Add(&s.endings, s.gen)
	table.Put(&s.endings, number, ending{
		at: now, state: CheckoutRefunded, event: r.Event, hold: r.Hold, booking: r.Shown, try: r.Try, step: r.From,
		amount: owed, currency: r.Currency, method: r.Method, payment: r.PaymentID, by: c.By, reason: c.Reason,
	}, s.gen)
}

// PaysReplacedRefund reports whether a JournalPayout includes money that staff have refunded again at the provider. Read-only.
func (s *State) PaysReplacedRefund(event uint32, payout *JournalEntry) bool {
	for _, r := range s.FailedRefundsOf(dispute.Payment{Event: event, Booking: payout.Payment}) {
		end := r.From + r.Amount
		if payout.overlap(end-r.Replaced, end) > 0 {
			return true
		}
	}
	return false
}

// SettleFailedRefunds counts a new JournalPayout towards the failed refunds that it pays.
func (s *State) SettleFailedRefunds(event uint32, payout *JournalEntry) {
	for n, stored := range s.FailedRefundsOf(dispute.Payment{Event: event, Booking: payout.Payment}) {
		r := *stored
		r.PaidOut += payout.overlap(r.From, r.From+r.Amount)
		s.failedRefunds.put(n, r, s.gen)
	}
}

// overlap returns how much of a payout lies in a range of its payment's refunded money.
func (e *JournalEntry) overlap(from, end int64) int64 {
	return max(min(end, e.From+e.Amount)-max(from, e.From), 0)
}

// WasEnded reports whether an operator has ended the refund that a RefundFailure is about. Read-only.
func (s *State) WasEnded(r *RefundFailure) bool {
	for _, ended := range s.endings.All() {
		isSamePayment := ended.event == r.Event && ended.method == r.Method && ended.payment == r.PaymentID
		if isSamePayment && ended.step == r.From && ended.state != CheckoutVoided {
			return true
		}
	}
	return false
}
