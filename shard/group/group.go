// Package group is the state machine of a shard group: the seats of its events (package shard), their waiting rooms (package
// waitroom) and the box office (package boxoffice). One log drives all three, so that one command can check an admission, claim
// seats and fix their price. This package has the rules that join them. Like them it is deterministic, and has no clock,
// goroutine or I/O.
//
// Begin reading at [Group.Apply].
package group

import (
	"cmp"
	"fmt"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/waitroom"
)

// Group is the state of a shard group. One goroutine writes; reads may run together with each other, but not with a write.
type Group struct {
	State  *shard.State
	Rooms  *waitroom.Rooms
	Office *boxoffice.Office

	revoked apikey.Revoked
}

// New returns a group without events.
func New() Group {
	s := shard.New()
	return join(s, waitroom.New(seatsView{s}), boxoffice.New(s))
}

// join returns the group of seats, and of the rooms and the office that read them. In return, the seats ask the rooms how many
// seats an invited holder may have, and the office asks them who comes before a waiting list.
func join(s *shard.State, rooms *waitroom.Rooms, office *boxoffice.Office) Group {
	s.SetAllowances(rooms)
	s.SetTours(tours{office, rooms})
	rooms.SetStock(stock{seatsView{s}})
	rooms.OnWrite(s.Writes().Note)
	rooms.FollowVersion(s.Version)
	rooms.FollowGuestRules(seatsView{s}.guestRules)
	office.SetQueues(rooms)
	rooms.SetSeller(seller{seatsView{s}, office})
	return Group{State: s, Rooms: rooms, Office: office}
}

// Advance begins an entry: it moves the time forward to the entry's, and returns it.
func (g *Group) Advance(stamp int64) int64 {
	g.Office.BeginEntry()
	g.Rooms.BeginEntry()
	return g.State.Advance(stamp)
}

// Now returns the time of the last entry, in unix ms.
func (g *Group) Now() int64 { return g.State.Now() }

// Digest returns the digest of seats, rooms, office and revoked keys. The last three have no part in it while they are empty,
// as in releases that did not have them.
func (g *Group) Digest() uint64 {
	sum := g.State.Digest() + g.Office.Digest() + g.revoked.Digest()
	if g.Rooms.Len() > 0 {
		sum += g.Rooms.Digest()
	}
	return sum
}

// Check verifies every invariant.
func (g *Group) Check() error {
	if err := g.State.Check(); err != nil {
		return err
	}
	if err := g.Rooms.Check(); err != nil {
		return err
	}
	if err := g.Office.Check(); err != nil {
		return err
	}
	return cmp.Or(g.checkEvents(), g.checkOffers(), g.checkRoomRules())
}

// CheckLive is Check without what is archived.
func (g *Group) CheckLive() error {
	if err := g.State.CheckLive(); err != nil {
		return err
	}
	if err := g.Rooms.CheckLive(); err != nil {
		return err
	}
	if err := g.Office.CheckLive(); err != nil {
		return err
	}
	return cmp.Or(g.checkEvents(), g.checkOffers(), g.checkRoomRules())
}

// checkEvents returns an error if a room belongs to an event that the group does not have.
func (g *Group) checkEvents() error {
	for no := range uint32(g.Rooms.Len()) {
		if _, archived := g.Rooms.Archived(no); archived {
			continue // its events are in the archive, too
		}
		info := g.Rooms.Room(no).Info(g.Now())
		for _, e := range info.Events {
			if int(e) >= g.State.Events() {
				return fmt.Errorf("waiting room %q belongs to event %d, but the number of events is %d", info.ID, e, g.State.Events())
			}
		}
	}
	return nil
}

// BeginEra begins a new era, after the state has been restored from a backup.
func (g *Group) BeginEra(seed [32]byte, at int64) error {
	g.Office.EndEra()
	if err := g.State.BeginEra(seed, at); err != nil {
		return err
	}
	return g.Rooms.BeginEra(seed)
}
