package waitroom

import (
	"slices"
	"strconv"
)

// A deleted event stays among the events ("nights") of its room, because tickets refer to them by index. Its sale is over. In the
// methods of this file, deleted says which events were deleted.

// EventDeleted discards the tickets and invitations of an event's room, if all its events are deleted. The room keeps its number
// and stays closed. Its id is free for a new room.
func (rs *Rooms) EventDeleted(now int64, event uint32, deleted func(event uint32) bool) {
	no, ok := rs.byEvent[event]
	if !ok {
		return
	}
	old := rs.roomForWrite(no)
	if slices.ContainsFunc(old.events, func(e uint32) bool { return !deleted(e) }) {
		return
	}
	for _, r := range append(rs.channelRooms(event), old) {
		rs.empty(now, r)
	}
}

// empty replaces a room by a closed one without tickets.
func (rs *Rooms) empty(now int64, old *Room) {
	no, cfg := old.no, old.cfg
	cfg.OpensAt = 0
	cfg.Lobby = false
	r := newRoom(rs, no, &OpenRoom{ID: "deleted/" + strconv.Itoa(int(no)), Config: cfg, Secret: old.secret, Epoch: old.epoch}, now)
	r.events = old.events
	r.channel = old.channel
	r.generalNo = old.generalNo
	r.version = old.version + 1
	r.changes.floor = r.version
	r.setState(now, &Set{State: Closed})
	delete(rs.byID, old.id)
	rs.list[no] = r
	rs.byID[r.id] = no
}

// ReuseNight gives the event of c the place of a deleted one, if its room has at least NarrowNights events. Call it before c is
// applied.
func (rs *Rooms) ReuseNight(now int64, c *OpenRoom, deleted func(event uint32) bool) {
	no, exists := rs.byID[c.ID]
	if _, hasRoom := rs.byEvent[c.Event]; hasRoom || !exists || rs.Room(no).channel != "" {
		return
	}
	events := rs.Room(no).events
	at := slices.IndexFunc(events, deleted)
	if len(events) < NarrowNights || at < 0 {
		return
	}
	for _, r := range append(rs.channelRooms(events[0]), rs.roomForWrite(no)) {
		r.openIfDue(now)
		r.forgetNight(now, at)
		r.events = slices.Clone(events)
		r.events[at] = c.Event
		r.version++
	}
	delete(rs.byEvent, events[at])
	rs.byEvent[c.Event] = no
	rs.onWrite(c.Event)
}

// forgetNight removes a night from the live tickets that name it. Those that wait for no other night leave. An admission is for all
// events of the room, so it stays.
func (r *Room) forgetNight(now int64, night int) {
	for n := uint32(1); n <= r.tickets; n++ {
		was := r.wanted(n)
		state := r.ticket(n).current()
		set := was.Set()
		switch {
		case !state.live() || set&(1<<night) == 0:
		case set != 1<<night:
			rest := was.without(night)
			if q := r.request(n); state.waits() {
				r.demand.add(was, &q, -1)
				r.demand.add(rest, &q, 1)
			}
			page, i := r.pageForWrite(n)
			r.sum -= page.sum(n)
			page.setWanted(i, rest)
			r.sum += page.sum(n)
			r.noteChange(n)
			if state == Waiting {
				r.countSet(set, -1)
				r.countSet(rest.Set(), 1)
			}
			if state == Deferred {
				r.deferred.sets.add(set, -1)
				r.deferred.sets.add(rest.Set(), 1)
			}
		case state.waits() || state == Deferred:
			r.leave(now, n)
		}
	}
}

// without returns the other nights of n, in the same order.
func (n Nights) without(night int) Nights {
	rest, _ := Prefer(slices.DeleteFunc(n.List(MaxNights), func(other int) bool { return other == night })...)
	return rest
}
