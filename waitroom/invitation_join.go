package waitroom

import (
	"strings"

	"github.com/usherhq/usher/shard/network"
)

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

	// Do not wait for the leader's next Admit.
	r.admit(now, admitOnTheWay)
	return results, nil
}

// joinInvited returns the zero Joined if the invitee is refused. See join for all and onSale.
func (r *Room) joinInvited(now int64, invitee *Invitee, all, onSale uint64) Joined {
	number, err := r.general().usable(invitee.Code, invitee.Holder)
	if err != nil || invitee.Holder == "" || len(invitee.Holder) > MaxHolder {
		return Joined{}
	}

	// The codes are stored in the general room, so use the code there first. If r takes no new buyers, the code stays unused, and
	// join only returns an existing ticket.
	if r.channel != "" {
		if r.TakesEntrants() {
			general := r.rooms.roomForWrite(r.generalNo)
			if !general.useInvitation(now, invitee.ID, invitee.Holder, invitee.Code) {
				return Joined{}
			}
		}
		return r.join(&invitee.Entrant, nil, all, onSale, invitedRules)
	}

	// In the general room, the code is used only if the join yields a ticket.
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

// useInvitation uses a code of the general room r for a holder who waits in a channel's room or on a waiting list, and reports
// whether the code is now used. An invitation must record a ticket, so the holder gets one in r, and gives it up at once.
func (r *Room) useInvitation(now int64, entrant [16]byte, holder, code string) bool {
	info, known := r.Invitation(code)
	if info.Holder != "" {
		return true
	}
	if !known || r.numbersLeft() == 0 {
		return false
	}

	// r is a general room, so this does not recurse.
	r.openIfDue(now)
	invitee := &Invitee{ID: entrant, Code: code, Holder: holder}
	joined := r.joinInvited(now, invitee, r.allNights(), r.onSale(now))
	if joined.New {
		r.leave(now, joined.Ticket)
	}
	r.version++
	return joined.Ticket != 0
}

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

// invitedRules lift the limit on a network's share. It stops floods of free tickets, and an invitation is not free.
var invitedRules = network.Rules{Percent: 100}
