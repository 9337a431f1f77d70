package checkout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/turns"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
)

// A refund can fail days after the provider has made it, when no driver follows its checkout any more. Provider webhooks and a poll
// find these refunds, and write them to the log (failed_refunds_sync.go), where they stay owed until somebody has paid them.

// failedEvery is how often the leader of group 1 polls the providers for the whole cluster.
const failedEvery = 10 * time.Minute

// FailedRefund has the same fields as engine.FailedRefund.
type FailedRefund struct {
	Payment
	RefundID, Reason string
	Amount           *payment.Money
	FailedAt         time.Time
}

// FailedRefunds finds, lists and ends the refunds that have failed late.
type FailedRefunds struct {
	s        *Service
	watchers map[string]payment.RefundWatcher // by method

	// settled has, by method, the ids of the listed refunds for which the last poll found nothing left to do. Only the poll uses it.
	settled map[string]map[string]bool

	mu        sync.Mutex // not held while a provider is asked, since metrics need it
	alarmed   map[string]bool
	lastCount int
	lastErr   error
}

// Watch starts the polling job. Its schedule does not depend on terms of leadership, so frequent elections neither starve it nor
// clear its metric.
func (f *FailedRefunds) Watch(r *jobs.Runner) {
	if len(f.watchers) == 0 {
		return
	}
	r.Go(func() {
		for r.Sleep(r.Context(), failedEvery) {
			f.poll(r.Context())
		}
	})
}

func (f *FailedRefunds) poll(ctx context.Context) {
	if f.s.Replicas.Leader(1) == nil || f.s.Catalog.Ready() != nil {
		f.notePoll(0, nil)
		return
	}
	var err error
	for _, method := range input.SortedKeys(f.watchers) {
		err = errors.Join(err, f.pollProvider(ctx, method))
	}
	if err != nil && ctx.Err() == nil {
		f.s.Logger.Warn("usher: checkout: a payment provider's failed refunds could not be recorded", "err", err)
	}
	f.notePoll(len(f.stored(isOwed)), err)
}

// pollProvider checks each payment with a failure that is new or still owed. Staff may have refunded such a payment again.
func (f *FailedRefunds) pollProvider(ctx context.Context, method string) error {
	listed, err := f.askForList(ctx, method)
	due := make(map[string][]payment.FailedRefund) // by payment
	for _, r := range f.stored(isOwed) {
		if r.Method == method {
			due[r.PaymentID] = nil
		}
	}
	settled := make(map[string]bool)
	for _, r := range listed {
		if f.settled[method][r.Refund] {
			settled[r.Refund] = true
		} else {
			due[r.PaymentID] = append(due[r.PaymentID], r)
		}
	}

	for _, paymentID := range input.SortedKeys(due) {
		found, syncErr := f.sync(ctx, method, paymentID, due[paymentID])
		err = cmp.Or(err, syncErr)
		for _, r := range due[paymentID] {
			settled[r.Refund] = syncErr == nil && !found.inFlight && !found.unsettled
		}
	}
	f.settled[method] = settled
	return err
}

// askForList may return some refunds with an error.
func (f *FailedRefunds) askForList(ctx context.Context, method string) (listed []payment.FailedRefund, err error) {
	err = f.call(ctx, method, "notices", func(ctx context.Context) (err error) {
		listed, err = f.watchers[method].FailedRefunds(ctx)
		return err
	})
	return listed, err
}

// call makes one call to a provider, within its rate limits.
func (f *FailedRefunds) call(ctx context.Context, method, endpoint string, do func(context.Context) error) error {
	turn, err := f.s.awaitTurn(ctx, method, endpoint, turns.Background)
	if err != nil {
		return err
	}
	defer turn.End()
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if err := do(ctx); err != nil {
		return fmt.Errorf("usher: payment provider %s: %w", method, err)
	}
	return nil
}

func (f *FailedRefunds) notePoll(owed int, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.lastCount = owed
	f.lastErr = err
}

// last is 0 on nodes that do not poll.
func (f *FailedRefunds) last() float64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return float64(f.lastCount)
}

// storedRefund is a copy of a failed refund in the log.
type storedRefund struct {
	shard.FailedRefund
	group    int
	number   uint32
	owed     int64
	disputed bool // the payment has an open dispute
}

func isOwed(r *storedRefund) bool { return r.owed > 0 }

// stored returns the selected refunds of all groups, as this node has them. It leaves out a group that has halted.
func (f *FailedRefunds) stored(selected func(*storedRefund) bool) (found []storedRefund) {
	for group := 1; group < f.s.Replicas.Groups(); group++ {
		_ = f.s.Replicas.Reader(group).View(func(st *shard.State) {
			for n, r := range st.FailedRefunds() {
				copied := storedRefund{FailedRefund: *r, group: group, number: n, owed: st.OwedFor(r), disputed: st.Disputes().Totals(r.Payment()).Open}
				if selected(&copied) {
					found = append(found, copied)
				}
			}
		})
	}
	return found
}

// Owed lists the failed refunds that buyers are still owed, the oldest first. The caller has caught up with all groups. An error says
// why the list may be incomplete.
func (f *FailedRefunds) Owed(ctx context.Context) (owed []FailedRefund, _ error) {
	if !f.s.Replicas.Supports(shard.FailedRefundsVersion) {
		return nil, errors.New("they are listed once all nodes are upgraded")
	}
	listed := f.stored(isOwed)
	slices.SortStableFunc(listed, func(a, b storedRefund) int { return cmp.Compare(a.FailedAt, b.FailedAt) })
	for i := range listed {
		refund, err := f.describe(ctx, &listed[i])
		if err != nil {
			return owed, err
		}
		owed = append(owed, refund)
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	return owed, f.lastErr
}

func (f *FailedRefunds) describe(ctx context.Context, r *storedRefund) (FailedRefund, error) {
	ref, err := f.s.Catalog.ByNumber(ctx, r.group, r.Event)
	if err != nil {
		return FailedRefund{}, err
	}
	out := FailedRefund{
		Payment: r.describePayment(ref), RefundID: r.ID, Reason: r.Reason, Amount: billing.Money(r.owed, r.Currency), FailedAt: localtime.FromLog(r.FailedAt),
	}
	if r.disputed {
		out.Reason += "; " + Withheld
	}
	return out, nil
}

func (r *storedRefund) describePayment(ref *catalog.Event) Payment {
	return Describe(ref, &shard.CheckoutInfo{
		State: shard.CheckoutRefunded, Hold: r.Hold, Try: r.Try, Booking: r.Shown, Returned: r.From, Method: r.Method, Payment: r.PaymentID,
	})
}

// isFirstAlarm is for a failure that the log does not store, of which a provider may send several webhooks.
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
