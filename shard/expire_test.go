package shard

import (
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

func TestSweepInOrderOfHoldNumbers(t *testing.T) {
	w := newWorld(t, 8)
	for i := range uint32(6) {
		w.ok(w.holdFor(inventory.MinTTL+int64(6-i), i)) // the newest hold expires first
	}
	w.wait(2 * inventory.MinTTL)
	if out := w.expire(4); out.Count != 4 || !out.More {
		t.Fatalf("answer is %+v", out)
	}
	w.wantSeats("00001100")
	if out := w.expire(4); out.Count != 2 || out.More {
		t.Fatalf("answer is %+v", out)
	}
	w.wantSeats("00000000")
	w.unchanged(func() {
		if out := w.expire(4); out.Count != 0 || out.More {
			t.Errorf("answer is %+v", out)
		}
	})
}

func TestSweepAtTheMoment(t *testing.T) {
	w := newWorld(t, 1)
	w.ok(w.holdFor(inventory.MinTTL, 0))
	if due := w.s.NextDue(); due != w.now+inventory.MinTTL {
		t.Fatalf("next due is %d, want %d", due, w.now+inventory.MinTTL)
	}
	w.wait(inventory.MinTTL - 1)
	w.unchanged(func() { w.expire(9) })
	w.wait(1)
	if out := w.expire(9); out.Count != 1 {
		t.Fatalf("answer is %+v", out)
	}
}

func TestSweepOfNothing(t *testing.T) {
	w := newWorld(t, 1)
	w.ok(w.holdFor(inventory.MinTTL, 0))
	w.wait(inventory.MinTTL)
	w.unchanged(func() {
		if out := w.expire(0); out.Count != 0 || !out.More {
			t.Errorf("answer is %+v", out)
		}
	})
}

// The limit is for the whole sweep, not for each event.
func TestSweepAcrossEvents(t *testing.T) {
	s := newEvent(t, 4, 3)
	var out Result
	for no := range uint32(3) {
		for seat := range uint32(4) {
			s.Apply(10, &Hold{Event: no, Seats: []uint32{seat}, TTL: inventory.MinTTL, Holder: []byte("a")}, &out)
		}
	}
	s.TakeDirty(nil)
	s.Apply(s.Advance(10+inventory.MinTTL), &Expire{Limit: 6}, &out)
	if out.Count != 6 || !out.More {
		t.Fatalf("answer is %+v", out)
	}
	for no, want := range []uint32{4, 2, 0} {
		if got := s.Event(uint32(no)).Counts().Available; got != want {
			t.Errorf("event %d has %d available, want %d", no, got, want)
		}
	}
	if d := s.TakeDirty(nil); len(d) != 2 {
		t.Errorf("events %v are marked as changed, want two", d)
	}
	s.Apply(s.Now(), &Expire{Limit: 6}, &out)
	if out.Count != 6 || out.More {
		t.Fatalf("the second answer is %+v", out)
	}
	if err := s.Check(); err != nil {
		t.Fatal(err)
	}
}

// holdAndRelease grants and releases a hold n times.
func (w *world) holdAndRelease(n int) {
	w.Helper()
	for range n {
		w.ok(w.release(w.ok(w.hold(0)).Number, 0))
	}
}

// An ended hold can be read for Retention. Then it is forgotten together with its page.
func TestPurgeAfterRetention(t *testing.T) {
	w := newWorld(t, 2)
	w.holdAndRelease(holdsInPage)
	w.wait(inventory.Retention - 1)
	w.expire(100) // makes NextDue exact; each new hold had lowered it
	w.unchanged(func() { w.expire(100) })
	w.wantHold(1, inventory.HoldReleased)
	w.wait(1)
	w.expire(100)
	for _, n := range []uint32{1, holdsInPage} {
		if h, ok := w.event().HoldInfo(n); ok {
			t.Fatalf("hold %d is still there: %+v", n, h)
		}
		w.wantError(inventory.ErrUnknownHold, w.release(n, 0))
		w.wantError(inventory.ErrUnknownHold, w.extend(n, 0, inventory.MinTTL))
		w.wantError(inventory.ErrUnknownHold, w.book(n, 0))
	}
	if out := w.ok(w.hold(0)); out.Number != holdsInPage+1 || out.Token != holdsInPage+1 {
		t.Fatalf("a number was given twice: %+v", out)
	}
}

// A page stays while it has an active hold, and while it is not full.
func TestPurgeWaits(t *testing.T) {
	w := newWorld(t, 2)
	h := w.ok(w.holdFor(inventory.MaxTTL, 1))
	w.holdAndRelease(holdsInPage - 1)
	for range 30 {
		w.wait(inventory.MaxTTL - 1)
		h = w.ok(w.extend(h.Number, 0, inventory.MaxTTL))
		w.expire(100)
	}
	w.wantHold(2, inventory.HoldReleased)
	w.ok(w.release(h.Number, 0))
	w.holdAndRelease(3) // the next page
	w.wait(inventory.Retention)
	w.expire(100)
	if _, ok := w.event().HoldInfo(2); ok {
		t.Fatal("the full page is still there")
	}
	w.wantHold(holdsInPage+3, inventory.HoldReleased)
	if due := w.s.NextDue(); due != never {
		t.Fatalf("next due is %d: an idle event would be swept forever", due)
	}
}

// Whole blocks of pages are dropped. Later holds get the next numbers, also after a snapshot.
func TestPurgeOfBlocks(t *testing.T) {
	const n = holdsInPage*pagesInBlock + 10
	w := newWorld(t, 2)
	w.holdAndRelease(n)
	w.wait(inventory.Retention)
	if out := w.expire(10_000); out.More {
		t.Fatalf("answer is %+v", out)
	}
	if _, ok := w.event().Hold(1); ok {
		t.Fatal("the block is still there")
	}
	w.check()
	w.s = restored(t, snapshotOf(t, w.s))
	w.ok(w.hold(1))
	w.wantHold(n+1, inventory.HoldHeld)
}

// A booking stays after its hold was forgotten, and can still be cancelled.
func TestBookingOutlivesItsHold(t *testing.T) {
	w := newWorld(t, 2)
	h := w.ok(w.hold(1))
	b := w.ok(w.book(h.Number, h.Token))
	w.holdAndRelease(holdsInPage - 1)
	w.wait(inventory.Retention)
	w.expire(100)
	if _, ok := w.event().HoldInfo(h.Number); ok {
		t.Fatal("the hold is still there")
	}
	w.wantSeats("02")
	w.check()
	if out := w.ok(w.cancel(b.Number)); out.Token != h.Token {
		t.Fatalf("answer is %+v", out)
	}
	w.wantSeats("00")
}

// Each dropped page counts as one toward the limit.
func TestPurgeIsLimited(t *testing.T) {
	w := newWorld(t, 2)
	w.holdAndRelease(3 * holdsInPage)
	w.wait(inventory.Retention)
	for i := range uint32(3) {
		if out := w.expire(1); out.More != (i < 2) {
			t.Fatalf("sweep %d: %+v", i, out)
		}
		_, first := w.event().HoldInfo(i*holdsInPage + 1)
		_, next := w.event().HoldInfo((i+1)*holdsInPage + 1)
		if first || next != (i < 2) {
			t.Fatalf("after sweep %d page %d is there: %v, page %d: %v", i, i, first, i+1, next)
		}
	}
}
