package inventory

import (
	"maps"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
)

// Kinds of an event's frames. The numbers are in snapshots and never change. Package shard has the others.
const (
	FrameEvent    frame.Kind = 3 // the first frame of an event
	frameSeats    frame.Kind = 4
	frameHolds    frame.Kind = 5
	frameBookings frame.Kind = 6
	frameKeys     frame.Kind = 7
	frameLimits   frame.Kind = 30  // only if the event has HoldLimits
	frameEnds     frame.Kind = 180 // one for each page of seats in which a block or allotment has an end
	frameLots     frame.Kind = 181 // only if places of areas are off general sale
	frameTotals   frame.Kind = 182 // only in a head, see head.go
)

// VersionHasFeed reports whether snapshots of a version contain the feed and the state of bookings' money. Package
// shard lists the versions.
func VersionHasFeed(version uint16) bool { return version > 3 && version != 6 }

// versionHasSaleEnds reports whether snapshots of a version contain the ends of sales.
func versionHasSaleEnds(version uint16) bool { return version > 5 }

// Write writes the event's frames in snapshot version f.Version.
func (e *Event) Write(f *frame.Writer) {
	e.writeHeader(f)
	e.WriteBody(f)
}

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
	f.U32(uint32(len(e.areas)))
	for i := range e.areas {
		f.U32(e.areas[i].held)
		f.U32(e.areas[i].booked)
		f.U64(e.areas[i].version)
	}
	f.U32(uint32(len(e.channels)))
	for i := range e.channels {
		f.Raw(e.channels[i].hash[:])
		f.Str([]byte(e.channels[i].name))
	}
	if f.Version > 2 {
		e.writeEras(f)
	}
	if versionHasSaleEnds(f.Version) {
		f.I64(e.OffsaleAt())
	}
	f.End()
}

// WriteBody writes all frames of the event but the first.
func (e *Event) WriteBody(f *frame.Writer) {
	for i, p := range e.seatPages {
		if p.last != [seatsInPage]seatChange{} {
			p.write(f, uint32(i))
		}
	}
	for first, p := range e.holdPages() {
		p.write(f, first)
	}
	for i, p := range e.bookingPages {
		p.write(f, uint32(i))
	}
	e.keys.write(f)
	e.writeLimits(f)
	e.writeEnds(f)
	e.lots.Write(f, frameLots)
}

func (e *Event) writeLimits(f *frame.Writer) {
	if e.limits != (HoldLimits{}) {
		f.Begin(frameLimits)
		f.U32(e.limits.Life)
		f.U32(e.limits.BuyerSeats)
		if e.limits.NeedVersion17() {
			f.Str(fields.Append(nil, (*newerLimits)(&e.limits)))
		}
		f.End()
	}
}

func (e *Event) writeEnds(f *frame.Writer) {
	for _, no := range slices.Sorted(maps.Keys(e.reasons)) {
		if p := e.reasons[no]; p.timed > 0 {
			f.Begin(frameEnds)
			f.U32(no)
			for _, until := range &p.until {
				f.I64(until)
			}
			f.End()
		}
	}
}

func (e *Event) writeReasons(f *frame.Writer) {
	count := 0
	for _, p := range e.reasons {
		count += p.used
	}
	f.U32(uint32(count))
	for seat, reason := range e.allReasons() {
		f.U32(seat)
		f.Str([]byte(reason))
	}
}

func (e *Event) writeEras(f *frame.Writer) {
	n := uint32(len(e.pastEras))
	dated := e.era.At != 0
	if dated {
		n |= datedEras
	}
	f.U32(n)
	for _, a := range e.Eras()[1:] {
		f.U64(a.Hold)
		f.U64(a.Booking)
		f.U64(a.Base)
		f.Raw(a.Salt[:])
		if dated {
			f.U64(uint64(a.At))
		}
	}
}

func (p *seatPage) write(f *frame.Writer, no uint32) {
	f.Begin(frameSeats)
	f.U32(no)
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
	for i := uint32(0); i < p.used; i++ {
		f.U8(uint8(p.state[i]))
		f.I64(p.heldAt[i])
		f.I64(p.expires[i])
		f.U32s(p.seatsOf(i))
		f.Str(p.holder(i))
		f.U8(uint8(p.flags[i]))
		f.U32(p.bundle(i))
	}
	for i := uint32(0); p.marks != nil && i < p.used; i++ {
		f.U32(uint32(p.marks[i]))
	}
	f.End()
}

func (p *bookingPage) write(f *frame.Writer, no uint32) {
	f.Begin(frameBookings)
	f.U32(no)
	f.U32(p.used)
	for i := uint32(0); i < p.used; i++ {
		r := &p.recs[i]
		f.U8(uint8(r.State))
		f.U32(r.Hold)
		f.I64(r.BookedAt)
		f.I64(r.CancelledAt)
		f.I64(r.Amount)
		f.Raw(r.Currency[:])
		f.U32s(p.seatsOf(i))
		f.Str(p.holder(i))
		f.Str(p.payment(i))
		f.U32(r.Bundle)
		if VersionHasFeed(f.Version) {
			r.writeMoney(f)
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

// write writes the remembered results, at most 64 a frame. Frames end at multiples of 64 in the results' numbers, so
// equal events have equal frames.
func (t *keyTable) write(f *frame.Writer) {
	for seq := t.head; seq < t.next; {
		stop := min((seq/keysInPage+1)*keysInPage, t.next)
		f.Begin(frameKeys)
		f.U64(seq)
		f.U32(uint32(stop - seq))
		for ; seq < stop; seq++ {
			a := t.at(seq)
			f.Raw(a.key.Hash[:])
			f.Raw(a.key.Print[:])
			f.I64(a.at)
			f.U64(a.token)
			f.U64(a.version)
			f.I64(a.expires)
			f.U32(a.number)
			f.U32(a.count)
		}
		f.End()
	}
}
