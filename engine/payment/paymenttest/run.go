// Package paymenttest tests whether a payment provider does what checkout relies on:
//
//	func TestProvider(t *testing.T) {
//		paymenttest.Run(t, func(t *testing.T) payment.Provider { return newProvider(t) }, paymenttest.Charges{
//			Good: json.RawMessage(`{"method":"mine","card":"good"}`),
//			Bad:  json.RawMessage(`{"method":"mine","card":"declined"}`),
//		})
//	}
package paymenttest

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment"
)

// Charges holds the payment objects for the tests.
type Charges struct {
	Good json.RawMessage // must be authorized
	Bad  json.RawMessage // must be declined; nil: skip the test of declines
	// Broken must be refused by Check; nil means `[]`.
	Broken json.RawMessage
}

const testTimeout = 20 * time.Second

var (
	price = payment.Money{Amount: 4500, Currency: "EUR"}
	share = payment.Money{Amount: 1500, Currency: "EUR"}
	rest  = payment.Money{Amount: 3000, Currency: "EUR"}
)

// Run tests a provider, which must authorize before it captures. open must return a new provider without payments. Like checkout,
// Run passes the charge's key and amount in every call.
func Run(t *testing.T, open func(t *testing.T) payment.Provider, c Charges) {
	if c.Broken == nil {
		c.Broken = json.RawMessage(`[]`)
	}
	for name, test := range map[string]func(*suite){
		"options":                (*suite).options,
		"authorize repeated":     (*suite).authorizeRepeated,
		"authorize at once":      (*suite).authorizeAtOnce,
		"capture":                (*suite).capture,
		"void":                   (*suite).void,
		"void before the charge": (*suite).voidBefore,
		"void without an id":     (*suite).voidWithoutID,
		"refund in parts":        (*suite).refundInSteps,
		"refund of everything":   (*suite).refundAll,
		"refunds refused":        (*suite).refundsRefused,
		"unknown payments":       (*suite).unknown,
		"nothing to pay":         (*suite).chargeOfZero,
		"caller leaves":          (*suite).callerLeaves,
		"two payments":           (*suite).paymentsAreSeparate,
	} {
		t.Run(name, func(t *testing.T) { test(begin(t, open(t), c)) })
	}
	if c.Bad != nil {
		t.Run("decline", func(t *testing.T) { begin(t, open(t), c).decline() })
	}
}

type suite struct {
	testing.TB
	p       payment.Provider
	charges Charges
	ctx     context.Context
}

func begin(t testing.TB, p payment.Provider, c Charges) *suite {
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	t.Cleanup(cancel)
	return &suite{t, p, c, ctx}
}

func (s *suite) charge(key string) payment.Charge {
	return payment.Charge{Key: key, Reference: "hold_1", Amount: price, Options: s.charges.Good}
}

// step returns a Call about a charge's payment, whose id may be empty. The same name means a retry.
func step(c payment.Charge, id, name string, m payment.Money) payment.Call {
	return payment.Call{Key: c.Key + ":" + name, Charge: c.Key, PaymentID: id, Amount: m}
}

func hasStatus(p payment.Payment, err error, statuses ...payment.Status) bool {
	return err == nil && slices.Contains(statuses, p.Status)
}

func (s *suite) checkPayment(what string, p payment.Payment, err error, want payment.Status, refunded int64) {
	s.Helper()
	if err != nil || p.Status != want || p.Refunded != refunded {
		s.Errorf("%s: status %q, %d refunded, error %v; want status %q, %d refunded", what, p.Status, p.Refunded, err, want, refunded)
	}
}

func (s *suite) checkError(what string, p payment.Payment, err, want error) {
	s.Helper()
	if !errors.Is(err, want) {
		s.Errorf("%s: %+v, error %v; want error %v", what, p, err, want)
	}
}

func (s *suite) checkLookup(c payment.Charge, id string, want payment.Status, refunded int64) {
	s.Helper()
	p, err := s.p.Lookup(s.ctx, c)
	s.checkPayment("lookup by key", p, err, want, refunded)
	if id == "" {
		return
	}
	if p.ID != id {
		s.Errorf("lookup by key: payment %q; want %q", p.ID, id)
	}
	c.PaymentID = id
	c.Options = nil
	p, err = s.p.Lookup(s.ctx, c)
	s.checkPayment("lookup by id", p, err, want, refunded)
}

func (s *suite) authorize(c payment.Charge) (id string) {
	s.Helper()
	p, err := s.p.Authorize(s.ctx, c)
	isComplete := p.ID != "" && p.Amount == c.Amount
	if !hasStatus(p, err, payment.Authorized) || !isComplete {
		s.Fatalf("authorize: %+v, error %v; want %v authorized, with an id", p, err, c.Amount)
	}
	return p.ID
}

func (s *suite) authorizeAndCapture(c payment.Charge) (id string) {
	s.Helper()
	id = s.authorize(c)
	p, err := s.p.Capture(s.ctx, step(c, id, "capture", c.Amount))
	s.checkPayment("capture", p, err, payment.Captured, 0)
	return id
}
