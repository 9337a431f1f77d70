package live

import (
	"context"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/scope"
)

// The subscribers of one waiting room's queue (a serving.Line) share
// a roomHub, the goroutine that polls that queue. Each subscription holds a reference to the hub: the first reference starts
// it, and releasing the last one stops it. Server.mu guards the map of hubs and their reference counts.
//
// Backend.Line finds a ticket's queue and the ticket's number in it, and Line.Place reads a ticket's status.

// subscribeTicket starts a subscription to a queue ticket, and replaces an earlier one. The ticket is its holder's secret:
// anyone who knows it gets its admission token. The connection's reader calls it, and holds c.following.
func (c *conn) subscribeTicket(req clientFrame) error {
	if err := c.checkSubscriptionLimit(req); err != nil {
		return err
	}
	ctx := c.withAskTimeout(c.ctx)
	if err := c.server.callers.May(c.ctx, access.Buy); err != nil {
		return err
	}
	line, number, err := c.server.backend.Line(ctx, req.ticket)
	if err != nil {
		return err
	}

	// A ticket's stamp is a number that changes with its details, such as its request for seats. The hub compares stamps to find
	// such changes. Read the stamp before the status, so that a change in between is sent. If it cannot be read, the worst result is
	// that the status is sent twice.
	var stamp uint64
	_ = line.View(func(view serving.LineView) { stamp = view.Stamp(number) })
	status, err := line.Place(engine.WithConsistency(ctx, engine.Local), number)
	if err == nil && !scope.Of(ctx).Reaches(status.EventID) {
		err = engine.ErrUnknownTicket
	}
	if err == nil {
		err = c.allow(ctx, req, status.EventID)
	}
	if err != nil {
		releaseTicket(line, number)
		return err
	}

	// Replace the earlier subscription. Some details, such as a pause, are the same for all tickets. ticketSub.first records them as this
	// response shows them, so that the hub can tell whether they have changed since.
	c.unsubscribe(req.key())
	s := &ticketSub{
		sub:    c.newSub(req),
		hub:    c.server.attachRoom(line),
		ticket: req.ticket,
		number: number,
		index:  notInHub,
		stamp:  stamp,
		first:  commonFactsOf(status),
	}
	s.noteSent(status)
	c.add(req.key(), s)
	// A trusted client without a token can lose its access, and the subscription must then end.
	c.watchIfTokenless()

	// Respond before the hub learns of the subscription, so that later changes follow the response.
	c.send(queueFrame(&s.id, status, noMilestone))

	// A ticket that has ended cannot change any more, so the hub need not follow it.
	if !ended(status.State) {
		s.hub.post(roomOp{sub: s})
	}
	return nil
}

// attachRoom returns a queue's hub with a new reference, which ticketSub.detach gives back. It starts the hub if necessary.
// Only a connection's reader may call it: Server.running counts the reader, so the hub can safely be added to that WaitGroup.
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

// detach removes the subscription from its hub, and gives back its reference. The last reference stops the hub.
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

// forgetRoom removes a hub from the map, so that the next subscriber starts a new hub. The caller holds l.mu.
func (l *Server) forgetRoom(h *roomHub) {
	if l.rooms[h.line] == h {
		delete(l.rooms, h.line)
		l.metrics.rooms.Dec()
	}
}

// mirroredLine is a serving.Line[engine.Place] on a gateway, a server that only mirrors a node. It holds only the tickets that somebody
// follows, and numbers them itself: each call of Backend.Line returns a new number, which must be released.
type mirroredLine interface {
	// Release stops mirroring the ticket with this number.
	Release(number uint32)
	// Number translates the mirror's number of a ticket to its number on the nodes.
	Number(number uint32) uint32
	// Ahead reports whether the mirror's copy of this ticket may be newer than its copies of the other tickets.
	Ahead(number uint32) bool
	// Admissions receives a value when followed tickets have been admitted. The mirror has already polled for that, and
	// waiting for the hub's own poll would double the delay.
	Admissions() <-chan struct{}
}

// releaseTicket gives back a ticket number that Backend.Line returned. It does nothing on a node.
func releaseTicket(line serving.Line[engine.Place], number uint32) {
	if mirror, ok := line.(mirroredLine); ok {
		mirror.Release(number)
	}
}

// peekTicket returns a queue ticket's status, and its number in its waiting room, without following the ticket.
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
