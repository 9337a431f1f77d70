package saga_test

import (
	"testing"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/dispute"
)

// TestRefundBesideOthers: staff refunded 5.00 directly at the provider. Less is left than must be
// refunded now, so all that is left is refunded.
func TestRefundBesideOthers(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	p := payment.NewSandbox(0)
	price := payment.Money{Amount: 5000, Currency: "EUR"}
	made, err := p.Authorize(ctx, payment.Charge{Key: hold, Amount: price})
	if err != nil {
		t.Fatal(err)
	}
	if _, err = p.Capture(ctx, payment.Call{Key: "capture", PaymentID: made.ID, Amount: price}); err != nil {
		t.Fatal(err)
	}
	for key, amount := range map[string]int64{"the first seat": 1000, "by hand": 500} {
		if _, err := p.Refund(ctx, payment.Call{Key: key, PaymentID: made.ID, Amount: payment.Money{Amount: amount, Currency: "EUR"}}); err != nil {
			t.Fatal(err)
		}
	}
	c := record(shard.CheckoutRefunding)
	m := saga.New()
	c.Payment = made.ID
	c.Returned = 1000
	c.Refunding = 4000
	for now := (saga.Times{}); now.Run < 3_600e9; now.Run = max(now.Run+1, m.At) {
		var a saga.Answer
		step := saga.Next(hold, c, &m, now)
		switch step.Ask {
		case saga.Lookup:
			a.Payment, a.Err = p.Lookup(ctx, step.Charge)
		case saga.Refund:
			a.Payment, a.Err = p.Refund(ctx, step.Call)
		default:
			continue
		}
		v := saga.JudgeAnswer(c, &m, step, a, now)
		if v.Alarm != "" {
			t.Fatalf("%s: %v", v.Alarm, v.Why)
		}
		if v.Settled {
			if got, _ := p.Lookup(ctx, payment.Charge{PaymentID: made.ID}); got.Status != payment.Refunded || v.Settle.Word != shard.ReportRefunded {
				t.Errorf("settles %+v, the payment is %+v", v.Settle, got)
			}
			return
		}
	}
	t.Error("an hour later it is not refunded")
}

// TestRefundBeginsWithALookup: only that finds a dispute whose webhook was lost. A driver may still have its memory of the capture,
// or of an earlier refund.
func TestRefundBeginsWithALookup(t *testing.T) {
	t.Parallel()
	for _, before := range []shard.CheckoutState{shard.CheckoutBooked, shard.CheckoutRefunding} {
		m := saga.Fresh()
		saga.Next(hold, record(before), &m, saga.Times{})
		c := record(shard.CheckoutRefunding)
		if before == shard.CheckoutRefunding {
			c.Returned++
		}
		if step := saga.Next(hold, c, &m, saga.Times{}); step.Ask != saga.Lookup {
			t.Errorf("after state %d the first call is %v", before, step.Ask)
		}
	}
}

// TestDisputeReplacesARefundByALookup covers a driver that has no other reason for a lookup. The model in proptest/model/checkout has none,
// since its drivers look up a payment after every change of its disputes.
func TestDisputeReplacesARefundByALookup(t *testing.T) {
	t.Parallel()
	for disputes, want := range map[dispute.Totals]saga.Ask{{}: saga.Refund, {Open: true}: saga.Lookup, {Credit: 1}: saga.Lookup} {
		m := saga.Fresh()
		c := record(shard.CheckoutRefunding)
		c.Disputes = disputes
		if step := saga.Next(hold, c, &m, saga.Times{}); step.Ask != want {
			t.Errorf("with the disputes %+v the call is %v, want %v", disputes, step.Ask, want)
		}
	}
}
