package live

import (
	"context"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/scope"
)

// mirroredLine is a waiting room (backend.Line) on a gateway, which has only the tickets that somebody follows.
type mirroredLine interface {
	// Release undoes the call of Line that returned n.
	Release(n uint32)
	// Number returns the number of the ticket on the nodes. n itself differs with each call of Line.
	Number(n uint32) uint32
	// Ahead reports whether the place of ticket n may be newer than those of the others.
	Ahead(n uint32) bool
	// Admissions has a value when followed tickets have been admitted. The mirror has polled for that, and the hub's own interval
	// would double the delay.
	Admissions() <-chan struct{}
}

func releaseTicket(line backend.Line, n uint32) {
	if m, ok := line.(mirroredLine); ok {
		m.Release(n)
	}
}

// peekTicket returns the place of a queue ticket and its number in its waiting room, without following it.
func (l *Server) peekTicket(ctx context.Context, ticket string) (engine.Place, uint32, error) {
	line, n, err := l.backend.Line(ctx, ticket)
	if err != nil {
		return engine.Place{}, 0, err
	}
	p, err := line.Place(engine.WithConsistency(ctx, engine.Local), n)
	if m, ok := line.(mirroredLine); ok {
		defer m.Release(n)
		return p, m.Number(n), err
	}
	return p, n, err
}

// subscribeTicket starts to follow a queue ticket, in place of an earlier subscription to it. The ticket is its
// holder's secret: anyone who has it gets its admission token.
func (c *conn) subscribeTicket(req clientFrame) error {
	if err := c.checkSubscriptionLimit(req); err != nil {
		return err
	}
	ctx := c.withAskTimeout(c.ctx)
	if err := c.server.callers.May(c.ctx, access.Buy); err != nil {
		return err
	}
	line, n, err := c.server.backend.Line(ctx, req.ticket)
	if err != nil {
		return err
	}
	var stamp uint64                                                  // read before the place, so that a change in between is sent
	_ = line.View(func(v backend.LineView) { stamp = stampOf(v, n) }) // after an error, the place may be sent twice
	p, err := line.Place(engine.WithConsistency(ctx, engine.Local), n)
	if err == nil && !scope.Of(ctx).Reaches(p.EventID) {
		err = engine.ErrUnknownTicket
	}
	if err != nil {
		releaseTicket(line, n)
		return err
	}
	c.unsubscribe(req.key())
	f := &ticketFollow{hub: c.server.attachRoom(line), ticket: req.ticket, n: n, index: -1, stamp: stamp, first: commonFactsOf(p)}
	f.noteSent(p)
	s := &sub{conn: c, id: req.id, ticket: f}
	c.subs[req.key()] = s
	c.server.metrics.subscriptions.WithLabelValues(s.label()).Inc()
	c.noteFollowed()
	c.send(queueFrame(&s.id, p, "")) // before the hub sends later changes
	if !ended(p.State) {
		f.hub.post(roomOp{sub: s})
	}
	return nil
}

// attachRoom returns a waiting room's hub, starts it if necessary, and takes a reference to it, which detachRoom releases. Only a
// conn's reader may call attachRoom; see attach.
func (l *Server) attachRoom(line backend.Line) *roomHub {
	l.mu.Lock()
	defer l.mu.Unlock()
	h := l.rooms[line]
	if h == nil {
		h = newRoomHub(l, line)
		l.rooms[line] = h
		l.metrics.rooms.Inc()
		l.running.Go(func() {
			if !l.RunGuarded(h.run) {
				h.closeAll(reasonCrashed)
			}
		})
	}
	h.refs++
	return h
}

// detachRoom releases a follower's reference to its hub. The last one ends the hub.
func (l *Server) detachRoom(f *ticketFollow) {
	h := f.hub
	releaseTicket(h.line, f.n)
	l.mu.Lock()
	defer l.mu.Unlock()
	h.refs--
	if h.refs == 0 {
		h.stop()
		l.forgetRoom(h)
	}
}

// forgetRoom removes a hub from the map, so that a new one can be made. The caller holds mu.
func (l *Server) forgetRoom(h *roomHub) {
	if l.rooms[h.line] == h {
		delete(l.rooms, h.line)
		l.metrics.rooms.Dec()
	}
}
