package api

import (
	"context"
	"errors"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/request"
)

// bookingMover is an engine whose bookings can be moved.
type bookingMover interface {
	MoveBooking(ctx context.Context, r engine.MoveRequest) (engine.Booking, error)
}

func (a *API) moveRoutes() []Route {
	mover, ok := backend.As[bookingMover](a.engine.Engine, a.limits.Core)
	if !ok {
		return nil
	}
	return []Route{define("POST", "/v1/bookings/{booking_id}/move", readMove, func(ctx context.Context, r engine.MoveRequest) (moved, error) {
		return a.move(ctx, mover, r)
	}, movedReply).needs(access.Run)}
}

func readMove(c *Call) engine.MoveRequest {
	holder := c.Query().Text("holder_id")
	body := c.Body()
	r := engine.MoveRequest{BookingID: c.Path("booking_id"), IdempotencyKey: c.IdempotencyKey()}
	if body.Has("seats") {
		r.Seats = make(map[string]string)
		seats := body.Object("seats")
		for _, from := range seats.Names() {
			r.Seats[from] = seats.Text(from)
		}
	}
	r.Areas = request.OptionalObjects(body, "areas", readAreaMove)
	if body.Has("payment") {
		r.PaymentOptions = body.Raw("payment")
		r.PaymentMethod = body.Inner("payment", r.PaymentOptions).Text("method")
	}
	c.ActFor(holder)
	return r
}

func readAreaMove(o *request.Fields) engine.AreaMove {
	return engine.AreaMove{AreaID: o.Text("area_id"), ToAreaID: o.Text("to_area_id"), Quantity: int(o.Integer("quantity", 1, engine.MaxSeatsPerHold))}
}

// moved is the result of a move: the booking with its new seats or, while the difference is being paid, as it still is.
type moved struct {
	engine.Booking
	Payment *engine.HoldPayment `json:"payment,omitempty"` // nil unless the payment goes on
}

func (a *API) move(ctx context.Context, mover bookingMover, r engine.MoveRequest) (moved, error) {
	// A booking's holder and event never change, so this read may be stale.
	if _, err := a.ownBooking(engine.WithConsistency(ctx, engine.Stale), r.BookingID); err != nil {
		return moved{}, err
	}
	b, err := mover.MoveBooking(ctx, r)
	var pending *engine.PaymentPendingError
	if !errors.As(err, &pending) {
		return moved{Booking: answer.Booking(b)}, err
	}
	if b, err = a.engine.BookingByID(ctx, r.BookingID); err != nil {
		return moved{}, err
	}
	return moved{answer.Booking(b), &engine.HoldPayment{Status: engine.HoldPaymentPending, Method: r.PaymentMethod, Next: pending.Next}}, nil
}

// movedReply answers 200 with the booking, or 202 while the payment goes on.
func movedReply(b moved) Reply {
	if b.Payment == nil {
		return ok(b)
	}
	return Reply{Status: http.StatusAccepted, Header: http.Header{"Retry-After": {"1"}}, Body: b}
}
