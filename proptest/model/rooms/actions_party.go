package rooms

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/waitroom"
)

// A "party" is an entry on an event's waiting list, which is separate from its waiting room. This file tests the two things that the room
// decides for a party: whether its holder is invited, and whether people in the queue must be served first.
//
// The room keeps its queue tickets in the order of joining, numbered from 1. A ticket names the "nights" (the room's events) that it wants
// as a bit set. both calls a function on the real rooms and on their replica, and returns the results a and b. The general room is an
// event's main room, as opposed to that of a presale channel.

// party lets somebody join the waiting list of an event whose sale is not over, as the box office would.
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

// partyResult is what a room says when a party joins the waiting list.
type partyResult struct {
	seats  uint32 // how many seats the holder's invitations allow, or 0 for no limit
	newest uint32 // the room's last ticket when the party joined
	own    uint32 // the holder's own ticket, or 0 if there is none
	err    error
}

// addParty returns the result that the room must give a party. If the party may join and its code is unused, the code becomes the
// holder's.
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

// compareParties checks, for each night, whether the queue holds up a party, and for each person, whether they are invited.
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

// liveTicketsFor returns the numbers of the tickets that want a night, and that still wait or are admitted, or whose successors do.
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

// compareHoldsUp checks HoldsUp, which says whether a party must wait for its offer. The party must wait while the room is stopped. It must
// also wait while somebody else who was in the queue before it still waits or is admitted.
//
// The check tries several values for two arguments: newest is the room's last ticket when the party joined, and own is the party's own
// ticket.
func (m *Model) compareHoldsUp(rs *waitroom.Rooms, event uint32, live []uint32) error {
	isStopped := m.State == waitroom.Paused || m.State == waitroom.Closed

	// Try no ticket (0) and the first two live tickets, and for newest also the middle and the end of the queue.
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
