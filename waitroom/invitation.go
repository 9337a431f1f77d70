package waitroom

import (
	"strings"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
)

// Limits of the invitations of a room with Config.Invited.
const (
	MaxInvitations = 500_000 // that are not withdrawn
	MaxCode        = 40      // bytes of a code as it is written
	MaxHolder      = 512     // bytes of a holder's name
	MaxSeats       = 1000    // of Invitation.Seats
)

// Invitation is a code that lets one holder into a room with Config.Invited.
type Invitation struct {
	// Code is printable ASCII, at most MaxCode bytes. Codes are compared by CodeKey.
	Code string
	// Seats is the maximum number of seats and places that the holder may have in each of the room's events, held plus
	// booked; 0: no limit. The Seats of several invitations of a holder add up.
	Seats uint32
}

// CodeKey returns what codes are compared by: case, spaces and dashes are ignored.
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

// Invite adds invitations. A code that is known already keeps its holder, and gets the new number of seats.
type Invite struct {
	Room uint32
	List []Invitation
}

// MaxInvite is the largest number of invitations in one Invite.
const MaxInvite = 2048

var opInvite = opcode.Define[Invite](opcode.Op{Number: 50, Since: 7})

func (*Invite) Op() *opcode.Op { return opInvite }

func (c *Invite) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Room)
	fields.FixedList(f, fields.Len32, &c.List, MaxInvite, func(f *fields.Fields, v *Invitation) {
		fields.Blob(f, fields.Len8, &v.Code, MaxCode)
		fields.Fixed16(f, &v.Seats)
		f.Limit(v.Seats <= MaxSeats)
	})
}

func (c *Invite) Work() int { return 1 + len(c.List)/entrantsInWork }

func (c *Invite) apply(rs *Rooms, _ int64) (r Result) {
	r.Count, r.Err = rs.Invite(c)
	return r
}

// Withdraw removes an invitation. If its holder has no other one, the holder's place in the queue or admission ends.
type Withdraw struct {
	Room uint32
	Code string
}

var opWithdraw = opcode.Define[Withdraw](opcode.Op{Number: 51, Since: 7})

func (*Withdraw) Op() *opcode.Op { return opWithdraw }

func (c *Withdraw) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Room)
	fields.Blob(f, fields.Len8, &c.Code, MaxCode)
}

func (c *Withdraw) apply(rs *Rooms, now int64) Result { return Result{Err: rs.Withdraw(now, c)} }

// JoinInvited is Join for a room with Config.Invited.
type JoinInvited struct {
	Room                   uint32
	Invitees               []Invitee
	Requests, Wide, Marked bool // as in Join
}

// Limits of one JoinInvited.
const (
	MaxInvitees  = 1024
	MaxJoinBytes = opcode.MaxBytes - 10 // of the sum of the guests' JoinBytes; op, room, flags and count take 10 bytes
)

// JoinBytes returns the largest size that the encoded guest may have, without MaxOptionalBytes.
func JoinBytes(g *Invitee) int { return entrantBytes + 1 + len(g.Code) + 3 + len(g.Holder) }

var (
	opJoinInvited         = opcode.Define[JoinInvited](opcode.Op{Number: 52, Since: 7})
	opJoinInvitedRequests = opcode.Define[JoinInvited](opcode.Op{Number: 225, Since: requestsSince})
	opJoinInvitedWide     = opcode.Define[JoinInvited](opcode.Op{Number: 241, Since: seasonsSince})
	opJoinInvitedMarked   = opcode.Define[JoinInvited](opcode.Op{Number: 243, Since: network.Since})
)

// invitedRules apply to the places in a room for invited people. An invitation is not free, so no network has a share.
var invitedRules = network.Rules{Percent: 100}

func (c *JoinInvited) Op() *opcode.Op {
	if c.Marked {
		return opJoinInvitedMarked
	}
	if c.Wide {
		return opJoinInvitedWide
	}
	if c.Requests {
		return opJoinInvitedRequests
	}
	return opJoinInvited
}

func (c *JoinInvited) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Room)
	if f.Reading() {
		c.Requests, c.Wide = f.Variant() == opJoinInvitedRequests.Number, f.Variant() == opJoinInvitedWide.Number
	}
	if f.Variant() == opJoinInvitedMarked.Number {
		listMarked(f, &c.Marked, &c.Requests, &c.Wide)
	}
	size := 0
	fields.FixedList(f, fields.Len32, &c.Invitees, MaxInvitees, func(f *fields.Fields, g *Invitee) {
		entrantFields(f, &g.Entrant)
		fields.Blob(f, fields.Len8, &g.Code, MaxCode)
		fields.Blob(f, fields.Len8Or16, &g.Holder, MaxHolder)
		size += JoinBytes(g) + optionalFields(f, &g.Entrant, c.Requests, c.Wide) + markField(f, &g.Entrant, c.Marked)
	})
	f.Limit(size <= MaxJoinBytes)
}

func (c *JoinInvited) Work() int { return 1 + len(c.Invitees)/entrantsInWork }

func (c *JoinInvited) apply(rs *Rooms, now int64) (r Result) {
	r.Joined, r.Err = rs.JoinInvited(now, c)
	return r
}

// Guest is an entrant with the code of an invitation.
type Invitee struct {
	Entrant
	Code   string
	Holder string // 1…MaxGuest bytes; Entrant.ID is its hash
}

// InvitationInfo is a copy of an invitation.
type InvitationInfo struct {
	Invitation
	Holder string // who has used it; "": nobody yet
	Ticket uint32 // which its holder got or had then; 0: nobody has used it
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
	fresh := make(map[string]bool)
	for i := range c.List {
		if !c.List[i].valid() {
			return 0, ErrBadRequest
		}
		if key := CodeKey(c.List[i].Code); r.invited.byCode[key] == 0 {
			fresh[key] = true
		}
	}
	if len(r.invited.byCode)+len(fresh) > MaxInvitations || uint64(r.lastInvitation)+uint64(len(fresh)) > maxTickets {
		return 0, ErrTooManyInvitations
	}
	for _, v := range c.List {
		r.invite(v)
	}
	r.version++
	return uint32(len(fresh)), nil
}

func (r *Room) invite(v Invitation) {
	key := CodeKey(v.Code)
	n := r.invited.byCode[key]
	if n != 0 {
		r.changeInvitation(n, func(to *invitation) { to.seats = v.Seats })
		return
	}
	r.lastInvitation++
	code := strings.Clone(v.Code) // it may be a part of a long text
	if key == code {
		key = code // so that both share their memory
	}
	r.invited.byCode[key] = r.lastInvitation
	r.changeInvitation(r.lastInvitation, func(to *invitation) {
		to.code = code
		to.seats = v.Seats
	})
}

// Withdraw removes an invitation. Errors: ErrUnknownRoom, ErrUnknownInvitation.
func (rs *Rooms) Withdraw(now int64, c *Withdraw) error {
	r, err := rs.room(c.Room)
	if err != nil {
		return err
	}
	r.openIfDue(now)
	key := CodeKey(c.Code)
	n := r.invited.byCode[key]
	if n == 0 {
		return ErrUnknownInvitation
	}
	was := *r.invited.at(n)
	delete(r.invited.byCode, key)
	r.changeInvitation(n, func(to *invitation) { *to = invitation{} })
	r.invited.dropPage(n, r.lastInvitation)
	defer func() { r.version++ }() // last, see noteChange
	if _, other := r.invited.byHolder[was.holder]; was.holder == "" || other {
		return nil
	}
	id := r.ticket(was.ticket).id
	for _, other := range rs.channelRooms(r.events[0]) {
		other.openIfDue(now)
		if n, ok := other.Find(id); ok && other.leave(now, n) {
			other.version++
		}
	}
	if r.leave(now, r.index.find(r, &id)) {
		r.admit(now, admitOnTheWay)
	}
	return nil
}

// JoinInvited gives tickets to guests, and returns them in the same order. Besides the reasons of Join, a guest gets
// none if the code is unknown, or was used by another holder. A code is used when its holder gets or has a ticket.
// Errors: ErrUnknownRoom, ErrBadRequest, ErrRoomFull; then no guest got one.
func (rs *Rooms) JoinInvited(now int64, c *JoinInvited) ([]Joined, error) {
	r, err := rs.room(c.Room)
	if err != nil {
		return nil, err
	}
	if !r.cfg.Invited {
		return nil, ErrBadRequest
	}
	r.openIfDue(now)
	if uint64(r.tickets)+uint64(len(c.Invitees)) > maxTickets {
		return nil, ErrRoomFull
	}
	list := make([]Joined, len(c.Invitees))
	all := r.allNights()
	onSale := r.onSale(now)
	tickets := r.tickets
	used := r.invited.used
	for i := range c.Invitees {
		list[i] = r.joinInvited(now, &c.Invitees[i], all, onSale)
	}
	if r.tickets != tickets || r.invited.used != used {
		r.version++
	}
	r.admit(now, admitOnTheWay)
	return list, nil
}

func (r *Room) joinInvited(now int64, g *Invitee, all, onSale uint64) Joined {
	n, err := r.general().usable(g.Code, g.Holder)
	if err != nil || g.Holder == "" || len(g.Holder) > MaxHolder {
		return Joined{}
	}
	if r.channel != "" {
		if !r.TakesEntrants() || r.rooms.roomForWrite(r.generalNo).useInvitation(now, g.ID, g.Holder, g.Code) {
			return r.join(&g.Entrant, nil, all, onSale, invitedRules)
		}
		return Joined{}
	}
	v := r.invited.at(n)
	got := r.join(&g.Entrant, nil, all, onSale, invitedRules)
	if got.Ticket != 0 && v.holder == "" {
		r.changeInvitation(n, func(to *invitation) {
			to.holder = strings.Clone(g.Holder)
			to.ticket = got.Ticket
		})
	}
	return got
}

// useInvitation gives a usable code to a holder who waits elsewhere, and reports whether it is now used. An invitation names the ticket
// for which it was used, so the holder gets one, and gives it up.
func (r *Room) useInvitation(now int64, entrant [16]byte, holder, code string) bool {
	if v, known := r.Invitation(code); !known || v.Holder != "" || r.tickets >= maxTickets {
		return v.Holder != ""
	}
	r.openIfDue(now)
	got := r.joinInvited(now, &Invitee{Entrant: Entrant{ID: entrant}, Code: code, Holder: holder}, r.allNights(), r.onSale(now))
	if got.New {
		r.leave(now, got.Ticket)
	}
	r.version++
	return got.Ticket != 0
}

// usable returns the number of the invitation with a code, if the holder may use it.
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

// CheckInvitation returns why a holder cannot use a code: ErrUnknownInvitation or ErrInvitationUsed.
func (r *Room) CheckInvitation(code, holder string) error {
	_, err := r.general().usable(code, holder)
	return err
}

// SeatsAllowed returns the maximum number of seats and places that a holder may have in the event by the invitations
// that the holder has used; 0: they set no limit. Read-only.
func (rs *Rooms) SeatsAllowed(event uint32, holder []byte) uint32 {
	no, ok := rs.byEvent[event]
	if !ok || !rs.Room(no).cfg.Invited {
		return 0
	}
	return rs.Room(no).invited.byHolder[string(holder)].limit()
}

// Invitation returns the invitation with this code; false if there is none.
func (r *Room) Invitation(code string) (InvitationInfo, bool) {
	n := r.invited.byCode[CodeKey(code)]
	if n == 0 {
		return InvitationInfo{}, false
	}
	return r.invited.at(n).info(), true
}

func (v *invitation) info() InvitationInfo {
	return InvitationInfo{Invitation: Invitation{Code: v.code, Seats: v.seats}, Holder: v.holder, Ticket: v.ticket}
}

// Invitations calls each with the invitations from number from (1 at first) on, at most limit of them. It returns the
// number to continue with; 0: this was the end.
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

// InvitationAt returns invitation n; false if there is none, or it was withdrawn.
func (r *Room) InvitationAt(n uint32) (info InvitationInfo, ok bool) {
	eachInvitation(r.invited.pages, max(n, 1), min(n, r.lastInvitation), func(_ uint32, v *invitation) bool {
		info = v.info()
		ok = true
		return false
	})
	return info, ok
}

// LastInvitation returns the number of the newest invitation; 0: there was none.
func (r *Room) LastInvitation() uint32 { return r.lastInvitation }

// EraseInvitation gives invitation n of an event's room another holder, if it has one. It stays used. With an empty holder, the
// invitation is withdrawn instead, which also removes its code.
func (rs *Rooms) EraseInvitation(now int64, event, n uint32, holder string) {
	r := rs.roomOfEvent(event)
	if r == nil {
		return
	}
	switch v, ok := r.InvitationAt(n); {
	case ok && holder == "":
		_ = rs.Withdraw(now, &Withdraw{Room: r.no, Code: v.Code}) // both exist
	case v.Holder != "":
		r.changeInvitation(n, func(to *invitation) { to.holder = holder })
		r.version++
	}
}
