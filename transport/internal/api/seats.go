package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
)

const packedType = "application/vnd.usher.seats"

const SeatsPath = "/v1/events/{event_id}/seats"

func (a *API) seatRoutes() []Route { return []Route{a.cached(SeatsPath, a.wantSeats)} }

type seatsRequest struct {
	eventID    string
	through    string // the last event of a span, or ""
	section    string // "" for all
	minVersion uint64 // wait until the seats have this version; 0 does not wait
	packed     bool
	negotiated bool // only Accept says whether the response is packed
	versions   bool // also send the version of each seat and area
	level      engine.Consistency
}

// wantSeats lets shared caches keep a seat map for a second at the default consistency, unless only Accept chooses its format. A
// CDN that ignores Vary could then give JSON to a page that expects bytes.
func (a *API) wantSeats(c *Request) *response.Wanted {
	req := readSeatsRequest(c)
	if req.through != "" {
		return a.wantSpanSeats(c, &req)
	}
	want := req.wanted("event " + req.eventID)
	want.Now = func(ctx context.Context) (response.State, error) { return a.seatsState(ctx, &req) }
	want.Read = func(ctx context.Context) ([]byte, response.State, error) { return a.readSeats(ctx, &req) }
	return want
}

// wanted leaves Now and Read to the caller. subject names the map in the cache.
func (req *seatsRequest) wanted(subject string) *response.Wanted {
	want := &response.Wanted{
		Type: response.TypeJSON,
		Vary: []string{"Accept", "Accept-Encoding"},

		Caching: "public, max-age=1, stale-while-revalidate=5",
		Codings: jsonCodings,
		Long:    !req.packed,        // JSON can take megabytes
		Once:    req.minVersion > 0, // an equal request is unlikely
	}
	if req.packed {
		want.Type = packedType
		want.Codings = []string{response.Gzip}
	}
	if req.level != engine.Stale || req.negotiated {
		want.Caching = response.Unshared
	}
	form, section := req.form()
	want.Name = "seats " + want.Caching + " " + form + " " + subject + section
	want.Head = func(h http.Header, state response.State) {
		stale := ""
		if state.Stale > 0 {
			stale = ".stale" // also for the packed map: a cache keeps the Usher-Stale header with the body
		}
		version := response.Itoa(state.Version)
		h.Set("ETag", `"`+state.Name+"."+version+"."+form+stale+section+`"`)
		h.Set("Usher-Epoch", state.Name)
		h.Set("Usher-Version", version)
		if state.Areas != "" {
			h.Set("Usher-Areas", state.Areas)
		}
	}
	return want
}

func readSeatsRequest(c *Request) seatsRequest {
	q := c.Query()
	req := seatsRequest{
		eventID:    c.Path("event_id"),
		through:    q.Text("through"),
		section:    q.Text("section"),
		minVersion: q.Integer("min_version", 0, request.MaxExact),
		versions:   q.Integer("versions", 1, 1) == 1,
	}
	format := readSeatsFormat(q)
	c.Consistency()
	req.level = engine.ConsistencyFrom(c.Context())
	acceptsPacked := c.Accepted(response.TypeJSON, packedType) == packedType
	req.packed = format == "packed"
	if format == "" {
		req.packed = acceptsPacked
		req.negotiated = req.section == "" && !req.versions // only JSON has a section or versions, so these leave no choice
	}
	if req.packed && req.section != "" {
		q.Refuse("section", "the packed map always has all seats; request JSON instead")
	}
	if req.packed && req.versions {
		q.Refuse("versions", "the packed map has none; request JSON instead")
	}
	return req
}

func readSeatsFormat(q *request.Query) string {
	format := q.Text("format")
	if format != "" && format != "packed" && format != "json" {
		q.Refuse("format", "must be one of json, packed")
	}
	return format
}

// form returns what tells this response from others in the ETag and in the cache.
func (req *seatsRequest) form() (form, section string) {
	if req.section != "" {
		section = fmt.Sprintf(".%x", req.section) // in hex, because it may contain characters that an ETag may not
	}
	switch {
	case req.packed:
		return "packed", section
	case req.versions:
		return "versions", section
	}
	return "json", section
}

func (a *API) seatsState(ctx context.Context, req *seatsRequest) (response.State, error) {
	if req.level == engine.Stale && req.minVersion == 0 {
		return a.eventState(ctx, req.eventID, req.level)
	}
	within, cancel := context.WithTimeout(ctx, a.VersionWait)
	defer cancel()
	state, err := a.eventState(within, req.eventID, req.level)
	if err != nil || state.Version >= req.minVersion {
		return state, err
	}

	m, err := a.Backend.SeatMap(within, req.eventID, req.minVersion)
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		return state, &problem.Problem{Kind: problem.NotReached, Detail: fmt.Sprintf("version %d has not been reached within %v; the event is at %d",
			req.minVersion, a.VersionWait, state.Version), Cause: err}
	}
	if err != nil {
		return state, err
	}
	return a.withStale(ctx, req.eventID, response.State{Name: m.Epoch, Version: m.Version})
}

func (a *API) readSeats(ctx context.Context, req *seatsRequest) ([]byte, response.State, error) {
	read := a.Backend.SeatMap
	if req.versions {
		read = a.Backend.SeatVersions
	}
	m, err := read(ctx, req.eventID, 0)
	if err != nil {
		return nil, response.State{}, err
	}
	state, err := a.withStale(ctx, req.eventID, response.State{Name: m.Epoch, Version: m.Version})
	if err != nil {
		return nil, state, err
	}
	m.Stale = state.Stale
	return a.renderSeats(req, m, state)
}

func (a *API) renderSeats(req *seatsRequest, m *engine.SeatMap, state response.State) (body []byte, _ response.State, _ error) {
	if req.packed {
		return m.Packed, state, nil
	}
	from := uint32(0)
	to := uint32(m.Seats)
	isWhole := req.section == "" // only the whole map lists the standing areas
	if !isWhole {
		var found bool
		from, to, found = m.Chart.SectionRange(req.section)
		if !found {
			return nil, state, &problem.Problem{Kind: problem.UnknownSection, Detail: fmt.Sprintf("the event's chart has no section %q", req.section)}
		}
	}
	body, state.Cuts = a.texts.Render(m, from, to, isWhole)
	return body, state, nil
}
