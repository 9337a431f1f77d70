package events

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// plannedRoom is what a change does to a waiting room. Each event of a shared room stores the room's settings, so one command
// edits the meta of all.
type plannedRoom struct {
	cmd    *boxoffice.RoomChange // nil if the room stays as it is
	others []*catalog.Event      // the other events that have the room, or get it now
	metas  [][]byte              // the new meta of each event in others
	// joining lists the events in others that join an existing room.
	joining []*catalog.Event
}

// planRoom plans an event's waiting room. selected is Change.Nights.
func (m *Manager) planRoom(ctx context.Context, ref *catalog.Event, next *settings.Settings, selected []string) (p plannedRoom, err error) {
	room := next.WaitingRoom
	if settings.SameRoom(ref.Settings.WaitingRoom, room) {
		return p, nil
	}
	open := newRoom(ref.No, ref.ID, ref.SeriesNo, next)
	p.cmd = &boxoffice.RoomChange{Open: open.Pack(), Text: settings.RoomText(room)}

	p.others, err = m.eventsOfRoom(ctx, ref.Group, open.ID, ref.ID)
	if err != nil {
		return p, err
	}
	if ref.Settings.WaitingRoom == nil {
		added, err := m.nightsToAdd(ctx, ref, next, p.others, selected)
		if err != nil {
			return p, err
		}
		if len(p.others) > 0 {
			p.joining = added
		}
		p.others = append(p.others, added...)
	}

	for _, other := range p.others {
		if !m.Catalog.Identity(ctx).Reaches(other.ID) {
			return p, fmt.Errorf("%w: the waiting room of series %s is also for events outside the key's scope", access.ErrForbidden, next.Series)
		}
		if err := p.addEvent(ctx, other, room); err != nil {
			return p, err
		}
	}
	return p, nil
}

func (p *plannedRoom) addEvent(ctx context.Context, ref *catalog.Event, room *eventspec.WaitingRoom) error {
	// If the settings have changed since ref was read, the log rejects the command, and it is planned again.
	present, err := txn.Get(ctx, ref, func(v txn.View) ([]byte, error) { return v.Inventory().Meta(), nil })
	if err != nil {
		return err
	}
	next, err := ref.Settings.WithRoom(room)
	if err != nil {
		return fmt.Errorf("%w (at %s)", err, ref.ID)
	}

	// The command replaces only the bytes of the room's text in the meta.
	edit := boxoffice.RoomEvent{Event: ref.No, IfVersion: ref.Version, PerHolder: next.Rules().PerHolder}
	edit.From, edit.To, err = settings.FindRoomText(present)
	if err != nil {
		return err
	}
	meta := edit.Meta(present, p.cmd.Text)
	if len(meta) > inventory.MaxMetaLen {
		return input.Refused(invalid.SettingsTooLong, "waiting_room", "does not fit into the settings of %s, which may take %d bytes", ref.ID, inventory.MaxMetaLen)
	}
	p.cmd.Others = append(p.cmd.Others, edit)
	p.metas = append(p.metas, meta)
	return nil
}

func (m *Manager) reserveRoom(ctx context.Context, p *plannedRoom) error {
	const changesPrices = false
	for i, other := range p.others {
		if err := m.reserve(ctx, other, p.metas[i], changesPrices, directory.Footprint{}); err != nil {
			return err
		}
	}
	return nil
}

// storeRoomRules stores the rules for guests and requests with the joining events. They must be in place first, because people
// who already wait may be admitted to these events at once. They do not fit into the room's command. If that command fails, the
// rules have no effect.
func (m *Manager) storeRoomRules(ctx context.Context, p *plannedRoom) error {
	for _, ref := range p.joining {
		cmd := &boxoffice.LimitHolds{Event: ref.No, IfVersion: ref.Version, Limits: holdLimits(&ref.Settings)}
		cmd.Limits.Offers = ref.Prices.OfferRules()

		// If the event has changed meanwhile, the log rejects the room's command too, and it is planned again.
		_, err := m.Replicas.Commit(ctx, ref.Group, cmd)
		if err != nil && !errors.Is(err, boxoffice.ErrSettingsChanged) && !errors.Is(err, shard.ErrUnknownEvent) {
			return replicas.NotApplied(err) // whatever became of this command, the change was not made
		}
	}
	return nil
}

// nightsToAdd returns the other events that get a waiting room together with ref. sharing have it already.
func (m *Manager) nightsToAdd(ctx context.Context, ref *catalog.Event, next *settings.Settings, sharing []*catalog.Event, selected []string) (added []*catalog.Event, _ error) {
	onSale, err := m.nightsOnSale(ctx, ref)
	if err != nil {
		return nil, err
	}
	if err := m.checkSharing(ctx, next, sharing); err != nil {
		return nil, err
	}
	for _, id := range onSale {
		isSelected := len(selected) == 0 || slices.Contains(selected, id)
		if next.WaitingRoom.Scope != eventspec.ScopeSeries || id == ref.ID || !isSelected {
			continue
		}
		other, err := m.Catalog.Event(ctx, id)
		if errors.Is(err, shard.ErrUnknownEvent) {
			continue
		}
		if err != nil {
			return nil, err
		}
		if other.Settings.WaitingRoom == nil {
			added = append(added, other)
		}
		if 1+len(sharing)+len(added) > waitroom.MaxNights {
			return nil, input.Invalid("waiting_room.scope", "at most %d events can share a waiting room, and series %s has more on sale: select some of its nights, or use the scope event",
				waitroom.MaxNights, next.Series)
		}
	}
	return added, checkWholePackages(slices.Concat([]*catalog.Event{ref}, added, sharing), onSale)
}

func (m *Manager) nightsOnSale(ctx context.Context, ref *catalog.Event) (ids []string, _ error) {
	ctx = replicas.WithLevel(ctx, replicas.Linearizable) // a night may just have been created
	listings, err := ref.SeriesListingsIn(ctx, catalog.Period{WithoutPast: true})
	now := m.Replicas.Reader(ref.Group).Now()
	for _, l := range listings {
		saleHasEnded := l.Offsale != 0 && l.Offsale <= now
		if !l.Cancelled && !saleHasEnded {
			ids = append(ids, l.ID)
		}
	}
	return ids, err
}

// checkWholePackages rejects a waiting room for only some nights of a package. A claim carries one admission, so nobody could buy
// the package.
func checkWholePackages(inRoom []*catalog.Event, onSale []string) error {
	outside := make(map[string]bool)
	for _, id := range onSale {
		outside[id] = true
	}
	for _, ref := range inRoom {
		delete(outside, ref.ID)
	}
	for _, ref := range inRoom {
		for _, name := range input.SortedKeys(ref.Settings.Packages) {
			if slices.ContainsFunc(ref.Settings.Packages[name].EventIDs, func(id string) bool { return outside[id] }) {
				return input.Invalid("waiting_room.scope", "a claim has one admission, so all nights of the package %s need one waiting room for the series", name)
			}
		}
	}
	return nil
}

func (m *Manager) eventsOfRoom(ctx context.Context, group int, roomID, except string) (events []*catalog.Event, _ error) {
	var numbers []uint32
	viewErr := m.Replicas.Reader(group).ViewRooms(func(rs *waitroom.Rooms) { numbers = rs.EventsOf(roomID) })
	for _, no := range numbers {
		ref, err := m.Catalog.ByNumber(ctx, group, no)
		if err == nil {
			ref, err = m.Catalog.Local(ctx, ref)
		}
		switch {
		case errors.Is(err, shard.ErrUnknownEvent):
		case err != nil:
			return nil, err
		case ref.ID != except:
			events = append(events, ref)
		}
	}
	return events, viewErr
}
