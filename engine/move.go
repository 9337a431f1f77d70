package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/engine/internal/moves"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/engine/internal/txn"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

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

// MoveRequest replaces some or all of a booking's seats.
type MoveRequest struct {
	BookingID string
	Seats     map[string]string // maps each old seat_id to its replacement. An area_id on either side means one place in that area
	Areas     []AreaMove        // more places of areas
	// PaymentMethod and PaymentOptions pay the difference, as in BookRequest. They are not used if the new seats cost no more.
	PaymentMethod  string
	PaymentOptions json.RawMessage
	Seller         string // who takes that payment, as in BookRequest
	IdempotencyKey string
}

// AreaMove moves places of a booking from one area to another.
type AreaMove struct {
	AreaID   string `json:"area_id"`
	ToAreaID string `json:"to_area_id"`
	Quantity int    `json:"quantity"`
}

// MoveBooking moves a booking to other seats, atomically. The booking keeps its old seats until the move succeeds. A
// new seat costs its current price, minus any voucher discount on the old one. The buyer pays the difference from what
// the old seat cost, or is refunded it. If both seats have the same current price, nothing is charged or refunded.
// Ticket types, names and check-ins carry over to the new seats. Per-holder limits, the orphan policy and the sale
// period do not apply.
//
// Errors: *SeatsUnavailableError; *PaymentRequiredError if the new seats cost more and the request has no payment;
// *PaymentDeclinedError, *PaymentFailedError and *PaymentPendingError as in Book (retry the request with its
// idempotency key for the result of a pending one); ErrPaymentOpen while another move of the booking is being paid;
// ErrHoldExpired if the payment took too long; ErrBookingChanged; ErrNotOfBooking; ErrUnknownBooking; *UnknownSeatError; *InvalidError, also for a multi-event
// booking, and for a part of a table that is sold as a whole; ErrEventCancelled; idempotency and consensus errors.
// See ErrRemembered for payments that the caller has taken itself.
func (e *Engine) MoveBooking(ctx context.Context, r MoveRequest) (Booking, error) {
	ref, n, err := e.find(ctx, catalog.BookingID(r.BookingID))
	if err != nil {
		return Booking{}, err
	}
	res, err := commit(ctx, txn.Op[shard.Result]{
		Event: ref, Key: idempotencyKey(ctx, "move", r.IdempotencyKey), Fields: r.fields(), Optimistic: true,
		Prepaid: e.payments.Prepaid(identityFrom(ctx), r.PaymentMethod, r.PaymentOptions),
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			cmd := &boxoffice.MoveBooking{Event: ref.No, Booking: n, Key: key}
			return cmd, e.planMove(ctx, ref, &r, cmd)
		},
		Rejected: func(ref *catalog.Event, res *shard.Result) error {
			if res.Err != ErrNotOfBooking {
				return nil
			}
			state, err := txn.Cause(ctx, ref, func(v txn.View) (inventory.BookingState, error) { return v.Inventory().Booking(n).State, nil })
			if state == inventory.BookingCancelled {
				return boxoffice.ErrBookingCancelled
			}
			return err
		},
		ReadBack: func(_ *catalog.Event, res *shard.Result) (shard.Result, error) { return *res, nil },
	})
	if move := res.PendingMove(); err == nil && move != 0 {
		res.Version, err = 0, e.awaitMovePayment(ctx, ref, move)
	}
	if err != nil {
		return Booking{}, err
	}
	b, err := e.afterRefund(ctx, ref, n, res.Version)
	return b, replicas.Applied(err)
}

// planMove fills in the command of a move, with the payment of the difference.
func (e *Engine) planMove(ctx context.Context, ref *catalog.Event, r *MoveRequest, cmd *boxoffice.MoveBooking) error {
	var rejected shard.Result
	request := moves.Request{Seats: r.Seats, Areas: convert(r.Areas, func(a AreaMove) moves.Area { return moves.Area(a) })}
	err := txn.Local(ctx, ref, func(v txn.View) error {
		ref, cmd.Settings = v.Event, v.Version
		err := moves.Plan(v, &request, cmd)
		if errors.Is(err, ErrEventCancelled) {
			return &EventCancelledError{EventID: v.ID, Reason: v.Office.Cancellation(v.No).Reason}
		}
		if err == nil && cmd.Pay > 0 && r.PaymentMethod == "" {
			rejected.Err = v.Office.RefuseMove(v.Now, cmd, &rejected)
		}
		return err
	})
	switch {
	case err != nil || cmd.Pay == 0:
		return err
	case rejected.Err != nil: // taken seats are a more useful error than the missing payment
		return rejection(ref, &rejected, nil)
	case r.PaymentMethod == "":
		return &PaymentRequiredError{Money{Amount: cmd.Pay, Currency: ref.Prices.Currency}}
	}
	copy(cmd.Currency[:], ref.Prices.Currency)
	cmd.Method, cmd.Options = []byte(r.PaymentMethod), r.PaymentOptions
	if cmd.Seller, err = e.payments.Seller(identityFrom(ctx), "seller", r.Seller); err != nil {
		return err
	}
	cmd.Grace, cmd.TTL = e.cfg.PaymentGrace.Milliseconds(), int64(ref.Settings.HoldSeconds)*1000
	return e.payments.Check(CallerFrom(ctx).Identity, r.PaymentMethod, r.PaymentOptions)
}

// awaitMovePayment waits until this node's replica knows how a move ended that had to be paid. It returns nil if the move
// was made.
func (e *Engine) awaitMovePayment(ctx context.Context, ref *catalog.Event, move uint32) error {
	var info boxoffice.MoveInfo
	var outcome error
	ended := func() bool {
		outcome = txn.Local(ctx, ref, func(v txn.View) error {
			switch info, _ = v.Office.Move(move); info.State {
			case boxoffice.MoveNotNeeded:
				return ErrBookingChanged
			case boxoffice.MoveUnpaid:
				if c, known := v.Seats().Checkout(info.Checkout); known && c.Reason == "" && c.State != shard.CheckoutDeclined {
					return fmt.Errorf("%w: the new seats were not paid for in time", ErrHoldExpired)
				} else if known {
					return paymentError(&c)
				}
				return declined("", false)
			}
			return nil
		})
		return info.State == boxoffice.MoveDone || info.State == boxoffice.MoveNotNeeded || info.State == boxoffice.MoveUnpaid
	}
	if !ended() {
		if _, pending := e.payments.Await(ctx, ref, info.Checkout, ended); pending != nil {
			return pendingError(pending)
		}
	}
	return outcome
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
	if r.Seller != "" {
		out = append(out, "seller "+r.Seller)
	}
	return out
}
