package tickets

import (
	"slices"
	"sync"

	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/inventory"
)

// maxIndexes bounds memory: an index takes four bytes for each seat, and for each booking in an area.
const maxIndexes = 32

// Lists makes door lists. The state does not know the booking of a seat, so Lists keeps an index for the events listed last,
// which catches up at each read. The zero value is ready, and safe for concurrent use.
type Lists struct {
	mu     sync.Mutex
	recent []*index // the most recently used first
}

// index maps the seats and areas of one event to their bookings. Entries are never removed, so a booking may have given up its
// place since.
type index struct {
	event eventKey

	mu              sync.Mutex
	bookings, holds uint32     // the highest numbers indexed
	bySeat          []uint32   // the last booking that has got the seat
	byArea          [][]uint32 // the bookings in each area, ascending
}

// eventKey has the epoch, which changes with the chart and with a restore.
type eventKey struct {
	group int
	no    uint32
	epoch [16]byte
}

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

// catchUp reads only the new bookings and holds, since a booking gets seats only when it is made, or with a new hold.
func (x *index) catchUp(v txn.View) {
	ev := v.Inventory()

	fitsChart := len(x.bySeat) == int(ev.Seats()) && len(x.byArea) == ev.Areas()
	if !fitsChart || !x.addRebooked(v) {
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

// addRebooked updates the indexed bookings that have a new hold. It returns false if the index must be rebuilt instead.
func (x *index) addRebooked(v txn.View) bool {
	ev := v.Inventory()
	replicaIsBehind := x.bookings > ev.Bookings() || x.holds > ev.LastHold()
	rebuildIsCheaper := ev.LastHold()-x.holds > ev.Bookings()
	if replicaIsBehind || rebuildIsCheaper {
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
