package api

import (
	"cmp"
	"context"
	"math"
	"net/http"
	"net/url"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/preview"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) eventRoutes() []Route {
	remove := dispatch.WithoutResult(a.Engine.DeleteEvent)
	return []Route{
		dispatch.Define("GET", "/v1/venues", access.Read, scope.None, readVenueFilter, a.Backend.Office.Venues, dispatch.OK).Costly(),
		a.cached("/v1/events", a.wantEvents),
		a.cached("/v1/events/{event_id}", a.wantEvent).Then(currentForKnownCallers),
		dispatch.Define("POST", "/v1/events", access.Make, specInScope, readSpec, a.Engine.CreateEvent, eventCreated).Costly(),
		dispatch.Define("PATCH", "/v1/events/{event_id}", access.Make, scope.Event, readChange, a.Engine.ChangeEvent, eventChanged),
		dispatch.Define("POST", "/v1/events/{event_id}/chart", access.Make, scope.Event, readChartChange, a.changeChart, dispatch.AsIs).Costly(),
		dispatch.Define("POST", "/v1/events/{event_id}/cancel", access.Make, scope.Event, readCancellation, a.cancelEvent, dispatch.AsIs),
		dispatch.Define("DELETE", "/v1/events/{event_id}", access.Make, scope.Event, readEventDeletion, remove, dispatch.NoContent).Costly(),
	}
}

func readSpec(c *Request) engine.EventSpec {
	spec := request.EventSpec(c.BodyOf(request.MaxList))
	if spec.Limits != nil && spec.Limits.IsEmpty() {
		c.Body().Refuse("limits.per_holder", "is missing, and so are per_product, min_per_claim, max_per_claim, max_hold_seconds and network_percent: one of them is required")
	}
	spec.WithoutWaitingRoom = c.Body().Flag("without_waiting_room", false)
	spec.AllowGuessable = c.Body().Flag("allow_guessable", false)
	spec.IdempotencyKey = c.IdempotencyKey()
	return spec
}

func specInScope(c *Request, spec engine.EventSpec) error {
	return scope.CheckVenues(c.Caller.Identity, cmp.Or(spec.StockID, spec.VenueID))
}

func readEventDeletion(c *Request) engine.EventDeletion {
	return engine.EventDeletion{EventID: c.Path("event_id"), IdempotencyKey: c.IdempotencyKey()}
}

type warnedEvent struct {
	engine.Event
	Warnings []chart.Problem `json:"warnings"` // never null
}

func withWarnings(e engine.Event) warnedEvent {
	return warnedEvent{response.Event(e), response.NeverNull(e.Warnings)}
}

func eventCreated(e engine.Event) Response {
	return dispatch.Created("/v1/events/"+url.PathEscape(e.EventID), withWarnings(e))
}

// readChange reads a JSON merge patch (RFC 7396), with if_version beside the settings.
func readChange(c *Request) engine.EventChange {
	body := c.BodyOf(request.MaxList)
	r := engine.EventChange{EventID: c.Path("event_id"), IdempotencyKey: c.IdempotencyKey()}
	r.IfVersion = uint32(body.OptionalInteger("if_version", 1, math.MaxUint32))
	r.Override = readOverride(c, body.Flag("override", false))
	patch := request.EventPatch(body)
	apply := patchChange(patch, body)

	// The engine cannot compare a retry's Change with the original's, so it compares the patch's text.
	r.Fingerprint = string(patch.Text())
	r.Vouchers = patch.VoucherCodes()

	// The engine calls Change again if the settings change before the write, and not at all for a retry whose result is stored.
	matches := c.Precondition() // checks the header If-Match
	r.Change = func(spec *engine.EventSpec) error {
		if err := matches(); err != nil {
			return err
		}
		return apply(spec)
	}
	return r
}

// patchChange reads allow_guessable, which is not a setting, and so is no part of the patch.
func patchChange(patch request.EventDocument, body *request.Fields) func(*engine.EventSpec) error {
	allowGuessable := body.Flag("allow_guessable", false)
	return func(spec *engine.EventSpec) error {
		err := patch.Apply(spec)
		spec.AllowGuessable = allowGuessable
		return err
	}
}

func eventChanged(e engine.Event) Response { return dispatch.OK(response.Event(e)) }

type dryRunnable[T any] struct {
	request T
	dryRun  bool
}

func readDryRun(c *Request, body *request.Fields) bool {
	dryRun := body.Flag("dry_run", false)
	if dryRun {
		c.SkipAudit()
		c.Costly()
	}
	return dryRun
}

type previewedEvent struct {
	engine.Event
	DryRun       bool                  `json:"dry_run"`
	Cancellation *preview.Cancellation `json:"cancellation,omitempty"`
	ChartMove    *preview.ChartChange  `json:"chart_move,omitempty"`
	Warnings     []chart.Problem       `json:"warnings,omitzero"`
}

func (a *API) previewed(ctx context.Context, eventID string, p previewedEvent) (Response, error) {
	event, err := a.Backend.Event(ctx, eventID)
	p.Event = response.Event(event)
	p.DryRun = true
	return dispatch.OK(p), err
}

func readChartChange(c *Request) dryRunnable[engine.ChartChange] {
	body := c.Body()
	r := engine.ChartChange{
		EventID: c.Path("event_id"), ChartID: body.Text("chart_id"), ChartSHA256: body.OptionalText("chart_sha256"),
		IfVersion: uint32(body.OptionalInteger("if_version", 1, math.MaxUint32)), IdempotencyKey: c.IdempotencyKey(),
	}
	r.Override = readOverride(c, body.Flag("override", false))

	renames := func(field string) map[string]string {
		if !body.Has(field) {
			return nil
		}
		object := body.Object(field)
		renamed := make(map[string]string)
		for _, was := range object.Names() {
			renamed[was] = object.Text(was)
		}
		_ = object.Done() // the whole body's Done returns this error too
		return renamed
	}
	r.Renamed, r.RenamedCategories = renames("renamed"), renames("renamed_categories")
	if body.Has("prices") {
		r.Prices = request.Prices(body.Object("prices"))
	}
	return dryRunnable[engine.ChartChange]{r, readDryRun(c, body)}
}

func (a *API) changeChart(ctx context.Context, r dryRunnable[engine.ChartChange]) (Response, error) {
	if !r.dryRun {
		event, err := a.Engine.ChangeChart(ctx, r.request)
		return dispatch.OK(withWarnings(event)), err
	}
	move, err := a.Engine.PreviewChartChange(ctx, r.request)
	if err != nil {
		return Response{}, err
	}
	return a.previewed(ctx, r.request.EventID, previewedEvent{ChartMove: &move, Warnings: response.NeverNull(move.Warnings)})
}

func readCancellation(c *Request) dryRunnable[engine.EventCancellation] {
	r := engine.EventCancellation{EventID: c.Path("event_id")}
	body := c.Body()
	dryRun := readDryRun(c, body)
	r.Reason = body.Text("reason")
	r.KeepBookings = !body.Flag("refund", true)
	c.IdempotencyKey() // any is accepted, because a retry changes nothing
	c.Because(r.Reason)
	return dryRunnable[engine.EventCancellation]{r, dryRun}
}

// cancelEvent responds with 202, because the refunds are still in flight.
func (a *API) cancelEvent(ctx context.Context, r dryRunnable[engine.EventCancellation]) (Response, error) {
	if !r.dryRun {
		event, err := a.Engine.CancelEvent(ctx, r.request)
		return Response{Status: http.StatusAccepted, Value: response.Event(event)}, err
	}

	effects := preview.Cancellation{Refunds: []preview.Refunds{}}
	if !r.request.KeepBookings {
		var err error
		effects, err = a.Engine.PreviewCancellation(ctx, r.request.EventID)
		if err != nil {
			return Response{}, err
		}
	}
	return a.previewed(ctx, r.request.EventID, previewedEvent{Cancellation: &effects})
}

func readVenueFilter(c *Request) (f boxoffice.VenueFilter) {
	c.Consistency()
	f.After, f.Limit = c.Query().Page()
	return f
}
