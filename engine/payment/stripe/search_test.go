package stripe_test

import (
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/fakestripe"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
)

func TestIntentIsFoundAfterItsKeyIsForgotten(t *testing.T) {
	p, fake := start(t, fakestripe.Config{})
	c := charge("hold_1", "pm_card_visa")
	made, err := p.Authorize(t.Context(), c)
	wants(t, "the payment whose response is lost", made, err, payment.Authorized, 0, 0)
	captured := charge("hold_2", "pm_card_visa")
	other, _ := p.Authorize(t.Context(), captured)
	other, err = p.Capture(t.Context(), call(captured, other.ID, "capture"))
	wants(t, "another payment", other, err, payment.Captured, 0, 0)

	fake.ForgetKeys()
	if found, err := p.Lookup(t.Context(), c); err == nil { // this leaves a second, empty intent
		t.Fatalf("the key alone still finds %+v", found)
	}
	record := &shard.CheckoutInfo{
		State: shard.CheckoutUnwinding, Amount: price.Amount, Currency: [3]byte([]byte(price.Currency)), Began: time.Now().Add(-25 * time.Hour).UnixMilli(),
	}
	for hold, want := range map[string]payment.Payment{"hold_1": made, "hold_2": other} {
		if found, err := p.Lookup(t.Context(), saga.Look(hold, record).Charge); err != nil || found.ID != want.ID || found.Status != want.Status {
			t.Errorf("%s: %+v, %v; want %+v", hold, found, err, want)
		}
	}
	voided, err := p.Void(t.Context(), saga.Next("hold_1", record, new(saga.New()), saga.Times{}).Call)
	if err != nil || voided.ID != made.ID {
		t.Errorf("voided %+v, %v; want %s", voided, err, made.ID)
	}
	unpaid, err := p.Void(t.Context(), saga.Next("hold_3", record, new(saga.New()), saga.Times{}).Call)
	wants(t, "a charge that never reached Stripe", unpaid, err, payment.Voided, 0, 0)
}
