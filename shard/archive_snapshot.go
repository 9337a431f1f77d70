package shard

import (
	"slices"
	"unique"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// This file writes evicted events to snapshots, and reads them back. From cluster version HistoryVersion on, a snapshot holds an
// evicted event as a summary and the compressed blocks of the archive, so writing and restoring only copy bytes. The contents of the
// blocks are verified by State.Check.
//
// An evicted, or "archived", event has three blocks: a head with its settings and totals, a body with the rest, and an index of its
// bookings by holder.
//
// A snapshot is a sequence of records called frames, and is written from a Frozen, the state at one moment. A frame.Reader or
// frame.Writer keeps its first error in Err.

// historyAge is the time after the end of its sale, in ms, from which an event counts as history. A snapshot stores such an event as
// blocks even if the event is in memory. historyAge equals the default age for eviction. So a node with the default setting can
// restore old events by copying their blocks, even if the snapshot comes from a node that evicts later or never.
const historyAge = 30 * 24 * 60 * 60 * 1000

// CopiesHistory reports whether the state's snapshots may contain blocks. Releases before HistoryVersion cannot read them.
func (s *State) CopiesHistory() bool {
	return s.version >= HistoryVersion && s.archive.to != nil && s.feed.begun
}

// IsHistory reports whether event no is archived, or so old that a snapshot treats it as if it were.
func (s *State) IsHistory(no uint32) bool {
	e := s.events[no]
	if isArchived := e == nil; isArchived {
		return true
	}
	saleHasEnd := e.OffsaleAt() != 0
	return saleHasEnd && e.OffsaleAt() <= s.now-historyAge
}

// inBlocks reports whether the snapshot stores an event as blocks. That is true of an archived event, for which e is nil. It is also
// true of an event in memory whose sale ended at least historyAge ago, and which has no work left. It is always false if this
// snapshot cannot contain blocks (see CopiesHistory).
func (z *Frozen) inBlocks(e *inventory.Event) bool {
	if mayHaveBlocks := z.archive != nil; !mayHaveBlocks {
		return false
	}
	return e == nil || evictable(e, z.now-historyAge)
}

// hasBlocks reports whether the snapshot stores any event as blocks.
func (z *Frozen) hasBlocks() bool { return slices.ContainsFunc(z.events, z.inBlocks) }

// writeEvent writes event no, which may be archived or in memory, either as blocks or as ordinary frames.
func (z *Frozen) writeEvent(f *frame.Writer, no int) {
	e := z.events[no]
	isArchived := e == nil
	asBlocks := z.inBlocks(e)
	switch {
	case isArchived && asBlocks:
		z.archived[no].writeBlocks(f)
	case isArchived:
		z.archived[no].writeFrames(f)
	case asBlocks: // an old event in memory, whose blocks are built just for the snapshot
		eviction := Eviction{was: e}
		_ = eviction.Store(z.archive.InMemory()) // that archive never fails
		eviction.into.writeBlocks(f)
	default:
		e.Write(f)
	}
}

// writeFrames writes an archived event as if it were in memory.
func (a *archivedEvent) writeFrames(f *frame.Writer) {
	head, err := a.head.Load()
	f.FailArchive(err, a.ID)
	f.Frames(frame.First(head))
	frame.CopyFrames(f, a.body, a.ID)
}

// writeBlocks writes the summary of an archived event, and copies its three blocks.
func (a *archivedEvent) writeBlocks(f *frame.Writer) {
	f.Begin(frameEvicted)
	f.Str(fields.Append(nil, &storedSummary{a.eventSummary, a.charts.Value()}))
	f.End()
	f.Block(a.head, a.ID)
	f.Block(a.body, a.ID)
	f.Block(a.holders, a.ID)
}

// storedSummary is an eventSummary in a snapshot.
type storedSummary struct {
	eventSummary
	sums [2][32]byte // the checksums of the event's chart and seating plan, which eventSummary.charts interns
}

// Fields lists the fields of the summary.
func (a *storedSummary) Fields(f *fields.Fields) {
	f.Text(&a.ID, inventory.MaxEventIDLen)
	f.Raw(a.Epoch[:])
	f.U64(&a.Version)
	f.I64(&a.OffsaleAt)
	f.Bool(&a.Deleted)
	f.Raw(a.sums[0][:])
	f.Raw(a.sums[1][:])
	f.U64(&a.digest)
	f.U64(&a.first)
	f.U64(&a.last)
	f.U32(&a.cancelled)
	f.Bool(&a.linked)
}

// readEvicted restores an event that is stored as blocks. The frame with its summary is the reader's current frame. It returns the
// kind of the next frame, or 0 after a failure. If the event's sale ended after endedBefore, this replica keeps the event in memory,
// and so parses it.
func (s *State) readEvicted(f *frame.Reader, endedBefore int64) frame.Kind {
	a := &archivedEvent{eventSummary: s.readSummary(f)}
	if f.Err != nil {
		return 0
	}

	// The blocks go to the archive, unless this replica keeps the event in memory.
	to := s.archive.to
	staysArchived := a.OffsaleAt <= endedBefore
	if !staysArchived {
		to = to.InMemory()
	}
	a.head = f.Block(to)
	a.body = f.Block(to)
	a.holders = f.Block(to)
	if a.head == nil || a.body == nil {
		f.Fail("event %s lacks a block", a.ID)
		return 0
	}

	// Register the event. A deleted event is parsed even if it stays archived: the index of deleted events needs the event's secret,
	// which is not in the summary.
	if !staysArchived || a.Deleted {
		e, err := s.parse(a)
		if err != nil {
			f.Fail("event %s: %v", a.ID, err)
			return 0
		}
		s.addRestored(f, e)
	} else {
		s.addArchived(f, a)
	}

	// If the event stays archived, record it in the archive. This also drops a deleted event that was just parsed.
	if f.Err == nil && staysArchived {
		s.archive.grow(len(s.events))
		s.evict(uint32(len(s.events)-1), a)
	}
	return f.Read()
}

// readSummary reads and validates the summary of an evicted event, and decodes the event's seating plan.
func (s *State) readSummary(f *frame.Reader) eventSummary {
	var stored storedSummary
	if err := fields.Read(f.Str(maxFrame), &stored); err != nil {
		f.Fail("the summary of an evicted event: %v", err)
	}
	f.Done()
	saleHasEnded := stored.OffsaleAt > 0 && stored.OffsaleAt <= s.now
	positionsAreOrdered := stored.first <= stored.last // its bookings' lowest and highest position in the feed of changes
	if stored.ID == "" || !saleHasEnded || !positionsAreOrdered {
		f.Fail("the summary of an evicted event is %+v", stored.eventSummary)
	}
	if s.archive.to == nil {
		f.Fail("event %s is evicted, but there is no archive", stored.ID)
	}

	// The chart, and the seating plan if the event has one, must have been restored before the event.
	chartSum := stored.sums[0]
	planSum := stored.sums[1]
	chart := s.Charts.Get(chartSum)
	hasChart := chart != nil && chart.Complete()
	if !hasChart && !stored.Deleted {
		f.Fail("event %s: its chart is missing", stored.ID)
	}
	if planSum != [32]byte{} {
		if _, err := s.Plan(planSum); err != nil {
			f.Fail("event %s: its plan: %v", stored.ID, err)
		}
	}
	stored.charts = unique.Make(stored.sums)
	return stored.eventSummary
}

// parse decodes an archived event as the state's next event, bypassing the archive's cache.
func (s *State) parse(a *archivedEvent) (*inventory.Event, error) {
	body, err := a.body.Load()
	if err != nil {
		return nil, err
	}
	return s.parser(uint32(len(s.events)), a)(body)
}

// addArchived gives the next event number to a restored event that was not parsed, and indexes its ID.
func (s *State) addArchived(f *frame.Reader, a *archivedEvent) {
	if _, twice := s.byID[a.ID]; twice {
		f.Fail("event %s twice", a.ID)
	}
	no := uint32(len(s.events))
	s.events = append(s.events, nil)
	s.byID[a.ID] = no
	s.writes.Note(no)
}
