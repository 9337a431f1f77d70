package inventory

import (
	"maps"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
)

// In a snapshot, an event has a header frame, followed by a frame for each page. The order of the fields is the stored format.
// What is derived is not written.

// Write writes the event's frames in snapshot version f.Version.
func (e *Event) Write(f *frame.Writer) {
	e.writeHeader(f)
	e.WriteBody(f)
}

// WriteBody writes all frames of the event but the first.
func (e *Event) WriteBody(f *frame.Writer) {
	for pageNo, page := range e.seatPages {
		if page.last != [seatsInPage]seatChange{} { // a page in which no seat ever changed is omitted
			page.write(f, uint32(pageNo))
		}
	}
	for first, page := range e.holdPages() {
		page.write(f, first)
	}
	for pageNo, page := range e.bookingPages {
		if page == nil {
			frame.CopyFrames(f, e.evictedPages[pageNo], e.id)
		} else {
			page.write(f, uint32(pageNo))
		}
	}
	e.keys.write(f)
	e.writeLimits(f)
	e.writeEnds(f)
	e.lots.Write(f, frameLots)
	e.writeBeneficiaries(f)
}

// These are the kinds of an event's frames. The numbers are in snapshots and never change. Package shard defines the other kinds.
const (
	FrameEvent    frame.Kind = 3 // the first frame of an event
	frameSeats    frame.Kind = 4
	frameHolds    frame.Kind = 5
	frameBookings frame.Kind = 6
	frameKeys     frame.Kind = 7
	frameLimits   frame.Kind = 30  // only if the event has HoldLimits
	frameEnds     frame.Kind = 180 // one for each page of seats in which a block or allotment has an end
	frameLots     frame.Kind = 181 // only if places of areas are off general sale
	frameTotals   frame.Kind = 182 // only in the summary of an event that was evicted from memory; see head.go

	frameBeneficiary frame.Kind = 186 // one for each hold that has a beneficiary
)

// VersionHasFeed reports whether snapshots of a version contain the feed, which orders the bookings by their last change, and the
// state of each booking's payment. Package shard lists the versions.
func VersionHasFeed(version uint16) bool { return version > 3 && version != 6 }

func versionHasSaleEnds(version uint16) bool { return version > 5 }

func versionHasEras(version uint16) bool { return version > 2 }

func (e *Event) writeHeader(f *frame.Writer) {
	f.Begin(FrameEvent)

	f.Str([]byte(e.id))
	f.Raw(e.chart[:])
	f.Raw(e.epoch[:])
	f.Raw(e.secret[:])
	f.U32(e.seats)
	f.U64(e.firstBase())
	f.I64(e.created)
	f.I64(e.onsale)
	f.U32(e.maxKeys)
	f.Str(e.meta)

	f.U64(e.version)
	f.U32(e.lastHold)
	f.U32(e.lastBooking)
	f.U64(e.keys.head)
	f.U64(e.keys.next)

	e.writeReasons(f)
	f.Raw(e.planSum[:])
	f.U32(e.rules.PerHolder)
	f.U8(uint8(e.rules.Orphans))
	f.Flag(e.rules.Gated)
	e.writeAreas(f)
	f.U32(uint32(len(e.channels)))
	for i := range e.channels {
		f.Raw(e.channels[i].hash[:])
		f.Str([]byte(e.channels[i].name))
	}

	if versionHasEras(f.Version) {
		e.writeEras(f)
	}
	if versionHasSaleEnds(f.Version) {
		f.I64(e.OffsaleAt())
	}
	f.End()
}

// resizedAreas is a flag in the number of a header's areas. It says that each area is followed by its capacity, which is otherwise the plan's.
const resizedAreas = 1 << 31

func (e *Event) writeAreas(f *frame.Writer) {
	count := uint32(len(e.areas))
	resized := e.isResized()
	if resized {
		count |= resizedAreas
	}
	f.U32(count)
	for i := range e.areas {
		f.U32(e.areas[i].held)
		f.U32(e.areas[i].booked)
		f.U64(e.areas[i].version)
		if resized {
			f.U32(e.areas[i].capacity)
		}
	}
}

func (e *Event) writeReasons(f *frame.Writer) {
	count := 0
	for _, page := range e.reasons {
		count += page.used
	}
	f.U32(uint32(count))
	for seat, reason := range e.allReasons() {
		f.U32(seat)
		f.Str([]byte(reason))
	}
}

func (e *Event) writeEras(f *frame.Writer) {
	count := uint32(len(e.pastEras))
	dated := e.era.At != 0
	if dated {
		count |= datedEras
	}
	f.U32(count)
	for _, era := range e.Eras()[1:] {
		f.U64(era.Hold)
		f.U64(era.Booking)
		f.U64(era.Base)
		f.Raw(era.Salt[:])
		if dated {
			f.U64(uint64(era.At))
		}
	}
}

func (e *Event) writeLimits(f *frame.Writer) {
	if e.limits != (HoldLimits{}) {
		f.Begin(frameLimits)
		f.U32(e.limits.Life)
		f.U32(e.limits.BuyerSeats)
		if e.limits.hasNewerLimits() {
			f.Str(fields.Append(nil, (*newerLimits)(&e.limits)))
		}
		f.End()
	}
}

func (e *Event) writeEnds(f *frame.Writer) {
	for _, pageNo := range slices.Sorted(maps.Keys(e.reasons)) {
		if page := e.reasons[pageNo]; page.timed > 0 {
			f.Begin(frameEnds)
			f.U32(pageNo)
			for _, until := range &page.until {
				f.I64(until)
			}
			f.End()
		}
	}
}

func (p *seatPage) write(f *frame.Writer, pageNo uint32) {
	f.Begin(frameSeats)
	f.U32(pageNo)
	f.Raw(p.packed[:])
	for i := range p.last {
		f.U32(p.last[i].owner)
	}
	for i := range p.last {
		f.U64(p.last[i].version())
	}
	f.Flag(p.channel != nil)
	if p.channel != nil {
		f.Raw(p.channel[:])
	}
	f.End()
}

func (p *holdPage) write(f *frame.Writer, first uint32) {
	f.Begin(frameHolds)
	f.U32(first)
	f.U32(p.used)
	f.I64(p.lastEnded)
	for slot := uint32(0); slot < p.used; slot++ {
		f.U8(uint8(p.state[slot]))
		f.I64(p.heldAt[slot])
		f.I64(p.expires[slot])
		f.U32s(p.seatsOf(slot))
		f.Str(p.holder(slot))
		f.U8(uint8(p.flags[slot]))
		f.U32(p.bundle(slot))
	}

	// The marks follow only if a guest got one of the page's holds.
	for slot := uint32(0); p.marks != nil && slot < p.used; slot++ {
		f.U32(uint32(p.marks[slot]))
	}
	f.End()
}

func (p *bookingPage) write(f *frame.Writer, pageNo uint32) {
	f.Begin(frameBookings)
	f.U32(pageNo)
	f.U32(p.used)
	for slot := uint32(0); slot < p.used; slot++ {
		record := &p.records[slot]
		f.U8(uint8(record.State))
		f.U32(record.Hold)
		f.I64(record.BookedAt)
		f.I64(record.CancelledAt)
		f.I64(record.Amount)
		f.Raw(record.Currency[:])
		f.U32s(p.seatsOf(slot))
		f.Str(p.holder(slot))
		f.Str(p.payment(slot))
		f.U32(record.Bundle)
		if VersionHasFeed(f.Version) {
			record.writeMoney(f)
		}
	}
	f.End()
}

func (r *Booking) writeMoney(f *frame.Writer) {
	f.U64(r.Seq)
	f.U8(uint8(r.Kind))
	f.I64(r.ChangedAt)
	f.U8(uint8(r.Money))
	f.I64(r.Refunded)
	f.U32(r.Checkout)
}

// write ends frames at multiples of 64 in the records' numbers, so equal events have equal frames.
func (t *keyTable) write(f *frame.Writer) {
	for seq := t.head; seq < t.next; {
		stop := min((seq/keysInPage+1)*keysInPage, t.next)
		f.Begin(frameKeys)
		f.U64(seq)
		f.U32(uint32(stop - seq))
		for ; seq < stop; seq++ {
			record := t.at(seq)
			f.Raw(record.key.Hash[:])
			f.Raw(record.key.Print[:])
			f.I64(record.at)
			f.U64(record.token)
			f.U64(record.version)
			f.I64(record.expires)
			f.U32(record.number)
			f.U32(record.count)
		}
		f.End()
	}
}
