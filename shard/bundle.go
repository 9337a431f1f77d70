package shard

import (
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

// A bundle ties together the holds of one reservation over several events. Each hold is a "part" of the bundle. The events may be in
// different Raft groups; the group of the first event is the bundle's "home", and decides its fate. Callers extend, book and release
// the first hold in the home group, and the other holds follow.
//
// Every other group with a part stores a bundle record too, which names the home. The holds there neither expire nor end until the
// home group says so. This file defines the stored record and its indexes; bundle_decide.go has the protocol between the groups.
//
// In a bundle, the group number 0 always means this group. Fields marked "derived" are not in snapshots, and are rebuilt on
// restore.

// noBundle stands for a bundle's number where a hold belongs to no bundle. Bundles are numbered from 1.
const noBundle = 0

// BundleState is the state of a bundle. A bundle over several groups begins as BundleOpen, while each group claims its seats. It
// becomes BundleHeld if all succeed, and BundleEnded otherwise. A bundle within one group begins as BundleHeld.
type BundleState uint8

// The states of a bundle. Numbers are in logs and snapshots: they never change.
const (
	BundleOpen      BundleState = 1 // the home has not yet decided whether its holds stay
	BundleHeld      BundleState = 2
	BundleEnded     BundleState = 3 // aborted, released or expired
	BundleBooked    BundleState = 4
	BundleCancelled BundleState = 5
)

// Part is one hold of a bundle. A booked bundle may be "split", which means that its parts can be changed independently.
type Part struct {
	Group   uint16   // the Raft group of the event; 0 for this group
	End     NightEnd // only in a split bundle: why the booking no longer has tickets for this event
	Event   uint32   // the event's number in its group
	Hold    uint32
	Booking uint32 // set once booked, for parts of this group
	Amount  int64  // set once booked
}

// BundleInfo describes a bundle. Callers must not write to its slices.
type BundleInfo struct {
	Number  uint32
	State   BundleState
	Home    uint16   // the group that decides; 0 for this group
	At      uint32   // the bundle's number in the home group
	Parts   []Part   // in the home group: all parts, the home's own first; elsewhere: this group's parts
	Pending []uint16 // groups that have not yet acknowledged the bundle's state
	Since   int64    // unix ms, while the bundle is open. In the home group: when it may be aborted. Elsewhere: when it began
	Split   Split    // set if the bundle is booked and its parts can be changed independently
}

// bundle is the stored record of a bundle. Its slices are replaced, never changed in place, because a snapshot may be reading them.
type bundle struct {
	state   BundleState    // 0 in an unused record
	home    uint16         // the group that decides; 0 for this group
	at      uint32         // if another group decides: the bundle's number there
	since   int64          // unix ms, while the bundle is open. In the home group: when it may be aborted. Elsewhere: when it began
	endedAt int64          // unix ms; set in BundleEnded
	life    inventory.Life // the shortest maximum lifetime of holds among the events of other groups
	split   Split          // set if the bundle is booked and its parts can be changed independently
	key     inventory.Key  // the request's idempotency key; kept only in the home group, while the bundle is open
	parts   []Part         // in the home group: all parts, the home's own first; elsewhere: this group's parts
	pending []uint16       // groups that have not yet acknowledged the bundle's state
}

// bundles stores the bundles of a group. Booked bundles are kept forever, like bookings.
type bundles struct {
	bundleTable
	busy  map[uint32]struct{} // numbers of the bundles that are open or have groups to notify; derived
	keys  map[[16]byte]uint32 // open bundles that this group decides, by the hash of their idempotency key; derived
	index map[Txn]uint32      // numbers of the bundles that another group decides, by that group and their number there; derived
}

type bundleTable = table.Table[bundle, *bundle]

func newBundles() bundles { return bundles{Due: never} }

// newBundle stores a new bundle and returns its number.
func (s *State) newBundle(r bundle) uint32 {
	n := table.Add(&s.bundles.bundleTable, s.gen)
	s.putBundle(n, r)
	return n
}

// putBundle replaces bundle n and updates the indexes.
func (s *State) putBundle(n uint32, r bundle) {
	if was := s.bundles.Get(n); !was.key.IsZero() {
		delete(s.bundles.keys, was.key.Hash)
	}
	s.bundles.reindex(n, table.Put(&s.bundles.bundleTable, n, r, s.gen))
}

// reindex brings the indexes up to date with bundle n, whose record is r.
func (b *bundles) reindex(n uint32, r *bundle) {
	if r.busy() {
		if b.busy == nil {
			b.busy = make(map[uint32]struct{})
		}
		b.busy[n] = struct{}{}
	} else {
		delete(b.busy, n)
	}
	if !r.key.IsZero() {
		if b.keys == nil {
			b.keys = make(map[[16]byte]uint32)
		}
		b.keys[r.key.Hash] = n
	}
	if r.home != 0 {
		if b.index == nil {
			b.index = make(map[Txn]uint32)
		}
		b.index[Txn{r.home, r.at}] = n
	}
}

// busy reports whether the bundle is undecided, or some group has not yet been notified of its state.
func (r *bundle) busy() bool { return r.state == BundleOpen || len(r.pending) > 0 }

// Sum returns the contribution of bundle n to the state's digest, the hash by which replicas are compared. Small fields are packed
// into one word before they are mixed in. An unused record contributes 0.
func (r *bundle) Sum(n uint32) uint64 {
	if r.state == 0 {
		return 0
	}
	h := frame.Mix(uint64(n)<<32|uint64(r.home)<<8|uint64(r.state), uint64(r.at))
	h = frame.Mix(frame.Mix(h, uint64(r.since)), uint64(r.endedAt))
	h = frame.MixBytes(frame.MixBytes(h, r.key.Hash[:]), r.key.Print[:])
	if r.life != (inventory.Life{}) {
		h = frame.Mix(h^frame.K3, uint64(r.life.Buyer)<<32|uint64(r.life.Others))
	}
	if r.split.Sold > 0 {
		h = frame.Mix(frame.Mix(h^uint64(r.split.Sold), uint64(r.split.Fees)), uint64(r.split.Refunded))
	}
	for _, p := range r.parts {
		h = frame.Mix(frame.Mix(h, uint64(p.End)<<48|uint64(p.Group)<<32|uint64(p.Event)), uint64(p.Hold)<<32|uint64(p.Booking))
		h = frame.Mix(h, uint64(p.Amount))
	}
	for _, g := range r.pending {
		h = frame.Mix(h, uint64(g)^frame.K2)
	}
	return h
}

// KeptUntil returns when the record may be forgotten, in unix ms. It returns never until the bundle has ended and all groups know
// it.
func (r *bundle) KeptUntil() int64 {
	if r.state != BundleEnded || len(r.pending) > 0 {
		return never
	}
	return r.endedAt + inventory.Retention
}

// unindex removes a bundle that is being forgotten from the index of bundles that other groups decide.
func (b *bundles) unindex(_ uint32, r *bundle) { delete(b.index, Txn{r.home, r.at}) }

// Bundle returns bundle n. It returns false if the bundle does not exist or was forgotten.
func (s *State) Bundle(n uint32) (BundleInfo, bool) {
	r := s.bundles.Get(n)
	if r == nil {
		return BundleInfo{}, false
	}
	return BundleInfo{Number: n, State: r.state, Home: r.home, At: r.at, Parts: r.parts, Pending: r.pending, Since: r.since, Split: r.split}, true
}

// JoinedBundle returns this group's record of a bundle that another group decides. t names that group, and the bundle's number
// there.
func (s *State) JoinedBundle(t Txn) (BundleInfo, bool) { return s.Bundle(s.bundles.index[t]) }

// BusyBundles appends the bundles that must be decided or reported to other groups, in no particular order. Read-only.
func (s *State) BusyBundles(buf []BundleInfo) []BundleInfo {
	for n := range s.bundles.busy {
		if info, ok := s.Bundle(n); ok {
			buf = append(buf, info)
		}
	}
	return buf
}

// markUndecided flags the conflicts in out (the seats that a claim could not get) whose seats are held by an open bundle, because
// these seats may be free again in a moment. Each conflict names an item of claim, and so an event. If claim is nil, all conflicts
// are in the event out.Event.
func (s *State) markUndecided(claim *Claim, out *Result) {
	if s.bundles.Last == 0 {
		return
	}
	for i := range out.Conflicts {
		conflict := &out.Conflicts[i]
		e := s.at(out.Event)
		if claim != nil {
			e = s.at(claim.Items[conflict.Item].Event)
		}

		// The places of a standing area are only counted, so no single hold is in the way there.
		if _, _, isArea := inventory.SplitCode(conflict.Seat); isArea || conflict.Status != inventory.Held {
			continue
		}
		h, ok := e.Hold(e.Owner(conflict.Seat))
		if !ok {
			continue
		}
		if r := s.bundles.Get(h.Bundle()); r != nil && r.state == BundleOpen {
			conflict.Undecided = true
		}
	}
}

// Bundles returns how many bundles were ever created. They are numbered 1…Bundles().
func (s *State) Bundles() uint32 { return s.bundles.Last }
