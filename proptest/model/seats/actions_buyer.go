package seats

import (
	"errors"
	"maps"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// BuyerRun is a Run in which half of the commands come from buyers. Its events have limits on holds, and an area that is
// larger than what a buyer may hold.
type BuyerRun struct{ *Run }

func NewBuyerRun(d property.Dice) (BuyerRun, error) {
	x := newRun(d)
	x.buyers = true
	x.highest = make(map[string]uint64)
	spec := drawHouse(uint64(x.Roll(1 << 12)))
	spec.Areas = []seating.PlanArea{{Capacity: 900}}
	chart, err := x.putChart(1, uint32(len(spec.Seats)), []byte("chart"))
	plan, err2 := x.putChart(101, uint32(len(spec.Seats)), spec.Encode())
	err = errors.Join(err, err2)
	for _, id := range []string{"a:2026-01-01", "b:2026-01-01", "c:2026-01-01"} {
		err = errors.Join(err, x.Do(&shard.CreateEvent{
			ID: id, Chart: chart, Plan: plan, Secret: [32]byte{id[0]}, MaxKeys: property.Pick[uint32](d, 0, 0, 8, 12, 4096),
			Rules:  inventory.Rules{PerHolder: property.Pick[uint32](d, 0, 0, 0, 90, 150)},
			Limits: inventory.HoldLimits{Life: x.life(), BuyerSeats: property.Pick[uint32](d, 0, 0, 120)},
		}))
	}
	return BuyerRun{x}, err
}

func (x BuyerRun) Actions() map[string]func() error {
	all := x.Run.Actions()
	maps.Copy(all, map[string]func() error{
		"extend again": all["extend"], "extend more": all["extend"], "pay more": all["pay"], "commit": x.commit,
		"stand": x.stand, "stand more": x.stand, "offer": x.offer, "keep": x.keep, "keep more": x.keep, "spend keys": x.spendKeys,
		"upgrade": func() error { return x.Do(&shard.Upgrade{Version: shard.IsolationVersion}) },
	})
	for _, slow := range []string{"grind", "grind bundles", "grind checkouts"} {
		delete(all, slow)
	}
	return all
}

func (g *gen) crowd() inventory.Item {
	no, _ := g.event()
	if no > 2 { // created later, perhaps without a plan
		no = 0
	}
	return inventory.Item{Event: no, Seats: []uint32{inventory.AreaCode(0, property.Pick[uint32](g.Dice, 1, 20, 50, 50, 100))}}
}

// stand makes a buyer claim many places, and then seats, which count towards the same limit.
func (x BuyerRun) stand() error {
	item := x.crowd()
	holder := x.Holder()
	if err := x.Do(&shard.Hold{Event: item.Event, Seats: item.Seats, TTL: x.TTL(), Holder: holder, Buyer: true}); err != nil {
		return err
	}
	if x.Roll(2) == 0 {
		return x.Do(&shard.Hold{Event: item.Event, Seats: x.seats(x.m.Events[item.Event], 2), TTL: x.TTL(), Holder: holder, Buyer: x.buyer()})
	}
	return x.Do(&shard.Claim{Items: []inventory.Item{x.item(item.Event, x.m.Events[item.Event])}, TTL: x.TTL(), Holder: holder, Buyer: x.buyer()})
}

// spendKeys makes one buyer use six new idempotency keys, which exceeds the buyer's share of a small idempotency table.
func (x BuyerRun) spendKeys() error {
	no, e := x.event()
	buyer := uint64(1 + x.Roll(4))
	holder := x.Holder()
	for range 3 {
		seats := x.seats(e, 1)
		key := x.newKey()
		key.SetBuyer(buyer)
		if err := x.Do(&shard.Hold{Event: no, Seats: seats, TTL: inventory.MaxTTL, Holder: holder, Buyer: true, Key: key}); err != nil {
			return err
		}
		key = x.newKey()
		hold := x.last.Number
		key.SetBuyer(buyer)
		var next Op = &shard.Claim{Items: []inventory.Item{x.item(no, e)}, TTL: x.TTL(), Holder: holder, Buyer: true, Key: key}
		if x.last.Err == nil && x.Roll(2) == 0 {
			next = &shard.Extend{Event: no, Hold: hold, TTL: inventory.MaxTTL, BuyerTTL: inventory.MaxTTL, Key: key}
		}
		if err := x.Do(next); err != nil {
			return err
		}
	}
	return nil
}

// offer holds many places for a holder, as a waiting list does.
func (x BuyerRun) offer() error {
	return x.Do(&Offer{Item: x.crowd(), Holder: x.Holder(), TTL: x.TTL()})
}

// commit makes a bundle with a made-up part in another group, and sometimes extends it as far as it can.
func (x BuyerRun) commit() error {
	item := x.crowd()
	if err := x.Do(&shard.Begin{Event: item.Event, Groups: []uint16{2}, Wait: 3_000, Key: x.key()}); err != nil || x.last.Bundle != shard.BundleOpen {
		return err
	}
	txn := shard.Txn{Bundle: x.last.Number}
	if err := x.Do(&shard.Claim{Items: []inventory.Item{item}, TTL: x.TTL(), Holder: x.Holder(), Buyer: x.buyer(), Txn: txn}); err != nil || x.last.Err != nil {
		return err
	}

	elsewhere := inventory.HoldLimits{Life: x.life()}
	hold := x.last.Number
	parts := []shard.Part{{Event: x.last.Event, Hold: hold}, {Group: 2, Hold: 1}}
	if err := x.Do(&shard.Decide{Bundle: txn.Bundle, Commit: true, TTL: x.TTL(), Parts: parts, Life: elsewhere.HoldLife()}); err != nil || x.Roll(2) == 0 {
		return err
	}
	return x.prolong(parts[0].Event, hold)
}

// keep tries to keep a random hold beyond its life.
func (x BuyerRun) keep() error {
	no, _, n := x.target()
	return x.prolong(no, n)
}

// prolong extends a hold again and again just before it expires, and then begins to pay it.
func (x BuyerRun) prolong(event, hold uint32) error {
	buyerTTL := x.buyerTTL()
	e := x.m.Events[event]
	for range 3 {
		h := e.Find(hold)
		if h == nil || h.State != inventory.HoldHeld || h.Ends > x.Time()+inventory.MaxTTL {
			break
		}
		x.WaitUntil(h.Ends - 1)
		if err := x.Do(&shard.Extend{Event: event, Hold: hold, TTL: inventory.MaxTTL, BuyerTTL: buyerTTL}); err != nil {
			return err
		}
	}
	return x.Do(x.payFor(event, e, hold))
}

// life returns a random limit on the life of holds, in seconds. 0 leaves the default.
func (g *gen) life() uint32 { return property.Pick[uint32](g.Dice, 0, 0, 2, 5, 5_000, 10_000) }

func (g *gen) buyer() bool { return g.buyers && g.Roll(2) == 0 }

// buyerTTL returns a buyer's longest extension in milliseconds, or 0 if the command is not a buyer's.
func (g *gen) buyerTTL() int64 {
	if !g.buyer() {
		return 0
	}
	return property.Pick[int64](g.Dice, inventory.MinTTL, 3_000, inventory.MaxTTL, inventory.MaxTTL)
}

func (g *gen) key() inventory.Key {
	k := g.plainKey()
	if !k.IsZero() && g.buyers && g.Roll(4) > 0 {
		k.SetBuyer(uint64(1 + g.Roll(4)))
	}
	return k
}
