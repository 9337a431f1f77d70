package events

import (
	"context"
	"encoding/json"
	"time"

	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

const PollInterval = 10 * time.Second

// notifyWithin keeps an upgraded cluster from publishing the end of every event that it ever had.
const notifyWithin = 7 * 24 * time.Hour

// Watch starts the job of a group's leader for events that are over or cancelled.
func (m *Manager) Watch(term *jobs.Runner, group int) {
	ctx := term.Context()
	starts := make(map[uint32]cachedStart)
	lastDays := make(map[uint32]lastDay)
	term.Poll(PollInterval, func() time.Duration {
		m.endOverdueSales(ctx, group, lastDays)
		m.endEvents(ctx, group, starts)
		m.cancelElsewhere(ctx, group)
		return jobs.Never
	})
}

// endEvents publishes in the feed which events have ended. starts saves decoding the settings at each poll while a notification
// is not due.
func (m *Manager) endEvents(ctx context.Context, group int, starts map[uint32]cachedStart) {
	type event struct {
		no      uint32
		version uint32
		meta    []byte
		offsale int64
	}

	// Copy the settings under the lock, and decode them without it.
	now := m.Wall()
	var over []event
	_ = m.Replicas.Reader(group).ViewOffice(func(o *boxoffice.Office) { // a replica that has halted ends nothing
		for no := range uint32(o.Seats().Events()) {
			if o.Seats().Archived(no) {
				delete(starts, no)
				continue
			}
			version := o.SettingsVersion(no)
			cached := starts[no]
			isKnownNotDue := cached.version == version && !isTimeToNotify(cached.at, now)
			if isKnownNotDue || !o.NeedsEndedNotification(now.UnixMilli(), no) {
				continue
			}
			ev := o.Seats().Event(no)
			over = append(over, event{no: no, version: version, meta: ev.Meta(), offsale: ev.OffsaleAt()})
			if len(over) == boxoffice.MaxEnded {
				break // the next poll finds the others
			}
		}
	})

	cmd := &boxoffice.EndEvents{}
	for _, ev := range over {
		var s settings.Settings
		switch err := json.Unmarshal(ev.meta, &s); {
		case err != nil:
			starts[ev.no] = cachedStart{version: ev.version} // the zero time is never due, so this version is not decoded again
		case !isTimeToNotify(s.StartsAt, now):
			starts[ev.no] = cachedStart{s.StartsAt, ev.version}
		case settings.HasEnded(s.StartsAt, ev.offsale, now):
			cmd.Events = append(cmd.Events, ev.no)
		}
	}
	if len(cmd.Events) == 0 {
		return
	}
	if _, err := m.Replicas.Commit(ctx, group, cmd); err != nil {
		m.Logger.Debug("usher: the end of events could not be stored; retrying", "group", group, "err", err)
	}
}

func isTimeToNotify(startsAt, now time.Time) bool {
	since := now.Sub(startsAt)
	return settings.EndsAfter <= since && since <= settings.EndsAfter+notifyWithin
}

// cancelElsewhere cancels the bundles of cancelled events whose home is another group, since only the home can.
func (m *Manager) cancelElsewhere(ctx context.Context, group int) {
	var found []records.Home
	_ = m.Replicas.Reader(group).ViewOffice(func(o *boxoffice.Office) {
		for event, n := range o.CancelElsewhere() {
			if o.Seats().Event(event).Booking(n).State == inventory.BookingBooked {
				found = append(found, records.HomeOf(o.Seats(), group, event, n))
			}
		}
	})
	for _, home := range found {
		if err := m.cancelBundle(ctx, home); err != nil {
			m.Logger.Debug("usher: a booking of a cancelled event could not be cancelled in another group; retrying", "group", home.Group, "err", err)
		}
	}
}

func (m *Manager) cancelBundle(ctx context.Context, home records.Home) error {
	if err := m.Replicas.CatchUp(ctx, home.Group, replicas.Linearizable); err != nil {
		return err
	}
	bundle, err := home.Read(m.Replicas)
	if err != nil || bundle.State != shard.BundleBooked {
		return err
	}
	first := bundle.Parts[0]
	_, err = m.Replicas.Commit(ctx, home.Group, &shard.CancelSeats{Event: first.Event, Booking: first.Booking})
	if err == nil {
		m.Bundles.TellOfBooking(ctx, home.Group, first.Event, first.Booking)
	}
	return err
}
