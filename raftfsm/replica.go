package raftfsm

import (
	"context"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/audit"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/waitroom"
)

// Replica is a [Group] as the engine's features use it: they read its state, and propose commands. Each group has one, so pointers
// can be compared.
//
// It hides Raft, the stores and the network behind an interface, for the sake of build times: Go compiles the generic types that a
// package can reach again in that package. The state is not behind the interface, where each function that reads it would escape to
// the heap.
type Replica struct {
	groupState
	consensus
}

// consensus has methods of [Group], where they are documented.
type consensus interface {
	No() int
	Now() int64
	Term() uint64
	Version() uint32
	Leader() string
	IsLeader() bool
	Leadership() *jobs.Leadership
	Current() bool
	Stale() (since time.Time, stale bool)
	Replaced() error
	CheckBarrier() error
	Inherited() (checkout uint32, ready bool)
	WaitApplied(ctx context.Context, index uint64) error
	Preload(event uint32)

	Propose(ctx context.Context, r *propose.Request) error
	ProposeMany(b *propose.Batch)
	ProposeHolds(h *propose.Holds) bool
	FailHolds(b *propose.Batch, err error)
	EarlyCheck() (propose.EarlyCheck, bool)
	ClaimLatency() time.Duration
}

// Replica returns this node's replica of a group.
func (n *Node) Replica(no int) *Replica { return &n.groups[no].replica }

// groupState reads what a replica has applied.
type groupState struct{ fsm *machine.FSM }

// View calls f with the state of a shard group, for reading. f must not keep the state and must not block: no
// entry is applied meanwhile.
func (s *groupState) View(f func(*shard.State)) error {
	return s.fsm.View(func(m machine.Machine) { f(m.(*machine.Seats).State) })
}

// ViewRooms is like View, for a shard group's waiting rooms.
func (s *groupState) ViewRooms(f func(*waitroom.Rooms)) error {
	return s.fsm.View(func(m machine.Machine) { f(m.(*machine.Seats).Rooms) })
}

// ViewOffice is like View, for a shard group's box office, which also has the seats.
func (s *groupState) ViewOffice(f func(*boxoffice.Office)) error {
	return s.fsm.View(func(m machine.Machine) { f(m.(*machine.Seats).Office) })
}

// LookUp is like ViewOffice, but f may also call the look-ups of the seats and the box office. Only one such call runs at a time.
func (s *groupState) LookUp(f func(*boxoffice.Office)) error {
	return s.fsm.LookUp(func(m machine.Machine) { f(m.(*machine.Seats).Office) })
}

// ViewDirectory is like View, for the directory in group 0.
func (s *groupState) ViewDirectory(f func(*directory.Directory)) error {
	return s.fsm.View(func(m machine.Machine) { f(m.(*machine.Directory).Dir) })
}

// AuditOutbox returns a copy of the outbox of a shard group.
func (s *groupState) AuditOutbox() (outbox audit.Outbox, err error) {
	err = s.fsm.View(func(m machine.Machine) { outbox = m.(*machine.Seats).AuditOutbox() })
	return outbox, err
}

// HasRevocation reports whether this replica of a shard group has applied the revocation c. It returns false if the replica has halted.
func (s *groupState) HasRevocation(c command.Command) (has bool) {
	_ = s.fsm.View(func(m machine.Machine) { has = m.(*machine.Seats).HasRevocation(c) })
	return has
}

// Applied returns the index of the last command in the state that View shows. It never decreases. Of several replicas,
// the one with the highest index has every write that any of them has acknowledged.
func (s *groupState) Applied() uint64 { return s.fsm.Applied() }

// Pin loads an evicted event without holding the group's lock, and keeps the event in memory until release is called. Call it
// before a View that reads more of the event than its head: the View would otherwise parse the event, and stop the group's sales
// meanwhile. For an event in memory, Pin costs a few nanoseconds.
func (s *groupState) Pin(event uint32) (release func()) { return s.fsm.Pin(event) }

// PinRoom is Pin for a waiting room.
func (s *groupState) PinRoom(room uint32) (release func()) { return s.fsm.PinRoom(room) }

// Halted reports whether this replica has halted, for any reason, and cannot be read.
func (s *groupState) Halted() bool { return s.fsm.HaltedErr() != nil }
