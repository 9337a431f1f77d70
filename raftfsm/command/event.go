package command

import (
	"math"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// CreateOp returns the oldest op that can hold all fields of c, so that older programs can read as many logs as possible.
func CreateOp(c *shard.CreateEvent) Op {
	switch {
	case len(c.Channels) > 0:
		return OpCreateChannels
	case c.OffsaleAt != 0:
		return OpCreateUntil
	case hasRules(c):
		return OpCreateRuled
	}
	return OpCreateEvent
}

// PlaceOp returns the op for the placement of an event, by the same rule as CreateOp.
func PlaceOp(p *directory.PlaceEvent) Op {
	switch {
	case p.Create.OffsaleAt != 0:
		return OpPlaceUntil
	case hasRules(&p.Create):
		return OpPlaceRuled
	}
	return OpPlaceEvent
}

func hasRules(c *shard.CreateEvent) bool { return c.Plan != [32]byte{} || c.Rules != inventory.Rules{} }

// createEvent creates an event in the group that sells it.
var createEvent = kind{
	forwardable: true,
	fits:        func(c *Command) bool { return createFits(&c.Create) },
	put:         func(buf []byte, c *Command) []byte { return putCreate(buf, &c.Create) },
	read:        func(r *Reader, c *Command) { r.create(&c.Create) },
	seats:       func(s *shard.State, now int64, c *Command, out *shard.Result) { s.CreateEvent(now, &c.Create, out) },
}

// createRuled is createEvent with a plan and rules.
var createRuled = kind{
	forwardable: true,
	fits:        createEvent.fits,
	put:         func(buf []byte, c *Command) []byte { return putRules(putCreate(buf, &c.Create), &c.Create) },
	read: func(r *Reader, c *Command) {
		r.create(&c.Create)
		r.rules(&c.Create)
	},
	seats: createEvent.seats,
}

// createUntil is createRuled with the end of the sale.
var createUntil = kind{
	forwardable: true,
	fits:        createEvent.fits,
	put: func(buf []byte, c *Command) []byte {
		return wire.PutU64(putRules(putCreate(buf, &c.Create), &c.Create), uint64(c.Create.OffsaleAt))
	},
	read: func(r *Reader, c *Command) {
		r.create(&c.Create)
		r.rules(&c.Create)
		c.Create.OffsaleAt = r.end()
	},
	seats: createEvent.seats,
}

// createWithChannels is createUntil with the event's first channels. Its sale may have no end.
var createWithChannels = kind{
	forwardable: true,
	fits: func(c *Command) bool {
		return createFits(&c.Create) && len(fields.Append(nil, &c.Create.Channels)) <= inventory.MaxMetaLen/2
	},
	put: func(buf []byte, c *Command) []byte {
		return wire.PutBytes(createUntil.put(buf, c), fields.Append(nil, &c.Create.Channels))
	},
	read: func(r *Reader, c *Command) {
		createRuled.read(r, c)
		c.Create.OffsaleAt = int64(r.U64())
		if data := r.Bytes(); r.Err == nil {
			if err := fields.Read(data, &c.Create.Channels); err != nil {
				r.Fail("the channels of an event: %v", err)
			}
		}
	},
	seats: createEvent.seats,
}

// placeEvent chooses the group of an event.
var placeEvent = kind{
	forwardable: true,
	fits: func(c *Command) bool {
		return len(c.Place.Series) <= math.MaxUint8 && len(c.Place.ChartID) <= math.MaxUint8 && createFits(&c.Place.Create)
	},
	put:       func(buf []byte, c *Command) []byte { return putPlace(buf, &c.Place) },
	read:      func(r *Reader, c *Command) { r.place(&c.Place) },
	directory: func(d *directory.Directory, now int64, c *Command, out *shard.Result) { d.Place(now, &c.Place, out) },
}

// placeRuled is placeEvent with a plan and rules.
var placeRuled = kind{
	forwardable: true,
	fits:        placeEvent.fits,
	put:         func(buf []byte, c *Command) []byte { return putRules(putPlace(buf, &c.Place), &c.Place.Create) },
	read: func(r *Reader, c *Command) {
		r.place(&c.Place)
		r.rules(&c.Place.Create)
	},
	directory: placeEvent.directory,
}

// placeUntil is placeRuled with the end of the sale.
var placeUntil = kind{
	forwardable: true,
	fits:        placeEvent.fits,
	put: func(buf []byte, c *Command) []byte {
		return wire.PutU64(putRules(putPlace(buf, &c.Place), &c.Place.Create), uint64(c.Place.Create.OffsaleAt))
	},
	read: func(r *Reader, c *Command) {
		r.place(&c.Place)
		r.rules(&c.Place.Create)
		c.Place.Create.OffsaleAt = r.end()
	},
	directory: placeEvent.directory,
}

// activateEvent records in the directory that the event exists in its group.
var activateEvent = kind{
	forwardable: true,
	fits:        func(c *Command) bool { return len(c.Activate.EventID) <= math.MaxUint8 },
	put:         func(buf []byte, c *Command) []byte { return wire.PutBytes8(buf, []byte(c.Activate.EventID)) },
	read:        func(r *Reader, c *Command) { c.Activate = directory.ActivateEvent{EventID: string(r.Bytes8())} },
	directory:   func(d *directory.Directory, _ int64, c *Command, out *shard.Result) { d.Activate(&c.Activate, out) },
}

func createFits(c *shard.CreateEvent) bool {
	return len(c.ID) <= inventory.MaxEventIDLen && len(c.Meta) <= inventory.MaxMetaLen
}

func putCreate(buf []byte, c *shard.CreateEvent) []byte {
	buf = append(wire.PutBytes8(buf, []byte(c.ID)), c.Chart[:]...)
	buf = append(append(buf, c.Epoch[:]...), c.Secret[:]...)
	buf = wire.PutU32(wire.PutU64(wire.PutU64(buf, c.TokenBase), uint64(c.OnsaleAt)), c.MaxKeys)
	return wire.PutBytes(buf, c.Meta)
}

func (r *Reader) create(c *shard.CreateEvent) {
	*c = shard.CreateEvent{ID: string(r.Bytes8())}
	c.Chart = r.Sum()
	copy(c.Epoch[:], r.Take(16))
	c.Secret = r.Sum()
	c.TokenBase, c.OnsaleAt, c.MaxKeys = r.U64(), r.I64(), r.U32()
	c.Meta = r.Bytes()
}

func putPlace(buf []byte, p *directory.PlaceEvent) []byte {
	buf = wire.PutBytes8(wire.PutBytes8(buf, []byte(p.Series)), []byte(p.ChartID))
	return putCreate(buf, &p.Create)
}

func (r *Reader) place(c *directory.PlaceEvent) {
	c.Series = string(r.Bytes8())
	c.ChartID = string(r.Bytes8())
	r.create(&c.Create)
}

func putRules(buf []byte, c *shard.CreateEvent) []byte {
	buf = wire.PutU32(append(buf, c.Plan[:]...), c.Rules.PerHolder)
	return wire.PutBool(append(buf, byte(c.Rules.Orphans)), c.Rules.Gated)
}

func (r *Reader) rules(c *shard.CreateEvent) {
	c.Plan = r.Sum()
	c.Rules = inventory.Rules{PerHolder: r.U32(), Orphans: seating.Orphans(r.U8()), Gated: r.Bool()}
}

// end reads the end of a sale. 0 is an error, because an event without an end is written with an older op.
func (r *Reader) end() int64 {
	at := r.I64()
	if at == 0 {
		r.Fail("the end of the sale is 0")
	}
	return at
}
