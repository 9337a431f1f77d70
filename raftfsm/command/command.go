package command

import (
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// Op is the number of a kind of command in the log. A number never changes its meaning,
// because old logs must stay readable.
type Op uint8

// The commands of shard groups.
const (
	OpNone        Op = 0
	OpHold        Op = 1
	OpExtend      Op = 2
	OpRelease     Op = 3
	OpBook        Op = 4
	OpCancel      Op = 5
	OpBlock       Op = 6
	OpExpire      Op = 7
	OpCreateEvent Op = 8
	OpChartChunk  Op = 9  // also a command of the directory
	OpTick        Op = 10 // only advances the group's time; its commit also proves leadership
	OpHoldFlags   Op = 11 // OpHold with the fields Lease and Admitted
	OpClaim       Op = 12
	OpBegin       Op = 13
	OpDecide      Op = 14
	OpResolve     Op = 15
	OpAck         Op = 16
	OpBookParts   Op = 17 // OpBook of a bundle, with the price of each part
	OpAllot       Op = 18
	OpCreateRuled Op = 19 // OpCreateEvent with a plan and rules
	OpChecksum    Op = 20 // of every group: each replica records its digest at this entry
	OpOpenRoom    Op = 21
	OpJoin        Op = 22
	OpLeave       Op = 23
	OpEnter       Op = 24 // the first use of an admission, without a claim
	OpSetRoom     Op = 25
	OpAdmit       Op = 26 // waiting rooms do the work that is due, such as admitting people
	OpAdmission   Op = 27 // prefix of a claim that presents an admission
	OpPay         Op = 28
	OpSettle      Op = 29
	OpCancelSeats Op = 30
	OpDeliver     Op = 31
)

// The commands of the directory.
const (
	OpNameChart     Op = 32
	OpPlaceEvent    Op = 33
	OpActivateEvent Op = 34
	OpPlaceRuled    Op = 35 // OpPlaceEvent with a plan and rules
	OpFound         Op = 36
	OpPutMember     Op = 37
	OpSetMember     Op = 38
	OpPlaceVoters   Op = 39
	OpRaiseVersion  Op = 40
	OpMembership    Op = 41 // the nodes and their states; only in snapshots, never in the log
)

// More commands of the shard groups.
const (
	OpEndPayment  Op = 42
	OpSetAside    Op = 43
	OpCreateUntil Op = 44 // OpCreateRuled with the end of the sale
)

// OpPlaceUntil is a command of the directory: OpPlaceRuled with the end of the sale.
const OpPlaceUntil Op = 45

// More commands of the directory.
const (
	OpPutKey      Op = 46
	OpRevokeKey   Op = 47
	OpAudit       Op = 48
	OpAuditChunk  Op = 49 // only in snapshots, never in the log
	OpNoteKeyless Op = 56
)

// OpFormerKey is a prefix of commands of the shard groups that may have been proposed under another idempotency key before.
const OpFormerKey Op = 57

// Commands of the shard groups for the box office.
const (
	OpOffice Op = 58 // any of its commands, which have numbers of their own
	OpTerms  Op = 59 // prefix of a claim with terms
)

// OpCreateChannels is a command of the shard groups: OpCreateUntil with the event's first channels.
const OpCreateChannels Op = 60

// Commands of the shard groups about waiting rooms for invited people only.
const (
	OpInvite      Op = 50
	OpWithdraw    Op = 51
	OpJoinInvited Op = 52
)

// Command is one command. Op says which field holds its data. The fields of rare commands are
// pointers, which keeps a Command small. Those of the most frequent ones are first and together, so
// that few cache lines have all of a hold.
type Command struct {
	Op    Op
	Hold  shard.Hold
	Claim *shard.Claim
	// Admission is the one that a claim (OpHoldFlags, OpClaim) presents. The zero value means none.
	Admission waitroom.Pass
	// FormerKey is the hash of the idempotency key under which the same request may have been made before. It then gets its
	// first answer. nil: none.
	FormerKey *[16]byte
	// Terms say what the seats of a claim (OpHold, OpHoldFlags, OpClaim) are to cost. nil: the usual prices.
	Terms *boxoffice.Terms

	Extend      shard.Extend
	Release     shard.Release
	Book        shard.Book
	Cancel      shard.Cancel
	Block       shard.Block
	Expire      shard.Expire
	Create      shard.CreateEvent
	Chunk       shard.ChartChunk
	Name        directory.NameChart
	Place       directory.PlaceEvent
	Activate    directory.ActivateEvent
	Begin       *shard.Begin
	Decide      *shard.Decide
	Resolve     *shard.Resolve
	Ack         *shard.Ack
	Allot       *shard.Allot
	Found       *directory.CreateCluster
	Member      *directory.PutMember
	SetState    *directory.SetMember
	Voters      *directory.PlaceVoters
	Version     directory.RaiseVersion
	OpenRoom    *waitroom.OpenRoom
	Join        *waitroom.Join
	Leave       waitroom.Leave
	Enter       Enter
	SetRoom     *waitroom.Set
	Admit       Admit
	Pay         *shard.Pay
	Settle      *shard.Settle
	CancelSeats *shard.CancelSeats
	Deliver     *shard.Deliver
	EndPayment  *shard.EndPayment
	SetAside    *shard.SetAside
	Key         *directory.Key
	RevokeKey   *directory.RevokeKey
	Keyless     directory.NoteKeyless
	Audit       *directory.Audit
	Invite      *waitroom.Invite
	Withdraw    *waitroom.Withdraw
	JoinInvited *waitroom.JoinInvited
	Office      boxoffice.Command
	Membership  *directory.Membership // only in snapshots
	AuditChunk  *directory.AuditChunk // only in snapshots
}

// kind describes one kind of command.
type kind struct {
	// forwardable: the leader accepts this command from other nodes. It is false for commands that only the leader itself proposes.
	forwardable bool
	// fits reports whether the encoding can hold the command's fields. A truncated command would be misread by every replica, and
	// would halt them all. The limits are those of the state machine, which refuses larger values anyway. nil: the command may not
	// be proposed.
	fits func(c *Command) bool
	put  func(buf []byte, c *Command) []byte // appends the encoded fields; nil: there are none
	read func(r *Reader, c *Command)         // decodes the fields
	work func(c *Command) int                // cost of applying the command, in plain commands; nil: 1

	// These functions apply the command: seats, rooms and office in shard groups, directory in group 0. A command may be only in the logs
	// of groups for which it has a function. The result that directory receives has no error yet.
	seats     func(s *shard.State, now int64, c *Command, out *shard.Result)
	rooms     func(rs *waitroom.Rooms, s *shard.State, now int64, c *Command, out *Result)
	directory func(d *directory.Directory, now int64, c *Command, out *shard.Result)
	office    func(o *boxoffice.Office, now int64, c *Command, out *shard.Result)
}

// kinds lists every kind of command by its number. Hot paths test for OpHold before they use this table, because most commands of a
// busy sale are OpHold.
var kinds = [256]kind{
	OpHold:           hold,
	OpHoldFlags:      holdFlags,
	OpExtend:         extend,
	OpRelease:        release,
	OpExpire:         expire,
	OpClaim:          claim,
	OpBook:           book,
	OpBookParts:      bookParts,
	OpCancel:         cancel,
	OpCancelSeats:    cancelSeats,
	OpBlock:          block,
	OpAllot:          allot,
	OpCreateEvent:    createEvent,
	OpCreateRuled:    createRuled,
	OpCreateUntil:    createUntil,
	OpCreateChannels: createWithChannels,
	OpPlaceEvent:     placeEvent,
	OpPlaceRuled:     placeRuled,
	OpPlaceUntil:     placeUntil,
	OpActivateEvent:  activateEvent,
	OpChartChunk:     chartChunk,
	OpNameChart:      nameChart,
	OpBegin:          begin,
	OpDecide:         decide,
	OpResolve:        resolve,
	OpAck:            ack,
	OpPay:            pay,
	OpSettle:         settle,
	OpEndPayment:     endPayment,
	OpDeliver:        deliver,
	OpSetAside:       setAside,
	OpOpenRoom:       openRoom,
	OpJoin:           join,
	OpLeave:          leave,
	OpEnter:          enter,
	OpSetRoom:        setRoom,
	OpAdmit:          admit,
	OpInvite:         invite,
	OpWithdraw:       withdraw,
	OpJoinInvited:    joinInvited,
	OpFound:          found,
	OpPutMember:      putMember,
	OpSetMember:      setMember,
	OpPlaceVoters:    placeVoters,
	OpRaiseVersion:   raiseVersion,
	OpMembership:     membership,
	OpOffice:         officeCommand,
	OpPutKey:         putKey,
	OpRevokeKey:      revokeKey,
	OpNoteKeyless:    noteKeyless,
	OpAudit:          audit,
	OpAuditChunk:     auditChunk,
	OpTick:           tick,
	OpChecksum:       tick,
}

// tick only advances the group's time.
var tick = kind{
	fits: always,
	seats: func(_ *shard.State, now int64, _ *Command, out *shard.Result) {
		*out = shard.Result{Outcome: inventory.Outcome{Now: now}}
	},
	directory: func(*directory.Directory, int64, *Command, *shard.Result) {},
}

// always is for commands whose fields have no limits.
func always(*Command) bool { return true }

// Fits reports whether the command may be proposed, which requires that the encoding can hold all its fields.
func (c *Command) Fits() bool {
	if !c.admissionFits() || !c.formerKeyFits() || !c.termsFit() {
		return false
	}
	if c.Op == OpHold {
		return holdFits(c)
	}
	k := &kinds[c.Op]
	return k.fits != nil && k.fits(c)
}

// Work returns the cost of applying the command, in plain commands.
func (c *Command) Work() int {
	if k := &kinds[c.Op]; k.work != nil {
		return k.work(c)
	}
	return 1
}

// Forwardable reports whether the group's leader accepts the command from other nodes. A command that the group cannot apply would halt
// every replica.
func (op Op) Forwardable(group int) bool {
	k := &kinds[op]
	return k.forwardable && (group == 0 && k.directory != nil || group > 0 && (k.seats != nil || k.rooms != nil || k.office != nil))
}

// ApplySeats applies a command to the seats of a shard group. It returns false if the command is not for seats.
func ApplySeats(s *shard.State, now int64, c *Command, out *shard.Result) bool {
	if c.Op == OpHold {
		s.Hold(now, &c.Hold, out)
		return true
	}
	k := &kinds[c.Op]
	if k.seats == nil {
		return false
	}
	k.seats(s, now, c, out)
	return true
}

// ApplyRooms applies a command to the waiting rooms of the group with the seats s. It returns false if the command is not for rooms.
func ApplyRooms(rs *waitroom.Rooms, s *shard.State, now int64, c *Command, out *Result) bool {
	k := &kinds[c.Op]
	if k.rooms == nil {
		return false
	}
	out.Result = shard.Result{Outcome: inventory.Outcome{Now: now, Conflicts: out.Conflicts[:0]}}
	k.rooms(rs, s, now, c, out)
	return true
}

// ApplyOffice applies a command to the box office of a shard group. It returns false if the command is not for the office.
func ApplyOffice(o *boxoffice.Office, now int64, c *Command, out *shard.Result) bool {
	k := &kinds[c.Op]
	if k.office == nil {
		return false
	}
	*out = shard.Result{Outcome: inventory.Outcome{Now: now, Conflicts: out.Conflicts[:0]}}
	k.office(o, now, c, out)
	return true
}

// ApplyDirectory applies a command to the directory. It returns false if the command is not for the directory.
func ApplyDirectory(d *directory.Directory, now int64, c *Command, out *Result) bool {
	*out = Result{Result: shard.Result{Outcome: inventory.Outcome{Now: now}}}
	k := &kinds[c.Op]
	if k.directory == nil {
		return false
	}
	k.directory(d, now, c, &out.Result)
	return true
}
