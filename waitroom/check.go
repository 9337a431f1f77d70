package waitroom

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard/fields"
)

// Check recomputes everything that is derived, and returns an error about the first difference. It scans every ticket.
//
// The invariants of a room are:
//
//   - Every ticket is in exactly one state, and the counts add up. A holder has at most one live ticket.
//   - A ticket is waiting if and only if the bit for its slot is set, and has a deadline record if and only if it is admitted.
//   - In an invitation-only room, everyone who has a live ticket has used an invitation, and no two holders have used the same one.
//   - No 60 s have more than new_per_minute admissions, and at most max_active are active after any admission.
func (rs *Rooms) Check() error { return rs.check(allRooms) }

// CheckLive verifies the rooms that are in memory, as Check does, and skips the archived rooms.
func (rs *Rooms) CheckLive() error { return rs.check(roomsInMemory) }

type checkScope int

const (
	allRooms checkScope = iota
	roomsInMemory
)

func (rs *Rooms) check(scope checkScope) error {
	if len(rs.byID) != len(rs.list) {
		return fmt.Errorf("%d ids of %d rooms", len(rs.byID), len(rs.list))
	}

	// Exactly the events of the general rooms must be indexed.
	events := 0
	for no := range uint32(len(rs.list)) {
		if a := rs.archived[no]; a != nil && scope == roomsInMemory {
			if !a.ofChannel {
				events += len(a.events)
			}
			continue
		}
		r := rs.Room(no)
		if r.channel == "" {
			events += len(r.events)
		}
		for _, event := range r.events {
			if !slices.Contains(rs.Family(event), no) {
				return fmt.Errorf("event %d is not found in room %s", event, r.id)
			}
		}
		if err := cmp.Or(r.check(), rs.checkSummary(r)); err != nil {
			return fmt.Errorf("room %s: %w", r.id, err)
		}
	}
	if events != len(rs.byEvent) {
		return fmt.Errorf("%d events are indexed, but the rooms have %d", len(rs.byEvent), events)
	}
	return nil
}

type recount struct {
	states  [ticketStates]uint32
	sets    map[uint64]uint32 // waiting tickets, by wanted events
	lanes   [1 + MaxTiers]laneRecount
	demand  demand
	entered uint32
	sum     uint64
}

type laneRecount struct {
	waiting     uint32
	leftUndrawn uint32 // tickets that left during the draw, and have no slot yet
	lobby       uint32
	requested   uint32
}

func (r *Room) check() error {
	if !r.head.valid() {
		return fmt.Errorf("its fields contradict each other: state %d, phase %d, pace %d of %d, credit %d, key %d; of %d tickets %d looked at, %d entrants, %d listed, %d drawn",
			r.state, r.phase, r.pace, r.cfg.NewPerMinute, r.credit, r.keyNo, r.tickets, r.scanned, r.entrants, r.listed, r.drawn)
	}
	if err := r.checkFamily(); err != nil {
		return err
	}

	// Check each record, and count it.
	c := recount{sets: map[uint64]uint32{}}
	for n := range r.kept() {
		r.countTicket(&c, n)
		if err := r.checkTicket(n); err != nil {
			return fmt.Errorf("ticket %d: %w", n, err)
		}
	}
	if err := r.checkActive(&c); err != nil {
		return err
	}
	if err := r.checkPromises(); err != nil {
		return err
	}
	if err := r.checkInvitations(&c); err != nil {
		return err
	}

	// Compare the counts with the room's own.
	if err := r.checkLanes(&c); err != nil {
		return err
	}
	if err := r.checkNetworks(); err != nil {
		return err
	}
	if err := r.checkPages(&c); err != nil {
		return err
	}
	if err := r.checkPhase(&c); err != nil {
		return err
	}
	return r.checkTotals(&c)
}

func (r *Room) countTicket(c *recount, n uint32) {
	t := r.ticket(n)
	state := t.current()
	c.states[state]++
	c.sum += r.pages[(n-1)>>ticketShift].sum(n)
	if state.waits() {
		c.demand.add(r.wanted(n), new(r.request(n)), 1)
	}
	if t.isInDraw() {
		c.entered++
	}

	lane := &c.lanes[t.lane]
	switch state {
	case InLobby:
		lane.lobby++
	case Waiting:
		lane.waiting++
		lane.requested += t.quantity()
		c.sets[r.wanted(n).Set()]++
	case GaveUp:
		if t.slot == noSlot && t.isInDraw() && r.phase == Drawing {
			lane.leftUndrawn++
		}
	}
}

func (r *Room) checkTicket(n uint32) error {
	t := r.ticket(n)
	state := t.current()
	request := r.request(n)
	keepsNoContact := state == Lapsed || state == Finished
	hasStrayContact := keepsNoContact && r.Contact(n) != nil
	if !r.acceptsRequest(&request) || hasStrayContact {
		return fmt.Errorf("in state %d it has an invalid request, or a contact", state)
	}
	if err := r.checkSlot(n); err != nil {
		return err
	}

	// The index must find this ticket or a newer one of its entrant, unless that is forgotten. Only the newest may be live.
	newest := r.index.find(r, &t.id)
	liveButReplaced := newest != n && state.live()
	lost := newest < n && r.forgotten == 0
	if lost || liveButReplaced {
		return fmt.Errorf("it is in state %d, but its entrant's newest ticket is %d", state, newest)
	}
	if admission := r.active.get(n); state.isInside() != (admission != nil) {
		return fmt.Errorf("it is in state %d, but its admission is %v", state, admission)
	}
	return nil
}

func (r *Room) checkSlot(n uint32) error {
	t := r.ticket(n)
	l := &r.lanes[t.lane]
	state := t.current()
	slot := t.slot
	hasSlot := slot != noSlot
	if at := r.slotInLane(t); at != noSlot && !l.agreesOnSlot(at, n, state) && !r.isSucceeded(n, l, at) {
		return fmt.Errorf("it is in state %d, but its lane disagrees about place %d", state, slot)
	}
	lobbyIsOver := hasSlot || r.phase == Opened
	if state == InLobby && lobbyIsOver {
		return fmt.Errorf("in the lobby in phase %d, with place %d", r.phase, slot)
	}
	mayLackSlot := state == InLobby || state == GaveUp || state == Deferred
	if !hasSlot && !mayLackSlot {
		return fmt.Errorf("it is in state %d, but has no place", state)
	}

	// With a lobby, no ticket has a slot before the draw. Without one, every ticket has a slot unless it was deferred.
	neverQueued := !hasSlot && t.state&wasDeferred != 0
	needsSlot := !r.cfg.Lobby
	if r.phase == Before && !neverQueued && hasSlot != needsSlot {
		return fmt.Errorf("place %d before the opening of a room whose lobby is %v", slot, r.cfg.Lobby)
	}
	return nil
}

func (l *lane) agreesOnSlot(slot, n uint32, state TicketState) bool {
	if slot >= l.slots || l.ticket(slot) != n {
		return false
	}
	return l.waits(slot) == (state == Waiting)
}

func (r *Room) checkActive(c *recount) error {
	holds := 0
	for key := range r.active.byTicket.Keys() {
		ticket := uint32(key)
		admission := r.active.get(ticket)
		if admission.ticket != ticket {
			return fmt.Errorf("the admission of ticket %d names ticket %d", ticket, admission.ticket)
		}
		c.sum += admission.sum()
		if !r.offerIsValid(admission) {
			return fmt.Errorf("the admission of ticket %d has the offer %+v", ticket, admission.offer)
		}
		holds += len(admission.holds)
		for _, hold := range admission.holds {
			if r.active.byHold.Get(hold.key()) != ticket {
				return fmt.Errorf("hold %d of event %d is not indexed for ticket %d", hold.hold, hold.event, ticket)
			}
		}
	}
	if holds != r.active.byHold.Len() {
		return fmt.Errorf("%d holds of sessions are indexed, but there are %d", r.active.byHold.Len(), holds)
	}
	if n := r.active.byTicket.Len(); uint32(n) != r.countInside() {
		return fmt.Errorf("%d admissions, but %d tickets are admitted", n, r.countInside())
	}
	return nil
}

// offerIsValid requires a hold or a Miss exactly if there was a request. Only a hold can be pending.
func (r *Room) offerIsValid(admission *admissionRecord) bool {
	offer := admission.offer
	hasRequest := r.ticket(admission.ticket).quantity() > 0
	if offer.Hold != 0 {
		return hasRequest && slices.Contains(admission.holds, holdRef{offer.Event, offer.Hold})
	}
	return hasRequest == (offer.Miss != 0) && !offer.Pending
}

func (r *Room) checkInvitations(c *recount) error {
	if !r.cfg.Invited || r.channel != "" {
		if r.lastInvitation != 0 || len(r.invited.byCode)+len(r.invited.byHolder) > 0 {
			return fmt.Errorf("it has %d invitations, but is not for invited people only", len(r.invited.byCode))
		}
		return nil
	}

	codes := 0
	used := uint32(0)
	allowed := map[string]allowance{}
	invited := map[[16]byte]bool{}
	var err error
	eachInvitation(r.invited.pages, 1, r.lastInvitation, func(n uint32, record *invitation) bool {
		codes++
		c.sum += record.sum(n)
		if r.invited.byCode[CodeKey(record.code)] != n {
			err = fmt.Errorf("invitation %d is not found by its code %q", n, record.code)
		}
		if record.holder == "" {
			return err == nil
		}
		used++
		a := allowed[record.holder]
		a.seats += record.seats
		if record.seats == 0 {
			a.unlimited++
		}
		allowed[record.holder] = a
		invited[r.ticket(record.ticket).id] = true
		return err == nil
	})
	if err != nil {
		return err
	}
	if codes != len(r.invited.byCode) || used != r.invited.used || !maps.Equal(allowed, r.invited.byHolder) {
		return fmt.Errorf("%d codes, %d used by %d holders; counted %d, %d, %d", len(r.invited.byCode), r.invited.used, len(r.invited.byHolder), codes, used, len(allowed))
	}

	for n := range r.kept() {
		if t := r.ticket(n); t.current().live() && !invited[t.id] {
			return fmt.Errorf("ticket %d has a place without an invitation", n)
		}
	}
	return nil
}

func (r *Room) checkLanes(c *recount) error {
	for i := range r.lanes {
		l := &r.lanes[i]
		counted := c.lanes[i]
		waiting := counted.waiting
		if r.phase == Drawing {
			waiting += counted.lobby + counted.leftUndrawn // their reserved slots are marked as waiting
		}
		if l.waiting != waiting || l.leftUndrawn != counted.leftUndrawn {
			return fmt.Errorf("lane %d has %d waiting and %d that left undrawn, counted %d and %d", i, l.waiting, l.leftUndrawn, waiting, counted.leftUndrawn)
		}

		if got := l.requested.below(uint32(len(l.blockNights))); got != counted.requested {
			return fmt.Errorf("lane %d has requests for %d, its tree says %d", i, counted.requested, got)
		}
		if l.slots > 0 {
			last := l.slots - 1
			got := l.rank(last)
			if l.waits(last) {
				got++
			}
			if got != l.waiting {
				return fmt.Errorf("lane %d has %d waiting, its tree says %d", i, l.waiting, got)
			}
		}
		if r.phase == Before && r.lobby[i] != counted.lobby {
			return fmt.Errorf("lane %d has %d in the lobby, counted %d", i, counted.lobby, r.lobby[i])
		}
	}
	return nil
}

func (r *Room) checkPages(c *recount) error {
	pins := make([]int32, len(r.pages))
	for n := range r.kept() {
		pins[pageOf(n)] += r.ownPins(n)
	}
	eachInvitation(r.invited.pages, 1, r.lastInvitation, func(_ uint32, record *invitation) bool {
		if record.holder != "" {
			pins[pageOf(record.ticket)]++
		}
		return true
	})

	var spent []uint64
	for no := range uint32(len(r.pages)) {
		if !r.keepsPage(no) {
			continue
		}
		page := &r.pages[no]
		arrival := r.arrival(no<<ticketShift + 1)
		counted := pins[no] + int32(ticketsInPage-r.usedIn(no))
		if page.pins != counted || arrival > r.newestArrival() {
			return fmt.Errorf("page %d of lap %d has %d pins, counted %d", no, page.lap, page.pins, counted)
		}
		if counted == 0 {
			spent = append(spent, arrival)
		}
		c.sum += lapSum(no, page.lap)
	}
	slices.Sort(spent)
	if !slices.Equal(spent, r.spent) {
		return fmt.Errorf("%d pages are listed as spent, and differ from the %d that were counted", len(r.spent), len(spent))
	}
	return nil
}

func (r *Room) checkPhase(c *recount) error {
	switch r.phase {
	case Before:
		drawHasBegun := r.drawAt != 0 || c.entered != 0
		lobbyWasSkipped := r.cfg.Lobby && c.states[Waiting] != 0
		if drawHasBegun || lobbyWasSkipped {
			return fmt.Errorf("before the opening, %d have entered the draw and %d wait", c.entered, c.states[Waiting])
		}
	case Drawing:
		undrawn := c.states[InLobby]
		for i := range r.lanes {
			undrawn += c.lanes[i].leftUndrawn
		}
		if r.entrants-r.drawn != undrawn {
			return fmt.Errorf("of %d entrants %d are drawn, but %d are not", r.entrants, r.drawn, undrawn)
		}
	case Opened:
		if c.entered != r.entrants {
			return fmt.Errorf("%d entrants, but %d tickets entered", r.entrants, c.entered)
		}
	}
	return nil
}

// checkTotals compares the room's totals with the recount. It empties c.sets.
func (r *Room) checkTotals(c *recount) error {
	switch {
	case c.states != r.inState:
		return fmt.Errorf("tickets by state are %v, counted %v", c.states, r.inState)
	case !c.demand.equal(&r.demand):
		return fmt.Errorf("the demand of %d requests differs from the %d that were counted", r.demand.requests, c.demand.requests)
	case c.sum != r.sum:
		return fmt.Errorf("the sum is %016x, recomputed %016x", r.sum, c.sum)
	}

	for _, s := range append([]setCount{{count: r.sets.anyNight}}, r.sets.list...) {
		if c.sets[s.set] != s.count {
			return fmt.Errorf("%d wait for nights %04x, counted %d", s.count, s.set, c.sets[s.set])
		}
		delete(c.sets, s.set)
	}
	if len(c.sets) > 0 {
		return fmt.Errorf("those who wait for nights %v are not counted", c.sets)
	}
	return cmp.Or(r.admissions.check(), r.gaveUp.check(), r.gaveUpNear.check())
}

func (rs *Rooms) checkSummary(r *Room) error {
	a := rs.archived[r.no]
	if a != nil && !bytes.Equal(fields.Append(nil, a), fields.Append(nil, new(r.summary()))) {
		return fmt.Errorf("it is evicted with the summary %+v, recomputed %+v", *a, r.summary())
	}
	return nil
}

func (m *minuteCounter) check() error {
	sum := uint32(0)
	for _, n := range m.counts {
		sum += n
	}
	if sum != m.sum {
		return fmt.Errorf("%d in the last minute, counted %d", m.sum, sum)
	}
	return nil
}
