package paymenttest

import (
	"context"
	"encoding/json"
	"testing"

	"github.com/usherhq/usher/engine/payment"
)

var sandboxCharges = Charges{Good: json.RawMessage(`{"method":"sandbox"}`)}

// earlyVoid is a sandbox with another response to the void of a charge that has no payment.
type earlyVoid struct {
	payment.Provider
	err      error // nil: it reports success
	prevents bool  // it rejects the charge from then on
	replays  bool  // it gives that response even once there is a payment
	voided   string
}

func (v *earlyVoid) Void(ctx context.Context, c payment.Call) (payment.Payment, error) {
	_, missing := v.Lookup(ctx, payment.Charge{Key: c.Charge, Amount: c.Amount})
	if c.PaymentID != "" || missing == nil && !v.replays {
		return v.Provider.Void(ctx, c)
	}
	v.voided = c.Charge
	if v.err != nil {
		return payment.Payment{}, v.err
	}
	return payment.Payment{Status: payment.Voided}, nil
}

func (v *earlyVoid) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	if v.prevents && v.voided == c.Key {
		return payment.Payment{}, payment.ErrRejected
	}
	return v.Provider.Authorize(ctx, c)
}

func (v earlyVoid) open(*testing.T) payment.Provider {
	v.Provider = payment.NewSandbox(0)
	return &v
}

func TestEarlyVoidsWithinTheContractPass(t *testing.T) {
	for name, v := range map[string]earlyVoid{"cannot prevent": {err: payment.ErrUnknownPayment}, "rejects later": {prevents: true}} {
		t.Run(name, func(t *testing.T) { Run(t, v.open, sandboxCharges) })
	}
}

// failures counts errors in place of reporting them.
type failures struct {
	testing.TB
	n int
}

func (f *failures) Errorf(string, ...any) { f.n++ }

func TestEarlyVoidsAgainstTheContractFail(t *testing.T) {
	for name, v := range map[string]earlyVoid{
		"succeeds, but authorizes later": {},
		"returns another error":          {err: payment.ErrWrongState},
		"never voids the late payment":   {err: payment.ErrUnknownPayment, replays: true},
	} {
		f := &failures{TB: t}
		begin(f, v.open(t), sandboxCharges).voidBefore()
		if f.n == 0 {
			t.Errorf("a provider passes whose Void %s", name)
		}
	}
}
