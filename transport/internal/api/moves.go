package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) moveRoutes() []Route {
	return []Route{
		dispatch.Define("POST", "/v1/bookings/{booking_id}/move/preview", access.Run, moveInScope, unaudited(readMove), a.Engine.PreviewMove, dispatch.OK),
		dispatch.Define("POST", "/v1/bookings/{booking_id}/cancel/preview", access.Run, scope.Booking, unaudited(readCancel), a.Engine.PreviewCancel, dispatch.OK),
		dispatch.Define("POST", "/v1/bookings/{booking_id}/move", access.Run, moveInScope, readMove, a.moveBooking, movedReply).CarriesAudit(),
		dispatch.Define("POST", "/v1/bookings/{booking_id}/reissue", access.Run, scope.Booking, readReissue, a.Backend.Office.ReissueTickets, bookingReply),
	}
}

func (a *API) moveBooking(ctx context.Context, r engine.MoveRequest) (moved, error) {
	b, err := a.Engine.MoveBooking(ctx, r)
	pending, paying := errors.AsType[*engine.PaymentPendingError](err)
	if !paying {
		return moved{Booking: response.Booking(b)}, err
	}
	b, err = a.Engine.BookingByID(ctx, r.BookingID)
	return moved{response.Booking(b), &engine.HoldPayment{Status: engine.HoldPaymentPending, Method: r.PaymentMethod, Next: pending.Next}}, err
}

// moveInScope checks the booking and the events that it moves to. EventIDs needs no check, because it only selects among the
// booking's events, before or after the move.
func moveInScope(c *Request, r engine.MoveRequest) error {
	err := cmp.Or(scope.Booking(c, r), scope.CheckFilter(c.Caller.Identity, r.EventID), scope.CheckFilter(c.Caller.Identity, r.Through))
	for _, night := range r.Nights {
		err = cmp.Or(err, scope.CheckFilter(c.Caller.Identity, night.EventID))
	}
	return err
}

// unaudited keeps a preview out of the audit log, even if the change's decoder marks the request for it.
func unaudited[In any](read func(*Request) In) func(*Request) In {
	return func(c *Request) In {
		defer c.SkipAudit()
		return read(c)
	}
}

func readMove(c *Request) engine.MoveRequest {
	holder := c.Query().Text("holder_id")
	body := c.Body()
	move := engine.MoveRequest{BookingID: c.Path("booking_id"), IdempotencyKey: c.IdempotencyKey()}
	move.EventID = body.OptionalText("event_id")
	move.EventIDs = readNights(body)
	move.Through = body.OptionalText("through")
	move.Nights = request.StayNights(body)
	move.Seats, move.TicketTypes = readTexts(body, "seats", (*request.Fields).Text), readTexts(body, "ticket_types", (*request.Fields).TextOrEmpty)
	move.Override = readOverride(c, body.Flag("override", false))
	move.Areas = request.OptionalObjects(body, "areas", readAreaMove)
	move.Seller, move.IfRevision = body.OptionalText("seller"), body.OptionalText("if_revision")

	move.Channel = body.OptionalText("channel")
	if move.Channel != "" {
		c.Uses(dispatch.Override)
	}

	if body.Has("best") || body.Has("best_for") {
		move.Best = request.Best(body.Object("best"))
		move.BestFor = body.Texts("best_for")
		c.Costly()
	}
	if body.Has("payment") {
		move.PaymentOptions = body.Raw("payment")
		move.PaymentMethod = body.Inner("payment", move.PaymentOptions).Text("method")
	}
	c.ActFor(holder)
	return move
}

func readTexts(body *request.Fields, name string, read func(*request.Fields, string) string) map[string]string {
	if !body.Has(name) {
		return nil
	}
	object := body.Object(name)
	texts := make(map[string]string)
	for _, key := range object.Names() {
		texts[key] = read(object, key)
	}
	return texts
}

func readReissue(c *Request) boxoffice.ReissueRequest {
	holder := c.Query().Text("holder_id")
	r := boxoffice.ReissueRequest{BookingID: c.Path("booking_id"), TicketIDs: nonEmptyTexts(c.Body(), "ticket_ids"), IdempotencyKey: c.IdempotencyKey()}
	r.EventIDs = readNights(c.Body())
	c.ActFor(holder)
	return r
}

func readAreaMove(o *request.Fields) engine.AreaMove {
	return engine.AreaMove{AreaID: o.Text("area_id"), ToAreaID: o.Text("to_area_id"), Quantity: int(o.Integer("quantity", 1, engine.MaxSeatsPerHold))}
}

// moved is the booking with its new seats or, while the difference is being paid, as it still is.
type moved struct {
	engine.Booking
	Payment *engine.HoldPayment `json:"payment,omitempty"`
}

func movedReply(b moved) Response {
	if b.Payment == nil {
		return renderBooking(http.StatusOK, "", b.Booking)
	}
	return Response{Status: http.StatusAccepted, Header: http.Header{"Retry-After": {"1"}}, Value: b}
}
