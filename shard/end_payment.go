package shard

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/table"
)

// EndPayment records an operator's statement that the money of a checkout was handled without its provider:
// it was returned in another way, or written off. Usher then stops asking the provider. No seat changes.
type EndPayment struct {
	Checkout uint32
	Step     int64  // CheckoutInfo.Returned as the operator saw it, so that no refund is ended that began later
	By       []byte // the operator's name, 1…MaxByLen bytes
	Reason   []byte // 1…MaxReasonLen bytes
}

var opEndPayment = opcode.Define[EndPayment](opcode.Op{Number: 42, Since: 4})

func (*EndPayment) Op() *opcode.Op { return opEndPayment }

func (c *EndPayment) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Checkout)
	fields.Fixed64(f, &c.Step)
	fields.Blob(f, fields.Len8, &c.By, MaxByLen)
	fields.Blob(f, fields.Len8, &c.Reason, inventory.MaxReasonLen)
	f.Require(0 < len(c.By) && len(c.By) <= MaxByLen, "the operator's name is empty or too long")
	f.Require(len(c.Reason) > 0, "the reason is empty")
}

// apply ends the current refund or void as if the provider had reported it done, and is idempotent. out.Count is 1 if it ended
// something. The error is ErrMoneyWanted while the money is still to pay for seats, or a dispute withholds the refund.
func (c *EndPayment) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	r := s.checkouts.Get(c.Checkout)
	switch {
	case r == nil:
		out.Err = ErrUnknownCheckout
		return
	case !c.valid():
		out.Err = inventory.ErrBadRequest
		return
	case r.wantsMoney():
		out.Err = ErrMoneyWanted
	case r.endedAs() == ReportRefunded && s.disputes.Totals(r.disputeKey()).Withholds(): // a chargeback may replace the refund
		out.Err = ErrMoneyWanted
	case r.endedAs() != 0 && r.returned == c.Step: // the void or refund that the operator saw is still outstanding
		s.endPayment(now, c, *r)
		out.Count = 1
	}
	s.writeSettleResult(c.Checkout, out)
}

func (c *EndPayment) valid() bool {
	validName := len(c.By) > 0 && len(c.By) <= MaxByLen
	validReason := len(c.Reason) > 0 && len(c.Reason) <= inventory.MaxReasonLen
	return c.Step >= 0 && validName && validReason
}

// endPayment ends the current refund or void. r is a copy of the checkout from before the change.
func (s *State) endPayment(now int64, c *EndPayment, r checkout) {
	// Advance the checkout as if the provider had sent the report.
	report := Settle{Checkout: c.Checkout, Word: r.endedAs(), Step: c.Step}
	was := s.describe(c.Checkout, &r)
	applyEffect := effects[r.state][report.Word]
	applyEffect(s, &transition{now: now, number: c.Checkout, checkout: r, settle: &report})

	// A payout names the range of refunded money that it pays. Skip what an earlier payout has paid, so that no money is recorded
	// twice.
	if r.booking != 0 && report.Word == ReportRefunded {
		from := r.returned
		for e := range s.office.Journal(r.event, r.booking) {
			if e.Kind == JournalPayout { // staff may have recorded the payout while the refund was still open
				from = max(from, e.From+e.Amount)
			}
		}
		upTo := r.returned + was.Owes()
		s.record(now, s.at(r.event), JournalEntry{Payment: r.booking, Kind: JournalPayout, Amount: upTo - from, From: from, By: string(c.By)})
	}

	number := table.Add(&s.endings, s.gen)
	table.Put(&s.endings, number, ending{
		at: now, state: s.checkouts.Get(c.Checkout).state, event: r.event, hold: r.hold, booking: r.booking, try: r.try, step: r.returned,
		amount: was.Owes(), currency: r.currency, method: r.method, payment: r.payment, by: string(c.By), reason: string(c.Reason),
	}, s.gen)
}

// endedAs returns the report that would complete the outstanding void or refund, or 0 if there is none.
func (r *checkout) endedAs() Report {
	switch {
	case r.state == CheckoutLapsed, r.state == CheckoutUnwinding && !r.taken:
		return ReportVoided
	case r.state == CheckoutUnwinding, r.state == CheckoutRefunding:
		return ReportRefunded
	}
	return 0
}

// wantsMoney reports whether seats are held or sold for money that is still expected. Ending such a payment
// would give the seats away.
func (r *checkout) wantsMoney() bool { return r.state == CheckoutPaying || r.state == CheckoutBooked }

// OwedSince returns since when a busy checkout has been waiting for the provider, in unix ms. That is the later of the checkout's
// beginning and its booking's last change, because a refund may begin long after the capture.
func (s *State) OwedSince(c *CheckoutInfo) int64 {
	if c.Booking == 0 {
		return c.Began
	}
	return max(c.Began, s.at(c.Event).Booking(c.Booking).ChangedAt)
}

// Owes returns how much money is now to be refunded or released. It is 0 for an expired checkout, because it is unknown
// whether money was reserved.
func (c *CheckoutInfo) Owes() int64 {
	switch c.State {
	case CheckoutUnwinding:
		return max(c.Amount-c.Returned-c.Disputes.Covered, 0)
	case CheckoutRefunding:
		return c.Refunding
	}
	return 0
}
