package waitroom

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
)

// Join gives each entrant a queue ticket, unless the entrant has a live one already. The flags say which optional fields are encoded.
type Join struct {
	Room     uint32
	Entrants []Entrant
	Requests bool // entrants may have a Request
	Wide     bool // entrants may have a Request, and may want events beyond the first NarrowNights
	Marked   bool // entrants may have a Mark
}

// Entrant is a buyer who wants to join.
type Entrant struct {
	ID      [16]byte      // a keyed hash of the holder; the room's index needs these to be uniformly distributed
	Lane    uint8         // 0 for the general queue, or the number of a priority tier
	Request PackedRequest // the seats to hold at the admission, if any; it also replaces the request of a ticket that still waits
	Mark    network.Mark  // the network of a guest, who has no account; 0 for other buyers
	Wanted  Nights        // the events that the buyer wants
}

// Joined is the result for an entrant. Ticket is 0 if there is none: the room takes nobody, the sales of all wanted
// nights have ended, the room has no such lane or night, or the entrant's network has MaxDeferred tickets.
type Joined struct {
	Ticket uint32
	New    bool // false if the entrant had the ticket already
}

// The most entrants in one Join. Optional fields lower the limit, because a command must fit into opcode.MaxBytes.
const (
	MaxJoin         = 4096
	MaxJoinRequests = 3300 // with Join.Requests
	MaxJoinWide     = 2600 // with Join.Wide
	MaxJoinMarked   = 2300 // with Join.Marked
)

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

var (
	opJoin         = opcode.Define[Join](opcode.Op{Number: 22, Since: 3})
	opJoinRequests = opcode.Define[Join](opcode.Op{Number: 224, Since: requestsSince})
	opJoinWide     = opcode.Define[Join](opcode.Op{Number: 240, Since: seasonsSince})
	opJoinMarked   = opcode.Define[Join](opcode.Op{Number: 242, Since: network.Since})
)

// Op returns the oldest op that can encode the command.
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

func (c *Join) apply(rs *Rooms, now int64) (r Result) {
	r.Joined, r.Err = rs.Join(now, c)
	return r
}

// Work implements [opcode.Costly].
func (c *Join) Work() int { return 1 + len(c.Entrants)/entrantsInWork }

// entrantsInWork is how many entrants cost as much as one hold.
const entrantsInWork = 4

func (c *Join) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Room)

	// Only the newest op stores the flags. The older ones imply them.
	if f.Reading() {
		c.Requests = f.Variant() == opJoinRequests.Number
		c.Wide = f.Variant() == opJoinWide.Number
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

func listMarked(f *fields.Fields, marked, requests, wide *bool) {
	if f.Reading() {
		*marked = true
	}
	f.Flags(requests, wide)
}

func entrantFields(f *fields.Fields, e *Entrant) {
	f.Array(e.ID[:])
	fields.Fixed8(f, &e.Lane)
	fields.Fixed32(f, &e.Wanted.Low)
}

// optionalFields encodes the fields that the op has. Like markField, it returns their size in bytes.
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

func markField(f *fields.Fields, e *Entrant, marked bool) int {
	f.Limit(marked || e.Mark == 0)
	if !marked {
		return 0
	}
	fields.Fixed32(f, &e.Mark)
	return markBytes
}

// MaxOptionalBytes is the most that Requests, Wide and Marked add to an encoded entrant.
const MaxOptionalBytes = wideBytes + markBytes

const (
	entrantBytes = 16 + 1 + 4               // ID, Lane and Wanted.Low
	wideBytes    = len(PackedRequest{}) + 8 // Request and Wanted.High
	markBytes    = 4
)
