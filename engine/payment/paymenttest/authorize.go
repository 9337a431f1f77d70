package paymenttest

import (
	"context"
	"encoding/json"
	"errors"
	"sync"

	"github.com/usherhq/usher/engine/payment"
)

func (s *suite) options() {
	if err := s.p.Check(s.charges.Good); err != nil {
		s.Errorf("good options: %v", err)
	}
	for _, broken := range []json.RawMessage{s.charges.Broken, json.RawMessage(`{`), json.RawMessage(`{"method":"x","method":"x"}`)} {
		err := s.p.Check(broken)
		if !errors.Is(err, payment.ErrBadOptions) {
			s.Errorf("options %s: %v; want ErrBadOptions", broken, err)
		}
		c := s.charge("broken")
		c.Options = broken
		p, err := s.p.Authorize(s.ctx, c)
		s.checkError("authorize with broken options", p, err, payment.ErrRejected)
	}
}

func (s *suite) authorizeRepeated() {
	c := s.charge("hold_1")
	id := s.authorize(c)
	if again := s.authorize(c); again != id {
		s.Errorf("the same key again: payment %q; want %q", again, id)
	}
	s.checkLookup(c, id, payment.Authorized, 0)
	other := c
	other.Amount.Amount++
	p, err := s.p.Authorize(s.ctx, other)
	s.checkError("the key for another amount", p, err, payment.ErrRejected)
	s.checkLookup(c, id, payment.Authorized, 0)
}

func (s *suite) authorizeAtOnce() {
	c := s.charge("hold_1")
	var all sync.WaitGroup
	ids := make([]string, 8)
	for i := range ids {
		all.Go(func() {
			p, err := s.p.Authorize(s.ctx, c)
			if errors.Is(err, payment.ErrRejected) || errors.Is(err, payment.ErrUnknownPayment) {
				s.Errorf("concurrent authorize: %v", err)
			}
			if err == nil {
				ids[i] = p.ID
			}
		})
	}
	all.Wait()
	id := s.authorize(c)
	for _, got := range ids {
		if got != "" && got != id {
			s.Errorf("concurrent calls with one key got several payments: %q", ids)
		}
	}
}

func (s *suite) decline() {
	c := s.charge("hold_1")
	c.Options = s.charges.Bad
	for range 2 {
		p, err := s.p.Authorize(s.ctx, c)
		s.checkPayment("authorize", p, err, payment.Declined, 0)
		if p.Reason == "" {
			s.Error("declined without a reason")
		}
		s.checkLookup(c, p.ID, payment.Declined, 0)
		id := p.ID
		p, err = s.p.Capture(s.ctx, step(c, id, "capture", c.Amount))
		s.checkError("capture of what was declined", p, err, payment.ErrWrongState)
		p, err = s.p.Refund(s.ctx, step(c, id, "refund", c.Amount))
		s.checkError("refund of what was declined", p, err, payment.ErrWrongState)
	}
	p, err := s.p.Void(s.ctx, step(c, "", "void", c.Amount))
	if !hasStatus(p, err, payment.Declined, payment.Voided) {
		s.Errorf("void of what was declined: %+v, %v", p, err)
	}
}

func (s *suite) callerLeaves() {
	ctx, cancel := context.WithCancel(s.ctx)
	cancel()
	c := s.charge("hold_1")
	p, err := s.p.Authorize(ctx, c)
	s.checkError("authorize", p, err, context.Canceled)
	if errors.Is(err, payment.ErrRejected) || errors.Is(err, payment.ErrUnknownPayment) {
		s.Errorf("a caller whose context has ended got an outcome: %v", err)
	}
	p, err = s.p.Lookup(s.ctx, c)
	if !errors.Is(err, payment.ErrUnknownPayment) && !hasStatus(p, err, payment.Authorized) {
		s.Errorf("lookup: %+v, %v; want none, or authorized", p, err)
	}
	s.authorize(c)
}

func (s *suite) paymentsAreSeparate() {
	a, b := s.charge("hold_1"), s.charge("hold_1.1")
	first, second := s.authorize(a), s.authorize(b)
	if first == second {
		s.Fatalf("two keys got the same payment %q", first)
	}
	p, err := s.p.Void(s.ctx, step(a, first, "void", a.Amount))
	s.checkPayment("void of the first", p, err, payment.Voided, 0)
	s.checkLookup(b, second, payment.Authorized, 0)
}

// chargeOfZero checks a charge of 0, as for seats without a price.
func (s *suite) chargeOfZero() {
	c := s.charge("hold_1")
	c.Amount = payment.Money{}
	p, err := s.p.Authorize(s.ctx, c)
	isComplete := p.ID != "" && p.Amount == c.Amount
	if !hasStatus(p, err, payment.Authorized, payment.Captured) || !isComplete {
		s.Fatalf("authorize: %+v, %v", p, err)
	}
	id := p.ID
	p, err = s.p.Capture(s.ctx, step(c, id, "capture", c.Amount))
	s.checkPayment("capture", p, err, payment.Captured, 0)
	p, err = s.p.Refund(s.ctx, step(c, id, "refund", c.Amount))
	if err != nil || p.Refunded != 0 {
		s.Errorf("refund: %+v, %v", p, err)
	}
}
