// Package shard is the deterministic state machine of one group. It is internal to Usher: its exported names may change at any time.
//
// A command and a time go in, a result comes out. The package has no clock, goroutine, random source, logger or I/O, and no
// result depends on the order of a map. Replicas that apply the same commands at the same times therefore have equal states,
// which [State.Digest] lets them compare.
//
// # Shape
//
// A [State] has charts, events, bundles, checkouts and the feed. A checkout is the record of one attempt to pay for a hold.
// Package inventory has a single event, and decides its claims. Package group applies a command to the seats, the box office and
// the waiting rooms together.
//
// Bundles and checkouts belong to the group, because a bundle spans events. Both are stored in pages that snapshots share:
// [State.Freeze] raises the generation, and a writer copies a page of an older generation before changing it.
//
// # Invariants
//
// [State.Check] verifies the invariants of each event, and these:
//
//	a bundle and its holds in this group name each other, and their states match
//	a hold is being paid ⇔ its newest checkout is paying
//	a booking's money state matches its checkout's state, and the refunds add up
//	every booking has its own position in the feed, once the feed has begun
//	digest == digest recomputed from scratch
//
// A bundle may span several groups. Its home then decides whether the holds stay, and when they end. A bundle's holds in this
// group expire at the same time. While the bundle is undecided, or if another group decides it, they do not expire at all.
//
// # Concurrency
//
// One goroutine writes. Methods that are documented as reads may run together with each other, but not with a write. A look-up is
// a read that uses an index and may extend it, so only one may run at a time. The owner of the State holds the locks.
//
// Start reading at [Hold], the claim of named seats.
package shard
