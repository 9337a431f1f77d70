package shard

import (
	"io"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

// Restore reads a snapshot, which is a sequence of checksummed records called frames. It verifies each frame's checksum and order
// and the range of every number, compares the stored digest with the recomputed digest, and calls CheckLive. Checksums alone are not
// enough: they detect corruption, but a bug writes valid checksums. Restore returns the state that was frozen, or an error that
// wraps ErrBadSnapshot and says where the fault is.
//
// Events whose sales ended at least endedFor ms before the state's time go to the archive to, one by one, so that they are never in
// memory together. Events that the snapshot stores as the archive's compressed blocks are only copied. All events stay in memory if
// endedFor is negative or the archive is nil; with a nil archive, the snapshot must have no blocks.
func Restore(r io.Reader, to frame.Archive, endedFor int64) (*State, error) {
	// Read the header. The reader keeps its first error in f.Err.
	f := frame.NewReader(r, maxFrame, ErrBadSnapshot)
	if f.Read() != frameHeader || string(f.Take(8)) != "USHERSNP" {
		f.Fail("this is not a snapshot")
	}
	f.Version = f.U16()
	if f.Err == nil && (f.Version < 2 || f.Version > snapshotVersion) {
		f.Fail("version %d, this release reads 2 to %d", f.Version, snapshotVersion)
	}
	s := New()
	s.SetArchive(to)
	s.now = f.I64()
	charts, events := f.U32(), f.U32()
	f.Done()
	if charts > MaxEvents || events > MaxEvents {
		f.Fail("%d charts, %d events", charts, events)
	}

	// Read the sections in their fixed order. Most are optional, and each returns the kind of the frame that follows it.
	s.readCharts(f, charts)
	kind, hasBlocks := s.readEvents(f, endedFor)
	if f.Err == nil && kind == frameBundles {
		kind = s.readBundles(f)
	}
	if f.Err == nil && inventory.VersionHasFeed(f.Version) {
		kind = s.readFeed(f, kind)
		if f.Err == nil {
			kind = s.readEndings(f, kind)
		}
		if f.Err == nil && kind == frameNotifications {
			kind = s.readNotifications(f)
		}
	}
	if f.Err == nil && kind == frameFeedKey {
		kind = s.readFeedKey(f)
	}
	for f.Err == nil && kind == framePastEra {
		kind = s.feed.readPastEra(f)
	}
	if f.Err == nil && kind == frameVersion {
		kind = s.readVersion(f)
	}
	if f.Err == nil && kind == frameRemovals {
		kind = s.readRemovals(f)
	}
	if f.Err == nil && kind == frameDisputes {
		kind = s.disputes.Read(f, kind, s.gen)
	}
	if f.Err == nil && kind != frameTrailer {
		f.Fail("a frame of kind %d where an event or the end was expected", kind)
	}

	// Verify the restored state against the header and the trailer, and check its invariants.
	want := f.U64()
	f.Done()
	if f.Err == nil && len(s.events) != int(events) {
		f.Fail("%d events of %d", len(s.events), events)
	}
	if needed := versionFor(s.events, &s.feed, hasBlocks); f.Err == nil && f.Version > 2 && needed != f.Version {
		f.Fail("version %d, but its content needs version %d", f.Version, needed)
	}
	if f.Err == nil && hasBlocks && !s.CopiesHistory() {
		f.Fail("it has blocks in cluster version %d", s.version)
	}
	if f.Err == nil && s.Digest() != want {
		f.Fail("the digest is %016x, recomputed %016x", want, s.Digest())
	}
	if f.Err == nil {
		if err := s.CheckLive(); err != nil {
			f.Fail("%v", err)
		}
	}
	if f.Err != nil {
		return nil, f.Err
	}
	s.changes.restart(s.now, s.Digest())
	return s, nil
}

func (s *State) readCharts(f *frame.Reader, n uint32) {
	var list []*Chart
	for ; n > 0 && f.Err == nil; n-- {
		if f.Read() != frameChart {
			f.Fail("a chart is missing")
			return
		}
		ch := &Chart{}
		copy(ch.Sum[:], f.Take(32))
		copy(ch.Blob[:], f.Take(32))
		ch.Seats, ch.Size = f.U32(), f.U32()
		ch.Data = f.Str(MaxChartBytes)
		f.Done()
		list = append(list, ch)
	}
	var err error
	s.Charts, err = RestoreCharts(list)
	if err != nil {
		f.Fail("%v", err)
	}
}

// readEvents reads all events, and archives the events whose sales ended at least endedFor ms ago. It returns the kind of the frame
// after them, and whether any event was stored as blocks.
func (s *State) readEvents(f *frame.Reader, endedFor int64) (kind frame.Kind, hasBlocks bool) {
	endedBefore := s.now - endedFor
	if endedFor < 0 || s.archive.to == nil {
		endedBefore = 0
	}
	for kind = f.Read(); f.Err == nil; {
		switch kind {
		case inventory.FrameEvent:
			kind = s.readEvent(f, endedBefore)
		case frameEvicted:
			kind = s.readEvicted(f, endedBefore)
			hasBlocks = true
		default:
			return kind, hasBlocks
		}
	}
	return 0, hasBlocks
}

// readEvent reads an event whose first frame has already been read, and returns the kind of the frame after
// it.
func (s *State) readEvent(f *frame.Reader, endedBefore int64) frame.Kind {
	e, kind := inventory.Read(f, uint32(len(s.events)), s.gen, s.planFor)
	if f.Err != nil {
		return 0
	}
	s.addRestored(f, e)
	if f.Err == nil && f.Version >= archiveVersion && evictable(e, endedBefore) {
		s.archiveRead(f, e)
	}
	return kind
}

func (s *State) addRestored(f *frame.Reader, e *inventory.Event) {
	if _, twice := s.byID[e.ID()]; twice && !e.Deleted() {
		f.Fail("event %s twice", e.ID())
	}
	s.addEvent(e)
}

// archiveRead archives an event that was just read. It checks the event first, because Restore checks only the events in memory.
func (s *State) archiveRead(f *frame.Reader, e *inventory.Event) {
	if err := e.Check(); err != nil {
		f.Fail("event %s: %v", e.ID(), err)
		return
	}
	l := Eviction{was: e}
	if l.Store(s.archive.to) == nil { // otherwise it stays in memory
		s.archive.grow(len(s.events))
		s.evict(e.No(), l.into)
	}
}

// readBundles reads the bundles (reservations over several events), whose first frame has already been read. It returns the kind
// of the frame after them.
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
	r.state = BundleState(flags &^ (bundleHasLife | bundleIsSplit))
	if flags&bundleHasLife != 0 {
		r.life = inventory.Life{Buyer: f.U32(), Others: f.U32()}
	}
	r.home = f.U16()
	r.at = f.U32()
	r.since, r.endedAt = f.I64(), f.I64()
	copy(r.key.Hash[:], f.Take(16))
	copy(r.key.Print[:], f.Take(32))

	// Read the parts, and then the groups that have yet to acknowledge the bundle's state.
	n := f.U32()
	if n > MaxItems || r.state < BundleOpen || r.state > BundleCancelled || r.home > MaxGroups {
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

	// A split bundle, whose nights change independently, has more fields. It must be booked, and entirely in this group.
	if flags&bundleIsSplit != 0 {
		r.split = Split{Sold: f.U8(), Fees: f.I64(), Refunded: f.I64()}
		for i := range r.parts {
			r.parts[i].End = NightEnd(f.U8())
		}
		if r.split.Sold == 0 || int(r.split.Sold) > len(r.parts) || r.state < BundleBooked || r.home != 0 || len(otherGroups(r.parts)) > 0 {
			f.Fail("a split bundle in state %d that was sold with %d of %d parts", r.state, r.split.Sold, len(r.parts))
		}
	}
}
