package forward

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/url"
	"strconv"
	"sync"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/gateway/lines"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/gateway/mirror"
	"github.com/usherhq/usher/transport/internal/gateway/upstream"
)

// Mirrors is everything that a gateway keeps of its upstream.
type Mirrors struct {
	Upstream *upstream.Upstream
	Lines    *lines.Mirror

	seats   *mirror.Mirror
	cache   *cache
	closing sync.Once
}

// NewMirrors returns empty mirrors, which fill as they are read.
func NewMirrors(u *upstream.Upstream, cacheBytes int, log *slog.Logger) *Mirrors {
	c := newCache(u, cacheBytes)
	return &Mirrors{Upstream: u, Lines: lines.New(drawSource{source{u}, c}, log), seats: mirror.New(source{u}, &u.Writes, log), cache: c}
}

// Close closes the mirrors and their upstream. It does nothing if m is nil.
func (m *Mirrors) Close() {
	if m != nil {
		m.closing.Do(func() {
			m.seats.Close()
			m.Lines.Close()
			m.Upstream.Close()
		})
	}
}

// Backend returns what hubs, the route for seats, the page and probes use in place of an engine.
func (m *Mirrors) Backend() *backend.Backend {
	e := &mirrored{Mirror: m.seats, all: m}
	return &backend.Backend{Engine: e, Streams: e, Published: m.seats.Published, Settings: m.seats.Settings, Voting: m.Upstream.Ready}
}

// mirrored is the part of an engine that a gateway has.
type mirrored struct {
	*mirror.Mirror
	forwarded
	all *Mirrors
}

// forwarded has the remaining methods, which are nil: only routes call them, and a gateway's routes go upstream.
type forwarded struct{ backend.Engine }

func (e *mirrored) Line(ctx context.Context, ticket string) (backend.Line, uint32, error) {
	return e.all.Lines.Line(ctx, ticket)
}

func (e *mirrored) Ready() error               { return e.all.Upstream.Ready() }
func (*mirrored) Done() <-chan struct{}        { return nil }
func (*mirrored) Err() error                   { return nil }
func (*mirrored) Status() []engine.GroupStatus { return nil }

// Event returns an event as visitors see it.
func (e *mirrored) Event(ctx context.Context, eventID string) (ev engine.Event, _ error) {
	err := e.read(ctx, "/v1/events/"+url.PathEscape(eventID), &ev)
	return ev, err
}

// Events returns events as visitors see them. It knows only the filters that the page needs, From and Limit.
func (e *mirrored) Events(ctx context.Context, f engine.EventFilter) (page engine.EventPage, _ error) {
	query := url.Values{"limit": {strconv.Itoa(f.Limit)}}
	if f.From != "" {
		query.Set("from", f.From)
	}
	err := e.read(ctx, "/v1/events?"+query.Encode(), &page)
	return page, err
}

func (e *mirrored) read(ctx context.Context, target string, into any) error {
	ctx, cancel := context.WithTimeout(ctx, 2*staleWait) // the page can do without
	defer cancel()
	switch c, err := e.all.cache.get(ctx, cacheKey{target: target}); {
	case err != nil:
		return err
	case !c.shareable:
		return engine.ErrUnknownEvent
	default:
		return json.Unmarshal(c.Body, into)
	}
}

// source is the upstream, as the mirrors use it.
type source struct{ u *upstream.Upstream }

func (s source) Seats(ctx context.Context, r mirror.SeatsRequest) (mirror.SeatsResponse, error) {
	return upstream.Ask(ctx, s.u, link.Seats, r)
}

func (s source) Chart(ctx context.Context, r mirror.ChartRequest) (mirror.ChartResponse, error) {
	return upstream.Ask(ctx, s.u, link.Chart, r)
}

func (s source) Heat(ctx context.Context, r mirror.HeatRequest) (mirror.HeatResponse, error) {
	return upstream.Ask(ctx, s.u, link.Heat, r)
}

func (s source) Places(ctx context.Context, r lines.PlacesRequest) (lines.PlacesResponse, error) {
	return upstream.Ask(ctx, s.u, link.Places, r)
}

func (s source) Progress(ctx context.Context, r lines.ProgressRequest) (lines.ProgressResponse, error) {
	return upstream.Ask(ctx, s.u, link.Progress, r)
}
