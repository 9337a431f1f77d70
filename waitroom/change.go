package waitroom

import (
	"slices"

	"github.com/usherhq/usher/shard/fields"
)

// RefuseEvents checks whether all the events can share the room that c opens, or the existing room with c's ID. A command that
// carries a packed OpenRoom calls it first, so that all its events get the room or none does. It returns the error that
// Rooms.Open would return for one of them, or nil. events must include the events that the room has already, except deleted ones.
// Errors: ErrBadRequest, ErrTooManyNights (too many events for one room). Read-only.
func (rs *Rooms) RefuseEvents(c *OpenRoom, events []uint32) error {
	no, exists := rs.byID[c.ID]
	hasOtherRoom := func(event uint32) bool {
		other, has := rs.byEvent[event]
		isThisRoom := exists && other == no
		return has && !isThisRoom
	}
	guarantee := c.Config.Guarantee
	if exists && !guarantee {
		guarantee = rs.Room(no).cfg.Guarantee
	}
	switch {
	case len(events) > MaxNights:
		return ErrTooManyNights
	case !c.valid():
		return ErrBadRequest
	case guarantee && len(events) > 1: // a guarantee covers one event
		return ErrBadRequest
	case slices.ContainsFunc(events, hasOtherRoom):
		return ErrBadRequest
	case exists && rs.Room(no).channel != "": // a channel's room takes no events directly
		return ErrBadRequest
	case !exists && len(rs.list) >= maxRooms:
		return ErrBadRequest
	}
	return nil
}

func (c *OpenRoom) valid() bool { return c.ID != "" && len(c.ID) <= MaxID && c.Config.valid() }

// Pack encodes the command, so that a command of another package can carry it. It returns nil if a field exceeds its limit.
func (c *OpenRoom) Pack() []byte {
	packed, err := new(fields.Fields).Encode(nil, c, opOpenWithOptions.Number)
	if err != nil {
		return nil
	}
	return packed
}

// UnpackRoom decodes the result of OpenRoom.Pack. For any other data it returns the zero value, which RefuseEvents rejects.
func UnpackRoom(packed []byte) (c OpenRoom) {
	rest, err := new(fields.Fields).Decode(packed, &c, opOpenWithOptions.Number)
	if err != nil || len(rest) > 0 {
		return OpenRoom{}
	}
	return c
}
