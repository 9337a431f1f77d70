package shard

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
)

// keyOfGuest returns key number n of a guest.
func keyOfGuest(guest, n uint64, m network.Mark) inventory.Key {
	k := keyOfBuyer(guest, n)
	k.SetGuest(2*guest, m)
	return k
}

func TestGuestsCannotFillTheIdempotencyTable(t *testing.T) {
	const size = 1 << 14
	w := worldWith(t, 3, CreateEvent{MaxKeys: size})
	w.s.Apply(w.now, &Upgrade{Version: network.Since}, new(Result))
	w.ok(w.hold(0))
	guest := uint64(0)
	// fill uses keys of new guests with a mark until none is accepted.
	fill := func(m network.Mark) (n int, err error) {
		for out := new(Result); ; n++ {
			guest++
			w.s.Apply(w.now, &Extend{Hold: 1, TTL: inventory.MaxTTL, Key: keyOfGuest(guest, 0, m)}, out)
			if out.Err != nil {
				return n, out.Err
			}
		}
	}
	const share = size / 20
	for i, want := range []int{share / 2, share - share/2} {
		if n, err := fill(network.NewMark(1, i == 1)); n != want || err != network.ErrKeys {
			t.Fatalf("the guests of one network got %d keys, want %d: %v", n, want, err)
		}
		w.s = restored(t, snapshotOf(t, w.s))
	}

	networks := network.ID(1)
	for err := error(nil); err != inventory.ErrIdempotencyFull; {
		networks++
		_, err = fill(network.NewMark(networks, true))
	}
	if networks < 100 {
		t.Errorf("%d networks have used up the keys of all guests", networks)
	}

	// A shop's buyer can still claim, and any guest can pay.
	var out Result
	w.s.Apply(w.now, &Hold{Seats: []uint32{1}, TTL: 1000, Holder: []byte("a"), Buyer: true, Key: keyOfBuyer(1, 1)}, &out)
	w.s.Apply(w.now, &Book{Hold: w.ok(out).Number, Key: keyOfGuest(guest+1, 0, network.NewMark(1, false))}, &out)
	w.ok(out)
	w.ok(w.payFor(Pay{Hold: w.ok(w.hold(2)).Number, Key: keyOfGuest(guest+2, 0, network.NewMark(1, false))}))
	w.check()
}

func TestRepeatedReleaseOfAGuestLeavesNoRecord(t *testing.T) {
	w := worldWith(t, 1, CreateEvent{})
	w.ok(w.release(w.ok(w.hold(0)).Number, 0))
	before := w.s.Digest()
	var out Result
	w.s.Apply(w.now, &Release{Hold: 1, Key: keyOfGuest(1, 1, network.NewMark(1, false))}, &out)
	w.ok(out)
	if w.s.Digest() != before {
		t.Error("the release has changed the state")
	}
}

func TestNetworksShareOfPlaces(t *testing.T) {
	w := worldWith(t, 2000, CreateEvent{})
	next := uint32(0)
	claim := func(holder any, seats int, m network.Mark) (out Result) {
		c := &Hold{TTL: 10_000, Holder: fmt.Append(nil, holder), Buyer: true, Mark: m}
		for range seats {
			c.Seats = append(c.Seats, next)
			next++
		}
		var asked Result
		refused := w.s.RefuseHold(w.now, c, &asked)
		w.s.Apply(w.now, c, &out)
		if refused != (out.Err != nil) {
			t.Errorf("RefuseHold says %v, and Apply %v", asked.Err, out.Err)
		}
		return out
	}
	anonymous, confirmed := network.NewMark(1, false), network.NewMark(1, true)

	first := w.ok(claim("a", 30, anonymous)).Number
	w.ok(claim("b", 20, anonymous))
	w.wantError(network.ErrPlaces, claim("c", 1, anonymous))
	w.ok(claim("d", 50, confirmed))
	w.s = restored(t, snapshotOf(t, w.s))
	w.wantError(network.ErrPlaces, claim("e", 1, confirmed))

	w.ok(claim("the largest party", 100, network.NewMark(2, false)))
	for i := range 3 {
		w.ok(claim(i, 100, network.NewMark(0, false))) // an unknown network
	}

	w.ok(w.book(first, 0))
	w.ok(claim("e", 30, confirmed))
	w.wait(10_000)
	w.ok(claim("f", 25, anonymous))
	w.ok(claim("g", 25, anonymous))
	w.check()
}
