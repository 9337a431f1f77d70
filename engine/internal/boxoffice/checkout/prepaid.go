package checkout

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// StatelessMethods returns the methods whose providers may be asked before a checkout is in the log, because a call has no effect. The
// test is for the exact type: an application's wrapper of payment.External may do anything.
func StatelessMethods(providers map[string]payment.Provider) map[string]bool {
	stateless := make(map[string]bool)
	for method, p := range providers {
		_, stateless[method] = p.(*payment.External)
	}
	return stateless
}

// ConfirmAhead asks a stateless provider about the payment of c.Pay, and reports whether it is complete. It then sets the other fields of
// c, so that one command books the hold. Any other payment, such as one of the wrong amount, is left to its checkout's driver.
func (s *Service) ConfirmAhead(ctx context.Context, ref *catalog.Event, c *boxoffice.PayPrepaid) bool {
	if !s.Stateless[string(c.Pay.Method)] {
		return false
	}
	hold := ref.HoldID(c.Pay.Hold)
	first := shard.CheckoutInfo{State: shard.CheckoutPaying, Amount: c.Pay.Amount, Currency: c.Pay.Currency, Options: c.Pay.Options}
	charge := saga.Look(hold, &first).Charge
	paid, err := s.Providers[string(c.Pay.Method)].Authorize(ctx, charge) // it contacts nobody, so it is no call for the metrics
	if err != nil || paid.Status != payment.Captured {
		return false
	}
	c.Payment = []byte(paid.ID)
	c.FirstTryOnly = paid.ID == charge.Key
	return true
}

func (s *Service) CountConfirmed() { s.countStep(shard.CheckoutCaptured) }
