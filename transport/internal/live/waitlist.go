package live

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/scope"
)

// isSwept reports whether the subscription follows a hold or an entry of a waiting list, which are read again after each
// change of their event.
func (s *sub) isSwept() bool { return s.holdID != "" || s.entryID != "" }

// followableEntry returns an entry of a waiting list that the client may follow.
func (c *conn) followableEntry(ctx context.Context, entryID string) (engine.WaitlistEntry, error) {
	if err := c.server.callers.May(ctx, access.ReadOwn); err != nil {
		return engine.WaitlistEntry{}, err
	}
	if c.server.backend.WaitlistEntry == nil {
		return engine.WaitlistEntry{}, engine.ErrUnknownEntry
	}
	w, err := c.server.backend.WaitlistEntry(ctx, entryID)
	if err == nil && !scope.Covers(scope.Of(ctx), w.HolderID, w.EventID, nil) {
		err = engine.ErrUnknownEntry
	}
	return w, err
}

// readEntry sends an entry whose status differs from what its client was last sent.
func readEntry(ctx context.Context, e *backend.Backend, s *sub) error {
	w, err := e.WaitlistEntry(ctx, s.entryID)
	if errors.Is(err, engine.ErrUnknownEntry) {
		return nil // the party left so long ago that the engine forgot it
	}
	if err != nil || w.Status == s.lastState {
		return err
	}
	s.lastState = w.Status
	f := waitlistFrame(nil, w)
	f.sub = s
	s.conn.send(f)
	return nil
}

func waitlistFrame(id *uint64, w engine.WaitlistEntry) frame {
	return jsonFrame("waitlist", waitlistMessage{id, w})
}
