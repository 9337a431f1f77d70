package live

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/scope"
)

type entrySub struct {
	sub
	hub        *hub
	entryID    string
	lastStatus engine.WaitStatus // as last sent; once the subscription is posted, only the hub's goroutine uses it
}

func (s *entrySub) detach() { s.hub.release(s) }

// subscribeEntry runs on the reader, which holds c.following.
func (c *conn) subscribeEntry(ctx context.Context, req clientFrame) error {
	if c.server.Tunnels != nil {
		return c.followUpstream(ctx, req) // a gateway has no waiting lists
	}
	entry, err := c.followableEntry(ctx, req.entryID)
	if err == nil {
		err = c.allow(ctx, req, entry.EventID)
	}
	if err != nil {
		return err
	}

	// Buyers keep their entries when an event is unpublished, so the event is read without the buyer's identity.
	eventHub, err := c.server.attachAtCurrentVersion(engine.WithCaller(ctx, engine.Caller{}), entry.EventID)
	if err != nil {
		return err
	}
	s := &entrySub{sub: c.newSub(req), hub: eventHub, entryID: req.entryID, lastStatus: entry.Status}
	c.add(req.key(), s)
	c.watchIfTokenless()

	// Respond before the hub learns of the subscription, so that later changes follow the response.
	c.send(waitlistFrame(&s.id, entry))
	eventHub.post(op{verb: join, sub: s})
	return nil
}

// refresh runs on the hub's goroutine after each change of the event.
func (s *entrySub) refresh(ctx context.Context, b *backend.Backend) error {
	entry, err := b.Engine.WaitlistEntry(ctx, s.entryID)
	if errors.Is(err, engine.ErrUnknownEntry) {
		return nil // the party left so long ago that the engine forgot it
	}
	if err != nil {
		return err
	}
	if entry.Status != s.lastStatus {
		s.lastStatus = entry.Status
		s.send(waitlistFrame(nil, entry))
	}
	return nil
}

// followableEntry returns an entry that the client may follow. One outside the caller's scope is reported as unknown.
func (c *conn) followableEntry(ctx context.Context, entryID string) (engine.WaitlistEntry, error) {
	if err := c.server.callers.May(ctx, access.ReadOwn); err != nil {
		return engine.WaitlistEntry{}, err
	}
	entry, err := c.server.backend.Engine.WaitlistEntry(ctx, entryID)
	if err == nil && !engine.InScope(scope.Of(ctx), entry.HolderID, entry.EventID, nil) {
		err = engine.ErrUnknownEntry
	}
	return entry, err
}

// waitlistFrame encodes an entry. id is nil unless the frame responds to the subscription.
func waitlistFrame(id *uint64, entry engine.WaitlistEntry) frame {
	return jsonFrame("waitlist", waitlistMessage{id, entry})
}
