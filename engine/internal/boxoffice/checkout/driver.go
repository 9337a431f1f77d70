package checkout

import (
	"cmp"
	"container/heap"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/engine/internal/boxoffice/turns"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/guard"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
)

// driver makes the provider calls for one checkout. It has no goroutine, and is always in exactly one of four states: queued for one
// of its provider's slots, running on a runner goroutine, with the recorder while its response is written to the log, or resting in
// its worker's heap until its next call is due.
type driver struct {
	w      *worker
	number uint32
	event  uint32
	method string
	began  int64 // unix ms of the log's time

	// The runner or the recorder that has the driver owns these fields. The worker's mu guards them
	// while it rests.
	mem    saga.Memory
	report *report // reused for each call; nil while the driver rests, to save memory
	names  names   // empty until findNames has succeeded
	alarms map[string]bool
	paying bool // a buyer waits for the seats; constant while the driver is queued, because it sorts the queue

	disputed *payment.Charge // the provider has mentioned a dispute that the log may lack
	synced   bool            // the payment's disputes have been asked for

	// Only for providers with rate limits.
	turn      turns.Turn
	turnFor   string // the call that turn allows; empty if the driver has no turn
	inherited bool   // the payment began under another leader, and has not been looked up here
	updated   bool   // the provider has reported an update that no lookup has seen yet
	watched   string // the driver's key in pendingPayments; empty if it is not listed there

	// forBuyer says whether the driver's slot is for a waiting buyer or for background work. It changes under the service's mu,
	// either while the driver is queued or by its runner.
	forBuyer bool

	// The worker's mu guards the remaining fields, which other goroutines use.
	heapIndex int     // in the worker's resting heap, or notResting
	changed   bool    // the checkout has changed since it was read
	uncertain bool    // this process lost leadership and regained it
	update    *update // set if the provider has reported an update since the checkout was read
	cancelled bool    // the buyer has given the payment up
	// polls is true while the driver waits for a low-priority turn to poll its payment. An update then cancels the wait.
	polls   bool
	asked   shard.CheckoutState // the checkout's state when the current call or wait began
	cancel  context.CancelFunc  // ends the call in progress, if there is one
	buyer   json.RawMessage     // what the provider wants from the buyer, while it waits for the buyer
	problem string

	refundInFlight bool // the refund was made, and has not arrived
	redirected     bool // the buyer is paying on another site
}

// run works until there is a response to record, or nothing more to do for now. The driver keeps its slot while its response is
// recorded.
func (d *driver) run() {
	if d.report != nil {
		d.afterRecord()
	}
	for stopped := false; !stopped; { // end and rest refuse to stop a driver whose checkout has just changed
		if d.disputed != nil {
			d.w.runners.mayBlock(d.syncDisputes)
		}
		if d.report == nil {
			d.report = new(report)
		}

		if !d.read(&d.report.before) {
			d.endTurn()
			d.watch(nil)
			stopped = d.end()
			continue
		}

		// A driver whose buyer no longer waits needs one of the slots for background work.
		if d.forBuyer && !d.paying && !d.w.s.continueInBackground(d) {
			d.requeue()
			return
		}

		var more bool
		d.w.runners.mayBlock(func() { more = d.step(&d.report.before) })
		switch {
		case d.report.due:
			d.w.recorder.add(d)
			return
		case !more:
			d.endTurn()
			d.report = nil
			stopped = d.rest()
		}
	}
	d.w.s.finished(d)
}

// requeue gives up the driver's slot. The caller must not use the driver any more.
func (d *driver) requeue() {
	d.endTurn()
	d.watch(nil)
	d.report = nil
	d.w.s.finished(d)
	d.w.s.begin(d)
}

// read refreshes info. busy is false if this process has nothing to do for the checkout.
func (d *driver) read(info *shard.CheckoutInfo) (busy bool) {
	w := d.w
	w.mu.Lock()

	d.changed = false
	if d.uncertain {
		d.uncertain = false
		d.mem.Doubt = true // another leader may have called the provider, with an unknown outcome
	}
	d.mem.Cancelled = d.mem.Cancelled || d.cancelled
	if d.update != nil {
		d.mem.PaymentID = cmp.Or(d.mem.PaymentID, d.update.paymentID)
		d.mem.Wake()
		d.update = nil
		d.updated = true
	}
	w.mu.Unlock()

	if !d.mayWork() {
		return false
	}
	err := w.s.Replicas.Reader(w.group).View(func(s *shard.State) { *info, busy = s.Checkout(d.number) })
	d.paying = info.State == shard.CheckoutPaying
	return err == nil && busy && info.Busy()
}

func (d *driver) mayWork() bool {
	return d.w.s.ctx.Err() == nil && d.w.s.Replicas.Leader(d.w.group) != nil
}

// end removes the driver from its worker, unless the checkout has changed again.
func (d *driver) end() bool {
	w := d.w
	w.mu.Lock()
	defer w.mu.Unlock()
	if d.changed && d.mayWork() {
		return false
	}
	delete(w.drivers, d.number)
	return true
}

// rest leaves the driver with its worker, which resumes it at mem.At. It returns false if the
// driver must go on at once.
func (d *driver) rest() bool {
	w := d.w
	w.mu.Lock()
	defer w.mu.Unlock()
	if d.changed || w.s.ctx.Err() != nil {
		d.mem.Wake()
		return false
	}
	heap.Push(&w.resting, d)
	w.sleep.Wake()
	return true
}

// step makes the next call, or waits for its turn. It returns false if there is nothing to do
// before mem.At. It sets report.due if the response must be recorded.
func (d *driver) step(info *shard.CheckoutInfo) bool {
	// Choose the next call, and wait until the rate limits allow it.
	if !d.findNames(info) {
		d.mem.Later(d.now())
		return false
	}
	d.watch(info)
	step := saga.Next(d.names.Hold, info, &d.mem, d.now())
	if step.Ask == saga.None {
		return false
	}
	if d.givesWay(info, step.Ask) {
		d.mem.Postpone(d.now())
		return false
	}
	if !d.takeTurn(info, &step) {
		return true // the wait took time, so the checkout must be read again
	}

	answer, asked := d.ask(info, step)
	d.endTurn()
	if !asked {
		d.mem.Later(d.now())
		return false
	}
	d.w.noteResponse(d.number, answer.Err)
	if answer.Err == nil {
		d.inherited = false
		d.updated = false
	}
	mentionsNewDispute := answer.Payment.Disputed && !d.synced
	if mentionsNewDispute || errors.Is(answer.Err, payment.ErrDisputed) {
		d.disputed = &payment.Charge{Key: saga.ChargeKey(d.names.Hold, info.Try), PaymentID: cmp.Or(info.Payment, answer.Payment.ID)}
	}

	d.judge(info, step, answer)
	return true
}

// judge raises the alarms for a response, and sets report.due if the log must be told.
func (d *driver) judge(info *shard.CheckoutInfo, step saga.Step, answer saga.Answer) {
	verdict := saga.JudgeAnswer(info, &d.mem, step, answer, d.now())
	d.publish()
	if d.mem.Stuck != "" {
		d.alarm(info, "a refund needs manual action", errors.New(d.mem.Stuck))
	}
	if verdict.Alarm != "" {
		d.alarm(info, verdict.Alarm, verdict.Why)
	}

	if verdict.Settled {
		if d.names.KeepsHold {
			saga.KeepHold(&verdict.Settle)
		}
		d.report.settle = verdict.Settle
		d.report.due = d.reserveIfLate(info, &d.report.settle)
		return
	}

	// The state stays the same, but the log also records whether the provider is refusing a refund.
	if report, due := saga.RefundReport(info, &d.mem); due {
		d.report.settle = report
		d.report.due = true
	}
}

// syncDisputes records the payment's disputes. If that fails, a webhook or the hourly poll finds them.
func (d *driver) syncDisputes() {
	s := d.w.s
	if _, err := s.syncDisputes(s.ctx, d.method, d.disputed.PaymentID, d.disputed.Key); err != nil && s.ctx.Err() == nil {
		s.logFailedCall(d.method, "disputes", err)
	}
	d.disputed = nil
	d.synced = true
}

func (d *driver) now() saga.Times {
	s := d.w.s
	return saga.Times{Log: s.Replicas.Reader(d.w.group).Now(), Run: s.Jobs.Now(), Jitter: rand.Float64()}
}

func (d *driver) findNames(info *shard.CheckoutInfo) bool {
	if d.names != (names{}) {
		return true
	}
	s := d.w.s
	ref, err := s.Catalog.ByNumber(s.ctx, d.w.group, info.Event)
	if err != nil {
		return false // the engine is not ready yet, or is being closed
	}
	d.names = names{Event: ref.ID, Hold: ref.HoldID(info.Hold), KeepsHold: ref.Settings.KeepAfterDecline}
	return true
}

// ask calls the provider. asked is false if that is not configured.
func (d *driver) ask(info *shard.CheckoutInfo, step saga.Step) (a saga.Answer, asked bool) {
	s := d.w.s
	p, ok := s.Providers[info.Method]
	if !ok {
		d.alarm(info, "the payment provider is not configured", nil)
		return a, false
	}
	ctx := &callContext{parent: s.ctx, deadline: time.Now().Add(callTimeout)}
	defer ctx.cancel()
	d.noteCall(info.State, ctx.cancel)
	a.Payment, a.Err = s.callProvider(d.withCause(ctx, info), info.Method, p, step)
	d.noteCall(0, nil)
	if crash, ok := errors.AsType[*guard.Panic](a.Err); ok { // the guard has already raised the alarm
		d.w.noteProblem(info.Number, crash.Error(), nil)
	} else if a.Err != nil && !errors.Is(ctx.Err(), context.Canceled) {
		s.logFailedCall(info.Method, step.Ask.String(), a.Err)
	}
	return a, true
}

// logFailedCall is rate-limited, because a failure usually affects every checkout of the provider.
func (s *Service) logFailedCall(method, call string, err error) {
	if errors.Is(err, payment.ErrRejected) || errors.Is(err, payment.ErrUnknownPayment) || !s.mayLogFailedCall(method) {
		return
	}
	s.Logger.Warn("usher: checkout: a call to a payment provider failed; retrying", "method", method, "call", call, "err", err)
}

// noteCall lets the worker cancel the call in progress if the checkout leaves the state asked.
func (d *driver) noteCall(asked shard.CheckoutState, cancel context.CancelFunc) {
	d.w.mu.Lock()
	defer d.w.mu.Unlock()
	d.asked = asked
	d.cancel = cancel
	d.polls = false
}

func (s *Service) callProvider(ctx context.Context, method string, p payment.Provider, step saga.Step) (got payment.Payment, err error) {
	if replicas.TracerOf(s.Replicas) != nil {
		var span trace.Span
		ctx, span = s.startCall(ctx, method, step.Ask)
		defer endCall(span, &got, &err)
	}
	defer s.metrics.countCall(step.Ask, time.Now(), &got, &err)
	switch step.Ask {
	case saga.Authorize:
		return p.Authorize(ctx, step.Charge)
	case saga.Lookup:
		return p.Lookup(ctx, step.Charge)
	case saga.Capture:
		return p.Capture(ctx, step.Call)
	case saga.Void:
		return p.Void(ctx, step.Call)
	case saga.Refund:
		return p.Refund(ctx, step.Call)
	}
	return got, fmt.Errorf("usher: payment providers have no call %q", step.Ask)
}

// publish copies what the driver has learnt to the fields that other goroutines may read. The worker reads the checkout again
// before it informs waiters, because the provider's response may be out of date.
func (d *driver) publish() {
	w := d.w
	w.mu.Lock()
	defer w.mu.Unlock()
	d.buyer = d.mem.Buyer
	d.refundInFlight = d.mem.OnItsWay
	d.redirected = d.mem.Redirected
	if len(d.buyer) > 0 && len(w.waiting[d.number]) > 0 {
		w.toInform = append(w.toInform, d.number)
		w.sleep.Wake()
	}
}
