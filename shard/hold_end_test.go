package shard

import (
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

func TestExtendMovesTheEndAndKeepsTheToken(t *testing.T) {
	w := newWorld(t, 2)
	h := w.ok(w.holdFor(5_000, 0))
	w.wait(4_999)
	x := w.ok(w.extend(h.Number, h.Token, 7_000))
	if x.Token != h.Token || x.Number != h.Number || x.Expires != w.now+7_000 || x.Version != h.Version {
		t.Fatalf("answer is %+v", x)
	}
	w.wait(6_999)
	w.wantError(inventory.ErrSeatsUnavailable, w.hold(0))
	w.wait(1)
	w.ok(w.hold(0))
}

// Extend can also shorten a hold. The sweep must then come earlier.
func TestExtendShortens(t *testing.T) {
	w := newWorld(t, 1)
	h := w.ok(w.holdFor(inventory.MaxTTL, 0))
	w.ok(w.extend(h.Number, h.Token, inventory.MinTTL))
	if due := w.s.NextDue(); due > w.now+inventory.MinTTL {
		t.Fatalf("next due is %d, the hold ends at %d", due, w.now+inventory.MinTTL)
	}
	w.wait(inventory.MinTTL)
	if out := w.expire(10); out.Count != 1 {
		t.Fatalf("swept %d holds, want 1", out.Count)
	}
}

func TestExtendRefusals(t *testing.T) {
	for name, tc := range map[string]struct {
		c    Extend
		want error
	}{
		"unknown event": {Extend{Event: 9, Hold: 1, TTL: inventory.MinTTL}, ErrUnknownEvent},
		"hold 0":        {Extend{Hold: 0, TTL: inventory.MinTTL}, inventory.ErrUnknownHold},
		"unknown hold":  {Extend{Hold: 4, TTL: inventory.MinTTL}, inventory.ErrUnknownHold},
		"wrong token":   {Extend{Hold: 1, Token: 2, TTL: inventory.MinTTL}, inventory.ErrStaleFencingToken},
		"ttl below":     {Extend{Hold: 1, Token: 1, TTL: inventory.MinTTL - 1}, inventory.ErrBadRequest},
		"ttl above":     {Extend{Hold: 1, Token: 1, TTL: inventory.MaxLongTTL + 1}, inventory.ErrBadRequest},
		"booked":        {Extend{Hold: 2, Token: 2, TTL: inventory.MinTTL}, inventory.ErrAlreadyBooked},
		"released":      {Extend{Hold: 3, Token: 3, TTL: inventory.MinTTL}, inventory.ErrHoldReleased},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 4)
			w.ok(w.hold(0))
			w.ok(w.book(w.ok(w.hold(1)).Number, 0))
			w.ok(w.release(w.ok(w.hold(2)).Number, 0))
			w.unchanged(func() {
				var out Result
				w.s.Apply(w.now, &tc.c, &out)
				w.wantError(tc.want, out)
			})
		})
	}
}

// A late command is refused, and frees the seats at the same time. Its answer has the version after that,
// because a client that waits for an earlier version would miss the change.
func TestLateHolder(t *testing.T) {
	late := map[string]func(w *world, h Result) Result{
		"extend": func(w *world, h Result) Result { return w.extend(h.Number, h.Token, inventory.MinTTL) },
		"book":   func(w *world, h Result) Result { return w.book(h.Number, h.Token) },
	}
	for name, call := range late {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 3)
			h := w.ok(w.holdFor(inventory.MinTTL, 0, 1))
			w.wait(inventory.MinTTL)
			out := w.wantError(inventory.ErrHoldExpired, call(w, h))
			w.wantSeats("000")
			w.wantHold(h.Number, inventory.HoldExpired)
			if out.Version != 4 || w.event().Version() != 4 {
				t.Errorf("the answer speaks of version %d, the event is at %d, want 4", out.Version, w.event().Version())
			}
			w.unchanged(func() { w.wantError(inventory.ErrHoldExpired, call(w, h)) })
		})
		t.Run(name+" when a seat was granted again", func(t *testing.T) {
			w := newWorld(t, 3)
			h := w.ok(w.holdFor(inventory.MinTTL, 0, 1))
			w.wait(inventory.MinTTL)
			again := w.ok(w.hold(1))
			w.unchanged(func() { w.wantError(inventory.ErrStaleFencingToken, call(w, h)) })
			w.ok(w.release(again.Number, 0))
			w.wantError(inventory.ErrStaleFencingToken, call(w, h))
		})
		t.Run(name+" when a seat was blocked since", func(t *testing.T) {
			w := newWorld(t, 3)
			h := w.ok(w.holdFor(inventory.MinTTL, 0, 1))
			w.wait(inventory.MinTTL)
			w.ok(w.block("", 1)) // the seat was not granted again, so the hold is expired and its token not stale
			w.wantError(inventory.ErrHoldExpired, call(w, h))
		})
	}
}

func TestRelease(t *testing.T) {
	w := newWorld(t, 3)
	h := w.ok(w.hold(0, 2))
	w.wait(10)
	if out := w.ok(w.release(h.Number, h.Token)); out.Version != 4 || out.Expires != 0 || out.Token != h.Token {
		t.Fatalf("answer is %+v", out)
	}
	w.wantSeats("000")
	if i := w.wantHold(h.Number, inventory.HoldReleased); i.Expires != w.now {
		t.Fatalf("it ended at %d, want %d", i.Expires, w.now)
	}
	digest := w.s.Digest()
	if out := w.ok(w.release(h.Number, h.Token)); out.Version != 4 {
		t.Fatalf("the second answer is %+v", out)
	}
	if w.s.Digest() != digest {
		t.Fatal("releasing twice changed something")
	}
}

func TestReleaseRefusals(t *testing.T) {
	for name, tc := range map[string]struct {
		c    Release
		want error
	}{
		"unknown event": {Release{Event: 1, Hold: 1}, ErrUnknownEvent},
		"hold 0":        {Release{}, inventory.ErrUnknownHold},
		"unknown hold":  {Release{Hold: 3}, inventory.ErrUnknownHold},
		"wrong token":   {Release{Hold: 1, Token: 9}, inventory.ErrStaleFencingToken},
		"booked":        {Release{Hold: 2, Token: 2}, inventory.ErrAlreadyBooked},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 4)
			w.ok(w.hold(0))
			w.ok(w.book(w.ok(w.hold(1)).Number, 0))
			w.unchanged(func() {
				var out Result
				w.s.Apply(w.now, &tc.c, &out)
				w.wantError(tc.want, out)
			})
		})
	}
}

// An expired hold that is released counts as expired.
func TestReleaseAfterTheEnd(t *testing.T) {
	w := newWorld(t, 2)
	h := w.ok(w.holdFor(inventory.MinTTL, 0))
	w.wait(inventory.MinTTL)
	w.ok(w.release(h.Number, h.Token))
	w.wantHold(h.Number, inventory.HoldExpired)
	w.wantSeats("00")
	w.ok(w.hold(0))
	w.ok(w.release(h.Number, h.Token)) // the new holder keeps the seat
	w.wantSeats("10")
}

// A release because of a declined payment is remembered as such, even if a Book repeats its key. So a
// checkout that two nodes finish ends only once.
func TestReleaseOfADeclinedPayment(t *testing.T) {
	w := newWorld(t, 2)
	h := w.ok(w.hold(0))
	var out, again Result
	w.s.Apply(w.now, &Release{Hold: h.Number, Token: h.Token, Declined: true, Key: key(1, 1)}, &out)
	w.ok(out)
	if out.Count != 1 {
		t.Fatalf("answer is %+v", out)
	}
	w.unchanged(func() {
		w.s.Apply(w.now, &Book{Hold: h.Number, Token: h.Token, Key: key(1, 1)}, &again)
		w.ok(again)
		if !again.Replayed || again.Count != 1 || again.Number != h.Number {
			t.Errorf("the booking is told %+v", again)
		}
	})
	w.wantSeats("00")
}

// CheckUsable gives the same result as Extend, but changes nothing.
func TestUsableIsARead(t *testing.T) {
	w := newWorld(t, 2)
	h := w.ok(w.holdFor(inventory.MinTTL, 0))
	w.wait(inventory.MinTTL - 1)
	if err := w.s.CheckUsable(w.now, 0, h.Number, h.Token); err != nil {
		t.Fatal(err)
	}
	w.wait(1)
	w.unchanged(func() {
		if err := w.s.CheckUsable(w.now, 0, h.Number, h.Token); err != inventory.ErrHoldExpired {
			t.Errorf("got %v", err)
		}
		if err := w.s.CheckUsable(w.now, 0, h.Number, h.Token+1); err != inventory.ErrStaleFencingToken {
			t.Errorf("got %v", err)
		}
	})
	w.wantSeats("10")
}
