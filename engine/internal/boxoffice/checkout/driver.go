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

	"github.com/usherhq/usher/engine/guard"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/saga"
	"github.com/usherhq/usher/engine/turns"
	"github.com/usherhq/usher/shard"
)

// This file runs one checkout, which is the sequence of calls to a payment provider that turns a hold into a paid booking, or refunds
// it. A driver repeats three steps: it reads the checkout from the replicated state, makes the call that package saga chooses, and has
// the response written to the log. An "alarm" tells operators that money and seats may disagree.

// driver makes the provider calls for one checkout. It has no goroutine, and is always in exactly one of four states: queued for one
// of its provider's slots, running on a runner goroutine, with the recorder while its response is written to the log, or resting in
// its worker's heap until its next call is due.
type driver struct {
	w      *worker
	number uint32
	event  uint32
	method string
	began  int64

	// The runner or the recorder that has the driver owns these fields. The worker's mu guards them
	// while it rests.
	mem    saga.Memory     // what the driver has learnt beyond the log, and when its next call is due
	report *report         // reused for each call; nil while the driver rests, as very many may
	names  names           // empty until findNames has succeeded
	alarms map[string]bool // texts that alarm has already reported
	paying bool            // a buyer waits for the seats; constant while the driver is queued, because it sorts the queue

	disputed *payment.Charge // the provider has mentioned a dispute that the log may lack
	synced   bool            // the payment's disputes have been asked for

	// These fields are used only for providers with rate limits. A turn is the permission for one call.
	turn      turns.Turn
	turnFor   string // the call that turn allows; empty if the driver has no turn
	inherited bool   // the payment began under another leader, and has not been looked up here
	updated   bool   // the provider has reported an update that no lookup has seen yet
	watched   string // the driver's key in pendingPayments; empty if it is not listed there

	// forBuyer is false if the driver's slot counts in providerQueue.background. It changes only under the service's mu:
	// while the driver is queued, or on the runner that has it.
	forBuyer bool

	// Guarded by the worker's mu.
	heapIndex int                 // index in the worker's resting heap; -1 while the driver works or is queued
	changed   bool                // the checkout has changed since it was read
	uncertain bool                // this process lost leadership and regained it
	update    *update             // set if the provider has reported an update since the checkout was read
	cancelled bool                // the buyer has given the payment up
	polls     bool                // the driver waits for the turn of a low-priority poll, and cancel ends that wait
	asked     shard.CheckoutState // the checkout's state when the current call or wait began
	cancel    context.CancelFunc  // ends the call in progress, if there is one
	buyer     json.RawMessage     // what the provider wants from the buyer, while it waits for the buyer
	problem   string              // the last alarm

	refundInFlight bool // the refund was made, and has not arrived
	redirected     bool // the buyer is paying on another site
}

// run works until there is a response to record, or nothing more to do for now. The driver keeps its slot in the providerQueue
// while its response is recorded.
func (d *driver) run() {
	if d.report != nil {
		d.afterRecord()
	}
	for stopped := false; !stopped; {
		if d.disputed != nil {
			d.w.runners.mayBlock(d.syncDisputes)
		}
		if d.report == nil {
			d.report = new(report)
		}

		// Read the checkout, and stop if it needs no more calls.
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

		// Make one call. Then hand its response to the recorder, rest, or go round again.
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

// requeue frees the driver's slot for another driver, and queues this driver again. The caller must not use it any more.
func (d *driver) requeue() {
	d.endTurn()
	d.watch(nil)
	d.report = nil
	d.w.s.finished(d)
	d.w.s.begin(d)
}

// read writes the present state of the checkout to info. busy is false if this process has nothing to do
// for it.
func (d *driver) read(info *shard.CheckoutInfo) (busy bool) {
	w := d.w
	w.mu.Lock()

	// Take over what other goroutines have left for the driver.
	d.changed = false
	if d.uncertain {
		d.uncertain = false
		d.mem.Doubt = true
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

// mayWork reports whether this process leads the group and the engine is not being closed.
func (d *driver) mayWork() bool {
	return d.w.s.ctx.Err() == nil && d.w.s.Replicas.Leader(d.w.group) != nil
}

// end removes the driver from its worker. It returns false if the checkout has changed again, so
// that the driver must go on.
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

	// Call the provider.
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

	// Decide what the response means: which alarms to raise, and what to write to the log.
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
	} else if report, due := saga.RefundReport(info, &d.mem); due && d.w.s.Replicas.Supports(shard.RefusedRefundVersion) {
		d.report.settle = report
		d.report.due = true
	}
	return true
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

// findNames looks up the ids of the event and the hold, once. It returns false if that fails.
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

// ask makes the call to the provider. asked is false if the provider is not configured.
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

// logFailedCall logs a call without a clear response. Such a failure usually affects every checkout of the provider, so
// it is logged only once in failedCallLogEvery.
func (s *Service) logFailedCall(method, call string, err error) {
	if errors.Is(err, payment.ErrRejected) || errors.Is(err, payment.ErrUnknownPayment) || !s.mayLogFailedCall(method) {
		return
	}
	s.Logger.Warn("usher: checkout: a call to a payment provider failed; retrying", "method", method, "call", call, "err", err)
}

// noteCall stores cancel, so that the worker can end the call when the checkout leaves the state
// asked.
func (d *driver) noteCall(asked shard.CheckoutState, cancel context.CancelFunc) {
	d.w.mu.Lock()
	defer d.w.mu.Unlock()
	d.asked = asked
	d.cancel = cancel
	d.polls = false
}

// callProvider makes a step's call to the provider of a method, and counts it.
func (s *Service) callProvider(ctx context.Context, method string, p payment.Provider, step saga.Step) (got payment.Payment, err error) {
	if s.Replicas.Tracer != nil {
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

// reserveIfLate handles a late payment: if the checkout has expired, Config.ReserveAgain tries to get its seats back. It returns
// false if the response cannot be recorded yet. The provider is then asked again.
func (d *driver) reserveIfLate(info *shard.CheckoutInfo, settle *shard.Settle) bool {
	if info.State != shard.CheckoutLapsed {
		return true
	}
	s := d.w.s
	ctx, cancel := s.writeContext()
	defer cancel()
	ref, err := s.Catalog.ByNumber(ctx, d.w.group, info.Event)
	if err == nil {
		err = s.ReserveAgain(ctx, ref, info, settle)
	}
	if err != nil {
		s.Logger.Debug("usher: checkout: late payment; the availability of its seats is not known yet", logAttrs(d.names, info, err)...)
	}
	return err == nil
}

// writeContext returns the context for a write that follows from a provider's response. Closing the engine does not cancel it.
func (s *Service) writeContext() (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(s.ctx), replicas.ElectionWait)
}

// afterRecord handles the log's result for the report.
func (d *driver) afterRecord() {
	r := d.report
	r.due = false
	switch {
	case r.err != nil:
		d.report = nil // the proposer may still read it
	case errors.Is(r.res.Err, shard.ErrOtherPayment):
		d.alarm(&r.before, otherPaymentAlarm, fmt.Errorf("it reports %q", r.settle.Payment))
	case r.res.Err != nil:
		d.alarm(&r.before, "the log rejected the provider's response", r.res.Err)
	case r.res.Checkout != r.before.State:
		d.afterStep(&r.before, &r.settle, &r.res)
	}
}

// afterStep counts and logs a checkout's new state. For a multi-event hold, it tells the groups of the other events.
func (d *driver) afterStep(info *shard.CheckoutInfo, settle *shard.Settle, res *shard.Result) {
	s := d.w.s
	s.countStep(res.Checkout)
	switch res.Checkout {
	case shard.CheckoutUncollected:
		d.alarm(info, "a booking was cancelled because its payment could not be captured", d.whyRefused())
	case shard.CheckoutFailed:
		wasDeclined := saga.KeptHold(&shard.CheckoutInfo{State: res.Checkout, Reason: string(settle.Reason)})
		if !d.mem.Cancelled && !wasDeclined { // a cancelled or declined payment is no fault
			s.Logger.Warn("usher: checkout: the payment failed", logAttrs(d.names, info, d.whyRefused())...)
		}
	}
	if len(info.Parts) == 0 || s.ctx.Err() != nil {
		return
	}
	d.w.runners.mayBlock(func() {
		ctx, cancel := s.writeContext()
		defer cancel()
		if res.Number != 0 { // a booking; a late payment may have booked another hold than the one that was paid
			s.Bundles.TellOfBooking(ctx, d.w.group, info.Event, res.Number)
		} else {
			s.Bundles.TellOfHold(ctx, d.w.group, info.Event, info.Hold)
		}
	})
}

// whyRefused returns why the provider refused the last call. The text is technical, and only for
// operators.
func (d *driver) whyRefused() error {
	if d.mem.Refused == "" {
		return nil
	}
	return errors.New(d.mem.Refused)
}

// publish copies the provider's response to the fields that others may read. If the provider wants something from the
// buyer, the worker tells the waiters. It reads the checkout again for that, because the response may be out of date.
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

// otherPaymentAlarm is the alarm for a provider that names another payment for a checkout than the log
// does.
const otherPaymentAlarm = "the provider reports a different payment than before"

// alarm raises an alarm for the checkout, unless the driver has already raised one with this text.
func (d *driver) alarm(info *shard.CheckoutInfo, what string, err error) {
	if d.alarms[what] {
		return
	}
	if d.alarms == nil {
		d.alarms = make(map[string]bool)
	}
	d.alarms[what] = true
	d.w.s.alarm(d.w.group, d.names, info, what, err)
}
