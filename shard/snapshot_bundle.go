package shard

import (
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

// Flags in the state byte of a stored bundle (see bundle.go).
const (
	bundleHasLife = 0x80 // its maximum lifetime follows
	bundleIsSplit = 0x40 // the record ends with its Split and the End of each part
	bundleRevised = 0x20 // its Revision follows the pending groups
)

func (r *bundle) Write(f *frame.Writer) {
	state := uint8(r.state)
	if r.split.Sold > 0 {
		state |= bundleIsSplit
	}
	if r.revision.Seq != 0 {
		state |= bundleRevised
	}
	if r.life == (inventory.Life{}) {
		f.U8(state)
	} else {
		f.U8(state | bundleHasLife)
		f.U32(r.life.Buyer)
		f.U32(r.life.Others)
	}
	f.U16(r.home)
	f.U32(r.at)
	f.I64(r.since)
	f.I64(r.endedAt)
	f.Raw(r.key.Hash[:])
	f.Raw(r.key.Print[:])
	f.U32(uint32(len(r.parts)))
	for _, p := range r.parts {
		f.U16(p.Group)
		f.U32(p.Event)
		f.U32(p.Hold)
		f.U32(p.Booking)
		f.I64(p.Amount)
	}
	f.U32(uint32(len(r.pending)))
	for _, g := range r.pending {
		f.U16(g)
	}
	if r.revision.Seq != 0 {
		f.U64(r.revision.Seq)
		f.U8(uint8(r.revision.Kind))
	}
	if r.split.Sold > 0 {
		f.U8(r.split.Sold)
		f.I64(r.split.Fees)
		f.I64(r.split.Refunded)
		for _, p := range r.parts {
			f.U8(uint8(p.End))
		}
	}
}

func (s *State) readBundles(f *frame.Reader) frame.Kind {
	b := &s.bundles
	b.Last = f.U32()
	f.Done()
	if b.Last == 0 {
		f.Fail("no bundles")
		return 0
	}
	return table.Read(&b.bundleTable, f, frameBundles, s.gen, func(n uint32, r *bundle) {
		s.readBundle(f, r)
		b.reindex(n, r)
	})
}

func (s *State) readBundle(f *frame.Reader, r *bundle) {
	flags := f.U8()
	r.state = BundleState(flags &^ (bundleHasLife | bundleIsSplit | bundleRevised))
	if flags&bundleHasLife != 0 {
		r.life = inventory.Life{Buyer: f.U32(), Others: f.U32()}
	}
	r.home = f.U16()
	r.at = f.U32()
	r.since, r.endedAt = f.I64(), f.I64()
	copy(r.key.Hash[:], f.Take(16))
	copy(r.key.Print[:], f.Take(32))

	n := f.U32()
	validState := BundleOpen <= r.state && r.state <= BundleCancelled
	if n > MaxItems || !validState || r.home > MaxGroups {
		f.Fail("a bundle in state %d of group %d with %d holds", r.state, r.home, n)
		return
	}
	for range n {
		r.parts = append(r.parts, Part{Group: f.U16(), Event: f.U32(), Hold: f.U32(), Booking: f.U32(), Amount: f.I64()})
	}
	n = f.U32()
	if n > MaxGroups {
		f.Fail("a bundle that %d groups wait for", n)
		return
	}
	for range n {
		r.pending = append(r.pending, f.U16())
	}

	if flags&bundleRevised != 0 {
		r.revision = Revision{f.U64(), inventory.ChangeKind(f.U8())}
		if r.revision.Seq == 0 || !isBookingChange(r.revision.Kind) {
			f.Fail("a bundle's change %d is of kind %d", r.revision.Seq, r.revision.Kind)
		}
	}
	if flags&bundleIsSplit != 0 {
		r.readSplit(f)
	}
}

func (r *bundle) readSplit(f *frame.Reader) {
	r.split = Split{Sold: f.U8(), Fees: f.I64(), Refunded: f.I64()}
	for i := range r.parts {
		r.parts[i].End = NightEnd(f.U8())
	}
	validCount := r.split.Sold > 0 && int(r.split.Sold) <= len(r.parts)
	wasBooked := r.state >= BundleBooked // it may have been cancelled since
	isAllHere := r.home == 0 && len(otherGroups(r.parts)) == 0
	if !validCount || !wasBooked || !isAllHere {
		f.Fail("a split bundle in state %d that was sold with %d of %d parts", r.state, r.split.Sold, len(r.parts))
	}
}
