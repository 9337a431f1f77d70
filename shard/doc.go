// Package shard is the deterministic state machine of one group: the events that share one Raft log. The package is internal to
// Usher: its exported names may change at any time.
//
// Besides its events, a group's state has three main kinds of records. A bundle ties together the holds of one reservation over
// several events. A checkout is the record of one attempt to pay for a hold. The feed lists the bookings in the order of their last
// change, for readers such as webhooks.
//
// A command and a time go in, a result comes out. The package has no clock, goroutine, random source, logger
// or I/O, and no result depends on the order of a map. Replicas that apply the same commands at the same
// times therefore have equal states, which [State.Digest] lets them compare.
//
// # Shape
//
// A [State] has charts and events. Ended events are evicted to disk: see archive.go. These packages are below it:
//
//	inventory  one event: its seats, standing areas, holds and bookings. This is where a claim is decided
//	seating    the geometry of a chart, and the search for its best free seats
//	boxoffice  the box office's state: prices, orders, tickets, resale, waiting lists, check-ins
//	group      applies a command to seats, box office and waiting rooms together
//	dispute    the chargebacks of a group's payments
//	money      the rule that divides a refund among a booking's payments and nights
//	apikey     the revoked API keys, whose commands a group rejects
//	opcode     the registry of commands; package fields encodes them
//	network    limits what the guests (buyers without an account) of one IP network may take
//	table      records in copy-on-write pages; package frame writes them to snapshots
//	lookup     the indexes that find holds, bookings and orders in all events
//	spelling   matches differently spelled names, for searches
//	ballast    lowers the cost of garbage collection in tests
//
// Bundles and checkouts belong to the group, because a bundle ties holds of several events together. Both are stored in pages of 64
// records. A snapshot shares these pages instead of copying them: [State.Freeze] raises a counter, the generation, and a writer
// copies a page of an older generation before it changes that page.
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
// A bundle may span several groups. The group of its first event then decides whether the holds stay, and when they end. A bundle's
// holds in this group expire at the same time. While the bundle is undecided, or if another group decides it, they do not expire at
// all.
//
// # Concurrency
//
// One goroutine writes. Methods that are documented as reads may run together with each other, but not
// together with a write. A method that is documented as a look-up is a read that uses an index, and may
// extend it. Only one look-up may run at a time. The owner of the State holds the locks.
//
// Start reading at [Hold], the claim of named seats.
package shard
