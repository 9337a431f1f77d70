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

// This file writes snapshots of a State, and computes the digest by which replicas compare their states. A snapshot is a sequence of
// checksummed records called frames; their kinds are listed near the end of the file. Restore, in restore.go, reads a snapshot, with
// the readers for the feed and the checkouts that stand here beside their writers.

// snapshotVersion is the newest version. A state is written in the oldest version that can hold it, so that older
// releases can read as many snapshots as possible; versionFor chooses. What each version can hold:
//
//	2  charts, events and bundles
//	3  also events that were restored from a backup
//	4  also the feed and checkouts
//	5  also dead letters
//	6  as version 3, and events whose sale has an end
//	7  everything but blocks
//	8  also evicted events as blocks, see archive_snapshot.go
const snapshotVersion = 8

// versionHasDeadLetters reports whether a version can hold dead letters.
func versionHasDeadLetters(version uint16) bool { return version > 4 && version != 6 }

// Frozen is a state at one moment. One goroutine may read it and write it out while the original changes.
type Frozen struct {
	now      int64
	version  uint32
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
}

// Freeze returns the state as it is now, for writing a snapshot. It copies only a pointer for each event and for each page of
// records: the data is shared, and copied before its next change.
func (s *State) Freeze() *Frozen {
	s.gen++
	z := &Frozen{
		now: s.now, version: s.version, removals: s.removals, charts: s.Charts.Freeze(), events: slices.Clone(s.events), archived: s.archive.events,
		bundles: table.Freeze(&s.bundles.bundleTable), checkouts: table.Freeze(&s.checkouts.checkoutTable), endings: table.Freeze(&s.endings), disputes: s.disputes.Freeze(), feed: s.feed.freeze(),
	}
	if s.CopiesHistory() {
		z.archive = s.archive.to
	}
	return z
}

// WriteTo writes the snapshot. Equal states produce the same bytes, unless they have evicted different events.
func (z *Frozen) WriteTo(w io.Writer) (int64, error) {
	// Write the header, the charts and the events.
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
		table.Write(&z.bundles, f, frameBundles)
	}
	if z.feed.begun {
		z.feed.write(f, z.checkouts.Last)
		table.Write(&z.checkouts, f, frameCheckouts)
		f.Begin(frameEndings)
		f.U32(z.endings.Last)
		f.End()
		table.Write(&z.endings, f, frameEndings)
		z.feed.notifications.write(f)
	}
	z.feed.writeKey(f)
	z.feed.past.write(f)
	writeVersion(f, z.version)
	writeRemovals(f, z.removals)
	z.disputes.Write(f, frameDisputes)

	// End with the digest, which Restore compares with that of the restored state.
	f.Begin(frameTrailer)
	f.U64(z.disputes.Mix(mixVersion(digest(z.now, z.charts, z.events, z.archived, &z.bundles, &z.checkouts, &z.endings, &z.feed), z.version, z.removals)))
	f.End()
	return f.Written(), f.Err
}

// Flags in the state byte of a stored bundle (see bundle.go).
const (
	bundleHasLife = 0x80 // its maximum lifetime follows
	bundleIsSplit = 0x40 // the record ends with its Split and the ends of its nights
)

func (r *bundle) Write(f *frame.Writer) {
	state := uint8(r.state)
	if r.split.Sold > 0 {
		state |= bundleIsSplit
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
	if r.split.Sold > 0 {
		f.U8(r.split.Sold)
		f.I64(r.split.Fees)
		f.I64(r.split.Refunded)
		for _, p := range r.parts {
			f.U8(uint8(p.End))
		}
	}
}

// versionFor returns the version in which a snapshot of these events and this feed is written. nil stands for an archived event.
func versionFor(events []*inventory.Event, f *feed, hasBlocks bool) uint16 {
	ends := slices.ContainsFunc(events, func(e *inventory.Event) bool { return e == nil || e.OffsaleAt() != 0 })
	switch {
	case hasBlocks:
		return 8
	case ends && f.begun:
		return 7
	case ends:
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

// Since version 4, snapshots also have the feed and the checkouts, and bookings have their money and their
// position in the feed.

// write writes the feed's frame. It includes the number of checkouts ever created, as the newest may be
// forgotten.
func (s *feed) write(f *frame.Writer, checkouts uint32) {
	f.Begin(frameFeed)
	f.U64(s.seq)
	f.U64(s.era)
	f.U8(uint8(len(s.firstSubscribers())))
	for _, h := range s.firstSubscribers() {
		h.write(f)
	}
	f.U32(checkouts)
	f.End()
}

func (h subscriber) write(f *frame.Writer) {
	f.Raw(h.id[:])
	f.U64(h.seq)
	if versionHasDeadLetters(f.Version) {
		h.writeDeadLetters(f)
	}
}

func (s *State) readSubscriber(f *frame.Reader) {
	var h subscriber
	copy(h.id[:], f.Take(16))
	h.seq = f.U64()
	if f.Err == nil && (h.id == [16]byte{} || s.DeliveredUpTo(h.id) != 0 || h.seq > s.feed.seq) {
		f.Fail("subscriber %x has received %d of %d changes", h.id, h.seq, s.feed.seq)
	}
	if versionHasDeadLetters(f.Version) {
		h.readDeadLetters(f)
	}
	s.feed.subscribers = append(s.feed.subscribers, h)
}

// readFeed reads the feed, whose frame has already been read, and the checkouts. It returns the kind of the
// next frame.
func (s *State) readFeed(f *frame.Reader, kind frame.Kind) frame.Kind {
	if kind != frameFeed {
		f.Fail("a frame of kind %d where the feed was expected", kind)
		return 0
	}
	d := &s.feed
	d.begun = true
	d.seq = f.U64()
	d.era = f.U64()
	n := f.U8()
	if n > MaxSubscribers {
		f.Fail("the feed has %d subscribers", n)
		return 0
	}
	for range n {
		s.readSubscriber(f)
	}
	s.checkouts.Last = f.U32()
	f.Done()
	kind = s.readCheckouts(f)
	if f.Err == nil {
		s.orderFeed()
	}
	return kind
}

// These flags are set in the state of a checkout in a snapshot.
const (
	checkoutHasSeller = 0x80 // its seller follows
	checkoutIsRefused = 0x40 // see CheckoutInfo.RefundRefused
)

func (r *checkout) Write(f *frame.Writer) {
	state := r.state
	if r.refused {
		state |= checkoutIsRefused
	}
	if r.seller == "" {
		f.U8(uint8(state))
	} else {
		f.U8(uint8(state | checkoutHasSeller))
		f.Str([]byte(r.seller))
	}
	f.Flag(r.taken)
	f.Flag(r.late)
	f.U8(r.channel)
	f.Raw(r.currency[:])
	for _, v := range [...]uint32{r.event, r.hold, r.booking, r.try} {
		f.U32(v)
	}
	for _, v := range [...]int64{r.amount, r.began, r.until, r.endedAt, r.returned, r.refunding, r.next} {
		f.I64(v)
	}
	f.Str([]byte(r.method))
	f.Str([]byte(r.payment))
	f.Str([]byte(r.reason))
	f.Flag(r.pending != nil)
	if p := r.pending; p != nil {
		f.I64(p.ends)
		f.Raw(p.key.Hash[:])
		f.Raw(p.key.Print[:])
		f.U32(uint32(len(p.parts)))
		for _, part := range p.parts {
			f.I64(part)
		}
		f.Str(p.options)
	}
}

// readCheckouts reads the checkouts, and returns the kind of the frame after them.
func (s *State) readCheckouts(f *frame.Reader) frame.Kind {
	return table.Read(&s.checkouts.checkoutTable, f, frameCheckouts, s.gen, func(n uint32, r *checkout) {
		r.read(f)
		if f.Err == nil {
			s.wantCheckout(f, r)
		}
		s.checkouts.reindex(n, r)
	})
}

func (r *checkout) read(f *frame.Reader) {
	state := CheckoutState(f.U8())
	r.state = state &^ (checkoutHasSeller | checkoutIsRefused)
	r.refused = state&checkoutIsRefused != 0
	if state&checkoutHasSeller != 0 {
		r.seller = string(f.Str(MaxJournalName))
	}
	r.taken = f.Flag()
	r.late = f.Flag()
	r.channel = f.U8()
	copy(r.currency[:], f.Take(3))
	for _, v := range [...]*uint32{&r.event, &r.hold, &r.booking, &r.try} {
		*v = f.U32()
	}
	for _, v := range [...]*int64{&r.amount, &r.began, &r.until, &r.endedAt, &r.returned, &r.refunding, &r.next} {
		*v = f.I64()
	}
	r.method = string(f.Str(MaxMethodLen))
	r.payment = string(f.Str(inventory.MaxPaymentLen))
	r.reason = string(f.Str(inventory.MaxReasonLen))
	if !f.Flag() {
		return
	}
	p := &pendingPayment{ends: f.I64()}
	copy(p.key.Hash[:], f.Take(16))
	copy(p.key.Print[:], f.Take(32))
	n := f.U32()
	if n > MaxAmounts {
		f.Fail("a checkout of %d holds", n)
		return
	}
	for range n {
		p.parts = append(p.parts, f.I64())
	}
	p.options = f.Str(MaxOptionsLen)
	r.pending = p
}

// wantCheckout verifies that a record's values are in range; Check verifies its references.
func (s *State) wantCheckout(f *frame.Reader, r *checkout) {
	if int(r.event) >= len(s.events) {
		f.Fail("a checkout of event %d", r.event)
		return
	}
	if s.Archived(r.event) {
		return // left to Check
	}
	if what := r.problem(s.at(r.event)); what != "" {
		f.Fail("a checkout of hold %d of event %d: %s", r.hold, r.event, what)
	}
}

// Kinds of frames. Numbers are in snapshots: they never change.
const (
	frameHeader frame.Kind = 1
	frameChart  frame.Kind = 2
	// Package inventory defines 3 to 7, 30 and 180 to 182, the frames of an event. Package frame defines 250, those of a block.
	frameTrailer       frame.Kind = 8
	frameBundles       frame.Kind = 9
	frameFeed          frame.Kind = 10 // since version 4
	frameCheckouts     frame.Kind = 11 // since version 4: checkouts
	frameEndings       frame.Kind = 12 // since version 4: payments that operators ended
	frameNotifications frame.Kind = 13 // only if there are notifications, which releases without the box office cannot read
	frameVersion       frame.Kind = 14 // only after an Upgrade
	frameFeedKey       frame.Kind = 25 // only after a KeyFeed
	frameSubscriber    frame.Kind = 26 // a subscriber for which frameFeed has no room
	framePastEra       frame.Kind = 70 // one for each era of the feed that a restore has ended
	frameRemovals      frame.Kind = 71 // only after a NoteRemoval
	frameDisputes      frame.Kind = 65 // only if there are disputes
	frameEvicted       frame.Kind = 72 // since version 8: the summary of an event, whose blocks follow
)

const maxFrame = MaxChartBytes + 1024

// ErrBadSnapshot is wrapped by the errors of Restore, which say what is wrong and where.
var ErrBadSnapshot = errors.New("usher: corrupt snapshot")

// Digest returns a hash that is equal on replicas with equal states. Read-only; it takes a few operations for each
// event.
func (s *State) Digest() uint64 {
	h := digest(s.now, s.Charts.list, s.events, s.archive.events, &s.bundles.bundleTable, &s.checkouts.checkoutTable, &s.endings, &s.feed)
	return s.disputes.Mix(mixVersion(h, s.version, s.removals))
}

func digest(now int64, charts []*Chart, events []*inventory.Event, archived []*archivedEvent, b *bundleTable, c *checkoutTable, d *endingTable, f *feed) uint64 {
	h := frame.Mix(uint64(now), uint64(len(events)))
	for _, c := range charts {
		h = frame.MixBytes(h, c.Sum[:])
		h = frame.MixBytes(h, c.Blob[:])
		h = frame.Mix(h, uint64(c.Seats)<<32|uint64(len(c.Data)))
	}
	for no, e := range events {
		if e == nil {
			h = frame.Mix(h, archived[no].digest)
			continue
		}
		h = frame.Mix(h, e.Digest())
	}
	if b.Last > 0 {
		h = frame.Mix(frame.Mix(h, uint64(b.Last)), b.Sum)
	}
	if c.Last > 0 {
		h = frame.Mix(frame.Mix(h, uint64(c.Last)^frame.K3), c.Sum)
	}
	if d.Last > 0 {
		h = frame.Mix(frame.Mix(h, uint64(d.Last)^frame.K2), d.Sum)
	}
	return f.sum(h)
}
