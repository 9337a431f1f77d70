// Package group is the state machine of a shard group, which is a set of events that share one Raft log. It has three components:
// the seats of the events (package shard), their waiting rooms (package waitroom) and the box office (package boxoffice). The log
// drives all three, so that one command can check a waiting room's admission, claim seats and fix their price. This package has the
// rules that join the components. Like them it is deterministic, and has no clock, goroutine or I/O.
//
// Begin reading at [Group.Apply].
package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/audit"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/waitroom"
)

// Group is the state of a shard group. One goroutine writes; reads may run together with each other, but not with a write.
type Group struct {
	State  *shard.State
	Rooms  *waitroom.Rooms
	Office *boxoffice.Office

	revoked apikey.Revoked // the API keys whose commands are rejected
	outbox  audit.Outbox
}

// New returns a group without events.
func New() Group {
	seats := shard.New()
	return join(seats, waitroom.New(seatsView{seats}), boxoffice.New(seats))
}

// join connects the components. The rooms and the office must have been created over these seats.
func join(seats *shard.State, rooms *waitroom.Rooms, office *boxoffice.Office) Group {
	view := seatsView{seats}

	seats.SetAllowances(rooms)
	seats.SetTours(tours{office, rooms})

	rooms.SetStock(stock{view})
	rooms.OnWrite(seats.Writes().Note)
	rooms.FollowVersion(seats.Version)
	rooms.FollowGuestRules(view.guestRules)
	rooms.FollowSales(view.saleBegins)

	office.SetQueues(rooms)
	rooms.SetSeller(seller{view, office})
	return Group{State: seats, Rooms: rooms, Office: office}
}

// Advance begins a log entry. It moves the group's time forward to the entry's stamp, and returns the new time, in unix ms.
func (g *Group) Advance(stamp int64) int64 {
	g.Office.BeginEntry()
	g.Rooms.BeginEntry()
	return g.State.Advance(stamp)
}

// Now returns the time of the last entry, in unix ms.
func (g *Group) Now() int64 { return g.State.Now() }

// AuditOutbox returns a copy of the outbox. Read-only.
func (g *Group) AuditOutbox() audit.Outbox { return g.outbox }

// Digest returns a checksum of the state, by which replicas can be compared. Rooms, office, revoked keys and outbox add nothing to it
// while they are unused, so that it equals the digest of releases that did not have them.
func (g *Group) Digest() uint64 {
	sum := g.State.Digest() + g.Office.Digest() + g.revoked.Digest() + g.outbox.Digest()
	if g.Rooms.Len() > 0 {
		sum += g.Rooms.Digest()
	}
	return sum
}

// BeginEra must be called after the state has been restored from a backup. It begins a new era, so that new holds and bookings
// cannot be mistaken for those of the old cluster. seed must be random, and at is the time of the restore, in unix ms.
func (g *Group) BeginEra(seed [32]byte, at int64) error {
	g.Office.EndEra()
	if err := g.State.BeginEra(seed, at); err != nil {
		return err
	}
	return g.Rooms.BeginEra(seed)
}
