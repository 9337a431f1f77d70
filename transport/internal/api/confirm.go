package api

import (
	"context"
	"net/http"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

func IsConfirmPath(target string) bool {
	return strings.HasPrefix(target, ClaimPath+"/") && strings.HasSuffix(target, "/confirm")
}

type confirmRequest struct {
	engine.ConfirmRequest
	with serving.Bookings[engine.BookRequest, engine.ConfirmRequest, engine.Booking] // nil if it is decided alone
}

func readConfirm(c *Request) confirmRequest {
	scope.IssuedHold(c)
	rejectBuyer(c)
	body := c.Body()
	c.IdempotencyKey() // checked, but not used: the hold identifies the call
	r := engine.ConfirmRequest{HoldID: c.Path("hold_id"), Reference: body.Text("reference"), Seller: body.OptionalText("seller")}
	r.FencingToken = uint64(body.OptionalInteger("fencing_token", 1, request.MaxExact))
	r.OrderDetails = readOrder(body)
	c.Uses(dispatch.ExternalPayment)
	return confirmRequest{r, c.Bookings}
}

func mayConfirm(c *Request, r confirmRequest) error { return holdOrItsBooking(c, r.HoldID) }

func (a *API) confirm(ctx context.Context, r confirmRequest) (engine.Booking, error) {
	holdID := r.HoldID
	after := func(b engine.Booking, err error) (engine.Booking, error) {
		if err == nil {
			a.Limiter.Booked(holdID) // the hold no longer counts against its buyer's limit
		}
		return b, err
	}
	if r.with == nil {
		return after(a.Engine.Confirm(ctx, r.ConfirmRequest))
	}
	decided, finish := r.with.BeginConfirm(ctx, r.ConfirmRequest)
	return dispatch.Suspend(decided, func() (engine.Booking, error) { return after(finish()) })
}

func confirmReply(b engine.Booking) Response {
	return renderBooking(http.StatusCreated, BookingPath+"/"+b.BookingID, response.Booking(b))
}
