package waitroom

// MoveOpening changes when the room of an event opens, in unix ms; 0: immediately. It changes nothing if the event has
// no room, or one that has opened: nobody could go back to its lobby.
func (rs *Rooms) MoveOpening(now int64, event uint32, opensAt int64) {
	if r := rs.roomOfEvent(event); r != nil {
		r.moveOpening(now, opensAt)
	}
}

func (r *Room) moveOpening(now, opensAt int64) {
	r.openIfDue(now)
	if r.phase == Before && r.cfg.OpensAt != opensAt {
		r.cfg.OpensAt = opensAt
		r.version++
	}
}

// EventsWith returns the events that share the room of an event; nil: it has no room. Callers must not change them.
func (rs *Rooms) EventsWith(event uint32) []uint32 {
	switch no, ok := rs.ForEvent(event); {
	case !ok:
		return nil
	case rs.archived[no] != nil:
		return rs.archived[no].events
	default:
		return rs.list[no].events
	}
}
