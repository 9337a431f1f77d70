package tickets

import (
	"slices"
	"sync"

	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/inventory"
)

// This file keeps the indexes that lead from a seat or a standing area to its bookings. An index is not updated by sales. Instead, it
// catches up whenever a door list is read. That is cheap because an event numbers its bookings and its holds consecutively from 1, so
// the index only needs to read those with higher numbers than it has seen.
//
// A txn.View is a read of the event with the number v.No in the Raft group v.Group.

// maxIndexes is how many events' indexes are kept. Each takes four bytes for each seat, and for each booking in an area.
const maxIndexes = 32

// Lists makes door lists, which list an event's valid tickets in the order of its seats. The state knows the seats of a booking, but
// not the booking of a seat, so Lists keeps an index for the events that were listed last. The zero value is ready. Its methods are
// safe for concurrent use.
type Lists struct {
	mu     sync.Mutex
	recent []*index // the most recently used index first
}

// index maps the seats and areas of one event to their bookings. Entries are never removed, so it can name a booking that has since
// given up the seat or left the area.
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

// index returns the index of the view's event, and makes it the most recently used. If there is none, it adds an empty one.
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

// catchUp adds what has changed since the last call. A booking gets seats only when it is made, or together with a new hold, as in a
// move. So the new bookings and the new holds cover all changes.
func (x *index) catchUp(v txn.View) {
	ev := v.Inventory()

	// Update the bookings that are already indexed, or start from scratch if that is not possible.
	fitsChart := len(x.bySeat) == int(ev.Seats()) && len(x.byArea) == ev.Areas()
	if !fitsChart || !x.addRebooked(v) {
		x.bookings = 0
		x.bySeat = make([]uint32, ev.Seats())
		x.byArea = make([][]uint32, ev.Areas())
	}

	// Add the new bookings.
	x.holds = ev.LastHold()
	for x.bookings < ev.Bookings() {
		x.bookings++
		x.add(v, x.bookings)
	}
}

// addRebooked updates the entries of indexed bookings that have received new seats through a new hold. It returns false if the index
// must be rebuilt instead.
func (x *index) addRebooked(v txn.View) bool {
	ev := v.Inventory()
	replicaIsBehind := x.bookings > ev.Bookings() || x.holds > ev.LastHold()
	rebuildIsCheaper := ev.LastHold()-x.holds > ev.Bookings() // there are more new holds than bookings
	if replicaIsBehind || rebuildIsCheaper {
		return false
	}
	for n := x.holds; n < ev.LastHold(); n++ {
		h, ok := ev.Hold(n + 1)
		if !ok {
			return false // the state has already forgotten this hold
		}
		if h.State() == inventory.HoldBooked && h.Booking() <= x.bookings {
			x.add(v, h.Booking())
		}
	}
	return true
}

// add indexes the seats and areas of a booking. It skips a booking that is no longer valid, and a record that only holds the payment
// for another booking's move.
func (x *index) add(v txn.View, booking uint32) {
	ev := v.Inventory()
	if ev.Booking(booking).State != inventory.BookingBooked || v.Seats().PaidFor(v.No, booking) != 0 {
		return
	}
	for _, code := range ev.BookingSeats(booking) {
		// A code is either a seat's number, or a standing area packed together with a count of places.
		area, _, inArea := inventory.SplitCode(code)
		if !inArea {
			x.bySeat[code] = booking
		} else if i, known := slices.BinarySearch(x.byArea[area], booking); !known {
			x.byArea[area] = slices.Insert(x.byArea[area], i, booking)
		}
	}
}
