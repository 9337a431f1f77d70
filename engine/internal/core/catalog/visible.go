package catalog

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/replicas"
)

// An unpublished event exists only for its organizer's staff. That is decided wherever a caller names an event by its id. The ids
// of holds, bookings and tickets are unguessable and need no such check, so buyers keep what they already have.

func (c *Catalog) Visible(ctx context.Context, id string) (*Event, error) {
	ref, err := c.Event(ctx, id)
	if err != nil {
		return nil, err
	}
	return ref, c.CheckVisible(ctx, ref)
}

// CheckVisible rejects an event that the caller may not see. It first asks the leader, because the event may just have been
// published through another node.
func (c *Catalog) CheckVisible(ctx context.Context, ref *Event) error {
	if !ref.Settings.Unpublished {
		return nil
	}
	return c.checkAtLeader(ctx, ref)
}

// checkAtLeader reports an unpublished event as unknown unless the caller is its staff. The consistency level Local never waits
// for the leader.
func (c *Catalog) checkAtLeader(ctx context.Context, ref *Event) (err error) {
	if c.Identity(ctx).IsStaffOf(ref.ID) {
		return nil
	}
	if !c.Replicas.Alone() && replicas.LevelOf(ctx) != replicas.Local {
		ref, err = c.Current(ctx, ref)
		if err != nil {
			return err
		}
	}
	if ref.Settings.Unpublished {
		return unknownEvent(ref.ID)
	}
	return nil
}

// visibleAtLevel is Visible, but if ctx demands a current read, it notices that the event has just been unpublished through
// another node.
func (c *Catalog) visibleAtLevel(ctx context.Context, id string) (*Event, error) {
	ref, err := c.Event(ctx, id)
	if err != nil {
		return ref, err
	}
	if ref.Settings.Unpublished || c.needsLeader(ctx) {
		return ref, c.checkAtLeader(ctx, ref)
	}
	return ref, nil
}

func (c *Catalog) needsLeader(ctx context.Context) bool {
	return !c.Replicas.Alone() && replicas.LevelOf(ctx) > replicas.Stale
}
