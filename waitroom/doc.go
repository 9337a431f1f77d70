// Package waitroom is the waiting room of an event or a series. It puts a crowd in order, and admits it no faster than a set pace.
//
// The package is a deterministic state machine. It uses only the standard library and the encoding packages of shard, and has no
// goroutines, clock, random source or I/O. So equal commands at equal times make equal rooms on every replica. The rooms ask an
// [Inventory], which the same log replicates, whether seats are left.
//
// # Terms
//
//   - A night is one of a room's events, identified by its index in the room.
//   - An entrant is a buyer who joins, identified by a keyed hash of the holder.
//   - A ticket is a queue ticket. Tickets are numbered by arrival, and take 28 bytes each, or about 43 with all indexes.
//   - A page of tickets is spent when all have ended, and nothing refers to them any more. The room then forgets it in time.
//   - A lap is one pass through all ticket numbers. A later lap gives the numbers of forgotten tickets again.
//   - The lobby holds the tickets that came before the opening, until the draw puts them in random order.
//   - A lane is a queue within a room: the general lane, or a priority tier.
//   - A slot is a ticket's fixed index in its lane, from 0. Other packages see it as the ordinal, which counts from 1.
//   - A position says how soon a ticket is admitted. It is a count of bits, takes O(log n), and stays exact when others leave.
//   - An admission is the permission to claim seats. Its first use begins a session.
//   - A mark names a guest's network, and says whether the guest has confirmed an e-mail address.
//   - A set of nights, such as withSeats, has bit i for night i.
//
// # The life of a ticket
//
// Read these files first, in this order:
//
//	room.go, ticket.go   the state
//	join.go              a buyer gets a ticket
//	draw.go              the draw orders the lobby
//	lane.go, slots.go    the tickets wait, and the lanes take turns
//	admit.go, pace.go    tickets are admitted, within two limits of rate and one of space
//	session.go           an admission is used, and ends
//	forget.go            ended tickets are forgotten; numbers.go gives their numbers again
//	step.go              the leader drives all that depends on time
//
// # Optional features
//
//	invitation.go          only buyers with a code may join
//	request.go, offer.go   a buyer asks for seats while waiting, and the admission holds them
//	contact.go             a buyer is mailed at the admission
//	channel.go             a sales channel has a room of its own; total.go makes all share the limits
//	deferred.go            the guests of one network get only a share of the tickets
//	guarantee.go           an admission promises places
//	parked.go              a guest's turn waits until the network may hold those places
//	takeover.go            an anonymous guest goes on as another holder
//	visit.go               a shop with its own inventory binds an admission to one browser
//	party.go               the room's rules also bind the waiting lists of its events
//	change.go              a room is added during a sale; settings.go changes a running one
//	autopace.go            the pace follows the leader's measurements
//	outline.go             other processes compute positions; changes.go tells them which tickets have changed
//
// # Stored and derived state
//
// Snapshots and digests cover a room's head, its tickets with their requests, contacts and marks, the schedules of its lanes, its
// admissions and its invitations. Everything else is derived from these (restore_derived.go), and [Rooms.Check] recomputes all of
// it.
package waitroom
