package shard

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

func (w *world) addDeadLetter(id byte, seq uint64, status uint16) (out Result) {
	w.s.Apply(w.now, &SetAside{Subscriber: [16]byte{id}, Seq: seq, Step: AsideSet, Status: status}, &out)
	return out
}

func (w *world) stepAside(id byte, seq uint64, step AsideStep) (out Result) {
	w.s.Apply(w.now, &SetAside{Subscriber: [16]byte{id}, Seq: seq, Step: step}, &out)
	return out
}

// wantAside fails the test unless the subscriber's list has exactly these changes.
func (w *world) wantAside(id byte, want ...uint64) {
	w.Helper()
	var got []uint64
	for a := range w.s.AsideChanges([16]byte{id}) {
		got = append(got, a.Seq)
	}
	if !slices.Equal(got, want) || w.s.AsideCount([16]byte{id}) != len(want) {
		w.Fatalf("%v are dead letters (%d), want %v", got, w.s.AsideCount([16]byte{id}), want)
	}
}

// wantCount fails the test unless the command affected this many changes.
func (w *world) wantCount(want uint32, out Result) {
	w.Helper()
	w.ok(out)
	if out.Count != want {
		w.Fatalf("%d changes took the step, want %d", out.Count, want)
	}
}

// soldSeats returns a world with bookings 1…n, at the places 1…n of the feed.
func soldSeats(t *testing.T, n uint32) *world {
	w := tenSeats(t)
	for seat := range n {
		w.ok(w.book(w.ok(w.hold(seat)).Number, 0))
	}
	w.ok(w.deliver(1, 0))
	return w
}

func TestWhatIsRefusedIsSetAside(t *testing.T) {
	w := soldSeats(t, 6)
	w.ok(w.deliver(1, 2))
	w.wait(10)
	w.wantCount(1, w.addDeadLetter(1, 3, 422))
	if had := w.s.DeliveredUpTo([16]byte{1}); had != 3 {
		t.Fatalf("the subscriber goes on behind %d, want 3", had)
	}
	w.wantCount(1, w.addDeadLetter(1, 5, 0))
	w.unchanged(func() {
		w.wantCount(0, w.addDeadLetter(1, 4, 400)) // already delivered by another leader
		w.wantCount(0, w.stepAside(2, 0, AsideRetry))
		w.wantCount(0, w.stepAside(1, 4, AsideDrop))
	})
	w.wantAside(1, 3, 5)
	w.wantAside(2)
	w.wantCount(1, w.addDeadLetter(2, 3, 404)) // a new subscriber
	w.wantCount(1, w.stepAside(1, 3, AsideRetry))
	w.wantCount(1, w.stepAside(1, 0, AsideRetry)) // affects only the other one
	w.unchanged(func() { w.wantCount(0, w.stepAside(1, 0, AsideRetry)) })
	w.wait(10)
	w.wantCount(1, w.addDeadLetter(1, 3, 400)) // refused again
	w.reload()
	var got []AsideInfo
	for a := range w.s.AsideChanges([16]byte{1}) {
		got = append(got, a)
	}
	if len(got) != 2 || got[0].Booking != 3 || got[0].Since != start+20 || got[0].Status != 400 || got[0].Retry ||
		got[1].Booking != 5 || got[1].Since != start+10 || got[1].Status != 0 || !got[1].Retry {
		t.Errorf("the dead letters are %+v", got)
	}
	w.wantCount(1, w.stepAside(1, 5, AsideDrop))
	w.wantAside(1, 3)
	w.wantCount(1, w.stepAside(1, 0, AsideDrop))
	w.wantAside(1)
	w.wantAside(2, 3)
}

// When a booking changes again, its older change leaves the lists, because the feed has a newer one.
func TestWhatChangesIsNotSetAsideAnyMore(t *testing.T) {
	w := soldSeats(t, 4)
	w.wantCount(1, w.addDeadLetter(1, 1, 400))
	w.wantCount(1, w.addDeadLetter(1, 3, 400))
	w.wantCount(1, w.addDeadLetter(2, 3, 400))
	frozen := snapshotOf(t, w.s)
	z := w.s.Freeze()
	w.ok(w.cancel(3))
	w.wantAside(1, 1)
	w.wantAside(2)
	if got := frozenBytes(t, z); string(got) != string(frozen) {
		t.Error("what was frozen has changed")
	}
	w.ok(w.cancel(4))
	w.wantCount(0, w.addDeadLetter(1, 4, 400)) // refused while the booking changed
	w.wantAside(1, 1)
	if had := w.s.DeliveredUpTo([16]byte{1}); had != 4 {
		t.Errorf("the subscriber goes on behind %d, want 4", had)
	}
	w.ok(w.cancel(1))
	w.wantAside(1)
}

func TestSetAsideIsBounded(t *testing.T) {
	w := soldSeats(t, 2)
	for range MaxAside {
		w.ok(w.cancel(w.ok(w.book(w.ok(w.hold(9)).Number, 0)).Number))
	}
	w.unchanged(func() {
		for _, c := range []SetAside{
			{Seq: 1, Step: AsideSet},
			{Subscriber: [16]byte{1}, Step: AsideSet},
			{Subscriber: [16]byte{1}, Seq: 1},
			{Subscriber: [16]byte{1}, Seq: 1, Step: AsideDrop + 1},
			{Subscriber: [16]byte{1}, Seq: 1, Step: AsideRetry, Status: 1},
			{Subscriber: [16]byte{1}, Seq: w.s.FeedEnd() + 1, Step: AsideSet},
		} {
			var out Result
			w.s.Apply(w.now, &c, &out)
			w.wantError(inventory.ErrBadRequest, out)
		}
	})
	for _, f := range w.s.Feed(0, MaxAside, nil) {
		w.wantCount(1, w.addDeadLetter(1, f.Seq, 400))
	}
	w.unchanged(func() { w.wantError(inventory.ErrBadRequest, w.addDeadLetter(1, w.s.FeedEnd(), 400)) })
	w.reload()
	w.wantCount(1, w.stepAside(1, 1, AsideDrop))
	w.wantCount(1, w.addDeadLetter(1, w.s.FeedEnd(), 400))
	for id := byte(2); id <= MaxSubscribers; id++ {
		w.ok(w.deliver(id, 1))
	}
	w.unchanged(func() { w.wantError(inventory.ErrBadRequest, w.addDeadLetter(MaxSubscribers+1, 1, 400)) })
}

// Only snapshots with dead letters need version 5, so that older releases can read the others.
func TestSnapshotVersionFollowsWhatIsSetAside(t *testing.T) {
	w := soldSeats(t, 2)
	version := func() uint16 { return versionFor(w.s.events, &w.s.feed, false) }
	if v := version(); v != 4 {
		t.Errorf("version %d without dead letters, want 4", v)
	}
	w.wantCount(1, w.addDeadLetter(1, 1, 400))
	if v := version(); v != 5 {
		t.Errorf("version %d with dead letters, want 5", v)
	}
	w.ok(w.cancel(1))
	if v := version(); v != 4 {
		t.Errorf("version %d once no dead letters are left, want 4", v)
	}
}
