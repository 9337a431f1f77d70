package waitroom

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// Set changes the settings that the command names. A general room forwards them, except for the pace, to the rooms of its channels.
// Errors: ErrUnknownRoom, ErrBadRequest; then no setting has changed.
func (rs *Rooms) Set(now int64, c *Set) error {
	r, err := rs.room(c.Room)
	if err != nil {
		return err
	}
	r.openIfDue(now)
	if !c.valid(r) {
		return ErrBadRequest
	}
	r.set(now, c)

	// Each room has its own pace. If the command set nothing else, the copy fails valid, and is not forwarded.
	shared := *c
	shared.Mask &^= SetPace
	if r.channel == "" && shared.valid(r) {
		for _, other := range rs.channelRooms(r.events[0]) {
			other.openIfDue(now)
			other.set(now, &shared)
		}
	}
	return nil
}

func (r *Room) set(now int64, c *Set) {
	// The time until now earns admissions at the old pace.
	r.addCredit(now)
	if c.Mask&SetMaxActive != 0 {
		r.cfg.MaxActive = c.MaxActive
	}
	if c.Mask&SetNewPerMinute != 0 {
		r.cfg.NewPerMinute = c.NewPerMinute
		if !r.cfg.Auto {
			r.pace = c.NewPerMinute
		}
	}
	if c.Mask&SetPace != 0 {
		r.pace = c.Pace
	}
	r.pace = min(r.pace, r.cfg.NewPerMinute)

	// A new signing key changes the token of every admission.
	if c.Mask&SetNewKey != 0 {
		r.keyNo++
		r.EachAdmission(func(n uint32, _ int64, _ bool) { r.noteChange(n) })
	}
	if c.Mask&SetState != 0 {
		r.setState(now, c)
	}
	if c.Announce {
		r.message = c.Message
	}

	r.credit = min(r.credit, creditCap(r.pace))
	r.version++
	r.admit(now, admitOnTheWay)
}

func (r *Room) setState(now int64, c *Set) {
	admits := func(s State) bool { return s == Open || s == Draining }
	if !admits(c.State) {
		r.admitsSince = 0
	} else if !admits(r.state) && r.phase != Before {
		r.admitsSince = now
	}
	r.state = c.State
	r.reason = c.Reason
	r.noteMoved() // a paused or closed room holds up the waiting lists of its events
}

func (c *Set) valid(r *Room) bool {
	const firstUnknownBit = SetNewKey << 1
	sets := func(bit uint8) bool { return c.Mask&bit != 0 }
	switch {
	case c.Mask == 0 && !c.Announce:
		return false
	case c.Mask >= firstUnknownBit:
		return false
	case c.Announce && len(c.Message) > MaxMessage:
		return false
	case sets(SetNewKey) && r.channel != "": // a family shares its keys
		return false
	case sets(SetMaxActive) && !positiveUpTo(c.MaxActive, MaxCount):
		return false
	case sets(SetNewPerMinute) && !positiveUpTo(c.NewPerMinute, MaxCount):
		return false
	case sets(SetPace) && !r.cfg.Auto: // a fixed pace always equals NewPerMinute
		return false
	case sets(SetPace) && !positiveUpTo(c.Pace, MaxCount):
		return false
	case sets(SetState) && !c.stateIsValid():
		return false
	}
	return true
}

func (c *Set) stateIsValid() bool {
	switch c.State {
	case Paused, Closed:
		return len(c.Reason) <= MaxReason
	case Open, Draining:
		return c.Reason == ""
	}
	return false
}

// Set changes the settings of a room that Mask names.
type Set struct {
	Room         uint32
	Mask         uint8 // a combination of SetMaxActive and the other bits
	MaxActive    uint32
	NewPerMinute uint32
	Pace         uint32 // admissions per minute to aim at for now, 1…NewPerMinute; only with Config.Auto
	State        State
	Reason       string // human-readable; only with Paused or Closed

	Announce bool   // whether Message replaces the room's message; Mask may then be 0
	Message  string // shown to everybody who waits; empty to remove the message
}

// The bits of Set.Mask.
const (
	SetMaxActive = 1 << iota
	SetNewPerMinute
	SetState // and Reason
	SetPace
	SetNewKey // has no field in Set: a new key signs admission tokens, and the previous key stays valid
)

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

// Reconfigure gives the rooms of an event the Session and Auto of a valid Config. Sessions that have begun keep their end.
func (rs *Rooms) Reconfigure(now int64, event uint32, c *Config) {
	for _, no := range rs.Family(event) {
		r := rs.roomForWrite(no)
		r.openIfDue(now)
		r.cfg.Session = c.Session
		if r.cfg.Auto != c.Auto {
			r.addCredit(now)
			r.cfg.Auto = c.Auto
			r.restartPace()
		}
		r.version++
	}
}

// MoveOpening changes when the room of an event opens, in unix ms; 0 means immediately. It does nothing if the event has no room, or
// if the room has opened, because nobody could go back to its lobby.
func (rs *Rooms) MoveOpening(now int64, event uint32, opensAt int64) {
	if r := rs.roomOfEvent(event); r != nil {
		r.moveOpening(now, opensAt)
	}
}

func (r *Room) moveOpening(now, opensAt int64) {
	r.openIfDue(now)
	if r.phase == Before && r.cfg.OpensAt != opensAt {
		r.cfg.OpensAt = opensAt
		r.version++
	}
}
