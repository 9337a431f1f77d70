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
	want.Costly = needsScan(&filter) || filter.Limit > cheapEvents
	want.Now = func(ctx context.Context) (response.State, error) {
		page, err := a.Backend.Events(engine.WithConsistency(ctx, level), filter)
		return pageState(&page, filter.Own), err
	}
	want.Read = func(ctx context.Context) ([]byte, response.State, error) {
		page, err := a.Backend.Events(ctx, filter)
		if err != nil {
			return nil, response.State{}, err
		}
		state := pageState(&page, filter.Own)
		page.Items = response.List(page.Items, response.Event)
		body, err := response.Marshal(page)
		return body, state, err
	}
	want.Head = func(h http.Header, state response.State) { h.Set("ETag", `"`+state.Name+`"`) }
	return want
}

// needsScan reports whether a filter selects by something that the index of events does not cover.
func needsScan(f *engine.EventFilter) bool {
	byName := f.Query != ""
	byStatus := f.Status != "" || f.Unpublished
	byChart := f.ChartID != "" || f.ChartSHA256 != ""
	return byName || byStatus || byChart
}

const cheapEvents = 100

// pageState hashes everything that a page shows. A page that was selected by the caller's scope (own) is private.
func pageState(page *engine.EventPage, own bool) (state response.State) {
	state.Private = own
	hash := sha256.New()
	for i := range page.Items {
		e := &page.Items[i]
		fmt.Fprintf(hash, "%s %s %d %t\n", e.EventID, settingsTag(e), e.Version, e.Stale)
		state.Private = state.Private || e.Audience != ""
	}
	fmt.Fprint(hash, page.Next)
	if page.Incomplete {
		fmt.Fprint(hash, " incomplete")
	}
	state.Name = hex.EncodeToString(hash.Sum(nil)[:16])
	return state
}

// stateOf returns the state by which an event's response is cached. The fuller view that staff and some buyers get is private.
func stateOf(e *engine.Event) response.State {
	return response.State{Name: settingsTag(e), Version: e.Version, Private: e.Audience != "", Uniform: e.Uniform}
}

// settingsTag covers everything in an event except its seats. The other fields follow from those used here.
func settingsTag(e *engine.Event) string {
	tag := e.Epoch // version numbers can repeat after a restore
	if e.SettingsVersion > 1 {
		tag += "." + response.Itoa(uint64(e.SettingsVersion))
	}
	if e.Status != engine.EventOpen {
		tag += "." + string(e.Status)
	}
	if e.HasVouchers { // adding vouchers does not advance SettingsVersion
		tag += ".v"
	}
	if e.ResaleClosed { // this can change without any seat changing: when a booking is cancelled whose seats are all for resale
		tag += ".r"
	}
	if w := e.WaitingRoom; w != nil { // new limits do not advance SettingsVersion
		tag += "." + response.Itoa(uint64(w.MaxActive)) + "." + response.Itoa(uint64(w.NewPerMinute))
	}
	if r := e.Refunds; r != nil {
		tag += fmt.Sprintf(".%d.%d.%d.%d.%d", r.Total, r.Done, r.Failed, r.Owed, r.WithShop)
	}
	if len(e.TicketTypeStates) > 0 { // these states also change with time, and with exchanges that keep their seats
		states, _ := json.Marshal(e.TicketTypeStates) // sorts them, and cannot fail
		tag += fmt.Sprintf(".%.8x", sha256.Sum256(states))
	}
	if e.Audience != "" { // the cache keeps one response, and gives it only to callers whose tag is the same
		tag += fmt.Sprintf(".%.16x", sha256.Sum256([]byte(e.Audience)))
	}
	return tag
}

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
		state, err := a.withStale(ctx, eventID, stateOf(&e))
		if err != nil {
			return nil, state, err
		}
		e.Stale = state.Stale > 0
		body, err := response.Marshal(response.Event(e))
		return body, state, err
	}
	want.Head = func(h http.Header, state response.State) {
		stale := ""
		if state.Stale > 0 {
			stale = ".stale"
		}
		h.Set("ETag", `"`+state.Name+"."+response.Itoa(state.Version)+".event"+stale+`"`)
		sameForAllCallers := state.Uniform && !state.Private
		if level == engine.Stale && sameForAllCallers {
			shareBriefly(h)
		}
	}
	return want
}

// cdnCaching is the header of RFC 9213, in its canonical form.
const cdnCaching = "Cdn-Cache-Control"

// shareBriefly lets shared caches keep a response for a second, for callers without credentials. Without cdnCaching, Cloudflare
// would raise the max-age in Cache-Control to four hours: https://developers.cloudflare.com/cache/concepts/cdn-cache-control/
func shareBriefly(h http.Header) {
	h.Set("Cache-Control", "max-age=0, s-maxage=1") // with "public", gateways would give their copies to staff
	h.Set(cdnCaching, "max-age=1")
	h.Set("Vary", "Accept-Encoding, Authorization, Usher-Session") // nginx 1.22 reads only one line
}

// currentForKnownCallers undoes shareBriefly for a caller with credentials, whose next read must show its writes.
func currentForKnownCallers(c *Request, res Response) (Response, error) {
	identity := c.Caller.Identity
	hasRole := identity != nil && identity.Role != access.Nobody
	hasCredentials := c.Caller.Name != "" || hasRole
	isShared := res.Header[cdnCaching] != nil
	if hasCredentials && isShared {
		res.Header = res.Header.Clone()
		res.Header.Set("Cache-Control", response.Revalidated)
		res.Header.Del(cdnCaching)
	}
	return res, nil
}
