package api

import (
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/scope"
)

// This file defines the routes for disputes, also called chargebacks: a buyer has contested a payment with their bank.

func (a *API) disputeRoutes() []Route {
	return []Route{
		dispatch.Define("POST", "/v1/bookings/{booking_id}/disputes", access.Run, scope.Booking, readDispute, a.Backend.Office.RecordDispute, bookingReply),
		dispatch.Define("GET", "/v1/disputes", access.Run, disputesInScope, readDisputeQuery, a.Backend.Office.Disputes, dispatch.OK).Costly(),
	}
}

// readDispute decodes what staff record about a dispute of a booking's payment: that it is open, won or lost.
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

// readDisputeQuery decodes a request for a page of the disputes that the caller may see.
func readDisputeQuery(c *Request) ledger.DisputeQuery {
	q := c.Query()
	query := ledger.DisputeQuery{EventID: q.Text("event_id"), Status: payment.DisputeStatus(q.Text("status")), Scope: c.Caller.Identity}
	query.After, query.Limit = q.Page()
	c.Consistency()
	return query
}

// disputesInScope checks that the caller may see the event by which the list is filtered, if there is such a filter.
func disputesInScope(c *Request, q ledger.DisputeQuery) error {
	return scope.CheckFilter(c.Caller.Identity, q.EventID)
}
