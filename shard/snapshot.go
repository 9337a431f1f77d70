package shard

import (
	"errors"
	"io"
	"slices"

	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

// snapshotVersion is the newest version. A state is written in the oldest version that can hold it; versionFor chooses.
// What each version can hold:
//
//	2  charts, events and bundles
//	3  also events that were restored from a backup
//	4  also the feed and checkouts
//	5  also dead letters
//	6  as version 3, and events whose sale has an end
//	7  everything but blocks
//	8  also evicted events as blocks, see archive_snapshot.go
const snapshotVersion = 8

func versionHasDeadLetters(version uint16) bool { return version > 4 && version != 6 }

// Frozen is a state at one moment. One goroutine may read it and write it out while the original changes.
type Frozen struct {
	now      int64  // unix ms
	version  uint32 // the cluster version, which is not the snapshot's version
	removals uint64
	charts   []*Chart
	events   []*inventory.Event // nil for an event that is in archived

	archived  []*archivedEvent
	archive   frame.Archive // nil if the snapshot has no blocks
	bundles   bundleTable
	checkouts checkoutTable
	endings   endingTable
	disputes  dispute.Table
	feed      feed

	failedRefunds failedRefundTable
}

// Freeze returns the state as it is now, for writing a snapshot. It copies only a pointer for each event and for each page of
// records: the data is shared, and copied before its next change.
func (s *State) Freeze() *Frozen {
	s.gen++ // marks all existing data as shared
	z := &Frozen{
		now:       s.now,
		version:   s.version,
		removals:  s.removals,
		charts:    s.Charts.Freeze(),
		events:    slices.Clone(s.events),
		archived:  s.archive.events,
		bundles:   table.Freeze(&s.bundles.bundleTable),
		checkouts: table.Freeze(&s.checkouts.checkoutTable),
		endings:   table.Freeze(&s.endings),
		disputes:  s.disputes.Freeze(),
		feed:      s.feed.freeze(),

		failedRefunds: table.Freeze(&s.failedRefunds.records),
	}
	if s.CopiesHistory() {
		z.archive = s.archive.to
	}
	return z
}

// WriteTo writes the snapshot. Equal states produce the same bytes, unless they have evicted different events.
func (z *Frozen) WriteTo(w io.Writer) (int64, error) {
	f := frame.NewWriter(w)
	f.Begin(frameHeader)
	f.Raw([]byte("USHERSNP"))
	f.Version = versionFor(z.events, &z.feed, z.hasBlocks())
	f.U16(f.Version)
	f.I64(z.now)
	f.U32(uint32(len(z.charts)))
	f.U32(uint32(len(z.events)))
	f.End()
	for _, ch := range z.charts {
		f.Begin(frameChart)
		f.Raw(ch.Sum[:])
		f.Raw(ch.Blob[:])
		f.U32(ch.Seats)
		f.U32(ch.Size)
		f.Str(ch.Data)
		f.End()
	}
	for no := range z.events {
		z.writeEvent(f, no)
	}

	// Write the group's own records. A section that the state does not use is left out.
	if z.bundles.Last > 0 {
		f.Begin(frameBundles)
		f.U32(z.bundles.Last) // written first, because the newest pages may have been dropped
		f.End()
		table.Write(&z.bundles.Untyped, f, frameBundles)
	}
	if z.feed.begun {
		z.feed.write(f, z.checkouts.Last)
		table.Write(&z.checkouts.Untyped, f, frameCheckouts)
		f.Begin(frameEndings)
		f.U32(z.endings.Last)
		f.End()
		table.Write(&z.endings.Untyped, f, frameEndings)
		z.feed.notifications.write(f)
	}
	z.feed.writeKey(f)
	z.feed.past.write(f)
	writeVersion(f, z.version)
	writeRemovals(f, z.removals)
	z.disputes.Write(f, frameDisputes)
	writeFailedRefunds(f, &z.failedRefunds)

	f.Begin(frameTrailer)
	h := digest(z.now, z.charts, z.events, z.archived, &z.bundles, &z.checkouts, &z.endings, &z.feed)
	h = mixVersion(h, z.version, z.removals)
	f.U64(mixFailedRefunds(z.disputes.Mix(h), &z.failedRefunds))
	f.End()
	return f.Written(), f.Err
}

// versionFor returns the oldest snapshot version that can hold this content. An archived event is nil in events.
func versionFor(events []*inventory.Event, f *feed, hasBlocks bool) uint16 {
	anySaleEnds := slices.ContainsFunc(events, func(e *inventory.Event) bool { return e == nil || e.OffsaleAt() != 0 })
	switch {
	case hasBlocks:
		return 8
	case anySaleEnds && f.begun:
		return 7
	case anySaleEnds:
		return 6
	case f.hasDeadLetters():
		return 5
	case f.begun:
		return 4
	case slices.ContainsFunc(events, func(e *inventory.Event) bool { return e.WasRestored() }):
		return 3
	}
	return 2
}

// Kinds of frames. Numbers are in snapshots: they never change.
const (
	frameHeader frame.Kind = 1
	frameChart  frame.Kind = 2
	// Package inventory defines 3 to 7, 30 and 180 to 182, the frames of an event. Package frame defines 250, those of a block.
	frameTrailer       frame.Kind = 8
	frameBundles       frame.Kind = 9
	frameFeed          frame.Kind = 10 // since version 4
	frameCheckouts     frame.Kind = 11 // since version 4
	frameEndings       frame.Kind = 12 // since version 4
	frameNotifications frame.Kind = 13 // only if there are notifications, which releases without the box office cannot read
	frameVersion       frame.Kind = 14 // only after an Upgrade
	frameFeedKey       frame.Kind = 25 // only after a KeyFeed
	frameSubscriber    frame.Kind = 26 // a subscriber for which frameFeed has no room
	framePastEra       frame.Kind = 70 // one for each era of the feed that a restore has ended
	frameRemovals      frame.Kind = 71 // only after a NoteRemoval
	frameDisputes      frame.Kind = 65 // only if there are disputes
	frameFailedRefunds frame.Kind = 66 // only if there are failed refunds
	frameEvicted       frame.Kind = 72 // since version 8: the summary of an event, whose blocks follow
)

// maxFrame has room for a chart and its other fields.
const maxFrame = MaxChartBytes + 1024

// ErrBadSnapshot is wrapped by the errors of Restore, which say what is wrong and where.
var ErrBadSnapshot = errors.New("usher: corrupt snapshot")
