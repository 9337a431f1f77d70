package shard

import (
	"fmt"

	"github.com/usherhq/usher/shard/inventory"
)

// step is one provider report for one checkout.
type step struct {
	now    int64
	n      uint32
	r      checkout // a copy of the checkout; putCheckout stores it
	settle *Settle
}

// effects has the function that applies a report to a checkout in a state; none: the report changes nothing.
// docs/internals/architecture.md has a diagram.
var effects = [CheckoutUncollected + 1][ReportUncollected + 1]func(*State, *step){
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
		ReportVoided: (*State).finishVoided,
	},
	CheckoutDeclined:  {ReportAuthorized: (*State).sellLate, ReportCaptured: (*State).sellLate},
	CheckoutFailed:    {ReportAuthorized: (*State).returnUnwanted, ReportCaptured: (*State).returnUnwanted},
	CheckoutVoided:    {ReportAuthorized: (*State).returnUnwanted, ReportCaptured: (*State).returnUnwanted},
	CheckoutRefunding: {ReportRefunded: (*State).noteRefund},
	// The money was captured after the booking had been cancelled for lack of it, so the seats are gone.
	CheckoutUncollected: {ReportCaptured: (*State).returnUnwanted},
}

// apply applies a provider's report. out.Checkout is the checkout's new state, out.Number its booking if it
// has one. The error is ErrOtherPayment if the report is about a payment that is not the checkout's.
func (c *Settle) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	r := s.checkouts.Get(c.Checkout)
	switch {
	case r == nil:
		out.Err = ErrUnknownCheckout
		return
	case !c.valid():
		out.Err = inventory.ErrBadRequest
		return
	}
	e := s.at(r.event)
	out.Event, out.Version = e.No(), e.Version()
	if e.Replay(now, &c.Key, &out.Outcome) {
		s.answerSettle(c.Checkout, out)
		return
	}
	if r.isOtherPayment(c.Payment) {
		out.Err = ErrOtherPayment
		s.answerSettle(c.Checkout, out)
		return
	}
	s.applyReport(now, c)
	s.answerSettle(c.Checkout, out)
	// A report may safely arrive twice, so a full idempotency table is no reason to refuse it.
	if e = s.at(e.No()); !c.Key.IsZero() && !e.KeysFull(&c.Key) {
		s.own(e.No()).Remember(now, &c.Key, &out.Outcome)
	}
}

func (c *Settle) valid() bool {
	money := c.Word == ReportAuthorized || c.Word == ReportCaptured
	return c.Word >= ReportAuthorized && c.Word <= ReportUncollected && len(c.Payment) <= MaxPaymentIDLen &&
		(len(c.Payment) > 0 || !money) && c.Amount >= 0 && c.Step >= 0 && len(c.Reason) <= inventory.MaxReasonLen
}

// isOtherPayment reports whether payment differs from the one whose money the checkout has.
func (r *checkout) isOtherPayment(payment []byte) bool {
	switch r.state {
	case CheckoutLapsed, CheckoutBooked, CheckoutCaptured, CheckoutUnwinding, CheckoutRefunding, CheckoutRefunded, CheckoutUncollected:
		return len(payment) > 0 && r.payment != "" && string(payment) != r.payment
	}
	return false
}

// applyReport applies the report. A hold that has lapsed ends first.
func (s *State) applyReport(now int64, c *Settle) {
	if r := s.checkouts.Get(c.Checkout); r.state == CheckoutPaying && r.until <= now {
		e := s.own(r.event)
		e.EndHold(now, r.hold, inventory.HoldExpired)
		s.endDependents(now, e)
	}
	t := &s.checkouts.step
	*t = step{now: now, n: c.Checkout, r: *s.checkouts.Get(c.Checkout), settle: c}
	if do := effects[t.r.state][c.Word]; do != nil {
		do(s, t)
	}
	*t = step{} // the report points into its log entry
}

func (s *State) answerSettle(n uint32, out *Result) {
	r := s.checkouts.Get(n)
	e := s.at(r.event)
	out.Event, out.Number, out.Version, out.Checkout = e.No(), r.booking, e.Version(), r.state
}

// matches reports whether the provider's amount and currency are those asked for. An amount of 0 needs no
// currency.
func (t *step) matches() bool {
	return t.settle.Amount == t.r.amount && (t.r.amount == 0 || t.settle.Currency == t.r.currency)
}

// notePayment records the payment's id, and whether its money was captured.
func (t *step) notePayment() {
	t.r.payment = string(t.settle.Payment)
	t.r.taken = t.settle.Word == ReportCaptured
}

func (t *step) mismatch() string {
	return fmt.Sprintf("%d %s were asked for, %d %s paid", t.r.amount, currencyText(t.r.currency), t.settle.Amount, currencyText(t.settle.Currency))
}

// currencyText returns the currency in printable form, whatever bytes the provider sent.
func currencyText(c [3]byte) string {
	if c == [3]byte{} {
		return "without a currency"
	}
	return fmt.Sprintf("%q", c[:])
}
