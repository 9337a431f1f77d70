package events

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/waitroom"
)

var ErrNoWaitingRoom = errors.New("usher: the event has no waiting room")

// Room returns an event's waiting room. It opens the room if a release without waiting rooms created the event.
func (m *Manager) Room(ctx context.Context, ref *catalog.Event) (*catalog.Room, error) {
	if room := ref.KnownRoom(); room != nil {
		return room, nil
	}
	if ref.Settings.WaitingRoom == nil {
		return nil, fmt.Errorf("%w: %s", ErrNoWaitingRoom, ref.ID)
	}
	room, night, err := m.Queues.RoomOfEvent(ctx, ref.Group, ref.No) // night: the event's index among those that share the room
	if errors.Is(err, replicas.ErrNotHere) {
		if err = m.openRoom(ctx, ref.Group, ref.No, ref.ID, ref.SeriesNo, &ref.Settings); err != nil {
			return nil, err
		}
		if err = m.Replicas.AwaitWrites(ctx, ref.Group); err == nil {
			room, night, err = m.Queues.RoomOfEvent(ctx, ref.Group, ref.No)
		}
	}
	if err != nil {
		return nil, err
	}
	found := &catalog.Room{Room: room, Night: night}
	ref.RememberRoom(found)
	return found, nil
}

// openRoom creates the event's waiting room, or adds the event to its series' room. It is safe to retry: later random values have
// no effect.
func (m *Manager) openRoom(ctx context.Context, group int, event uint32, id string, seriesNo uint32, s *settings.Settings) error {
	room := newRoom(event, id, seriesNo, s)
	if _, err := m.Replicas.Commit(ctx, group, room); err != nil {
		return fmt.Errorf("usher: cannot open waiting room %s in group %d: %w", room.ID, group, err)
	}
	return nil
}

func newRoom(event uint32, id string, seriesNo uint32, s *settings.Settings) *waitroom.OpenRoom {
	room := &waitroom.OpenRoom{ID: "event/" + id, Event: event, Config: s.RoomConfig()}
	if s.WaitingRoom.Scope == eventspec.ScopeSeries {
		room.ID = seriesRoomID(s.Series, seriesNo)
	}
	rand.Read(room.Secret[:])
	rand.Read(room.Seed[:])
	rand.Read(room.Epoch[:])
	return room
}

func seriesRoomID(series string, no uint32) string {
	if no == 0 {
		return "series/" + series
	}
	return fmt.Sprint("series/", series, "/", no)
}

// checkRoom rejects a new event whose waiting room differs from the one that its series shares. Of two events created at the same
// moment, the first one's settings count.
func (m *Manager) checkRoom(ctx context.Context, set *settings.Settings, by directory.Scope) error {
	if set.WaitingRoom == nil || set.WaitingRoom.Scope != eventspec.ScopeSeries {
		return nil
	}
	sharing, err := m.inRoomWith(ctx, set, by)
	if err != nil {
		return err
	}
	if len(sharing) == 0 {
		return m.checkNoneLeftOut(ctx, set, by)
	}
	return m.checkSharing(ctx, set, sharing)
}

// recentCreations is how far back inRoomWith looks for an interrupted creation. Each later creation completes it, so only
// concurrent ones can have come since. The bound keeps a new night's cost from growing with its series.
const recentCreations = 256

func (m *Manager) inRoomWith(ctx context.Context, set *settings.Settings, by directory.Scope) ([]*catalog.Event, error) {
	if err := m.Replicas.AwaitWrites(ctx, directoryGroup); err != nil {
		return nil, err
	}
	var first *directory.Listed
	var unfinished []*directory.Listed
	err := m.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		var no uint32
		first, no = d.FirstOfSeries(set.Series, set.VenueID, by)
		for _, id := range d.NewestNamed(set.Series, recentCreations) {
			if l := d.Listed(id); l.SeriesNo == no && !l.Active && id != set.EventID() {
				unfinished = append(unfinished, l)
			}
		}
	})
	if err != nil || first == nil {
		return nil, err
	}
	for _, l := range unfinished {
		if err := m.finishIfInRoom(ctx, l); err != nil {
			return nil, err
		}
	}
	group := int(first.Group)
	if err := m.Replicas.CatchUp(ctx, group, replicas.Linearizable); err != nil {
		return nil, err
	}
	return m.eventsOfRoom(ctx, group, seriesRoomID(set.Series, first.SeriesNo), set.EventID())
}

// finishIfInRoom completes the creation of an event that has a waiting room, since it is not in the room until then.
func (m *Manager) finishIfInRoom(ctx context.Context, l *directory.Listed) error {
	other, err := m.peek(l)
	if err != nil || other == nil || other.WaitingRoom == nil {
		return err
	}
	if _, err := m.Catalog.Event(ctx, l.ID); !errors.Is(err, shard.ErrUnknownEvent) {
		return err
	}
	return nil
}

// checkNoneLeftOut rejects a new event that would open its series' room while other nights are on sale without one. Only a change
// can give them the room in the entry that opens it.
func (m *Manager) checkNoneLeftOut(ctx context.Context, set *settings.Settings, by directory.Scope) error {
	var series []*directory.Listed
	if err := m.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { series, _ = d.Series(set.Series, set.VenueID, by) }); err != nil {
		return err
	}
	now := m.Replicas.Reader(directoryGroup).Now()
	for _, l := range slices.Backward(series) {
		other, err := m.peek(l)
		if err != nil {
			return err
		}
		if other == nil || l.ID == set.EventID() || other.WaitingRoom != nil || other.cancelled {
			continue
		}
		if other.offsale == 0 || other.offsale > now {
			return input.Invalid("waiting_room.scope", "is series, but %s of series %s is on sale without a waiting room: add the room to that event first, or use the scope event",
				m.nameFor(ctx, l.ID), set.Series)
		}
	}
	return nil
}

// nameFor hides the id of an event outside the caller's scope.
func (m *Manager) nameFor(ctx context.Context, eventID string) string {
	if !m.Catalog.Identity(ctx).Reaches(eventID) {
		return "another event"
	}
	return eventID
}

func (m *Manager) checkSharing(ctx context.Context, set *settings.Settings, sharing []*catalog.Event) error {
	if len(sharing) == 0 {
		return nil
	}
	room, err := withStoredLimits(sharing[0], set.WaitingRoom)
	switch {
	case err != nil:
		return err
	case !settings.SameRoom(sharing[0].Settings.WaitingRoom, room):
		return input.Invalid("waiting_room", "differs from that of %s: the events of series %s share one", m.nameFor(ctx, sharing[0].ID), set.Series)
	case len(sharing) >= waitroom.MaxNights:
		return input.Invalid("waiting_room.scope", "series %s already has %d events that share a waiting room, which is the maximum: use the scope event, or another series", set.Series, len(sharing))
	}
	return nil
}
