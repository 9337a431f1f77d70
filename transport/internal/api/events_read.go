package api

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/response"
)

// This file serves the reads of one event and of a page of events. Both are cached: each want function decodes a request into a
// response.Wanted, whose Now returns the resource's current state, whose Read renders the body if the cache has none for that state,
// and whose Head sets the ETag and other headers.

// wantEvents reads a request for a page of events, by date.
func (a *API) wantEvents(c *Request) *response.Wanted {
	q := c.Query()
	c.Consistency()
	filter := engine.EventFilter{
		Series:  q.Text("series"),
		VenueID: q.Text("venue_id"),
		From:    q.Text("from"),
		To:      q.Text("to"),
		Status:  engine.EventStatus(q.Text("status")),
		Query:   q.TextOrEmpty("q"),

		Own:         q.Flag("own"),
		Unpublished: q.Flag("unpublished"),
		Descending:  q.Flag("descending"),

		ChartID:     q.Text("chart_id"),
		ChartSHA256: q.Text("chart_sha256"),
	}
	filter.After, filter.Limit = q.Page()
	level := engine.ConsistencyFrom(c.Context())
	want := eventsWanted(fmt.Sprintf("events %d %#v", level, filter), level)
	// The index of events does not cover names, statuses or charts, so filtering by them is costly.
	want.Costly = filter.Query != "" || filter.Status != "" || filter.Unpublished || filter.ChartID+filter.ChartSHA256 != "" || filter.Limit > cheapEvents
	want.Now = func(ctx context.Context) (response.State, error) {
		page, err := a.Backend.Events(engine.WithConsistency(ctx, level), filter)
		return pageState(&page, filter.Own), err
	}
	want.Read = func(ctx context.Context) ([]byte, response.State, error) {
		page, err := a.Backend.Events(ctx, filter)
		if err != nil {
			return nil, response.State{}, err
		}
		at := pageState(&page, filter.Own)
		items := make([]engine.Event, len(page.Items)) // never null in JSON
		for i, e := range page.Items {
			items[i] = response.Event(e)
		}
		page.Items = items
		body, err := response.Marshal(page)
		return body, at, err
	}
	want.Head = func(h http.Header, at response.State) { h.Set("ETag", `"`+at.Name+`"`) }
	return want
}

// cheapEvents is the longest page of events that does not count as a costly read; see dispatch.Route.Costly.
const cheapEvents = 100

// pageState returns the cache state of a page of events: a hash of everything that the page shows. own says that the events were
// selected by the caller's scope, which makes the page private.
func pageState(page *engine.EventPage, own bool) (at response.State) {
	at.Private = own
	d := sha256.New()
	for i := range page.Items {
		e := &page.Items[i]
		fmt.Fprintf(d, "%s %s %d %t\n", e.EventID, settingsTag(e), e.Version, e.Stale)
		at.Private = at.Private || e.Audience != ""
	}
	fmt.Fprint(d, page.Next)
	if page.Incomplete {
		fmt.Fprint(d, " incomplete")
	}
	at.Name = hex.EncodeToString(d.Sum(nil)[:16])
	return at
}

// stateOf returns the state by which an event's response is cached.
func stateOf(e *engine.Event) response.State {
	return response.State{Name: settingsTag(e), Version: e.Version, Private: e.Audience != "", Uniform: e.Uniform}
}

// settingsTag returns the piece of an event's ETag that covers everything except its seats. The event's other fields follow from the
// fields that are used here.
func settingsTag(e *engine.Event) string {
	name := e.Epoch
	if e.SettingsVersion > 1 {
		name += "." + response.Itoa(uint64(e.SettingsVersion))
	}
	if e.Status != engine.EventOpen && e.Status != "" {
		name += "." + string(e.Status)
	}
	if e.HasVouchers { // adding vouchers is no change of the settings
		name += ".v"
	}
	if e.ResaleClosed { // the cancellation of a booking whose seats are all listed changes it, but no seat
		name += ".r"
	}
	if r := e.Refunds; r != nil {
		name += fmt.Sprintf(".%d.%d.%d.%d.%d", r.Total, r.Done, r.Failed, r.Owed, r.WithShop)
	}
	if len(e.TicketTypeStates) > 0 { // they also change with time, and with exchanges that keep their seats
		states, _ := json.Marshal(e.TicketTypeStates) // sorts them, and cannot fail
		name += fmt.Sprintf(".%.8x", sha256.Sum256(states))
	}
	if e.Audience != "" { // the cache has one response for all callers, and gives it only to those for whom the name is the same
		name += fmt.Sprintf(".%.16x", sha256.Sum256([]byte(e.Audience)))
	}
	return name
}

// eventsWanted returns what requests for events and for lists of them have in common.
func eventsWanted(name string, level engine.Consistency) *response.Wanted {
	caching := response.Revalidated
	if level != engine.Stale { // a CDN may give one response to all requests that arrive while it revalidates
		caching = response.Unshared
	}
	return &response.Wanted{
		Name:    name,
		Type:    response.TypeJSON,
		Vary:    []string{"Accept-Encoding"},
		Caching: caching,
		Codings: jsonCodings,
	}
}

// wantEvent reads a request for one event.
func (a *API) wantEvent(c *Request) *response.Wanted {
	eventID := dispatch.ReadID("event_id")(c)
	level := engine.ConsistencyFrom(c.Context())
	want := eventsWanted(fmt.Sprint("event ", level, " ", eventID), level)
	want.Now = func(ctx context.Context) (response.State, error) {
		if level != engine.Stale {
			ctx = engine.WithConsistency(ctx, level)
		}
		e, err := a.Backend.Event(ctx, eventID)
		if err != nil {
			return response.State{}, err
		}
		return a.withStale(ctx, eventID, stateOf(&e))
	}
	want.Read = func(ctx context.Context) ([]byte, response.State, error) {
		e, err := a.Backend.Event(ctx, eventID)
		if err != nil {
			return nil, response.State{}, err
		}
		at, err := a.withStale(ctx, eventID, stateOf(&e))
		if err != nil {
			return nil, at, err
		}
		e.Stale = at.Stale > 0
		body, err := response.Marshal(response.Event(e))
		return body, at, err
	}
	want.Head = func(h http.Header, at response.State) {
		stale := ""
		if at.Stale > 0 {
			stale = ".stale"
		}
		h.Set("ETag", `"`+at.Name+"."+response.Itoa(at.Version)+".event"+stale+`"`)
		if level == engine.Stale && at.Uniform && !at.Private {
			shareBriefly(h)
		}
	}
	return want
}

// cdnCaching is the header of RFC 9213, in its canonical form.
const cdnCaching = "Cdn-Cache-Control"

// shareBriefly lets shared caches keep a response for a second, for callers without credentials. Cloudflare raises max-age to four
// hours by default, but passes Cache-Control on as it is if it has a header of its own:
// https://developers.cloudflare.com/cache/concepts/cdn-cache-control/
func shareBriefly(h http.Header) {
	h.Set("Cache-Control", "max-age=0, s-maxage=1") // with "public", gateways would give their copies to staff
	h.Set(cdnCaching, "max-age=1")
	h.Set("Vary", "Accept-Encoding, Authorization, Usher-Session") // nginx 1.22 reads only one line
}

// currentForKnownCallers undoes shareBriefly for a caller with credentials, whose next read must show its writes.
func currentForKnownCallers(c *Request, res Response) (Response, error) {
	i := c.Caller.Identity
	if known := c.Caller.Name != "" || i != nil && i.Role != access.Nobody; known && res.Header[cdnCaching] != nil {
		res.Header = res.Header.Clone()
		res.Header.Set("Cache-Control", response.Revalidated)
		res.Header.Del(cdnCaching)
	}
	return res, nil
}

func readVenueFilter(c *Request) (f engine.VenueFilter) {
	c.Consistency()
	f.After, f.Limit = c.Query().Page()
	return f
}
