package live

import (
	"errors"
	"slices"

	"github.com/usherhq/usher/engine"
)

// Only staff may see an unpublished event. A subscription is authorized when it begins, but afterwards the event may be
// unpublished, or the subscriber's key may become invalid. So in each tick of an unpublished event, its hub (the goroutine that
// serves its subscribers) checks the subscriptions to seats and settings again.

// dropOutsiders ends the subscriptions to an unpublished event of all clients who may not see it. The hub's goroutine calls it.
func (h *hub) dropOutsiders() error {
	if published, err := h.server.backend.Published(h.ctx, h.eventID); published || err != nil {
		return err
	}

	// Check the subscriptions to seats: the newcomers, which wait for their first seat map, and the followers, which have one.
	for _, s := range slices.Concat(h.newcomers, h.turns.all()) {
		from := resumePoint{wantsHeat: s.heat != nil}
		if s.isFollower() {
			from.sent = engine.Cursor{Epoch: h.epoch, Version: s.version}
		}
		if err := h.dropIfOutsider(s, &s.eventSub, from); err != nil {
			return err
		}
	}

	// Check the subscriptions to settings.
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

// dropIfOutsider ends the subscription s if the event is hidden from its caller. event is the eventSub that s embeds.
func (h *hub) dropIfOutsider(s subscription, event *eventSub, from resumePoint) error {
	ctx, _ := h.server.callers.Now(event.caller) // after an error, ctx carries a caller without a key

	// Look the event up with the subscriber's identity. If the subscriber may not see it, the lookup reports an unknown event.
	_, err := h.server.backend.Published(engine.WithCaller(h.ctx, engine.CallerFrom(ctx)), h.eventID)
	if !errors.Is(err, engine.ErrUnknownEvent) {
		return err
	}

	// The hub stops serving the subscription at once. The rest takes conn.following, which the connection's reader may hold
	// while it waits for the engine, so it runs on another goroutine.
	h.handleOp(op{verb: leave, sub: s})
	go event.conn.drop(event, from, err)
	return nil
}

// drop ends a subscription with an error, unless the client has ended or replaced it. A gateway, which mirrors only published
// events, first tries to continue the subscription on its upstream node.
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
