package payment

import (
	"context"
	"fmt"
	"time"
)

// The sandbox forgets payments at a restart, while bookings do not. So each step treats a nil record as if the payment existed.

// Capture captures the full authorized amount. A retry returns the payment in its current state. Capture returns
// ErrWrongState for a pending, declined or voided payment, and ErrRejected for a different amount. With
// OutcomeCaptureFail, it also returns ErrRejected and voids the payment.
func (s *Sandbox) Capture(ctx context.Context, c Call) (Payment, error) {
	return s.step(ctx, c, func(r *record, id string) (Payment, error) {
		switch {
		case r == nil && c.Amount == Money{}: // without an amount, there is nothing to store for refunds
			return Payment{ID: id, Status: Captured}, nil
		case r == nil:
			r = &record{made: time.Now(), payment: Payment{ID: id, Status: Captured, Amount: c.Amount}}
			return r.payment, s.add(r)
		case r.payment.Status == Captured || r.payment.Status == Refunded:
			return r.payment, nil
		case r.payment.Status != Authorized:
			return Payment{}, wrongState(r, "captured")
		case c.Amount != Money{} && c.Amount != r.payment.Amount:
			return Payment{}, fmt.Errorf("%w: %v is authorized, not %v", ErrRejected, r.payment.Amount, c.Amount)
		case r.captureFails:
			r.payment.Reason = "the sandbox was asked to fail the capture"
			s.settle(r, Voided)
			return Payment{}, fmt.Errorf("%w: %s", ErrRejected, r.payment.Reason)
		}
		r.payment.Disputed = r.disputes && r.payment.Amount.Amount > 0
		s.settle(r, Captured)
		return r.payment, nil
	})
}

// Void cancels an authorization. It returns ErrWrongState if the payment was captured. An unknown charge is stored as
// voided, so that a later Authorize finds it voided.
func (s *Sandbox) Void(ctx context.Context, c Call) (Payment, error) {
	return s.step(ctx, c, func(r *record, id string) (Payment, error) {
		switch {
		case r == nil:
			r = &record{made: time.Now(), voidedFirst: true, payment: Payment{ID: id, Status: Voided}}
			return r.payment, s.add(r)
		case r.payment.Status == Captured || r.payment.Status == Refunded:
			return Payment{}, wrongState(r, "voided")
		case r.payment.isOpen():
			s.settle(r, Voided)
		}
		return r.payment, nil
	})
}

// Refund refunds a captured payment, at most 1,024 times per payment. It returns ErrWrongState if the payment was not
// captured, ErrKeyReused, or ErrRejected if the amount exceeds what is left. A refund of 0 always succeeds for a
// captured payment.
func (s *Sandbox) Refund(ctx context.Context, c Call) (Payment, error) {
	return s.step(ctx, c, func(r *record, id string) (Payment, error) {
		if r == nil {
			return Payment{ID: id, Status: Refunded, Amount: c.Amount, Refunded: c.Amount.Amount}, nil
		}
		if r.payment.Status != Captured && r.payment.Status != Refunded {
			return Payment{}, wrongState(r, "refunded")
		}
		if given, isRetry := r.refunds[c.Key]; isRetry {
			if given != c.Amount.Amount {
				return Payment{}, fmt.Errorf("%w: %v before, now %v", ErrKeyReused, Money{given, c.Amount.Currency}, c.Amount)
			}
			return r.payment, nil
		}
		if err := r.refundable(c.Amount); err != nil {
			return Payment{}, err
		}
		s.refund(r, c)
		return r.payment, nil
	})
}

func (r *record) refundable(m Money) error {
	left := r.payment.Amount.Amount - r.payment.Refunded
	switch {
	case m.Amount != 0 && m.Currency != r.payment.Amount.Currency:
		return fmt.Errorf("%w: a refund in %q of a payment in %q", ErrRejected, m.Currency, r.payment.Amount.Currency)
	case m.Amount < 0 || m.Amount > left:
		return fmt.Errorf("%w: a refund of %v is not between 0 and the %v that are left", ErrRejected, m, Money{left, m.Currency})
	case m.Amount > 0 && len(r.refunds) >= maxRefunds:
		return fmt.Errorf("%w: the payment already has %d refunds, the most that are allowed", ErrRejected, maxRefunds)
	}
	return nil
}

// refund records a refund that refundable has accepted. Callers hold mu.
func (s *Sandbox) refund(r *record, c Call) {
	if c.Amount.Amount > 0 {
		if r.refunds == nil {
			r.refunds = map[string]int64{}
		}
		r.refunds[c.Key] = c.Amount.Amount
		r.payment.Refunded += c.Amount.Amount
	}
	if r.payment.Refunded == r.payment.Amount.Amount && r.payment.Status != Refunded {
		s.settle(r, Refunded)
	}
}

// step calls do, with mu held, on the record that c refers to, or on nil if there is none.
func (s *Sandbox) step(ctx context.Context, c Call, do func(r *record, id string) (Payment, error)) (Payment, error) {
	if err := ctx.Err(); err != nil {
		return Payment{}, err
	}
	id := c.PaymentID
	switch {
	case id == "" && c.Charge != "":
		id = sandboxID(c.Charge)
	case !isSandboxID(id):
		return Payment{}, ErrUnknownPayment
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	p, err := do(s.find(id, time.Now()), id)
	if err != nil {
		return Payment{}, err
	}
	return p, nil
}

func wrongState(r *record, to string) error {
	return fmt.Errorf("%w: it is %s and cannot be %s", ErrWrongState, r.payment.Status, to)
}
