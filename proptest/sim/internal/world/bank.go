//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

// provider is the sandbox payment provider behind a network: it is slow, is sometimes down, and loses responses. A request takes
// effect even if its node dies meanwhile.
type provider struct {
	payment.Provider
	charges map[string]bool // the key of every charge that it was asked to authorize
}

var bank = &provider{payment.NewSandbox(0), map[string]bool{}}

func providers() map[string]payment.Provider {
	all := map[string]payment.Provider{"bank": bank}
	if script.Prepaid {
		external, err := payment.NewExternal()
		must(err)
		all[shopMethod] = external
	}
	return all
}

var errLost = errors.New("the connection to the provider was lost")

// remote calls the provider outside the node's process.
func remote(ctx context.Context, f func(context.Context) (payment.Payment, error)) (payment.Payment, error) {
	var p payment.Payment
	done := make(chan error, 1)
	kernel.Go(func() {
		time.Sleep(kernel.Between(time.Millisecond, 30*time.Millisecond))
		err := errLost
		if outages[plan.ProviderDown] == 0 {
			p, err = f(context.Background())
		}
		time.Sleep(kernel.Between(time.Millisecond, 30*time.Millisecond))
		if kernel.OneIn(40) {
			count("provider response lost")
			p = payment.Payment{}
			err = errLost
		}
		done <- err
	})
	select {
	case err := <-done:
		return p, err
	case <-ctx.Done():
		return payment.Payment{}, ctx.Err()
	}
}

func (b *provider) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	b.charges[c.Key] = true
	return remote(ctx, func(ctx context.Context) (payment.Payment, error) { return b.Provider.Authorize(ctx, c) })
}

func (b *provider) Lookup(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	return remote(ctx, func(ctx context.Context) (payment.Payment, error) { return b.Provider.Lookup(ctx, c) })
}

func (b *provider) Capture(ctx context.Context, c payment.Call) (payment.Payment, error) {
	return remote(ctx, func(ctx context.Context) (payment.Payment, error) { return b.Provider.Capture(ctx, c) })
}

func (b *provider) Void(ctx context.Context, c payment.Call) (payment.Payment, error) {
	return remote(ctx, func(ctx context.Context) (payment.Payment, error) { return b.Provider.Void(ctx, c) })
}

func (b *provider) Refund(ctx context.Context, c payment.Call) (payment.Payment, error) {
	return remote(ctx, func(ctx context.Context) (payment.Payment, error) { return b.Provider.Refund(ctx, c) })
}

// checkMoney checks that what the provider has kept for each booking equals its ledger and the cost of its tickets, and that
// nothing is kept without a booking.
func checkMoney() error {
	kept := map[string]int64{} // by payment id
	for _, key := range slices.Sorted(maps.Keys(bank.charges)) {
		switch p, err := bank.Provider.Lookup(context.Background(), payment.Charge{Key: key}); {
		case errors.Is(err, payment.ErrUnknownPayment):
		case err != nil:
			return err
		case p.Status == payment.Captured && p.Refunded < p.Amount.Amount:
			kept[p.ID] = p.Amount.Amount - p.Refunded
		case p.Status == payment.Pending || p.Status == payment.Authorized:
			return fmt.Errorf("the payment of %s is still %s", key, p.Status)
		}
	}
	return inspect(anyNode(), func(ctx context.Context, e *engine.Engine) error {
		for _, b := range customers() {
			booking, err := e.BookingByID(engine.WithConsistency(ctx, engine.Stale), b.booking.BookingID)
			if err != nil {
				return err
			}
			paid := b.keptByShop(booking)
			for _, entry := range booking.Ledger.Entries {
				paid += kept[entry.PaymentID]
				delete(kept, entry.PaymentID)
			}
			if cost := b.cost(b.paidFor()...); paid != cost || booking.Ledger.Net != cost {
				return fmt.Errorf("%s's tickets cost %d, the provider has kept %d, and the ledger says %+v", b.holder, cost, paid, *booking.Ledger)
			}
		}
		if len(kept) > 0 {
			return fmt.Errorf("the provider has kept money without a booking: %v", kept)
		}
		return nil
	})
}
