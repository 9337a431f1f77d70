package events

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// checkOutsideSpans rejects a new event that would fall inside a stay or a journey. It spares the usual refusal any write, and
// withdrawIfInSpan catches the spans that it has missed.
func (m *Manager) checkOutsideSpans(ctx context.Context, set *settings.Settings, by directory.Scope) error {
	if set.Series == "" {
		return nil
	}
	isPlaced := false
	err := m.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { isPlaced = d.Listed(set.EventID()) != nil })
	if err != nil || isPlaced { // the placement tells a retry from a duplicate
		return err
	}
	return m.refuseIfInSpan(ctx, set, by)
}

// refuseIfInSpan is checkOutsideSpans for an event that may be placed.
func (m *Manager) refuseIfInSpan(ctx context.Context, set *settings.Settings, by directory.Scope) error {
	var first *directory.Listed
	err := m.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { first, _ = d.FirstOfSeries(set.Series, set.VenueID, by) })
	if err != nil || first == nil {
		return err
	}
	series := catalog.Series{Group: int(first.Group), Name: set.Series, No: first.SeriesNo}
	return m.Replicas.RetryAfterCatchUp(ctx, series.Group, func() error { return m.Catalog.CheckSpansAllow(ctx, series, set.EventID(), set) })
}

// withdrawIfInSpan deletes an event that its group has just created, and that is not active yet, if it is inside a stay or a journey.
// The error is then a shard.ErrEventDeleted.
func (m *Manager) withdrawIfInSpan(ctx context.Context, p *directory.Placement, set *settings.Settings) error {
	if set.Series == "" {
		return nil
	}
	series := catalog.Series{Group: int(p.Group), Name: set.Series, No: p.SeriesNo}
	if err := m.Replicas.AwaitWrites(ctx, series.Group); err != nil {
		return err
	}
	refusal := m.Catalog.CheckSpansAllow(ctx, series, p.Create.ID, set)
	if _, refused := errors.AsType[*invalid.FieldError](refusal); !refused {
		return refusal
	}

	// Another node may have activated the event before the span was held. That hold then cannot be paid.
	if m.Replicas.Supports(directory.WithdrawVersion) {
		_, err := m.Replicas.Commit(ctx, directoryGroup, &directory.WithdrawEvent{EventID: p.Create.ID, Placement: p.Nonce()})
		if errors.Is(err, shard.ErrEventExists) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	err := m.deleteWithdrawn(ctx, p.Create.ID, p.Nonce(), series.Group)
	if errors.Is(err, shard.ErrEventInUse) { // only below WithdrawVersion, where a booking is the sign of an activation
		return nil
	}
	return cmp.Or(err, fmt.Errorf("%w: %v", shard.ErrEventDeleted, refusal))
}

// deleteWithdrawn deletes an event that will never be active from its group, and then from the directory.
func (m *Manager) deleteWithdrawn(ctx context.Context, id string, nonce [16]byte, group int) error {
	cmd := &boxoffice.DeleteEvent{ID: id, Placement: nonce}
	if _, err := m.Replicas.Commit(ctx, group, cmd); err != nil {
		return err
	}
	if _, err := m.Replicas.Commit(ctx, directoryGroup, (*directory.RemoveEvent)(cmd)); err != nil {
		return err
	}
	return m.forget(ctx, id, group)
}

// WhyGone explains why an event that Create has placed is unknown. gone is the error of the lookup.
func (m *Manager) WhyGone(ctx context.Context, set *settings.Settings, gone error) error {
	err := m.Replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable)
	if err == nil && set.Series != "" { // the call that withdraws the event may not have removed its placement yet
		err = m.refuseIfInSpan(ctx, set, m.Venues(ctx))
	}
	if replicas.IsRejection(err) {
		return err
	}
	return replicas.Applied(gone)
}
