package inventory

import "github.com/usherhq/usher/shard/lookup"

// An event knows nothing of waiting lists, payments or other events, so it calls back, or leaves notes that its group collects.
// The copy that Event.Own makes keeps the callbacks.

// WatchHolds makes the event call ended whenever a hold leaves the state HoldHeld.
func (e *Event) WatchHolds(ended func(event, hold uint32)) { e.holdEnded = ended }

// WatchBookings makes the event call amended after each change of a booking's record or of its seats.
func (e *Event) WatchBookings(amended func(event, booking uint32)) { e.bookingAmended = amended }

// WatchHolders makes the event tell its group's indexes when a hold or a booking gets another holder, and when holds are forgotten.
func (e *Event) WatchHolders(holds, bookings *lookup.Index) {
	e.holdIndex = holds
	e.bookingIndex = bookings
}

// WatchFreed makes the event append its number to list whenever seats or places come back on sale, so that the box office can
// offer them to the event's waiting list.
func (e *Event) WatchFreed(list *[]uint32) { e.freed = list }

// NoteFreed appends the event's number to the list of WatchFreed, unless the list already ends with it. It must be called after
// seats or places have come back on sale.
func (e *Event) NoteFreed() {
	if e.freed == nil {
		return
	}
	if n := len(*e.freed); n == 0 || (*e.freed)[n-1] != e.no {
		*e.freed = append(*e.freed, e.no)
	}
}

type endedHolds struct {
	bundles []uint32 // the holds' bundles
	unpaid  []uint32 // the holds that a checkout was paying
}

// HasEnded reports whether TakeEndedBundle or TakeUnpaid has something to return.
func (e *Event) HasEnded() bool { return len(e.ended.bundles)+len(e.ended.unpaid) > 0 }

// TakeEndedBundle removes and returns the number of a bundle whose hold in this event has ended. It returns false if none is left.
func (e *Event) TakeEndedBundle() (uint32, bool) { return popLast(&e.ended.bundles) }

// TakeUnpaid removes and returns the number of a hold that ended while a checkout was paying it. It returns false if none is left.
func (e *Event) TakeUnpaid() (uint32, bool) { return popLast(&e.ended.unpaid) }

func popLast(list *[]uint32) (n uint32, ok bool) {
	last := len(*list) - 1
	if last < 0 {
		return 0, false
	}
	n = (*list)[last]
	*list = (*list)[:last]
	return n, true
}
