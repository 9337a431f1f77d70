package waitroom

import (
	"slices"
	"strconv"
)

// Tickets refer to a room's events by index, so a deleted event stays in the room's list, with its sale over, until a new event
// reuses its index.

// EventDeleted discards the tickets and invitations of an event's rooms, if all their events are deleted. Each room keeps its number
// and stays closed, and its id becomes free for a new room.
func (rs *Rooms) EventDeleted(now int64, event uint32, deleted func(event uint32) bool) {
	no, ok := rs.byEvent[event]
	if !ok {
		return
	}
	general := rs.roomForWrite(no)
	if slices.ContainsFunc(general.events, func(e uint32) bool { return !deleted(e) }) {
		return
	}
	for _, r := range append(rs.channelRooms(event), general) {
		rs.empty(now, r)
	}
}

func (rs *Rooms) empty(now int64, old *Room) {
	no := old.no
	cfg := old.cfg
	cfg.OpensAt = 0
	cfg.Lobby = false
	r := newRoom(rs, no, &OpenRoom{ID: "deleted/" + strconv.Itoa(int(no)), Config: cfg, Secret: old.secret, Epoch: old.epoch}, now)
	r.events = old.events
	r.channel = old.channel
	r.generalNo = old.generalNo

	// The list of changes begins only now, so processes that follow the old room's tickets must read them all again.
	r.version = old.version + 1
	r.changes.floor = r.version
	r.setState(now, &Set{State: Closed})

	delete(rs.byID, old.id)
	rs.list[no] = r
	rs.byID[r.id] = no
}

// ReuseNight keeps a long-running room from filling up with deleted events. If c is about to add an event to a room that has at least
// NarrowNights events, one of which is deleted, the new event takes the deleted event's index. Call it before c is applied.
func (rs *Rooms) ReuseNight(now int64, c *OpenRoom, deleted func(event uint32) bool) {
	no, exists := rs.byID[c.ID]
	if _, hasRoom := rs.byEvent[c.Event]; hasRoom {
		return // c is a retry, or will be rejected
	}
	if !exists || rs.Room(no).channel != "" {
		return // c adds no event to an existing general room
	}

	events := rs.Room(no).events
	night := slices.IndexFunc(events, deleted)
	if len(events) < NarrowNights || night < 0 {
		return
	}

	// Tickets that wanted the deleted event must not wait for the new one.
	for _, r := range append(rs.channelRooms(events[0]), rs.roomForWrite(no)) {
		r.openIfDue(now)
		r.forgetNight(now, night)
		r.events = slices.Clone(events)
		r.events[night] = c.Event
		r.version++
	}
	delete(rs.byEvent, events[night])
	rs.byEvent[c.Event] = no
	rs.onWrite(c.Event)
}

// forgetNight removes a night from the live tickets. A ticket with no other night leaves, unless it is admitted, because an
// admission is for all events of the room.
func (r *Room) forgetNight(now int64, night int) {
	for n := range r.kept() {
		set := r.wanted(n).Set()
		state := r.ticket(n).current()
		if !state.live() || set&(1<<night) == 0 {
			continue
		}
		if wantsOtherNights := set != 1<<night; wantsOtherNights {
			r.replaceWanted(n, r.wanted(n).without(night))
		} else if !state.isInside() {
			r.leave(now, n)
		}
	}
}

// replaceWanted narrows the nights of live ticket n to a subset.
func (r *Room) replaceWanted(n uint32, wanted Nights) {
	old := r.wanted(n)
	page, offset := r.pageForWrite(n)
	r.sum -= page.sum(n)
	page.setWanted(offset, wanted)
	r.sum += page.sum(n)
	r.noteChange(n)

	state := r.ticket(n).current()
	if state.waits() {
		request := r.request(n)
		r.demand.add(old, &request, -1)
		r.demand.add(wanted, &request, 1)
	}
	switch state {
	case Waiting:
		r.countSet(old.Set(), -1)
		r.countSet(wanted.Set(), 1)
	case Deferred:
		r.deferred.sets.add(old.Set(), -1)
		r.deferred.sets.add(wanted.Set(), 1)
	}
}
