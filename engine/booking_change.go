package engine

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/history"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file cancels bookings, and holds the steps that all changes of a booking's tickets share. A change is first planned from
// this node's copy of the booking: the plan holds the command for the log, and what must be paid or refunded. If the booking
// changes before the log applies the command, the log rejects it and the change is planned again. A preview stops after the plan. A
// night is one event of a booking that covers several events of a series.

// CancelRequest cancels a booking or some of its tickets. Their seats become available again, and their price is refunded. If no
// ticket and no event is named, the whole booking is cancelled.
type CancelRequest struct {
	BookingID      string
	SeatIDs        []string      // seats still booked
	Areas          []AreaRequest // how many places in each area. Unused tickets go first, from the last one
	IdempotencyKey string
	TicketIDs      []string
	Tickets        []TicketRequest // more places of areas, by ticket type; the empty type means tickets without one

	// EventIDs names nights of a booking whose events are in one series. If no ticket is named, these nights are cancelled. Otherwise
	// the named seats and places are cancelled on each of them. It is not needed with TicketIDs, or for seats that only one night has.
	EventIDs []string
	// Override allows splitting a table that is sold whole. Booking.Warnings then says so.
	Override bool
	// Keep is how much of the refund is not made, such as a cancellation fee; KeepAll is all of it. No later cancellation
	// refunds what is kept: see Engine.RefundKept.
	Keep    *Money
	KeepAll bool
	// IfRevision is the Booking.Revision that the caller has seen. If the booking has another one, nothing is changed, and the error
	// is ErrBookingChanged. Empty: any.
	IfRevision string
}

// CancelBooking cancels a booking or some of its tickets: the seats become available again, and their price is refunded.
// It waits up to 10 s for the provider; PaymentStatus says whether the refund is done. Cancelling a whole booking again
// is not an error. If the remaining tickets break a ticket rule, Booking.Warnings says so.
//
// Errors: *InvalidError (also for a part of a booking over events of different series, or of a table that is sold as a whole),
// ErrUnknownBooking, ErrNotOfBooking, ErrTicketEnded, *UnknownSeatError, ErrUnknownArea. If the error comes after the seats were
// freed, its outcome is OutcomeApplied.
func (eng *Engine) CancelBooking(ctx context.Context, r CancelRequest) (Booking, error) {
	e := instanceOf(eng)
	ref, change, err := e.findCancellation(ctx, &r)
	if err != nil {
		return Booking{}, err
	}
	n := change.Booking
	keepsMoney := r.Keep != nil || r.KeepAll
	if keepsMoney { // kept money is recorded in the booking's journal, which needs cluster version 16
		if err := e.replicas.AwaitVersion(ctx, raftfsm.Version16, "cancellations that keep money"); err != nil {
			return Booking{}, err
		}
		if err := e.replicas.Upgrade(ctx, ref.Group); err != nil {
			return Booking{}, err
		}
	}

	// After the commit, the booking's other events are told, and the result is read back.
	op := txn.Op[Booking]{Event: ref, Key: idempotencyKey(ctx, "cancel", r.IdempotencyKey)}
	op.Fields, op.NumberedFields = keyFields(r.BookingID, change)
	op.ReadBack = func(ref *catalog.Event, res *shard.Result) (Booking, error) {
		e.bundles.TellOfBooking(ctx, ref.Group, ref.No, n)
		return e.afterChange(ctx, ref, change, res.Version)
	}

	// Cancelling chosen tickets or nights is planned like any other change of tickets.
	if !change.Selection.IsAll() || len(r.EventIDs) > 0 {
		return changeTickets(ctx, e, change, nil, op)
	}

	// Otherwise the whole booking is cancelled. That depends on what this node has read only if money is kept.
	op.Idempotent = true
	op.Optimistic = keepsMoney
	op.Command = func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
		return e.cancelWhole(ctx, ref, change, key)
	}
	return commit(ctx, ifRevision(ctx, op, n, r.IfRevision))
}

// cancelWhole returns the command that cancels a whole booking.
func (e *instance) cancelWhole(ctx context.Context, ref *catalog.Event, r *bookings.Change, key inventory.Key) (command.Command, error) {
	if r.Keep == nil && !r.KeepAll { // the log refunds all that is left, so the booking need not be read
		return &shard.CancelSeats{Event: ref.No, Booking: r.Booking, Key: key}, nil
	}
	r.Version18 = e.replicas.Supports(shard.OriginsVersion)
	plan, err := bookings.PlanCancellation(ctx, ref, txn.AsIs, r, key)
	if err != nil {
		return nil, err
	}
	return plan.Command, nil
}

// findCancellation returns the booking's event, and the request as a change of its tickets.
func (e *instance) findCancellation(ctx context.Context, r *CancelRequest) (ref *catalog.Event, change *bookings.Change, err error) {
	change = &bookings.Change{
		Action: boxoffice.ActionCancel, Selection: selectTickets(r.TicketIDs, r.SeatIDs, r.Areas, r.Tickets),
		IfRevision: r.IfRevision, Override: r.Override, Keep: r.Keep, KeepAll: r.KeepAll, EventIDs: r.EventIDs,
	}
	change.Resolve = resolver(&change.Selection)
	ref, change.Booking, err = e.find(ctx, catalog.BookingID(r.BookingID), change.Selection.Check())
	return ref, change, err
}

// PreviewCancel returns what CancelBooking would refund and keep, and changes nothing. Errors: as CancelBooking, and read errors.
func (eng *Engine) PreviewCancel(ctx context.Context, r CancelRequest) (ledger.Preview, error) {
	e := instanceOf(eng)
	ref, change, err := e.findCancellation(ctx, &r)
	if err != nil {
		return ledger.Preview{}, err
	}

	// Preview chosen tickets or nights as a change, unless they turn out to be the whole booking.
	if !change.Selection.IsAll() || len(r.EventIDs) > 0 {
		if p, err := previewChange(ctx, e, ref, change); err != bookings.ErrWholeBooking {
			return p, err
		}
	}

	// Preview the cancellation of the whole booking.
	change.Version18 = e.replicas.Supports(shard.OriginsVersion)
	plan, err := bookings.PlanCancellation(ctx, ref, txn.Fresh, change, inventory.Key{})
	if err == nil {
		err = txn.Confirm(ctx, ref, func(ref *catalog.Event) error { return checkRevision(ctx, ref, change.Booking, r.IfRevision) })
	}
	if err != nil {
		return ledger.Preview{}, err
	}
	return plan.Preview(), nil
}

// previewChange plans a change of tickets without committing it, and returns what it would cost or refund. If the log would reject
// the change, it returns that error.
func previewChange(ctx context.Context, e *instance, ref *catalog.Event, r *bookings.Change) (p ledger.Preview, err error) {
	r.Buyer = buyerOf(identityFrom(ctx)) != ""
	r.Version18 = e.replicas.Supports(shard.OriginsVersion)
	if err := e.replicas.AwaitFreshness(ctx, ref.Group); err != nil {
		return p, err
	}
	err = txn.Confirm(ctx, ref, func(ref *catalog.Event) (err error) {
		var rejected shard.Result
		err = r.WithNights(ctx, ref, func(v txn.View) error {
			plan, err := planIn(v, r, inventory.Key{})
			ref = v.Event
			if err == nil {
				rejected = plan.Refuse(v)
				p = plan.Preview()
			}
			return err
		})
		if err == nil && rejected.Err != nil {
			err = changeRejection(ctx, ref, &rejected)
		}
		return cmp.Or(checkRevision(ctx, ref, r.Booking, r.IfRevision), err)
	})
	if err != nil {
		return ledger.Preview{}, err
	}
	return p, nil
}

// Revision returns a hash, like an ETag, of the booking's status, tickets, check-ins, order details and sums. The progress of a
// capture or a refund does not change it. It is for a booking that BookingByID has returned: see CancelRequest.IfRevision.
func (b *Booking) Revision() string {
	decisive := []any{b.BookingID, b.Status, b.OrderDetails}
	for _, t := range b.Tickets {
		decisive = append(decisive, t.TicketID, t.Price, t.CheckedInAt != nil)
	}
	if l := b.Ledger; l != nil {
		decisive = append(decisive, l.Paid, l.Refunded, l.Kept, l.ChargedBack, l.ForResale)
	}
	text, _ := json.Marshal(decisive) // it cannot fail for values that the engine has returned
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:8])
}

// ifRevision returns op with the added condition that the booking has the given revision. An empty revision adds no condition. A
// retry still gets its first response.
//
// The revision is checked after the command is built, so a concurrent change of tickets fails either this check or the log's.
func ifRevision[T any](ctx context.Context, op txn.Op[T], booking uint32, revision string) txn.Op[T] {
	if plan := op.Command; revision != "" {
		op.Optimistic = true
		op.Command = func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			cmd, err := plan(ref, key)
			return cmd, cmp.Or(checkRevision(ctx, ref, booking, revision), err)
		}
	}
	return op
}

// checkRevision returns ErrBookingChanged if revision is neither empty nor the booking's current revision.
func checkRevision(ctx context.Context, ref *catalog.Event, booking uint32, revision string) error {
	if revision == "" {
		return nil
	}
	b, err := readBooking(ctx, ref, booking, txn.AsIs, false)
	if err == nil && b.Revision() != revision {
		return fmt.Errorf("%w since it was read", ErrBookingChanged)
	}
	return err
}

// BookingHistory returns what has happened to a booking, as far as its records tell. They have no changes of its order details, and
// no moves or cancellations of tickets that moved no money: only the audit log has those. Errors: ErrUnknownBooking, ErrForbidden for
// a buyer, read errors.
func (eng *Engine) BookingHistory(ctx context.Context, bookingID string) (history.History, error) {
	if buyerOf(identityFrom(orBackground(ctx))) != "" {
		return history.History{}, fmt.Errorf("%w: a history names staff", ErrForbidden)
	}
	ref, n, err := instanceOf(eng).find(ctx, catalog.BookingID(bookingID))
	if err != nil {
		return history.History{}, err
	}
	return bookings.History(ctx, ref, n)
}

// afterChange returns a booking once the provider has completed a change's refunds, or has timed out.
func (e *instance) afterChange(ctx context.Context, ref *catalog.Event, r *bookings.Change, version uint64) (Booking, error) {
	if err := e.payments.AwaitRefund(ctx, ref, r.Booking); err != nil {
		return Booking{}, err
	}
	b, err := readBooking(ctx, ref, r.Booking, txn.Fresh, false)
	setVersion(&b, version)
	if err == nil {
		b.Warnings, err = overriddenRules(ctx, ref, r)
	}
	return b, err
}

// changeTickets plans and commits a change of a booking's tickets. The caller sets the event, the key, the key's fields and the
// read-back of op. prepare, which may be nil, runs before each attempt is planned. A retry gets its first response even if prepare
// fails.
func changeTickets[T any](ctx context.Context, e *instance, r *bookings.Change, prepare func(*catalog.Event) error, op txn.Op[T]) (T, error) {
	r.Buyer = buyerOf(identityFrom(ctx)) != ""
	op.Optimistic = true
	op.MaxTries = MaxSeatsPerHold // each ticket may be changed by a request of its own, all at once
	op.Rejected = func(ref *catalog.Event, res *shard.Result) error {
		return e.nameAddedNightsInTheWay(ctx, ref, r, changeRejection(ctx, ref, res))
	}

	// NumberedFields looks the seats up in the booking's first event. If that fails for a booking within one series, the fields
	// with names are used instead.
	if numbered := op.NumberedFields; numbered != nil {
		op.NumberedFields = func(ref *catalog.Event) ([]string, error) {
			fields, err := numbered(ref)
			if err == nil {
				return fields, nil
			}
			return op.Fields, txn.WithNights(ctx, ref, r.Booking, nil, func(v txn.View) error { // the seat may be of another event of the booking
				if billing.ExtentOf(v, r.Booking) == billing.OneSeries {
					return nil
				}
				return cmp.Or(bookings.RefuseBooking(v, r), err)
			})
		}
	}

	// Each attempt plans the change anew.
	op.Command = func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
		if prepare != nil {
			if err := prepare(ref); err != nil {
				return nil, err
			}
		}
		return e.planChange(ctx, ref, r, key)
	}
	return commit(ctx, ifRevision(ctx, op, r.Booking, r.IfRevision))
}

// changeRejection converts the log's rejection of a change of tickets to the engine's error. The rejection may be about another
// night than ref.
func changeRejection(ctx context.Context, ref *catalog.Event, res *shard.Result) (err error) {
	if res.Event != ref.No && slices.ContainsFunc(aboutOneNight, func(kind error) bool { return errors.Is(res.Err, kind) }) {
		ref, err = ref.Catalog.ByNumber(ctx, ref.Group, res.Event)
		if err != nil {
			return err
		}
	}
	if res.Err == ErrNotOnSale { // only a night that a stay adds must be on sale
		return notOnSaleYet(ref)
	}
	return cmp.Or(checkedInError(ctx, ref, res), rejection(ref, res, nil))
}

// aboutOneNight lists the rejections that can only be described with the event that they are about.
var aboutOneNight = []error{
	ErrSeatsUnavailable, ErrLimitExceeded, ErrPlacesPromised, ErrTicketTypeSoldOut, ErrTicketTypeNotOnSale, ErrNotOnSale, ErrAlreadyCheckedIn,
}

// planIn plans a change from the state in v, and converts the planner's errors to the engine's error types.
func planIn(v txn.View, r *bookings.Change, key inventory.Key) (*bookings.PlannedChange, error) {
	plan, err := bookings.PlanChange(v, r, key)
	if missing, broken := errors.AsType[*pricing.Missing](err); broken {
		return nil, &TicketsMissingError{r.Night.ID, missing.Type, missing.Rule}
	} else if errors.Is(err, ErrEventCancelled) {
		return nil, &EventCancelledError{EventID: r.Night.ID, Reason: v.Office.Cancellation(r.Night.No).Reason}
	} else if err == ErrSeatsUnavailable { // a search has found no seats
		return nil, &SeatsUnavailableError{EventID: r.Night.ID}
	}
	return plan, err
}

// planChange returns the command for a change, once it is known that its payment can be made.
func (e *instance) planChange(ctx context.Context, ref *catalog.Event, r *bookings.Change, key inventory.Key) (command.Command, error) {
	r.Mixed = !e.replicas.Supports(raftfsm.Version16) // the cluster has nodes of an earlier release
	r.Version18 = e.replicas.Supports(shard.OriginsVersion)

	// Plan the change. If it costs money but names no payment method, also find out whether the log would reject it anyway.
	var rejected shard.Result
	var plan *bookings.PlannedChange
	err := r.WithNights(ctx, ref, func(v txn.View) (err error) {
		ref = v.Event
		plan, err = planIn(v, r, key)
		if err == nil && plan.Payment.Amount > 0 && len(r.Payment.Method) == 0 {
			rejected = plan.Refuse(v)
		}
		return err
	})

	// A change of single nights needs a cluster version that knows it.
	if err == nil && plan.Nights != nil {
		if err = e.replicas.AwaitVersion(ctx, shard.SeasonsVersion, "changes of single nights"); err == nil {
			err = e.replicas.Upgrade(ctx, ref.Group)
		}
	}

	// Return early unless the change is valid, costs money and names a payment method.
	switch {
	case err == bookings.ErrWholeBooking:
		return e.cancelWhole(ctx, ref, r, key)
	case err != nil:
		return nil, err
	case plan.Payment.Amount == 0:
		if paid := e.payments.Collected(identityFrom(ctx), string(r.Payment.Method), r.Payment.Options); paid.Amount != 0 { // no ledger would have it
			return nil, &PaymentFailedError{
				Reason: fmt.Sprintf("%v was paid, but nothing is due", paid), Amount: &payment.AmountError{Paid: paid, Due: Money{Currency: paid.Currency}},
			}
		}
		return plan.Command, nil
	case rejected.Err != nil: // taken seats are a more useful error than the missing payment
		return nil, e.nameAddedNightsInTheWay(ctx, ref, r, changeRejection(ctx, ref, &rejected))
	case len(r.Payment.Method) == 0:
		return nil, &PaymentRequiredError{Money{Amount: plan.Payment.Amount, Currency: string(plan.Payment.Currency[:])}}
	}

	// The caller must be allowed to use the payment method, and the payment must not have been used before.
	if err := e.payments.Check(identityFrom(ctx), string(r.Payment.Method), r.Payment.Options); err != nil {
		return nil, err
	}
	return plan.Command, e.refuseReusedPayment(ctx, ref, r)
}

// overriddenRules returns the warnings for a change that was made.
func overriddenRules(ctx context.Context, ref *catalog.Event, r *bookings.Change) (all []chart.Problem, err error) {
	err = txn.WithNights(ctx, ref, r.Booking, nil, func(v txn.View) (err error) {
		all, err = bookings.Warnings(v, r)
		return err
	})
	return all, err
}

// selectTickets converts the fields by which requests name tickets.
func selectTickets(ticketIDs, seatIDs []string, areas []AreaRequest, types []TicketRequest) bookings.Selection {
	return bookings.Selection{
		TicketIDs: ticketIDs, SeatIDs: seatIDs,
		Areas: convert(areas, func(a AreaRequest) bookings.AreaCount { return bookings.AreaCount(a) }),
		Types: convert(types, func(t TicketRequest) bookings.TypeCount { return bookings.TypeCount(t) }),
	}
}

// resolver returns the function that sets a selection's Places from the event's chart.
func resolver(s *bookings.Selection) func(*catalog.Event) error {
	return func(ref *catalog.Event) (err error) {
		s.Places, err = resolvePlaces(ref, s.SeatIDs, convert(s.Areas, func(a bookings.AreaCount) AreaRequest { return AreaRequest(a) }))
		return err
	}
}

// keyFields returns the values that identify a change of selected tickets under its idempotency key, in two forms: with the seats'
// names, and as a function that gives them with the seats' numbers. They are txn.Op's Fields and NumberedFields.
func keyFields(bookingID string, r *bookings.Change) ([]string, func(*catalog.Event) ([]string, error)) {
	return r.KeyFields(bookingID, false), func(ref *catalog.Event) ([]string, error) {
		err := resolver(&r.Selection)(ref)
		return r.KeyFields(bookingID, true), err
	}
}
