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

// A refund can fail days after the provider accepted it. By then the checkout's record may be gone, so only the provider
// remembers the refund. The leader of group 1 polls for these refunds for the whole cluster.

const (
	failedEvery = 10 * time.Minute
	// failedFresh is how long the providers' last response is used without asking again.
	failedFresh = 10 * time.Second

	failedTimeout = 5 * time.Second

	refundFailedLate = "a refund failed after the provider had accepted it, and the buyer has not received the money"
)

// FailedRefund has the same fields as engine.FailedRefund.
type FailedRefund struct {
	Payment
	RefundID, Reason string
	Amount           *payment.Money
	FailedAt         time.Time
}

// FailedRefunds asks the providers for refunds that failed late, and caches their last response.
type FailedRefunds struct {
	s        *Service
	watchers map[string]payment.RefundWatcher // by method

	queryLock chan struct{} // a lock with a timeout, held while the providers are asked

	mu         sync.Mutex    // not held while a provider is asked, since metrics need it
	freshUntil time.Duration // by the jobs' clock
	outdated   bool
	found      []FailedRefund
	err        error // of the providers that did not respond
	alarmed    map[string]bool
	lastCount  int
}

// Watch starts the polling job. Its schedule does not depend on terms of leadership, so frequent elections neither starve it nor
// clear its metric.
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

func (f *FailedRefunds) count(n int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.lastCount = n
}

// last is 0 on nodes that do not poll.
func (f *FailedRefunds) last() float64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return float64(f.lastCount)
}

func (f *FailedRefunds) Recent(ctx context.Context) ([]FailedRefund, error) {
	ctx, cancel := context.WithTimeout(ctx, failedTimeout)
	defer cancel()
	return f.list(ctx)
}

// list asks the providers, unless their last response is fresh. If one fails, it returns the refunds of the others with the error.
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

// cached returns the last response. It clears outdated, so that an invalidation during the caller's query is not lost.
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

// convert reports late as false if the payment is not of this shop, or if its checkout is still open and retries the refund itself.
func (f *FailedRefunds) convert(ctx context.Context, method string, reported *payment.FailedRefund) (out FailedRefund, late bool, err error) {
	ref, hold, _, err := f.s.holdOfCharge(ctx, reported.Charge)
	if errors.Is(err, inventory.ErrUnknownHold) {
		return out, false, nil
	} else if err != nil {
		return out, false, err
	}

	checkout := &shard.CheckoutInfo{State: shard.CheckoutRefunded, Hold: hold, Method: method} // used if the checkout's record is gone
	if _, known, err := f.s.findCharge(ctx, reported.Charge); err == nil {
		checkout = known
	} else if !errors.Is(err, inventory.ErrUnknownHold) {
		return out, false, err
	}
	if checkout.Busy() {
		return out, false, nil
	}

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

	// The amount that was refunded before tells a payment's partial refunds apart.
	if step, ok := saga.ParseRefundKey(reported.Call); ok {
		const tryInCharge = 0 // the charge already names the attempt
		out.CheckoutID = checkoutID(reported.Charge, tryInCharge, step)
	}
	return out, true, nil
}

func (f *FailedRefunds) alarm(r *FailedRefund) {
	if !f.isFirstAlarm(r.RefundID) {
		return
	}
	f.s.Alarms.Inc()
	f.s.Logger.Error("usher: checkout: "+refundFailedLate, "event", r.EventID, "hold", r.HoldID, "booking", r.BookingID, "method", r.Method,
		"payment", r.PaymentID, "refund", r.RefundID, "amount", r.Amount.String(), "reason", r.Reason)
}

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

func (f *FailedRefunds) invalidate() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.outdated = true
}

// end marks a checkout's failed refunds as resolved. The provider stores that mark. seen is nil if there are none.
func (f *FailedRefunds) end(ctx context.Context, r *EndRequest) (seen *Payment, err error) {
	if len(f.watchers) == 0 {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	f.invalidate()
	found, err := f.list(ctx)
	// Go on without a provider that does not respond. A refund that is missed stays listed, so the operator can try again.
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
