package shard

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// Each group of a booked bundle has records of its own, with their own positions in the feed. Shops follow only the first record,
// which is in the home, while a door follows the record in its event. So a change in one group is relayed to the others:
//
//   1. The change stores a Revision in its group's bundle, which makes the bundle busy.
//   2. Relay moves the bundle's records in another group to the end of that group's feed.
//   3. Relayed removes the Revision, unless a newer change has replaced it.

// RelayVersion adds these steps.
const RelayVersion = 20

// Revision is the newest change of a bundle's records in one group that other groups have yet to learn of. It is zero if there is none.
type Revision struct {
	Seq  uint64 // in this group's feed
	Kind inventory.ChangeKind
}

// NoteOrder is NoteChange for a change of a booking's order, whose names the doors of its other events show.
func (s *State) NoteOrder(now int64, event, booking uint32) {
	s.NoteChange(now, event, booking, inventory.ChangeDetails)
	n := s.at(event).Booking(booking).Bundle
	if r := s.bundles.Get(n); r != nil && len(otherGroups(r.parts)) > 0 {
		s.revise(n, inventory.ChangeDetails)
	}
}

// revise makes the feed's newest change the Revision of bundle n.
func (s *State) revise(n uint32, kind inventory.ChangeKind) {
	revised := *s.bundles.Get(n)
	if revised.state == BundleBooked && s.version >= RelayVersion {
		revised.revision = Revision{s.feed.seq, kind}
		s.putBundle(n, revised)
	}
}

// Relay reports a change in another group of a bundle. It may be repeated.
type Relay struct {
	Txn  Txn // as the receiving group names the bundle
	Kind inventory.ChangeKind
}

var opRelay = opcode.Define[Relay](opcode.Op{Number: 133, Since: RelayVersion})

func (*Relay) Op() *opcode.Op { return opRelay }

func (c *Relay) Fields(f *fields.Fields) {
	fields.Fixed16(f, &c.Txn.Home)
	fields.Fixed32(f, &c.Txn.Bundle)
	fields.Fixed8(f, &c.Kind)
	f.Require(isBookingChange(c.Kind), "the change is not one of a booking")
}

func isBookingChange(kind inventory.ChangeKind) bool { return kind != 0 && !kind.IsNews() }

// apply leaves a cancelled booking alone, so that the cancellation stays in the feed.
func (c *Relay) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	n := c.Txn.Bundle
	if c.Txn.Home != 0 {
		n = s.bundles.index[c.Txn]
	}
	r := s.bundles.Get(n)
	if r == nil || r.home != c.Txn.Home || r.state != BundleBooked {
		return
	}
	followed := r.parts
	if r.home == 0 {
		followed = r.parts[:1]
	}
	s.beginFeed()
	for _, p := range followed {
		s.noteChange(now, s.own(p.Event), p.Booking, c.Kind, nil)
	}
}

// Relayed records that the other groups of a bundle know of a Revision.
type Relayed struct {
	Bundle uint32
	Seq    uint64
}

var opRelayed = opcode.Define[Relayed](opcode.Op{Number: 134, Since: RelayVersion})

func (*Relayed) Op() *opcode.Op { return opRelayed }

func (c *Relayed) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Bundle)
	fields.Fixed64(f, &c.Seq)
}

func (c *Relayed) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	if r := s.bundles.Get(c.Bundle); r != nil && r.revision.Seq == c.Seq {
		current := *r
		current.revision = Revision{}
		s.putBundle(c.Bundle, current)
	}
}

// Peers returns the other groups that a Revision concerns: the home, or in the home all others.
func (b *BundleInfo) Peers() []uint16 {
	if b.Home != 0 {
		return []uint16{b.Home}
	}
	return otherGroups(b.Parts)
}
