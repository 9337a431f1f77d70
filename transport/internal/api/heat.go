package api

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/transport/internal/response"
)

// This file serves an event's heat report, which says which seats and sections buyers compete for most.
//
// There are two caches. heatReports keeps each event's latest report, and the response cache keeps its encoded forms. For the
// response cache, Now returns the time of the latest report as its version, and Read encodes that report.

const (
	// heatFresh is how long a report is used before a new one is made.
	heatFresh = time.Second
	// heatSeats is how many of the hottest seats a report names if the request has no ?seats=.
	heatSeats = 20
	// maxHeatReports bounds the reports in memory. Each has up to 200 seats and all sections.
	maxHeatReports = 256
)

func (a *API) heatRoutes() []Route {
	return []Route{a.cached("/v1/events/{event_id}/heat", a.wantHeat)}
}

// wantHeat reads a request for how contested an event's seats are. All callers share one report, which is made at most
// once a second. Caches may keep the response for a second. It has no ETag, because other nodes have other counts at
// the same moment.
func (a *API) wantHeat(c *Request) *response.Wanted {
	q := c.Query()
	given := q.Has("seats")
	seats := int(q.Integer("seats", 0, engine.MaxHeatSeats))
	if !given {
		seats = heatSeats
	}
	eventID := c.Path("event_id")
	return &response.Wanted{
		Name:    fmt.Sprint("heat ", seats, " ", eventID),
		Type:    response.TypeJSON,
		Vary:    []string{"Accept-Encoding"},
		Caching: "public, max-age=1",
		Codings: jsonCodings,
		Now: func(ctx context.Context) (response.State, error) {
			_, made, err := a.heat.get(ctx, a.Engine.Heat, eventID)
			return response.State{Version: uint64(made.UnixNano())}, err
		},
		Read: func(ctx context.Context) ([]byte, response.State, error) {
			report, made, err := a.heat.get(ctx, a.Engine.Heat, eventID)
			if err != nil {
				return nil, response.State{}, err
			}
			report.Seats = response.NeverNull(report.Seats[:min(seats, len(report.Seats))])
			body, err := response.Marshal(report)
			return body, response.State{Version: uint64(made.UnixNano())}, err
		},
		Head: func(http.Header, response.State) {},
	}
}

// heatReports caches the latest report of each event. A cached report lists as many seats as any request may ask for.
type heatReports struct {
	mu      sync.Mutex
	byEvent map[string]*heatReport // by event ID, only for events that exist; at most maxHeatReports
	first   map[string]*heatReport // events whose first report is being made; kept apart, so that unknown IDs cannot fill byEvent
}

// heatReport is the latest report of one event. The first caller that needs a newer one makes it while the others wait.
type heatReport struct {
	mu     sync.Mutex
	made   time.Time // zero: never
	report heat.Report
}

// heatReader is [engine.Engine.Heat].
type heatReader func(ctx context.Context, eventID string, seats int) (heat.Report, error)

// get returns a report that is at most heatFresh old, and when it was made. Callers share the report and must not
// change it.
func (h *heatReports) get(ctx context.Context, read heatReader, eventID string) (heat.Report, time.Time, error) {
	slot := h.slot(eventID)
	slot.mu.Lock()
	defer slot.mu.Unlock()
	if slot.made.IsZero() || time.Since(slot.made) >= heatFresh {
		report, err := read(ctx, eventID, engine.MaxHeatSeats)
		h.keep(eventID, slot, err == nil)
		if err != nil {
			return heat.Report{}, time.Time{}, err
		}
		slot.report = report
		slot.made = time.Now()
	}
	return slot.report, slot.made, nil
}

// slot returns the entry that all callers for an event share, whether there is such an event or not.
func (h *heatReports) slot(eventID string) *heatReport {
	h.mu.Lock()
	defer h.mu.Unlock()
	if slot := h.byEvent[eventID]; slot != nil {
		return slot
	}
	slot := h.first[eventID]
	if slot == nil {
		if h.first == nil {
			h.first = map[string]*heatReport{}
		}
		slot = &heatReport{}
		h.first[eventID] = slot
	}
	return slot
}

// keep is called after an attempt to make a report. It removes the slot from h.first, and adds it to h.byEvent if the event
// exists. If h.byEvent is full, keep empties it first; the events that are in use are soon added again.
func (h *heatReports) keep(eventID string, slot *heatReport, exists bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.first[eventID] == slot {
		delete(h.first, eventID)
	}
	if !exists || h.byEvent[eventID] != nil {
		return
	}
	if len(h.byEvent) >= maxHeatReports || h.byEvent == nil {
		h.byEvent = map[string]*heatReport{}
	}
	h.byEvent[eventID] = slot
}
