package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/internal/auditlog"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// A change of tickets is planned from this node's copy of the booking. If the booking changes before the log applies the command,
// the log rejects it and the change is planned again. A preview stops after the plan.

// Errors of changes of tickets.
var (
	// ErrOwnListing means that a move would take a place that the booking has listed for resale. Withdraw the listing instead.
	ErrOwnListing = boxoffice.ErrOwnListing
	// ErrBookingExhausted means that a booking's history has reached a limit, which the error's text names. It can still be cancelled.
	ErrBookingExhausted = boxoffice.ErrBookingExhausted
)

// changeTickets plans and commits a change. The caller sets op's event, key, fields and read-back. prepare, which may be nil,
// runs before each attempt is planned. A retry gets its first response even if prepare fails.
func changeTickets[T any](ctx context.Context, e *instance, change *bookings.Change, prepare func(*catalog.Event) error, op txn.Op[T]) (T, error) {
	change.Buyer = buyerOf(identityFrom(ctx)) != ""
	op.Optimistic = true
	op.MaxTries = MaxSeatsPerHold // each ticket may be changed by a request of its own, all at once
	op.Rejected = func(ref *catalog.Event, res *shard.Result) error {
		return e.nameAddedNightsInTheWay(ctx, ref, change, changeRejection(ctx, ref, change, res))
	}

	if op.NumberedFields != nil {
		op.NumberedFields = withFallbackToIDs(ctx, change, op.NumberedFields, op.Fields)
	}

	op.Command = func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
		if prepare != nil {
			if err := prepare(ref); err != nil {
				return nil, err
			}
		}
		cmd, err := e.planChange(ctx, ref, change, key)
		if err == nil && op.Key.Value == "" {
			err = e.refuseWithoutKey(ctx, ref, change)
		}
		return cmd, err
	}
	return commit(ctx, ifRevision(ctx, op, change.Booking, change.IfRevision))
}

func errNeedsKey() error {
	return input.Invalid("Idempotency-Key", "is required to change a number of units or places, so that a retry does not change more of them")
}

// refuseWithoutKey rejects a change that takes places by their number, unless something else tells its retry from a new request.
// Units and standing places have no identity, so a retry would take more of them.
func (e *instance) refuseWithoutKey(ctx context.Context, ref *catalog.Event, change *bookings.Change) error {
	hasRevision := change.IfRevision != "" && !ref.Settings.IsStock() // a stock's booking can return to an earlier revision
	spendsPayment := e.receiptOf(change).Reference != "" && e.refuseNeedlessPayment(change) != nil
	if hasRevision || spendsPayment {
		return nil
	}
	return txn.WithNights(ctx, ref, change.Booking, nil, func(v txn.View) error {
		if change.PicksByCount(v) {
			return errNeedsKey()
		}
		return nil
	})
}

// withFallbackToIDs returns the fields of a change's fingerprint from byNumber, or else byID. byNumber looks up seats in the
// booking's first event, and so fails for a seat that only a later night has.
func withFallbackToIDs(
	ctx context.Context, change *bookings.Change, byNumber func(*catalog.Event) ([]string, error), byID []string,
) func(*catalog.Event) ([]string, error) {
	return func(ref *catalog.Event) ([]string, error) {
		fields, lookupErr := byNumber(ref)
		if lookupErr == nil {
			return fields, nil
		}
		return byID, txn.WithNights(ctx, ref, change.Booking, nil, func(v txn.View) error {
			if billing.ExtentOf(v, change.Booking) == billing.OneSeries {
				return nil
			}

			// Only a booking within one series can fall back.
			return cmp.Or(bookings.RefuseBooking(v, change), lookupErr)
		})
	}
}

func (e *instance) planChange(ctx context.Context, ref *catalog.Event, change *bookings.Change, key inventory.Key) (command.Command, error) {
	// If a payment is missing or needless, predict whether the log would reject the change anyway.
	var plan *bookings.PlannedChange
	var predicted shard.Result
	namesMethod := len(change.Payment.Method) > 0
	ifNothingIsDue := e.refuseNeedlessPayment(change)
	effect := auditlog.EffectIn(ctx)
	var compared *bookings.Comparison
	err := change.WithNights(ctx, ref, func(v txn.View) (err error) {
		ref = v.Event
		plan, err = planIn(v, change, key)
		if err != nil {
			return err
		}
		if effect != nil {
			compared = plan.Compare(v, change.Action)
		}
		isMissing := plan.Payment.Amount > 0 && !namesMethod
		isNeedless := plan.Payment.Amount == 0 && ifNothingIsDue != nil
		if isMissing || isNeedless {
			predicted = plan.Refuse(v)
		}
		return nil
	})
	if err == bookings.ErrWholeBooking {
		return cancelWhole(ctx, ref, change, key)
	}
	if err != nil {
		return nil, err
	}
	compared.Describe(effect)

	switch {
	case predicted.Err != nil: // Taken seats are a more useful error than one about the payment.
		return nil, e.nameAddedNightsInTheWay(ctx, ref, change, changeRejection(ctx, ref, change, &predicted))
	case plan.Payment.Amount == 0 && ifNothingIsDue != nil:
		return nil, cmp.Or(e.refuseReusedPayment(ctx, ref, change), ifNothingIsDue) // The caller must not return money that the ledger has.
	case plan.Payment.Amount == 0:
		return withWriteOff(ctx, ref, change, plan.Command)
	case !namesMethod:
		return nil, &PaymentRequiredError{Money{Amount: plan.Payment.Amount, Currency: string(plan.Payment.Currency[:])}}
	}

	if err := e.checkPayment(ctx, string(change.Payment.Method), change.Payment.Options); err != nil {
		return nil, err
	}
	if err := e.checkCharge(ctx, string(change.Payment.Method), plan.Payment.Amount); err != nil {
		return nil, err
	}
	return plan.Command, e.refuseReusedPayment(ctx, ref, change)
}

// refuseNeedlessPayment rejects money that the caller has collected for a change that costs nothing, because no ledger would record it.
// A reference stands for collected money, unless it comes with an amount of 0.
func (e *instance) refuseNeedlessPayment(change *bookings.Change) error {
	receipt := e.receiptOf(change)
	paid := receipt.Amount
	if receipt.Reference != "" && paid == (Money{}) {
		return &PaymentFailedError{Reason: fmt.Sprintf("the payment %q would buy nothing, because nothing is due. Return the money", receipt.Reference)}
	}
	if paid.Amount == 0 {
		return nil
	}
	return &PaymentFailedError{
		Reason: fmt.Sprintf("%v was paid, but nothing is due", paid),
		Amount: &payment.AmountError{Paid: paid, Due: Money{Currency: paid.Currency}},
	}
}

// previewChange returns what a change would cost or refund, or the log's likely rejection. ctx and ref must be from txn.ForPreview.
func previewChange(ctx context.Context, ref *catalog.Event, change *bookings.Change) (p ledger.Preview, err error) {
	change.Buyer = buyerOf(identityFrom(ctx)) != ""

	err = txn.Confirm(ctx, ref, func(ref *catalog.Event) (err error) {
		var rejected shard.Result
		err = change.WithNights(ctx, ref, func(v txn.View) error {
			plan, err := planIn(v, change, inventory.Key{})
			ref = v.Event
			if err == nil {
				rejected = plan.Refuse(v)
				p = plan.Preview()
			}
			return err
		})
		if err == nil && rejected.Err != nil {
			err = changeRejection(ctx, ref, change, &rejected)
		}
		return cmp.Or(checkRevision(ctx, ref, change.Booking, change.IfRevision), err)
	})
	if err != nil {
		return ledger.Preview{}, err
	}
	return p, nil
}

func (e *instance) afterChange(ctx context.Context, ref *catalog.Event, change *bookings.Change, version uint64) (Booking, error) {
	if err := e.payments.AwaitRefund(ctx, ref, change.Booking); err != nil {
		return Booking{}, err
	}
	b, err := readBooking(ctx, ref, change.Booking, txn.Fresh, currentState)
	setVersion(&b, version)
	if err == nil {
		b.Warnings, err = overriddenRules(ctx, ref, change)
	}
	return b, err
}

// changeRejection converts the log's rejection, which may be about another night than ref.
func changeRejection(ctx context.Context, ref *catalog.Event, change *bookings.Change, res *shard.Result) (err error) {
	if errors.Is(res.Err, ErrBookingExhausted) {
		return fmt.Errorf("%w. Cancel %s and book again", res.Err, ref.BookingID(change.Booking))
	}
	if res.Event != ref.No && slices.ContainsFunc(aboutOneNight, func(kind error) bool { return errors.Is(res.Err, kind) }) {
		ref, err = ref.Catalog.ByNumber(ctx, ref.Group, res.Event)
		if err != nil {
			return err
		}
	}
	if res.Err == ErrNotOnSale { // only a night that a stay adds must be on sale
		return notOnSaleYet(ref)
	}
	if res.Err == ErrOwnListing && len(res.Conflicts) > 0 { // a remembered rejection has no conflicts
		return fmt.Errorf("%w: %s of %s. Withdraw the listing first", res.Err, ref.PlaceID(res.Conflicts[0].Seat), ref.ID)
	}
	return cmp.Or(checkedInError(ctx, ref, res), rejection(ref, res, nil))
}

// aboutOneNight lists the rejections whose description needs their own event.
var aboutOneNight = []error{
	ErrSeatsUnavailable, ErrLimitExceeded, ErrPlacesPromised, ErrTicketTypeSoldOut, ErrTicketTypeNotOnSale, ErrNotOnSale, ErrAlreadyCheckedIn,
	ErrOwnListing,
}

func planIn(v txn.View, change *bookings.Change, key inventory.Key) (*bookings.PlannedChange, error) {
	plan, err := bookings.PlanChange(v, change, key)
	if missing, broken := errors.AsType[*pricing.Missing](err); broken {
		return nil, &TicketsMissingError{change.Night.ID, missing.Type, missing.Rule}
	} else if errors.Is(err, ErrEventCancelled) {
		return nil, &EventCancelledError{EventID: change.Night.ID, Reason: v.Office.Cancellation(change.Night.No).Reason}
	} else if err == ErrSeatsUnavailable { // a search has found no seats
		return nil, &SeatsUnavailableError{EventID: change.Night.ID}
	}
	return plan, err
}

func overriddenRules(ctx context.Context, ref *catalog.Event, change *bookings.Change) (all []chart.Problem, err error) {
	err = txn.WithNights(ctx, ref, change.Booking, nil, func(v txn.View) (err error) {
		all, err = bookings.Warnings(v, change)
		return err
	})
	return all, err
}

func selectTickets(ticketIDs, seatIDs []string, areas []AreaRequest, types []TicketRequest) bookings.Selection {
	return bookings.Selection{
		TicketIDs: ticketIDs, SeatIDs: seatIDs,
		Areas: convert(areas, func(a AreaRequest) bookings.AreaCount { return bookings.AreaCount(a) }),
		Types: convert(types, func(t TicketRequest) bookings.TypeCount { return bookings.TypeCount(t) }),
	}
}

func resolver(s *bookings.Selection) func(*catalog.Event) error {
	return func(ref *catalog.Event) (err error) {
		s.Places, err = resolvePlaces(ref, s.SeatIDs, convert(s.Areas, func(a bookings.AreaCount) AreaRequest { return AreaRequest(a) }))
		return err
	}
}

func keyFields(bookingID string, change *bookings.Change) ([]string, func(*catalog.Event) ([]string, error)) {
	const withIDs, withNumbers = false, true
	return change.KeyFields(bookingID, withIDs), func(ref *catalog.Event) ([]string, error) {
		err := resolver(&change.Selection)(ref)
		return change.KeyFields(bookingID, withNumbers), err
	}
}

// ifRevision adds the condition that the booking has this revision, unless it is empty. A retry still gets its first response.
//
// The revision is checked after op.Command has built the command, which has the revision of the tickets, or the booking's stamp. If
// that changes after the check, the log rejects the outdated command, and op.Optimistic repeats both.
func ifRevision[T any](ctx context.Context, op txn.Op[T], booking uint32, revision string) txn.Op[T] {
	if revision != "" {
		build := op.Command
		op.Optimistic = true
		op.Command = func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			cmd, err := build(ref, key)
			return cmd, cmp.Or(checkRevision(ctx, ref, booking, revision), err)
		}
	}
	return op
}

// stampOf returns the booking's shard.State.Stamp, or 0 if the cluster has no stamps yet. It must be read before whatever a command
// relies on.
func stampOf(ctx context.Context, ref *catalog.Event, booking uint32) (stamp uint64, _ error) {
	if !ref.Replicas.Supports(shard.StampVersion) {
		return 0, nil
	}
	err := txn.Local(ctx, ref, func(v txn.View) error {
		if !v.Seats().BookingIsShown(v.No, booking) {
			return ErrUnknownBooking
		}
		stamp = v.Seats().Stamp(v.No, booking)
		return nil
	})
	return stamp, err
}

func checkRevision(ctx context.Context, ref *catalog.Event, booking uint32, revision string) error {
	if revision == "" {
		return nil
	}
	b, err := readBooking(ctx, ref, booking, txn.AsIs, currentState)
	if err == nil && b.Revision() != revision {
		return fmt.Errorf("%w since it was read", ErrBookingChanged)
	}
	return err
}
