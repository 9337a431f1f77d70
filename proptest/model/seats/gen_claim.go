package seats

import (
	"bytes"
	"fmt"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

func (g *gen) Places(e *ModelEvent, limit int) []uint32 {
	seats := g.seats(e, limit)
	if e.areas() == 0 || g.Roll(3) > 0 {
		return seats
	}
	if g.Roll(3) == 0 {
		seats = nil
	}
	return append(seats, g.placesInAreas(e)...)
}

func (g *gen) placesInAreas(e *ModelEvent) (codes []uint32) {
	for i := range e.areas() {
		lastChance := len(codes) == 0 && i == e.areas()-1
		if lastChance || g.Roll(2) == 0 {
			codes = append(codes, inventory.AreaCode(uint32(i), uint32(1+g.Roll(3))))
		}
	}
	return codes
}

// Admitted is mostly true, so that events with a waiting room accept the claim.
func (g *gen) Admitted() bool { return g.Roll(8) > 0 }

// Holder returns one of five holders, so that limits per holder are reached.
func (g *gen) Holder() []byte { return fmt.Append(nil, "holder", g.Roll(5)) }

func (g *gen) claim() Op {
	c := &shard.Claim{TTL: g.TTL(), Holder: g.Holder(), Admitted: g.Admitted(), Lease: property.OneIn(g.Dice, 5), Buyer: g.buyer()}
	no, e := g.event()
	c.Items = []inventory.Item{g.item(no, e)}
	if g.Roll(2) == 0 {
		g.moreItems(c)
	}

	switch g.Roll(8) {
	case 0:
		if !g.bundlesByCaller {
			c.Txn = g.txn()
		}
	case 1, 2:
		c.Any = true
		c.Key = g.key()
	case 3:
		g.sameOnAll(c)
	default:
		c.Key = g.key()
	}
	return c
}

func (g *gen) moreItems(c *shard.Claim) {
	for no, e := range g.m.Events {
		if uint32(no) != c.Items[0].Event && g.Roll(3) > 0 {
			c.Items = append(c.Items, g.item(uint32(no), e))
		}
	}
}

// sameOnAll asks for the same seats at all events, mostly at two with the same plan.
func (g *gen) sameOnAll(c *shard.Claim) {
	c.Same = true
	c.Key = g.key()
	if g.Roll(4) > 0 {
		c.Items = []inventory.Item{{Event: 0}, {Event: uint32(min(1, len(g.m.Events)-1))}}
	}
	if property.OneIn(g.Dice, 2) {
		g.asSpan(c)
	}
	for i := range c.Items {
		it := &c.Items[i]
		e := g.m.Events[it.Event]
		*it = inventory.Item{Event: it.Event, Best: g.best(e), Orphans: it.Orphans, Channel: it.Channel}
		if e.areas() > 0 && property.OneIn(g.Dice, 4) {
			it.Seats = g.placesInAreas(e)
		}
	}
}

// asSpan turns the claim's last event into an adjacent event of a span, and may add another that has any plan or is unknown. The
// search prefers seats that are taken in adjacent events.
func (g *gen) asSpan(c *shard.Claim) {
	if last := len(c.Items) - 1; last > 0 {
		c.Adjacent = []uint32{c.Items[last].Event}
		c.Items = c.Items[:last]
	}
	if c.Adjacent == nil || property.OneIn(g.Dice, 2) {
		c.Adjacent = append(c.Adjacent, uint32(g.Roll(len(g.m.Events)+1)))
	}
}

func (g *gen) item(no uint32, e *ModelEvent) inventory.Item {
	it := inventory.Item{Event: no, Channel: g.channel(e)}
	if property.OneIn(g.Dice, 5) {
		it.Orphans = property.Pick(g.Dice, seating.OrphansAvoid, seating.OrphansForbid)
	}
	switch g.Roll(6) {
	case 0, 1:
		it.Best = g.best(e)
		if e.areas() > 0 && property.OneIn(g.Dice, 4) {
			it.Seats = g.placesInAreas(e)
		}
		return it
	case 2, 3:
		it.IfGone = property.Pick(g.Dice, inventory.GoneReplace, inventory.GoneReplace, inventory.GoneSuggest)
	}
	it.Seats = g.Places(e, 4)
	if property.OneIn(g.Dice, 4) {
		g.asRead(e, &it)
	}
	return it
}

// asRead makes the item conditional on its seats being unchanged since a version, mostly the present one.
func (g *gen) asRead(e *ModelEvent, it *inventory.Item) {
	if g.Roll(2) == 0 {
		it.IfSince = true
		it.Since = uint64(max(0, len(e.History)-g.Roll(4)))
		return
	}
	for _, code := range it.Seats {
		version := uint64(0)
		if no, _, area := inventory.SplitCode(code); area {
			version = e.changedAt(inventory.AreaCode(no, 0))
		} else {
			version = e.Seats[code].Changed
		}
		if property.OneIn(g.Dice, 12) {
			version += uint64(g.Roll(2))*2 - 1 // one too high or one too low
		}
		it.Versions = append(it.Versions, version)
	}
}

// best returns a random search. Category, Section and NearSeat count from 1, with 0 for any.
func (g *gen) best(e *ModelEvent) *seating.Best {
	q := &seating.Best{Quantity: uint16(1 + g.Roll(4)), Apart: g.Roll(2) == 0, AcrossAisle: g.Roll(2) == 0}
	switch g.Roll(8) {
	case 0:
		q.Quantity = uint16(1 + g.Roll(20))
	case 1:
		q.Accessible = uint16(g.Roll(int(q.Quantity) + 1))
		q.Companion = uint16(g.Roll(int(q.Quantity-q.Accessible) + 1))
	case 2, 3:
		q.Category, q.Section = uint16(g.Roll(3)), uint16(g.Roll(3))
	case 4:
		q.NearSeat = 1 + uint32(g.Roll(len(e.Seats)))
	case 5:
		q.NearPoint = true
		q.X = int32(g.Roll(14))
		q.Y = int32(g.Roll(5))
	}
	return q
}

func (g *gen) channel(e *ModelEvent) [16]byte {
	switch g.Roll(6) {
	case 0, 1:
		if len(e.Channels) > 0 {
			return e.Channels[g.Roll(len(e.Channels))].Hash
		}
	case 2:
		if property.OneIn(g.Dice, 4) {
			return [16]byte{0xee}
		}
	}
	return [16]byte{}
}

func (g *gen) allot() Op {
	no, e := g.event()
	name := byte('a' + g.Roll(3))
	hash := [16]byte{name}
	if property.OneIn(g.Dice, 4) {
		hash = [16]byte{byte('a' + g.Roll(5))}
	}
	return &shard.Allot{Event: no, Seats: g.seats(e, 2), Name: []byte{name}, Hash: hash, Reason: []byte("why")[:g.Roll(4)], Key: g.key()}
}

func (g *gen) txn() shard.Txn {
	if b := g.someBundle(); b != nil && g.Roll(3) > 0 {
		if b.Home == 0 {
			return shard.Txn{Bundle: b.Number}
		}
		return shard.Txn{Home: b.Home, Bundle: b.At}
	}
	return shard.Txn{Home: uint16(g.Roll(4)), Bundle: uint32(1 + g.Roll(6))}
}

// someBundle mostly returns an unfinished bundle; nil if there is none at all.
func (g *gen) someBundle() *ModelBundle {
	if len(g.m.Bundles) == 0 {
		return nil
	}
	var busy []*ModelBundle
	for i := len(g.m.Bundles) - 1; i >= 0 && len(busy) < 4; i-- {
		if g.m.Bundles[i].busy() {
			busy = append(busy, g.m.Bundles[i])
		}
	}
	if len(busy) > 0 && g.Roll(4) > 0 {
		return property.Pick(g.Dice, busy...)
	}
	return g.m.Bundles[max(0, len(g.m.Bundles)-1-g.Roll(6))]
}

func (g *gen) foreignBundle() shard.Txn {
	var list []shard.Txn
	for i := len(g.m.Bundles) - 1; i >= 0 && len(list) < 4; i-- {
		b := g.m.Bundles[i]
		if b.Home == 0 {
			continue
		}
		if b.State != shard.BundleEnded || property.OneIn(g.Dice, 8) {
			list = append(list, shard.Txn{Home: b.Home, Bundle: b.At})
		}
	}
	if len(list) == 0 || property.OneIn(g.Dice, 8) {
		return g.txn()
	}
	return property.Pick(g.Dice, list...)
}

func (g *gen) begin() Op {
	no, _ := g.event()
	return &shard.Begin{Event: no, Groups: []uint16{2, 5}[g.Roll(2):], Wait: int64(1 + g.Roll(3_000)), Key: g.key()}
}

// decide mostly returns a correct commit, with a made-up part for each other group.
func (g *gen) decide() Op {
	c := &shard.Decide{Bundle: uint32(g.Roll(len(g.m.Bundles) + 2)), Commit: g.Roll(3) > 0, Late: g.Roll(2) == 0, TTL: g.TTL()}
	b := g.someBundle()
	if b == nil {
		return c
	}
	c.Bundle = b.Number
	for _, p := range b.partsHere() {
		c.Parts = append(c.Parts, shard.Part{Event: p.Event, Hold: p.Part.Hold})
	}
	for _, group := range b.Pending {
		c.Parts = append(c.Parts, shard.Part{Group: group, Event: uint32(g.Roll(2)), Hold: uint32(1 + g.Roll(9))})
	}
	if n := len(c.Parts); n > 0 && property.OneIn(g.Dice, 6) {
		c.Parts[g.Roll(n)].Hold++
	}
	return c
}

func (g *gen) resolve() Op {
	c := &shard.Resolve{
		Txn: g.foreignBundle(), State: shard.BundleState(g.Roll(6)), Expired: g.Roll(2) == 0,
		Currency: [3]byte{'E', 'U', 'R'}, Payment: fmt.Append(nil, "pay_", g.Roll(9)),
	}
	if b := g.m.joined(c.Txn); b != nil {
		for _, p := range b.partsHere() {
			c.Parts = append(c.Parts, shard.Part{Group: 1, Event: p.Event, Hold: p.Part.Hold, Amount: int64(g.Roll(3)) * 700})
		}
	}
	if property.OneIn(g.Dice, 20) {
		c.Payment = bytes.Repeat([]byte("x"), inventory.MaxPaymentLen+1)
	}
	return c
}

func (g *gen) ack() Op {
	c := &shard.Ack{Bundle: uint32(g.Roll(len(g.m.Bundles) + 2)), Group: uint16(g.Roll(6)), State: shard.BundleState(1 + g.Roll(5))}
	if b := g.someBundle(); b != nil {
		c.Bundle = b.Number
		if len(b.Pending) > 0 && g.Roll(4) > 0 {
			c.Group = property.Pick(g.Dice, b.Pending...)
		}
		if g.Roll(4) > 0 {
			c.State = b.State
		}
	}
	return c
}
