package settings

import (
	"bytes"
	"encoding/json"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
)

// This file supports changes of a waiting room's settings. A room may be shared by many events of a series, its nights, and each
// stores the room in its own settings as JSON. FindRoomText and RoomText let a change replace just the room in that text.

// checkRoomChange rejects a change of a waiting room that would be unfair to those who wait, or that the log cannot make. Either room
// may be nil.
func checkRoomChange(was, next *eventspec.WaitingRoom) error {
	if was == nil {
		return nil
	}
	if next == nil {
		return input.Invalid("waiting_room", "cannot be removed: raise its limits, and it admits everybody at once")
	}

	// Copy the fields that may change. Any difference that remains is forbidden.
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

// WithRoom returns a copy of the settings with the waiting room of another night. That room's defaults must be filled in.
func (s *Settings) WithRoom(room *eventspec.WaitingRoom) (*Settings, error) {
	next := *s
	next.WaitingRoom = room
	return &next, next.checkRoomLimits()
}

const roomMember = "waiting_room"

// RoomText returns a waiting room as a member of encoded settings, with the comma before it.
func RoomText(room *eventspec.WaitingRoom) []byte {
	value, _ := json.Marshal(room) // it cannot fail for this type
	return append([]byte(`,"`+roomMember+`":`), value...)
}

// FindRoomText returns the range meta[from:to] of encoded settings that the result of RoomText must replace. If the settings have
// no waiting room, that is the empty range after their last member. The room is never the first member, so the range begins with a
// comma.
func FindRoomText(meta []byte) (from, to uint32, _ error) {
	d := json.NewDecoder(bytes.NewReader(meta))
	if _, err := d.Token(); err != nil {
		return 0, 0, err
	}

	// Go through the object's members. from and to are the offsets at which the previous and the current member end.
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
