package rooms

import (
	"math/bits"
	"slices"

	"github.com/usherhq/usher/waitroom"
)

// admitOnTheWay is the most holders that a command other than Step admits as a side effect.
const admitOnTheWay = 64

// rememberedHolds is the most holds that a room tracks for one session. A list with one entry more is incomplete, and grows no further.
const rememberedHolds = 64

func (m *Model) Join(now int64, entrants []waitroom.Entrant) (list []waitroom.Joined, err error) {
	if m.Cfg.Invited {
		return nil, waitroom.ErrInvitationRequired
	}
	m.openIfDue(now)
	for i := range entrants {
		list = append(list, m.join(&entrants[i]))
	}
	m.admit(now, admitOnTheWay)
	return list, nil
}

// join returns the entrant's live ticket, or a new one. The zero result is a refusal.
func (m *Model) join(e *waitroom.Entrant) waitroom.Joined {
	request := m.packed[e.Request]
	isUnknownLane := int(e.Lane) >= len(m.Lanes)
	isUnwantedRequest := request.Quantity > 0 && !m.TakesRequests
	if isUnknownLane || !m.validNights(e.Wanted) || isUnwantedRequest {
		return waitroom.Joined{}
	}
	if t := m.newest(e.ID); t != nil && t.live() {
		if request.Quantity > 0 && t.waits() {
			m.seen["join replaces a request"]++
			t.Request = request
		}
		return waitroom.Joined{Ticket: t.No}
	}
	if !m.takesEntrants() || m.over(e.Wanted) {
		return waitroom.Joined{}
	}
	t := &Ticket{No: uint32(len(m.Tickets) + 1), ID: e.ID, Lane: e.Lane, Nights: e.Wanted, Request: request}
	m.addTicket(t)
	return waitroom.Joined{Ticket: t.No, New: true}
}

func (m *Model) addTicket(t *Ticket) {
	if m.Phase != waitroom.Before || !m.Cfg.Lobby {
		m.enqueue(t)
	}
	m.Tickets = append(m.Tickets, t)
}

func (m *Model) takesEntrants() bool {
	return m.State != waitroom.Closed && m.State != waitroom.Draining
}

// validNights unpacks n and packs it again with waitroom.Prefer, which reproduces only a valid value.
func (m *Model) validNights(n waitroom.Nights) bool {
	same, ok := waitroom.Prefer(m.namedNights(n)...)
	return ok && same == n && bits.Len64(n.Set()) <= len(m.Events)
}

func (m *Model) namedNights(n waitroom.Nights) []int {
	list := n.Preferred()
	for night := range m.Events {
		if n.Set()>>night&1 == 1 && !slices.Contains(list, night) {
			list = append(list, night)
		}
	}
	return list
}

func (m *Model) Leave(now int64, n uint32) error {
	m.openIfDue(now)
	t := m.ticket(n)
	if t == nil {
		return waitroom.ErrUnknownTicket
	}
	if !t.live() {
		return nil
	}
	m.giveUp(now, t)
	m.admit(now, admitOnTheWay)
	return nil
}

func (m *Model) giveUp(now int64, t *Ticket) {
	if t.State == waitroom.Waiting {
		m.GaveUp = append(m.GaveUp, now)
		if int(m.positions()[t.No]) <= m.near() {
			m.GaveUpNear = append(m.GaveUpNear, now)
		}
	}
	m.end(t, waitroom.GaveUp)
}

func (m *Model) Enter(now int64, n, event uint32) (int64, error) {
	m.openIfDue(now)
	t := m.ticket(n)
	if t == nil {
		return 0, waitroom.ErrUnknownTicket
	}
	if !slices.Contains(m.Events, event) {
		return 0, waitroom.ErrOtherEvent
	}
	if t.inside() && t.Deadline <= now {
		m.endExpired(t)
	}
	switch t.State {
	case waitroom.InLobby, waitroom.Waiting:
		return 0, waitroom.ErrNotAdmitted
	case waitroom.Lapsed:
		return 0, waitroom.ErrLapsed
	case waitroom.TimedOut, waitroom.GaveUp, waitroom.Finished, waitroom.Forgotten:
		return 0, waitroom.ErrSessionOver
	case waitroom.Admitted:
		t.State = waitroom.InShop
		t.Deadline = now + m.Cfg.Session
		t.SessionEnd = t.Deadline
	}
	return t.Deadline, nil
}

// NoteHold adds a hold to ticket n's session, unless a session has it already. A full list first drops its ended holds, except
// the ticket's offer.
func (m *Model) NoteHold(n uint32, h Hold) {
	t := m.ticket(n)
	if t == nil || !t.inside() || len(t.Holds) > rememberedHolds {
		return
	}
	for _, other := range m.Tickets {
		if slices.Contains(other.Holds, h) {
			return
		}
	}
	if len(t.Holds) == rememberedHolds {
		t.Holds = slices.DeleteFunc(t.Holds, func(h Hold) bool { return !m.stock.Held(h.Event, h.Hold) && h != Hold{t.Offer.Event, t.Offer.Hold} })
	}
	t.Holds = append(t.Holds, h)
}

func (g *group) sessionOf(h Hold) (*Model, *Ticket) {
	for _, m := range g.models {
		for _, t := range m.Tickets {
			if slices.Contains(t.Holds, h) {
				return m, t
			}
		}
	}
	return nil, nil
}

// NoteBooking ends a session when its last hold is booked, unless its list of holds is incomplete.
func (g *group) NoteBooking(now int64, h Hold) {
	m, t := g.sessionOf(h)
	if t == nil {
		return
	}
	if len(t.Holds) > rememberedHolds || slices.ContainsFunc(t.Holds, func(h Hold) bool { return m.stock.Held(h.Event, h.Hold) }) {
		return
	}
	m.end(t, waitroom.Finished)
	m.admit(now, admitOnTheWay)
}

func (m *Model) Set(now int64, c *waitroom.Set) error {
	m.openIfDue(now)
	// A channel's line gets a new key only together with its general room.
	rekeysLine := m.Channel != "" && c.Mask&waitroom.SetNewKey != 0
	if !m.validSet(c) || rekeysLine {
		return waitroom.ErrBadRequest
	}
	m.set(now, c)
	return nil
}

// set applies a valid change. It first fills the token bucket for the time until now at the old pace.
func (m *Model) set(now int64, c *waitroom.Set) {
	m.addCredit(now)
	if c.Mask&waitroom.SetMaxActive != 0 {
		m.Cfg.MaxActive = c.MaxActive
	}
	if c.Mask&waitroom.SetNewPerMinute != 0 {
		m.Cfg.NewPerMinute = c.NewPerMinute
		if !m.Cfg.Auto {
			m.Pace = c.NewPerMinute
		}
	}
	if c.Mask&waitroom.SetPace != 0 {
		m.Pace = c.Pace
	}
	m.Pace = min(m.Pace, m.Cfg.NewPerMinute)
	m.Credit = min(m.Credit, m.creditCap())
	if c.Mask&waitroom.SetNewKey != 0 {
		m.KeyNo++
	}
	if c.Announce {
		m.Message = c.Message
	}
	if c.Mask&waitroom.SetState != 0 {
		wasAdmitting := m.isAdmitting()
		m.State, m.Reason = c.State, c.Reason
		switch {
		case !m.isAdmitting():
			m.Since = 0
		case !wasAdmitting && m.Phase != waitroom.Before:
			m.Since = now
		}
	}
	m.admit(now, admitOnTheWay)

	// The channels' lines follow every change except that of the pace.
	shared := *c
	shared.Mask &^= waitroom.SetPace
	if shared.Mask != 0 || c.Announce {
		for _, line := range m.channelLines() {
			line.openIfDue(now)
			line.set(now, &shared)
		}
	}
}

func (m *Model) validSet(c *waitroom.Set) bool {
	inRange := func(n uint32) bool { return n >= 1 && n <= waitroom.MaxCount }
	has := func(field uint8) bool { return c.Mask&field != 0 }

	const allFields = 1<<5 - 1
	changesNothing := c.Mask == 0 && !c.Announce
	switch {
	case changesNothing, c.Mask > allFields:
		return false
	case c.Announce && len(c.Message) > 500:
		return false
	case has(waitroom.SetMaxActive) && !inRange(c.MaxActive):
		return false
	case has(waitroom.SetNewPerMinute) && !inRange(c.NewPerMinute):
		return false
	case has(waitroom.SetPace) && !inRange(c.Pace):
		return false
	case has(waitroom.SetPace) && !m.Cfg.Auto: // unless the pace is automatic, it always equals NewPerMinute
		return false
	}
	return !has(waitroom.SetState) || validStateAndReason(c)
}

func validStateAndReason(c *waitroom.Set) bool {
	if c.State == waitroom.Open || c.State == waitroom.Draining {
		return c.Reason == ""
	}
	return c.State <= 3 && len(c.Reason) <= 200
}

// Step does what is due. drawn is how many positions of the draw are known after it.
func (m *Model) Step(now int64, limit, drawn int, entropy waitroom.Entropy) int {
	m.openIfDue(now)
	m.shuffle(entropy)
	m.expire(now, limit)
	m.revealPositions(drawn)
	admitted := m.admit(now, limit)
	m.forget()
	return admitted
}
