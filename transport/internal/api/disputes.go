package api

import (
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) disputeRoutes() []Route {
	return []Route{
		dispatch.Define("POST", "/v1/bookings/{booking_id}/disputes", access.Run, scope.Booking, readDispute, a.Backend.Office.RecordDispute, bookingReply),
		dispatch.Define("GET", "/v1/disputes", access.Run, disputesInScope, readDisputeQuery, a.Backend.Office.Disputes, dispatch.OK).Costly(),
	}
}

func readDispute(c *Request) ledger.DisputeRequest {
	body := c.Body()
	r := ledger.DisputeRequest{
		BookingID: c.Path("booking_id"), IdempotencyKey: c.IdempotencyKey(), DisputeID: body.Text("dispute_id"),
		Status:    request.Choice(body, "status", payment.DisputeOpen, payment.DisputeWon, payment.DisputeLost),
		PaymentID: body.OptionalText("payment_id"), Reason: body.OptionalText("reason"),
	}
	r.Amount = optionalMoney(body, "amount")
	return r
}

func readDisputeQuery(c *Request) ledger.DisputeQuery {
	q := c.Query()
	query := ledger.DisputeQuery{EventID: q.Text("event_id"), Status: payment.DisputeStatus(q.Text("status")), Scope: c.Caller.Identity}
	query.After, query.Limit = q.Page()
	c.Consistency()
	return query
}

func disputesInScope(c *Request, q ledger.DisputeQuery) error {
	return scope.CheckFilter(c.Caller.Identity, q.EventID)
}
