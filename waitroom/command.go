package waitroom

import (
	"math"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// A command that later gained fields has two ops, and uses the older one when it can.

// Apply applies a command at the time now, in unix ms.
func (rs *Rooms) Apply(now int64, c Command) Result { return c.apply(rs, now) }

// Command is a command that changes waiting rooms. Package opcode says how to write one.
type Command interface {
	opcode.Command
	apply(rs *Rooms, now int64) Result
}

// Result is the result of a command. Each field but Err is set only by the commands that its comment names.
type Result struct {
	Err     error
	Room    uint32   // OpenRoom: the room's number
	Count   uint32   // Admit: the tickets that were admitted; Invite: the invitations that are new
	More    bool     // Admit: the limit was reached, and there may be more to do
	Expires int64    // Enter, Visit: when the session ends, unix ms
	Joined  []Joined // Join, JoinInvited: one for each entrant, in order
}

// TicketRef identifies a queue ticket by its room's number and its own. A claim carries a TicketRef to present its admission.
type TicketRef struct{ Room, Ticket uint32 }

// OpenRoom makes a room for an event of the group. If there is a room with that ID, the event is added to it, and its
// settings stay. It is idempotent. All values, also the random ones, come from the log entry.
type OpenRoom struct {
	ID     string // id of the event or series
	Event  uint32 // the event's number in the group; it has at most one room
	Config Config
	Secret [32]byte // key for ids and tokens
	Seed   [32]byte // of the draw; only its SHA-256 is public before the draw
	Epoch  [16]byte // admission tokens are valid only while the room has this random value
}

var (
	opOpenRoom        = opcode.Define[OpenRoom](opcode.Op{Number: 21, Since: 3})
	opOpenWithOptions = opcode.Define[OpenRoom](opcode.Op{Number: 245, Since: OptionsVersion})
)

func (c *OpenRoom) Op() *opcode.Op {
	if c.Config.hasOptions() {
		return opOpenWithOptions
	}
	return opOpenRoom
}

func (c *OpenRoom) Fields(f *fields.Fields) {
	fields.Blob(f, fields.Len8, &c.ID, MaxID)
	fields.Fixed32(f, &c.Event)
	fields.Fixed32(f, &c.Config.MaxActive)
	fields.Fixed32(f, &c.Config.NewPerMinute)
	fields.Fixed64(f, &c.Config.FirstUse)
	fields.Fixed64(f, &c.Config.Session)
	fields.Fixed64(f, &c.Config.OpensAt)
	f.Flags(&c.Config.Lobby, &c.Config.Auto, &c.Config.Invited)
	fields.FixedList(f, fields.Len8, &c.Config.Tiers, MaxTiers, func(f *fields.Fields, t *Tier) {
		fields.Blob(f, fields.Len8, &t.Name, math.MaxUint8)
		fields.Fixed16(f, &t.General)
		fields.Fixed16(f, &t.Lane)
	})
	f.Array(c.Secret[:])
	f.Array(c.Seed[:])
	f.Array(c.Epoch[:])
	if f.Variant() == opOpenWithOptions.Number {
		c.Config.listOptions(f)
	}
}

func (c *OpenRoom) apply(rs *Rooms, now int64) (r Result) {
	r.Room, r.Err = rs.Open(now, c)
	return r
}

// Leave takes a ticket out of the queue, or ends its admission. It is idempotent.
type Leave struct{ Room, Ticket uint32 }

var opLeave = opcode.Define[Leave](opcode.Op{Number: 23, Since: 3})

func (*Leave) Op() *opcode.Op { return opLeave }

func (c *Leave) Reset() { *c = Leave{} }

func (c *Leave) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Room)
	fields.Fixed32(f, &c.Ticket)
}

func (c *Leave) apply(rs *Rooms, now int64) Result { return Result{Err: rs.Leave(now, c)} }

// Enter begins the session of an admission, or checks that the session is still valid, without a claim.
type Enter struct {
	TicketRef
	Event uint32
}

var opEnter = opcode.Define[Enter](opcode.Op{Number: 24, Since: 3})

func (*Enter) Op() *opcode.Op { return opEnter }

func (c *Enter) Reset() { *c = Enter{} }

func (c *Enter) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Room)
	fields.Fixed32(f, &c.Ticket)
	fields.Fixed32(f, &c.Event)
}

func (c *Enter) apply(rs *Rooms, now int64) (r Result) {
	r.Expires, r.Err = rs.Enter(now, c.TicketRef, c.Event)
	return r
}

// Admit makes each room do the work that is due, such as admitting tickets and ending expired admissions.
type Admit struct {
	Limit  uint32 // the most tickets that one room admits, and the most admissions that it ends
	Shared bool   // whether the rooms share the limit, so that the work does not grow with their number

	// Entropy goes into the draws that have none yet. It must be fresh in each command, and requires Shared.
	Entropy Entropy
}

var (
	opAdmit        = opcode.Define[Admit](opcode.Op{Number: 26, Since: 3, LeaderOnly: true})
	opAdmitShared  = opcode.Define[Admit](opcode.Op{Number: 120, Since: 10, LeaderOnly: true})
	opAdmitEntropy = opcode.Define[Admit](opcode.Op{Number: 121, Since: EntropyVersion, LeaderOnly: true})
)

func (c *Admit) Op() *opcode.Op {
	if c.Entropy != (Entropy{}) {
		return opAdmitEntropy
	}
	if c.Shared {
		return opAdmitShared
	}
	return opAdmit
}

func (c *Admit) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Limit)
	if f.Reading() {
		c.Shared = f.Variant() != opAdmit.Number
	}
	if f.Variant() == opAdmitEntropy.Number {
		f.Array(c.Entropy[:])
	}
}

// Work implements [opcode.Costly]. An Admit counts as much as one search for seats.
func (*Admit) Work() int { return 64 }

func (c *Admit) apply(rs *Rooms, now int64) (r Result) {
	const maxLimit = 1 << 20
	step := rs.Step
	if c.Shared {
		step = rs.StepShared
	}
	rs.entropy = c.Entropy
	r.Count, r.More = step(now, int(min(c.Limit, maxLimit)))
	rs.entropy = Entropy{}
	return r
}
