package api

import (
	"context"
	"fmt"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) spanRoutes() []Route {
	const path = "/v1/events/{event_id}/series/availability"
	return []Route{
		dispatch.Define("GET", path, access.See, scope.None, readSpan, a.Engine.Spans().Availability, dispatch.OK).Costly().Then(shareWithVisitors),
	}
}

func readSpan(c *Request) engine.SpanQuery {
	c.Consistency()
	return engine.SpanQuery{EventID: c.Path("event_id"), Through: c.Query().Text("through")}
}

func (a *API) wantSpanSeats(c *Request, req *seatsRequest) *response.Wanted {
	switch q := c.Query(); {
	case req.versions:
		q.Refuse("versions", "cannot be combined with through: a seat has a version on each event")
	case req.minVersion > 0:
		q.Refuse("min_version", "cannot be combined with through: use consistency to read a write")
	}
	want := a.wantNightsSeats(req, fmt.Sprintf("span %q %q", req.eventID, req.through), func(ctx context.Context, versionOnly bool) (*engine.SeatMap, error) {
		return a.Engine.Spans().Seats(ctx, engine.SpanSeatsQuery{EventID: req.eventID, Through: req.through, VersionOnly: versionOnly})
	})

	// There are more possible spans than the cache can keep, so many requests need rendering.
	want.Long = true
	return want
}
