package waitroom

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
)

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

// Withdraw removes an invitation. If its holder has no other invitation, the holder's queue ticket or admission ends.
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

// JoinInvited gives a queue ticket to each invitee who has a usable code, and no live ticket yet.
type JoinInvited struct {
	Room     uint32
	Invitees []Invitee

	// These flags say which optional fields of an Entrant are encoded.
	Requests bool // the seats to hold at the admission
	Wide     bool // those seats, and wanted events beyond the first NarrowNights
	Marked   bool // the network of a buyer without an account
}

// Invitee is an entrant with the code of an invitation.
type Invitee struct {
	Entrant
	Code   string
	Holder string // 1…MaxHolder bytes; Entrant.ID is its hash
}

// Limits of one JoinInvited.
const (
	MaxInvitees  = 1024
	MaxJoinBytes = opcode.MaxBytes - 10 // for all invitees together; the op, room, flags and count take 10 bytes
)

// JoinBytes returns the largest size that an encoded invitee can have, without the optional fields.
func JoinBytes(invitee *Invitee) int {
	const codeLengthBytes, holderLengthBytes = 1, 3
	return entrantBytes + codeLengthBytes + len(invitee.Code) + holderLengthBytes + len(invitee.Holder)
}

var (
	opJoinInvited         = opcode.Define[JoinInvited](opcode.Op{Number: 52, Since: 7})
	opJoinInvitedRequests = opcode.Define[JoinInvited](opcode.Op{Number: 225, Since: requestsSince})
	opJoinInvitedWide     = opcode.Define[JoinInvited](opcode.Op{Number: 241, Since: seasonsSince})
	opJoinInvitedMarked   = opcode.Define[JoinInvited](opcode.Op{Number: 243, Since: network.Since})
)

// Op returns the oldest op that can encode the command.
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

	// Only the newest op stores the flags. The older ones imply them.
	if f.Reading() {
		c.Requests = f.Variant() == opJoinInvitedRequests.Number
		c.Wide = f.Variant() == opJoinInvitedWide.Number
	}
	if f.Variant() == opJoinInvitedMarked.Number {
		listMarked(f, &c.Marked, &c.Requests, &c.Wide)
	}

	size := 0
	fields.FixedList(f, fields.Len32, &c.Invitees, MaxInvitees, func(f *fields.Fields, invitee *Invitee) {
		entrantFields(f, &invitee.Entrant)
		fields.Blob(f, fields.Len8, &invitee.Code, MaxCode)
		fields.Blob(f, fields.Len8Or16, &invitee.Holder, MaxHolder)
		size += JoinBytes(invitee)
		size += optionalFields(f, &invitee.Entrant, c.Requests, c.Wide)
		size += markField(f, &invitee.Entrant, c.Marked)
	})
	f.Limit(size <= MaxJoinBytes)
}

func (c *JoinInvited) Work() int { return 1 + len(c.Invitees)/entrantsInWork }

func (c *JoinInvited) apply(rs *Rooms, now int64) (r Result) {
	r.Joined, r.Err = rs.JoinInvited(now, c)
	return r
}
