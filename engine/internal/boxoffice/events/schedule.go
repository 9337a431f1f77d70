package events

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// saleEndAfter returns the end of the sale under next, in unix ms, or 0 for never.
func saleEndAfter(ref *catalog.Event, next *settings.Settings) (int64, error) {
	if end, chosen := next.ChosenOffsale(); chosen {
		return max(end.UnixMilli(), 1), nil
	}
	was := &ref.Settings
	_, wasChosen := was.ChosenOffsale()
	hasSameDates := was.EventDate == next.EventDate && was.Timezone == next.Timezone && sameTime(was.OnsaleAt, next.OnsaleAt)
	if !wasChosen && hasSameDates {
		return ref.Offsale, nil // an event of an earlier release may have no end until endOverdueSales gives it one
	}
	return next.DefaultOffsale()
}

// scansToUndo returns the unix ms before which door scans were for the event's former date, or 0 if there are none to undo. Scans
// on the new date count, because the date may only have been corrected.
func scansToUndo(ctx context.Context, ref *catalog.Event, next *settings.Settings) (int64, error) {
	if next.EventDate == ref.Settings.EventDate {
		return 0, nil
	}
	return txn.Get(ctx, ref, func(v txn.View) (int64, error) {
		if len(v.Office.Doors(v.No)) == 0 {
			return 0, nil
		}
		return next.StartOfDay().UnixMilli(), nil
	})
}

func (m *Manager) scheduleWarnings(ctx context.Context, ref *catalog.Event, next *settings.Settings, offsale int64) ([]chart.Problem, error) {
	was := settings.Schedule{Settings: &ref.Settings, Offsale: ref.Offsale}
	now := m.Replicas.Reader(ref.Group).Now()
	all := settings.Schedule{Settings: next, Offsale: offsale}.Warnings(was, time.UnixMilli(now))
	if next.MovedFrom(was.Settings) {
		stay, err := postponementWarnings(ctx, ref, next)
		if err != nil {
			return nil, err
		}
		all = append(all, stay...)
		n, err := countHolds(ctx, ref, next.Outlasts(now))
		if err != nil {
			return nil, err
		}
		if n > 0 {
			all = append(all, chart.Problem{Where: "event_date", Problem: fmt.Sprintf(
				"holds that outlast the event on %s: %d. If they are not paid, their seats stay empty: shorten or release them", next.When(), n)})
		}
	}
	return all, nil
}

func countHolds(ctx context.Context, ref *catalog.Event, matches func(expires int64) bool) (int, error) {
	return txn.Get(ctx, ref, func(v txn.View) (count int, _ error) {
		ev := v.Inventory()
		for n := ev.NextHeld(0); n != 0; n = ev.NextHeld(n) {
			if h, _ := ev.Hold(n); matches(h.Expires()) {
				count++
			}
		}
		return count, nil
	})
}

func sameTime(a, b *time.Time) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Equal(*b)
}

// checkTimeIsFree returns ErrEventExists if another event that is not cancelled has the same venue, space, date and time. Unique
// ids do not ensure that, because a postponed event keeps its id. It reads this node's replicas, so it can miss a concurrent
// change.
func checkTimeIsFree(ctx context.Context, c *catalog.Catalog, s *settings.Settings, ownID string) error {
	candidates, err := eventsPossiblyAt(c, s)
	if err != nil {
		return err
	}
	for _, id := range candidates {
		if id == ownID {
			continue
		}
		other, err := c.Event(ctx, id)
		if errors.Is(err, shard.ErrUnknownEvent) {
			continue
		}
		if err != nil {
			return err
		}
		if !other.Settings.Clashes(s) {
			continue
		}
		cancelled, err := other.Cancellation()
		if err != nil {
			return err
		}
		if cancelled.At == 0 {
			return fmt.Errorf("%w: %s takes place at that date and time. Choose another date, show_time or space", shard.ErrEventExists, id)
		}
	}
	return nil
}

// scannedAtMost is the most events of a venue that are scanned. A larger venue uses the catalog's index, which a node otherwise
// builds only to list events.
const scannedAtMost = 512

// eventsPossiblyAt returns the venue's events whose ids show the date and time of s, or whose settings were changed.
func eventsPossiblyAt(c *catalog.Catalog, s *settings.Settings) (ids []string, err error) {
	idPrefix := s.Slot()
	byGroup := make([][]*directory.Listed, c.Replicas.Groups())
	isLarge := false
	if err := c.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		isLarge = len(d.EventsAt(s.VenueID)) > scannedAtMost
		if isLarge {
			return
		}
		for _, id := range d.EventsAt(s.VenueID) {
			if p := d.Listed(id); strings.HasPrefix(id, idPrefix) {
				ids = append(ids, id)
			} else {
				byGroup[p.Group] = append(byGroup[p.Group], p)
			}
		}
	}); err != nil {
		return nil, err
	}
	if isLarge {
		return eventsListedAt(c, s)
	}

	for group, placed := range byGroup {
		if len(placed) == 0 || c.Replicas.Halted(group) {
			continue
		}
		if err := c.Replicas.Reader(group).ViewOffice(func(o *boxoffice.Office) {
			for _, p := range placed {
				if no, ok := o.Seats().Find(p.ID); ok && !o.Seats().Archived(no) && o.SettingsVersion(no) > 1 { // 1 is the version at creation
					ids = append(ids, p.ID)
				}
			}
		}); err != nil {
			return nil, err
		}
	}
	return ids, nil
}

func eventsListedAt(c *catalog.Catalog, s *settings.Settings) (ids []string, _ error) {
	sameDay, err := c.List(catalog.Filter{VenueID: s.VenueID, From: s.EventDate, To: s.EventDate})
	if err != nil {
		return nil, err
	}
	for l := range sameDay {
		// If the event's replica has halted, only its id can tell its time.
		isHaltedAtSlot := l.Halted && strings.HasPrefix(l.ID, s.Slot())
		if l.IsAt(s.EventDate, s.ShowTime) || isHaltedAtSlot {
			ids = append(ids, l.ID)
		}
	}
	return ids, nil
}

func existsError(ctx context.Context, c *catalog.Catalog, id string) error {
	if settings.IsStockID(id) {
		return fmt.Errorf("%w: the stock %s. To correct its settings, change it", shard.ErrEventExists, id)
	}
	if ref, err := c.Event(ctx, id); err == nil {
		fate := ""
		if ref.Settings.EventID() != id {
			fate = "moved to " + ref.Settings.When()
			if ref.Settings.Space != "" {
				fate += " in " + ref.Settings.Space
			}
		} else if cancelled, _ := ref.Cancellation(); cancelled.At != 0 {
			fate = "cancelled"
		}
		if fate != "" {
			return fmt.Errorf("%w: %s was %s and keeps its id. To create another event at its old date and time, use id_suffix %d",
				shard.ErrEventExists, id, fate, max(ref.Settings.IDSuffix, 1)+1)
		}
	}
	return fmt.Errorf("%w: %s. To correct its settings, change it. Another event on that day needs a different show_time or space", shard.ErrEventExists, id)
}
