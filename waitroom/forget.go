package waitroom

import (
	"math"
	"slices"
)

// ForgetVersion is the first cluster version in which rooms forget ended tickets.
const ForgetVersion = 19

// A room forgets its tickets by the page, the oldest first. It keeps some spent pages, so that a buyer can still read how a turn ended.
const (
	spentOfGate = 2    // in a standalone room without an end, whose ended tickets open no hold or booking
	spentOfSale = 1024 // in any other room: a million tickets
)

// maxLaneSpan is how many tickets may pass one that waits, for example for a night that never gets seats again. That ticket then
// leaves, because its lane keeps a bit for every later slot.
const maxLaneSpan = 1 << 28

// forgetSpent forgets the pages that are due, with about limit tickets at most.
func (r *Room) forgetSpent(now int64, limit int) {
	pages := min(r.pagesToForget(now), max(limit/ticketsInPage, 1))
	if pages == 0 {
		return
	}
	for _, arrival := range r.spent[:pages] {
		r.forgetPage(pageOf(numberOf(arrival)))
	}
	r.spent = r.spent[pages:]
	r.index.shrink()
	for i := range r.lanes {
		r.trimLane(now, &r.lanes[i], limit)
	}
	r.version++
}

// pagesToForget returns how many spent pages are due to be forgotten. Read-only.
func (r *Room) pagesToForget(now int64) int {
	keep := spentOfSale
	if r.cfg.Standalone && r.sellsAt(math.MaxInt64-1) {
		keep = spentOfGate
	}
	if len(r.spent) <= keep || r.phase != Opened || r.rooms.version() < ForgetVersion {
		return 0
	}

	// Once the sales are over, each replica archives the room at a time of its own, so nothing may be due in it.
	if !r.sellsAt(now) {
		return 0
	}
	return len(r.spent) - keep
}

func (r *Room) sellsAt(at int64) bool {
	return slices.ContainsFunc(r.events, func(event uint32) bool { return !r.rooms.inv.Over(event, at) })
}

func (r *Room) forgetPage(no uint32) {
	page := &r.pages[no]
	for offset := range uint32(ticketsInPage) {
		n := no<<ticketShift + offset + 1
		t := &page.tickets[offset]
		r.index.remove(&t.id, n)
		r.inState[t.current()]--
		r.sum -= page.sum(n)
	}
	r.sum -= lapSum(no, page.lap)
	r.forgotten += ticketsInPage
	*page = forgottenPage
}

// trimLane frees the slots of a lane that no longer matter. It ends at most limit tickets that are beyond maxLaneSpan.
func (r *Room) trimLane(now int64, l *lane, limit int) {
	first := l.nextWaiting(0, l.slots)
	for ; limit > 0 && l.slots-first > maxLaneSpan; limit-- {
		r.leave(now, l.ticket(first))
		first = l.nextWaiting(first, l.slots)
	}
	dropped := l.dropBefore(first)
	l.firstCandidate -= min(l.firstCandidate, dropped)
	l.drawSlots -= min(l.drawSlots, dropped)
	l.filled -= min(l.filled, dropped)
}

// pin adds to the reasons to keep ticket n. by must not be 0. See ticketPage.pins.
func (r *Room) pin(n uint32, by int32) {
	no := pageOf(n)
	page := &r.pages[no]
	wasSpent := page.pins == 0
	page.pins += by
	if !wasSpent && page.pins != 0 {
		return
	}
	arrival := r.arrival(no<<ticketShift + 1)
	at, _ := slices.BinarySearch(r.spent, arrival)
	if wasSpent {
		r.spent = slices.Delete(r.spent, at, at+1)
	} else {
		r.spent = slices.Insert(r.spent, at, arrival)
	}
}

// ownPins returns the pins of ticket n, apart from those of invitations.
func (r *Room) ownPins(n uint32) (pins int32) {
	t := r.ticket(n)
	for _, pinned := range [...]bool{t.current().live(), t.isInDraw(), r.Contact(n) != nil} {
		if pinned {
			pins++
		}
	}
	return pins
}

// forgottenPage stands for every page that is forgotten, so that reads need no special case. Nothing writes to an ended ticket without
// pins, so its tickets never change.
var forgottenPage = func() ticketPage {
	page := ticketPage{tickets: new([ticketsInPage]ticket)}
	for i := range page.tickets {
		page.tickets[i] = ticket{slot: noSlot, state: uint8(Forgotten)}
	}
	return page
}()

func (p *ticketPage) isForgotten() bool { return p.tickets == forgottenPage.tickets }
