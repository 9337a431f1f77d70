package live

import (
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// tickNights is the tick of a combined map. If the map is gone, it ends all subscriptions, and the last of them ends the hub.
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

func (h *hub) advanceNights() error {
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

// dropOutsidersOfNights ends the subscriptions of callers who may not see an unpublished night. Unpublishing always gives the map
// a new epoch, so a public map is checked once in each epoch. A gateway gets only what visitors may see.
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

// dropFromNights ends a subscription, unless a gateway can continue it upstream.
func (h *hub) dropFromNights(s *seatSub, why error) {
	h.leave(s)

	// The hub must not wait for c.following.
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
