package api

import (
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) resaleRoutes() []Route {
	const path = "/v1/bookings/{booking_id}/resale"
	return []Route{
		dispatch.Define("POST", path, access.Buy, scope.Booking, readGiveBack, a.Engine.GiveBack, dispatch.OK).ForOrderLinks(),
		dispatch.Define("GET", path, access.ReadOwn, scope.Booking, readBookingID, a.Engine.Resale, dispatch.OK).ForOrderLinks(),
		dispatch.Define("DELETE", path, access.Buy, scope.Booking, readTakeBack, a.Engine.TakeBack, dispatch.OK).ForOrderLinks(),
	}
}

func readGiveBack(c *Request) engine.ResaleRequest {
	r, _ := readSelection(c)
	return r
}

// readTakeBack reads at most one ticket from the query. If it names none, all are withdrawn.
func readTakeBack(c *Request) engine.ResaleRequest {
	q := c.Query()
	r := engine.ResaleRequest{BookingID: c.Path("booking_id")}
	if night := q.Text("event_id"); night != "" {
		r.EventIDs = []string{night}
	}
	if seat := q.Text("seat_id"); seat != "" {
		r.SeatIDs = []string{seat}
	}
	if area := q.Text("area_id"); area != "" {
		r.Areas = []engine.AreaRequest{{AreaID: area, Quantity: 1}}
	}
	if id := q.Text("ticket_id"); id != "" {
		r.TicketIDs = []string{id}
	}
	r.Override = readOverride(c, q.Flag("override"))
	c.ActFor(q.Text("holder_id"))
	r.IdempotencyKey = c.IdempotencyKey()
	return r
}
