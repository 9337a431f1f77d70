package shard

import (
	"io"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// Restore reads a snapshot. Its errors wrap ErrBadSnapshot and say where the fault is. A bug writes valid checksums, so Restore
// also verifies the order of the frames and the range of every number, recomputes the digest, and calls CheckLive.
//
// An event whose sale ended at least endedFor ms before the state's time goes to the archive as soon as it is read, so that the
// old events are never all in memory at once. So do equally old pages of bookings, if their event's sale has no end. Everything
// stays in memory if endedFor is negative or archive is nil. With a nil archive, the snapshot must have no blocks.
func Restore(r io.Reader, archive frame.Archive, endedFor int64) (*State, error) {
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

// readGroupRecords reads the sections between the events and the trailer, beginning at the current frame. They have a fixed
// order, and most are optional. The reader of each begins at the current frame, and returns the kind of the next.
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
	if f.Err == nil && kind == frameFailedRefunds {
		kind = s.readFailedRefunds(f)
	}
	if f.Err == nil && kind != frameTrailer {
		f.Fail("a frame of kind %d where an event or the end was expected", kind)
	}
}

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

func (s *State) verifyRestored(f *frame.Reader, eventCount uint32, hasBlocks bool) {
	storedDigest := f.U64()
	f.Done()
	neededVersion := versionFor(s.events, &s.feed, hasBlocks)
	switch {
	case f.Err != nil:
	case len(s.events) != int(eventCount):
		f.Fail("%d events of %d", len(s.events), eventCount)
	case f.Version > 2 && f.Version != neededVersion:
		f.Fail("version %d, but its content needs version %d", f.Version, neededVersion)
	case hasBlocks && !s.CopiesHistory():
		f.Fail("it has blocks in cluster version %d", s.version)
	case s.Digest() != storedDigest:
		f.Fail("the digest is %016x, recomputed %016x", storedDigest, s.Digest())
	default:
		if err := s.CheckLive(); err != nil {
			f.Fail("%v", err)
		}
	}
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

// readEvents returns the kind of the frame after the events.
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

// readEvent begins at the current frame, and returns the kind of the next.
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
	eviction := Eviction{was: e}
	if eviction.Store(s.archive.to) == nil { // otherwise it stays in memory
		s.archive.grow(len(s.events))
		s.evict(e.No(), eviction.into)
	}
}
