package engine_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

// wantWrongAmount checks that a payment was refused for its amount, and that the hold is unchanged.
func wantWrongAmount(t *testing.T, e *engine.Engine, h engine.Hold, err error, paid, due payment.Money) {
	t.Helper()
	var wrong *payment.AmountError
	if !errors.As(err, &wrong) || wrong.Paid != paid || wrong.Due != due || !errors.Is(err, engine.ErrPaymentFailed) || engine.OutcomeOf(err) != engine.OutcomeNotApplied {
		t.Fatalf("%v, want %v and %v", err, paid, due)
	}
	got := readHold(t, e, h.HoldID)
	if got.Status != engine.HoldHeld || !got.ExpiresAt.Equal(h.ExpiresAt) || got.Payment.Status != engine.HoldPaymentFailed {
		t.Errorf("the hold is %+v, its payment %+v", got, got.Payment)
	}
	for _, sum := range []string{paid.String(), due.String()} {
		if !strings.Contains(err.Error(), sum) || !strings.Contains(got.Payment.Reason, sum) {
			t.Errorf("%v, of the hold %q: want %s in both", err, got.Payment.Reason, sum)
		}
	}
}

// TestAnotherSumIsRefused: if the amount paid to the shop differs from the hold's price, the error has
// both. The right payment then succeeds, with the same idempotency key or another one.
func TestAnotherSumIsRefused(t *testing.T) {
	t.Parallel()
	shop := must(payment.NewExternal())(t)
	e, id := open(t, engine.Config{Groups: 1, Payments: map[string]payment.Provider{"external": shop}})
	for i, wrong := range []payment.Money{euros(6000), {Amount: 5000, Currency: "USD"}, {Amount: 5000, Currency: "KWD"}, euros(0)} {
		for k, again := range []string{"first", "second"} {
			t.Run(fmt.Sprint(wrong, " ", again), func(t *testing.T) {
				h := hold(t, e, id, fmt.Sprint("A-", 2*i+k+1))
				r := bookRequest(h, fmt.Sprintf(`{"method":"external","reference":"p1","amount":{"amount":%d,"currency":%q}}`, wrong.Amount, wrong.Currency))
				r.PaymentMethod = "external"
				r.IdempotencyKey = "first" + h.HoldID
				for range 2 {
					_, err := e.Book(t.Context(), r)
					wantWrongAmount(t, e, h, err, wrong, euros(5000))
				}
				r.PaymentOptions = []byte(`{"method":"external","reference":"p1","amount":{"amount":5000,"currency":"EUR"}}`)
				r.IdempotencyKey = again + h.HoldID
				if b, err := e.Book(t.Context(), r); err != nil || *b.Amount != euros(5000) {
					t.Errorf("%+v, %v", b, err)
				}
			})
		}
	}
}

// TestAnotherSumOfSeveralEvents: for several events, both amounts are totals.
func TestAnotherSumOfSeveralEvents(t *testing.T) {
	t.Parallel()
	shop := must(payment.NewExternal())(t)
	e, ids := nights(t, engine.Config{Groups: 3, Payments: map[string]payment.Provider{"external": shop}}, "")
	h := claim(t, e, engine.HoldRequest{Items: items(ids, "A-1")})
	r := bookRequest(h, `{"method":"external","reference":"p1","amount":{"amount":5000,"currency":"EUR"}}`)
	r.PaymentMethod = "external"
	r.FencingToken = 0
	_, err := e.Book(t.Context(), r)
	wantWrongAmount(t, e, h, err, euros(5000), euros(3000))
}

// TestProviderNamesAnotherSum: an embedder's provider refuses with both amounts, or returns a payment with
// another amount, which is voided before the caller gets a response.
func TestProviderNamesAnotherSum(t *testing.T) {
	t.Parallel()
	for name, authorize := range map[string]func(*provider) func(context.Context, payment.Charge) (payment.Payment, error){
		"refused": func(*provider) func(context.Context, payment.Charge) (payment.Payment, error) {
			return func(_ context.Context, c payment.Charge) (payment.Payment, error) {
				return payment.Payment{Reason: "voucher"}, fmt.Errorf("voucher 17: %w", &payment.AmountError{Paid: euros(1), Due: c.Amount})
			}
		},
		"reserved": func(p *provider) func(context.Context, payment.Charge) (payment.Payment, error) {
			return func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
				c.Amount = euros(1)
				return p.Sandbox.Authorize(ctx, c)
			}
		},
		"taken": func(p *provider) func(context.Context, payment.Charge) (payment.Payment, error) {
			return func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
				c.Amount = euros(1)
				paid, err := p.Sandbox.Authorize(ctx, c)
				if err != nil {
					return paid, err
				}
				return p.Sandbox.Capture(ctx, payment.Call{Key: "at once", PaymentID: paid.ID})
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e, id, p := withProvider(t)
			h := hold(t, e, id, "A-1")
			p.authorize = authorize(p)
			_, err := e.Book(t.Context(), bookRequest(h, ""))
			wantWrongAmount(t, e, h, err, euros(1), euros(5000))
			if name != "refused" {
				if left := p.charge(t, h); left.Status != payment.Voided && left.Status != payment.Refunded {
					t.Errorf("the provider has %+v", left)
				}
			}
			p.authorize = nil
			book(t, e, h)
		})
	}
}
