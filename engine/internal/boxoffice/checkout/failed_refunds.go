package checkout

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/turns"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
)

// A refund can fail days after the payment provider accepted it. By then the checkout is complete, and its record may be gone, so only
// the provider remembers such a refund. This file asks the providers for these refunds, raises an alarm for each, and lets an operator
// mark it as handled. The leader of group 1, the first Raft group with events, polls for the whole cluster.
//
// A "charge" is Usher's key for one attempt to pay a hold. Providers are identified by their payment method, and a call waits for a
// "turn" to stay within the provider's rate limits.

const (
	// failedEvery is how often the leader of group 1 asks the providers for refunds that failed late. A
	// provider webhook reports one at once.
	failedEvery = 10 * time.Minute
	// failedFresh is how long the providers' last response is used without asking again.
	failedFresh = 10 * time.Second

	// failedTimeout is how long a list of open payments waits for the providers.
	failedTimeout = 5 * time.Second

	refundFailedLate = "a refund failed after the provider had accepted it, and the buyer has not received the money"
)

// FailedRefund is a refund that failed late, with its payment. It has the same fields as engine.FailedRefund.
type FailedRefund struct {
	Payment
	RefundID, Reason string
	Amount           *payment.Money
	FailedAt         time.Time
}

// FailedRefunds asks the providers for refunds that failed late, and caches their last response.
type FailedRefunds struct {
	s        *Service
	watchers map[string]payment.RefundWatcher // the providers that can list failed refunds, by method

	queryLock chan struct{} // a lock with a timeout: full while a call asks the providers, which can take long

	mu         sync.Mutex      // not held while a provider is asked, since metrics need it
	freshUntil time.Duration   // when the providers' last response expires, by the jobs' clock
	outdated   bool            // something has changed since the last response: ask again
	found      []FailedRefund  // the refunds in the last response
	err        error           // the errors of the providers that did not respond to it
	alarmed    map[string]bool // refunds that have raised an alarm here, by id
	lastCount  int             // for metrics: how many refunds this node found last time
}

// Watch starts the job that polls for failed refunds while this process leads group 1. Its schedule does not depend on
// terms of leadership, so frequent elections neither starve it nor clear its metric.
func (f *FailedRefunds) Watch(r *jobs.Runner) {
	if len(f.watchers) == 0 {
		return
	}
	r.Go(func() {
		for r.Sleep(r.Context(), failedEvery) {
			f.Poll(r.Context())
		}
	})
}

// Poll raises an alarm for each refund that failed late.
func (f *FailedRefunds) Poll(ctx context.Context) {
	if f.s.Replicas.Leader(1) == nil || f.s.Catalog.Ready() != nil {
		f.count(0)
		return
	}
	found, err := f.list(ctx)
	if err != nil && ctx.Err() == nil {
		f.s.Logger.Warn("usher: checkout: a payment provider could not be asked for failed refunds", "err", err)
	}
	for i := range found {
		f.alarm(&found[i])
	}
	f.count(len(found))
}

// count stores the number of failed refunds for the metric.
func (f *FailedRefunds) count(n int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.lastCount = n
}

// last returns how many failed refunds this node found last time; 0 on nodes that do not poll.
func (f *FailedRefunds) last() float64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return float64(f.lastCount)
}

// Recent returns the refunds that failed late, and waits at most failedTimeout for the providers.
func (f *FailedRefunds) Recent(ctx context.Context) ([]FailedRefund, error) {
	ctx, cancel := context.WithTimeout(ctx, failedTimeout)
	defer cancel()
	return f.list(ctx)
}

// list asks the providers, unless their last response is recent. If one of them fails, it returns the refunds
// of the others with the error.
func (f *FailedRefunds) list(ctx context.Context) ([]FailedRefund, error) {
	select {
	case f.queryLock <- struct{}{}:
		defer func() { <-f.queryLock }()
	case <-ctx.Done():
		return nil, fmt.Errorf("payment providers have not yet returned their failed refunds: %w", ctx.Err())
	}
	if found, err, fresh := f.cached(); fresh {
		return found, err
	}
	var found []FailedRefund
	var errs []error
	for _, method := range input.SortedKeys(f.watchers) {
		all, err := f.ofProvider(ctx, method)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", method, err))
		}
		found = append(found, all...)
	}
	if ctx.Err() != nil {
		f.invalidate() // some providers have not responded
		return found, ctx.Err()
	}
	err := errors.Join(errs...)
	f.cache(found, err)
	return found, err
}

// cached returns the providers' last response. If fresh is false, the caller must ask them now. It clears outdated, so that an
// invalidation during the caller's query is not lost.
func (f *FailedRefunds) cached() (found []FailedRefund, err error, fresh bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	fresh = !f.outdated && f.s.Jobs.Now() < f.freshUntil
	f.outdated = false
	return f.found, f.err, fresh
}

func (f *FailedRefunds) cache(found []FailedRefund, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.freshUntil = f.s.Jobs.Now() + failedFresh
	f.found = found
	f.err = err
}

// ofProvider returns the failed refunds of one provider, without those that a checkout still retries.
func (f *FailedRefunds) ofProvider(ctx context.Context, method string) (found []FailedRefund, err error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	turn, err := f.s.turns[method].Take(ctx, "notices", turns.Background)
	if err != nil {
		return nil, err
	}
	all, err := f.watchers[method].FailedRefunds(ctx)
	turn.End()
	for i := range all {
		refund, late, convertErr := f.convert(ctx, method, &all[i])
		if convertErr != nil {
			return found, convertErr
		}
		if late {
			found = append(found, refund)
		}
	}
	return found, err
}

// convert converts a provider's failed refund. late is false if the payment is not of this shop, or if its
// checkout is still open and retries the refund itself.
func (f *FailedRefunds) convert(ctx context.Context, method string, reported *payment.FailedRefund) (out FailedRefund, late bool, err error) {
	ref, hold, _, err := f.s.holdOfCharge(ctx, reported.Charge)
	if errors.Is(err, inventory.ErrUnknownHold) {
		return out, false, nil
	} else if err != nil {
		return out, false, err
	}

	// Look for the payment's checkout.
	checkout := &shard.CheckoutInfo{State: shard.CheckoutRefunded, Hold: hold, Method: method} // used if the checkout's record is gone
	if _, known, err := f.s.findCharge(ctx, reported.Charge); err == nil {
		checkout = known
	} else if !errors.Is(err, inventory.ErrUnknownHold) {
		return out, false, err
	}
	// A busy checkout still calls its provider, and so retries the refund itself.
	if checkout.Busy() {
		return out, false, nil
	}

	// Describe the refund. If the payment is disputed, warn staff not to refund it another way.
	out = FailedRefund{Payment: Describe(ref, checkout), RefundID: reported.Refund, Amount: &reported.Amount, Reason: reported.Reason, FailedAt: reported.At}
	out.CheckoutID = reported.Charge
	out.PaymentID = reported.PaymentID
	if err := f.s.Replicas.Reader(ref.Group).View(func(st *shard.State) {
		for _, d := range st.Disputes().All() {
			if d.Event == ref.No && d.PaymentID == reported.PaymentID && d.Status != dispute.Won {
				out.Reason = reported.Reason + "; " + Withheld
			}
		}
	}); err != nil {
		return out, false, err
	}

	// A payment can have several partial refunds. To tell them apart, the CheckoutID of each ends with step, the amount that was
	// refunded before it. Operators pass that id to End.
	if step, ok := saga.ParseRefundKey(reported.Call); ok {
		const tryInCharge = 0 // the charge already names the attempt
		out.CheckoutID = checkoutID(reported.Charge, tryInCharge, step)
	}
	return out, true, nil
}

// alarm raises one alarm for each refund that failed late.
func (f *FailedRefunds) alarm(r *FailedRefund) {
	if !f.isFirstAlarm(r.RefundID) {
		return
	}
	f.s.Alarms.Inc()
	f.s.Logger.Error("usher: checkout: "+refundFailedLate, "event", r.EventID, "hold", r.HoldID, "booking", r.BookingID, "method", r.Method,
		"payment", r.PaymentID, "refund", r.RefundID, "amount", r.Amount.String(), "reason", r.Reason)
}

// isFirstAlarm returns true only the first time for each refund.
func (f *FailedRefunds) isFirstAlarm(refund string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.alarmed[refund] {
		return false
	}
	if f.alarmed == nil {
		f.alarmed = make(map[string]bool)
	}
	f.alarmed[refund] = true
	return true
}

// invalidate makes the next call of list ask the providers, even if their last response is recent.
func (f *FailedRefunds) invalidate() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.outdated = true
}

// end marks the failed refunds of the checkout r.CheckoutID as resolved, because an operator has refunded the buyer in another way. The
// provider stores that mark, through its method SeeTo. seen is the refund's payment, or nil if the checkout has no failed refund.
func (f *FailedRefunds) end(ctx context.Context, r *EndRequest) (seen *Payment, err error) {
	if len(f.watchers) == 0 {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	f.invalidate()
	found, err := f.list(ctx)
	// If a provider does not respond, go on with the refunds of the others. The caller has already ended the checkout, if it was open.
	// A refund that is missed here stays in the list of failed refunds, so the operator can try again.
	if err != nil {
		f.s.Logger.Warn("usher: checkout: a payment provider could not be asked for failed refunds", "err", err)
	}
	for i := range found {
		refund := &found[i]
		if refund.CheckoutID != r.CheckoutID {
			continue
		}
		if err := f.watchers[refund.Method].SeeTo(ctx, refund.RefundID, r.By+": "+r.Reason); err != nil {
			return nil, fmt.Errorf("usher: payment provider %s: %w", refund.Method, err)
		}
		f.invalidate()
		f.s.Logger.Warn("usher: checkout: an operator has resolved a failed refund", "event", refund.EventID, "checkout", refund.CheckoutID,
			"method", refund.Method, "payment", refund.PaymentID, "refund", refund.RefundID, "by", r.By, "reason", r.Reason)
		seen = &refund.Payment
	}
	return seen, nil
}
