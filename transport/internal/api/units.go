package api

import (
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) unitRoutes() []Route {
	return []Route{
		dispatch.Define("POST", "/v1/bookings/{booking_id}/assign", access.Run, scope.Booking, readAssign, a.Engine.Assign, bookingReply),
		dispatch.Define("GET", "/v1/events/{event_id}/units", access.Read, scope.Event, readStaffID("event_id"), a.Engine.Spans().Units, dispatch.OK).Costly(),
	}
}

func readAssign(c *Request) engine.AssignRequest {
	holder := c.Query().Text("holder_id")
	body := c.Body()
	r := engine.AssignRequest{BookingID: c.Path("booking_id"), Unassign: body.Flag("unassign", false), IdempotencyKey: c.IdempotencyKey()}
	if body.Has("units") {
		r.Units = body.Texts("units")
		if len(r.Units) == 0 {
			body.Refuse("units", "must not be empty; omit it for any free units, or send unassign")
		}
	}
	if body.Has("exclude") {
		r.Exclude = body.Texts("exclude")
	}
	c.ActFor(holder)
	return r
}
