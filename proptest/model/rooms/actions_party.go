package rooms

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/waitroom"
)

// party joins an event's waiting list, as the box office would. The room decides whether the holder is invited, and who must be
// served first.
func (x *Run) party() error {
	m := property.Pick(x.Dice, x.models...).general()
	event := property.Pick(x.Dice, m.Events...)
	who := x.Roll(people)
	holder := holderName(who)
	code := property.Pick(x.Dice, "", x.code(), fmt.Sprintf("guest%02d", who%codes))
	if x.stock.Ended[event] {
		return nil
	}
	a, b := both(x, func(rs *waitroom.Rooms) (r partyResult) {
		r.seats, r.err = rs.RefuseParty(event, []byte(holder), code)
		if r.err == nil {
			r.newest, r.own = rs.AddParty(x.now, event, holderIDs[who], []byte(holder), code)
		}
		return r
	})
	if want := m.addParty(x.now, holderIDs[who], holder, code); a != want || b != want {
		return fmt.Errorf("%s joins a waiting list with code %q: %+v, on the replica %+v, model %+v", holder, code, a, b, want)
	}
	return nil
}

type partyResult struct {
	seats  uint32 // how many seats the holder's invitations allow, or 0 for no limit
	newest uint32 // the room's last ticket when the party joined
	own    uint32 // the holder's own ticket, or 0 if there is none
	err    error
}

// addParty predicts a party's result. If the party may join, an unused code becomes the holder's.
func (m *Model) addParty(now int64, id [16]byte, holder, code string) (result partyResult) {
	invitation := m.invitation(code)
	switch {
	case m.Cfg.Invited && code == "" && !m.isInvited(holder):
		return partyResult{err: waitroom.ErrInvitationRequired}
	case m.Cfg.Invited && code != "" && invitation == nil:
		return partyResult{err: waitroom.ErrUnknownInvitation}
	case invitation != nil && invitation.Holder != "" && invitation.Holder != holder:
		return partyResult{err: waitroom.ErrInvitationUsed}
	case !m.takesEntrants():
		return partyResult{err: waitroom.ErrRoomClosed}
	case invitation != nil && invitation.Holder == "":
		m.useElsewhere(now, invitation, id, holder)
	}
	if t := m.newest(id); t != nil && (t.live() || !m.hasForgotten()) {
		result.own = t.No
	}
	result.seats = m.seatsAllowed(holder)
	result.newest = uint32(len(m.Tickets))
	return result
}

func (m *Model) isInvited(holder string) bool {
	return !m.Cfg.Invited || slices.ContainsFunc(m.Invitations, func(v *Invitation) bool { return v.Holder == holder })
}

func (m *Model) compareParties(rs *waitroom.Rooms) error {
	for night, event := range m.Events {
		if err := m.compareHoldsUp(rs, event, m.liveTicketsFor(night)); err != nil {
			return err
		}
	}
	for who := range holderIDs {
		if name := holderName(who); rs.IsInvited(m.Events[0], []byte(name)) != m.isInvited(name) {
			return fmt.Errorf("the model says %v to whether %s is invited", m.isInvited(name), name)
		}
	}
	return nil
}

// liveTicketsFor returns the tickets that want a night and are live, or whose successors are.
func (m *Model) liveTicketsFor(night int) (numbers []uint32) {
	knowsSuccessors := !m.hasForgotten()
	for _, t := range m.Tickets {
		livesOn := knowsSuccessors && t.Successor != 0 && m.ticket(t.Successor).live()
		if (t.live() || livesOn) && wantsNight(t.Nights, night) {
			numbers = append(numbers, t.No)
		}
	}
	return numbers
}

// compareHoldsUp checks that a party must wait for its offer while the room is stopped, or while somebody else who joined before
// it is still live.
func (m *Model) compareHoldsUp(rs *waitroom.Rooms, event uint32, live []uint32) error {
	isStopped := m.State == waitroom.Paused || m.State == waitroom.Closed

	front := append([]uint32{0}, live[:min(len(live), 2)]...)
	if len(live) > 0 && m.ticket(live[0]).Successor != 0 {
		front = append(front, m.ticket(live[0]).Successor)
	}
	for _, newest := range append(front, uint32(len(m.Tickets)/2), uint32(len(m.Tickets))) {
		for _, own := range front {
			isOwn := func(ticket uint32) bool { return own != 0 && (ticket == own || m.ticket(ticket).Successor == own) }
			isAhead := func(ticket uint32) bool { return ticket <= newest && !isOwn(ticket) }
			want := isStopped || slices.ContainsFunc(live, isAhead)
			if own <= newest && rs.HoldsUp(event, newest, own) != want {
				return fmt.Errorf("the model says %v to whether tickets %v hold up a party of event %d behind ticket %d, with ticket %d", want, live, event, newest, own)
			}
		}
	}
	return nil
}
