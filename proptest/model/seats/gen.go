package seats

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// gen creates random commands for the present state of the model. Most of them have an effect: they concern
// a held seat, a hold that is about to end, or a known key.
type gen struct {
	property.Dice
	m               *Model
	sent            []Op // the latest commands with a key, for retries
	keys            int
	bundlesByCaller bool // the test creates the bundles over several groups itself
	buyers          bool
}

func (g *gen) event() (uint32, *ModelEvent) {
	no := g.Roll(len(g.m.Events))
	return uint32(no), g.m.Events[no]
}

func (g *gen) seats(e *ModelEvent, limit int) []uint32 {
	seats := make([]uint32, 1+g.Roll(limit))
	for i := range seats {
		seats[i] = uint32(g.Roll(len(e.Seats)))
	}
	slices.Sort(seats)
	return slices.Compact(seats)
}

func (g *gen) plainKey() inventory.Key {
	switch g.Roll(6) {
	case 0, 1:
		return g.newKey()
	case 2:
		return inventory.Key{Hash: [16]byte{2, byte(g.Roll(4))}, Print: [32]byte{byte(g.Roll(2))}}
	}
	return inventory.Key{}
}

func (g *gen) newKey() inventory.Key {
	g.keys++
	return inventory.Key{Hash: [16]byte{1, byte(g.keys), byte(g.keys >> 8)}, Print: [32]byte{1}}
}

// TTL returns a hold's duration in milliseconds, most often at an edge of the valid range.
func (g *gen) TTL() int64 {
	if g.buyers && property.OneIn(g.Dice, 8) {
		return 3 * inventory.MaxTTL
	}
	return property.Pick(g.Dice, inventory.MinTTL, inventory.MinTTL+1, inventory.MinTTL+int64(g.Roll(5_000)), inventory.MaxTTL)
}

func (g *gen) hold() Op {
	no, e := g.event()
	return &shard.Hold{
		Event: no, Seats: g.Places(e, 6), TTL: g.TTL(), Holder: g.Holder(), Lease: property.OneIn(g.Dice, 5), Admitted: g.Admitted(), Key: g.key(),
		Buyer: g.buyer(),
	}
}

func (g *gen) number(e *ModelEvent) uint32 {
	n := len(e.Holds)
	switch g.Roll(12) {
	case 0:
		return uint32(g.Roll(n + 3))
	case 1:
		return uint32(n + 1)
	case 2, 3, 4:
		return uint32(max(0, n-g.Roll(8)))
	}
	var held []uint32
	for i := n - 1; i >= 0 && len(held) < 6; i-- {
		if e.Holds[i].State == inventory.HoldHeld {
			held = append(held, e.Holds[i].Number)
		}
	}
	if len(held) == 0 {
		return uint32(n)
	}
	return property.Pick(g.Dice, held...)
}

func (g *gen) token(e *ModelEvent, hold uint32) uint64 {
	switch g.Roll(8) {
	case 0, 1:
		return 0
	case 2:
		return e.token(hold) + uint64(g.Roll(3)) - 1
	}
	return e.token(hold)
}

// target picks a random hold n of event no. Sometimes it is a bundle's first hold, which stands for the whole bundle.
func (g *gen) target() (no uint32, e *ModelEvent, n uint32) {
	if b := g.homeBundle(); b != nil {
		p := b.Parts[0]
		return p.Event, g.m.Events[p.Event], p.Part.Hold
	}
	no, e = g.event()
	return no, e, g.number(e)
}

func (g *gen) homeBundle() *ModelBundle {
	if !property.OneIn(g.Dice, 3) {
		return nil
	}
	var list []*ModelBundle
	for i := len(g.m.Bundles) - 1; i >= 0 && len(list) < 3; i-- {
		b := g.m.Bundles[i]
		if b.FirstHold() == nil {
			continue
		}
		if b.State != shard.BundleEnded || property.OneIn(g.Dice, 8) {
			list = append(list, b)
		}
	}
	if len(list) == 0 {
		return nil
	}
	return property.Pick(g.Dice, list...)
}

func (g *gen) extend() Op {
	no, e, n := g.target()
	return &shard.Extend{Event: no, Hold: n, Token: g.token(e, n), TTL: g.TTL(), Key: g.key(), BuyerTTL: g.buyerTTL()}
}

func (g *gen) release() Op {
	no, e, n := g.target()
	return &shard.Release{Event: no, Hold: n, Token: g.token(e, n), Declined: property.OneIn(g.Dice, 4), Key: g.key()}
}

func (g *gen) book() Op {
	no, e, n := g.target()
	var parts []int64
	for range g.Roll(4) {
		parts = append(parts, int64(g.Roll(3))*900)
	}
	return &shard.Book{
		Event: no, Hold: n, Parts: parts, Token: g.token(e, n), Amount: int64(g.Roll(3)) * 1250, Currency: [3]byte{'E', 'U', 'R'},
		Payment: fmt.Append(nil, "pay_", g.Roll(9))[:g.Roll(6)], Key: g.key(),
	}
}

func (g *gen) cancel() Op {
	no, e := g.event()
	n := len(e.Bookings)
	booking := uint32(max(0, n-g.Roll(6)))
	if b := g.homeBundle(); b != nil && b.Parts[0].Booking != 0 {
		no, booking = b.Parts[0].Event, b.Parts[0].Booking
	}
	if property.OneIn(g.Dice, 5) {
		booking = uint32(g.Roll(n + 2))
	}
	return &shard.Cancel{Event: no, Booking: booking, Key: g.key()}
}

func (g *gen) block() Op {
	no, e := g.event()
	return &shard.Block{
		Event: no, Seats: g.seats(e, 4), Unblock: g.Roll(2) == 0, Reason: []byte("why")[:g.Roll(4)], Key: g.key(),
	}
}

func (g *gen) expire() Op {
	return &shard.Expire{Limit: property.Pick[uint32](g.Dice, 1, 0, 2, 3, 5, 64, 1_000_000)}
}

// create repeats the creation of an event, contradicts it, or asks for something invalid.
func (g *gen) create() Op {
	_, e := g.event()
	c := e.Create

	// Checksum 99 is no stored chart, 101 is the first plan, and 104 is a plan that only some runs have.
	switch g.Roll(7) {
	case 0:
		c.Meta = []byte("other settings")
	case 1:
		c.Chart = [32]byte{99}
	case 2:
		c.ID = "nowhere:2026-01-01"
		c.Chart = [32]byte{99}
	case 3:
		c.ID = ""
	case 4:
		if len(g.m.Events) < 5 {
			c.ID = fmt.Sprintf("another:2026-01-0%d", len(g.m.Events))
		}
	case 5:
		c.Plan = property.Pick(g.Dice, [32]byte{99}, c.Chart, [32]byte{101}, [32]byte{104})
		c.ID = "nowhere:2026-01-01"
		if g.Roll(2) == 0 {
			c.Rules.Orphans = 3
		} else if len(g.m.Events) > 5 {
			c.Chart = [32]byte{99}
		}
	}
	c.Epoch = [16]byte{byte(g.Roll(250))}
	c.Secret = [32]byte{byte(g.Roll(250))}
	return &c
}

func (g *gen) retry() Op {
	if len(g.sent) == 0 {
		return g.hold()
	}
	op := g.sent[max(0, len(g.sent)-1-g.Roll(12))]
	if property.OneIn(g.Dice, 4) {
		k := *keyOf(op)
		k.Print[31] ^= 1
		return withKey(op, k)
	}
	return op
}

func (g *gen) remember(op Op) {
	if c, ok := op.(*Repeated); ok { // it may be retried under both keys
		op = c.Op
		g.sent = append(g.sent, withKey(op, inventory.Key{Hash: c.Former, Print: keyOf(op).Print}))
	}
	if k := keyOf(op); k != nil && !k.IsZero() {
		g.sent = append(g.sent, op)
	}
}
