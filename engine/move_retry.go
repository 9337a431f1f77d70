package engine

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
)

// This file recognizes the retry of a move whose surcharge, the price difference, was prepaid: the caller has taken the money
// itself, and names it by a method and a reference. Such a payment must not buy two moves. A shop may give several moves of one
// booking the same reference, such as its order number. So a request counts as a retry only if the booking also has the tickets
// that it asks for.

var errSurchargeRefunded = fmt.Errorf("%w: the move that this payment was for could not be made, and the ledger has its refund. A new move needs another reference", ErrBookingChanged)

// surcharges is what a booking has recorded under the method and the reference of a prepaid payment.
type surcharges struct {
	used     bool // some payment has bought a move, whatever its amount
	bought   bool // a payment with the receipt's amount has bought a move
	refunded bool // a payment with the receipt's amount is refunded, because its move was not made
}

// movedBefore responds to a move that was rejected. If an earlier request with the same prepaid payment has made the move, the
// response is the booking. If the payment has bought other tickets, it is an *AlreadyBookedError. Otherwise it is the rejection.
func (e *instance) movedBefore(ctx context.Context, ref *catalog.Event, r *bookings.Change, rejection error) (Booking, error) {
	paid := e.receiptOf(ctx, r)
	if paid.Reference == "" || errors.Is(rejection, ErrIdempotencyMismatch) {
		return Booking{}, rejection
	}

	// Let an earlier request with this payment finish, and see what the payment has bought.
	if err := e.awaitPrepaidMove(ctx, ref, r.Booking, &paid); err != nil {
		return Booking{}, err
	}
	earlier, b, err := readSurcharges(ctx, ref, r.Booking, &paid)
	switch {
	case replicas.IsRejection(err):
		return Booking{}, rejection
	case err != nil:
		return Booking{}, err
	case earlier.bought && hasMoved(&b, r):
		b, err = e.afterChange(ctx, ref, r, 0)
		return b, replicas.Applied(err)
	case earlier.used:
		booked := &AlreadyBookedError{BookingID: b.BookingID, remembered: errors.Is(rejection, ErrRemembered)}
		return Booking{}, fmt.Errorf("%w: the payment %q has already bought a move, and this request was rejected: %v", booked, paid.Reference, rejection)
	}
	return Booking{}, rejection
}

// refuseReusedPayment rejects a planned move whose prepaid payment is used up. It must run after the planning, so that the log rejects
// the plan if an earlier request completes later.
func (e *instance) refuseReusedPayment(ctx context.Context, ref *catalog.Event, r *bookings.Change) error {
	paid := e.receiptOf(ctx, r)
	if paid.Reference == "" {
		return nil
	}
	earlier, b, err := readSurcharges(ctx, ref, r.Booking, &paid)
	switch {
	case err != nil:
		return err
	case earlier.bought && takesFromArea(b.Tickets, r) && hasMoved(&b, r): // the retry would move another place of the area
		return ErrAlreadyBooked
	case earlier.refunded && !earlier.bought:
		return errSurchargeRefunded
	}
	return nil
}

// receiptOf returns what a move says about its prepaid payment. The Reference is empty if there is none to go by.
func (e *instance) receiptOf(ctx context.Context, r *bookings.Change) checkout.Receipt {
	return e.payments.Receipt(identityFrom(ctx), string(r.Payment.Method), r.Payment.Options)
}

// awaitPrepaidMove waits until this replica has the outcome of every earlier request that moves booking n with this payment.
func (e *instance) awaitPrepaidMove(ctx context.Context, ref *catalog.Event, n uint32, paid *checkout.Receipt) error {
	if err := e.replicas.CatchUpToReject(ctx, ref.Group); err != nil {
		return err
	}

	// Find the move of the booking that is being paid, if any.
	var move uint32
	var open shard.CheckoutInfo
	if err := txn.Local(ctx, ref, func(v txn.View) error {
		if v.Seats().BookingIsShown(v.No, n) {
			move = v.Office.OpenMove(v.No, n)
		}
		info, _ := v.Office.Move(move)
		open, _ = v.Seats().Checkout(info.Checkout)
		return nil
	}); err != nil {
		return err
	}

	// Wait for that move only if it uses this payment.
	awaitsCapture := paid.Names(open.Method, open.Payment)
	if !paid.IsPaying(&open) && !awaitsCapture {
		return nil
	}
	return e.awaitMovePayment(ctx, ref, move)
}

// readSurcharges returns what booking n has recorded of a payment. The booking is read only if the payment has bought a move.
func readSurcharges(ctx context.Context, ref *catalog.Event, n uint32, paid *checkout.Receipt) (s surcharges, b Booking, err error) {
	money, err := txn.Get(ctx, ref, func(v txn.View) (*account.Booking, error) {
		if !v.Seats().BookingIsShown(v.No, n) {
			return nil, ErrUnknownBooking
		}
		return billing.LoadMoney(v, n)
	})
	if err != nil {
		return s, b, err
	}

	// The first payment is the sale's; the others are surcharges.
	for _, p := range money.Payments[1:] {
		matches := paid.Matches(p.EnteredAs, p.Entry.PaymentID, *billing.Money(p.Entry.Amount, p.Currency))
		s.used = s.used || p.Spent && paid.Names(p.EnteredAs, p.Entry.PaymentID)
		s.bought = s.bought || p.Spent && matches
		s.refunded = s.refunded || !p.Spent && p.Cancelled && matches
	}
	if s.used {
		b, err = readBooking(ctx, ref, n, txn.AsIs, false)
	}
	return s, b, err
}

// hasMoved reports whether a booking's tickets have the night, the places and the types that a move asks for.
func hasMoved(b *Booking, r *bookings.Change) bool {
	// A stay must have the requested first and last night.
	if stay := r.Stay; stay != nil && (b.Through != stay.LastID || stay.FirstID != "" && b.EventID != stay.FirstID) {
		return false
	}

	// Collect the places and types that the booking has on the nights in question.
	nights := r.EventIDs
	if r.To != nil {
		nights = []string{r.To.ID}
	}
	places := make(map[string]bool)
	types := make(map[string]bool)
	present := make(map[string]bool) // the ids of tickets and seats that the booking still has
	for _, t := range b.Tickets {
		present[t.TicketID] = true
		if len(nights) == 0 || slices.Contains(nights, t.EventID) {
			places[t.SeatID+t.AreaID] = true // a ticket has one of the two
			types[t.TicketType] = true
			present[t.SeatID] = true
		}
	}

	// Every target of the move must be among them.
	done := len(places) > 0
	for _, to := range r.Seats {
		done = done && places[to]
	}
	for _, a := range r.Areas {
		done = done && places[a.ToAreaID]
	}
	for _, name := range r.Types {
		done = done && types[name]
	}
	for _, from := range r.BestFor { // the new seats are unknown, but the old ones must be gone
		done = done && !present[from]
	}
	return done
}

// takesFromArea reports whether a move names places by their area, which unlike a seat or a ticket can be named twice.
func takesFromArea(tickets []Ticket, r *bookings.Change) bool {
	named := slices.AppendSeq(slices.Clone(r.BestFor), maps.Keys(r.Seats))
	return len(r.Areas) > 0 || slices.ContainsFunc(tickets, func(t Ticket) bool { return t.AreaID != "" && slices.Contains(named, t.AreaID) })
}
