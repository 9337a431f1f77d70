package live

import (
	"context"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/scope"
)

// subscribeTicket subscribes to a queue ticket. The caller holds c.following.
func (c *conn) subscribeTicket(req clientFrame) error {
	if err := c.checkSubscriptionLimit(req); err != nil {
		return err
	}
	ctx := c.withAskTimeout(c.ctx)
	if err := c.server.callers.May(c.ctx, access.Buy); err != nil {
		return err
	}
	ctx, err := c.withNamedHolder(ctx)
	if err != nil {
		return err
	}
	line, number, err := c.server.backend.Line(ctx, req.ticket)
	if err != nil {
		return err
	}

	// Read the stamp before the status, so that a change in between is sent. If the stamp cannot be read, the status is at worst
	// sent twice.
	var stamp uint64
	_ = line.View(func(view serving.LineView) { stamp = view.Stamp(number) })
	status, err := line.Place(engine.WithConsistency(ctx, engine.Local), number)
	var foreign bool
	if err == nil {
		foreign, err = c.server.checkTicketScope(ctx, line, number, &status)
	}
	if err == nil {
		err = c.allow(ctx, req, status.EventID)
	}
	if err != nil {
		releaseTicket(line, number)
		return err
	}

	c.unsubscribe(req.key())
	s := &ticketSub{
		sub:     c.newSub(req),
		hub:     c.server.attachRoom(line),
		ticket:  req.ticket,
		number:  number,
		foreign: foreign,
		index:   notInHub,
		stamp:   stamp,
		first:   commonFactsOf(status),
	}
	s.noteSent(status)
	c.add(req.key(), s)
	c.watchIfTokenless()

	// Respond before the hub learns of the subscription, so that later changes follow the response.
	c.send(queueFrame(&s.id, s.shown(status), noMilestone))

	if !ended(status.State) {
		s.hub.post(roomOp{sub: s})
	}
	return nil
}

// withNamedHolder makes the caller act for the holder that the websocket's opening request has named, if any.
func (c *conn) withNamedHolder(ctx context.Context) (context.Context, error) {
	caller := engine.CallerFrom(ctx)
	holder, err := dispatch.SocketHolder(caller.Holder, c.opened, "")
	if err != nil || holder == caller.Holder {
		return ctx, err
	}
	caller.Holder = holder
	return engine.WithCaller(ctx, caller), nil
}

// checkTicketScope returns an error unless the caller may follow a ticket. foreign says that it is another holder's.
func (l *Server) checkTicketScope(ctx context.Context, line serving.Line[engine.Place], number uint32, status *engine.Place) (foreign bool, err error) {
	if !scope.Of(ctx).Reaches(status.EventID) {
		return false, engine.ErrUnknownTicket
	}
	if mirror, ok := line.(mirroredLine); ok {
		foreign = mirror.IsForeign(number)
	} else {
		foreign, err = scope.IsForeignTicket(ctx, l.backend, status.Ticket, engine.CallerFrom(ctx).Holder)
	}
	if foreign {
		err = scope.MayWatch(ctx, l.backend, status)
	}
	return foreign, err
}

// attachRoom is attach for a waiting room's line. ticketSub.detach gives the reference back.
func (l *Server) attachRoom(line serving.Line[engine.Place]) *roomHub {
	l.mu.Lock()
	defer l.mu.Unlock()
	h := l.rooms[line]
	if h == nil {
		h = newRoomHub(l, line)
		l.rooms[line] = h
		l.metrics.rooms.Inc()
		l.running.Go(h.run)
	}
	h.refs++
	return h
}

func (s *ticketSub) detach() {
	h := s.hub
	h.post(roomOp{sub: s, leave: true})
	releaseTicket(h.line, s.number)

	h.server.mu.Lock()
	defer h.server.mu.Unlock()
	h.refs--
	if h.refs == 0 {
		h.stop()
		h.server.forgetRoom(h)
	}
}

// forgetRoom requires l.mu.
func (l *Server) forgetRoom(h *roomHub) {
	if l.rooms[h.line] == h {
		delete(l.rooms, h.line)
		l.metrics.rooms.Dec()
	}
}

// mirroredLine is a gateway's serving.Line. It holds only the followed tickets, and numbers them itself: each call of
// Backend.Line returns a new number, which must be released.
type mirroredLine interface {
	Release(number uint32)
	// Number translates the mirror's number of a ticket to its number on the nodes.
	Number(number uint32) uint32
	// IsForeign reports whether the caller of Backend.Line has acted for somebody other than the ticket's holder.
	IsForeign(number uint32) bool
	// Ahead reports whether the mirror's copy of this ticket may be newer than its copies of the other tickets.
	Ahead(number uint32) bool
	// Admissions receives a value when followed tickets have been admitted. The mirror has already polled for that, and
	// waiting for the hub's own poll would double the delay.
	Admissions() <-chan struct{}
}

func releaseTicket(line serving.Line[engine.Place], number uint32) {
	if mirror, ok := line.(mirroredLine); ok {
		mirror.Release(number)
	}
}

// peekTicket returns a queue ticket's status and number, without following it.
func (l *Server) peekTicket(ctx context.Context, ticket string) (engine.Place, uint32, error) {
	line, number, err := l.backend.Line(ctx, ticket)
	if err != nil {
		return engine.Place{}, 0, err
	}
	status, err := line.Place(engine.WithConsistency(ctx, engine.Local), number)
	if mirror, ok := line.(mirroredLine); ok {
		defer mirror.Release(number)
		return status, mirror.Number(number), err
	}
	return status, number, err
}
