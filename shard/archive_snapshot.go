package shard

import (
	"slices"
	"unique"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// From HistoryVersion on, a snapshot holds an evicted event as a summary and the archive's three compressed blocks, so writing
// and restoring only copy bytes. State.Check verifies the blocks' contents.

// historyAge is the time in ms after the end of its sale from which a snapshot stores an event as blocks, even if it is in
// memory. It equals the default age for eviction, so a node with the default can restore by copying blocks, even from a node that
// evicts later or never.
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

// inBlocks reports whether the snapshot stores an event as blocks. e is nil for an archived event.
func (z *Frozen) inBlocks(e *inventory.Event) bool {
	if mayHaveBlocks := z.archive != nil; !mayHaveBlocks {
		return false
	}
	return e == nil || evictable(e, z.now-historyAge)
}

func (z *Frozen) hasBlocks() bool { return slices.ContainsFunc(z.events, z.inBlocks) }

func (z *Frozen) writeEvent(f *frame.Writer, no int) {
	e := z.events[no]
	isArchived := e == nil
	asBlocks := z.inBlocks(e)
	switch {
	case isArchived && asBlocks:
		z.archived[no].writeBlocks(f)
	case isArchived:
		z.archived[no].writeFrames(f)
	case asBlocks:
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

func (a *archivedEvent) writeBlocks(f *frame.Writer) {
	f.Begin(frameEvicted)
	f.Str(fields.Append(nil, &storedSummary{a.eventSummary, a.charts.Value()}))
	f.End()
	f.Block(a.head, a.ID)
	f.Block(a.body, a.ID)
	f.Block(a.holders, a.ID)
}

type storedSummary struct {
	eventSummary
	sums [2][32]byte
}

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

// readEvicted restores an event from its summary, the current frame, and its blocks. It returns the kind of the next frame, or 0
// after a failure. An event whose sale ended after endedBefore stays in memory.
func (s *State) readEvicted(f *frame.Reader, endedBefore int64) frame.Kind {
	a := &archivedEvent{eventSummary: s.readSummary(f)}
	if f.Err != nil {
		return 0
	}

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

	// A deleted event is parsed even if it stays archived: the index of deleted events needs its secret, which is not in the summary.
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

	// Evicting also drops a deleted event that was just parsed.
	if f.Err == nil && staysArchived {
		s.archive.grow(len(s.events))
		s.evict(uint32(len(s.events)-1), a)
	}
	return f.Read()
}

func (s *State) readSummary(f *frame.Reader) eventSummary {
	var stored storedSummary
	if err := fields.Read(f.Str(maxFrame), &stored); err != nil {
		f.Fail("the summary of an evicted event: %v", err)
	}
	f.Done()
	saleHasEnded := stored.OffsaleAt > 0 && stored.OffsaleAt <= s.now
	positionsAreOrdered := stored.first <= stored.last
	if stored.ID == "" || !saleHasEnded || !positionsAreOrdered {
		f.Fail("the summary of an evicted event is %+v", stored.eventSummary)
	}
	if s.archive.to == nil {
		f.Fail("event %s is evicted, but there is no archive", stored.ID)
	}

	// The chart and the seating plan must have been restored before the event.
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

func (s *State) addArchived(f *frame.Reader, a *archivedEvent) {
	if _, twice := s.byID[a.ID]; twice {
		f.Fail("event %s twice", a.ID)
	}
	no := uint32(len(s.events))
	s.events = append(s.events, nil)
	s.byID[a.ID] = no
	s.writes.Note(no)
}
