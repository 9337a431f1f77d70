package engine

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine/internal/checkout"
	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/saga"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
)

// A refund can fail days after it was made. By then the checkout is complete, and its record may be gone.
// So these refunds are not in the log: only the provider remembers them.

const (
	// failedEvery is how often the leader of group 1 asks the providers for refunds that failed late. A
	// notice reports one at once.
	failedEvery = 10 * time.Minute
	// failedFresh is how long the providers' last answer is used without asking again.
	failedFresh = 10 * time.Second

	// failedPatience is how long a list of open payments waits for the providers.
	failedPatience = 5 * time.Second

	refundFailedLate = "a refund has failed after it was made, and the buyer has not got the money back"
)

// FailedRefund is a refund that the provider had made and that failed later: someone must return the money
// in another way.
type FailedRefund struct {
	Payment
	RefundID string    `json:"refund_id"` // the provider's id
	Amount   *Money    `json:"amount"`    // of the refund
	Reason   string    `json:"reason"`    // the provider's text
	FailedAt time.Time `json:"failed_at"`
}

// failedRefunds asks the providers for refunds that failed late, and caches their last answer.
type failedRefunds struct {
	checkouts *checkout.Service
	catalogue *catalogue
	watchers  map[string]payment.RefundWatcher // the providers that can list failed refunds, by method

	queryLock chan struct{} // a lock with a timeout: full while a call asks the providers, which can take long

	mu         sync.Mutex    // not held while a provider is asked, since metrics need it
	freshUntil time.Duration // of their last response, by the jobs' clock
	outdated   bool          // something has changed since the last answer: ask again
	found      []FailedRefund
	err        error
	alarmed    map[string]bool // refunds that have raised an alarm here, by id
	lastCount  int             // for metrics: how many refunds this node found last time
}

func newFailedRefunds(checkouts *checkout.Service, c *catalogue) *failedRefunds {
	f := &failedRefunds{checkouts: checkouts, catalogue: c, watchers: make(map[string]payment.RefundWatcher), queryLock: make(chan struct{}, 1)}
	for method, p := range checkouts.Providers {
		if w, ok := p.(payment.RefundWatcher); ok {
			f.watchers[method] = w
		}
	}
	return f
}

// register creates the metric and registers it with add.
func (f *failedRefunds) register(add func(...prometheus.Collector) error) error {
	return add(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Namespace: "usher", Name: "refunds_failed", Help: "Refunds that failed after they were made: somebody must return the money in another way. Only the node that leads group 1 counts them, up to 10 minutes late.",
	}, f.last))
}

// watch starts the job that polls for failed refunds. It runs on the leader of group 1.
func (f *failedRefunds) watch(term *jobs.Runner, group int) {
	if group != 1 || len(f.watchers) == 0 {
		return
	}
	term.Go(func() {
		defer f.count(0)
		for term.Sleep(term.Context(), failedEvery) {
			f.look(term.Context())
		}
	})
}

// look raises an alarm for each refund that failed late.
func (f *failedRefunds) look(ctx context.Context) {
	if f.catalogue.ready() != nil {
		f.count(0)
		return
	}
	found, err := f.list(ctx)
	if err != nil && ctx.Err() == nil {
		f.checkouts.Logger.Warn("usher: checkout: a payment provider could not be asked for failed refunds", "err", err)
	}
	for i := range found {
		f.alarm(&found[i])
	}
	f.count(len(found))
}

func (f *failedRefunds) count(n int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.lastCount = n
}

// last returns how many failed refunds this node found last time; 0 on nodes that do not look.
func (f *failedRefunds) last() float64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return float64(f.lastCount)
}

// list asks the providers, unless their last answer is recent. If one of them fails, it returns the refunds
// of the others with the error.
func (f *failedRefunds) list(ctx context.Context) ([]FailedRefund, error) {
	select {
	case f.queryLock <- struct{}{}:
		defer func() { <-f.queryLock }()
	case <-ctx.Done():
		return nil, fmt.Errorf("payment providers have not yet answered which refunds have failed: %w", ctx.Err())
	}
	if found, err, fresh := f.recentAnswer(); fresh {
		return found, err
	}
	var found []FailedRefund
	var errs []error
	for _, method := range sortedKeys(f.watchers) {
		all, err := f.ofProvider(ctx, method)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", method, err))
		}
		found = append(found, all...)
	}
	if ctx.Err() != nil {
		f.askAgain() // some providers have not answered
		return found, ctx.Err()
	}
	err := errors.Join(errs...)
	f.answered(found, err)
	return found, err
}

// recentAnswer returns the providers' last answer. If fresh is false, the caller must ask them now.
func (f *failedRefunds) recentAnswer() (found []FailedRefund, err error, fresh bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	fresh = !f.outdated && f.checkouts.Jobs.Now() < f.freshUntil
	f.outdated = false
	return f.found, f.err, fresh
}

func (f *failedRefunds) answered(found []FailedRefund, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.freshUntil, f.found, f.err = f.checkouts.Jobs.Now()+failedFresh, found, err
}

// ofProvider returns the failed refunds of one provider, without those that a checkout still retries.
func (f *failedRefunds) ofProvider(ctx context.Context, method string) (found []FailedRefund, err error) {
	ctx, cancel := context.WithTimeout(ctx, checkout.CallTimeout)
	defer cancel()
	if _, err := f.checkouts.AwaitTurn(ctx, method, saga.Lookup, false); err != nil {
		return nil, err
	}
	all, err := f.watchers[method].FailedRefunds(ctx)
	for i := range all {
		refund, late, lost := f.convert(ctx, method, &all[i])
		if lost != nil {
			return found, lost
		}
		if late {
			found = append(found, refund)
		}
	}
	return found, err
}

// convert converts a provider's failed refund. late is false if the payment is not of this shop, or if its
// checkout is still open and retries the refund itself.
func (f *failedRefunds) convert(ctx context.Context, method string, said *payment.FailedRefund) (out FailedRefund, late bool, err error) {
	hold, _, ok := saga.ParseChargeKey(said.Charge)
	if !ok {
		return out, false, nil
	}
	ref, n, err := f.catalogue.find(ctx, publicid.Hold, hold, ErrUnknownHold)
	if errors.Is(err, ErrUnknownHold) {
		return out, false, nil
	} else if err != nil {
		return out, false, err
	}
	c := &shard.CheckoutInfo{State: shard.CheckoutRefunded, Hold: n, Method: method} // used if the checkout's record is gone
	if _, known, err := f.catalogue.findCheckout(ctx, said.Charge); err == nil {
		c = known
	} else if !errors.Is(err, ErrUnknownHold) {
		return out, false, err
	}
	if c.Busy() {
		return out, false, nil
	}
	out = FailedRefund{Payment: ref.payment(c), RefundID: said.Refund, Amount: &said.Amount, Reason: said.Reason, FailedAt: said.At}
	out.CheckoutID, out.PaymentID = said.Charge, said.PaymentID
	if step, ok := saga.ParseRefundKey(said.Call); ok {
		out.CheckoutID = checkoutID(said.Charge, 0, step)
	}
	return out, true, nil
}

// alarm raises one alarm for each refund that failed late.
func (f *failedRefunds) alarm(r *FailedRefund) {
	if !f.isFirstAlarm(r.RefundID) {
		return
	}
	f.checkouts.Alarms.Inc()
	f.checkouts.Logger.Error("usher: checkout: "+refundFailedLate, "event", r.EventID, "hold", r.HoldID, "booking", r.BookingID, "method", r.Method,
		"payment", r.PaymentID, "refund", r.RefundID, "amount", r.Amount.String(), "reason", r.Reason)
}

// isFirstAlarm returns true only the first time for each refund.
func (f *failedRefunds) isFirstAlarm(refund string) bool {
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

// askAgain makes the next call of list ask the providers, even if their last answer is recent.
func (f *failedRefunds) askAgain() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.outdated = true
}

// end tells the provider that the money of a failed refund was returned in another way. seen is nil if
// there is no failed refund for this CheckoutID.
func (f *failedRefunds) end(ctx context.Context, r *EndPaymentRequest) (seen *Payment, err error) {
	if len(f.watchers) == 0 {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, checkout.CallTimeout)
	defer cancel()
	f.askAgain()
	found, err := f.list(ctx)
	if err != nil { // continue: the part in the log has ended, and the refund stays in the list
		f.checkouts.Logger.Warn("usher: checkout: a payment provider could not be asked for failed refunds", "err", err)
	}
	for i := range found {
		refund := &found[i]
		if refund.CheckoutID != r.CheckoutID {
			continue
		}
		if err := f.watchers[refund.Method].SeeTo(ctx, refund.RefundID, r.By+": "+r.Reason); err != nil {
			return nil, fmt.Errorf("usher: payment provider %s: %w", refund.Method, err)
		}
		f.askAgain()
		f.checkouts.Logger.Warn("usher: checkout: an operator has dealt with a failed refund", "event", refund.EventID, "checkout", refund.CheckoutID,
			"method", refund.Method, "payment", refund.PaymentID, "refund", refund.RefundID, "by", r.By, "reason", r.Reason)
		seen = &refund.Payment
	}
	return seen, nil
}
