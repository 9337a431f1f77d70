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

// This file plans adding a waiting room to an existing event, or changing its room. The events of a series ("nights") can share one
// room, and each stores the room's settings. One command therefore edits the encoded settings, or "meta", of all of them at once.

// plannedRoom is what a change of an event does to its waiting room, and to the room's other events.
type plannedRoom struct {
	cmd    *boxoffice.RoomChange // nil if the room stays as it is
	others []*catalog.Event      // the other events that have the room, or get it now
	metas  [][]byte              // the new encoded settings of each event in others
	// joining lists the events among others that join an existing room, in which buyers may already wait.
	joining []*catalog.Event
}

// planRoom plans the waiting room of an event that is to have the settings next. selected lists the events that a new room of the
// series is for. If it is empty, that is all events whose sale has not ended.
func (m *Manager) planRoom(ctx context.Context, ref *catalog.Event, next *settings.Settings, selected []string) (p plannedRoom, err error) {
	room := next.WaitingRoom
	if settings.SameRoom(ref.Settings.WaitingRoom, room) {
		return p, nil
	}
	open := newRoom(ref.No, ref.ID, ref.SeriesNo, next)
	p.cmd = &boxoffice.RoomChange{Open: open.Pack(), Text: settings.RoomText(room)}

	// Find the events that have the room already, and those that get it now.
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

// addEvent plans the new settings of one of the room's other events.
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

	// The command does not carry the whole settings. It replaces the bytes from edit.From to edit.To with the room's new text.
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

// reserveRoom takes the new settings of a room's other events from their venues' quotas.
func (m *Manager) reserveRoom(ctx context.Context, p *plannedRoom) error {
	const changesPrices = false
	for i, other := range p.others {
		if err := m.reserve(ctx, other, p.metas[i], changesPrices, directory.Footprint{}); err != nil {
			return err
		}
	}
	return nil
}

// storeRoomRules stores two sets of rules with the events that are about to join a room: the rules for guests, and those for
// "requests", in which waiting buyers name the seats that they want. The rules must be in place first, because people who already wait
// in the room may be admitted to these events at once. They do not fit into the room's command, so each event gets a separate command.
// If the room's command then fails, no harm is done: without a room the rules have no effect.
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

// nightsToAdd returns the other events that get a waiting room together with ref. sharing are those that have the room already.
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
			continue // it has just been deleted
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

// nightsOnSale returns the ids of the events in the series of ref whose sale has not ended. It may not have begun.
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

// checkWholePackages rejects a waiting room for only some nights of a package. A package is held in one claim, and a claim carries the
// admission of one waiting room. If the nights did not all share that room, nobody could buy the package.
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

// eventsOfRoom returns the events that share a waiting room on this replica. It omits deleted events, and the event with the id
// except.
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
