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

// This file deletes events and charts. The directory, which is Raft group 0, lists all events and charts. An event's "placement" there
// says which other group holds its seats and bookings.
//
// A placement's "nonce" tells it from earlier events that had the same id. replicas.Applied marks an error that occurs after the
// deletion has taken effect.

// Delete deletes an event in two steps. First its group, which has the bookings, accepts or rejects the deletion. Then the
// directory (group 0) removes the event. If the second step fails, it is completed by a retry, by the creation of an event with
// the same id, or by Reconcile.
func (m *Manager) Delete(ctx context.Context, id string, key txn.Key) error {
	if err := m.Replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable); err != nil {
		return err
	}

	// Look the event up in the directory, which also recognizes a retry.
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

	// Delete the event in its group, and then in the directory.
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

// DeleteChart deletes a chart, or its old versions.
func (m *Manager) DeleteChart(ctx context.Context, chartID string, oldVersions bool, key txn.Key) error {
	// The directory must know which charts the events are on, even for events that changed charts before the cluster was upgraded.
	// Reconcile reports that from each group.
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

// checkDraftOwner rejects a caller who may not delete the draft of a chart id, if there is one. The state machine checks ownership too,
// but against all venues of the caller's organizer. The caller may be limited to fewer venues, by the web origin of the call or by an
// API key for certain events.
func (m *Manager) checkDraftOwner(ctx context.Context, chartID string) error {
	var draft *directory.Draft
	err := m.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { draft, _ = d.Draft(chartID, nil) })
	if err != nil || draft == nil {
		return err
	}
	return m.Catalog.CheckChartOwner(ctx, chartID)
}

// forget frees what this process has cached of an event that has changed in a group, and of deleted charts. Other nodes do that
// at their next poll.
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

// finishDeletion removes an event from the directory if its group has deleted it, and reports whether the id is free.
func (m *Manager) finishDeletion(ctx context.Context, id string) (free bool, err error) {
	if err := m.Replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable); err != nil {
		return false, err
	}
	var listed *directory.Listed
	err = m.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { listed = d.Listed(id) })
	if err != nil || listed == nil {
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
