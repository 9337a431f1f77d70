package stripe_test

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/stripe"
	"github.com/usherhq/usher/internal/fakestripe"
)

// once produces a fault for the first request of a kind only. went tells whether that has happened.
func once(op fakestripe.Op, kind fakestripe.Kind) (hook func(fakestripe.Call) fakestripe.Fault, went *atomic.Bool) {
	went = new(atomic.Bool)
	return func(c fakestripe.Call) fakestripe.Fault {
		if c.Op == op && went.CompareAndSwap(false, true) {
			return fakestripe.Fault{Kind: kind}
		}
		return fakestripe.Fault{}
	}, went
}

// untilKnown repeats a call until its outcome is known, as checkout does.
func untilKnown(t *testing.T, ask func(ctx context.Context) (payment.Payment, error)) payment.Payment {
	t.Helper()
	for range 20 {
		p, err := ask(brief(t))
		if err == nil {
			return p
		}
		if errors.Is(err, payment.ErrRejected) || errors.Is(err, payment.ErrUnknownPayment) {
			t.Fatalf("a fault on the way was taken for a refusal: %v", err)
		}
	}
	t.Fatal("no outcome")
	return payment.Payment{}
}

// life runs a payment from its charge to its last refund, and another to its void. Then it checks
// the fake's totals.
func life(t *testing.T, p *stripe.Provider, fake *fakestripe.Server) {
	c := charge("hold_1", "pm_card_visa")
	now := untilKnown(t, func(ctx context.Context) (payment.Payment, error) { return p.Authorize(ctx, c) })
	if now.Status != payment.Authorized {
		t.Fatalf("authorize: %+v", now)
	}
	id := now.ID
	now = untilKnown(t, func(ctx context.Context) (payment.Payment, error) { return p.Capture(ctx, call(c, id, "capture")) })
	if now.Status != payment.Captured {
		t.Errorf("capture: %+v", now)
	}
	for i, amountOfRefund := range []int64{1500, 3000} {
		r := call(c, id, fmt.Sprint("refund:", i))
		r.Amount.Amount = amountOfRefund
		now = untilKnown(t, func(ctx context.Context) (payment.Payment, error) { return p.Refund(ctx, r) })
	}
	if now.Status != payment.Refunded || now.Refunded != 4500 {
		t.Errorf("refund: %+v", now)
	}
	given := charge("hold_2", "pm_card_visa")
	now = untilKnown(t, func(ctx context.Context) (payment.Payment, error) { return p.Authorize(ctx, given) })
	now = untilKnown(t, func(ctx context.Context) (payment.Payment, error) { return p.Void(ctx, call(given, "", "void")) })
	if now.Status != payment.Voided {
		t.Errorf("void: %+v", now)
	}
	all := fake.Totals()
	if all.Captured != (fakestripe.Sum{Count: 1, Cents: 4500}) || all.Refunded != (fakestripe.Sum{Count: 1, Cents: 4500}) || all.Voided.Count != 1 || all.Authorized.Count != 0 || all.Twice != 0 {
		t.Errorf("totals %+v", all)
	}
}

// A payment is voided while its confirmation is in progress. After Void has returned, no money may
// be reserved.
func TestAVoidIsDefinite(t *testing.T) {
	reached := make(chan struct{})
	goOn := make(chan struct{})
	p, fake := start(t, fakestripe.Config{Before: func(c fakestripe.Call) fakestripe.Fault {
		if c.Op == fakestripe.Confirm {
			close(reached)
			<-goOn
		}
		return fakestripe.Fault{}
	}})
	c := charge("hold_1", "pm_card_visa")
	answered := make(chan error, 1)
	go func() {
		now, err := p.Authorize(t.Context(), c)
		if err == nil && now.Status != payment.Voided {
			err = fmt.Errorf("%+v; want it voided", now)
		}
		answered <- err
	}()
	<-reached
	if now, err := p.Void(t.Context(), call(c, "", "void")); err != nil || now.Status != payment.Voided {
		t.Errorf("void: %+v, %v", now, err)
	}
	close(goOn)
	if err := <-answered; err != nil {
		t.Errorf("authorize: %v", err)
	}
	if all := fake.Totals(); all.Voided.Count != 1 || all.Authorized.Count != 0 {
		t.Errorf("totals %+v", all)
	}
}

// Operators must fix a wrong API key. It says nothing about the payment.
func TestAWrongKeyIsNoRefusal(t *testing.T) {
	fake, server := serve(t)
	p, err := stripe.New(stripe.Config{APIKey: "rk_wrong", BaseURL: server})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.Authorize(t.Context(), charge("hold_1", "pm_card_visa")); err == nil || errors.Is(err, payment.ErrRejected) {
		t.Errorf("authorize: %v", err)
	}
	if n := len(fake.Payments()); n != 0 {
		t.Errorf("%d payments", n)
	}
}

func TestACallEndsWithItsTimeout(t *testing.T) {
	hook, _ := once(fakestripe.Create, fakestripe.Hang)
	fake := fakestripe.New(fakestripe.Config{Before: hook})
	p := over(t, fake)
	if _, err := p.Authorize(t.Context(), charge("hold_1", "pm_card_visa")); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("authorize: %v", err)
	}
}
