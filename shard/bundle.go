package shard

import (
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

// Callers extend, book and release a bundle's first hold in its home group, and the other holds follow. Every other group with a
// part stores a record too, and its holds neither expire nor end until the home says so (see bundle_decide.go).
//
// In a bundle, the group number 0 always means this group. Fields marked "derived" are not in snapshots, and are rebuilt on restore.

// Bundles are numbered from 1.
const noBundle = 0

// BundleState is the state of a bundle. A bundle over several groups begins as BundleOpen, and one within a group as BundleHeld.
type BundleState uint8

// The states of a bundle. Numbers are in logs and snapshots: they never change.
const (
	BundleOpen      BundleState = 1 // the home has not yet decided whether its holds stay
	BundleHeld      BundleState = 2
	BundleEnded     BundleState = 3 // aborted, released or expired
	BundleBooked    BundleState = 4
	BundleCancelled BundleState = 5
)

// Part is one hold of a bundle.
type Part struct {
	Group   uint16   // 0 for this group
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
	Home    uint16   // 0 for this group
	At      uint32   // the bundle's number in the home group
	Parts   []Part   // in the home group: all parts, the home's own first; elsewhere: this group's parts
	Pending []uint16 // groups that have not yet acknowledged the bundle's state
	Since   int64    // unix ms, while the bundle is open. In the home group: when it may be aborted. Elsewhere: when it began
	Split   Split    // set if the bundle is split

	Revision Revision // see bundle_relay.go
}

// bundle is the stored form of a BundleInfo. Its slices are replaced, never changed in place, because a snapshot may be reading them.
type bundle struct {
	state   BundleState // 0 in an unused record
	home    uint16
	at      uint32
	since   int64
	endedAt int64          // unix ms; set in BundleEnded
	life    inventory.Life // the shortest maximum lifetime of holds among the events of other groups
	split   Split
	key     inventory.Key // kept only in the home group, while the bundle is open
	parts   []Part
	pending []uint16

	revision Revision
}

// bundles keeps booked bundles forever, like bookings.
type bundles struct {
	bundleTable
	busy  map[uint32]struct{} // the bundles that are open or have groups to notify; derived
	keys  map[[16]byte]uint32 // open bundles that this group decides, by key hash; derived
	index map[Txn]uint32      // the bundles that another group decides; derived
}

type bundleTable = table.Table[bundle, *bundle]

func newBundles() bundles { return bundles{Due: never} }

func (s *State) newBundle(r bundle) uint32 {
	n := table.Add(&s.bundles.bundleTable, s.gen)
	s.putBundle(n, r)
	return n
}

func (s *State) putBundle(n uint32, r bundle) {
	if was := s.bundles.Get(n); !was.key.IsZero() {
		delete(s.bundles.keys, was.key.Hash)
	}
	s.bundles.reindex(n, table.Put(&s.bundles.bundleTable, n, r, s.gen))
}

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

func (r *bundle) busy() bool {
	return r.state == BundleOpen || len(r.pending) > 0 || r.revision.Seq != 0
}

// Sum returns the contribution of bundle n to the state's digest.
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
	if r.revision.Seq != 0 {
		h = frame.Mix(h^uint64(r.revision.Kind), r.revision.Seq)
	}
	return h
}

// KeptUntil returns when the record may be forgotten, in unix ms.
func (r *bundle) KeptUntil() int64 {
	if r.state != BundleEnded || len(r.pending) > 0 {
		return never
	}
	return r.endedAt + inventory.Retention
}

func (b *bundles) unindex(_ uint32, r *bundle) { delete(b.index, Txn{r.home, r.at}) }

// Bundle returns bundle n. It returns false if the bundle does not exist or was forgotten.
func (s *State) Bundle(n uint32) (BundleInfo, bool) {
	r := s.bundles.Get(n)
	if r == nil {
		return BundleInfo{}, false
	}
	return BundleInfo{
		Number: n, State: r.state, Home: r.home, At: r.at, Parts: r.parts, Pending: r.pending, Since: r.since, Split: r.split, Revision: r.revision,
	}, true
}

// JoinedBundle returns this group's record of a bundle that another group decides.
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

// markUndecided flags the conflicts whose seats an open bundle holds, because these may be free again in a moment. If claim is
// nil, all conflicts are in out.Event.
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

		// An area's places are only counted, so no single hold is in the way.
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
