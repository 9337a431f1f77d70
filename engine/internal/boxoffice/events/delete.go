package events

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Delete first asks the event's group, which has the bookings and may refuse, and then removes the event from the directory. If
// the second step fails, a retry, the creation of an event with the same id, or Reconcile completes it.
func (m *Manager) Delete(ctx context.Context, id string, key txn.Key) error {
	if err := m.Replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable); err != nil {
		return err
	}

	cmd := &boxoffice.DeleteEvent{ID: id, Key: key.OfSubject(id)}
	var placement *directory.Placement
	done := false
	if err := m.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		placement = d.Placement(id)
		done = d.HasDeleted(d.Now(), cmd.Key)
	}); err != nil || done {
		return err
	}
	if placement == nil {
		return fmt.Errorf("%w: %s", shard.ErrUnknownEvent, id)
	}
	var finishErr error // returned only if the group lacks the event: a half-created event can still be deleted
	if !placement.Active {
		finishErr = m.Finish(replicas.WithoutCaller(ctx), placement)
	}

	cmd.Placement = placement.Nonce()
	if _, err := m.Replicas.Commit(ctx, int(placement.Group), cmd); errors.Is(err, shard.ErrUnknownEvent) {
		return cmp.Or(finishErr, err)
	} else if err != nil {
		return err
	}
	if _, err := m.Replicas.Commit(replicas.WithoutCaller(ctx), directoryGroup, (*directory.RemoveEvent)(cmd)); err != nil {
		return replicas.Applied(err)
	}
	return replicas.Applied(m.forget(ctx, id, int(placement.Group)))
}

func (m *Manager) DeleteChart(ctx context.Context, chartID string, oldVersions bool, key txn.Key) error {
	// The directory must know which charts the events are on, even if they moved before the cluster was upgraded.
	if err := m.Replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable); err != nil {
		return err
	}
	for group := 1; group < m.Replicas.Groups(); group++ {
		if err := m.Reconcile(ctx, group); err != nil {
			return err
		}
	}
	if err := m.Catalog.CheckPage(ctx, chartID); err != nil {
		return err
	}
	if !oldVersions {
		if err := m.checkDraftOwner(ctx, chartID); err != nil {
			return err
		}
	}
	cmd := &directory.DeleteChart{ChartID: chartID, By: m.Venues(ctx), OldVersions: oldVersions}
	cmd.Key = key.OrRandom(chartID + " " + strconv.FormatBool(oldVersions))
	if _, err := m.Replicas.Commit(ctx, directoryGroup, cmd); err != nil {
		caller := m.Catalog.Identity(ctx)
		isNarrowedByOrigin := caller != nil && len(caller.Venues) < len(cmd.By)
		if isNarrowedByOrigin && errors.Is(err, directory.ErrChartInUse) {
			return directory.ErrChartInUse // omit the event's id, which may be of a venue that the caller's web origin may not access
		}
		return err
	}
	const noEvent = ""
	return replicas.Applied(m.forget(ctx, noEvent, directoryGroup))
}

// checkDraftOwner rejects a caller who may not delete a chart's draft. The state machine checks against all venues of the
// organizer, but a web origin or a key for certain events may limit the caller to fewer.
func (m *Manager) checkDraftOwner(ctx context.Context, chartID string) error {
	var draft *directory.Draft
	err := m.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { draft, _ = d.Draft(chartID, nil) })
	if err != nil || draft == nil {
		return err
	}
	return m.Catalog.CheckChartOwner(ctx, chartID)
}

// forget drops this process's cache of an event, and of deleted charts. Other nodes do so at their next poll.
func (m *Manager) forget(ctx context.Context, id string, group int) error {
	if err := cmp.Or(m.Replicas.AwaitWrites(ctx, group), m.Replicas.AwaitWrites(ctx, directoryGroup)); err != nil {
		return err
	}
	if ref := m.Catalog.Cached(id); ref != nil {
		m.Catalog.SettingsChanged(ref.Group, []uint32{ref.No}) // the replica reports it only at the end of a batch
	}
	m.Catalog.Prune()
	return nil
}

// finishDeletion removes an event from the directory if its group has deleted it, or it was withdrawn.
func (m *Manager) finishDeletion(ctx context.Context, id string) (free bool, err error) {
	if err := m.Replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable); err != nil {
		return false, err
	}
	var listed *directory.Listed
	err = m.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { listed = d.Listed(id) })
	if err != nil || listed == nil {
		return err == nil, err
	}
	if listed.Withdrawn {
		err = m.deleteWithdrawn(replicas.WithoutCaller(ctx), id, listed.Nonce, int(listed.Group))
		return err == nil, err
	}
	if err := m.Replicas.CatchUp(ctx, int(listed.Group), replicas.Linearizable); err != nil {
		return false, err
	}
	var cmd boxoffice.DeleteEvent
	if err := m.Replicas.Reader(int(listed.Group)).ViewOffice(func(o *boxoffice.Office) { cmd, free = o.Deletion(id, listed.Nonce) }); err != nil || !free {
		return false, err
	}
	_, err = m.Replicas.Commit(ctx, directoryGroup, (*directory.RemoveEvent)(&cmd))
	return err == nil, err
}
