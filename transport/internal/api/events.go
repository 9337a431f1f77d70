package api

import (
	"math"
	"net/http"
	"net/url"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/api/parts"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/bodies"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) eventRoutes() []Route {
	e := a.Engine
	change := backend.Method(e, "ChangeEvent", e.Core.ChangeEvent)
	changeChart := backend.Method(e, "ChangeChart", e.Core.ChangeChart)
	cancel := backend.Method(e, "CancelEvent", e.Core.CancelEvent)
	remove := parts.WithoutResult(backend.Method(e, "DeleteEvent", e.Core.DeleteEvent))
	return []Route{
		a.cached("/v1/events", a.wantEvents),
		a.cached("/v1/events/{event_id}", a.wantEvent),
		dispatch.Define("POST", "/v1/events", access.Make, specInScope, readSpec, e.CreateEvent, eventCreated).Costly(),
		dispatch.Define("PATCH", "/v1/events/{event_id}", access.Make, scope.Event, readChange, change, eventChanged),
		dispatch.Define("POST", "/v1/events/{event_id}/chart", access.Make, scope.Event, readChartChange, changeChart, chartChanged).Costly(),
		dispatch.Define("POST", "/v1/events/{event_id}/cancel", access.Make, scope.Event, readCancellation, cancel, eventCancelled),
		dispatch.Define("DELETE", "/v1/events/{event_id}", access.Make, scope.Event, readEventDeletion, remove, parts.NoContent),
	}
}

// readSpec reads the description of a new event.
func readSpec(c *Request) engine.EventSpec {
	spec := bodies.EventSpec(c.BodyOf(request.MaxList))
	if spec.Limits != nil && *spec.Limits == (engine.Limits{}) {
		c.Body().Refuse("limits.per_holder", "is missing, and so are min_per_claim, max_per_claim and max_hold_seconds: one of them is required")
	}
	spec.IdempotencyKey = c.IdempotencyKey()
	return spec
}

func specInScope(c *Request, spec engine.EventSpec) error {
	return scope.CheckVenues(c.Caller.Identity, spec.VenueID)
}

func readEventDeletion(c *Request) engine.EventDeletion {
	return engine.EventDeletion{EventID: c.Path("event_id"), IdempotencyKey: c.IdempotencyKey()}
}

// warnedEvent is an event with the warnings to read before its sale begins.
type warnedEvent struct {
	engine.Event
	Warnings []chart.Problem `json:"warnings"` // never null
}

func withWarnings(e engine.Event) warnedEvent {
	return warnedEvent{answer.Event(e), answer.NeverNull(e.Warnings)}
}

func eventCreated(e engine.Event) Response {
	return parts.Created("/v1/events/"+url.PathEscape(e.EventID), withWarnings(e))
}

// readChange reads a change of an event's settings: a JSON merge patch (RFC 7396) with if_version beside the settings.
func readChange(c *Request) engine.EventChange {
	body := c.BodyOf(request.MaxList)
	r := engine.EventChange{EventID: c.Path("event_id"), IdempotencyKey: c.IdempotencyKey()}
	r.IfVersion = uint32(body.OptionalInteger("if_version", 1, math.MaxUint32))
	patch := bodies.EventPatch(body)
	r.Fingerprint, r.Vouchers = string(patch.Text()), patch.VoucherCodes()
	// The engine calls Change again if the settings change meanwhile, and not at all for a retry that has its result.
	matches := c.Precondition()
	r.Change = func(spec *engine.EventSpec) error {
		if err := matches(); err != nil {
			return err
		}
		return patch.Apply(spec)
	}
	return r
}

func eventChanged(e engine.Event) Response { return parts.OK(answer.Event(e)) }

// readChartChange reads which chart an event moves to.
func readChartChange(c *Request) engine.ChartChange {
	body := c.Body()
	r := engine.ChartChange{
		EventID: c.Path("event_id"), ChartID: body.Text("chart_id"),
		IfVersion: uint32(body.OptionalInteger("if_version", 1, math.MaxUint32)), IdempotencyKey: c.IdempotencyKey(),
	}
	if body.Has("renamed") {
		renamed := body.Object("renamed")
		r.Renamed = make(map[string]string)
		for _, id := range renamed.Names() {
			r.Renamed[id] = renamed.Text(id)
		}
		_ = renamed.Done() // the whole body's Done returns this error too
	}
	if body.Has("prices") {
		r.Prices = bodies.Prices(body.Object("prices"))
	}
	return r
}

func chartChanged(e engine.Event) Response { return parts.OK(withWarnings(e)) }

func readCancellation(c *Request) engine.EventCancellation {
	r := engine.EventCancellation{EventID: c.Path("event_id")}
	body := c.Body()
	r.Reason = body.Text("reason")
	r.KeepBookings = !body.Flag("refund", true)
	c.IdempotencyKey() // any is accepted, because a retry changes nothing
	c.Because(r.Reason)
	return r
}

// eventCancelled responds with 202, because the refunds are still in flight.
func eventCancelled(e engine.Event) Response {
	return Response{Status: http.StatusAccepted, Value: answer.Event(e)}
}
