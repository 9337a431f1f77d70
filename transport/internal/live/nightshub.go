package live

import (
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// This file is one tick of the hub of a combined seat map. Such a map shows which seats are free on all of several events, its
// nights: a span of consecutive events, or a package of chosen ones. The hub is the goroutine that serves the map's subscribers. The
// engine keeps no history of such a map, so the hub reads the whole map in each tick, and nightsMap finds the changes by comparing
// two reads.
//
// The map's versions are comparable only within one epoch. A gateway is a server that gets the map from a node, its upstream, as a
// visitor: a caller without credentials. The subscribers in h.newcomers wait for their first map, and h.turns holds those that have it.

// tickNights reads the map, and sends its changes. If the map is gone, it ends all subscriptions, and the last of them ends the hub.
func (h *hub) tickNights() error {
	// All combined maps of the server share a rate of reads, in which a large map counts several times.
	cost := min(slotsOf(h.nights.current.Seats), nightsReadsBurst)
	if err := h.server.nightsReads.WaitN(h.ctx, cost); err != nil {
		return err
	}
	h.handleOps()

	err := h.advanceNights()
	if err == nil {
		return nil
	}

	// The map is gone if a gateway has lost its upstream node, or after a refusal, which another read would only repeat. After any
	// other error, the hub tries again.
	upstreamLost := errors.Is(err, errUpstreamLost)
	mapIsGone := upstreamLost || isRefusal(err)
	if !mapIsGone {
		return err
	}

	// Later subscribers get a new hub, since the map may come back.
	h.server.mu.Lock()
	h.server.forget(h)
	h.server.mu.Unlock()
	for _, s := range slices.Concat(h.newcomers, h.turns.all()) {
		if upstreamLost {
			s.conn.closeAfterCalls(CloseRestart, reasonUpstream)
		} else {
			h.dropFromNights(s, err)
		}
	}
	return nil
}

// advanceNights reads the current map, and then sends its changes as the hub of a single event does.
func (h *hub) advanceNights() error {
	// First warn the subscribers if this server has lost its leader or upstream, and the map may be out of date.
	if err := h.stale.check(h); err != nil {
		return err
	}
	seatMap, err := h.nights.feed.Poll(h.ctx)
	if err != nil {
		return err
	}
	if err := h.dropOutsidersOfNights(seatMap.Epoch); err != nil {
		return err
	}
	h.nights.set(seatMap)
	return h.advance()
}

// dropOutsidersOfNights ends the subscriptions of the callers who may not see the map, because one of its nights is unpublished.
// Unpublishing a night always gives the map a new epoch. So once the map has been found to be public, it need not be checked again in that
// epoch. A gateway checks nothing, since it gets only what visitors may see.
func (h *hub) dropOutsidersOfNights(epoch string) error {
	if h.server.Tunnels != nil || epoch == h.nights.publicEpoch {
		return nil
	}
	readAs := func(caller engine.Caller) (*engine.SeatMap, error) {
		return h.server.nightsVersion(engine.WithCaller(h.ctx, caller), h.nights.subject)
	}

	// If a visitor may see the map, everybody may.
	visitor := engine.Caller{Identity: &access.Identity{Role: access.Nobody}}
	if seatMap, err := readAs(visitor); err == nil {
		if seatMap.Epoch != epoch {
			return errEpochMoved
		}
		h.nights.publicEpoch = epoch
		return nil
	}

	// Otherwise check each subscriber.
	for _, s := range slices.Concat(h.newcomers, h.turns.all()) {
		ctx, _ := h.server.callers.Now(s.caller) // after an error, ctx carries a caller without a key
		seatMap, err := readAs(engine.CallerFrom(ctx))
		switch {
		case err != nil && isRefusal(err):
			h.dropFromNights(s, err)
		case err != nil:
			return err
		case seatMap.Epoch != epoch:
			return errEpochMoved
		}
	}
	return nil
}

// dropFromNights ends a subscription with an error. On a gateway, a client with credentials first tries to continue upstream.
func (h *hub) dropFromNights(s *seatSub, why error) {
	h.leave(s)

	// The hub must not wait for c.following, which the connection's reader may hold while it waits for the engine.
	go func() {
		c := s.conn
		c.following.Lock()
		defer c.following.Unlock()
		if !c.stillHas(&s.sub) {
			return
		}
		ctx, cancel := context.WithTimeout(s.caller, askTimeout)
		defer cancel()
		req := clientFrame{id: s.id, eventID: h.eventID, text: subscribeFrame(s.id, h.nights.subject)}
		if c.server.maySeeMoreUpstream(ctx) && c.subscribeUpstream(ctx, req) == nil {
			return
		}
		c.endWithError(&s.sub, why)
	}()
}
