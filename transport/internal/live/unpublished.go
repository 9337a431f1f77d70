package live

import (
	"errors"
	"slices"

	"github.com/usherhq/usher/engine"
)

// dropOutsiders ends the subscriptions to an unpublished event of all clients who may not see it. The event may have been
// published when they subscribed, or their keys may have been valid.
func (h *hub) dropOutsiders() error {
	if published, err := h.server.backend.Published(h.ctx, h.eventID); published || err != nil {
		return err
	}
	for _, s := range slices.Concat(h.pending, h.turns.all(), h.settings.all()) {
		ctx, _ := h.server.callers.Now(s.caller) // with an error, it has a caller without a key
		_, err := h.server.backend.Published(engine.WithCaller(h.ctx, engine.CallerFrom(ctx)), h.eventID)
		if errors.Is(err, engine.ErrUnknownEvent) {
			var sent engine.Cursor
			if s.inLane != nil {
				sent = engine.Cursor{Epoch: h.epoch, Version: s.version}
			}
			h.handleOp(op{verb: leave, sub: s})
			go s.conn.drop(s, sent, err) // the connection's reader may be waiting for the engine
		} else if err != nil {
			return err
		}
	}
	return nil
}

// drop ends a subscription to an event with an error, unless the client has ended or replaced it. On a gateway it first tries to
// continue upstream from sent, the version that the client has.
func (c *conn) drop(s *sub, sent engine.Cursor, why error) {
	c.following.Lock()
	defer c.following.Unlock()
	if c.subs[s.key] == s && !c.handOver(s, sent, why) {
		c.unsubscribe(s.key)
		c.send(errorFrame(&s.id, why))
	}
}
