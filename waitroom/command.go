package waitroom

import (
	"math"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
)

// Command is a command that changes waiting rooms. Package opcode says how to write one.
type Command interface {
	opcode.Command
	apply(rs *Rooms, now int64) Result
}

// Result is the result of a command.
type Result struct {
	Err     error
	Room    uint32   // OpenRoom: the room's number
	Count   uint32   // Admit: the tickets that were admitted; Invite: the invitations that are new
	More    bool     // Admit: the limit was reached, and there may be more to do
	Expires int64    // Enter, Visit: when the session ends, unix ms
	Joined  []Joined // Join, JoinInvited: one for each entrant, in order
}

// Apply applies a command at the time now.
func (rs *Rooms) Apply(now int64, c Command) Result { return c.apply(rs, now) }

// OpenRoom makes a room for an event of the group. If there is a room with that ID, the event is added to it, and its
// settings stay. It is idempotent. All values, also the random ones, come from the log entry.
type OpenRoom struct {
	ID     string // id of the event or series
	Event  uint32 // the event's number in the group; it has at most one room
	Config Config
	Secret [32]byte // key for ids and tokens
	Seed   [32]byte // of the draw; public after it, its SHA-256 before
	Epoch  [16]byte // a token is valid in one epoch only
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

func (c *OpenRoom) MinVersion() uint32 {
	if c.Config.Invited {
		return opInvite.Since
	}
	return 0
}

func (c *OpenRoom) apply(rs *Rooms, now int64) (r Result) {
	r.Room, r.Err = rs.Open(now, c)
	return r
}

// Join gives each entrant a ticket, unless the entrant has a live one already.
type Join struct {
	Room     uint32
	Entrants []Entrant
	Requests bool // the entrants may have requests; there are then at most MaxJoinRequests
	Wide     bool // they may have requests and Nights.High; there are then at most MaxJoinWide
	Marked   bool // they may have marks; there are then at most MaxJoinMarked
}

const (
	// MaxJoin is the largest number of entrants in one Join.
	MaxJoin = 4096
	// MaxJoinRequests is MaxJoin with Requests, which must fit into opcode.MaxBytes.
	MaxJoinRequests = 3300
	// MaxJoinWide is MaxJoin with Wide.
	MaxJoinWide = 2600
	// MaxJoinMarked is MaxJoin with Marked.
	MaxJoinMarked = 2300
	// entrantBytes is the size of an encoded entrant: id (16), lane (1), nights (4).
	entrantBytes = 16 + 1 + 4
	// entrantsInWork is how many entrants cost as much as one hold. Each needs one lookup and one place in the queue.
	entrantsInWork = 4
)

var (
	opJoin         = opcode.Define[Join](opcode.Op{Number: 22, Since: 3})
	opJoinRequests = opcode.Define[Join](opcode.Op{Number: 224, Since: requestsSince})
	opJoinWide     = opcode.Define[Join](opcode.Op{Number: 240, Since: seasonsSince})
	opJoinMarked   = opcode.Define[Join](opcode.Op{Number: 242, Since: network.Since})
)

func (c *Join) Op() *opcode.Op {
	if c.Marked {
		return opJoinMarked
	}
	if c.Wide {
		return opJoinWide
	}
	if c.Requests {
		return opJoinRequests
	}
	return opJoin
}

func (c *Join) Reset() { *c = Join{Entrants: c.Entrants[:0]} }

func (c *Join) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Room)
	if f.Reading() {
		c.Requests, c.Wide = f.Variant() == opJoinRequests.Number, f.Variant() == opJoinWide.Number
	}
	if f.Variant() == opJoinMarked.Number {
		listMarked(f, &c.Marked, &c.Requests, &c.Wide)
	}
	fields.FixedList(f, fields.Len32, &c.Entrants, c.MaxEntrants(), func(f *fields.Fields, e *Entrant) {
		entrantFields(f, e)
		optionalFields(f, e, c.Requests, c.Wide)
		markField(f, e, c.Marked)
	})
}

// listMarked lists the flags of a join with marks. The older ops say by their numbers which fields the entrants have.
func listMarked(f *fields.Fields, marked, requests, wide *bool) {
	if f.Reading() {
		*marked = true
	}
	f.Flags(requests, wide)
}

// markField lists the mark of an entrant if the op has marks, and returns its size.
func markField(f *fields.Fields, e *Entrant, marked bool) int {
	f.Limit(marked || e.Mark == 0)
	if !marked {
		return 0
	}
	fields.Fixed32(f, &e.Mark)
	return markBytes
}

// MaxEntrants returns how many entrants fit into the command.
func (c *Join) MaxEntrants() int {
	switch {
	case c.Marked:
		return MaxJoinMarked
	case c.Wide:
		return MaxJoinWide
	case c.Requests:
		return MaxJoinRequests
	}
	return MaxJoin
}

func entrantFields(f *fields.Fields, e *Entrant) {
	f.Array(e.ID[:])
	fields.Fixed8(f, &e.Lane)
	fields.Fixed32(f, &e.Wanted.Low)
}

// MaxOptionalBytes is the most that Requests, Wide and Marked add to an encoded entrant.
const MaxOptionalBytes = wideBytes + markBytes

const (
	wideBytes = len(PackedRequest{}) + 8
	markBytes = 4
)

// optionalFields lists the fields that only some ops have, and returns their size.
func optionalFields(f *fields.Fields, e *Entrant, requests, wide bool) int {
	f.Limit(wide || e.Wanted.High == 0)
	switch {
	case wide:
		f.Array(e.Request[:])
		fields.Fixed64(f, &e.Wanted.High)
		return wideBytes
	case requests:
		f.Array(e.Request[:])
		return len(e.Request)
	}
	return 0
}

func (c *Join) Work() int { return 1 + len(c.Entrants)/entrantsInWork }

func (c *Join) apply(rs *Rooms, now int64) (r Result) {
	r.Joined, r.Err = rs.Join(now, c)
	return r
}

// Entrant is a holder who wants to join.
type Entrant struct {
	ID      [16]byte // a keyed hash of the holder; the index needs it to be uniform
	Lane    uint8
	Request PackedRequest // also replaces that of a ticket that the entrant waits with, unless it is none
	Mark    network.Mark  // that of a guest, see deferred.go
	Wanted  Nights
}

// Joined is the result for an entrant. Ticket is 0 if there is none: the room takes nobody, the sales of all wanted
// nights have ended, the room has no such lane or night, or the entrant's network has MaxDeferred tickets.
type Joined struct {
	Ticket uint32
	New    bool // false: the entrant had the ticket already
}

// Leave gives up a place, or ends an admission. It is idempotent.
type Leave struct{ Room, Ticket uint32 }

var opLeave = opcode.Define[Leave](opcode.Op{Number: 23, Since: 3})

func (*Leave) Op() *opcode.Op { return opLeave }
func (c *Leave) Reset()       { *c = Leave{} }

func (c *Leave) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Room)
	fields.Fixed32(f, &c.Ticket)
}

func (c *Leave) apply(rs *Rooms, now int64) Result { return Result{Err: rs.Leave(now, c)} }

// Pass is an admission, as shown with a command about an event.
type TicketRef struct{ Room, Ticket uint32 }

// Enter begins the session of an admission, or checks that the session is still valid, without a claim.
type Enter struct {
	TicketRef
	Event uint32
}

var opEnter = opcode.Define[Enter](opcode.Op{Number: 24, Since: 3})

func (*Enter) Op() *opcode.Op { return opEnter }
func (c *Enter) Reset()       { *c = Enter{} }

func (c *Enter) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Room)
	fields.Fixed32(f, &c.Ticket)
	fields.Fixed32(f, &c.Event)
}

func (c *Enter) apply(rs *Rooms, now int64) (r Result) {
	r.Expires, r.Err = rs.Enter(now, c.TicketRef, c.Event)
	return r
}

// Admit has each room do the work that is due. Limit bounds it per room, see Rooms.Step.
type Admit struct {
	Limit  uint32
	Shared bool // the work does not grow with the number of rooms, see Rooms.StepShared
}

var (
	opAdmit       = opcode.Define[Admit](opcode.Op{Number: 26, Since: 3, LeaderOnly: true})
	opAdmitShared = opcode.Define[Admit](opcode.Op{Number: 120, Since: 10, LeaderOnly: true})
)

func (c *Admit) Op() *opcode.Op {
	if c.Shared {
		return opAdmitShared
	}
	return opAdmit
}

func (c *Admit) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Limit)
	if f.Reading() {
		c.Shared = f.Variant() == opAdmitShared.Number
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
	r.Count, r.More = step(now, int(min(c.Limit, maxLimit)))
	return r
}

// The bits of Set.Mask.
const (
	SetMaxActive = 1 << iota
	SetNewPerMinute
	SetState // and Reason
	SetPace
	SetNewKey
)

// Set changes the settings of a room that Mask names.
type Set struct {
	Room         uint32
	Mask         uint8
	MaxActive    uint32
	NewPerMinute uint32
	Pace         uint32 // admissions a minute to aim at for now, 1…NewPerMinute; only with Config.Auto
	State        State
	Reason       string // human-readable; only with Paused or Closed
	// SetNewKey needs no value: a new key signs tokens, and the one before stays valid.

	Announce bool   // Message replaces the room's message. Mask may then be 0
	Message  string // for everybody who waits; empty: there is none
}

var (
	opSet      = opcode.Define[Set](opcode.Op{Number: 25, Since: 3})
	opAnnounce = opcode.Define[Set](opcode.Op{Number: 185, Since: 14})
)

func (c *Set) Op() *opcode.Op {
	if c.Announce {
		return opAnnounce
	}
	return opSet
}

func (c *Set) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Room)
	fields.Fixed8(f, &c.Mask)
	fields.Fixed32(f, &c.MaxActive)
	fields.Fixed32(f, &c.NewPerMinute)
	fields.Fixed32(f, &c.Pace)
	fields.Fixed8(f, &c.State)
	fields.Blob(f, fields.Len8, &c.Reason, MaxReason)
	if f.Reading() {
		c.Announce = f.Variant() == opAnnounce.Number
	}
	if c.Announce {
		fields.Blob(f, fields.Len16, &c.Message, MaxMessage)
	}
}

func (c *Set) apply(rs *Rooms, now int64) Result { return Result{Err: rs.Set(now, c)} }

// Inventory gives rooms the information about seats that they need. Commands and reads call it.
type Inventory interface {
	// Left reports whether a claim of the event could get anything at now.
	Left(event uint32, now int64) bool
	// Over reports whether the event's sale has ended. Then nothing is left of it, unless its settings are changed.
	Over(event uint32, now int64) bool
	// Held reports whether the hold is neither booked nor ended.
	Held(event, hold uint32) bool
}
