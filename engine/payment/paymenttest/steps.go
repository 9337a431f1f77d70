package paymenttest

import (
	"errors"

	"github.com/usherhq/usher/engine/payment"
)

func (s *suite) capture() {
	c := s.charge("hold_1")
	id := s.authorizeAndCapture(c)
	for _, name := range []string{"capture", "another"} {
		p, err := s.p.Capture(s.ctx, step(c, id, name, c.Amount))
		s.checkPayment("repeated as "+name, p, err, payment.Captured, 0)
	}
	s.checkLookup(c, id, payment.Captured, 0)
	for _, known := range []string{id, ""} {
		p, err := s.p.Void(s.ctx, step(c, known, "void", c.Amount))
		s.checkError("void of what was captured", p, err, payment.ErrWrongState)
	}
	s.checkLookup(c, id, payment.Captured, 0)
	p, err := s.p.Authorize(s.ctx, c)
	s.checkPayment("authorize again", p, err, payment.Captured, 0)
}

func (s *suite) void() {
	c := s.charge("hold_1")
	id := s.authorize(c)
	for _, name := range []string{"void", "void", "another"} {
		p, err := s.p.Void(s.ctx, step(c, id, name, c.Amount))
		s.checkPayment(name, p, err, payment.Voided, 0)
	}
	s.staysVoided(c, id)
}

func (s *suite) voidWithoutID() {
	c := s.charge("hold_1")
	id := s.authorize(c)
	for range 2 {
		p, err := s.p.Void(s.ctx, step(c, "", "void", c.Amount))
		s.checkPayment("void", p, err, payment.Voided, 0)
	}
	s.staysVoided(c, id)
}

// voidBefore voids a charge before it is authorized. A provider that cannot prevent the authorization returns ErrUnknownPayment.
// Checkout then retries the same call, which must void a payment that has appeared since.
func (s *suite) voidBefore() {
	c := s.charge("hold_1")
	void := step(c, "", "void", c.Amount)
	promised := false
	for range 2 {
		p, err := s.p.Void(s.ctx, void)
		if errors.Is(err, payment.ErrUnknownPayment) && !promised {
			continue // a provider may refuse to promise, but may not take a promise back
		}
		s.checkPayment("void", p, err, payment.Voided, 0)
		promised = true
	}

	// The late charge is either refused, or authorized and then voided, or voided from the start.
	p, err := s.p.Authorize(s.ctx, c)
	switch {
	case errors.Is(err, payment.ErrRejected), hasStatus(p, err, payment.Declined):
		p, err = s.p.Lookup(s.ctx, c)
		if !errors.Is(err, payment.ErrUnknownPayment) && !hasStatus(p, err, payment.Voided, payment.Declined) {
			s.Errorf("lookup of a charge that was prevented: %+v, %v; want none, voided or declined", p, err)
		}
		return
	case !promised && hasStatus(p, err, payment.Authorized):
		late, err := s.p.Void(s.ctx, void)
		s.checkPayment("the same void, once the payment exists", late, err, payment.Voided, 0)
	default:
		s.checkPayment("authorize after that (a Void that cannot prevent it must return ErrUnknownPayment)", p, err, payment.Voided, 0)
	}
	s.staysVoided(c, p.ID)
}

func (s *suite) staysVoided(c payment.Charge, id string) {
	s.Helper()
	s.checkLookup(c, id, payment.Voided, 0)
	p, err := s.p.Capture(s.ctx, step(c, id, "capture", c.Amount))
	s.checkError("capture of what was voided", p, err, payment.ErrWrongState)
	p, err = s.p.Refund(s.ctx, step(c, id, "refund", c.Amount))
	s.checkError("refund of what was voided", p, err, payment.ErrWrongState)
	p, err = s.p.Authorize(s.ctx, c)
	s.checkPayment("authorize again", p, err, payment.Voided, 0)
	s.checkLookup(c, id, payment.Voided, 0)
}

func (s *suite) refundInSteps() {
	c := s.charge("hold_1")
	id := s.authorizeAndCapture(c)
	for range 2 {
		p, err := s.p.Refund(s.ctx, step(c, id, "refund:0", share))
		s.checkPayment("refund of a part", p, err, payment.Captured, share.Amount)
		s.checkLookup(c, id, payment.Captured, share.Amount)
	}
	p, err := s.p.Refund(s.ctx, step(c, id, "refund:0", rest))
	s.checkError("refund with the same key and another amount", p, err, payment.ErrRejected)
	p, err = s.p.Refund(s.ctx, step(c, id, "refund:too-much", price))
	s.checkError("refund of more than is left", p, err, payment.ErrRejected)
	s.checkLookup(c, id, payment.Captured, share.Amount)
	for range 2 {
		p, err = s.p.Refund(s.ctx, step(c, id, "refund:1500", rest))
		s.checkPayment("refund of the rest", p, err, payment.Refunded, price.Amount)
		s.checkLookup(c, id, payment.Refunded, price.Amount)
	}
	p, err = s.p.Refund(s.ctx, step(c, id, "refund:0", share))
	s.checkPayment("repeated refund of the part", p, err, payment.Refunded, price.Amount)
	p, err = s.p.Refund(s.ctx, step(c, id, "refund:4500", share))
	s.checkError("refund when nothing is left", p, err, payment.ErrRejected)
	s.checkLookup(c, id, payment.Refunded, price.Amount)
}

func (s *suite) refundAll() {
	c := s.charge("hold_1")
	id := s.authorizeAndCapture(c)
	for range 2 {
		p, err := s.p.Refund(s.ctx, step(c, id, "refund:0", price))
		s.checkPayment("refund of everything", p, err, payment.Refunded, price.Amount)
	}
	for _, known := range []string{id, ""} {
		p, err := s.p.Void(s.ctx, step(c, known, "void", c.Amount))
		s.checkError("void of what was refunded", p, err, payment.ErrWrongState)
	}
	s.checkLookup(c, id, payment.Refunded, price.Amount)
}

func (s *suite) refundsRefused() {
	c := s.charge("hold_1")
	id := s.authorize(c)
	p, err := s.p.Refund(s.ctx, step(c, id, "refund:0", price))
	s.checkError("refund of what is only authorized", p, err, payment.ErrWrongState)
	s.checkLookup(c, id, payment.Authorized, 0)
	p, err = s.p.Capture(s.ctx, step(c, id, "capture", price))
	s.checkPayment("capture", p, err, payment.Captured, 0)
	p, err = s.p.Refund(s.ctx, step(c, id, "refund:less", payment.Money{Amount: -1, Currency: "EUR"}))
	s.checkError("refund of a negative amount", p, err, payment.ErrRejected)
	p, err = s.p.Refund(s.ctx, step(c, id, "refund:dollars", payment.Money{Amount: 1, Currency: "USD"}))
	s.checkError("refund in another currency", p, err, payment.ErrRejected)
	s.checkLookup(c, id, payment.Captured, 0)
	p, err = s.p.Refund(s.ctx, step(c, id, "refund:0", price))
	s.checkPayment("refund after the capture", p, err, payment.Refunded, price.Amount)
}

func (s *suite) unknown() {
	c := s.charge("hold_1")
	p, err := s.p.Lookup(s.ctx, c)
	s.checkError("lookup by key", p, err, payment.ErrUnknownPayment)
	const id = "no-such-payment"
	p, err = s.p.Lookup(s.ctx, payment.Charge{PaymentID: id, Amount: price})
	s.checkError("lookup by id", p, err, payment.ErrUnknownPayment)
	call := payment.Call{Key: "k", PaymentID: id, Amount: price}
	p, err = s.p.Capture(s.ctx, call)
	s.checkError("capture", p, err, payment.ErrUnknownPayment)
	p, err = s.p.Void(s.ctx, call)
	s.checkError("void", p, err, payment.ErrUnknownPayment)
	p, err = s.p.Refund(s.ctx, call)
	s.checkError("refund", p, err, payment.ErrUnknownPayment)
	s.authorize(c)
}
