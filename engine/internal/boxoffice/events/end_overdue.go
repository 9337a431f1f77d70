package events

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
)

// endOverdueSales ends the sales without an end, which earlier releases stored, once their event's day is over. known saves
// decoding a version of the settings twice.
func (m *Manager) endOverdueSales(ctx context.Context, group int, known map[uint32]lastDay) {
	type event struct {
		no, version uint32
		meta        []byte
	}
	var endless []event
	_ = m.Replicas.Reader(group).ViewOffice(func(o *boxoffice.Office) {
		for no := range uint32(o.Seats().Events()) {
			if o.Seats().Archived(no) || o.Seats().Event(no).OffsaleAt() != 0 || o.IsCancelled(no) {
				continue
			}
			endless = append(endless, event{no, o.SettingsVersion(no), o.Seats().Event(no).Meta()})
		}
	})

	for _, ev := range endless {
		if known[ev.no].version != ev.version {
			known[ev.no] = lastDay{end: endOfDay(ev.meta), version: ev.version}
		}
		if end := known[ev.no].end; end.IsZero() || m.Wall().Before(end) {
			continue
		}
		if err := m.endSale(ctx, group, ev.no, ev.version); err != nil {
			m.Logger.Debug("usher: the sale of a past event could not be ended; retrying", "group", group, "err", err)
		}
	}
}

type lastDay struct {
	end     time.Time // zero for never
	version uint32
}

// endOfDay returns the zero time for an event that does not take place on a day, and for corrupt settings.
func endOfDay(meta []byte) time.Time {
	s, err := settings.Read("", meta)
	if err != nil || !s.TakesPlace() {
		return time.Time{}
	}
	return s.EndOfDay()
}

// endSale gives an event the default end of sale, if its settings still have this version.
func (m *Manager) endSale(ctx context.Context, group int, no, version uint32) error {
	ref, err := m.Catalog.ByNumber(ctx, group, no)
	if err != nil {
		return err
	}
	cmd, err := txn.Get(ctx, ref, func(v txn.View) (*boxoffice.ChangeEvent, error) {
		ev := v.Inventory()
		return &boxoffice.ChangeEvent{
			Event: no, IfVersion: version, Meta: ev.Meta(), OnsaleAt: ev.OnsaleAt(), Rules: ev.Rules(), Limits: ev.HoldLimits(),
			OffsaleAt: max(v.Settings.EndOfDay().UnixMilli(), 1), // 0 would mean never
		}, nil
	})
	if err == nil {
		_, err = m.Replicas.Commit(ctx, group, cmd)
	}
	return err
}
