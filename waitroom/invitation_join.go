package waitroom

import (
	"strings"

	"github.com/usherhq/usher/shard/network"
)

// This file lets buyers with invitation codes, the invitees, join a room with Config.Invited. A code is used when its holder gets or
// has a queue ticket, and no other holder can use it afterwards. An event's general room stores the codes, also for the rooms of the
// event's sales channels.

// JoinInvited gives tickets to invitees, and returns the results in the same order. Besides the reasons that Joined lists, an invitee
// gets no ticket if the code is unknown, or was used by another holder. Errors: ErrUnknownRoom, ErrBadRequest, ErrRoomFull; then no
// invitee got a ticket.
func (rs *Rooms) JoinInvited(now int64, c *JoinInvited) ([]Joined, error) {
	r, err := rs.room(c.Room)
	if err != nil {
		return nil, err
	}
	if !r.cfg.Invited {
		return nil, ErrBadRequest
	}
	r.openIfDue(now)
	if len(c.Invitees) > r.numbersLeft() {
		return nil, ErrRoomFull
	}

	results := make([]Joined, len(c.Invitees))
	all := r.allNights()
	onSale := r.onSale(now)
	ticketsBefore := r.tickets
	usedBefore := r.invited.used
	for i := range c.Invitees {
		results[i] = r.joinInvited(now, &c.Invitees[i], all, onSale)
	}
	if r.tickets != ticketsBefore || r.invited.used != usedBefore {
		r.version++
	}

	// In a room with space, admit the new tickets at once, without waiting for the leader's next Admit command.
	r.admit(now, admitOnTheWay)
	return results, nil
}

// joinInvited lets one invitee join, and returns the zero Joined if the invitee is refused. all and onSale are bit sets: the room's
// events, and those whose sale has not ended.
func (r *Room) joinInvited(now int64, invitee *Invitee, all, onSale uint64) Joined {
	number, err := r.general().usable(invitee.Code, invitee.Holder)
	if err != nil || invitee.Holder == "" || len(invitee.Holder) > MaxHolder {
		return Joined{}
	}

	// r may be a channel's room, but the codes are stored in the general room. So first mark the code as used there, and then join r. If
	// r takes no new buyers, the code stays unused: join then only returns a ticket that the invitee has already.
	if r.channel != "" {
		if r.TakesEntrants() {
			general := r.rooms.roomForWrite(r.generalNo)
			if !general.useInvitation(now, invitee.ID, invitee.Holder, invitee.Code) {
				return Joined{}
			}
		}
		return r.join(&invitee.Entrant, nil, all, onSale, invitedRules)
	}

	// In the general room, the invitee joins first, and the code is used only if that yields a ticket.
	record := r.invited.at(number)
	joined := r.join(&invitee.Entrant, nil, all, onSale, invitedRules)
	if joined.Ticket != 0 && record.holder == "" {
		r.changeInvitation(number, func(to *invitation) {
			to.holder = strings.Clone(invitee.Holder)
			to.ticket = joined.Ticket
		})
	}
	return joined
}

// useInvitation marks a code of the general room r as used by a holder who waits elsewhere: in a channel's room, or on a waiting list. It
// reports whether the code is now used. An invitation must record the ticket for which it was used, so the holder gets a ticket in r, and
// gives it up at once. An unknown code, a code that is used already, and a room without ticket numbers left change nothing.
func (r *Room) useInvitation(now int64, entrant [16]byte, holder, code string) bool {
	info, known := r.Invitation(code)
	if info.Holder != "" {
		return true
	}
	if !known || r.numbersLeft() == 0 {
		return false
	}

	// r is a general room, so joinInvited uses the code itself, and does not call useInvitation again.
	r.openIfDue(now)
	invitee := &Invitee{ID: entrant, Code: code, Holder: holder}
	joined := r.joinInvited(now, invitee, r.allNights(), r.onSale(now))
	if joined.New {
		r.leave(now, joined.Ticket)
	}
	r.version++
	return joined.Ticket != 0
}

// usable returns the number of the invitation with a code, or the reason why the holder may not use it.
func (r *Room) usable(code, holder string) (uint32, error) {
	n := r.invited.byCode[CodeKey(code)]
	if n == 0 {
		return 0, ErrUnknownInvitation
	}
	if v := r.invited.at(n); v.holder != "" && v.holder != holder {
		return 0, ErrInvitationUsed
	}
	return n, nil
}

// CheckInvitation returns why a holder cannot use a code, ErrUnknownInvitation or ErrInvitationUsed, or nil.
func (r *Room) CheckInvitation(code, holder string) error {
	_, err := r.general().usable(code, holder)
	return err
}

// invitedRules lift the limit on one network's share of the queue. That limit stops floods of free tickets, and an invitation is not free.
var invitedRules = network.Rules{Percent: 100}
