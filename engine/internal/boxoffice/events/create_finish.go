package events

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/fields"
)

// Finish creates a placed event in its group, opens its waiting room, and activates it in the directory. Any node may do so, and
// several may try at once.
func (m *Manager) Finish(ctx context.Context, p *directory.Placement) error {
	var create shard.CreateEvent
	if err := m.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { create = d.CreationOf(p) }); err != nil {
		return err
	}
	group := int(p.Group)
	if err := m.Replicas.Upgrade(ctx, group); err != nil {
		return err
	}
	set, err := settings.Read(create.ID, create.Meta)
	if err != nil {
		return err
	}

	create.Limits = holdLimits(&set)
	if set.WaitingRoom != nil || len(set.PerProduct()) > 0 { // other events need not decode their charts
		x, err := m.Charts.Index(create.Chart)
		if err != nil {
			return err
		}
		create.Limits = limitsOn(&set, x)
	}
	if set.WaitingRoom == nil {
		// No guest can be waiting without a room. Clearing the rule leaves the limits of most events empty, and empty limits are
		// not stored.
		create.Limits.Guests.NoGuests = false
	} else if len(create.Meta)+len(set.FirstChannels)+len(fields.Append(nil, &create.Limits)) > boxoffice.MaxCommand {
		create.Limits.Offers = nil // the first request stores them with a command of their own
	}
	// A deleted event's id can be used again. So the activation has the placement's nonce, and the event gets a unique epoch, by
	// which clients tell its versions from an earlier event's.
	activate := &directory.ActivateEvent{EventID: create.ID, Placement: p.Nonce()}
	create.Epoch = directory.UniqueEpoch(&create)
	create.Channels, err = set.InitialChannels()
	if err != nil {
		return fmt.Errorf("%w: channels of event %s: %w", disk.ErrDamaged, create.ID, err)
	}

	// The group may drop the chart as unused before the event is created.
	var res shard.Result
	err = m.Charts.RetryIfDropped(ctx, group, func() (err error) {
		if err = m.sendCharts(ctx, group, &create); err == nil {
			res, err = m.Replicas.Commit(ctx, group, &create)
		}
		return err
	})
	// Another node may have finished the event, and it may have been changed since. It has its room then.
	finishedElsewhere := errors.Is(err, shard.ErrEventExists) && m.exists(ctx, group, &create)
	if err != nil && !finishedElsewhere {
		return fmt.Errorf("usher: cannot create event %s in group %d: %w", create.ID, group, err)
	}

	if !finishedElsewhere {
		if err := m.withdrawIfInSpan(ctx, p, &set); err != nil {
			return err
		}
	}

	if set.WaitingRoom != nil && !finishedElsewhere {
		if err := m.openRoom(ctx, group, res.Event, create.ID, p.SeriesNo, &set); err != nil {
			return err
		}
	}
	_, err = m.Replicas.Commit(ctx, directoryGroup, activate)
	switch {
	case errors.Is(err, shard.ErrEventDeleted): // the node that has withdrawn the event may have failed since
		return cmp.Or(m.deleteWithdrawn(ctx, create.ID, p.Nonce(), group), err)
	case err != nil:
		return err
	}
	return m.Replicas.AwaitWrites(ctx, group) // the replica may still have an earlier event with the id
}

// exists reports whether a group has the event that the command creates, rather than another one with its id.
func (m *Manager) exists(ctx context.Context, group int, create *shard.CreateEvent) (same bool) {
	err := cmp.Or(m.Replicas.CatchUp(ctx, group, replicas.Linearizable), m.Replicas.Reader(group).View(func(s *shard.State) {
		no, found := s.Find(create.ID)
		same = found && s.Event(no).Secret() == create.Secret
	}))
	return err == nil && same
}

func (m *Manager) sendCharts(ctx context.Context, group int, create *shard.CreateEvent) error {
	if err := m.Charts.Copy(ctx, group, create.Chart); err != nil {
		return err
	}
	err := m.Charts.Copy(ctx, group, create.Plan)
	if !errors.Is(err, directory.ErrUnknownChart) {
		return err
	}
	// The directory has dropped the plan as unused, just before the event was placed.
	x, err := m.Charts.Index(create.Chart)
	if err == nil {
		_, err = m.Charts.PutPlan(ctx, x)
	}
	return cmp.Or(err, m.Replicas.AwaitWrites(ctx, directoryGroup), m.Charts.Copy(ctx, group, create.Plan))
}
