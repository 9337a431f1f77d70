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

// An event's "footprint" in the directory is the seats, charts and bytes of settings that count against its venue's quota. A
// change reserves quota first, and the group's leader reports the actual use afterwards.

// reserve reserves want plus the new settings, meta. If priced, the present settings count too, because existing holds keep them.
func (m *Manager) reserve(ctx context.Context, ref *catalog.Event, meta []byte, priced bool, want directory.Footprint) error {
	by := m.Venues(ctx)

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

// voucherBytes is about a voucher's size in the settings.
const voucherBytes = 64

func (m *Manager) ReserveVouchers(ctx context.Context, ref *catalog.Event, n int) error {
	meta, err := txn.Get(ctx, ref, func(v txn.View) ([]byte, error) { return v.Inventory().Meta(), nil })
	if err != nil {
		return err
	}
	const changesPrices = false
	return m.reserve(ctx, ref, meta, changesPrices, directory.Footprint{Settings: uint32(n) * voucherBytes})
}

// extraBytes is the size of an event's past settings and voucher list.
func extraBytes(o *boxoffice.Office, event uint32) uint32 {
	n := uint32(o.VoucherEntries(event)) * voucherBytes
	for _, p := range o.PastSettings(event) {
		n += uint32(len(p.Meta))
	}
	return n
}

// LeaveChart frees the chart that an event had before a move. KeepReconciled retries what fails.
func (m *Manager) LeaveChart(ctx context.Context, was *catalog.Event) {
	ctx = replicas.WithoutCaller(context.WithoutCancel(ctx)) // each step has a timeout of its own
	_, err := m.Replicas.Commit(ctx, was.Group, &boxoffice.DropCharts{Sums: shard.Sums{was.ChartSum, was.PlanSum}})
	if err = cmp.Or(err, m.Replicas.AwaitWrites(ctx, directoryGroup), m.Reconcile(ctx, was.Group)); err != nil {
		m.Logger.Debug("usher: an event's previous chart could not be freed; retrying", "event_id", was.ID, "err", err)
	}
	m.Catalog.Prune()
}

// KeepReconciled starts the leader's job that calls Reconcile, and drops the charts that failed requests have left behind.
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

func (m *Manager) dropFromDirectory(ctx context.Context, left *leftovers) (err error) {
	var drop directory.DropCharts
	err = m.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { drop.Sums = left.idle(d.UnusedCharts(), d.Document) })
	if len(drop.Sums) > 0 {
		_, err = m.Replicas.Commit(ctx, directoryGroup, &drop)
	}
	return err
}

// leftovers maps each chart that was unused at the last poll to the bytes that had arrived.
type leftovers map[[32]byte]int

// idle returns the charts that were unused at the last poll too, and have not grown since. The others may still be arriving.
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

// Reconcile tells the directory which events of a group are deleted or archived, and their actual footprints.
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

func corrections(o *boxoffice.Office, group int, events []*directory.Listed, now int64) (cmds []command.Command) {
	var batch *directory.Measure
	charts := 0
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

// measure returns an event's actual footprint. differs is true if the directory's is out of date, and it would accept a correction now.
func measure(o *boxoffice.Office, listed *directory.Listed, now int64) (footprint directory.Footprint, differs bool) {
	no, found := o.Seats().Find(listed.ID)
	if !found || !listed.Active || !listed.Accepts(now, o.SettingsVersion(no)) {
		return footprint, false
	}
	footprint = listed.Footprint
	footprint.Version = o.SettingsVersion(no)
	footprint.Archived = o.Seats().Archived(no)
	if isMeasured(o, no, listed) {
		return footprint, footprint.Archived != listed.Archived
	}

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
