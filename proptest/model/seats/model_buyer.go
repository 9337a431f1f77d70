package seats

import (
	"math"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Offer is the test's command for shard.State.Offer, which holds seats for a holder without the holder's own claim.
type Offer struct {
	Item   inventory.Item
	Holder []byte
	TTL    int64
}

// offer holds seats for a holder. From IsolationVersion on, the hold counts against the holder's limits as a buyer.
func (m *Model) offer(now int64, c *Offer, out *shard.Result) {
	upgraded := m.Version >= shard.IsolationVersion
	m.claim(now, &shard.Claim{Items: []inventory.Item{c.Item}, Holder: c.Holder, TTL: c.TTL, Admitted: true, Buyer: upgraded}, out)
	switch out.Err {
	case nil:
		m.Events[out.Event].Find(out.Number).Offer = upgraded
	case inventory.ErrHeldLimit:
		out.Err = inventory.ErrLimitExceeded
	}
}

func (e *ModelEvent) refuseBuyer(asked *terms, seats []uint32, out *shard.Result) error {
	held := uint32(0)
	limit := max(e.defaultSeats(asked.guest), e.Create.Limits.BuyerSeats, e.Create.Rules.PerHolder)
	for _, h := range e.Holds {
		if h.Buyer && h.Holder == asked.holder && h.State == inventory.HoldHeld {
			held += people(h.Seats)
		}
	}
	if held+people(seats) <= limit {
		return nil
	}
	out.Count = held
	out.Number = limit
	return inventory.ErrHeldLimit
}

// defaultSeats returns what a buyer may hold in an event without limits. The model's charts have no tables.
func (e *ModelEvent) defaultSeats(guest bool) uint32 {
	if !guest {
		return 100
	}
	house := uint32(len(e.Seats))
	if e.Plan != nil {
		for _, area := range e.Plan.Areas {
			house += area.Capacity
		}
	}
	return min(max(house/10, 20), 100)
}

const (
	hour          = 3_600_000
	unlimitedLife = math.MaxInt64 / 2 // a life without an end, to which a time can still be added
)

// life returns for how many milliseconds the event lets a caller keep a hold.
func (e *ModelEvent) life(buyer bool) int64 {
	switch {
	case e.Create.Limits.Life > 0:
		return 1000 * int64(e.Create.Limits.Life)
	case buyer:
		return 2 * hour
	}
	return unlimitedLife
}

// capTTL caps a new hold's TTL at the event's limit. A TTL of over an hour needs a permission, and is exempt.
func (e *ModelEvent) capTTL(ttl int64) int64 {
	if ttl > hour {
		return ttl
	}
	return min(ttl, e.life(false))
}

// lifeEnd returns until when a caller can keep a hold: as long as all its events allow.
func (m *Model) lifeEnd(e *ModelEvent, h *ModelHold, buyer bool) int64 {
	life := e.life(buyer)
	if b := h.Bundle; b != nil {
		for _, p := range b.partsHere() {
			life = min(life, m.Events[p.Event].life(buyer))
		}
		elsewhere := b.Life.Others // the limit of the bundle's events in other groups, in seconds
		if buyer {
			elsewhere = b.Life.Buyer
		}
		if elsewhere > 0 {
			life = min(life, 1000*int64(elsewhere))
		}
	}
	return h.HeldAt + life
}

// extendedEnd returns a hold's end after an extension, or false with out.Err set. c.BuyerTTL is set only for a buyer.
func (m *Model) extendedEnd(now int64, e *ModelEvent, h *ModelHold, c *shard.Extend, out *shard.Result) (int64, bool) {
	buyer := c.BuyerTTL > 0
	end := now + c.TTL
	if c.TTL > hour && !buyer {
		return end, true
	}

	// A buyer cannot extend an offer at all.
	lifeEnd := m.lifeEnd(e, h, buyer)
	if buyer && h.Offer {
		lifeEnd = h.HeldAt
	}

	// The end may move earlier, except that a buyer cannot shorten a hold that already lasts beyond its life.
	if end <= h.Ends {
		if buyer && h.Ends > lifeEnd {
			return h.Ends, true
		}
		return end, true
	}

	if h.Ends >= lifeEnd {
		out.Err = inventory.ErrNotExtendable
		out.Expires = h.Ends
		out.Count = uint32((lifeEnd - h.HeldAt) / 1000)
		return 0, false
	}
	if buyer {
		end = min(end, now+c.BuyerTTL)
	}
	return max(h.Ends, min(end, lifeEnd)), true
}

// payingEnd cuts the grace period at the end of the hold's life, unless the hold already lasts beyond that.
func (m *Model) payingEnd(e *ModelEvent, h *ModelHold, c *shard.Pay) int64 {
	last := m.lifeEnd(e, h, c.Key.Buyer() != 0)
	if h.Ends > last {
		return h.Ends + c.Grace
	}
	return min(h.Ends+c.Grace, last)
}

// refuseKey returns why there is no room for this key's result, or nil.
func (e *ModelEvent) refuseKey(k *inventory.Key) error {
	// A link is not a stored result, so it does not count against the buyer's own share.
	own := 0
	buyers := 0
	size := e.maxKeys()
	for i := range e.Answers {
		if id := e.Answers[i].Key.Buyer(); id != 0 {
			buyers++
			if id == k.Buyer() && e.Answers[i].Link == [16]byte{} {
				own++
			}
		}
	}

	// A buyer's share shrinks once buyers fill half of the table, and its last quarter is reserved for other callers.
	share := max(size/1024, 3)
	if buyers >= size/2 {
		share = max(size/1024/32, 2)
	}
	switch {
	case k.IsZero():
	case own >= share:
		return inventory.ErrKeyShare
	case len(e.Answers) >= size, k.Buyer() != 0 && size-buyers <= size/4:
		return inventory.ErrIdempotencyFull
	}
	return nil
}

// charge uses up an entry of a buyer's share of the idempotency table, so that the share also limits commands that create a
// record without storing a result. The entry has no hash, so no request matches it.
func (e *ModelEvent) charge(now int64, k *inventory.Key) {
	if k.Buyer() != 0 && e.refuseKey(k) == nil {
		e.Answers = append(e.Answers, ModelAnswer{Key: inventory.Key{Print: k.Print}, At: now})
	}
}

// sameRequest compares the fingerprints of two requests. In a buyer's key, only the first 16 bytes are the fingerprint.
func sameRequest(a, b inventory.Key) bool {
	if a.Buyer() != 0 || b.Buyer() != 0 {
		clear(a.Print[16:])
		clear(b.Print[16:])
	}
	return a.Print == b.Print
}
