package shard

import (
	"io"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// Restore reads a snapshot, which is a sequence of checksummed records called frames. It returns the state that was written, or an
// error that wraps ErrBadSnapshot and says where the fault is.
//
// Checksums alone are not enough: they detect corruption, but a bug writes valid checksums. So Restore also verifies the order of
// the frames and the range of every number, recomputes the digest (the hash of the whole state), and calls CheckLive.
//
// The archive stores events on disk, as compressed blocks. Restore moves an event there if its sale ended at least endedFor ms
// before the state's time. It does so right after reading each event, so that the old events are never all in memory at once. Events
// that the snapshot already stores as blocks are only copied. Pages of bookings that are as old go there too, if their event's sale
// has no end. Everything stays in memory if endedFor is negative or archive is nil; with a nil archive, the snapshot must have no
// blocks.
func Restore(r io.Reader, archive frame.Archive, endedFor int64) (*State, error) {
	// f.Read moves to the next frame and returns its kind, and f.Done checks that a frame was read to its end. The reader keeps its
	// first error in f.Err, so errors need no check after each call.
	f := frame.NewReader(r, maxFrame, ErrBadSnapshot)
	s := New()
	s.SetArchive(archive)
	chartCount, eventCount := s.readSnapshotHeader(f)
	s.readCharts(f, chartCount)
	kind, hasBlocks := s.readEvents(f, endedFor)
	s.readGroupRecords(f, kind)
	s.verifyRestored(f, eventCount, hasBlocks)
	if f.Err != nil {
		return nil, f.Err
	}
	s.changes.restart(s.now, s.Digest()) // makes the leader's jobs scan the restored state afresh
	return s, nil
}

// readSnapshotHeader reads the first frame. It sets f.Version and the state's time, and returns how many charts and events follow.
func (s *State) readSnapshotHeader(f *frame.Reader) (chartCount, eventCount uint32) {
	if f.Read() != frameHeader || string(f.Take(8)) != "USHERSNP" {
		f.Fail("this is not a snapshot")
	}
	f.Version = f.U16()
	isKnownVersion := 2 <= f.Version && f.Version <= snapshotVersion
	if f.Err == nil && !isKnownVersion {
		f.Fail("version %d, this release reads 2 to %d", f.Version, snapshotVersion)
	}
	s.now = f.I64()
	chartCount = f.U32()
	eventCount = f.U32()
	f.Done()
	if chartCount > MaxEvents || eventCount > MaxEvents {
		f.Fail("%d charts, %d events", chartCount, eventCount)
	}
	return chartCount, eventCount
}

// readGroupRecords reads the sections between the events and the last frame, the trailer. kind is the kind of the current frame. The
// sections have a fixed order, most are optional, and the reader of each returns the kind of the frame that follows it.
func (s *State) readGroupRecords(f *frame.Reader, kind frame.Kind) {
	if f.Err == nil && kind == frameBundles {
		kind = s.readBundles(f)
	}
	if f.Err == nil && inventory.VersionHasFeed(f.Version) {
		kind = s.readFeedSections(f, kind)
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
}

// readFeedSections reads the feed of booking changes, and the sections that a snapshot has only together with a feed. It returns the
// kind of the next frame.
func (s *State) readFeedSections(f *frame.Reader, kind frame.Kind) frame.Kind {
	kind = s.readFeed(f, kind)
	if f.Err == nil {
		kind = s.readEndings(f, kind)
	}
	if f.Err == nil && kind == frameNotifications {
		kind = s.readNotifications(f)
	}
	return kind
}

// verifyRestored reads the trailer, which is the current frame. It compares the restored state with the header and the trailer, and
// checks the state's invariants.
func (s *State) verifyRestored(f *frame.Reader, eventCount uint32, hasBlocks bool) {
	storedDigest := f.U64()
	f.Done()
	neededVersion := versionFor(s.events, &s.feed, hasBlocks) // a snapshot is written in the oldest version that can hold its content
	switch {
	case f.Err != nil: // the state is incomplete
	case len(s.events) != int(eventCount):
		f.Fail("%d events of %d", len(s.events), eventCount)
	case f.Version > 2 && f.Version != neededVersion:
		f.Fail("version %d, but its content needs version %d", f.Version, neededVersion)
	case hasBlocks && !s.CopiesHistory(): // the cluster version is too old for blocks
		f.Fail("it has blocks in cluster version %d", s.version)
	case s.Digest() != storedDigest:
		f.Fail("the digest is %016x, recomputed %016x", storedDigest, s.Digest())
	default:
		if err := s.CheckLive(); err != nil {
			f.Fail("%v", err)
		}
	}
}

// readCharts reads n charts, each from a frame of its own.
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
		endedBefore = 0 // no sale ends this early, so nothing is archived
	} else {
		f.Archive = s.archive.to
		f.OldBefore = endedBefore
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

// addRestored adds an event to the state. It fails the reader if another event has the same ID, which only a deleted event may
// share.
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
	eviction := Eviction{was: e}
	if eviction.Store(s.archive.to) == nil { // otherwise it stays in memory
		s.archive.grow(len(s.events))
		s.evict(e.No(), eviction.into)
	}
}
