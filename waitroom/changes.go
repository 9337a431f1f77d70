package waitroom

import "sort"

// ChangedSince returns the tickets whose state, wanted events, Stamp, offer or admission token have changed since a version of the
// room. A ticket may be listed more than once. Joining and getting a slot in the draw do not count as changes. It returns false if
// the version is too old, and the caller must then read all its tickets again.
func (r *Room) ChangedSince(version uint64) (tickets []uint32, ok bool) {
	if version < r.changes.floor {
		return nil, false
	}
	list := r.changes.list
	first := sort.Search(len(list), func(i int) bool { return list[i].after >= version })
	for _, c := range list[first:] {
		tickets = append(tickets, c.ticket)
	}
	return tickets, true
}

// changeLog lets a process refresh only the tickets that have changed. It is in neither snapshots nor digests, and no command reads it.
type changeLog struct {
	list  []ticketChange // oldest first
	floor uint64         // list holds every change made after the room had this version
}

type ticketChange struct {
	after  uint64 // the room's version before the change
	ticket uint32
}

// keptChanges is the least number of changes that a room remembers.
const keptChanges = 8192

// noteChange requires that the command increases the room's version afterwards.
func (r *Room) noteChange(n uint32) {
	log := &r.changes

	if len(log.list) == 2*keptChanges {
		log.floor = log.list[keptChanges-1].after + 1
		log.list = append(log.list[:0], log.list[keptChanges:]...)
	}
	log.list = append(log.list, ticketChange{after: r.version, ticket: n})
}

// Stamp returns a hash that changes when the request of ticket n changes, or when the ticket gets or loses a Contact. It returns 0 for
// a ticket that has neither, and for an unknown ticket.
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
