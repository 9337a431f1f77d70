package settings

import (
	"bytes"
	"encoding/json"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
)

// checkRoomChange rejects what would be unfair to those who wait, or what the log cannot change.
func checkRoomChange(was, next *eventspec.WaitingRoom) error {
	if was == nil {
		return nil
	}
	if next == nil {
		return input.Invalid("waiting_room", "cannot be removed: raise its limits, and it admits everybody at once")
	}

	// Copy the fields that may change.
	allowed := *was
	allowed.Pace = next.Pace
	allowed.SessionSeconds = next.SessionSeconds
	allowed.ReturnURLs = next.ReturnURLs
	if !SameRoom(&allowed, next) {
		return input.Invalid("waiting_room", "cannot be changed, except for pace, session_seconds and return_urls. "+
			"Set max_active and new_per_minute with PATCH /v1/events/{event_id}/room, or usher event room")
	}
	return nil
}

// WithRoom returns a copy with the waiting room of another night, whose defaults must be filled in.
func (s *Settings) WithRoom(room *eventspec.WaitingRoom) (*Settings, error) {
	next := *s
	next.WaitingRoom = room
	return &next, next.checkRoomLimits()
}

const roomMember = "waiting_room"

// RoomText returns a waiting room as a JSON member, with the comma before it. With FindRoomText, it lets a change of a shared
// room replace just the room in each night's meta.
func RoomText(room *eventspec.WaitingRoom) []byte {
	value, _ := json.Marshal(room) // it cannot fail for this type
	return append([]byte(`,"`+roomMember+`":`), value...)
}

// FindRoomText returns the range meta[from:to] that RoomText must replace. Without a room, that is the empty range after the last
// member. The room is never the first member, so its range begins with a comma.
func FindRoomText(meta []byte) (from, to uint32, _ error) {
	d := json.NewDecoder(bytes.NewReader(meta))
	if _, err := d.Token(); err != nil {
		return 0, 0, err
	}

	for d.More() {
		from = to
		name, err := d.Token()
		if err != nil {
			return 0, 0, err
		}
		if err := d.Decode(new(json.RawMessage)); err != nil {
			return 0, 0, err
		}
		to = uint32(d.InputOffset())
		if name == roomMember {
			return from, to, nil
		}
	}
	return to, to, nil
}
