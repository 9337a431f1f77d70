package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Errors of moves.
var (
	ErrPaymentRequired = errors.New("usher: the new seats cost more") // *PaymentRequiredError has the difference
	ErrBookingChanged  = boxoffice.ErrBookingChanged                  // while its move was being paid; the money goes back
)

// PaymentRequiredError says how much more the new seats of a booking cost. Nothing was changed.
type PaymentRequiredError struct{ Amount Money }

func (e *PaymentRequiredError) Error() string {
	return fmt.Sprintf("%v: %v are to be paid", ErrPaymentRequired, e.Amount)
}

// Is makes errors.Is(err, ErrPaymentRequired) true.
func (e *PaymentRequiredError) Is(target error) bool { return target == ErrPaymentRequired }

// MoveRequest gives a booking other seats in place of some or all that it has.
type MoveRequest struct {
	BookingID string
	Seats     map[string]string // by seat_id that the booking has: the seat_id that it gets for that. An area_id in place of either means one place there
	Areas     []AreaMove        // more places of areas
	// PaymentMethod and PaymentOptions pay the difference, as in BookRequest. They are not used if the new seats cost no more.
	PaymentMethod  string
	PaymentOptions json.RawMessage
	IdempotencyKey string
}

// AreaMove moves places of a booking from one area to another.
type AreaMove struct {
	AreaID   string `json:"area_id"`
	ToAreaID string `json:"to_area_id"`
	Quantity int    `json:"quantity"`
}

// MoveBooking gives a booking other seats: all that the request names, or none. The booking keeps its old seats until the
// move has succeeded. A new seat costs what it costs today, less what a voucher has taken off the old one. The buyer pays the
// difference to what the old seat has cost, or gets it back. If both seats have the same price today, no money changes hands.
// Ticket types, names and check-ins go with their seats. Limits for holders, orphans, and the times of the sale do not apply.
//
// Errors: *SeatsUnavailableError; *PaymentRequiredError if the new seats cost more and the request has no payment;
// *PaymentDeclinedError, *PaymentFailedError and *PaymentPendingError as in Book (repeat the request with its idempotency
// key for the result of a pending one); ErrPaymentOpen while another move of the booking is being paid; ErrBookingChanged; ErrNotOfBooking; ErrUnknownBooking;
// *UnknownSeatError; *InvalidError, also for a booking over several events, and for a part of a table that is sold whole; ErrEventCancelled; those of idempotency keys and consensus.
func (e *Engine) MoveBooking(ctx context.Context, r MoveRequest) (Booking, error) {
	if err := e.check(ctx); err != nil {
		return Booking{}, err
	}
	ref, n, err := e.catalogue.find(ctx, publicid.Booking, r.BookingID, ErrUnknownBooking)
	if err != nil {
		return Booking{}, err
	}
	m := mover{e: e, r: &r, booking: n}
	if m.key, err = officeKey(ctx, "move", ref, r.IdempotencyKey, r.fields()...); err != nil {
		return Booking{}, err
	}
	var res shard.Result
	for range changeTries {
		if res, err = m.try(ctx, ref.id); !errors.Is(err, ErrSettingsChanged) && !errors.Is(err, ErrBookingChanged) {
			break
		}
	}
	switch {
	case err != nil:
		return Booking{}, err
	case res.PendingMove() != 0:
		return m.awaitPayment(ctx, res.PendingMove())
	}
	return m.answer(ctx, &res)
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
	return out
}

// mover is one call of MoveBooking.
type mover struct {
	e       *Engine
	r       *MoveRequest
	ref     *eventRef
	booking uint32
	key     inventory.Key
}

// try works the move out and writes it to the log, unless the log knows the answer to the request.
func (m *mover) try(ctx context.Context, eventID string) (res shard.Result, err error) {
	if m.ref, err = m.e.newestEvent(ctx, eventID); err != nil {
		return res, err
	}
	cmd := &boxoffice.MoveBooking{Event: m.ref.no, Booking: m.booking, Key: m.key}
	err = m.e.readPrice(ctx, m.ref, func(ref *eventRef, o *boxoffice.Office) error {
		m.ref, cmd.Settings = ref, ref.version
		if o.Seats().Replay(o.Seats().Now(), ref.no, &m.key, &res) {
			return nil
		}
		if err := ref.planMove(o, m.r, cmd); err != nil {
			return err
		}
		if cmd.Pay > 0 && m.r.PaymentMethod == "" { // taken seats are the more useful answer
			if res.Err = o.RefuseMove(m.e.replicas.Reader(ref.group).Now(), cmd, &res); res.Err == nil {
				return &PaymentRequiredError{Money{Amount: cmd.Pay, Currency: ref.list.currency}}
			}
		}
		return nil
	})
	switch {
	case err != nil:
		return res, err
	case res.Err != nil:
		return res, m.ref.refusal(&res, nil)
	case res.Replayed:
		return res, nil
	case cmd.Pay > 0:
		if err := m.addPayment(ctx, cmd); err != nil {
			return res, err
		}
	}
	return m.e.changeInOffice(ctx, m.ref, "moves of bookings", cmd)
}

// addPayment adds what the payment of the difference needs.
func (m *mover) addPayment(ctx context.Context, cmd *boxoffice.MoveBooking) error {
	if err := m.e.checkPayment(ctx, m.r.PaymentMethod, m.r.PaymentOptions); err != nil {
		return err
	}
	if err := m.e.replicas.AwaitCheckouts(ctx); err != nil {
		return err
	}
	copy(cmd.Currency[:], m.ref.list.currency)
	cmd.Method, cmd.Options = []byte(m.r.PaymentMethod), m.r.PaymentOptions
	cmd.Grace, cmd.TTL = m.e.cfg.PaymentGrace.Milliseconds(), int64(m.ref.settings.HoldSeconds)*1000
	return nil
}

// answer returns the booking after the move.
func (m *mover) answer(ctx context.Context, res *shard.Result) (Booking, error) {
	if err := m.e.awaitRefund(ctx, m.ref, m.booking); err != nil {
		return Booking{}, replicas.Applied(err)
	}
	b, err := m.e.readBooking(ctx, m.ref, m.booking, false)
	if err != nil {
		return Booking{}, replicas.Applied(err)
	}
	b.Version = res.Version
	return b, nil
}

// awaitPayment waits until this node's replica knows how a move ended that has to be paid.
func (m *mover) awaitPayment(ctx context.Context, move uint32) (Booking, error) {
	checkout := m.look(move).Checkout
	w := m.e.checkouts.Wait(m.ref.group, checkout)
	defer w.Leave()
	patience, ask := time.NewTimer(paymentWait), time.NewTicker(buyerWait)
	defer patience.Stop()
	defer ask.Stop()
	payer := attempt{e: m.e, ref: m.ref}
	for {
		switch info := m.look(move); info.State {
		case boxoffice.MoveDone:
			return m.answer(ctx, &shard.Result{})
		case boxoffice.MoveNotNeeded:
			return Booking{}, ErrBookingChanged
		case boxoffice.MoveUnpaid:
			return Booking{}, m.unpaid(checkout)
		}
		select {
		case u := <-w.Updates():
			if len(u.Buyer) > 0 {
				return Booking{}, pendingError(u.Buyer, nil)
			}
		case <-ask.C:
			if next := payer.askBuyer(ctx, checkout); next != nil {
				return Booking{}, pendingError(next, nil)
			}
		case <-patience.C:
			return Booking{}, pendingError(nil, nil)
		case <-ctx.Done():
			return Booking{}, pendingError(nil, ctx.Err())
		case <-m.e.done:
			return Booking{}, pendingError(nil, m.e.Err())
		}
	}
}

func (m *mover) look(move uint32) (info boxoffice.MoveInfo) {
	_ = m.e.replicas.Reader(m.ref.group).ViewOffice(func(o *boxoffice.Office) { info, _ = o.Move(move) }) // a halted replica: the wait ends
	return info
}

// unpaid returns why a move was not paid.
func (m *mover) unpaid(checkout uint32) error {
	c := shard.CheckoutInfo{State: shard.CheckoutDeclined}
	if err := m.e.replicas.Reader(m.ref.group).View(func(s *shard.State) {
		if known, ok := s.Checkout(checkout); ok {
			c = known
		}
	}); err != nil {
		return err
	}
	if c.State == shard.CheckoutDeclined || c.State == shard.CheckoutUncollected {
		return &PaymentDeclinedError{Reason: declineReason(&c)}
	}
	return paymentFailed(&c)
}
