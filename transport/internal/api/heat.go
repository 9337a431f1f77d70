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

const (
	heatFresh      = time.Second
	heatSeats      = 20
	maxHeatReports = 256
)

func (a *API) heatRoutes() []Route {
	return []Route{a.cached("/v1/events/{event_id}/heat", a.wantHeat)}
}

// wantHeat serves the report that all callers share. It sets no ETag, because other nodes have other counts at the same moment.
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
	byEvent map[string]*heatReport // only events that exist
	first   map[string]*heatReport // first reports in the making, kept apart so that unknown IDs cannot fill byEvent
}

// A heatReport is renewed by the first caller that needs it, while the others wait.
type heatReport struct {
	mu     sync.Mutex
	made   time.Time // zero: never
	report heat.Report
}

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

// keep moves a slot from h.first to h.byEvent if the event exists. A full h.byEvent is emptied, since the events in use are soon
// added again.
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
