package checkout

import (
	"context"
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
)

// reserveIfLate tries to get the seats of an expired checkout back. It returns false if the response cannot be recorded yet, and
// the provider is then asked again.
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

// writeContext is for a write that follows from a provider's response. Closing the engine does not cancel it.
func (s *Service) writeContext() (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(s.ctx), replicas.ElectionWait)
}

func (d *driver) afterRecord() {
	r := d.report
	r.due = false
	switch {
	case r.err != nil:
		d.report = nil // the log's proposer may still read the report, so it cannot be reused
	case errors.Is(r.res.Err, shard.ErrOtherPayment):
		d.alarm(&r.before, otherPaymentAlarm, fmt.Errorf("it reports %q", r.settle.Payment))
	case r.res.Err != nil:
		d.alarm(&r.before, "the log rejected the provider's response", r.res.Err)
	case r.res.Checkout != r.before.State:
		d.afterStep(&r.before, &r.settle, &r.res)
	}
}

func (d *driver) afterStep(info *shard.CheckoutInfo, settle *shard.Settle, res *shard.Result) {
	s := d.w.s
	s.countStep(res.Checkout)
	switch res.Checkout {
	case shard.CheckoutUncollected:
		d.alarm(info, "a booking was cancelled because its payment could not be captured", d.whyRefused())
	case shard.CheckoutFailed:
		// If buyers keep their hold after a decline, the decline is recorded as a failure.
		wasDeclined := saga.KeptHold(&shard.CheckoutInfo{State: res.Checkout, Reason: string(settle.Reason)})
		if !d.mem.Cancelled && !wasDeclined {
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

// whyRefused returns a technical text, only for operators.
func (d *driver) whyRefused() error {
	if d.mem.Refused == "" {
		return nil
	}
	return errors.New(d.mem.Refused)
}

const otherPaymentAlarm = "the provider reports a different payment than before"

// alarm raises each text only once.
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
