package shard

import (
	"testing"

	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

// threeNights returns a world with a bundle of seat 1 on night 0, seat 2 on night 1 and two places on night 2.
func threeNights(t *testing.T) (*world, Result) {
	t.Helper()
	w := theatre(t, inventory.Rules{PerHolder: 20}, 3, "....")
	return w, w.ok(w.claim(items(night(0, 1), night(1, 2), night(2, inventory.AreaCode(0, 2)))))
}

// wantBundle fails the test unless bundle n is in this state.
func (w *world) wantBundle(n uint32, want BundleState) BundleInfo {
	w.Helper()
	b, ok := w.s.Bundle(n)
	if !ok || b.State != want {
		w.Fatalf("bundle %d is %+v (%v), want state %d", n, b, ok, want)
	}
	return b
}

// wantNights fails the test unless the first seats of each night, and night 2's area, are as given.
func (w *world) wantNights(want [3]string, held, booked uint32) {
	w.Helper()
	for i, seats := range want {
		w.wantSeatsOf(uint32(i), seats)
	}
	if a := w.s.Event(2).Area(0); a.Held != held || a.Booked != booked {
		w.Fatalf("the area is %+v, want %d held, %d booked", a, held, booked)
	}
}

// wantPartsUnusable fails the test unless commands for the bundle's other holds are refused with this error.
func (w *world) wantPartsUnusable(want error) {
	w.Helper()
	w.unchanged(func() {
		for ev := uint32(1); ev < 3; ev++ {
			var out Result
			w.s.Apply(w.now, &Extend{Event: ev, Hold: 1, TTL: inventory.MinTTL}, &out)
			w.wantError(want, out)
			w.s.Apply(w.now, &Release{Event: ev, Hold: 1}, &out)
			w.wantError(want, out)
			w.s.Apply(w.now, &Book{Event: ev, Hold: 1}, &out)
			w.wantError(want, out)
			if err := w.s.CheckUsable(w.now, ev, 1, 0); err != want {
				w.Errorf("usable: %v, want %v", err, want)
			}
		}
	})
}

func TestBundleIsUsedByItsFirstHold(t *testing.T) {
	w, a := threeNights(t)
	w.wantBundle(1, BundleHeld)
	w.wantPartsUnusable(inventory.ErrUnknownHold)
	if err := w.s.CheckUsable(w.now, 0, a.Number, a.Token); err != nil {
		t.Fatal(err)
	}
}

func TestBundleIsExtended(t *testing.T) {
	w, a := threeNights(t)
	w.wait(9_000)
	w.ok(w.extend(a.Number, a.Token, 20_000))
	w.reload()
	w.wait(19_999)
	w.expire(9)
	w.wantNights([3]string{"0100", "0010", "0000"}, 2, 0)
	w.wait(1)
	w.expire(9)
	w.wantNights([3]string{"0000", "0000", "0000"}, 0, 0)
	w.wantBundle(1, BundleEnded)
}

func TestBundleIsReleased(t *testing.T) {
	w, a := threeNights(t)
	w.ok(w.release(a.Number, a.Token))
	w.wantNights([3]string{"0000", "0000", "0000"}, 0, 0)
	w.wantBundle(1, BundleEnded)
	for ev := range uint32(3) {
		if h, _ := w.s.Event(ev).HoldInfo(1); h.State != inventory.HoldReleased {
			t.Errorf("event %d: %+v", ev, h)
		}
		if n := w.s.Event(ev).HolderSeats("ann"); n != 0 {
			t.Errorf("event %d: ann is counted with %d", ev, n)
		}
	}
	w.ok(w.release(a.Number, a.Token))
	w.wantError(inventory.ErrHoldReleased, w.extend(a.Number, a.Token, inventory.MinTTL))
}

// After a bundle has expired, a claim of any of its seats frees all of them.
func TestBundleLapses(t *testing.T) {
	for ev := range uint32(3) {
		w, a := threeNights(t)
		w.wait(10_000)
		next := night(ev, 1, 2, inventory.AreaCode(0, 9))
		w.ok(w.claim(items(next)))
		w.wantBundle(1, BundleEnded)
		free := [3]string{"0000", "0000", "0000"}
		free[ev] = "0110"
		held := uint32(0)
		if ev == 2 {
			held = 9
		}
		w.wantNights(free, held, 0)
		want := inventory.ErrHoldExpired
		if ev == 0 {
			want = inventory.ErrStaleFencingToken
		}
		w.wantError(want, w.book(a.Number, a.Token))
	}
}

func TestBundleLapsesForWhoComesLate(t *testing.T) {
	w, a := threeNights(t)
	w.wait(10_000)
	w.wantError(inventory.ErrHoldExpired, w.book(a.Number, a.Token))
	w.wantNights([3]string{"0000", "0000", "0000"}, 0, 0)
}

// A sweep that reaches its limit still ends whole bundles.
func TestBundleIsSweptWhole(t *testing.T) {
	w, _ := threeNights(t)
	w.ok(w.claim(items(night(1, 0), night(0, 0))))
	w.wait(10_000)
	if out := w.expire(1); out.Count != 1 || !out.More {
		t.Fatalf("answer is %+v", out)
	}
	w.wantNights([3]string{"1000", "1000", "0000"}, 0, 0)
	w.expire(9)
	w.wantNights([3]string{"0000", "0000", "0000"}, 0, 0)
}

func TestBundleIsBookedAndCancelled(t *testing.T) {
	w, a := threeNights(t)
	var out Result
	w.s.Apply(w.now, &Book{Hold: a.Number, Token: a.Token, Amount: 100, Currency: [3]byte{'E'}, Payment: []byte("pay"), Parts: []int64{100, 20, 3}}, &out)
	w.ok(out)
	w.wantNights([3]string{"0200", "0020", "0000"}, 0, 2)
	w.wantPartsUnusable(inventory.ErrUnknownHold)
	w.reload()
	for ev, amount := range []int64{100, 20, 3} {
		b, _ := w.s.Event(uint32(ev)).BookingInfo(1)
		if b.Amount != amount || b.Payment != "pay" || b.Bundle != 1 || b.Currency != [3]byte{'E'} {
			t.Errorf("booking of event %d is %+v", ev, b)
		}
	}
	w.unchanged(func() {
		if out := w.wantError(inventory.ErrAlreadyBooked, w.book(a.Number, a.Token)); out.Number != 1 {
			t.Errorf("answer is %+v", out)
		}
		w.s.Apply(w.now, &Cancel{Event: 1, Booking: 1}, &out)
		w.wantError(inventory.ErrUnknownBooking, out)
	})
	w.wantBundle(1, BundleBooked)
	w.ok(w.cancel(1))
	w.wantNights([3]string{"0000", "0000", "0000"}, 0, 0)
	w.wantBundle(1, BundleCancelled)
	w.ok(w.cancel(1))
}

// An ended bundle is forgotten together with all others of its page, once the last of them is old enough.
// Booked bundles stay.
func TestBundlesAreForgotten(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 2, "....")
	for range table.RecordsInPage {
		a := w.ok(w.claim(items(night(0, 0), night(1, 0))))
		w.ok(w.release(a.Number, 0))
	}
	kept := w.ok(w.claim(items(night(0, 0), night(1, 0))))
	w.ok(w.book(kept.Number, 0))
	w.wait(inventory.Retention - 1)
	w.expire(1 << 20)
	w.wantBundle(1, BundleEnded)
	w.wait(1)
	w.reload()
	w.expire(1 << 20)
	for n := range uint32(table.RecordsInPage) {
		if b, ok := w.s.Bundle(n + 1); ok {
			t.Fatalf("bundle %d is there: %+v", n+1, b)
		}
	}
	w.wantBundle(table.RecordsInPage+1, BundleBooked)
	w.check()
	w.reload()
	w.ok(w.cancel(1))
	w.wantBundle(table.RecordsInPage+1, BundleCancelled)
	if due := w.s.NextDue(); due <= w.now {
		t.Errorf("something is due at %d, it is %d", due, w.now)
	}
}

// A frozen state does not change when its bundles do.
func TestBundlesFrozen(t *testing.T) {
	w, a := threeNights(t)
	w.ok(w.claim(items(night(0, 0), night(1, 0))))
	want := snapshotOf(t, w.s)
	z := w.s.Freeze()
	w.ok(w.book(a.Number, 0))
	w.ok(w.release(2, 0))
	w.ok(w.cancel(1))
	w.ok(w.claim(items(night(0, 3), night(1, 3))))
	if string(frozenBytes(t, z)) != string(want) {
		t.Fatal("a frozen bundle changed")
	}
}
