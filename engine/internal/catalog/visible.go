package catalog

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/chartstore"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
)

// An unpublished event exists only for its organizer's staff. That is decided wherever a caller names an event by its id. The ids
// of holds, bookings and tickets are unguessable and need no such check, so buyers keep what they already have.

// Visible is Event for an id that a caller has given.
func (c *Catalog) Visible(ctx context.Context, id string) (*Event, error) {
	ref, err := c.Event(ctx, id)
	if err != nil {
		return nil, err
	}
	return ref, c.CheckVisible(ctx, ref)
}

// CheckVisible returns the error for an unknown event if the caller may not see this one. As for an unknown event, it asks
// the leader first: the event may just have been published through another node.
func (c *Catalog) CheckVisible(ctx context.Context, ref *Event) error {
	if !ref.Settings.Unpublished {
		return nil
	}
	return c.checkAtLeader(ctx, ref)
}

func (c *Catalog) checkAtLeader(ctx context.Context, ref *Event) (err error) {
	if c.Identity(ctx).IsStaffOf(ref.ID) {
		return nil
	}
	if !c.Replicas.Alone() && replicas.LevelOf(ctx) != replicas.Local {
		if ref, err = c.Current(ctx, ref); err != nil {
			return err
		}
	}
	if ref.Settings.Unpublished {
		return fmt.Errorf("%w: %s", shard.ErrUnknownEvent, ref.ID)
	}
	return nil
}

// visibleAtLevel is Visible with the consistency level of ctx.
func (c *Catalog) visibleAtLevel(ctx context.Context, id string) (*Event, error) {
	ref, err := c.Event(ctx, id)
	if err == nil && (ref.Settings.Unpublished || !c.Replicas.Alone() && replicas.LevelOf(ctx) > replicas.Stale) {
		err = c.checkAtLeader(ctx, ref)
	}
	return ref, err
}

// CheckChart reports whether a chart is private, because only unpublished events use it. It then returns the error for an
// unknown chart, unless the caller may see one of these events or replace the chart.
func (c *Catalog) CheckChart(ctx context.Context, chartID, hexSum string) (private bool, err error) {
	users, err := c.hiddenUsers(chartID)
	if len(users) == 0 {
		return false, err
	}
	if i := c.Identity(ctx); slices.ContainsFunc(users, i.IsStaffOf) || i.May(access.Make) && c.ownsChart(i, chartID) {
		return true, nil
	}
	if x, err := c.index(); err != nil || slices.ContainsFunc(x.halted, func(l *Listing) bool { return l.ID == users[0] }) {
		return true, cmp.Or(err, outcome.ErrHalted) // that event may be published
	}
	return true, chartstore.Unknown(chartID, hexSum)
}

// ChartForEvent returns the SHA-256 of a chart that the caller wants to put an event on. An event shows its chart, so the
// caller must be allowed to read it. Without hexSum, the version is the leader's current one: another node may just have
// stored it.
func (c *Catalog) ChartForEvent(ctx context.Context, chartID, hexSum string) ([32]byte, error) {
	sum, err := c.ChartSum(replicas.WithLevel(ctx, replicas.Leader), chartID, hexSum)
	if i := c.Identity(ctx); err == nil && i.Limited() && !c.ownsChart(i, chartID) { // the others need no search of all events
		_, err = c.CheckChart(ctx, chartID, hexSum)
	}
	return sum, err
}

func (c *Catalog) ownsChart(i *access.Identity, chartID string) (owns bool) {
	if i == nil {
		return true
	}
	_ = c.Replicas.Reader(0).ViewDirectory(func(d *directory.Directory) { owns = d.OwnsChart(chartID, i.Venues) }) // a halted replica shows nothing
	return owns
}

// hiddenUsers returns the events that use a chart, if none of them is known to be published. Those of halted groups come first.
func (c *Catalog) hiddenUsers(chartID string) (ids []string, _ error) {
	x, err := c.index()
	if err != nil {
		return nil, err
	}
	if known, ok := x.charts.Load(chartID); ok {
		return known.([]string), nil
	}
	for _, l := range x.halted {
		if slices.ContainsFunc(l.Charts, func(u directory.ChartUse) bool { return u.ChartID == chartID }) {
			ids = append(ids, l.ID)
		}
	}
	for _, l := range slices.Backward(x.listings) { // archived events come last, and are seldom needed
		s, err := c.Summary(l)
		if err != nil {
			return nil, err
		}
		if id, _ := s.Chart(); id != chartID {
			continue
		}
		if !s.Unpublished {
			ids = nil
			break
		}
		ids = append(ids, l.ID)
	}
	x.charts.Store(chartID, ids)
	return ids, nil
}
