package upstream

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/url"
	"strconv"
	"sync"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/gateway/mirror"
)

// Mirrors is everything that a gateway keeps of its upstream.
type Mirrors struct {
	Upstream *Upstream
	Lines    *mirror.Rooms

	seats   *mirror.Seats
	cache   *cache
	closing sync.Once
}

func NewMirrors(u *Upstream, cacheBytes int, log *slog.Logger) *Mirrors {
	c := newCache(u, cacheBytes)
	return &Mirrors{Upstream: u, Lines: mirror.NewRooms(drawSource{mirrorSource{u}, c}, log), seats: mirror.NewSeats(mirrorSource{u}, &u.Writes, log), cache: c}
}

func (m *Mirrors) Close() {
	if m != nil {
		m.closing.Do(func() {
			m.seats.Close()
			m.Lines.Close()
			m.Upstream.Close()
		})
	}
}

// Backend presents the mirrors as a read-only engine, so that the same server code runs on nodes and gateways.
func (m *Mirrors) Backend() *backend.Backend {
	return &backend.Backend{
		Reader:   &mirrored{m.seats, m},
		Settings: m.seats.Settings,
	}
}

// mirrored is a gateway's [backend.Reader].
type mirrored struct {
	*mirror.Seats
	all *Mirrors
}

func (e *mirrored) Line(ctx context.Context, ticket string) (serving.Line[engine.Place], uint32, error) {
	return e.all.Lines.Line(ctx, ticket)
}

func (e *mirrored) Ready() error               { return e.all.Upstream.Ready() }
func (e *mirrored) Voting() error              { return e.Ready() }
func (*mirrored) Done() <-chan struct{}        { return nil }
func (*mirrored) Err() error                   { return nil }
func (*mirrored) Status() []engine.GroupStatus { return nil }
func (*mirrored) Warnings() []string           { return nil }
func (*mirrored) Seen() []engine.SeenNode      { return nil }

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

// read decodes a public GET through the cache. A response that cannot be cached counts as an unknown event.
func (e *mirrored) read(ctx context.Context, target string, into any) error {
	ctx, cancel := context.WithTimeout(ctx, 2*staleWait) // the buyers' page can be served without this data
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

type mirrorSource struct{ u *Upstream }

func (s mirrorSource) Seats(ctx context.Context, r mirror.SeatsRequest) (mirror.SeatsResponse, error) {
	return Ask(ctx, s.u, mirror.SeatsQuery, r)
}

func (s mirrorSource) Chart(ctx context.Context, r mirror.ChartRequest) (mirror.ChartResponse, error) {
	return Ask(ctx, s.u, mirror.ChartQuery, r)
}

func (s mirrorSource) Heat(ctx context.Context, r mirror.HeatRequest) (mirror.HeatResponse, error) {
	return Ask(ctx, s.u, mirror.HeatQuery, r)
}

func (s mirrorSource) Positions(ctx context.Context, r mirror.PositionsRequest) (mirror.PositionsResponse, error) {
	return Ask(ctx, s.u, mirror.PositionsQuery, r)
}

func (s mirrorSource) Progress(ctx context.Context, r mirror.ProgressRequest) (mirror.ProgressResponse, error) {
	return Ask(ctx, s.u, mirror.ProgressQuery, r)
}
