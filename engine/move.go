package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// A move to more expensive tickets is made only once the difference, the surcharge, has been paid.

// MoveBooking gives tickets other seats or types, atomically. The booking keeps its old tickets until the move succeeds. The
// changed ones get new ids, and keep their names and check-ins. They cost their current price, with the fees and the voucher of
// the sale, and the buyer pays or is refunded the difference. If the old and the new place have the same current price, no money
// moves. An old place returns to its channel.
//
// In an exchange for another night, the tickets keep the voucher, channel and fees of their sale, but have that night's taxes and
// count against its limit per holder. The booking gains an item. Checked-in tickets give a *CheckedInError.
//
// With Through or Nights, the request says what a stay is to have afterwards, and only the difference is changed. Tickets that
// stay keep their prices, new ones cost today's, and those that end refund what they cost. The fees per booking do not change,
// and a fixed voucher still counts once. A percentage voucher applies to tickets that replace others, and to further ones within
// its limits on their night. A night that gains places must be on sale, and a *SpanUnavailableError names those whose places are
// taken. The booking must be of a span, or of one event of a series.
//
// The orphan policy does not apply, and without Through neither does the sale period. Booking.Warnings reports broken ticket rules.
//
// A surcharge that the caller has taken itself is identified by its method and reference. If it has already bought this move,
// MoveBooking returns the booking, whatever the idempotency key. If it has bought another move or the booking itself, the error
// is an *AlreadyBookedError. The same reference with another amount is another payment, but its rejection is an
// *AlreadyBookedError too. See also ErrRemembered.
//
// Errors: *SeatsUnavailableError; *PaymentRequiredError if a surcharge is due and the request has no payment;
// *PaymentDeclinedError, *PaymentFailedError and *PaymentPendingError as in Book (retry with the idempotency key for a pending
// result); ErrPaymentOpen while another move of the booking is being paid; ErrHoldExpired if the payment took too long;
// ErrBookingChanged; ErrNotOfBooking; ErrTicketEnded; ErrUnknownBooking; *invalid.UnknownSeatError; *InvalidError, also for a
// booking over several series, or a part of a table that is sold whole; ErrEventCancelled; idempotency and consensus errors.
func (eng *Engine) MoveBooking(ctx context.Context, r MoveRequest) (Booking, error) {
	e := instanceOf(eng)
	ref, change, err := e.findMove(ctx, &r)
	if err != nil {
		return Booking{}, err
	}
	r.PaymentOptions, err = e.paymentOptions(ctx, r.PaymentMethod, r.PaymentOptions, r.Receipt)
	if err != nil {
		return Booking{}, err
	}
	change.Payment = boxoffice.Payment{Method: []byte(r.PaymentMethod), Options: r.PaymentOptions, Grace: e.cfg.PaymentGrace.Milliseconds()}
	change.Prepaid = e.payments.Prepaid(r.PaymentMethod, r.PaymentOptions)
	if r.PaymentMethod != "" {
		change.Payment.Seller, err = checkout.Seller(identityFrom(ctx), "seller", r.Seller)
		if err != nil {
			return Booking{}, err
		}
	}

	// A rejected request may be the retry of a move that its payment has already bought.
	op := txn.Op[shard.Result]{
		Event: ref, Key: idempotencyKey(ctx, "move", r.IdempotencyKey), Fields: r.fields(),
		Prepaid:    change.Prepaid,
		Reconsider: searchAgain(r.Best),
		ReadBack:   func(_ *catalog.Event, res *shard.Result) (shard.Result, error) { return *res, nil },
	}
	res, err := changeTickets(ctx, e, change, nil, op)
	if replicas.IsRejection(err) {
		return e.movedBefore(ctx, ref, change, err)
	}

	// A move with a surcharge has only begun. The result's version is out of date once it is paid, so the response has none.
	if move := res.PendingMove(); err == nil && move != 0 {
		res.Version = 0
		err = e.awaitMovePayment(ctx, ref, move)
	}
	if err != nil {
		return Booking{}, err
	}

	b, err := e.afterChange(ctx, ref, change, res.Version)
	return b, replicas.Applied(err)
}

// Errors of moves.
var (
	ErrPaymentRequired = errors.New("usher: the new seats cost more") // *PaymentRequiredError has the difference
	ErrBookingChanged  = boxoffice.ErrBookingChanged                  // it was cancelled, or changed while its move was being paid; a payment is refunded
)

// PaymentRequiredError says how much more the new seats of a booking cost. Nothing was changed.
type PaymentRequiredError struct{ Amount Money }

func (e *PaymentRequiredError) Error() string {
	return fmt.Sprintf("%v: %v is due", ErrPaymentRequired, e.Amount)
}

// Is makes errors.Is(err, ErrPaymentRequired) true.
func (e *PaymentRequiredError) Is(target error) bool { return target == ErrPaymentRequired }

// MoveRequest gives tickets other seats, types or another night, or changes the nights of a stay.
type MoveRequest struct {
	BookingID string
	// Seats maps each old seat_id, or a ticket_id, to the new seat. An area_id on either side means one place in that area.
	Seats map[string]string
	Areas []AreaMove // more places of areas. Unused tickets go first, from the last one
	// PaymentMethod, with PaymentOptions or a Receipt, pays the difference, as in BookRequest. If nothing is due they are unused,
	// but naming collected money, by a reference or an amount, gives a *PaymentFailedError.
	PaymentMethod  string
	PaymentOptions json.RawMessage
	Receipt        Receipt
	Seller         string // who takes that payment, as in BookRequest
	IdempotencyKey string
	// TicketTypes maps an old seat_id, or a ticket_id, to the ticket's new type. The empty type means none.
	TicketTypes map[string]string
	// Override allows splitting a table that is sold whole, an exchange for a night that is over or beyond a limit per holder, and
	// taking places that WaitingRoom.Guarantee keeps. Booking.Warnings then says so.
	Override   bool
	IfRevision string // as in CancelRequest
	// Channel names the one channel whose free places the tickets may take, at its prices. It is not needed for their present
	// channel. A buyer's move cannot take any channel's seats.
	Channel string
	// Best gives the best free seats to the tickets in BestFor, which are named as in Seats. Its Quantity is their number.
	Best    *BestRequest
	BestFor []string

	// EventID exchanges the tickets for another night of their series, which has the new seats. If no ticket gets a new place,
	// all tickets of the night go to the seats with the same ids.
	EventID string
	// EventIDs names the nights whose tickets move, as in CancelRequest. With EventID or Best it can name only one.
	EventIDs []string

	// Through extends, shortens or shifts a stay: it is the new last night. EventID is then the new first night, and without it the first
	// night stays. If both ends move the same way, each night's places and types, and each gap, move as far as the first night. Further
	// nights copy the nearest one.
	//
	// Seats, Areas and TicketTypes then apply to the nights in EventIDs, or else to the added nights, or to all if none is added. If an
	// added night lacks a ticket's type, as with the fare of a shorter journey, a new type that all nights have applies to all of them.
	// Best cannot be used.
	Through string
	// Nights lists all nights that a stay is to have, in any order. It replaces the fields above that name nights, places and types.
	Nights []StayNight
}

func (e *instance) findMove(ctx context.Context, r *MoveRequest) (*catalog.Event, *bookings.Change, error) {
	ref, n, err := e.find(ctx, catalog.BookingID(r.BookingID))
	if err != nil {
		return nil, nil, err
	}
	change := &bookings.Change{
		Action: boxoffice.ActionExchange, Booking: n, IfRevision: r.IfRevision, Seats: r.Seats, Types: r.TicketTypes, Override: r.Override,
		Areas:   convert(r.Areas, func(a AreaMove) bookings.AreaMove { return bookings.AreaMove(a) }),
		Channel: r.Channel, BestFor: r.BestFor, EventIDs: r.EventIDs,
	}
	if r.Best != nil {
		change.Resolve = func(ref *catalog.Event) (err error) {
			b := itemBuilder{ref: ref, in: ItemRequest{Best: r.Best}}
			change.Best, err = b.best()
			return err
		}
	}

	if r.Through != "" || r.Nights != nil {
		change.Stay, err = stayOf(r)
		return ref, change, err
	}

	if r.EventID == "" {
		return ref, change, nil
	}
	if !identityFrom(ctx).Reaches(r.EventID) {
		return nil, nil, fmt.Errorf("%w: only the staff of %.200q can exchange tickets for it", ErrForbidden, r.EventID)
	}
	change.To, _, err = e.find(ctx, catalog.EventID(r.EventID))
	if err == nil && change.To.ID != ref.ID && !ref.SameSeries(change.To) {
		err = input.Invalid("event_id", "%s is not in one series with %s. Cancel the booking and book again", r.EventID, ref.ID)
	}
	return ref, change, err
}

// PreviewMove returns what MoveBooking would charge or refund, and changes nothing. It ignores the request's payment, and keeps no
// seats. Errors: as MoveBooking, but none about payments, and read errors.
func (eng *Engine) PreviewMove(ctx context.Context, r MoveRequest) (ledger.Preview, error) {
	e := instanceOf(eng)
	ref, change, err := e.findMove(ctx, &r)
	if err == nil {
		ctx, ref, err = txn.ForPreview(ctx, ref)
	}
	if err != nil {
		return ledger.Preview{}, err
	}
	preview, err := previewChange(ctx, ref, change)
	return preview, e.nameAddedNightsInTheWay(ctx, ref, change, err)
}

// AreaMove moves places of a booking from one area to another.
type AreaMove struct {
	AreaID   string `json:"area_id"`
	ToAreaID string `json:"to_area_id"`
	Quantity int    `json:"quantity"`
}

// awaitMovePayment waits until this replica knows how a move with a surcharge ended. It returns nil if the move was made.
func (e *instance) awaitMovePayment(ctx context.Context, ref *catalog.Event, move uint32) error {
	var info boxoffice.MoveInfo
	var outcome error

	ended := func() bool {
		outcome = txn.Local(ctx, ref, func(v txn.View) error {
			info, _ = v.Office.Move(move)
			switch info.State {
			case boxoffice.MoveNotNeeded:
				return ErrBookingChanged
			case boxoffice.MoveUnpaid:
				return unpaidMoveError(v, info.Checkout)
			}
			return nil
		})
		return info.State == boxoffice.MoveDone || info.State == boxoffice.MoveNotNeeded || info.State == boxoffice.MoveUnpaid
	}

	if !ended() {
		// Give up this call's turn among a server's concurrent calls, which it still has after a retried search.
		replicas.Pause(ctx)
		if _, pending := e.payments.Await(ctx, ref, info.Checkout, ended); pending != nil {
			return pendingError(pending)
		}
	}
	return outcome
}

func unpaidMoveError(v txn.View, checkout uint32) error {
	c, known := v.Seats().Checkout(checkout)
	switch {
	case !known:
		return &PaymentDeclinedError{Reason: reasonOfDecline("")}
	case c.Reason == "" && c.State != shard.CheckoutDeclined:
		return fmt.Errorf("%w: the new seats were not paid for in time", ErrHoldExpired)
	case saga.KeptHold(&c): // This decline would let a buyer pay for a hold again, but a move has no such hold.
		return &PaymentDeclinedError{Reason: reasonOfDecline(saga.Reason(&c))}
	}
	return paymentError(&c)
}

// fields returns the request in a canonical form, for its idempotency key.
func (r *MoveRequest) fields() []string {
	out := []string{r.BookingID, r.PaymentMethod, string(r.PaymentOptions)}
	for _, from := range slices.Sorted(maps.Keys(r.Seats)) {
		out = append(out, from, r.Seats[from])
	}
	for _, a := range r.Areas {
		out = append(out, a.AreaID, a.ToAreaID, strconv.Itoa(a.Quantity))
	}
	for _, id := range slices.Sorted(maps.Keys(r.TicketTypes)) {
		out = append(out, "type", id, r.TicketTypes[id])
	}
	if r.Seller != "" {
		out = append(out, "seller "+r.Seller)
	}
	if r.Override {
		out = append(out, "override")
	}
	if r.EventID != "" || len(r.EventIDs) > 0 {
		out = append(append(out, "night "+r.EventID), slices.Sorted(slices.Values(r.EventIDs))...)
	}
	if r.Through != "" {
		out = append(out, "through "+r.Through)
	}
	if r.Nights != nil {
		nights, _ := json.Marshal(r.Nights) // cannot fail
		out = append(out, "nights "+string(nights))
	}
	if r.Channel != "" {
		out = append(out, "channel "+r.Channel)
	}
	if r.Best != nil {
		best, _ := json.Marshal(r.Best) // fails only for a point that is not finite
		out = append(append(out, "best "+string(best)), r.BestFor...)
	}
	return out
}

// nameAddedNightsInTheWay turns the refusal of a stay's new places into a *SpanUnavailableError, and returns other errors unchanged.
func (e *instance) nameAddedNightsInTheWay(ctx context.Context, event *catalog.Event, change *bookings.Change, err error) error {
	taken, isRefusal := errors.AsType[*SeatsUnavailableError](err)
	if !isRefusal || change.Stay == nil {
		return err
	}

	// Plan again, only to see which nights are in the way, so no idempotency key is needed. The refusal stands regardless: an
	// error here only shortens the list.
	refusal := &SpanUnavailableError{EventIDs: []string{taken.EventID}, Cause: taken}
	_ = e.replicas.AwaitWrites(ctx, event.Group)
	_ = change.WithNights(ctx, event, func(v txn.View) error {
		plan, err := bookings.PlanChange(v, change, inventory.Key{})
		if err != nil {
			return err
		}
		if ids := plan.NightsInTheWay(v); slices.Contains(ids, taken.EventID) {
			refusal.EventIDs = ids
		}
		return nil
	})
	return refusal
}
