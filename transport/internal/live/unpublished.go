package live

import (
	"errors"
	"slices"

	"github.com/usherhq/usher/engine"
)

// dropOutsiders authorizes the subscribers of an unpublished event again in each tick, since the event may have been unpublished,
// or a key revoked, after they subscribed.
func (h *hub) dropOutsiders() error {
	if published, err := h.server.backend.Published(h.ctx, h.eventID); published || err != nil {
		return err
	}

	for _, s := range slices.Concat(h.newcomers, h.turns.all()) {
		from := resumePoint{wantsHeat: s.heat != nil}
		if s.isFollower() {
			from.sent = engine.Cursor{Epoch: h.epoch, Version: s.version}
		}
		if err := h.dropIfOutsider(s, &s.eventSub, from); err != nil {
			return err
		}
	}

	for _, s := range h.settings.all() {
		if err := h.dropIfOutsider(s, &s.eventSub, resumePoint{}); err != nil {
			return err
		}
	}
	return nil
}

// resumePoint is what a gateway needs to continue a subscription to seats on its upstream node.
type resumePoint struct {
	sent      engine.Cursor // the version that the client has; zero if it has no seat map yet
	wantsHeat bool
}

func (h *hub) dropIfOutsider(s subscription, event *eventSub, from resumePoint) error {
	ctx, _ := h.server.callers.Now(event.caller) // after an error, ctx carries a caller without a key

	_, err := h.server.backend.Published(engine.WithCaller(h.ctx, engine.CallerFrom(ctx)), h.eventID)
	if !errors.Is(err, engine.ErrUnknownEvent) {
		return err
	}

	// The hub must not wait for conn.following, which drop takes.
	h.handleOp(op{verb: leave, sub: s})
	go event.conn.drop(event, from, err)
	return nil
}

func (c *conn) drop(s *eventSub, from resumePoint, why error) {
	c.following.Lock()
	defer c.following.Unlock()
	if !c.stillHas(&s.sub) {
		return
	}
	if !c.handOver(s, from, why) {
		c.endWithError(&s.sub, why)
	}
}
