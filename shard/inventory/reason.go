package inventory

import (
	"iter"
	"maps"
	"slices"
)

// Few seats have a reason or an end time, so these are kept apart from the seats, in pages that exist only while they are needed.

type reasonPage struct {
	gen   uint64
	used  int
	timed int // seats whose block or allotment has an end time
	text  [seatsInPage]string
	until [seatsInPage]int64 // unix ms; 0 means no end
}

// Reason returns the operator's reason for blocking a seat, or "" if there is none.
func (e *Event) Reason(seat uint32) string {
	if page := e.reasons[seat>>seatShift]; page != nil {
		return page.text[seat&(seatsInPage-1)]
	}
	return ""
}

// Until returns when a blocked or allotted seat goes on general sale, in unix milliseconds, or 0 if it never does.
func (e *Event) Until(seat uint32) int64 {
	if page := e.reasons[seat>>seatShift]; page != nil {
		return page.until[seat&(seatsInPage-1)]
	}
	return 0
}

// setReason sets or, with "", removes a seat's reason. It removes the seat's end time, which belonged to the block or allotment
// that is being replaced.
func (e *Event) setReason(seat uint32, reason string) {
	e.setUntil(seat, 0)
	old := e.Reason(seat)
	if old == reason {
		return
	}

	page := e.ownReasons(seat >> seatShift)
	if old != "" {
		e.sum -= reasonSum(seat, old)
		page.used--
	}
	page.text[seat&(seatsInPage-1)] = reason
	if reason != "" {
		e.sum += reasonSum(seat, reason)
		page.used++
	}

	if page.used+page.timed == 0 {
		delete(e.reasons, seat>>seatShift)
	}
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

	page := e.ownReasons(seat >> seatShift)
	e.sum += untilSum(seat, until) - untilSum(seat, old)
	page.until[seat&(seatsInPage-1)] = until
	if old == 0 {
		page.timed++
	} else if until == 0 {
		page.timed--
	}
	if page.used+page.timed == 0 {
		delete(e.reasons, seat>>seatShift)
	}
	e.scheduleEnd(until)
}

func (e *Event) scheduleEnd(until int64) {
	e.nextEnd = min(e.nextEnd, orNever(until))
	e.due = min(e.due, e.nextEnd)
}

func (e *Event) ownReasons(pageNo uint32) *reasonPage {
	page := e.reasons[pageNo]
	switch {
	case page == nil:
		page = new(reasonPage)
	case page.gen != e.gen:
		page = new(*page)
	default:
		return page
	}
	if e.reasons == nil {
		e.reasons = make(map[uint32]*reasonPage)
	}
	e.reasons[pageNo] = page
	page.gen = e.gen
	return page
}

func (e *Event) allReasons() iter.Seq2[uint32, string] {
	return func(yield func(uint32, string) bool) {
		for _, pageNo := range slices.Sorted(maps.Keys(e.reasons)) {
			for i, reason := range &e.reasons[pageNo].text {
				if reason != "" && !yield(pageNo<<seatShift+uint32(i), reason) {
					return
				}
			}
		}
	}
}

// allEnds yields in ascending order. The caller may change the current seat.
func (e *Event) allEnds() iter.Seq2[uint32, int64] {
	return func(yield func(uint32, int64) bool) {
		for _, pageNo := range slices.Sorted(maps.Keys(e.reasons)) {
			page := e.reasons[pageNo]
			for i := 0; i < seatsInPage && page.timed > 0; i++ {
				if page.until[i] != 0 && !yield(pageNo<<seatShift+uint32(i), page.until[i]) {
					return
				}
			}
		}
	}
}
