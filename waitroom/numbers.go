package waitroom

import (
	"cmp"
	"iter"
	"slices"

	"github.com/usherhq/usher/shard/frame"
)

// Ticket numbers form a ring of ringPages pages. After the last number a room begins a new lap, in which it gives the numbers of
// forgotten pages again, and skips the pages that it still has. A number and its lap together are never given twice, and public ids
// depend on both.
const ringPages = maxTickets / ticketsInPage

// nextNumber requires that numbersLeft is not 0.
func (r *Room) nextNumber() uint32 {
	if r.tickets%ticketsInPage == 0 {
		r.beginPage()
	}
	r.tickets++
	return r.tickets
}

// beginPage makes the next free page, and moves r.tickets to just before its first number.
func (r *Room) beginPage() {
	no := r.tickets >> ticketShift
	for no == ringPages || r.keepsPage(no) {
		no++
		if no >= ringPages {
			no = 0
			r.lap++
		}
	}
	r.extendPages(no + 1)
	r.pages[no] = ticketPage{gen: r.rooms.gen, lap: r.lap, pins: ticketsInPage, tickets: new([ticketsInPage]ticket)}
	r.sum += lapSum(no, r.lap)
	r.tickets = no << ticketShift
}

func (r *Room) extendPages(count uint32) {
	for uint32(len(r.pages)) < count {
		r.pages = append(r.pages, forgottenPage)
	}
}

func lapSum(no, lap uint32) uint64 {
	if lap == 0 {
		return 0
	}
	return frame.Mix(uint64(no)<<32|uint64(lap), frame.K3)
}

// pageOf returns the index in Room.pages of ticket n. For 0 it is beyond all pages.
func pageOf(n uint32) uint32 { return (n - 1) >> ticketShift }

func (r *Room) keepsPage(no uint32) bool { return int(no) < len(r.pages) && !r.pages[no].isForgotten() }

// hasTicket reports whether n is the number of a ticket, which may be forgotten. The forgotten numbers that the next half lap will give
// again count as not given yet. So half a lap lies between a read that finds an old ticket and the next use of its number.
func (r *Room) hasTicket(n uint32) bool {
	no := pageOf(n)
	newest := pageOf(r.tickets)
	switch {
	case int(no) >= len(r.pages):
		return false
	case no == newest:
		return n <= r.tickets
	}
	return !isUpcoming(no, newest) || r.keepsPage(no)
}

// isUpcoming reports whether page no is in the half of the ring that follows the newest page.
func isUpcoming(no, newest uint32) bool { return (no-newest-1)%ringPages < ringPages/2 }

// highestNumber returns the highest number that a ticket has ever had.
func (h *head) highestNumber() uint32 {
	if h.lap > 0 {
		return maxTickets
	}
	return h.tickets
}

func (h *head) usedIn(no uint32) uint32 {
	if no == pageOf(h.tickets) {
		return h.tickets - no<<ticketShift
	}
	return ticketsInPage
}

func (r *Room) countKept() (kept uint32) {
	for _, count := range r.inState {
		kept += count
	}
	return kept
}

func (r *Room) numbersLeft() int { return maxTickets - int(r.countKept()) }

// Joined returns how many tickets the room has ever given.
func (r *Room) Joined() uint64 { return r.forgotten + uint64(r.countKept()) }

// arrival returns a value that orders ticket n, which must not be forgotten, among all tickets of the room's life. It equals n in the
// first lap.
func (r *Room) arrival(n uint32) uint64 { return uint64(r.pages[pageOf(n)].lap)*maxTickets + uint64(n) }

func (h *head) newestArrival() uint64 { return uint64(h.lap)*maxTickets + uint64(h.tickets) }

func numberOf(arrival uint64) uint32 { return uint32((arrival-1)%maxTickets) + 1 }

func (r *Room) compareArrivals(a, b uint32) int { return cmp.Compare(r.arrival(a), r.arrival(b)) }

// kept yields the tickets that are not forgotten, oldest first.
func (r *Room) kept() iter.Seq[uint32] {
	var pages []uint32
	for no := range uint32(len(r.pages)) {
		if r.keepsPage(no) {
			pages = append(pages, no)
		}
	}
	slices.SortStableFunc(pages, func(a, b uint32) int { return cmp.Compare(r.pages[a].lap, r.pages[b].lap) })
	return func(yield func(uint32) bool) {
		for _, no := range pages {
			for offset := range r.usedIn(no) {
				if !yield(no<<ticketShift + offset + 1) {
					return
				}
			}
		}
	}
}

// Numbering says in which lap each ticket number was given, or will be given next. It never changes, and needs no lock. The zero value
// puts all numbers into the first lap.
type Numbering struct {
	stamp  uint64            // increases when a page is begun or forgotten
	lap    uint32            // the room's
	newest uint32            // the page of the newest ticket
	held   map[uint32]uint32 // the laps of the pages that are older than their place in the ring suggests
}

// Numbering returns the room's present Numbering. It returns last, without any work, unless that is outdated. Read-only.
func (r *Room) Numbering(last *Numbering) *Numbering {
	if r.newestArrival() < maxTickets/2 { // no number is upcoming for a second time
		return last
	}
	stamp := (r.newestArrival()-1)>>ticketShift + r.forgotten>>ticketShift
	if stamp <= last.stamp {
		return last
	}
	next := &Numbering{stamp: stamp, lap: r.lap, newest: pageOf(r.tickets), held: make(map[uint32]uint32)}
	for no := range uint32(len(r.pages)) {
		if lap := r.pages[no].lap; r.keepsPage(no) && lap != next.usualLap(no) {
			next.held[no] = lap
		}
	}
	return next
}

// Lap returns the lap of ticket n, from 0.
func (m *Numbering) Lap(n uint32) uint32 {
	if lap, isHeld := m.held[pageOf(n)]; isHeld {
		return lap
	}
	return m.usualLap(pageOf(n))
}

func (m *Numbering) usualLap(no uint32) uint32 {
	upcoming := isUpcoming(no, m.newest)
	switch {
	case upcoming && no < m.newest:
		return m.lap + 1
	case !upcoming && no > m.newest && m.lap > 0:
		return m.lap - 1
	}
	return m.lap
}
