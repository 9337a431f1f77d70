package checkout

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

const refundFailedLate = "a refund failed after the provider had accepted it, and the buyer has not received the money"

// failures sums up what sync has found out about a payment's failed refunds.
type failures struct {
	late      bool // one has failed after its checkout had counted it as made
	inFlight  bool // one has failed before that, and so is its driver's to handle
	unsettled bool // one is in the log, and is neither paid out nor replaced
}

// sync makes the log agree with a provider about the failed refunds of one payment. reported has those that a webhook or the
// provider's list has named.
func (f *FailedRefunds) sync(ctx context.Context, method, paymentID string, reported []payment.FailedRefund) (found failures, _ error) {
	stored := f.stored(func(r *storedRefund) bool { return r.Method == method && r.PaymentID == paymentID })
	current, err := f.check(ctx, method, paymentID, stored, reported)
	if err != nil {
		return found, err
	}
	for i := range current {
		failed := &current[i]
		if at := slices.IndexFunc(stored, func(r storedRefund) bool { return r.ID == failed.Refund }); at >= 0 {
			err = errors.Join(err, f.update(ctx, &stored[at], failed, &found))
		} else {
			err = errors.Join(err, f.add(ctx, method, failed, &found))
		}
	}
	return found, err
}

// syncIfOwed is for a webhook about a refund, with which staff may have replaced a failed one.
func (f *FailedRefunds) syncIfOwed(ctx context.Context, method, paymentID string) error {
	owed := f.stored(func(r *storedRefund) bool { return r.Method == method && r.PaymentID == paymentID && isOwed(r) })
	if len(owed) == 0 {
		return nil
	}
	_, err := f.sync(ctx, method, paymentID, nil)
	return err
}

// check returns a payment's failed refunds as they are now. If the provider cannot tell, they are as reported.
func (f *FailedRefunds) check(ctx context.Context, method, paymentID string, stored []storedRefund, reported []payment.FailedRefund) (current []payment.FailedRefund, _ error) {
	checker, ok := f.s.Providers[method].(payment.RefundChecker)
	if !ok {
		return reported, nil
	}
	known := slices.Clone(reported)
	for _, r := range stored {
		known = append(known, payment.FailedRefund{Refund: r.ID, PaymentID: paymentID, At: localtime.FromLog(r.FailedAt)})
	}
	err := f.call(ctx, method, saga.Lookup.String(), func(ctx context.Context) (err error) {
		current, err = checker.CheckRefunds(ctx, paymentID, known)
		return err
	})
	if errors.Is(err, errors.ErrUnsupported) {
		return reported, nil
	}
	return current, err
}

// update records that staff have refunded more or less at the provider, and tells the provider what they have paid out here.
func (f *FailedRefunds) update(ctx context.Context, r *storedRefund, failed *payment.FailedRefund, found *failures) error {
	found.late = true
	replacedBefore := r.Replaced
	r.Replaced = min(max(failed.Replaced, 0), r.Amount-r.PaidOut)
	found.unsettled = found.unsettled || r.Unsettled() > 0
	switch {
	case r.Replaced != replacedBefore:
		ref, err := f.s.Catalog.ByNumber(ctx, r.group, r.Event)
		if err != nil {
			return err
		}
		return f.record(ctx, ref, &r.RefundFailure)
	case r.PaidOut == r.Amount && failed.Replaced < r.Amount:
		return f.markAtProvider(ctx, r.Method, r.ID, paidOutNote)
	}
	return nil
}

const paidOutNote = "paid out in Usher"

// markAtProvider keeps a refund from being paid a second time after a restore has lost its payout.
func (f *FailedRefunds) markAtProvider(ctx context.Context, method, refund, note string) error {
	watcher, ok := f.watchers[method]
	if !ok {
		return nil
	}
	err := f.call(ctx, method, saga.Refund.String(), func(ctx context.Context) error { return watcher.SeeTo(ctx, refund, note) })
	if errors.Is(err, payment.ErrUnknownPayment) { // the provider stores no such marks
		return nil
	}
	return err
}

// add records a failure that the log does not have, if it leaves a buyer of this shop without money.
func (f *FailedRefunds) add(ctx context.Context, method string, failed *payment.FailedRefund, found *failures) error {
	ref, hold, try, err := f.s.holdOfCharge(ctx, failed.Charge)
	if errors.Is(err, inventory.ErrUnknownHold) {
		return nil
	} else if err != nil {
		return err
	}
	paid, err := f.s.findPayment(ctx, ref, method+":"+failed.PaymentID, hold, try)
	if err != nil {
		return err
	}
	report := f.reportOf(method, failed)
	report.Event = ref.No
	report.Booking = paid.Booking
	report.Hold = hold
	report.Try = try

	var stage refundStage
	err = txn.Local(ctx, ref, func(v txn.View) (err error) {
		stage, err = locateRefund(v, &report, failed.Call)
		return err
	})
	if err != nil {
		return err
	}
	found.inFlight = found.inFlight || stage == refundInFlight
	found.late = found.late || stage == refundMade || stage == refundEnded
	switch {
	case report.Replaced >= report.Amount:
	case stage == refundEnded:
		return f.markAtProvider(ctx, method, report.ID, paidOutNote)
	case stage == refundMade:
		found.unsettled = true
		return f.record(ctx, ref, &report)
	}
	return nil
}

func (f *FailedRefunds) reportOf(method string, failed *payment.FailedRefund) shard.RefundFailure {
	report := shard.RefundFailure{
		ID: failed.Refund, Method: method, PaymentID: failed.PaymentID, Amount: failed.Amount.Amount, Replaced: max(failed.Replaced, 0),
		FailedAt: cmp.Or(failed.At, f.s.Wall()).UnixMilli(),
		Reason:   strings.ToValidUTF8(failed.Reason[:min(len(failed.Reason), inventory.MaxReasonLen)], ""),
	}
	copy(report.Currency[:], failed.Amount.Currency)
	return report
}

// refundStage says what the log knew of a refund when it failed.
type refundStage uint8

const (
	refundUnknown  refundStage = iota // the log has no such refund, as after a restore that has lost its cancellation
	refundInFlight                    // its checkout still waits for it
	refundEnded                       // it had failed in flight, and an operator has ended it
	refundMade
)

// locateRefund sets a report's From, and limits its Amount to what the log has refunded. call is the refund's idempotency key. Without
// it, the refund is taken to be the newest that has not failed.
func locateRefund(v txn.View, r *shard.RefundFailure, call string) (refundStage, error) {
	checkout, _ := v.Seats().CheckoutTry(v.No, r.Hold, r.Try)
	from, isKnown := saga.ParseRefundKey(call)
	refunded := from + r.Amount // without a booking, the log may have forgotten the total
	if r.Booking != 0 {
		paid, err := loadPayment(v, r.Booking)
		if err != nil {
			return refundUnknown, err
		}
		checkout, _ = v.Seats().Checkout(v.Inventory().Booking(r.Booking).Checkout)
		refunded = paid.Refunded
	}

	if !isKnown {
		for _, other := range v.Seats().FailedRefundsOf(r.Payment()) {
			refunded = min(refunded, other.From)
		}
		from = max(refunded-r.Amount, 0)
	}
	r.From = from

	mayBeCurrent := !isKnown || from >= checkout.Returned
	switch {
	case checkout.Busy() && mayBeCurrent:
		return refundInFlight, nil
	case from >= refunded:
		return refundUnknown, nil
	case v.Seats().WasEnded(r):
		return refundEnded, nil
	}
	r.Amount = min(r.Amount, refunded-from)
	return refundMade, nil
}

// loadPayment returns the sale or the extra payment in booking record n.
func loadPayment(v txn.View, n uint32) (account.Payment, error) {
	b, err := billing.LoadMoney(v, cmp.Or(v.Seats().PaidFor(v.No, n), n))
	if err != nil {
		return account.Payment{}, err
	}
	for _, p := range b.Payments {
		if p.Number == n {
			return p, nil
		}
	}
	return account.Payment{}, inventory.ErrUnknownBooking
}

// record raises an alarm if the report makes more money owed.
func (f *FailedRefunds) record(ctx context.Context, ref *catalog.Event, report *shard.RefundFailure) error {
	res, err := f.s.Replicas.Commit(ctx, ref.Group, &shard.RecordFailedRefund{RefundFailure: *report})
	if err != nil {
		return err
	}
	if res.Changed() > 0 {
		f.s.Alarms.Inc()
		f.s.Logger.Error("usher: checkout: "+refundFailedLate, "event", ref.ID, "hold", ref.HoldID(report.Hold), "method", report.Method,
			"payment", report.PaymentID, "refund", report.ID, "amount", billing.Money(report.Amount, report.Currency).String(), "reason", report.Reason)
	}
	return f.s.Replicas.AwaitWrites(ctx, ref.Group)
}
