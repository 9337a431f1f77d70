package command

import (
	"math"

	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// Flag bits of a claim and of an item. The higher bits of an item's byte hold its IfGone and
// its Orphans.
const (
	claimAny = 1 << iota
	claimSame
	claimLease
	claimAdmitted
	claimTxn

	claimBits = 1<<5 - 1
)

const (
	itemVersions = 1 << iota
	itemSince
	itemBest
	itemChannel

	itemFan     = 4
	itemOrphans = 6
)

const (
	bestPoint = 1 << iota
	bestApart
	bestAcross

	bestBits = 1<<3 - 1
)

// claim claims several items, or seats that the state machine chooses.
var claim = kind{
	forwardable: true,
	fits:        func(c *Command) bool { return claimFits(c.Claim) },
	put:         func(buf []byte, c *Command) []byte { return putClaim(buf, c.Claim) },
	read:        func(r *Reader, c *Command) { c.Claim = r.claim() },
	work:        claimWork,
	seats:       func(s *shard.State, now int64, c *Command, out *shard.Result) { s.Claim(now, c.Claim, out) },
}

// claimFits limits everything that a claim lists. All items count, even if the claim takes only one of them.
func claimFits(c *shard.Claim) bool {
	if len(c.Items) > shard.MaxItems || len(c.Holder) > inventory.MaxHolderLen || c.TTL < 0 || c.TTL > math.MaxUint32 {
		return false
	}
	listed := 0
	for i := range c.Items {
		it := &c.Items[i]
		listed += len(it.Seats)
		if it.Versions != nil && len(it.Versions) != len(it.Seats) || it.IfGone > inventory.GoneSuggest || it.Orphans > seating.OrphansForbid {
			return false
		}
	}
	return listed <= seating.MaxSeatsPerHold
}

// The cost of a search for seats, in plain commands: one from scratch takes tens of microseconds, and one that many buyers ask for
// a few, because its ranking is kept.
const (
	searchWork     = 64
	keptSearchWork = 16
)

func claimWork(c *Command) int {
	n := 0
	for i := range c.Claim.Items {
		it := &c.Claim.Items[i]
		n++
		switch b := it.Best; {
		case b == nil:
		case b.Apart:
			n += searchWork * (1 + int(b.Quantity))
		case b.NearSeat != 0 || b.NearPoint || c.Claim.Same:
			n += searchWork
		default:
			n += keptSearchWork
		}
		if it.IfGone != inventory.GoneRefuse {
			n += searchWork
		}
	}
	return n
}

func putClaim(buf []byte, c *shard.Claim) []byte {
	buf = append(buf, wire.Bit(c.Any, claimAny)|wire.Bit(c.Same, claimSame)|wire.Bit(c.Lease, claimLease)|
		wire.Bit(c.Admitted, claimAdmitted)|wire.Bit(c.Txn != shard.Txn{}, claimTxn))
	buf = wire.PutHolder(wire.PutU32(buf, uint32(c.TTL)), c.Holder)
	if c.Txn != (shard.Txn{}) {
		buf = wire.PutU32(wire.PutU16(buf, c.Txn.Home), c.Txn.Bundle)
	}
	buf = append(buf, byte(len(c.Items)))
	for i := range c.Items {
		buf = putItem(buf, &c.Items[i])
	}
	return wire.PutKey(buf, &c.Key)
}

func putItem(buf []byte, it *inventory.Item) []byte {
	buf = wire.PutU32s(wire.PutU32(buf, it.Event), it.Seats)
	buf = append(buf, wire.Bit(it.Versions != nil, itemVersions)|wire.Bit(it.IfSince, itemSince)|wire.Bit(it.Best != nil, itemBest)|
		wire.Bit(it.Channel != [16]byte{}, itemChannel)|byte(it.IfGone)<<itemFan|byte(it.Orphans)<<itemOrphans)
	for _, v := range it.Versions {
		buf = wire.PutU64(buf, v)
	}
	if it.IfSince {
		buf = wire.PutU64(buf, it.Since)
	}
	if it.Best != nil {
		buf = putBest(buf, it.Best)
	}
	if it.Channel != [16]byte{} {
		buf = append(buf, it.Channel[:]...)
	}
	return buf
}

func putBest(buf []byte, b *seating.Best) []byte {
	buf = wire.PutU32(wire.PutU16(wire.PutU16(wire.PutU16(buf, b.Quantity), b.Category), b.Section), b.NearSeat)
	buf = append(buf, wire.Bit(b.NearPoint, bestPoint)|wire.Bit(b.Apart, bestApart)|wire.Bit(b.AcrossAisle, bestAcross))
	buf = wire.PutU32(wire.PutU32(buf, uint32(b.X)), uint32(b.Y))
	return wire.PutU16(wire.PutU16(buf, b.Accessible), b.Companion)
}

// claim decodes a claim into the reader's scratch memory: the result is valid until the next command.
func (r *Reader) claim() *shard.Claim {
	bits := r.U8()
	if bits&^claimBits != 0 {
		r.Fail("the claim has unknown flags: %02x", bits)
	}
	c := &r.claimBuffer
	*c = shard.Claim{
		Items: c.Items[:0], Any: bits&claimAny != 0, Same: bits&claimSame != 0, Lease: bits&claimLease != 0,
		Admitted: bits&claimAdmitted != 0, TTL: int64(r.U32()), Holder: r.Holder(),
	}
	if bits&claimTxn != 0 {
		c.Txn = shard.Txn{Home: r.U16(), Bundle: r.U32()}
		if r.Err == nil && c.Txn == (shard.Txn{}) {
			r.Fail("the bundle's id is all zeros")
		}
	}
	n := r.U8()
	if n > shard.MaxItems {
		r.Fail("the claim has %d items, which is too many", n)
	}
	for i := uint8(0); i < n && r.Err == nil; i++ {
		c.Items = append(c.Items, r.item())
	}
	c.Key = r.Key()
	return c
}

func (r *Reader) item() inventory.Item {
	it := inventory.Item{Event: r.U32()}
	// Each item needs a copy, because the reader's scratch memory holds only one list of seats.
	it.Seats = append([]uint32(nil), r.U32s()...)
	bits := r.U8()
	it.IfGone, it.Orphans = inventory.IfGone(bits>>itemFan&3), seating.Orphans(bits>>itemOrphans&3)
	if bits&itemVersions != 0 {
		it.Versions = make([]uint64, len(it.Seats))
		for i := range it.Versions {
			it.Versions[i] = r.U64()
		}
	}
	if it.IfSince = bits&itemSince != 0; it.IfSince {
		it.Since = r.U64()
	}
	if bits&itemBest != 0 {
		it.Best = r.best()
	}
	if bits&itemChannel != 0 {
		if it.Channel = r.Hash(); r.Err == nil && it.Channel == [16]byte{} {
			r.Fail("the channel's hash is all zeros")
		}
	}
	return it
}

func (r *Reader) best() *seating.Best {
	b := &seating.Best{Quantity: r.U16(), Category: r.U16(), Section: r.U16(), NearSeat: r.U32()}
	bits := r.U8()
	if bits&^bestBits != 0 {
		r.Fail("the search for seats has unknown flags: %02x", bits)
	}
	b.NearPoint, b.Apart, b.AcrossAisle = bits&bestPoint != 0, bits&bestApart != 0, bits&bestAcross != 0
	b.X, b.Y = int32(r.U32()), int32(r.U32())
	b.Accessible, b.Companion = r.U16(), r.U16()
	return b
}

// ClaimedItems returns the number of items in a claim.
func (c *Command) ClaimedItems() int {
	if c.Op == OpClaim {
		return len(c.Claim.Items)
	}
	return 1
}

// ClaimedEvent returns the event of a claim's item i.
func (c *Command) ClaimedEvent(i int) uint32 {
	if c.Op == OpClaim {
		return c.Claim.Items[i].Event
	}
	return c.Hold.Event
}

// NeededSeats returns the seats without which a claim's item i is rejected. There are none if the claim can do with other seats, or
// without the item.
func (c *Command) NeededSeats(i int) []uint32 {
	seats := c.Hold.Seats
	if c.Op == OpClaim {
		if c.Claim.Any || c.Claim.Items[i].IfGone != inventory.GoneRefuse {
			return nil
		}
		seats = c.Claim.Items[i].Seats
	}
	for len(seats) > 0 && seats[len(seats)-1] >= seating.MaxSeats { // places in areas come last
		seats = seats[:len(seats)-1]
	}
	return seats
}

// ClaimedBefore reports whether an item before i is of this event.
func (c *Command) ClaimedBefore(i int, event uint32) bool {
	for i--; i >= 0; i-- {
		if c.ClaimedEvent(i) == event {
			return true
		}
	}
	return false
}
