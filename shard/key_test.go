package shard

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

// keyed has every command that takes a key, with the preparation that it needs to succeed.
var keyed = map[string]struct {
	ready func(w *world)
	run   func(w *world, k inventory.Key, out *Result)
}{
	"hold": {func(*world) {}, func(w *world, k inventory.Key, out *Result) {
		w.s.Apply(w.now, &Hold{Seats: []uint32{3}, TTL: inventory.MaxTTL, Holder: []byte("a"), Key: k}, out)
	}},
	"extend": {func(w *world) { w.ok(w.holdFor(inventory.MaxTTL, 0)) }, func(w *world, k inventory.Key, out *Result) {
		w.s.Apply(w.now, &Extend{Hold: 1, TTL: inventory.MaxTTL, Key: k}, out)
	}},
	"release": {func(w *world) { w.ok(w.holdFor(inventory.MaxTTL, 0)) }, func(w *world, k inventory.Key, out *Result) {
		w.s.Apply(w.now, &Release{Hold: 1, Key: k}, out)
	}},
	"book": {func(w *world) { w.ok(w.holdFor(inventory.MaxTTL, 0)) }, func(w *world, k inventory.Key, out *Result) {
		w.s.Apply(w.now, &Book{Hold: 1, Key: k}, out)
	}},
	"cancel": {func(w *world) { w.ok(w.book(w.ok(w.holdFor(inventory.MaxTTL, 0)).Number, 0)) }, func(w *world, k inventory.Key, out *Result) {
		w.s.Apply(w.now, &Cancel{Booking: 1, Key: k}, out)
	}},
	"block": {func(*world) {}, func(w *world, k inventory.Key, out *Result) {
		w.s.Apply(w.now, &Block{Seats: []uint32{2, 3}, Key: k}, out)
	}},
}

func TestReplay(t *testing.T) {
	for name, op := range keyed {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 4)
			op.ready(w)
			var first, again, other Result
			op.run(w, key(1, 1), &first)
			w.ok(first)
			w.wait(inventory.MinTTL)
			w.ok(w.hold(1)) // other commands follow
			w.unchanged(func() {
				op.run(w, key(1, 1), &again)
				want := first
				want.Replayed = true // Now is that of the first result
				if !sameResult(again, want) {
					t.Errorf("first %+v\nagain %+v", first, again)
				}
				op.run(w, key(1, 2), &other)
				w.wantError(inventory.ErrIdempotencyMismatch, other)
				if other.Version != w.event().Version() || other.Replayed {
					t.Errorf("the mismatch is %+v", other)
				}
			})
			if w.event().Keys() != 1 {
				t.Errorf("%d keys are kept", w.event().Keys())
			}
		})
	}
}

func TestReplayFromRefuseHold(t *testing.T) {
	w := newWorld(t, 4)
	var first, asked Result
	c := &Hold{Seats: []uint32{3}, TTL: inventory.MaxTTL, Holder: []byte("a"), Key: key(1, 1)}
	if w.s.RefuseHold(w.now, c, &asked) {
		t.Fatalf("a claim that can be granted is settled: %+v", asked)
	}
	w.s.Apply(w.now, c, &first)
	if !w.s.RefuseHold(w.now, c, &asked) || asked.Err != nil || !asked.Replayed || asked.Number != first.Number {
		t.Fatalf("answer is %+v", asked)
	}
}

// A result is kept for exactly Retention. After that the key counts as new.
func TestAnswersAreKeptForRetention(t *testing.T) {
	for _, swept := range []bool{false, true} {
		t.Run(fmt.Sprintf("swept=%v", swept), func(t *testing.T) {
			w := newWorld(t, 4)
			hold := func(print byte) (out Result) {
				w.s.Apply(w.now, &Hold{Seats: []uint32{0}, TTL: inventory.MinTTL, Holder: []byte("a"), Key: key(1, print)}, &out)
				return out
			}
			w.ok(hold(1))
			w.wait(inventory.Retention - 1)
			if out := w.ok(hold(1)); !out.Replayed {
				t.Fatalf("answer is %+v", out)
			}
			w.wait(1)
			if swept {
				w.expire(10)
			}
			if out := w.ok(hold(2)); out.Replayed || out.Number != 2 {
				t.Fatalf("answer is %+v", out)
			}
			w.expire(10) // drops the old result, but not the new one with the same key
			if out := w.ok(hold(2)); !out.Replayed || out.Number != 2 || w.event().Keys() != 1 {
				t.Fatalf("answer is %+v, %d keys", out, w.event().Keys())
			}
		})
	}
}

// Refusals are not remembered, because the same command may succeed later.
func TestRefusalsAreNotRemembered(t *testing.T) {
	w := newWorld(t, 4)
	h := w.ok(w.hold(0))
	var out Result
	c := &Hold{Seats: []uint32{0}, TTL: inventory.MinTTL, Holder: []byte("a"), Key: key(1, 1)}
	w.s.Apply(w.now, c, &out)
	w.wantError(inventory.ErrSeatsUnavailable, out)
	w.ok(w.release(h.Number, 0))
	w.s.Apply(w.now, c, &out)
	w.ok(out)
}

// If the idempotency table is full, new keys are refused. Known keys and commands without a key still work.
func TestFullTable(t *testing.T) {
	for name, op := range keyed {
		t.Run(name, func(t *testing.T) {
			w := worldWith(t, 4, CreateEvent{MaxKeys: 2})
			op.ready(w)
			var out Result
			op.run(w, key(1, 1), &out)
			w.ok(out)
			w.s.Apply(w.now, &Hold{Seats: []uint32{1}, TTL: inventory.MinTTL, Holder: []byte("a"), Key: key(2, 1)}, &out)
			w.ok(out)
			w.unchanged(func() {
				free := &Hold{Seats: []uint32{1}, TTL: inventory.MinTTL, Holder: []byte("a"), Key: key(3, 1)}
				now := w.now + inventory.MinTTL // by then the seat is free again
				var asked Result
				w.s.Apply(now, free, &out)
				if out.Err != inventory.ErrIdempotencyFull {
					t.Errorf("hold: %v", out.Err)
				}
				if !w.s.RefuseHold(now, free, &asked) || !sameResult(asked, out) {
					t.Errorf("RefuseHold: %+v", asked)
				}
				op.run(w, key(1, 1), &out)
				if !out.Replayed || out.Err != nil {
					t.Errorf("a known key is told %+v", out)
				}
			})
			if name != "hold" { // its seat is held, which is checked first
				op.run(w, key(9, 1), &out)
				w.wantError(inventory.ErrIdempotencyFull, out)
			}
			w.wait(inventory.Retention)
			w.ok(w.block("", 1))
			w.expire(3) // at least two answers and the hold
			w.s.Apply(w.now, &Block{Seats: []uint32{1}, Unblock: true, Key: key(3, 1)}, &out)
			w.ok(out)
		})
	}
}

// The remembered results fill several pages, and are dropped from the oldest on.
func TestKeyPages(t *testing.T) {
	w := newWorld(t, 2)
	const n = 3*keysInPage + 7
	for i := range n {
		var out Result
		w.s.Apply(w.now, &Block{Seats: []uint32{0}, Unblock: true, Key: inventory.Key{Hash: [16]byte{byte(i), 1}}}, &out)
		w.ok(out)
		w.wait(1)
	}
	w.wait(inventory.Retention - n + 100) // the first 101 are now old enough
	w.expire(70)
	if w.event().Keys() != n-70 {
		t.Fatalf("%d keys", w.event().Keys())
	}
	w.s = restored(t, snapshotOf(t, w.s))
	w.expire(1000)
	if w.event().Keys() != n-101 {
		t.Fatalf("%d keys, want %d", w.event().Keys(), n-101)
	}
	w.wait(inventory.Retention)
	w.expire(1000)
	if w.event().Keys() != 0 {
		t.Fatalf("%d keys", w.event().Keys())
	}
	w.s = restored(t, snapshotOf(t, w.s))
	var out Result
	w.s.Apply(w.now, &Block{Seats: []uint32{0}, Key: key(1, 1)}, &out)
	w.ok(out)
}
