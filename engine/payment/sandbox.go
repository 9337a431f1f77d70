package payment

import (
	"container/list"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"
)

// DefaultSandboxPayments is the default number of payments that a Sandbox stores: at most about 40
// MB, without refunds.
const DefaultSandboxPayments = 1 << 17

// ErrSandboxFull: the sandbox is at capacity, and all its payments are open authorizations less than an hour old. The
// call did nothing.
var ErrSandboxFull = errors.New("payment: the sandbox is full of open authorizations")

// Sandbox is a payment provider that moves no money and fails on request: see [Options]. It is safe for concurrent use.
//
// A Sandbox keeps its payments in memory. A restart loses them, each node of a cluster has its own, and a full sandbox evicts
// those that were settled longest ago. Bookings outlive them. A payment's id is derived from its charge's key, so a sandbox
// recognizes ids of the right form. It behaves as if such a payment had existed:
//
//	Authorize           authorized, as for any new key
//	Capture, Void       captured; voided
//	Refund              refunded, as if exactly Call.Amount had been captured
//	Lookup              ErrUnknownPayment, by id and by key
//
// All methods return ErrUnknownPayment for ids of any other form.
type Sandbox struct {
	max     int
	notices noticeSecrets

	mu sync.Mutex
	// len(byID) == open.Len() + settled.Len() <= max.
	byID    map[string]*record
	open    *list.List // of *record, pending or authorized, oldest first; kept for at least an hour
	settled *list.List // of *record, all others, settled longest ago first
	// begun maps a payment's id to the start of its simulated delay, until the payment is made: len(begun) <= max.
	begun map[string]time.Time
}

var _ Notifier = (*Sandbox)(nil)

// NewSandbox returns a sandbox that stores at most max payments. 0 or less means
// DefaultSandboxPayments.
func NewSandbox(max int) *Sandbox {
	if max <= 0 {
		max = DefaultSandboxPayments
	}
	return &Sandbox{max: max, byID: map[string]*record{}, open: list.New(), settled: list.New(), begun: map[string]time.Time{}}
}

// Check implements Provider. Its error names the field.
func (s *Sandbox) Check(options json.RawMessage) error {
	_, err := ParseOptions(options)
	return err
}

// Authorize simulates the outcome that the charge's options select. It returns ErrBadOptions, ErrKeyReused,
// ErrSandboxFull, or ctx's error. After ctx's error, Lookup tells whether a payment was made.
func (s *Sandbox) Authorize(ctx context.Context, c Charge) (Payment, error) {
	options, err := ParseOptions(c.Options)
	if err != nil {
		return Payment{}, err
	}

	id := sandboxID(c.Key)
	switch options.Outcome {
	case OutcomeTimeout:
		if p, err := s.Lookup(ctx, Charge{Key: c.Key}); err == nil {
			return p, nil // voided meanwhile
		}
		<-ctx.Done()
		return Payment{}, ctx.Err()
	case OutcomeLate, OutcomePending:
	default:
		// The delay comes before the payment, so a caller that gives up earlier has made none.
		if err := sleep(ctx, s.remainingDelay(id, options.Delay)); err != nil {
			return Payment{}, err
		}
	}

	p, respondAt, err := s.process(id, c.Amount, options)
	if err == nil && options.Outcome == OutcomeTwice {
		p, respondAt, err = s.process(id, c.Amount, options)
	}
	if err != nil {
		return Payment{}, err
	}
	return p, sleep(ctx, time.Until(respondAt))
}

// process makes or finds a charge's payment, and returns the time until which Authorize must delay its response.
func (s *Sandbox) process(id string, amount Money, options Options) (Payment, time.Time, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	if r := s.find(id, now); r != nil {
		if r.voidedFirst { // the amount is known only now
			r.voidedFirst = false
			r.payment.Amount = amount
		}
		if r.payment.Amount != amount {
			return Payment{}, time.Time{}, fmt.Errorf("%w: %v before, now %v", ErrKeyReused, r.payment.Amount, amount)
		}
		return r.payment, r.respondAt, nil
	}

	r := &record{made: now, payment: Payment{ID: id, Status: Authorized, Amount: amount}}
	switch options.Outcome {
	case OutcomeLate:
		r.respondAt = now.Add(options.Delay)
	case OutcomePending:
		r.readyAt = now.Add(options.Delay)
		r.payment.Status = Pending
		r.payment.Next = json.RawMessage(fmt.Sprintf(`{"type":"sandbox","delay_ms":%d}`, options.Delay.Milliseconds()))
	case OutcomeCaptureFail:
		r.captureFails = true
	case OutcomeDispute:
		r.disputes = true
	case OutcomeDecline:
		r.payment.Status = Declined
		r.payment.Reason = "the sandbox was asked to decline"
	}
	return r.payment, r.respondAt, s.add(r)
}

// Lookup implements Provider.
func (s *Sandbox) Lookup(ctx context.Context, c Charge) (Payment, error) {
	if err := ctx.Err(); err != nil {
		return Payment{}, err
	}
	id := c.PaymentID
	if id == "" {
		id = sandboxID(c.Key)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.find(id, time.Now())
	if r == nil {
		return Payment{}, ErrUnknownPayment
	}
	return r.payment, nil
}

// Disputes returns the dispute of a payment with OutcomeDispute, which stays open forever, and nothing for an empty id. The
// sandbox does not refuse refunds meanwhile, so checkout must withhold them.
func (s *Sandbox) Disputes(ctx context.Context, paymentID string) ([]Dispute, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.byID[paymentID]
	if r == nil || !r.payment.Disputed {
		return nil, ctx.Err()
	}
	return []Dispute{{ID: "sandbox_dispute", PaymentID: paymentID, Status: DisputeOpen, Amount: r.payment.Amount, Reason: "fraudulent"}}, nil
}

func sleep(ctx context.Context, d time.Duration) error {
	if d <= 0 {
		return ctx.Err()
	}
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
