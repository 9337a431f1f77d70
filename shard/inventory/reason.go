package inventory

import (
	"iter"
	"maps"
	"slices"
)

// reasonPage says why the seats of one page are off sale, and until when. A snapshot shares it, like a seatPage.
type reasonPage struct {
	gen   uint64
	used  int // seats with a reason
	timed int // seats whose block or allotment has an end time
	text  [seatsInPage]string
	until [seatsInPage]int64 // unix ms; 0: no end
}

// Reason returns the operator's reason for blocking a seat; empty: none.
func (e *Event) Reason(seat uint32) string {
	if p := e.reasons[seat>>seatShift]; p != nil {
		return p.text[seat&(seatsInPage-1)]
	}
	return ""
}

// setReason sets why a seat is off sale. An empty reason removes the old one. The seat's end is removed too, since it
// belonged to the block or allotment that is being replaced.
func (e *Event) setReason(seat uint32, reason string) {
	e.setUntil(seat, 0)
	old := e.Reason(seat)
	if old == reason {
		return
	}
	p := e.ownReasons(seat >> seatShift)
	if old != "" {
		e.sum -= reasonSum(seat, old)
		p.used--
	}
	p.text[seat&(seatsInPage-1)] = reason
	if reason != "" {
		e.sum += reasonSum(seat, reason)
		p.used++
	}
	if p.used+p.timed == 0 {
		delete(e.reasons, seat>>seatShift)
	}
}

func (e *Event) ownReasons(page uint32) *reasonPage {
	p := e.reasons[page]
	switch {
	case p == nil:
		p = new(reasonPage)
	case p.gen != e.gen:
		p = new(*p)
	default:
		return p
	}
	if e.reasons == nil {
		e.reasons = make(map[uint32]*reasonPage)
	}
	e.reasons[page] = p
	p.gen = e.gen
	return p
}

// allReasons returns the seats that have a reason, ascending.
func (e *Event) allReasons() iter.Seq2[uint32, string] {
	return func(yield func(uint32, string) bool) {
		for _, page := range slices.Sorted(maps.Keys(e.reasons)) {
			for i, reason := range &e.reasons[page].text {
				if reason != "" && !yield(page<<seatShift+uint32(i), reason) {
					return
				}
			}
		}
	}
}

// Until returns when a seat that is blocked or allotted goes on general sale, in unix milliseconds; 0: never.
func (e *Event) Until(seat uint32) int64 {
	if p := e.reasons[seat>>seatShift]; p != nil {
		return p.until[seat&(seatsInPage-1)]
	}
	return 0
}

// SetUntil sets when seats that have just been blocked or allotted go on general sale.
func (e *Event) SetUntil(seats []uint32, until int64) {
	for _, seat := range seats {
		e.setUntil(seat, until)
	}
}

func (e *Event) setUntil(seat uint32, until int64) {
	old := e.Until(seat)
	if old == until {
		return
	}
	p := e.ownReasons(seat >> seatShift)
	e.sum += untilSum(seat, until) - untilSum(seat, old)
	p.until[seat&(seatsInPage-1)] = until
	if old == 0 {
		p.timed++
	} else if until == 0 {
		p.timed--
	}
	if p.used+p.timed == 0 {
		delete(e.reasons, seat>>seatShift)
	}
	e.scheduleEnd(until)
}

// scheduleEnd makes Sweep due when a block or allotment ends; 0: it has no end.
func (e *Event) scheduleEnd(until int64) {
	e.nextEnd = min(e.nextEnd, orNever(until))
	e.due = min(e.due, e.nextEnd)
}

// allEnds returns the seats that have an end, ascending. The caller may change the current one.
func (e *Event) allEnds() iter.Seq2[uint32, int64] {
	return func(yield func(uint32, int64) bool) {
		for _, page := range slices.Sorted(maps.Keys(e.reasons)) {
			for i, p := 0, e.reasons[page]; i < seatsInPage && p.timed > 0; i++ {
				if p.until[i] != 0 && !yield(page<<seatShift+uint32(i), p.until[i]) {
					return
				}
			}
		}
	}
}

// endBlocks ends the blocks and allotments whose time has come.
func (e *Event) endBlocks(now int64) {
	next := int64(never)
	for seat, until := range e.allEnds() {
		if until > now {
			next = min(next, until)
		} else {
			e.endBlock(seat)
		}
	}
	e.endLots(func(lot *Lot) bool { return orNever(lot.Until) <= now })
	e.nextEnd = min(next, e.lots.NextEnd())
}

// endBlock puts a seat on general sale: at once or, if it is held or booked, when it is freed.
func (e *Event) endBlock(seat uint32) {
	e.setReason(seat, "")
	if e.Status(seat) == Blocked {
		e.setChannel(seat, 0)
		e.setSeat(seat, Available, e.Owner(seat))
		e.NoteFreed()
	} else if name := e.KeptFor(seat); name != "" {
		e.setChannel(seat, e.endedChannel(name))
	}
}

// endedChannel returns the number of an ended channel with this name, which it creates if needed; 0: no number is left.
func (e *Event) endedChannel(name string) uint8 {
	if i := slices.Index(e.channels, channel{name: name}); i >= 0 {
		return uint8(i + 1)
	}
	no := e.spareNumber()
	if no != 0 {
		e.putChannel(no, channel{name: name})
	}
	return no
}
