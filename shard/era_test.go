package shard

import (
	"bytes"
	"errors"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

// The base of an era depends on the restore's time, in slots of 20 minutes from 2026 on; see package
// inventory.
const (
	eraSlot  = 20 * 60 * 1000
	eraSlot0 = 1_767_225_600_000
)

// restoredAt begins a new era at a time this many slots after the first.
func (w *world) restoredAt(seed byte, slots int64) {
	w.Helper()
	if err := w.s.BeginEra([32]byte{seed}, eraSlot0+slots*eraSlot); err != nil {
		w.Fatal(err)
	}
}

// Holds from before a restore stay valid. New ones get tokens above all that can have been given in the old
// era.
func TestEraBeginsWithARestore(t *testing.T) {
	w := worldWith(t, 20, CreateEvent{TokenBase: 7})
	a, b := w.ok(w.hold(0)), w.ok(w.hold(1))
	epoch := w.event().Epoch()
	w.restoredAt(1, 0)
	if w.event().Epoch() == epoch {
		t.Error("the epoch is the old one")
	}
	if d := w.s.TakeDirty(nil); len(d) != 1 {
		t.Errorf("changed are %v", d)
	}
	if got := w.ok(w.extend(a.Number, a.Token, 20_000)).Token; got != a.Token {
		t.Errorf("extended, its token is %d, was %d", got, a.Token)
	}
	c := w.ok(w.hold(2))
	if least := uint64(7 + 1<<32 - 1); c.Token <= least {
		t.Errorf("a new token is %d, the old cluster may have given %d", c.Token, least)
	}
	w.wantError(inventory.ErrStaleFencingToken, w.extend(c.Number, 7+uint64(c.Number), 20_000)) // the token that the old cluster gave its hold with this number
	w.restoredAt(2, 100)
	d := w.ok(w.hold(3))
	if d.Token != 100<<32+uint64(d.Number) {
		t.Errorf("token %d of hold %d", d.Token, d.Number)
	}
	for _, h := range []Result{a, b, c, d} {
		if got := w.ok(w.book(h.Number, h.Token)).Token; got != h.Token {
			t.Errorf("booked with token %d, told %d", h.Token, got)
		}
	}
	want := []inventory.Era{{Base: 7}, {Hold: 3, Booking: 1, Base: 7 + 1<<32}, {Hold: 4, Booking: 1, Base: 100 << 32}}
	for i, got := range w.event().Eras() {
		got.Salt = [16]byte{}
		got.At = 0
		if len(w.event().Eras()) != 3 || got != want[i] {
			t.Errorf("era %d is %+v, want %+v", i, got, want[i])
		}
	}
}

// Restoring the same backup a second time gives other tokens, epochs and salts.
func TestRestoringTwiceIsNotTheSame(t *testing.T) {
	w := newWorld(t, 3)
	w.ok(w.hold(0))
	b := snapshotOf(t, w.s)
	first := &world{t, restored(t, b), w.now}
	second := &world{t, restored(t, b), w.now}
	first.restoredAt(1, 5)
	second.restoredAt(2, 6)
	if x, y := first.ok(first.hold(1)).Token, second.ok(second.hold(1)).Token; x+1<<32 > y {
		t.Errorf("tokens %d, then %d", x, y)
	}
	x := first.event()
	y := second.event()
	if x.Epoch() == y.Epoch() || x.Salt() == y.Salt() || x.Salt() == [16]byte{} || first.s.Digest() == second.s.Digest() {
		t.Error("epoch or salt is the same")
	}
}

// An era without holds or bookings is not stored, even after many restores.
func TestEmptyErasAreForgotten(t *testing.T) {
	w := newWorld(t, 3)
	for range 10 {
		w.restoredAt(1, 0)
	}
	w.ok(w.hold(0))
	w.restoredAt(1, 0)
	if n := len(w.event().Eras()); n != 3 {
		t.Errorf("%d eras", n)
	}
}

// If one event has no era left, BeginEra fails and changes no event.
func TestErasRunOut(t *testing.T) {
	w := newWorld(t, 3)
	w.restoredAt(1, 1<<21-1) // the last slot
	var out Result
	w.s.Apply(w.now, &CreateEvent{ID: "x", Chart: [32]byte{1}}, &out)
	w.ok(out)
	w.unchanged(func() {
		if err := w.s.BeginEra([32]byte{}, 0); !errors.Is(err, inventory.ErrNoEras) {
			t.Errorf("no tokens left: %v", err)
		}
		if err := w.s.BeginEra([32]byte{}, 1<<62); !errors.Is(err, inventory.ErrNoEras) {
			t.Errorf("a clock gone wild: %v", err)
		}
	})
	if tok := w.ok(w.hold(0)).Token; tok > inventory.MaxToken {
		t.Errorf("token %d", tok)
	}
}

// A frozen state does not change when a new era begins.
func TestFrozenKnowsNothingOfTheNextEra(t *testing.T) {
	w := newWorld(t, 5)
	w.ok(w.hold(0))
	z := w.s.Freeze()
	want := snapshotOf(t, w.s)
	w.restoredAt(1, 0)
	w.ok(w.hold(1))
	w.restoredAt(2, 0)
	if !bytes.Equal(frozenBytes(t, z), want) {
		t.Error("it has changed")
	}
	if b := snapshotOf(t, w.s); !bytes.Equal(snapshotOf(t, restored(t, b)), b) {
		t.Error("restored, it writes other bytes")
	}
}
