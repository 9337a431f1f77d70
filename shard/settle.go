package shard

import (
	"fmt"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// Report is what a provider reports about a payment.
type Report uint8

// The reports of a provider. Numbers are in logs: they never change.
const (
	ReportAuthorized  Report = 1 // the money is reserved
	ReportCaptured    Report = 2 // the money was captured
	ReportDeclined    Report = 3 // the provider refused; no money is reserved
	ReportFailed      Report = 4 // no money is or will be reserved under this key; the buyer may try again
	ReportVoided      Report = 5 // no money is or will be reserved, and none was captured
	ReportRefunded    Report = 6 // the refund is complete
	ReportUncollected Report = 7 // the reserved money can no longer be captured
	// ReportCovered means that the refund was not made, and that a lost dispute can replace it. Settle.Amount must be the checkout's
	// Disputes.Covered from before this report, so that a repeated report is ignored.
	ReportCovered Report = 8

	ReportRefundRefused  Report = 9  // the provider keeps refusing the refund, or the refund has failed
	ReportRefundAccepted Report = 10 // a refund that was refused is on its way after all

	lastReport = ReportRefundAccepted
)

// Settle is the command that applies a provider's report to a checkout. Reports may arrive twice, late or out of order.
//
// The fields Word, Anew and Gone cannot be renamed, because users of internal/saga see them in Verdict.Settle.
type Settle struct {
	Checkout uint32
	Word     Report
	Payment  []byte  // the provider's id of the payment; required for ReportAuthorized and ReportCaptured
	Amount   int64   // of ReportAuthorized and ReportCaptured
	Currency [3]byte // of Amount; zero if there is no amount
	Step     int64   // says which refund a report is about: CheckoutInfo.Returned when that refund was requested
	Reason   []byte  // why the provider refused: human-readable text, ≤ MaxReasonLen
	// Anew and Gone are for money that arrives after the holds of several events have ended. The seats must then be reserved again
	// before they can be sold. Anew is the new hold on all of them; Gone means that some are taken. With neither, the checkout waits
	// as CheckoutLapsed.
	Anew uint32
	Gone bool
	Key  inventory.Key // the idempotency key of the provider's webhook; zero for other reports
}

var opSettle = opcode.Define[Settle](opcode.Op{Number: 29, Since: 4})

func (*Settle) Op() *opcode.Op { return opSettle }
func (c *Settle) Reset()       { *c = Settle{} }

func (c *Settle) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Checkout)
	fields.Fixed8(f, &c.Word)
	fields.Blob(f, fields.Len8, &c.Payment, inventory.MaxPaymentLen)
	fields.Fixed64(f, &c.Amount)
	f.Array(c.Currency[:])
	fields.Fixed64(f, &c.Step)
	fields.Blob(f, fields.Len8, &c.Reason, inventory.MaxReasonLen)
	fields.Fixed32(f, &c.Anew)
	f.Flags(&c.Gone)
	keyField(f, &c.Key)
	f.Require(ReportAuthorized <= c.Word && c.Word <= lastReport, "the provider's report is unknown")
}

// transition is a provider's report, and the checkout that it is about.
type transition struct {
	now      int64
	number   uint32
	checkout checkout // a working copy; changes take effect when putCheckout stores it
	settle   *Settle
}

// effects is the state machine of a checkout. A report without a function changes nothing. docs/internals/architecture.md has a
// diagram.
var effects = [CheckoutUncollected + 1][lastReport + 1]func(*State, *transition){
	CheckoutPaying: {
		ReportAuthorized: (*State).sellPaid, ReportCaptured: (*State).sellPaid,
		ReportDeclined: (*State).releaseDeclined, ReportFailed: (*State).keepHold, ReportVoided: (*State).keepHold,
	},
	CheckoutBooked: {
		ReportCaptured: (*State).noteCaptured, ReportVoided: (*State).cancelUncollected, ReportUncollected: (*State).cancelUncollected,
	},
	CheckoutLapsed: {
		ReportAuthorized: (*State).sellLate, ReportCaptured: (*State).sellLate,
		ReportDeclined: (*State).finishUnpaid, ReportFailed: (*State).finishUnpaid, ReportVoided: (*State).finishVoided,
	},
	// ReportDeclined and ReportFailed are outdated here: the buyer may have paid since.
	CheckoutUnwinding: {
		ReportAuthorized: (*State).noteOwed, ReportCaptured: (*State).noteOwed, ReportRefunded: (*State).finishRefunded,
		ReportVoided: (*State).finishVoided, ReportCovered: (*State).coverRefund,
		ReportRefundRefused: (*State).markRefund, ReportRefundAccepted: (*State).markRefund,
	},
	CheckoutDeclined: {ReportAuthorized: (*State).sellLate, ReportCaptured: (*State).sellLate},
	CheckoutFailed:   {ReportAuthorized: (*State).returnUnwanted, ReportCaptured: (*State).returnUnwanted},
	CheckoutVoided:   {ReportAuthorized: (*State).returnUnwanted, ReportCaptured: (*State).returnUnwanted},
	CheckoutRefunding: {
		ReportRefunded: (*State).noteRefund, ReportCovered: (*State).coverRefund,
		ReportRefundRefused: (*State).markRefund, ReportRefundAccepted: (*State).markRefund,
	},
	// The money was captured after the booking had been cancelled for lack of it, so the seats are gone.
	CheckoutUncollected: {ReportCaptured: (*State).returnUnwanted},
}

// apply sets out.Checkout to the checkout's new state, and out.Number to its booking, if any. The error is ErrOtherPayment if the
// report is about another payment.
func (c *Settle) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	r := s.checkouts.Get(c.Checkout)
	switch {
	case r == nil || s.Deleted(r.event):
		out.Err = ErrUnknownCheckout
		return
	case !c.valid():
		out.Err = inventory.ErrBadRequest
		return
	}

	e := s.at(r.event)
	out.Event = e.No()
	out.Version = e.Version()
	if e.Replay(now, &c.Key, &out.Outcome) {
		s.writeSettleResult(c.Checkout, out)
		return
	}
	if r.isOtherPayment(c.Payment) {
		out.Err = ErrOtherPayment
		s.writeSettleResult(c.Checkout, out)
		return
	}

	s.applyReport(now, c)
	s.writeSettleResult(c.Checkout, out)

	// A report may safely arrive twice, so a full idempotency table is no reason to refuse it.
	e = s.at(e.No())
	if !c.Key.IsZero() && e.RefuseKey(&c.Key) == nil {
		s.own(e.No()).Remember(now, &c.Key, &out.Outcome)
	}
}

func (c *Settle) valid() bool {
	isKnown := c.Word >= ReportAuthorized && c.Word <= lastReport
	if !isKnown {
		return false
	}
	needsPaymentID := c.Word == ReportAuthorized || c.Word == ReportCaptured
	if needsPaymentID && len(c.Payment) == 0 {
		return false
	}
	validSizes := len(c.Payment) <= MaxPaymentIDLen && len(c.Reason) <= inventory.MaxReasonLen
	return validSizes && c.Amount >= 0 && c.Step >= 0
}

func (r *checkout) isOtherPayment(payment []byte) bool {
	switch r.state {
	case CheckoutLapsed, CheckoutBooked, CheckoutCaptured, CheckoutUnwinding, CheckoutRefunding, CheckoutRefunded, CheckoutUncollected:
		return len(payment) > 0 && r.payment != "" && string(payment) != r.payment
	}
	return false
}

func (s *State) applyReport(now int64, c *Settle) {
	if r := s.checkouts.Get(c.Checkout); r.state == CheckoutPaying && r.until <= now {
		e := s.own(r.event)
		e.EndHold(now, r.hold, inventory.HoldExpired)
		s.endDependents(now, e)
	}
	t := &s.checkouts.transition
	*t = transition{now: now, number: c.Checkout, checkout: *s.checkouts.Get(c.Checkout), settle: c}
	if do := effects[t.checkout.state][c.Word]; do != nil {
		do(s, t)
	}
	*t = transition{} // keep no reference to the command, which points into its log entry
}

func (s *State) writeSettleResult(n uint32, out *Result) {
	r := s.checkouts.Get(n)
	e := s.at(r.event)
	out.Event = e.No()
	out.Number = r.booking
	out.Version = e.Version()
	out.Checkout = r.state
}

func (t *transition) matches() bool {
	currencyFits := t.checkout.amount == 0 || t.settle.Currency == t.checkout.currency
	return t.settle.Amount == t.checkout.amount && currencyFits
}

func (t *transition) notePayment() {
	t.checkout.payment = string(t.settle.Payment)
	t.checkout.taken = t.settle.Word == ReportCaptured
}

func (t *transition) mismatch() string {
	return fmt.Sprintf("%d %s were asked for, %d %s paid", t.checkout.amount, currencyText(t.checkout.currency), t.settle.Amount, currencyText(t.settle.Currency))
}

// currencyText returns the currency in printable form, whatever bytes the provider sent.
func currencyText(c [3]byte) string {
	if c == [3]byte{} {
		return "without a currency"
	}
	return fmt.Sprintf("%q", c[:])
}
