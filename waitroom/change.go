package waitroom

import (
	"slices"

	"github.com/usherhq/usher/shard/fields"
)

// Pack encodes the command, so that a command of another package can carry it. It returns nil if a field exceeds its limit.
func (c *OpenRoom) Pack() []byte {
	packed, err := new(fields.Fields).Encode(nil, c, opOpenWithOptions.Number)
	if err != nil {
		return nil
	}
	return packed
}

// UnpackRoom reverses OpenRoom.Pack. For other data it returns the zero value, which RefuseEvents rejects.
func UnpackRoom(packed []byte) (c OpenRoom) {
	rest, err := new(fields.Fields).Decode(packed, &c, opOpenWithOptions.Number)
	if err != nil || len(rest) > 0 {
		return OpenRoom{}
	}
	return c
}

// RefuseEvents returns why Open would fail for one of the events, if they were all to share the room of c; nil: it would not. The
// events include those that the room has already, except deleted ones. Errors: ErrBadRequest, ErrTooManyNights. Read-only.
func (rs *Rooms) RefuseEvents(c *OpenRoom, events []uint32) error {
	no, exists := rs.byID[c.ID]
	hasOtherRoom := func(event uint32) bool {
		other, has := rs.byEvent[event]
		return has && (!exists || other != no)
	}
	guarantee := c.Config.Guarantee || exists && rs.Room(no).cfg.Guarantee
	switch {
	case len(events) > MaxNights:
		return ErrTooManyNights
	case !c.valid() || guarantee && len(events) > 1 || slices.ContainsFunc(events, hasOtherRoom):
		return ErrBadRequest
	case exists && rs.Room(no).channel != "", !exists && len(rs.list) >= maxRooms:
		return ErrBadRequest
	}
	return nil
}

// EventsOf returns the events of the room with that id; nil: there is no such room. Callers must not change them. Read-only.
func (rs *Rooms) EventsOf(id string) []uint32 {
	no, exists := rs.byID[id]
	if !exists {
		return nil
	}
	return rs.Room(no).events
}

// Reconfigure gives the rooms of an event the Session and Auto of a valid Config. Sessions that have begun keep their end.
func (rs *Rooms) Reconfigure(now int64, event uint32, c *Config) {
	for _, no := range rs.Family(event) {
		r := rs.roomForWrite(no)
		r.openIfDue(now)
		r.cfg.Session = c.Session
		if r.cfg.Auto != c.Auto {
			r.addCredit(now)
			r.cfg.Auto = c.Auto
			r.restartPace()
		}
		r.version++
	}
}

func (c *OpenRoom) valid() bool { return c.ID != "" && len(c.ID) <= MaxID && c.Config.valid() }
