// Package waitroom is the waiting room of an event or a series. It puts a crowd in order, and admits it no faster than a set pace.
// A room's events are called its nights. A lane is a queue within a room: the general one, or a priority tier.
//
// It is a deterministic state machine that uses only the standard library and the encoding packages of shard,
// without goroutines, clock, random source or I/O. Equal commands at equal times make equal rooms
// on every replica. The rooms ask an [Inventory], replicated by the same log, which seats are left.
//
// A [Room] has queue tickets, here called tickets: numbered by arrival, 28 bytes each, in pages
// (ticket.go). Each lane has a line of places (line.go). A place is never given twice, and one bit
// says whether its ticket still waits. So a position is a count of bits, takes O(log n), and stays
// exact when others leave. A few counters decide which lane is next (lane.go). Two limits of time
// and one of space decide how many tickets are admitted (pace.go, admit.go). An admission has a
// record with a deadline (active.go, session.go). An index finds an entrant's newest ticket by the
// entrant's id (index.go). With all indexes a ticket takes about 43 bytes. A room can be for invited
// holders only (invitation.go); its guest list has their codes (guestlist.go). Its rules also
// bind the waiting lists of its events (party.go). Other processes follow the line by its outline
// (outline.go) and a list of the tickets that changed last (changes.go).
//
// A ticket can have a request (request.go), for which its admission holds seats (offer.go), and a
// contact (contact.go). The buyers of a channel can have a room of their own (channel.go). The guests of one network get only a
// share of the places (deferred.go). An admission can promise places (guarantee.go), and a shop with its own inventory can bind
// it to one browser (visit.go). A room can be added or reconfigured during a sale (change.go), and its pace adjusted (autopace.go).
//
// The state consists of head, tickets with their requests, contacts and marks, schedules, admissions and invitations, which are in
// snapshots and digests. All else is derived from them (restore_derived.go), and Check recomputes all of it.
//
// Start reading with room.go, then join.go, draw.go, admit.go.
package waitroom
