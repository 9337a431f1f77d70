package shard

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

// traffic makes random commands of many kinds from a seed, most of them sensible. It fills states for the
// tests of snapshots.
type traffic struct {
	*rand.Rand
	s     *State
	seats uint32
	out   Result
}

func newTraffic(s *State, seed uint64) *traffic {
	return &traffic{Rand: rand.New(rand.NewPCG(seed, 77)), s: s, seats: s.Event(0).Seats()}
}

// run applies n commands.
func (t *traffic) run(n int) {
	for range n {
		t.step()
	}
}

func (t *traffic) step() {
	now := t.s.Advance(t.s.Now() + t.Int64N(400))
	ev := t.Uint32N(uint32(t.s.Events()))
	e := t.s.Event(ev)
	t.out.Reset(now)
	switch t.IntN(16) {
	case 0:
		t.s.Apply(now, &Extend{Event: ev, Hold: t.recent(e), TTL: inventory.MinTTL + t.Int64N(9_000), Key: t.key()}, &t.out)
	case 1, 2:
		t.s.Apply(now, &Release{Event: ev, Hold: t.recent(e), Key: t.key()}, &t.out)
	case 3, 4:
		t.s.Apply(now, &Book{Event: ev, Hold: t.recent(e), Amount: t.Int64N(99), Payment: fmt.Append(nil, "pay", t.IntN(1000)), Key: t.key()}, &t.out)
	case 5, 6:
		t.s.Apply(now, &Cancel{Event: ev, Booking: 1 + t.Uint32N(e.Bookings()+1), Key: t.key()}, &t.out)
	case 7:
		t.s.Apply(now, &Block{Event: ev, Seats: t.some(), Unblock: t.IntN(3) > 0, Reason: []byte("why")[:t.IntN(4)], Key: t.key()}, &t.out)
	case 8:
		t.s.Apply(now, &Expire{Limit: t.Uint32N(20)}, &t.out)
	case 9:
		if t.IntN(40) == 0 {
			t.s.Advance(now + inventory.Retention/2)
		}
	default:
		t.s.Apply(now, &Hold{Event: ev, Seats: t.some(), TTL: inventory.MinTTL + t.Int64N(9_000), Holder: fmt.Append(nil, "holder", t.IntN(50)), Key: t.key()}, &t.out)
	}
}

// recent returns the number of one of the last holds.
func (t *traffic) recent(e *inventory.Event) uint32 {
	return e.LastHold() - min(e.LastHold(), t.Uint32N(12))
}

func (t *traffic) key() inventory.Key {
	if t.IntN(2) == 0 {
		return inventory.Key{}
	}
	return inventory.Key{Hash: [16]byte{1, byte(t.IntN(256)), byte(t.IntN(8))}}
}

// some returns one to seven different seats, ascending.
func (t *traffic) some() []uint32 {
	seats := make([]uint32, 1+t.IntN(7))
	for i := range seats {
		seats[i] = t.Uint32N(t.seats)
	}
	slices.Sort(seats)
	return slices.Compact(seats)
}
