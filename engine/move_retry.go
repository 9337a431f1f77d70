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

// A prepaid surcharge is named by a method and a reference. Within a booking, a reference with an amount pays once, and a reference
// without an amount matches any. A request that names a spent payment is a retry if the booking has the tickets that it asks for, and
// is rejected otherwise.

var errSurchargeRefunded = fmt.Errorf("%w: the move that this payment was for could not be made, and the ledger has its refund. A new move needs another reference", ErrBookingChanged)

// surcharges is what a booking has recorded under a prepaid payment's method and reference.
type surcharges struct {
	boughtWithAnyAmount bool // a payment of any amount has bought a move
	boughtWithAmount    bool // a payment of the receipt's amount has bought a move
	boughtBooking       bool // the sale's own payment matches the receipt
	refunded            bool // the receipt's payment is refunded, because its move was not made
}

func (s surcharges) isSpent() bool { return s.boughtWithAmount || s.boughtBooking }

// movedBefore responds to a rejected move: with the booking if the same prepaid payment has already made the move, with an
// *AlreadyBookedError if it has bought other tickets, and otherwise with rejection.
func (e *instance) movedBefore(ctx context.Context, ref *catalog.Event, change *bookings.Change, rejection error) (Booking, error) {
	paid := e.receiptOf(change)
	if paid.Reference == "" {
		return Booking{}, rejection
	}

	if err := e.awaitPrepaidMove(ctx, ref, change.Booking, &paid); err != nil {
		return Booking{}, err
	}
	earlier, booking, err := readSurcharges(ctx, ref, change.Booking, &paid)
	switch {
	case replicas.IsRejection(err):
		return Booking{}, rejection
	case err != nil:
		return Booking{}, err
	case earlier.boughtWithAmount && hasMoved(&booking, change):
		const noVersion = 0 // this request has committed nothing
		booking, err = e.afterChange(ctx, ref, change, noVersion)
		return booking, replicas.Applied(err)
	case earlier.isSpent() && errors.Is(rejection, ErrAlreadyBooked):
		booked := &AlreadyBookedError{BookingID: ref.BookingID(change.Booking), remembered: errors.Is(rejection, ErrRemembered)}
		return Booking{}, fmt.Errorf("%w: the payment %q is spent on this booking. A new payment needs its own payment.reference", booked, paid.Reference)
	case earlier.boughtWithAnyAmount:
		booked := &AlreadyBookedError{BookingID: booking.BookingID, remembered: errors.Is(rejection, ErrRemembered)}
		return Booking{}, fmt.Errorf("%w: the payment %q has already bought a move, and this request was rejected: %v", booked, paid.Reference, rejection)
	}
	return Booking{}, rejection
}

// refuseReusedPayment rejects a move whose prepaid payment is spent or being refunded. It must run after planning: if an earlier
// request completes after this check, the plan is out of date, and the log rejects it.
func (e *instance) refuseReusedPayment(ctx context.Context, ref *catalog.Event, change *bookings.Change) error {
	paid := e.receiptOf(change)
	if paid.Reference == "" {
		return nil
	}
	earlier, _, err := readSurcharges(ctx, ref, change.Booking, &paid)
	switch {
	case err != nil:
		return err
	case earlier.isSpent():
		return ErrAlreadyBooked
	case earlier.refunded:
		return errSurchargeRefunded
	}
	return nil
}

func (e *instance) receiptOf(change *bookings.Change) checkout.Receipt {
	return e.payments.Receipt(string(change.Payment.Method), change.Payment.Options)
}

// awaitPrepaidMove waits until this replica has the outcome of every earlier request that moves booking n with this payment.
func (e *instance) awaitPrepaidMove(ctx context.Context, ref *catalog.Event, n uint32, paid *checkout.Receipt) error {
	if err := e.replicas.CatchUpToReject(ctx, ref.Group); err != nil {
		return err
	}

	var move uint32
	var payment shard.CheckoutInfo
	if err := txn.Local(ctx, ref, func(v txn.View) error {
		if v.Seats().BookingIsShown(v.No, n) {
			move = v.Office.OpenMove(v.No, n)
		}
		info, _ := v.Office.Move(move)
		payment, _ = v.Seats().Checkout(info.Checkout)
		return nil
	}); err != nil {
		return err
	}

	// Wait for the booking's open move only if it uses this payment.
	awaitsCapture := paid.Names(payment.Method, payment.Payment)
	if !paid.IsPaying(&payment) && !awaitsCapture {
		return nil
	}
	return e.awaitMovePayment(ctx, ref, move)
}

// readSurcharges returns what booking n has recorded of a payment. It reads the booking only if the payment has bought a move.
func readSurcharges(ctx context.Context, ref *catalog.Event, n uint32, paid *checkout.Receipt) (earlier surcharges, booking Booking, err error) {
	money, err := txn.Get(ctx, ref, func(v txn.View) (*account.Booking, error) {
		if !v.Seats().BookingIsShown(v.No, n) {
			return nil, ErrUnknownBooking
		}
		return billing.LoadMoney(v, n)
	})
	if err != nil {
		return earlier, booking, err
	}

	// The first payment is the sale's; the others are surcharges.
	sale := &money.Payments[0]
	earlier.boughtBooking = paid.Matches(sale.EnteredAs, sale.Entry.PaymentID, *billing.Money(sale.Entry.Amount, sale.Currency))
	for _, payment := range money.Payments[1:] {
		sameReference := paid.Names(payment.EnteredAs, payment.Entry.PaymentID)
		sameReferenceAndAmount := paid.Matches(payment.EnteredAs, payment.Entry.PaymentID, *billing.Money(payment.Entry.Amount, payment.Currency))
		if payment.Spent {
			earlier.boughtWithAnyAmount = earlier.boughtWithAnyAmount || sameReference
			earlier.boughtWithAmount = earlier.boughtWithAmount || sameReferenceAndAmount
		} else if payment.Cancelled && sameReferenceAndAmount {
			earlier.refunded = true
		}
	}
	if earlier.boughtWithAnyAmount {
		const asSold = false
		booking, err = readBooking(ctx, ref, n, txn.AsIs, asSold)
	}
	return earlier, booking, err
}

// hasMoved reports whether a booking already has the night, places and types that a move asks for.
func hasMoved(booking *Booking, change *bookings.Change) bool {
	if change.Stay != nil && !hasNightsOfStay(booking, change.Stay) {
		return false
	}

	nights := change.EventIDs
	if change.To != nil {
		nights = []string{change.To.ID}
	}
	places := make(map[string]bool)
	types := make(map[string]bool)
	present := make(map[string]bool) // by ticket id and seat id
	for _, t := range booking.Tickets {
		present[t.TicketID] = true
		if len(nights) == 0 || slices.Contains(nights, t.EventID) {
			places[t.SeatID+t.AreaID] = true // a ticket has one of the two
			types[t.TicketType] = true
			present[t.SeatID] = true
		}
	}

	moved := len(places) > 0
	for _, to := range change.Seats {
		moved = moved && places[to]
	}
	for _, a := range change.Areas {
		moved = moved && places[a.ToAreaID]
	}
	for _, name := range change.Types {
		moved = moved && types[name]
	}
	for _, from := range change.BestFor { // the new seats are unknown, but the old ones must be gone
		moved = moved && !present[from]
	}
	return moved && !hasUnmovedTicket(booking, change)
}

// hasUnmovedTicket tells a second move from a retry when both have the same target, such as an area or a type. A request that
// names only an area to take from cannot be told apart.
func hasUnmovedTicket(booking *Booking, change *bookings.Change) bool {
	if change.Stay != nil { // hasNightsOfStay has told the two apart
		return false
	}
	targets := slices.Collect(maps.Values(change.Seats))
	movesWholeNight := change.To != nil && len(change.Seats)+len(change.Areas)+len(change.BestFor) == 0
	return slices.ContainsFunc(booking.Tickets, func(t Ticket) bool {
		if len(change.EventIDs) > 0 && !slices.Contains(change.EventIDs, t.EventID) {
			return false
		}
		leavesNight := change.To != nil && t.EventID != change.To.ID
		if leavesNight && movesWholeNight {
			return true
		}
		if !leavesNight && slices.Contains(targets, t.SeatID) {
			return false // as after a swap
		}
		return slices.ContainsFunc([]string{t.TicketID, t.SeatID}, func(id string) bool {
			to, isMoved := change.Seats[id]
			name, isRetyped := change.Types[id]
			hasOtherPlace := isMoved && (leavesNight || to != t.SeatID+t.AreaID)
			return hasOtherPlace || isRetyped && name != t.TicketType
		})
	})
}
