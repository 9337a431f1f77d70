package waitroom

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// Check recomputes everything that is derived, and returns an error about the first difference. It scans every ticket.
//
// The invariants of a room are:
//
//   - Every ticket is in exactly one state, and the counts add up. A holder has at most one live ticket.
//   - A ticket is waiting if and only if the bit for its place is set, and has a deadline record if and only if it is admitted.
//   - In an invitation-only room, everyone who has a place has used an invitation, and no two holders have used the same one.
//   - No 60 s have more than new_per_minute admissions, and at most max_active are active after any admission.
func (rs *Rooms) Check() error { return rs.check(true) }

// CheckLive is Check without the archived rooms.
func (rs *Rooms) CheckLive() error { return rs.check(false) }

func (rs *Rooms) check(withArchived bool) error {
	if len(rs.byID) != len(rs.list) {
		return fmt.Errorf("%d ids of %d rooms", len(rs.byID), len(rs.list))
	}
	events := 0
	for no := range uint32(len(rs.list)) {
		if a := rs.archived[no]; a != nil && !withArchived {
			if !a.ofChannel {
				events += len(a.events)
			}
			continue
		}
		r := rs.Room(no)
		if r.channel == "" {
			events += len(r.events)
		}
		for _, e := range r.events {
			if !slices.Contains(rs.Family(e), no) {
				return fmt.Errorf("event %d is not found in room %s", e, r.id)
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

// recount has what Check counts in a room.
type recount struct {
	states  [ticketStates]uint32
	sets    map[uint64]uint32 // waiting tickets, by the set of events ("nights") that they want
	lanes   [1 + MaxTiers]struct{ waiting, leftUndrawn, lobby, requested uint32 }
	demand  demand
	entered uint32 // tickets in the draw
	sum     uint64
}

func (r *Room) check() error {
	if !r.head.valid() {
		return fmt.Errorf("its fields contradict each other: state %d, phase %d, pace %d of %d, credit %d, key %d; of %d tickets %d looked at, %d entrants, %d listed, %d drawn",
			r.state, r.phase, r.pace, r.cfg.NewPerMinute, r.credit, r.keyNo, r.tickets, r.scanned, r.entrants, r.listed, r.drawn)
	}
	if err := r.checkFamily(); err != nil {
		return err
	}
	c := recount{sets: map[uint64]uint32{}}
	for n := uint32(1); n <= r.tickets; n++ {
		if err := r.checkTicket(&c, n); err != nil {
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
	if err := r.checkLanes(&c); err != nil {
		return err
	}
	if err := r.checkNetworks(); err != nil {
		return err
	}
	if err := r.checkPhase(&c); err != nil {
		return err
	}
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

func (r *Room) checkTicket(c *recount, n uint32) error {
	t := r.ticket(n)
	l := &r.lanes[t.lane]
	lane := &c.lanes[t.lane]
	state := t.current()
	slot := t.slot
	c.states[state]++
	c.sum += r.pages[(n-1)>>ticketShift].sum(n)
	if q := r.request(n); !r.acceptsRequest(&q) || (state == Lapsed || state == Finished) && r.Contact(n) != nil {
		return fmt.Errorf("in state %d it has an invalid request, or a contact", state)
	} else if state.waits() {
		c.demand.add(r.wanted(n), &q, 1)
	}
	if t.state&inDraw != 0 {
		c.entered++
	}
	if slot != noSlot && (slot >= l.slots || l.ticket(slot) != n || l.waits(slot) != (state == Waiting)) {
		return fmt.Errorf("it is in state %d, but place %d belongs to ticket %d (waiting: %v)", state, slot, l.ticket(slot), l.waits(slot))
	}
	switch state {
	case InLobby:
		lane.lobby++
		if slot != noSlot || r.phase == Opened {
			return fmt.Errorf("in the lobby in phase %d, with place %d", r.phase, slot)
		}
	case Waiting:
		lane.waiting++
		lane.requested += t.quantity()
		c.sets[r.wanted(n).Set()]++
	case GaveUp:
		if slot == noSlot && t.state&inDraw != 0 && r.phase == Drawing {
			lane.leftUndrawn++
		}
	}
	if slot == noSlot && state != InLobby && state != GaveUp && state != Deferred {
		return fmt.Errorf("it is in state %d, but has no place", state)
	}
	// With a lobby no ticket has a place before the draw; without one each has it at once, unless it is deferred.
	neverQueued := slot == noSlot && t.state&wasDeferred != 0
	if r.phase == Before && !neverQueued && (slot == noSlot) != r.cfg.Lobby {
		return fmt.Errorf("place %d before the opening of a room whose lobby is %v", slot, r.cfg.Lobby)
	}
	newest := r.index.find(r, &t.id)
	if newest < n || newest != n && state.live() {
		return fmt.Errorf("it is in state %d, but its entrant's newest ticket is %d", state, newest)
	}
	if (state == Admitted || state == InShop) != (r.active.get(n) != nil) {
		return fmt.Errorf("it is in state %d, but its admission is %v", state, r.active.get(n))
	}
	return nil
}

func (r *Room) checkActive(c *recount) error {
	holds := 0
	for key := range r.active.byTicket.Keys() {
		ticket := uint32(key)
		a := r.active.get(ticket)
		if a.ticket != ticket {
			return fmt.Errorf("the admission of ticket %d names ticket %d", ticket, a.ticket)
		}
		c.sum += a.sum()
		if o := a.offer; (o.Hold != 0 || o.Miss != 0) != (r.ticket(ticket).quantity() > 0) || o.Hold != 0 && !slices.Contains(a.holds, holdRef{o.Event, o.Hold}) || o.Pending && o.Hold == 0 {
			return fmt.Errorf("the admission of ticket %d has the offer %+v", ticket, o)
		}
		holds += len(a.holds)
		for _, h := range a.holds {
			if r.active.byHold.Get(h.key()) != ticket {
				return fmt.Errorf("hold %d of event %d is not indexed for ticket %d", h.hold, h.event, ticket)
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

func (r *Room) checkLanes(c *recount) error {
	for i := range r.lanes {
		l := &r.lanes[i]
		n := c.lanes[i]
		waiting := n.waiting
		if r.phase == Drawing {
			waiting += n.lobby + n.leftUndrawn // their places are not drawn yet
		}
		if l.waiting != waiting || l.leftUndrawn != n.leftUndrawn {
			return fmt.Errorf("lane %d has %d waiting and %d that left undrawn, counted %d and %d", i, l.waiting, l.leftUndrawn, waiting, n.leftUndrawn)
		}
		if got := l.requested.below(uint32(len(l.blockNights))); got != n.requested {
			return fmt.Errorf("lane %d has requests for %d, its tree says %d", i, n.requested, got)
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
		if r.phase == Before && r.lobby[i] != n.lobby {
			return fmt.Errorf("lane %d has %d in the lobby, counted %d", i, n.lobby, r.lobby[i])
		}
	}
	return nil
}

func (r *Room) checkPhase(c *recount) error {
	switch r.phase {
	case Before:
		if r.drawAt != 0 || c.entered != 0 || r.cfg.Lobby && c.states[Waiting] != 0 {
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

// checkGuests recounts the invitations. In a room for invited people everybody who has a place must have one.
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
	eachInvitation(r.invited.pages, 1, r.lastInvitation, func(n uint32, v *invitation) bool {
		codes++
		c.sum += v.sum(n)
		if r.invited.byCode[CodeKey(v.code)] != n {
			err = fmt.Errorf("invitation %d is not found by its code %q", n, v.code)
		}
		if v.holder == "" {
			return err == nil
		}
		used++
		a := allowed[v.holder]
		a.seats += v.seats
		if v.seats == 0 {
			a.unlimited++
		}
		allowed[v.holder] = a
		invited[r.ticket(v.ticket).id] = true
		return err == nil
	})
	if err != nil {
		return err
	}
	if codes != len(r.invited.byCode) || used != r.invited.used || !maps.Equal(allowed, r.invited.byHolder) {
		return fmt.Errorf("%d codes, %d used by %d holders; counted %d, %d, %d", len(r.invited.byCode), r.invited.used, len(r.invited.byHolder), codes, used, len(allowed))
	}
	for n := uint32(1); n <= r.tickets; n++ {
		if t := r.ticket(n); t.current().live() && !invited[t.id] {
			return fmt.Errorf("ticket %d has a place without an invitation", n)
		}
	}
	return nil
}
