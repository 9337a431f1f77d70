package events

import (
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/waitroom"
)

// An event's settings store the max_active and new_per_minute with which it got its waiting room. Operators change them only in the
// room, so callers get the room's values, and may send either pair back.

// PresentRoom returns an event's waiting room with its present limits, or nil. Callers must not change it. An archived room admits
// nobody, and loading it is expensive, so it keeps the stored limits unless loadArchived is set.
func PresentRoom(ref *catalog.Event, loadArchived bool) (*eventspec.WaitingRoom, error) {
	room := ref.Settings.WaitingRoom
	if room == nil {
		return nil, nil
	}
	err := ref.Replicas.Reader(ref.Group).ViewRooms(func(rs *waitroom.Rooms) {
		no, exists := rs.ForEvent(ref.No)
		if _, archived := rs.Archived(no); !exists || archived && !loadArchived {
			return
		}
		maxActive, perMinute := rs.Room(no).Limits()
		room = new(*room)
		room.MaxActive = int(maxActive)
		room.NewPerMinute = int(perMinute)
	})
	return room, err
}

const evenIfArchived = true

// withStoredLimits returns room with the limits that ref's settings store if it has the present ones, and otherwise room itself.
func withStoredLimits(ref *catalog.Event, room *eventspec.WaitingRoom) (*eventspec.WaitingRoom, error) {
	present, err := PresentRoom(ref, evenIfArchived)
	if err != nil || present == nil || room == nil {
		return room, err
	}
	if room.MaxActive == present.MaxActive && room.NewPerMinute == present.NewPerMinute {
		room = new(*room)
		room.MaxActive = ref.Settings.WaitingRoom.MaxActive
		room.NewPerMinute = ref.Settings.WaitingRoom.NewPerMinute
	}
	return room, nil
}
