package seats

import (
	"fmt"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// A retried command may carry a former hash of its idempotency key. It must take effect only once, even if the attempt with the
// former hash arrives last. So after a success, the idempotency table may store a link from the former hash to the command's own.

// Repeated is a command that an earlier attempt may have applied under the Former hash.
type Repeated struct {
	Op     Op // has a key
	Former [16]byte
}

func (c *Repeated) String() string { return fmt.Sprintf("%s, formerly %x", show(c.Op), c.Former) }

func (c *Repeated) apply(s *shard.State, now int64, out *shard.Result) {
	op := withKey(c.Op, *keyOf(c.Op)) // a copy, whose key may be replaced
	event, _ := eventOf(op)
	s.ApplyRetried(now, event, keyOf(op), c.Former, out, func() { Apply(s, now, op, out) })
}

// asKnown returns the command with the key under which the state machine knows it.
func (x *Run) asKnown(now int64, op Op) Op {
	c, ok := op.(*Repeated)
	if !ok {
		return op
	}
	event, _ := eventOf(c.Op)
	return withKey(c.Op, x.state.KnownKey(now, event, *keyOf(c.Op), &c.Former))
}

func (m *Model) repeated(now int64, c *Repeated) shard.Result {
	no, _ := eventOf(c.Op)
	if int(no) >= len(m.Events) {
		return m.Apply(now, c.Op)
	}
	e := m.Events[no]
	own := *keyOf(c.Op)
	former := inventory.Key{Hash: c.Former, Print: own.Print}
	if known, _ := m.knows(now, e, e.linked(now, own)); !known {
		if _, same := m.knows(now, e, former); same {
			return m.Apply(now, withKey(c.Op, former))
		}
	}

	out := m.Apply(now, c.Op)
	firstSuccess := out.Err == nil && !out.Replayed
	hasRoom := len(e.Answers) < e.maxKeys()/2
	if firstSuccess && hasRoom && e.newest(now, c.Former) == nil {
		e.Answers = append(e.Answers, ModelAnswer{Key: former, At: now, Link: e.linked(now, own).Hash})
	}
	return out
}

// knows reports whether there is a result, a payment or an open bundle with this key, and whether it belongs to the same request.
func (m *Model) knows(now int64, e *ModelEvent, k inventory.Key) (known, same bool) {
	if a := e.newest(now, k.Hash); a != nil && a.Link == [16]byte{} {
		return true, sameRequest(a.Key, k)
	}
	for _, p := range m.Checkouts {
		keepsKey := p.State == shard.CheckoutPaying || p.State == shard.CheckoutLapsed
		if keepsKey && p.Key.Hash == k.Hash {
			return true, sameRequest(p.Key, k)
		}
	}
	for _, b := range m.Bundles {
		if b.Home == 0 && b.State == shard.BundleOpen && b.Key.Hash == k.Hash {
			return true, sameRequest(b.Key, k)
		}
	}
	return false, false
}

// linked returns the key under which k's result is stored.
func (e *ModelEvent) linked(now int64, k inventory.Key) inventory.Key {
	if a := e.newest(now, k.Hash); a != nil && a.Link != [16]byte{} && sameRequest(a.Key, k) {
		k.Hash = a.Link
	}
	return k
}

func (g *gen) repeat() Op {
	g.keys++
	fresh := [16]byte{3, byte(g.keys), byte(g.keys >> 8)}
	op := g.retry()
	if g.Roll(2) == 0 {
		op = property.Pick(g.Dice, g.hold, g.claim, g.block, g.extend, g.release, g.allot, g.begin, g.cancel)()
	}
	k := keyOf(op)
	if _, ok := eventOf(op); !ok || k == nil || k.IsZero() {
		return op
	}
	if g.Roll(2) == 0 {
		return &Repeated{Op: op, Former: fresh}
	}
	return &Repeated{Op: withKey(op, inventory.Key{Hash: fresh, Print: k.Print}), Former: k.Hash}
}
