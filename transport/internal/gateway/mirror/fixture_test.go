package mirror

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"reflect"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/transport/internal/backend"
)

const (
	tick = 50 * time.Millisecond
	show = "hall:2099-01-01"
)

var (
	bg    = context.Background()
	asHub = engine.WithConsistency(bg, engine.Local)
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func errOf[T any](_ T, err error) error { return err }

func wantErr(t testing.TB, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Fatalf("got error %v, want %v", got, want)
	}
}

func equal[T any](t testing.TB, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("%s: got %+v, want %+v", what, got, want)
	}
}

// advance advances the bubble's clock, and lets all goroutines finish their work.
func advance(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// node is an engine with the event show.
type node struct {
	*engine.Engine
	t testing.TB
	b *backend.Backend
}

func newNode(t testing.TB) *node {
	e := enginetest.Open(t, enginetest.WithConfig(engine.Config{Groups: 1}))
	n := &node{e, t, backend.Of(e)}
	n.putChart("hall", 301)
	n.create("hall")
	return n
}

func (n *node) putChart(id string, seats int) {
	_, _, err := n.PutChart(bg, id, enginetest.Chart(enginetest.Layout{Seats: seats, PerSection: 100, Areas: []chart.Area{
		{AreaID: "pit", Name: "Pit", Category: "seated", Capacity: 500}, {AreaID: "lawn", Name: "Lawn", Category: "seated", Capacity: 500},
	}}))
	wantErr(n.t, err, nil)
}

func (n *node) create(venue string) string {
	prices := map[string]engine.Money{"seated": {Amount: 100, Currency: "EUR"}}
	return must(n.CreateEvent(bg, engine.EventSpec{VenueID: venue, EventDate: "2099-01-01", ChartID: "hall", Prices: prices})).EventID
}

func (n *node) hold(seats ...string) {
	must(n.Hold(bg, engine.HoldRequest{EventID: show, HolderID: "ann", SeatIDs: seats, TTL: time.Hour}))
}

func (n *node) setUnpublished(to bool) {
	must(n.ChangeEvent(bg, engine.EventChange{EventID: show, Change: func(s *engine.EventSpec) error { s.Unpublished = to; return nil }}))
}

func (n *node) moveTo(chartID string, seats int) {
	n.putChart(chartID, seats)
	must(n.ChangeChart(bg, engine.ChartChange{EventID: show, ChartID: chartID}))
}

// checkCopy checks that a gateway has the node's seat map.
func (n *node) checkCopy(g *gateway) {
	n.t.Helper()
	got, want := must(g.SeatMap(bg, show, 0)), must(n.SeatMap(bg, show, 0))
	equal(n.t, "chart", got.Chart.Chart().Encode(), want.Chart.Chart().Encode())
	got.Chart = want.Chart
	equal(n.t, "seat map", got, want)
}

// gateway is a mirror with its link. A call of any backend method that the mirror lacks panics.
type gateway struct {
	*Seats
	missing
	link   eventLink
	writes writeCount
	b      *backend.Backend
}

type missing struct{ backend.Reader }

func newGateway(t testing.TB, upstream *backend.Backend) *gateway {
	g := new(gateway)
	g.link.connect(upstream)
	g.Seats = NewSeats(&g.link, &g.writes, slog.New(slog.DiscardHandler))
	g.b = &backend.Backend{Reader: g, Settings: g.Settings}
	t.Cleanup(func() {
		g.Close()
		g.link.connect(nil)
	})
	return g
}

func (g *gateway) has(id string) bool {
	_, ok := g.events.Load(id)
	return ok
}

// writeCount makes every caller read all writes.
type writeCount struct{ atomic.Uint64 }

func (w *writeCount) Count() uint64             { return w.Load() }
func (w *writeCount) Of(context.Context) uint64 { return w.Load() }

// eventLink carries a SeatSource's calls as JSON.
type eventLink struct {
	seats, charts, heats atomic.Int64 // calls
	latency              atomic.Int64 // of responses, as a time.Duration

	mu  sync.Mutex
	src *BackendSource
}

// connect moves the link to another upstream; nil begins an outage.
func (l *eventLink) connect(b *backend.Backend) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.src != nil {
		l.src.Close()
	}
	l.src = nil
	if b != nil {
		l.src = NewSeatSource(b, tick)
	}
}

func (l *eventLink) source() *BackendSource {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.src
}

func viaJSON[T any](v T) T {
	out := new(T)
	return *must(out, json.Unmarshal(must(json.Marshal(v)), out))
}

func carry[Req, Res any](ctx context.Context, l *eventLink, req Req, method func(*BackendSource, context.Context, Req) (Res, error)) (none Res, _ error) {
	src := l.source()
	if src == nil {
		return none, engine.ErrNoQuorum
	}
	res, err := method(src, ctx, viaJSON(req))
	if !sleep(ctx, time.Duration(l.latency.Load())) {
		return none, ctx.Err()
	}
	if l.source() != src {
		return none, engine.ErrNoQuorum
	}
	return viaJSON(res), err
}

func (l *eventLink) Seats(ctx context.Context, req SeatsRequest) (SeatsResponse, error) {
	l.seats.Add(1)
	return carry(ctx, l, req, (*BackendSource).Seats)
}

func (l *eventLink) Chart(ctx context.Context, req ChartRequest) (ChartResponse, error) {
	l.charts.Add(1)
	return carry(ctx, l, req, (*BackendSource).Chart)
}

func (l *eventLink) Heat(ctx context.Context, req HeatRequest) (HeatResponse, error) {
	l.heats.Add(1)
	return carry(ctx, l, req, (*BackendSource).Heat)
}

// inBubble runs a test with a node and its gateway. It fails if a goroutine is left.
func inBubble(t *testing.T, test func(t *testing.T, n *node, g *gateway)) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t)
		test(t, n, newGateway(t, n.b))
	})
}
