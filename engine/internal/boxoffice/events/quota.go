package events

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// This file keeps each event's footprint up to date in the directory: the seats, charts and bytes of settings that count
// against its venue's quota. A change reserves quota first, and the group's leader reports the actual use afterwards.
//
// The directory is Raft group 0, and a directory.Listed is its entry for an event. "Meta" is an event's encoded settings. An event
// keeps its "past settings" for the sales that were made at earlier prices. A chart and its seating plan are identified by their
// SHA-256 "sums". An "archived" event has been evicted from memory.

// reserve reserves the quota that an event needs after a change: the footprint want, plus its new encoded settings, meta. If the
// change alters prices (priced), the present settings count too, because existing holds keep them.
func (m *Manager) reserve(ctx context.Context, ref *catalog.Event, meta []byte, priced bool, want directory.Footprint) error {
	by := m.Venues(ctx)

	// Add up the bytes of settings.
	want.Version = ref.Version
	want.Settings += uint32(len(meta))
	if err := m.Replicas.Reader(ref.Group).ViewOffice(func(o *boxoffice.Office) {
		want.Settings += extraBytes(o, ref.No)
		if priced && o.Seats().Event(ref.No).LastHold() > 0 {
			want.Settings += uint32(len(o.Seats().Meta(ref.No)))
		}
	}); err != nil {
		return err
	}

	// Commit a reservation only if the change uses a chart, or outgrows the present footprint of an event with a quota.
	needed := len(want.Charts) > 0 // a chart must not be deleted under the event, whatever the quotas are
	if err := m.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		l := d.Listed(ref.ID)
		hasQuota := l != nil && d.Limited(l.Venue(), by)
		if hasQuota && !l.Covers(&want) {
			needed = true
		}
	}); err != nil || !needed {
		return err
	}
	err := catalog.ExplainQuota(m.Replicas.Commit(ctx, directoryGroup, &directory.Reserve{ID: ref.ID, Placement: ref.Nonce, Footprint: want, By: by}))
	if errors.Is(err, directory.ErrConflict) {
		return fmt.Errorf("%w: too many changes of the event's chart have failed in the last minute", outcome.ErrOverload)
	}
	return err
}

// voucherBytes is what an entry of an event's voucher list counts as: about its size in the settings.
const voucherBytes = 64

// ReserveVouchers takes room for n more vouchers of an event from its venue's quota.
func (m *Manager) ReserveVouchers(ctx context.Context, ref *catalog.Event, n int) error {
	meta, err := txn.Get(ctx, ref, func(v txn.View) ([]byte, error) { return v.Inventory().Meta(), nil })
	if err != nil {
		return err
	}
	const changesPrices = false
	return m.reserve(ctx, ref, meta, changesPrices, directory.Footprint{Settings: uint32(n) * voucherBytes})
}

// extraBytes returns what counts as an event's settings besides the present ones: the past ones, and the voucher list.
func extraBytes(o *boxoffice.Office, event uint32) uint32 {
	n := uint32(o.VoucherEntries(event)) * voucherBytes
	for _, p := range o.PastSettings(event) {
		n += uint32(len(p.Meta))
	}
	return n
}

// LeaveChart frees an event's previous chart after a move. was is the event before the move. KeepReconciled retries what fails.
func (m *Manager) LeaveChart(ctx context.Context, was *catalog.Event) {
	ctx = replicas.WithoutCaller(context.WithoutCancel(ctx)) // each step has a timeout of its own
	_, err := m.Replicas.Commit(ctx, was.Group, &boxoffice.DropCharts{Sums: shard.Sums{was.ChartSum, was.PlanSum}})
	if err = cmp.Or(err, m.Replicas.AwaitWrites(ctx, directoryGroup), m.Reconcile(ctx, was.Group)); err != nil {
		m.Logger.Debug("usher: an event's previous chart could not be freed; retrying", "event_id", was.ID, "err", err)
	}
	m.Catalog.Prune()
}

// KeepReconciled starts the job of a group's leader that calls Reconcile, and drops the charts that failed requests have left
// behind. The leader of group 1 does the latter for the directory too.
func (m *Manager) KeepReconciled(term *jobs.Runner, group int) {
	ctx := term.Context()
	var inGroup, inDirectory leftovers
	term.Every(PollInterval, func() {
		var drop boxoffice.DropCharts
		err := cmp.Or(m.Reconcile(ctx, group), m.Replicas.Reader(group).ViewOffice(func(o *boxoffice.Office) {
			drop.Sums = inGroup.idle(o.UnusedCharts(), o.Seats().Charts.Get)
		}))
		if len(drop.Sums) > 0 {
			_, err = m.Replicas.Commit(ctx, group, &drop)
		}
		if group == 1 {
			err = errors.Join(err, m.dropFromDirectory(ctx, &inDirectory))
		}
		if err != nil {
			m.Logger.Debug("usher: a group could not be reconciled with the directory; retrying", "group", group, "err", err)
		}
	})
}

// dropFromDirectory deletes the directory's charts that have been unused for two polls.
func (m *Manager) dropFromDirectory(ctx context.Context, left *leftovers) (err error) {
	var drop directory.DropCharts
	err = m.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { drop.Sums = left.idle(d.UnusedCharts(), d.Document) })
	if len(drop.Sums) > 0 {
		_, err = m.Replicas.Commit(ctx, directoryGroup, &drop)
	}
	return err
}

// leftovers maps each chart that was unused at the last poll to the number of its bytes that had arrived by then.
type leftovers map[[32]byte]int

// idle returns the charts among unused that were unused at the last poll too, and have not grown since. The other charts may still be
// arriving. It remembers them for the next poll.
func (l *leftovers) idle(unused shard.Sums, get func([32]byte) *shard.Chart) (idle shard.Sums) {
	now := make(leftovers)
	for _, sum := range unused {
		now[sum] = len(get(sum).Data)
		if was, ok := (*l)[sum]; ok && was == now[sum] && len(idle) < shard.MaxSums {
			idle = append(idle, sum)
			delete(now, sum)
		}
	}
	*l = now
	return idle
}

// Reconcile tells the directory what this replica of a group knows and the directory does not: which events are deleted, which are
// archived, and what those that have changed take of their quotas.
func (m *Manager) Reconcile(ctx context.Context, group int) error {
	all, err := m.Catalog.All()
	if err != nil {
		return err
	}
	// A replica that is behind the directory may have an earlier event under an id.
	if err := m.Replicas.CatchUp(ctx, group, replicas.Linearizable); err != nil {
		return err
	}
	now := m.Replicas.Reader(directoryGroup).Now()
	for some := range slices.Chunk(all, directory.MaxMeasured) { // so that the group's lock is held briefly
		var cmds []command.Command
		if err := m.Replicas.Reader(group).ViewOffice(func(o *boxoffice.Office) { cmds = corrections(o, group, some, now) }); err != nil {
			return err
		}
		for _, cmd := range cmds {
			if _, err := m.Replicas.Commit(ctx, directoryGroup, cmd); err != nil {
				return err
			}
		}
	}
	return nil
}

// corrections returns the commands that bring the directory's entries of a group's events up to date.
func corrections(o *boxoffice.Office, group int, events []*directory.Listed, now int64) (cmds []command.Command) {
	var batch *directory.Measure
	charts := 0 // how many charts batch has, which limits its size
	for _, listed := range events {
		if int(listed.Group) != group {
			continue
		}
		if deletion, deleted := o.Deletion(listed.ID, listed.Nonce); deleted {
			cmds = append(cmds, new(directory.RemoveEvent(deletion))) // a copy, so that the other events allocate nothing
			continue
		}
		footprint, differs := measure(o, listed, now)
		if !differs {
			continue
		}
		charts += len(footprint.Charts)
		if batch == nil || charts > directory.MaxMeasured {
			batch = new(directory.Measure)
			charts = len(footprint.Charts)
			cmds = append(cmds, batch)
		}
		batch.Events = append(batch.Events, directory.EventFootprint{ID: listed.ID, Placement: listed.Nonce, Footprint: footprint})
	}
	return cmds
}

// measure returns an event's actual footprint. differs is true if the directory needs a correction: its footprint is out of date, and
// it would accept the new footprint now.
func measure(o *boxoffice.Office, listed *directory.Listed, now int64) (footprint directory.Footprint, differs bool) {
	no, found := o.Seats().Find(listed.ID)
	if !found || !listed.Active || !listed.Accepts(now, o.SettingsVersion(no)) {
		return footprint, false
	}
	footprint = listed.Footprint
	footprint.Version = o.SettingsVersion(no)
	footprint.Archived = o.Seats().Archived(no)
	// The directory has the right sizes, so the only thing that can have changed is whether the event is archived.
	if isMeasured(o, no, listed) {
		return footprint, footprint.Archived != listed.Archived
	}

	// Measure the seats and the settings, and list the charts that the present and the past settings use.
	ev := o.Seats().Event(no)
	placed, err := listed.Placement()
	if err != nil {
		return footprint, false
	}
	set, _ := settings.Read(listed.ID, ev.Meta()) // an event whose settings are corrupt keeps its chart without the id
	footprint.Seats = ev.Seats()
	footprint.Settings = uint32(len(ev.Meta())) + extraBytes(o, no)
	footprint.Charts = []directory.ChartUse{{ChartID: set.ChartID, Sum: ev.Chart(), Plan: ev.PlanSum(), Changed: ev.ChartHasChanged()}}
	for _, past := range o.PastSettings(no) {
		if !slices.ContainsFunc(footprint.Charts, func(u directory.ChartUse) bool { return u.Sum == past.Chart && u.Plan == past.Plan }) {
			footprint.Charts = append(footprint.Charts, directory.ChartUse{Sum: past.Chart, Plan: past.Plan, Changed: past.Plan != placed.Create.Plan})
		}
	}
	return footprint, true
}

// isMeasured reports whether the directory already has the present seats, settings and charts of event no.
func isMeasured(o *boxoffice.Office, no uint32, listed *directory.Listed) bool {
	hasOpenReservation := listed.ReservedAt != 0
	if hasOpenReservation || o.SettingsVersion(no) != listed.Version {
		return false
	}
	if o.Seats().Archived(no) {
		return true
	}
	// The voucher list changes without a new version of the settings, so their size is compared too.
	return uint32(len(o.Seats().Meta(no)))+extraBytes(o, no) == listed.Settings
}
