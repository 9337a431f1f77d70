package mirror

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/backend"
)

const onePoll = time.Second / pollsPerSecond

func resultViaJSON[T any](v T, err error) (T, error) { return viaJSON(v), err }

func sourceOf(e *engine.Engine) RoomSource {
	return NewRoomSource(backend.Of(e), anyTicket)
}

// roomLink carries calls to an upstream that can be replaced, and counts them.
type roomLink struct {
	upstream                  atomic.Pointer[RoomSource]
	delay                     atomic.Int64 // of the responses with positions, ns
	polls, batches, positions atomic.Int64
}

func (l *roomLink) use(s RoomSource) { l.upstream.Store(&s) }

func (l *roomLink) Positions(ctx context.Context, req PositionsRequest) (PositionsResponse, error) {
	l.batches.Add(1)
	l.positions.Add(int64(len(req.Tickets)))
	defer time.Sleep(time.Duration(l.delay.Load()))
	return resultViaJSON((*l.upstream.Load()).Positions(ctx, req))
}

func (l *roomLink) Progress(ctx context.Context, req ProgressRequest) (ProgressResponse, error) {
	l.polls.Add(1)
	return resultViaJSON((*l.upstream.Load()).Progress(ctx, req))
}

// stuck is an upstream that always gives the same responses.
type stuck struct {
	positions PositionsResponse
	progress  ProgressResponse
	err       error
}

func (s stuck) Positions(context.Context, PositionsRequest) (PositionsResponse, error) {
	return s.positions, s.err
}

func (s stuck) Progress(context.Context, ProgressRequest) (ProgressResponse, error) {
	return s.progress, s.err
}

// roomWorld is an engine whose waiting room admits one holder at a time, and a mirror of it.
type roomWorld struct {
	*testing.T
	roomLink
	engine *engine.Engine
	event  string
	mirror *Rooms
	joined int
}

func withRoom(s *engine.EventSpec) {
	s.WaitingRoom = &engine.WaitingRoom{MaxActive: 1, NewPerMinute: 10_000_000, Tiers: map[string]string{"gold": "3:1"}}
}

func newRoomWorld(t *testing.T, e *engine.Engine, change ...func(*engine.EventSpec)) *roomWorld {
	w := &roomWorld{T: t, engine: e, event: enginetest.Hall(t, e, append(change, withRoom)...)}
	w.use(sourceOf(e))
	w.mirrorOf(&w.roomLink)
	return w
}

func (w *roomWorld) mirrorOf(src RoomSource) {
	w.mirror = NewRooms(src, slog.New(slog.DiscardHandler))
	w.Cleanup(w.mirror.Close)
}

func withRoomWorld(t *testing.T, test func(*roomWorld), change ...func(*engine.EventSpec)) {
	synctest.Test(t, func(t *testing.T) { test(newRoomWorld(t, enginetest.Open(t), change...)) })
}

func (w *roomWorld) join(n int, r engine.JoinRequest) (tickets []string) {
	joins := make([]engine.JoinRequest, n)
	for i := range joins {
		w.joined++
		r.HolderID = fmt.Sprint("h", w.joined)
		joins[i] = r
	}
	for _, joined := range must(w.engine.JoinMany(w.Context(), w.event, joins)) {
		tickets = append(tickets, joined.Ticket)
	}
	return tickets
}

func (w *roomWorld) queueUp(n int) []string { return w.join(n, engine.JoinRequest{}) }

func (w *roomWorld) set(c engine.RoomChange) { must(w.engine.Rooms().SetRoom(w.Context(), w.event, c)) }

type subscription struct {
	*room
	n      uint32
	ticket string
}

func (s subscription) position() engine.Place { return must(s.Place(context.Background(), s.n)) }

// follow subscribes to all tickets at once.
func (w *roomWorld) follow(tickets ...string) []subscription {
	subs := make([]subscription, len(tickets))
	var all sync.WaitGroup
	for i, ticket := range tickets {
		all.Go(func() {
			line, n, err := w.mirror.Line(w.Context(), ticket)
			subs[i] = subscription{must(line, err).(*room), n, ticket}
		})
	}
	all.Wait()
	return subs
}

// same checks that the mirror has the engine's places, apart from what depends on the moment.
func (w *roomWorld) same(subs ...subscription) {
	w.Helper()
	text := func(p engine.Place) string {
		p.ServerTime = (time.Time{})
		p.RatePerMinute = 0
		if p.ETA != nil {
			p.ETA = &engine.Span{}
		}
		if p.State != engine.QueueLobby && p.State != engine.QueueWaiting { // the hub tells only those who queue of a pause
			p.Paused = false
			p.PausedReason = ""
		}
		return string(must(json.Marshal(p)))
	}
	for _, s := range subs {
		want := must(w.engine.QueuePlace(w.Context(), s.ticket))
		if got := text(s.position()); got != text(want) {
			w.Fatalf("the mirror has\n%s\nthe engine\n%s", got, text(want))
		}
		must(0, s.View(func(v serving.LineView) {
			if state, position := v.At(s.n); engine.QueueState(state) != want.State || want.Position != nil && position != *want.Position {
				w.Errorf("the view has %s at %d, the engine %s", state, position, text(want))
			}
		}))
	}
}

func anyTicket(context.Context, string) error { return nil }
