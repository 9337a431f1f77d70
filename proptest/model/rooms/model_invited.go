package rooms

import (
	"slices"
	"strings"

	"github.com/usherhq/usher/waitroom"
)

type Invitation struct {
	Text   string // as it was written first
	Seats  uint32
	Holder string // who has used it; "": nobody yet
	Ticket uint32 // the holder's queue ticket when they used it
}

func normalizeCode(code string) string { return strings.ToUpper(separators.Replace(code)) }

var separators = strings.NewReplacer(" ", "", "-", "")

func (m *Model) invitation(code string) *Invitation {
	for _, v := range m.Invitations {
		if normalizeCode(v.Text) == normalizeCode(code) {
			return v
		}
	}
	return nil
}

func (m *Model) Invite(list []waitroom.Invitation) (added uint32, err error) {
	invalid := func(v waitroom.Invitation) bool { return normalizeCode(v.Code) == "" || v.Seats > 1000 }
	if !m.Cfg.Invited || m.Channel != "" || slices.ContainsFunc(list, invalid) {
		return 0, waitroom.ErrBadRequest
	}
	for _, v := range list {
		if known := m.invitation(v.Code); known != nil {
			known.Seats = v.Seats
			continue
		}
		m.Invitations = append(m.Invitations, &Invitation{Text: v.Code, Seats: v.Seats})
		added++
	}
	return added, nil
}

// Withdraw removes an invitation. A holder who has no other leaves the general room and every channel's line.
func (m *Model) Withdraw(now int64, code string) error {
	m.openIfDue(now)
	withdrawn := m.invitation(code)
	if withdrawn == nil {
		return waitroom.ErrUnknownInvitation
	}
	m.Invitations = slices.DeleteFunc(slices.Clone(m.Invitations), func(other *Invitation) bool { return other == withdrawn })

	if withdrawn.Holder != "" && !slices.ContainsFunc(m.Invitations, func(other *Invitation) bool { return other.Holder == withdrawn.Holder }) {
		for _, line := range m.channelLines() {
			line.openIfDue(now)
			if t := line.newest(m.ticket(withdrawn.Ticket).ID); t != nil && t.live() {
				m.seen["uninvited in a channel's line"]++
				line.giveUp(now, t)
			}
		}

		// The holder may have joined again since using the invitation, so the newest ticket leaves.
		return m.Leave(now, m.newest(m.ticket(withdrawn.Ticket).ID).No)
	}
	return nil
}

func (m *Model) JoinInvited(now int64, invitees []waitroom.Invitee) ([]waitroom.Joined, error) {
	if !m.Cfg.Invited {
		return nil, waitroom.ErrBadRequest
	}
	m.openIfDue(now)
	list := make([]waitroom.Joined, len(invitees))
	for i := range invitees {
		invitee := &invitees[i]
		invitation := m.general().invitation(invitee.Code)
		if invitation == nil {
			continue
		}
		unused := invitation.Holder == ""
		if !unused && invitation.Holder != invitee.Holder {
			continue
		}

		// An unused invitation must be tied to a ticket of the general room, even if its holder joins a channel's line.
		if unused && m.Channel != "" && m.takesEntrants() {
			if !m.general().useElsewhere(now, invitation, invitee.ID, invitee.Holder) {
				continue
			}
		}
		list[i] = m.join(&invitee.Entrant)
		if unused && m.Channel == "" && list[i].Ticket != 0 {
			invitation.Holder = invitee.Holder
			invitation.Ticket = list[i].Ticket
		}
	}
	m.admit(now, admitOnTheWay)
	return list, nil
}

// useElsewhere gives an unused invitation to a holder who joins a channel's line or the waiting list, and reports whether it
// could. A used invitation must refer to a ticket of this room, so a holder without a live one joins and leaves at once.
func (m *Model) useElsewhere(now int64, v *Invitation, id [16]byte, holder string) bool {
	m.openIfDue(now)
	got := m.join(&waitroom.Entrant{ID: id})
	if got.Ticket == 0 {
		return false
	}
	v.Holder = holder
	v.Ticket = got.Ticket
	if got.New {
		m.giveUp(now, m.ticket(got.Ticket))
	}
	return true
}

// seatsAllowed returns 0 if the holder's invitations set no limit.
func (m *Model) seatsAllowed(holder string) (seats uint32) {
	for _, v := range m.Invitations {
		if v.Holder == holder && v.Seats == 0 {
			return 0
		}
		if v.Holder == holder {
			seats += v.Seats
		}
	}
	return seats
}
