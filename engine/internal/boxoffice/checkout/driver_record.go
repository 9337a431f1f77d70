package checkout

import (
	"context"
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
)

// A driver makes the calls to the payment provider for one checkout. This file holds what the driver does just before and after a
// provider's response is written to the Raft log. The driver's "report" holds the checkout as it was before the call, the shard.Settle
// command with the response, and the log's result. An "alarm" tells operators that money and seats may disagree.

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
		d.report = nil // the write has failed, and the log's proposer may still read the report, so it cannot be reused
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
		// An event can let buyers keep their hold after a declined payment. The decline is then recorded as a failure, and KeptHold
		// tells it from a real failure.
		wasDeclined := saga.KeptHold(&shard.CheckoutInfo{State: res.Checkout, Reason: string(settle.Reason)})
		if !d.mem.Cancelled && !wasDeclined { // a cancelled or declined payment is no fault
			s.Logger.Warn("usher: checkout: the payment failed", logAttrs(d.names, info, d.whyRefused())...)
		}
	}
	// Only a multi-event hold has Parts. mayBlock lets other drivers run while this driver waits for the other Raft groups.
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
