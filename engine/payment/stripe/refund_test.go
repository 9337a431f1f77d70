package stripe_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/stripe"
	"github.com/usherhq/usher/internal/fakestripe"
)

// captured authorizes and captures a payment of 45.00.
func captured(t *testing.T, p *stripe.Provider, method string) (c payment.Charge, id string) {
	t.Helper()
	c = charge("hold_1", method)
	now, err := p.Authorize(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.Capture(t.Context(), call(c, now.ID, "capture")); err != nil {
		t.Fatal(err)
	}
	return c, now.ID
}

func wants(t *testing.T, what string, now payment.Payment, err error, status payment.Status, refunded, returning int64) {
	t.Helper()
	if err != nil || now.Status != status || now.Refunded != refunded || now.Returning != returning {
		t.Errorf("%s: %+v, %v; want %s, %d back, %d on its way", what, now, err, status, refunded, returning)
	}
}

// TestARefundIsMadeOnceItSucceeded: until a refund has succeeded, its amount counts as returning.
func TestARefundIsMadeOnceItSucceeded(t *testing.T) {
	p, fake := start(t, fakestripe.Config{})
	c, id := captured(t, p, "pm_card_pendingRefund")
	partial := call(c, id, "refund:0")
	partial.Amount.Amount = 1500
	for range 2 {
		now, err := p.Refund(t.Context(), partial)
		wants(t, "refund", now, err, payment.Captured, 0, 1500)
	}
	now, err := p.Lookup(t.Context(), c)
	wants(t, "lookup", now, err, payment.Captured, 0, 1500)
	if now.Stuck != "" {
		t.Errorf("a refund that is processed is stuck: %q", now.Stuck)
	}
	re := fake.Refunds(id)[0].ID
	if err := fake.SetRefund(re, "pending", "insufficient_funds"); err != nil {
		t.Fatal(err)
	}
	now, err = p.Lookup(t.Context(), c)
	if err != nil || now.Stuck == "" {
		t.Errorf("the balance is too low: %+v, %v", now, err)
	}
	if err := fake.SetRefund(re, "succeeded", ""); err != nil {
		t.Fatal(err)
	}
	now, err = p.Lookup(t.Context(), c)
	wants(t, "it has arrived", now, err, payment.Captured, 1500, 0)
	now, err = p.Refund(t.Context(), partial)
	wants(t, "asked for again", now, err, payment.Captured, 1500, 0)
	rest := call(c, id, "refund:1500")
	rest.Amount.Amount = 3000
	now, err = p.Refund(t.Context(), rest)
	wants(t, "the rest", now, err, payment.Captured, 1500, 3000)
	if all := fake.Refunds(id); len(all) != 2 {
		t.Errorf("refunds %+v", all)
	}
}

// TestAFailedRefundIsNotMadeAgain: this holds even after Stripe has forgotten the idempotency key.
func TestAFailedRefundIsNotMadeAgain(t *testing.T) {
	for _, status := range []string{"failed", "canceled"} {
		for _, method := range []string{"pm_card_pendingRefund", "pm_card_refundFail"} {
			p, fake := start(t, fakestripe.Config{})
			c, id := captured(t, p, method)
			back := call(c, id, "refund:0")
			if _, err := p.Refund(t.Context(), back); err != nil {
				t.Fatal(err)
			}
			re := fake.Refunds(id)[0].ID
			if err := fake.SetRefund(re, status, "expired_or_canceled_card"); err != nil {
				t.Fatal(err)
			}
			now, err := p.Lookup(t.Context(), c)
			wants(t, "lookup", now, err, payment.Captured, 0, 0)
			for range 2 {
				var failed *payment.RefundFailedError
				if now, err := p.Refund(t.Context(), back); !errors.As(err, &failed) || failed.Refund != re || failed.Amount != price || failed.Reason == "" {
					t.Errorf("%s: %+v, %v", status, now, err)
				}
				fake.ForgetKeys()
			}
			if all := fake.Refunds(id); len(all) != 1 {
				t.Errorf("refunds %+v", all)
			}
			if _, err := fake.RefundByHand(id, 4500); err != nil {
				t.Fatal(err)
			}
			c.PaymentID = id
			now, err = p.Lookup(t.Context(), c)
			if err != nil || now.Refunded+now.Returning != 4500 {
				t.Errorf("given back by hand: %+v, %v", now, err)
			}
		}
	}
}

// TestRefundsAreMadeOnceForEver: Stripe may forget an idempotency key after a day, but a refund is
// still made only once.
func TestRefundsAreMadeOnceForEver(t *testing.T) {
	p, fake := start(t, fakestripe.Config{})
	c, id := captured(t, p, "pm_card_visa")
	for i := range int64(15) { // more refunds than an intent includes
		partial := call(c, id, fmt.Sprint("refund:", i*100))
		partial.Amount.Amount = 100
		now, err := p.Refund(t.Context(), partial)
		wants(t, "refund", now, err, payment.Captured, 100*(i+1), 0)
	}
	fake.ForgetKeys()
	first := call(c, id, "refund:0")
	first.Amount.Amount = 100
	now, err := p.Refund(t.Context(), first)
	wants(t, "the first once more", now, err, payment.Captured, 1500, 0)
	c.PaymentID = id
	now, err = p.Lookup(t.Context(), c)
	wants(t, "lookup", now, err, payment.Captured, 1500, 0)
	first.Amount.Amount = 200
	if now, err := p.Refund(t.Context(), first); !errors.Is(err, payment.ErrKeyReused) {
		t.Errorf("the key for another amount: %+v, %v", now, err)
	}
}

// TestFailedRefundsAreListed: a failed refund is listed until staff have returned the money, at
// Stripe or in another way.
func TestFailedRefundsAreListed(t *testing.T) {
	p, fake := start(t, fakestripe.Config{})
	c, id := captured(t, p, "pm_card_visa")
	listed := func(want ...int64) (first string) {
		t.Helper()
		all := must(p.CheckRefunds(t.Context(), id, must(p.FailedRefunds(t.Context()))(t)))(t)
		all = slices.DeleteFunc(all, func(f payment.FailedRefund) bool { return f.Replaced == f.Amount.Amount })
		var amounts []int64
		for _, f := range all {
			if f.PaymentID != id || f.Charge != c.Key || f.Reason == "" || f.At.IsZero() {
				t.Errorf("%+v", f)
			}
			amounts = append(amounts, f.Amount.Amount)
		}
		if !slices.Equal(amounts, want) {
			t.Fatalf("failed refunds of %v, want %v", amounts, want)
		}
		if len(all) > 0 {
			first = all[0].Refund
		}
		return first
	}
	for i, amount := range []int64{1000, 1500} {
		partial := call(c, id, fmt.Sprint("refund:", i*1000))
		partial.Amount.Amount = amount
		if _, err := p.Refund(t.Context(), partial); err != nil {
			t.Fatal(err)
		}
	}
	listed()
	for _, r := range fake.Refunds(id) {
		if err := fake.SetRefund(r.ID, "failed", "lost_or_stolen_card"); err != nil {
			t.Fatal(err)
		}
	}
	listed(1000, 1500)
	byHand, err := fake.RefundByHand(id, 1000)
	if err != nil {
		t.Fatal(err)
	}
	seen := listed(1500)
	if err := fake.SetRefund(byHand.ID, "failed", "lost_or_stolen_card"); err != nil {
		t.Fatal(err)
	}
	listed(1000, 1500)
	for range 2 {
		if err := p.SeeTo(t.Context(), seen, "ann: bank transfer"); err != nil {
			t.Fatal(err)
		}
	}
	listed(1000)
	for _, none := range []string{"", "pi_1", "re_/../x", "re_none"} {
		if err := p.SeeTo(t.Context(), none, "x"); err == nil {
			t.Errorf("%q was seen to", none)
		}
	}
}
