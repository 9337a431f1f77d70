package waitroom

import "sort"

// keptChanges is how many changes of tickets a room remembers at least. It never has more than twice as many.
const keptChanges = 8192

// changeLog lists the tickets that changed last. It is in neither snapshots nor digests, and no command reads it.
type changeLog struct {
	list  []ticketChange // oldest first
	floor uint64         // list has all changes made after the room had this version
}

type ticketChange struct {
	after  uint64 // the room's version before the change
	ticket uint32
}

// noteChange records that ticket n has changed. The command must raise the room's version afterwards.
func (r *Room) noteChange(n uint32) {
	c := &r.changes
	if len(c.list) == 2*keptChanges {
		c.floor = c.list[keptChanges-1].after + 1
		c.list = append(c.list[:0], c.list[keptChanges:]...)
	}
	c.list = append(c.list, ticketChange{r.version, n})
}

// Stamp changes when the request of ticket n changes, or it gets or loses a Contact. It is 0 without both, and for an unknown ticket.
func (r *Room) Stamp(n uint32) uint64 {
	if !r.hasTicket(n) {
		return 0
	}
	request := r.request(n)
	if r.Contact(n) != nil {
		return ^requestSum(n, &request)
	}
	return requestSum(n, &request)
}

// ChangedSince returns the tickets whose state, wanted events, Stamp, offer or admission token have changed since a version of the room,
// perhaps with repeats. Joining and getting a place in the draw do not count. ok is false if the version is too old.
func (r *Room) ChangedSince(version uint64) (tickets []uint32, ok bool) {
	if version < r.changes.floor {
		return nil, false
	}
	list := r.changes.list
	for _, c := range list[sort.Search(len(list), func(i int) bool { return list[i].after >= version }):] {
		tickets = append(tickets, c.ticket)
	}
	return tickets, true
}
