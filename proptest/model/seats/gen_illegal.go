package seats

import (
	"bytes"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// illegal returns a command that no correct node sends: a random one with one field spoiled.
func (g *gen) illegal() Op {
	switch g.Roll(10) {
	case 8, 9:
		return g.illegalPay() // it is refused, and so starts no feed
	case 5, 6:
		return g.illegalClaim()
	case 7:
		return g.illegalBundle()
	case 0:
		c := *g.extend().(*shard.Extend)
		if g.Roll(2) == 0 {
			c.Event += 9
		} else {
			c.TTL = g.badTTL()
		}
		return &c
	case 1:
		c := *g.book().(*shard.Book)
		switch g.Roll(3) {
		case 0:
			c.Amount = -1
		case 1:
			c.Parts = []int64{1, -1}
		default:
			c.Payment = bytes.Repeat([]byte("x"), inventory.MaxPaymentLen+1)
		}
		return &c
	case 2:
		c := *g.block().(*shard.Block)
		if g.Roll(3) == 0 {
			c.Reason = bytes.Repeat([]byte("x"), inventory.MaxReasonLen+1)
		} else {
			c.Seats = g.badSeats(c.Event, c.Seats)
		}
		return &c
	}
	return g.illegalHold()
}

func (g *gen) illegalHold() Op {
	c := *g.hold().(*shard.Hold)
	switch g.Roll(7) {
	case 0:
		c.Event = uint32(len(g.m.Events)) + uint32(g.Roll(2))<<31
	case 1:
		c.TTL = g.badTTL()
	case 2:
		c.Holder = nil
	case 3:
		c.Holder = bytes.Repeat([]byte("x"), inventory.MaxHolderLen+1)
	default:
		c.Seats = g.badSeats(c.Event, c.Seats)
	}
	return &c
}

func (g *gen) badTTL() int64 {
	return property.Pick(g.Dice, inventory.MinTTL-1, 0, -1, inventory.MaxLongTTL+1, int64(1)<<62, -1<<63)
}

func (g *gen) badSeats(event uint32, seats []uint32) []uint32 {
	seatCount := uint32(len(g.m.Events[event].Seats))
	switch g.Roll(8) {
	case 6:
		return append(append([]uint32(nil), seatsIn(seats)...), property.Pick(g.Dice, inventory.AreaCode(0, 0), inventory.AreaCode(2, 1), inventory.AreaCode(0, 1_001)))
	case 7:
		return append(append([]uint32(nil), seatsIn(seats)...), inventory.AreaCode(0, 1), inventory.AreaCode(0, 2))
	case 0:
		return nil
	case 1:
		return append([]uint32{seats[0]}, seats...)
	case 2:
		return append(append([]uint32(nil), seats...), 0)
	case 3:
		return append(append([]uint32(nil), seats...), seatCount)
	case 4:
		return append(append([]uint32(nil), seats...), ^uint32(0))
	}
	return append([]uint32{seatCount + 1}, seats...)
}

func (g *gen) illegalClaim() Op {
	c := *g.claim().(*shard.Claim)
	c.Items = append([]inventory.Item(nil), c.Items...)
	item := &c.Items[g.Roll(len(c.Items))]
	switch g.Roll(20) {
	case 0:
		c.Items = nil
	case 1:
		item.Event += 9
	case 2:
		c.Items = append(c.Items, *item)
	// Any and Same exclude each other.
	case 3:
		c.Any = true
		c.Same = true
	// This case and the next use the first value beyond an enumeration.
	case 4:
		item.Orphans = 3
	case 5:
		item.IfGone = 3
	// There must be as many versions as seats.
	case 6:
		item.Versions = []uint64{1, 2, 3, 4, 5, 6, 7, 8}
	case 7:
		item.Best = &seating.Best{Quantity: property.Pick[uint16](g.Dice, 0, 1_001, 101), Category: property.Pick[uint16](g.Dice, 0, 9), Apart: true}
		item.Seats = nil
		item.IfGone = 0
		item.Versions = nil
		item.IfSince = false
		item.Since = 0
	// A claim with a Txn needs a valid group, a nonzero number, and no key.
	case 8:
		c.Txn = shard.Txn{Home: property.Pick[uint16](g.Dice, 0, 65, 3), Bundle: uint32(g.Roll(2))}
		c.Key = property.Pick(g.Dice, inventory.Key{}, inventory.Key{Hash: [16]byte{9}})
	case 9:
		c.TTL = g.badTTL()
	// Adjacent events are allowed only with Same.
	case 10:
		c.Same = false
		c.Adjacent = []uint32{0}
	default:
		item.Best = nil
		item.Seats = g.badSeats(min(item.Event, uint32(len(g.m.Events)-1)), []uint32{0})
	}
	return &c
}

func (g *gen) illegalBundle() Op {
	switch g.Roll(6) {
	case 0:
		c := *g.begin().(*shard.Begin)
		c.Groups = property.Pick(g.Dice, []uint16{0}, []uint16{3, 3}, []uint16{4, 3}, []uint16{65})
		return &c
	case 1:
		c := *g.begin().(*shard.Begin)
		c.Wait = property.Pick[int64](g.Dice, 0, -1, inventory.MaxTTL+1)
		return &c
	case 2:
		c := *g.decide().(*shard.Decide)
		c.TTL = g.badTTL()
		return &c
	}
	c := *g.allot().(*shard.Allot)
	switch g.Roll(12) {
	case 0:
		c.Name = nil
	case 1:
		c.Hash = [16]byte{}
	case 2:
		c.Reason = bytes.Repeat([]byte("x"), inventory.MaxReasonLen+1)
	default:
		c.Seats = g.badSeats(c.Event, c.Seats)
	}
	return &c
}
