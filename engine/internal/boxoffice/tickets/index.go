package tickets

import (
	"slices"
	"sync"

	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/inventory"
)

// maxIndexes is how many events' indexes are kept. Each takes four bytes for each seat, and for each booking in an area.
const maxIndexes = 32

// Lists makes door lists, which list an event's valid tickets in the order of its seats. The state knows the seats of a booking, but
// not the booking of a seat, so Lists keeps an index for the events that were listed last. The zero value is ready. Its methods are
// safe for concurrent use.
type Lists struct {
	mu     sync.Mutex
	recent []*index // the most recently used index first
}

// index finds the bookings that may have a seat, or places in an area. It can name a booking that has lost them since.
type index struct {
	event eventKey

	mu              sync.Mutex
	bookings, holds uint32     // the highest booking and hold numbers that are indexed
	bySeat          []uint32   // the last booking that has got the seat
	byArea          [][]uint32 // the bookings in each area, ascending
}

// eventKey names an event with its chart: the epoch changes with the chart, and when a backup is restored.
type eventKey struct {
	group int
	no    uint32
	epoch [16]byte
}

// index returns the index of an event, which may be empty.
func (l *Lists) index(v txn.View) *index {
	l.mu.Lock()
	defer l.mu.Unlock()
	x := &index{event: eventKey{v.Group, v.No, v.Inventory().Epoch()}}
	if i := slices.IndexFunc(l.recent, func(other *index) bool { return other.event == x.event }); i >= 0 {
		x = l.recent[i]
		l.recent = slices.Delete(l.recent, i, i+1)
	}
	l.recent = slices.Insert(l.recent[:min(len(l.recent), maxIndexes-1)], 0, x)
	return x
}

// catchUp adds what has changed since the last call. A booking gets seats only when it is made, or together with a new hold.
func (x *index) catchUp(v txn.View) {
	ev := v.Inventory()
	fitsChart := len(x.bySeat) == int(ev.Seats()) && len(x.byArea) == ev.Areas()
	if !fitsChart || !x.addRebooked(v) { // start again
		x.bookings = 0
		x.bySeat = make([]uint32, ev.Seats())
		x.byArea = make([][]uint32, ev.Areas())
	}
	x.holds = ev.LastHold()
	for x.bookings < ev.Bookings() {
		x.bookings++
		x.add(v, x.bookings)
	}
}

// addRebooked indexes the known bookings again that have got a new hold, and so new seats. It returns false if the index must be
// rebuilt: some of these holds are forgotten, they outnumber the bookings, or the view is of a replica that is behind the previous
// view.
func (x *index) addRebooked(v txn.View) bool {
	ev := v.Inventory()
	if x.bookings > ev.Bookings() || x.holds > ev.LastHold() || ev.LastHold()-x.holds > ev.Bookings() {
		return false
	}
	for n := x.holds; n < ev.LastHold(); n++ {
		h, ok := ev.Hold(n + 1)
		if !ok {
			return false
		}
		if h.State() == inventory.HoldBooked && h.Booking() <= x.bookings {
			x.add(v, h.Booking())
		}
	}
	return true
}

func (x *index) add(v txn.View, booking uint32) {
	ev := v.Inventory()
	if ev.Booking(booking).State != inventory.BookingBooked || v.Seats().PaidFor(v.No, booking) != 0 {
		return
	}
	for _, code := range ev.BookingSeats(booking) {
		area, _, inArea := inventory.SplitCode(code)
		if !inArea {
			x.bySeat[code] = booking
		} else if i, known := slices.BinarySearch(x.byArea[area], booking); !known {
			x.byArea[area] = slices.Insert(x.byArea[area], i, booking)
		}
	}
}
