package api

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/backend"
)

// eventCanceller is an engine whose events can be cancelled.
type eventCanceller interface {
	CancelEvent(ctx context.Context, r engine.EventCancellation) (engine.Event, error)
}

// reachableCanceller cancels only events within the caller's reach.
type reachableCanceller struct {
	eventCanceller
	reach withinReach
}

func (e reachableCanceller) CancelEvent(ctx context.Context, r engine.EventCancellation) (engine.Event, error) {
	if err := e.reach.event(ctx, r.EventID); err != nil {
		return engine.Event{}, err
	}
	return e.eventCanceller.CancelEvent(ctx, r)
}

func (a *API) cancelRoutes() []Route {
	own, ok := backend.As[eventCanceller](a.engine.Engine, a.limits.Core)
	if !ok {
		return nil
	}
	e := reachableCanceller{own, a.engine}
	return []Route{define("POST", "/v1/events/{event_id}/cancel", readCancellation, e.CancelEvent, cancelledEvent).needs(access.Make)}
}

func readCancellation(c *Call) engine.EventCancellation {
	r := engine.EventCancellation{EventID: c.Path("event_id")}
	body := c.Body()
	r.Reason = body.Text("reason")
	r.KeepBookings = !body.Flag("refund", true)
	c.IdempotencyKey() // any is accepted, because repeating the call changes nothing
	c.Because(r.Reason)
	return r
}

// cancelledEvent is 202, because the refunds are still under way.
func cancelledEvent(e engine.Event) Reply {
	return Reply{Status: http.StatusAccepted, Body: answer.Event(e)}
}
