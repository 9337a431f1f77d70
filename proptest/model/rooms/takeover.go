package rooms

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/waitroom"
)

// guests is how many of the people are anonymous guests. Only the others take over, so a place changes its holder once, as in the engine.
// The rooms see no networks here: NetworkHouse in package boxoffice tests those.
const guests = people / 2

// takeOver lets a few holders take over guests. The group would refuse a turn that has seats, but the rooms must pass that on too.
func (x *Run) takeOver() error {
	m := property.Pick(x.Dice, x.models...)
	for range 1 + x.Roll(4) {
		from := x.guestIn(m)
		to := guests + x.Roll(people-guests)
		c := &waitroom.Takeover{Event: x.event(m), From: holderName(from), To: holderName(to), Email: property.Pick(x.Dice, "", "a@example.com")}
		if !slices.Contains(m.Events, c.Event) {
			continue
		}
		if err := cmp.Or(x.applyTakeover(m.general(), c), x.Verify()); err != nil {
			return err
		}
	}
	return nil
}

func (x *Run) guestIn(m *Model) int {
	state := property.Pick(x.Dice, waitroom.Waiting, waitroom.Admitted, waitroom.InShop)
	if t := m.ticket(x.ticket(m, waitroom.InLobby, state)); t != nil {
		if who := slices.Index(holderIDs[:guests], t.ID); who >= 0 {
			return who
		}
	}
	return x.Roll(guests)
}

// applyTakeover plays the group's role: it asks what the guest has used, and takes over unless a draw is in the way.
func (x *Run) applyTakeover(general *Model, c *waitroom.Takeover) error {
	type result struct {
		use   waitroom.GuestUse
		holds int
		err   error
	}
	a, b := both(x, func(rs *waitroom.Rooms) (r result) {
		r.use = rs.UseOf(x.now, c.Event, c.From, func(_, _ uint32) { r.holds++ })
		if !r.use.Drawing {
			r.err = rs.TakeOver(x.now, c)
		}
		return r
	})
	var want result
	want.use, want.holds = general.UseOf(x.now, c.From)
	x.sawIf(want.use.Drawing, "takeover during the draw")
	if !want.use.Drawing {
		general.TakeOver(x.now, c)
	}
	if a != want || b != want {
		return fmt.Errorf("the takeover %+v returned %+v, on the replica %+v, model %+v", c, a, b, want)
	}
	return nil
}

func (m *Model) family() []*Model { return append([]*Model{m}, m.channelLines()...) }

func (m *Model) liveTicket(holder string) *Ticket {
	if t := m.newest(entrantID(holder)); t != nil && t.live() {
		return t
	}
	return nil
}

// UseOf returns a holder's use of the rooms in m's family, and how many holds their admissions list.
func (m *Model) UseOf(now int64, holder string) (use waitroom.GuestUse, holds int) {
	use.Invited = m.Cfg.Invited && m.isInvited(holder)
	for _, line := range m.family() {
		line.openIfDue(now)
		t := line.liveTicket(holder)
		if t == nil {
			continue
		}
		use.Drawing = use.Drawing || line.Phase == waitroom.Drawing
		if t.State == waitroom.InShop {
			use.InShop = true
			use.Untracked = use.Untracked || line.Cfg.Standalone || len(t.Holds) > rememberedHolds
		}
		holds += len(t.Holds)
	}
	return use, holds
}

func (m *Model) TakeOver(now int64, c *waitroom.Takeover) {
	for _, line := range m.family() {
		line.takeOverTicket(now, c)
	}
	m.takeOverInvitations(now, c)
	for _, line := range m.family() {
		line.admit(now, admitOnTheWay)
	}
}

// takeOverTicket ends the guest's ticket. The holder gets its successor, unless the holder's own ticket is at least as good.
func (m *Model) takeOverTicket(now int64, c *waitroom.Takeover) {
	old := m.usableTicket(now, c.From)
	if old == nil {
		return
	}
	own := m.usableTicket(now, c.To)
	if own != nil && !m.isBetter(old, own) {
		m.seen["takeover keeps the holder's ticket"]++
		m.giveUp(now, old)
		return
	}
	if own != nil {
		m.seen["takeover replaces the holder's ticket"]++
		m.giveUp(now, own)
	}
	m.sawIf(old.State == waitroom.InLobby, "takeover in the lobby")
	m.sawIf(old.State == waitroom.Waiting && old.Request.Quantity > 0, "takeover of a request")
	m.sawIf(len(old.Holds) > 0, "takeover of a turn with holds")
	m.sawIf(m.Channel != "", "takeover in a channel's line")

	successor := *old
	successor.No = uint32(len(m.Tickets) + 1)
	successor.ID = entrantID(c.To)
	successor.Mailed = c.Email != ""
	m.Tickets = append(m.Tickets, &successor)
	if old.Position != 0 {
		m.Lanes[old.Lane].Line[old.Position-1] = successor.No
		old.Successor = successor.No
	}
	old.Offer = waitroom.Offer{} // it stays held for the successor
	m.end(old, waitroom.GaveUp)
}

// usableTicket returns a holder's live ticket or nil, once an overdue admission has ended.
func (m *Model) usableTicket(now int64, holder string) *Ticket {
	if t := m.liveTicket(holder); t != nil && t.inside() && t.Deadline <= now {
		m.seen["takeover meets an overdue turn"]++
		m.endExpired(t)
	}
	return m.liveTicket(holder)
}

// isBetter reports whether live ticket a is better than b: first by its turn, then by seats for its nights, then by its position.
func (m *Model) isBetter(a, b *Ticket) bool {
	switch {
	case a.inside() || b.inside():
		return !b.inside()
	case m.isPossible(a) != m.isPossible(b):
		return m.isPossible(a)
	}
	positions := m.positions() // empty before the draw
	return positions[a.No] < positions[b.No]
}

// takeOverInvitations gives the guest's invitations to the holder. A holder without a live ticket gets one for them, and gives it
// up at once.
func (m *Model) takeOverInvitations(now int64, c *waitroom.Takeover) {
	if !m.Cfg.Invited || !m.isInvited(c.From) {
		return
	}
	m.seen["takeover of an invitation"]++
	t := m.liveTicket(c.To)
	if t == nil {
		t = &Ticket{No: uint32(len(m.Tickets) + 1), ID: entrantID(c.To)}
		m.addTicket(t)
		m.giveUp(now, t)
	}
	for _, v := range m.Invitations {
		if v.Holder == c.From {
			v.Holder = c.To
			v.Ticket = t.No
		}
	}
}
