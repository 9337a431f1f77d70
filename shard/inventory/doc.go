// Package inventory keeps the state of one event: its seats and standing areas, their holds and bookings, the rules for claims,
// and the stored results of idempotent commands. It knows nothing of other events or of payments. Package shard handles both.
//
// Start reading at [Event.Refuse] and [Event.Grant] in hold.go, which decide a claim of named seats. Most changes follow the same
// pattern: a method whose name begins with Refuse checks the change, and a second method, which cannot fail, makes it.
//
// An [Event] is a deterministic state machine. It has no clock, goroutine, random source or I/O, and nothing depends on the order
// of a map.
//
// # Shape
//
// Seats are stored in pages of 256 (status in two bits, number of the last hold, version), holds in pages of 64 by hold number,
// and bookings and stored results in pages of 64. Pages are copied on write: each snapshot begins a new generation, and each page
// has the generation in which it was last written. [Event.Own] returns the event for writing in a generation, and the event
// copies a page of an older generation before it writes to it. So a snapshot copies one slice of pointers, and a claim only the
// pages that it changes.
//
// Searches for seats keep their rankings in the group's [Scratch], outside the event.
//
// # Invariants
//
// [Event.Check] verifies these invariants:
//
//	available + held + booked + blocked == seats
//	a seat is held ⇔ the last hold that got it is held and lists it
//	a seat is booked ⇔ exactly one booking that is not cancelled lists it
//	seat.version ≤ event.version, and no two seats have the same version, except 0
//	a hold's number, and so its fencing token, is above that of every earlier hold
//	for each area held + booked ≤ capacity, and both are the sums over holds and bookings
//	a seat of a channel is never available, and one of an ended channel is held or booked
//	if the event limits holders, in all or for a product, each one's count is the sum over its holds and bookings
//	each buyer's and each network's counts are those of its holds, and of its records in the idempotency table
//	the digest's sums equal those recomputed from scratch
//
// An event's version counts its seat changes, and a seat has the version of its last change.
package inventory
