package api

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/backend"
)

func (a *API) eventRoutes() []Route {
	routes := []Route{
		define("POST", "/v1/events", readSpec, a.createEvent, eventCreated).needs(access.Make),
		a.keep("/v1/events", a.wantEvents),
		a.keep("/v1/events/{event_id}", a.wantEvent),
	}
	if own, ok := backend.As[eventChanger](a.engine.Engine, a.limits.Core); ok {
		e := reachableChanger{own, a.engine}
		routes = append(routes, define("PATCH", "/v1/events/{event_id}", readChange, e.ChangeEvent, changedEvent).needs(access.Make))
	}
	return slices.Concat(routes, a.cancelRoutes(), a.voucherRoutes())
}

// newEvent is the answer to a created event: the event, and warnings to read before its sale begins.
type newEvent struct {
	engine.Event
	Warnings []chart.Problem `json:"warnings"` // never null
}

func (a *API) createEvent(ctx context.Context, spec engine.EventSpec) (newEvent, error) {
	e, err := a.engine.CreateEvent(ctx, spec)
	return newEvent{answer.Event(e), answer.NeverNull(e.Warnings)}, err
}

func eventCreated(e newEvent) Reply { return created("/v1/events/"+url.PathEscape(e.EventID), e) }

// wantEvents reads a request for a page of events, by date.
func (a *API) wantEvents(r *http.Request) (*answer.Wanted, error) {
	c := newCall(nil, r)
	q := c.Query()
	c.Consistency()
	filter := engine.EventFilter{
		Series:  q.Text("series"),
		VenueID: q.Text("venue_id"),
		From:    q.Text("from"),
		To:      q.Text("to"),
		Status:  engine.EventStatus(q.Text("status")),
		Query:   q.TextOrEmpty("q"),
		Limit:   int(q.Integer("limit", 1, 1000)),
		After:   q.TextOrEmpty("after"),
	}
	if err := c.done(); err != nil {
		return nil, err
	}
	level := engine.ConsistencyFrom(c.ctx)
	want := eventsWanted(fmt.Sprintf("events %d %#v", level, filter))
	want.Now = func(ctx context.Context) (answer.State, error) {
		page, err := a.engine.Events(engine.WithConsistency(ctx, level), filter)
		return answer.State{Name: nameOf(&page)}, err
	}
	want.Read = func(ctx context.Context) ([]byte, answer.State, error) {
		page, err := a.engine.Events(ctx, filter)
		if err != nil {
			return nil, answer.State{}, err
		}
		at := answer.State{Name: nameOf(&page)}
		items := make([]engine.Event, len(page.Items)) // never null in JSON
		for i, e := range page.Items {
			items[i] = answer.Event(e)
		}
		page.Items = items
		body, err := answer.Marshal(page)
		return body, at, err
	}
	want.Head = func(h http.Header, at answer.State) { h.Set("ETag", `"`+at.Name+`"`) }
	return want, nil
}

// nameOf returns a name for what a page of events shows.
func nameOf(page *engine.EventPage) string {
	d := sha256.New()
	for i := range page.Items {
		e := &page.Items[i]
		fmt.Fprintf(d, "%s %s %d %t\n", e.EventID, settledName(e), e.Version, e.Stale)
	}
	fmt.Fprint(d, page.Next)
	return hex.EncodeToString(d.Sum(nil)[:16])
}

// settledName returns a name for what an event's answer shows besides its seats. Everything else follows from these fields.
func settledName(e *engine.Event) string {
	name := e.Epoch
	if e.SettingsVersion > 1 {
		name += "." + answer.Itoa(uint64(e.SettingsVersion))
	}
	if e.Status != engine.EventOpen && e.Status != "" {
		name += "." + string(e.Status)
	}
	if r := e.Refunds; r != nil {
		name += fmt.Sprintf(".%d.%d.%d", r.Total, r.Done, r.Failed)
	}
	return name
}

// eventsWanted returns what requests for events and for lists of them have in common.
func eventsWanted(name string) *answer.Wanted {
	return &answer.Wanted{
		Name:    name,
		Type:    answer.TypeJSON,
		Vary:    []string{"Accept-Encoding"},
		Caching: "no-cache",
		Codings: asJSON,
	}
}

// readEventID reads a request that contains only an event id and a consistency level.
func readEventID(c *Call) string {
	c.Consistency()
	return c.Path("event_id")
}

// wantEvent reads a request for one event.
func (a *API) wantEvent(r *http.Request) (*answer.Wanted, error) {
	c := newCall(nil, r)
	eventID := readEventID(c)
	if err := c.done(); err != nil {
		return nil, err
	}
	level := engine.ConsistencyFrom(c.ctx)
	want := eventsWanted(fmt.Sprint("event ", level, " ", eventID))
	want.Now = func(ctx context.Context) (answer.State, error) {
		if level != engine.Stale {
			ctx = engine.WithConsistency(ctx, level)
		}
		e, err := a.engine.Event(ctx, eventID)
		if err != nil {
			return answer.State{}, err
		}
		return a.withStale(ctx, eventID, answer.State{Name: settledName(&e), Version: e.Version})
	}
	want.Read = func(ctx context.Context) ([]byte, answer.State, error) {
		e, err := a.engine.Event(ctx, eventID)
		if err != nil {
			return nil, answer.State{}, err
		}
		at, err := a.withStale(ctx, eventID, answer.State{Name: settledName(&e), Version: e.Version})
		if err != nil {
			return nil, at, err
		}
		e.Stale = at.Stale > 0
		body, err := answer.Marshal(answer.Event(e))
		return body, at, err
	}
	want.Head = func(h http.Header, at answer.State) {
		stale := ""
		if at.Stale > 0 {
			stale = ".stale"
		}
		h.Set("ETag", `"`+at.Name+"."+answer.Itoa(at.Version)+".event"+stale+`"`)
	}
	return want, nil
}
