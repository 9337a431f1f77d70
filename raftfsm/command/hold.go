package command

import (
	"math"

	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// HoldOp returns the op for a hold: the shorter OpHold unless the hold is a lease or was admitted.
func HoldOp(h *shard.Hold) Op {
	if h.Lease || h.Admitted {
		return OpHoldFlags
	}
	return OpHold
}

// IsClaim reports whether the command is a claim: OpHold, OpHoldFlags or OpClaim.
func (c *Command) IsClaim() bool { return c.Op == OpHold || c.Op == OpHoldFlags || c.Op == OpClaim }

// hold claims seats of one event by their numbers.
var hold = kind{
	forwardable: true,
	fits:        holdFits,
	put:         func(buf []byte, c *Command) []byte { return putHold(buf, &c.Hold, false) },
	read: func(r *Reader, c *Command) {
		r.hold(&c.Hold)
		c.Hold.Key = r.Key()
	},
	seats: func(s *shard.State, now int64, c *Command, out *shard.Result) { s.Hold(now, &c.Hold, out) },
}

// holdFlags is hold with the fields Lease and Admitted.
var holdFlags = kind{
	forwardable: true,
	fits:        holdFits,
	put:         func(buf []byte, c *Command) []byte { return putHold(buf, &c.Hold, true) },
	read: func(r *Reader, c *Command) {
		r.hold(&c.Hold)
		c.Hold.Lease, c.Hold.Admitted, c.Hold.Key = r.Bool(), r.Bool(), r.Key()
	},
	seats: hold.seats,
}

func holdFits(c *Command) bool {
	h := &c.Hold
	return len(h.Seats) <= seating.MaxSeatsPerHold && len(h.Holder) <= inventory.MaxHolderLen && 0 <= h.TTL && h.TTL <= math.MaxUint32
}

func putHold(buf []byte, h *shard.Hold, flags bool) []byte {
	buf = wire.PutU32(wire.PutU32(buf, h.Event), uint32(h.TTL))
	buf = wire.PutU32s(wire.PutHolder(buf, h.Holder), h.Seats)
	if flags {
		buf = wire.PutBool(wire.PutBool(buf, h.Lease), h.Admitted)
	}
	return wire.PutKey(buf, &h.Key)
}

func (r *Reader) hold(c *shard.Hold) {
	*c = shard.Hold{Event: r.U32(), TTL: int64(r.U32()), Holder: r.Holder(), Seats: r.U32s()}
}

var extend = kind{
	forwardable: true,
	fits:        always,
	put: func(buf []byte, c *Command) []byte {
		e := &c.Extend
		buf = wire.PutU64(wire.PutU64(wire.PutU32(wire.PutU32(buf, e.Event), e.Hold), e.Token), uint64(e.TTL))
		return wire.PutKey(buf, &e.Key)
	},
	read: func(r *Reader, c *Command) {
		c.Extend = shard.Extend{Event: r.U32(), Hold: r.U32(), Token: r.U64(), TTL: r.I64(), Key: r.Key()}
	},
	seats: func(s *shard.State, now int64, c *Command, out *shard.Result) { s.Extend(now, &c.Extend, out) },
}

var release = kind{
	forwardable: true,
	fits:        always,
	put: func(buf []byte, c *Command) []byte {
		e := &c.Release
		return wire.PutKey(wire.PutBool(wire.PutU64(wire.PutU32(wire.PutU32(buf, e.Event), e.Hold), e.Token), e.Declined), &e.Key)
	},
	read: func(r *Reader, c *Command) {
		c.Release = shard.Release{Event: r.U32(), Hold: r.U32(), Token: r.U64(), Declined: r.Bool(), Key: r.Key()}
	},
	seats: func(s *shard.State, now int64, c *Command, out *shard.Result) { s.Release(now, &c.Release, out) },
}

// expire ends holds whose time is over.
var expire = kind{
	fits:  always,
	put:   func(buf []byte, c *Command) []byte { return wire.PutU32(buf, c.Expire.Limit) },
	read:  func(r *Reader, c *Command) { c.Expire = shard.Expire{Limit: r.U32()} },
	seats: func(s *shard.State, now int64, c *Command, out *shard.Result) { s.Expire(now, &c.Expire, out) },
}
