package waitroom

import "strings"

// An invitation belongs to the first holder who joins with it. An event's general room stores the invitations, also for the rooms
// of its channels.

// Invitation is a code that lets one holder into a room with Config.Invited.
type Invitation struct {
	// Code is printable ASCII, at most MaxCode bytes. Codes are compared by CodeKey.
	Code string
	// Seats is the maximum number of places that the holder may have in each of the room's events, held plus
	// booked; 0 means no limit. The Seats of several invitations of a holder add up.
	Seats uint32
}

// Limits of the invitations of a room with Config.Invited.
const (
	MaxInvitations = 500_000 // not counting withdrawn ones
	MaxCode        = 40      // bytes of a code as it is written
	MaxHolder      = 512     // bytes of a holder's name
	MaxSeats       = 1000    // the largest Invitation.Seats
)

// CodeKey returns the form in which codes are compared: upper case, without spaces and dashes.
func CodeKey(code string) string {
	normalize := func(r rune) rune {
		switch {
		case r == ' ' || r == '-':
			return -1
		case 'a' <= r && r <= 'z':
			return r - 'a' + 'A'
		}
		return r
	}
	return strings.Map(normalize, code) // returns code itself if nothing changes
}

func (c *Invitation) valid() bool {
	for i := range len(c.Code) {
		if c.Code[i] < ' ' || c.Code[i] > '~' {
			return false
		}
	}
	return len(c.Code) <= MaxCode && CodeKey(c.Code) != "" && c.Seats <= MaxSeats
}

// Invite adds invitations, and returns how many of them are new. Errors: ErrUnknownRoom, ErrBadRequest,
// ErrTooManyInvitations; then nothing changes.
func (rs *Rooms) Invite(c *Invite) (added uint32, err error) {
	r, err := rs.room(c.Room)
	if err != nil {
		return 0, err
	}
	if !r.cfg.Invited || r.channel != "" {
		return 0, ErrBadRequest
	}

	// Check the whole list before anything is added.
	newCodes := make(map[string]bool)
	for i := range c.List {
		if !c.List[i].valid() {
			return 0, ErrBadRequest
		}
		if key := CodeKey(c.List[i].Code); r.invited.byCode[key] == 0 {
			newCodes[key] = true
		}
	}
	tooMany := len(r.invited.byCode)+len(newCodes) > MaxInvitations
	outOfNumbers := uint64(r.lastInvitation)+uint64(len(newCodes)) > maxTickets
	if tooMany || outOfNumbers {
		return 0, ErrTooManyInvitations
	}

	for _, invitation := range c.List {
		r.invite(invitation)
	}
	r.version++
	return uint32(len(newCodes)), nil
}

func (r *Room) invite(v Invitation) {
	key := CodeKey(v.Code)
	n := r.invited.byCode[key]
	if n != 0 {
		r.changeInvitation(n, func(to *invitation) { to.seats = v.Seats })
		return
	}
	r.lastInvitation++
	code := strings.Clone(v.Code) // the code may be a substring that would keep a long text alive
	if key == code {
		key = code // so that both share their memory
	}
	r.invited.byCode[key] = r.lastInvitation
	r.changeInvitation(r.lastInvitation, func(to *invitation) {
		to.code = code
		to.seats = v.Seats
	})
}

// Withdraw removes an invitation. If it was its holder's last one, the holder leaves all rooms of the event.
// Errors: ErrUnknownRoom, ErrUnknownInvitation.
func (rs *Rooms) Withdraw(now int64, c *Withdraw) error {
	r, err := rs.room(c.Room)
	if err != nil {
		return err
	}
	r.openIfDue(now)
	key := CodeKey(c.Code)
	number := r.invited.byCode[key]
	if number == 0 {
		return ErrUnknownInvitation
	}

	withdrawn := *r.invited.at(number)
	delete(r.invited.byCode, key)
	r.changeInvitation(number, func(to *invitation) { *to = invitation{} })
	r.invited.dropPage(number, r.lastInvitation)

	_, hasAnother := r.invited.byHolder[withdrawn.holder]
	if withdrawn.holder != "" && !hasAnother {
		r.leaveFamily(now, r.ticket(withdrawn.ticket).id)
	}
	r.version++ // last, because the change log records the version before each change
	return nil
}

// leaveFamily is called on the general room, whose version the caller increases.
func (r *Room) leaveFamily(now int64, entrant [16]byte) {
	for _, other := range r.rooms.channelRooms(r.events[0]) {
		other.openIfDue(now)
		if ticket, ok := other.Find(entrant); ok && other.leave(now, ticket) {
			other.version++
		}
	}
	if ticket, ok := r.Find(entrant); ok && r.leave(now, ticket) {
		r.admit(now, admitOnTheWay)
	}
}

// EraseInvitation removes personal data from invitation n of an event's room. The parameter holder is a replacement name: a used
// invitation gets it instead of the real name, and stays used. If holder is empty, the invitation is withdrawn, which also removes its
// code.
func (rs *Rooms) EraseInvitation(now int64, event, n uint32, holder string) {
	r := rs.roomOfEvent(event)
	if r == nil {
		return
	}
	info, ok := r.InvitationAt(n)
	switch {
	case !ok:
	case holder == "":
		_ = rs.Withdraw(now, &Withdraw{Room: r.no, Code: info.Code}) // it cannot fail: the room and the invitation exist
	case info.Holder != "":
		r.changeInvitation(n, func(to *invitation) { to.holder = holder })
		r.version++
	}
}

// SeatsAllowed returns the most places that a holder may have in an event, according to the invitations that the holder has used.
// It returns 0 if they set no limit. Read-only.
func (rs *Rooms) SeatsAllowed(event uint32, holder []byte) uint32 {
	no, ok := rs.byEvent[event]
	if !ok || !rs.Room(no).cfg.Invited {
		return 0
	}
	return rs.Room(no).invited.byHolder[string(holder)].limit()
}

// SeatsOfEntrant returns the most places that an entrant may have in each event, according to the entrant's used invitations and one
// further code, which may be empty. It returns 0 if they set no limit.
func (r *Room) SeatsOfEntrant(id [16]byte, code string) uint32 {
	list := &r.general().invited
	allowed := list.byEntrant[id]

	// allowed is a copy, so nothing is stored.
	if n := list.byCode[CodeKey(code)]; n != 0 && list.at(n).holder == "" {
		allowed.add(list.at(n), 1)
	}
	return allowed.limit()
}

// Invitation returns the invitation with a code. It returns false if there is none.
func (r *Room) Invitation(code string) (InvitationInfo, bool) {
	n := r.invited.byCode[CodeKey(code)]
	if n == 0 {
		return InvitationInfo{}, false
	}
	return r.invited.at(n).info(), true
}

// InvitationAt returns invitation n. It returns false if there is none, or if it was withdrawn.
func (r *Room) InvitationAt(n uint32) (info InvitationInfo, ok bool) {
	// The range is empty if n is 0 or has not been given.
	eachInvitation(r.invited.pages, max(n, 1), min(n, r.lastInvitation), func(_ uint32, v *invitation) bool {
		info = v.info()
		ok = true
		return false
	})
	return info, ok
}

// Invitations calls each with at most limit invitations. It begins at number from, which is 1 in the first call. It returns the
// number to continue with, or 0 at the end.
func (r *Room) Invitations(from uint32, limit int, each func(InvitationInfo)) (next uint32) {
	eachInvitation(r.invited.pages, max(from, 1), r.lastInvitation, func(n uint32, v *invitation) bool {
		limit--
		if limit < 0 {
			next = n
			return false
		}
		each(v.info())
		return true
	})
	return next
}

// LastInvitation returns the number of the newest invitation, or 0 if there has been none.
func (r *Room) LastInvitation() uint32 { return r.lastInvitation }

// InvitationInfo is a copy of an invitation.
type InvitationInfo struct {
	Invitation
	Holder string // who has used the invitation; empty if it is unused
	Ticket uint32 // the queue ticket that the holder got or had then; 0 if it is unused
}

func (v *invitation) info() InvitationInfo {
	return InvitationInfo{Code: v.code, Seats: v.seats, Holder: v.holder, Ticket: v.ticket}
}
