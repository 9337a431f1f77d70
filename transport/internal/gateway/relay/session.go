package relay

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/gateway/mirror"
	"github.com/usherhq/usher/transport/internal/problem"
)

// These bound the goroutines and the tunnels of one link. A gateway's own limits are lower.
const (
	maxInFlight = 32768
	maxTunnels  = 65536
)

var errFull = &problem.Problem{Kind: problem.Overloaded, Detail: fmt.Sprintf("this gateway already has %d such requests in flight", maxInFlight)}

type session struct {
	*Server
	Callers Callers
	conn    *link.Conn
	ctx     context.Context // ends with the link
	queries map[string]query
	working dispatch.Workers // all goroutines of the link
	leaving atomic.Bool      // the gateway has been told that this server is stopping
	batched atomic.Int32

	mu      sync.Mutex
	cancels map[uint64]context.CancelFunc // by record ID: for the requests that have a goroutine, and for tunnels
	tunnels map[uint64]*tunnel
}

func (s *Server) serve(conn *link.Conn, callers Callers, allowed func() error) error {
	ctx, cancel := context.WithCancel(context.Background())
	seats := mirror.NewSeatSource(s.Backend, s.Tick)
	l := &session{Server: s, Callers: callers, conn: conn, ctx: ctx, queries: s.queries(seats, callers), cancels: map[uint64]context.CancelFunc{}, tunnels: map[uint64]*tunnel{}}
	defer seats.Close()
	defer l.working.Wait()
	defer cancel()
	l.working.Go(l.drain)
	return conn.Run(func(records []link.Record) {
		if err := allowed(); err != nil { // heartbeats come here too
			s.Log.Warn("a gateway's key is no longer valid", "error", err)
			conn.Close()
			return
		}
		l.receive(records)
	}, l.linger)
}

// manyBatched is the number of unanswered calls in batches at which the link begins to collect responses for a millisecond before it
// sends them. Otherwise an idle core would send the responses to one batch a few at a time.
const manyBatched = 64

func (l *session) linger() time.Duration {
	if l.batched.Load() < manyBatched {
		return 0
	}
	return time.Millisecond
}

// drain tells the gateway when the Server stops. The gateway closes the link once its calls have their responses.
func (l *session) drain() {
	select {
	case <-l.ctx.Done():
		return
	case <-l.stopping.Done():
	}
	l.conn.Send(link.KindGoAway, 0, nil)
	l.leaving.Store(true)
	select {
	case <-l.ctx.Done():
	case <-time.After(l.Drain):
		l.conn.Close()
	}
}

// receive dispatches the records of one message, without blocking.
func (l *session) receive(records []link.Record) {
	var claims, positions []*exchange
	joins := map[string][]*exchange{} // by event, since one may first have to be loaded
	for _, r := range records {
		switch {
		case r.Kind == link.KindCancel:
			l.cancel(r.ID)
		case r.Kind == link.KindMore:
			l.feedTunnel(r)
		case l.leaving.Load():
			l.conn.Send(link.KindRefused, r.ID, nil)
		case r.Kind == link.KindQuery:
			l.answer(r)
		case r.Kind == link.KindIdentify:
			l.identify(r)
		case r.Kind == link.KindTunnel:
			l.openTunnel(r)
		case r.Kind == link.KindCall:
			switch x, err := l.newExchange(r); {
			case err != nil:
				l.fail(r.ID, err)
			case l.Batches == nil || l.batched.Load() >= maxInFlight:
				l.start(x.id, x.serve)
			case api.IsQuickClaim(x.Method, x.call.Target, x.Header, x.Text):
				claims = l.addTo(claims, x)
			case api.IsQuickJoin(&x.Request):
				id := x.Path("event_id")
				joins[id] = l.addTo(joins[id], x)
			case api.IsQuickPosition(&x.Request):
				positions = l.addTo(positions, x)
			default:
				l.start(x.id, x.serve)
			}
		}
	}

	// Submitting claims does not wait, so it is done here. The other batches get goroutines.
	if claims != nil {
		l.serveTogether(claims, (*batch).claim)
	}
	for _, calls := range joins {
		l.working.Go(func() { l.serveTogether(calls, (*batch).join) })
	}
	if positions != nil {
		l.working.Go(func() { l.serveTogether(positions, (*batch).readPositions) })
	}
}

func (l *session) addTo(calls []*exchange, x *exchange) []*exchange {
	l.batched.Add(1)
	return append(calls, x)
}

// start serves a request on a goroutine. serve must either respond or return an error.
func (l *session) start(id uint64, serve func(context.Context) error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	inFlight := len(l.cancels) - len(l.tunnels) // tunnels have their own limit
	if inFlight >= maxInFlight || l.cancels[id] != nil {
		l.fail(id, errFull)
		return
	}
	ctx, cancel := context.WithCancel(l.ctx)
	l.cancels[id] = cancel
	l.working.Go(func() {
		defer l.forget(id)
		defer cancel()
		defer func() {
			if v := recover(); v != nil {
				l.fail(id, problem.OfPanic(v))
			}
		}()
		if err := serve(ctx); err != nil {
			l.fail(id, err)
		}
	})
}

func (l *session) forget(id uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.cancels, id)
	delete(l.tunnels, id)
}

func (l *session) cancel(id uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if cancel := l.cancels[id]; cancel != nil {
		cancel()
	}
}

func (l *session) fail(id uint64, err error) {
	if p := problem.Of(err); p.Kind == problem.Internal {
		l.Log.Error("a gateway's request failed", "error", p.Cause)
	}
	l.conn.Send(link.KindError, id, link.EncodeError(err))
}
