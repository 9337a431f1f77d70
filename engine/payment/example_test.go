package payment_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"sync"
	"testing"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/paymenttest"
)

// vouchers is an example of a custom provider: it accepts vouchers of the house. It stores payments
// in memory. A real one would store them in a database and run each method as one transaction.
type vouchers struct {
	mu       sync.Mutex
	payments map[string]*voucherPayment // by Charge.Key, which is also the payment's id
}

type voucherPayment struct {
	payment.Payment
	refunds map[string]int64 // by Call.Key
}

var _ payment.Provider = (*vouchers)(nil)

func newVouchers() *vouchers { return &vouchers{payments: map[string]*voucherPayment{}} }

// code returns the voucher's code from {"method":"voucher","code":"…"}.
func code(options json.RawMessage) (string, error) {
	var o struct{ Method, Code string }
	if err := json.Unmarshal(options, &o); err != nil {
		return "", fmt.Errorf("%w: %w", payment.ErrBadOptions, err)
	}
	if o.Method != "voucher" || o.Code == "" {
		return "", fmt.Errorf("%w: payment.code is needed", payment.ErrBadOptions)
	}
	return o.Code, nil
}

func (v *vouchers) Check(options json.RawMessage) error {
	_, err := code(options)
	return err
}

func (v *vouchers) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	code, err := code(c.Options)
	if err != nil {
		return payment.Payment{}, err
	}
	return v.with(ctx, "", c.Key, func(p *voucherPayment) (*voucherPayment, error) {
		switch {
		case p == nil && code == "EXPIRED":
			p = &voucherPayment{Status: payment.Declined, Reason: "this voucher has expired"}
		case p == nil:
			p = &voucherPayment{Status: payment.Authorized}
		case p.Status == payment.Voided: // perhaps before it was authorized, and then without an amount
			return p, nil
		case p.Amount != c.Amount:
			return nil, payment.ErrKeyReused
		default:
			return p, nil
		}
		p.Amount = c.Amount
		return p, nil
	})
}

func (v *vouchers) Capture(ctx context.Context, c payment.Call) (payment.Payment, error) {
	return v.with(ctx, c.PaymentID, c.Charge, func(p *voucherPayment) (*voucherPayment, error) {
		switch {
		case p == nil:
			return nil, payment.ErrUnknownPayment
		case p.Status == payment.Authorized:
			p.Status = payment.Captured
		case p.Status != payment.Captured && p.Status != payment.Refunded:
			return nil, payment.ErrWrongState
		}
		return p, nil
	})
}

// Void records that the payment must not be made, if it does not exist yet.
func (v *vouchers) Void(ctx context.Context, c payment.Call) (payment.Payment, error) {
	return v.with(ctx, c.PaymentID, c.Charge, func(p *voucherPayment) (*voucherPayment, error) {
		switch {
		case p == nil && c.PaymentID != "":
			return nil, payment.ErrUnknownPayment
		case p == nil:
			p = &voucherPayment{Status: payment.Voided, Amount: c.Amount}
		case p.Status == payment.Authorized:
			p.Status = payment.Voided
		case p.Status == payment.Captured || p.Status == payment.Refunded:
			return nil, payment.ErrWrongState
		}
		return p, nil
	})
}

func (v *vouchers) Refund(ctx context.Context, c payment.Call) (payment.Payment, error) {
	return v.with(ctx, c.PaymentID, c.Charge, func(p *voucherPayment) (*voucherPayment, error) {
		switch {
		case p == nil:
			return nil, payment.ErrUnknownPayment
		case p.Status != payment.Captured && p.Status != payment.Refunded:
			return nil, payment.ErrWrongState
		}
		m := c.Amount
		if before, ok := p.refunds[c.Key]; ok && before != m.Amount {
			return nil, payment.ErrKeyReused
		} else if ok {
			return p, nil
		}
		if m.Amount < 0 || m.Amount > p.Amount.Amount-p.Refunded || m.Currency != p.Amount.Currency {
			return nil, payment.ErrRejected
		}
		if p.refunds == nil {
			p.refunds = map[string]int64{}
		}
		p.refunds[c.Key] = m.Amount
		p.Refunded += m.Amount
		if p.Refunded == p.Amount.Amount {
			p.Status = payment.Refunded
		}
		return p, nil
	})
}

func (v *vouchers) Lookup(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	return v.with(ctx, c.PaymentID, c.Key, func(p *voucherPayment) (*voucherPayment, error) {
		if p == nil {
			return nil, payment.ErrUnknownPayment
		}
		return p, nil
	})
}

// with runs one transaction: it finds a payment by its id or its charge's key, calls do, and stores
// the result.
func (v *vouchers) with(ctx context.Context, id, key string, do func(*voucherPayment) (*voucherPayment, error)) (payment.Payment, error) {
	if err := ctx.Err(); err != nil {
		return payment.Payment{}, err
	}
	if id == "" {
		id = key
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	p, err := do(v.payments[id])
	if err != nil {
		return payment.Payment{}, err
	}
	p.ID = id
	v.payments[id] = p
	return p.Payment, nil
}

// A custom provider. With engine.Config{Payments: map[string]payment.Provider{"voucher": …}} buyers
// pay with {"method":"voucher","code":"SUMMER"}.
func ExampleProvider() {
	ctx := context.Background()
	provider := payment.Provider(newVouchers())
	charge := payment.Charge{
		Key: "hold_1", Amount: payment.Money{Amount: 4500, Currency: "GBP"},
		Options: json.RawMessage(`{"method":"voucher","code":"SUMMER"}`),
	}
	p, err := provider.Authorize(ctx, charge)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(p.Status)
	capture := payment.Call{Key: "hold_1:capture", Charge: charge.Key, PaymentID: p.ID, Amount: charge.Amount}
	for range 2 { // a repeated call gets the same response
		p, err = provider.Capture(ctx, capture)
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(p.Status)
	}
	_, err = provider.Void(ctx, payment.Call{Key: "hold_1:void", Charge: charge.Key, PaymentID: p.ID, Amount: charge.Amount})
	fmt.Println(errors.Is(err, payment.ErrWrongState))
	partial := payment.Call{Key: "hold_1:refund:0", Charge: charge.Key, PaymentID: p.ID, Amount: payment.Money{Amount: 1500, Currency: "GBP"}}
	p, err = provider.Refund(ctx, partial)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(p.Status, p.Refunded)
	// Output:
	// authorized
	// captured
	// captured
	// true
	// captured 1500
}

func TestVouchersConform(t *testing.T) {
	paymenttest.Run(t, func(*testing.T) payment.Provider { return newVouchers() }, paymenttest.Charges{
		Good: json.RawMessage(`{"method":"voucher","code":"SUMMER"}`),
		Bad:  json.RawMessage(`{"method":"voucher","code":"EXPIRED"}`),
	})
}
