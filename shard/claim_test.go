package shard

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

func TestClaimOfSeveralEventsIsAllOrNone(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 3, "....")
	w.ok(w.claim(items(night(1, 2))))
	w.unchanged(func() {
		out := w.wantError(inventory.ErrSeatsUnavailable, w.claim(items(night(0, 1, 2), night(1, 1, 2), night(2, 1, 2))))
		if out.Event != 1 || len(out.Conflicts) != 1 || out.Conflicts[0] != (inventory.Conflict{Seat: 2, Status: inventory.Held, Item: 1}) {
			t.Errorf("answer is %+v", out)
		}
	})
	out := w.claim(items(night(2, 1), night(0, 0, 1), night(1, 3, inventory.AreaCode(0, 2))))
	w.wantGranted(out, []uint32{1}, []uint32{0, 1}, []uint32{3, inventory.AreaCode(0, 2)})
	if out.Event != 2 || out.Number != 1 || out.Token != 1 || out.Version != 1 || out.Expires != w.now+10_000 {
		t.Fatalf("the answer is not the home's: %+v", out)
	}
	if h, _ := w.s.Event(1).HoldInfo(2); h.Bundle != 1 || h.Expires != out.Expires {
		t.Fatalf("hold is %+v", h)
	}
	w.wantGranted(w.claim(items(night(0, 3))), []uint32{3})
	if h, _ := w.s.Event(0).HoldInfo(2); h.Bundle != 0 {
		t.Fatalf("one hold alone needs no bundle: %+v", h)
	}
}

func TestClaimOfAnyNight(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 3, "....")
	w.ok(w.claim(items(night(0, 1))))
	four := Claim{Items: []inventory.Item{bestOf(0, 4), bestOf(2, 4), bestOf(1, 4)}, Any: true}
	four.Key = key(1, 1)
	out := w.claim(four)
	w.wantGranted(out, upTo(4))
	if out.Event != 2 || out.Count != 1 || len(out.Conflicts) != 0 {
		t.Fatalf("answer is %+v", out)
	}
	w.wantSeatsOf(1, "0000")
	again := w.claim(four)
	if !again.Replayed || again.Event != 2 || again.Number != out.Number || again.Count != 1 {
		t.Fatalf("the same again is %+v, was %+v", again, out)
	}
	w.ok(w.claim(items(night(1, 0))))
	four.Key = inventory.Key{}
	if out := w.wantError(inventory.ErrSeatsUnavailable, w.claim(four)); out.Event != 0 || out.Version != w.event().Version() {
		t.Fatalf("answer is %+v", out)
	}
}

// A refusal of a claim with Any names seats of all its events. Each conflict says whether its own event's
// seat is undecided.
func TestClaimOfAnyNightTellsOfTheRightEvent(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "....")
	putChartOf(t, w.s, 3, 2_000)
	var out Result
	w.s.Apply(w.now, &CreateEvent{ID: "arena:2026-01-01", Chart: [32]byte{3}}, &out)
	w.ok(out)
	w.ok(w.claim(items(night(0, 0))))
	c := items(night(1, 0, 1_999))
	c.Txn = Txn{Home: 4, Bundle: 1}
	w.ok(w.claim(c))
	for _, order := range [][]inventory.Item{{night(0, 0), night(1, 0, 1_999)}, {night(1, 0, 1_999), night(0, 0)}} {
		out := w.wantError(inventory.ErrSeatsUnavailable, w.claim(Claim{Items: order, Any: true}))
		for _, c := range out.Conflicts {
			if c.Undecided != (order[c.Item].Event == 1) {
				t.Errorf("%+v of event %d", c, order[c.Item].Event)
			}
		}
		if len(out.Conflicts) != 3 {
			t.Errorf("answer is %+v", out)
		}
	}
}

func TestClaimOfTheSameSeatsOnAllNights(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 3, "......", "......")
	w.ok(w.claim(items(night(0, 2))))
	w.ok(w.claim(items(night(2, 4))))
	same := Claim{Items: []inventory.Item{bestOf(0, 3), bestOf(1, 1), bestOf(2, 1)}, Same: true}
	want := []uint32{7, 8, 9}
	w.wantGranted(w.claim(same), want, want, want)
	same.Items[0].Best.Quantity = 2
	same.Items[2].Seats = []uint32{inventory.AreaCode(1, 3)}
	w.wantGranted(w.claim(same), []uint32{0, 1}, []uint32{0, 1}, []uint32{0, 1, inventory.AreaCode(1, 3)})
	w.wantError(inventory.ErrSeatsUnavailable, w.claim(same))
}

func TestClaimOfVersions(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "....")
	read := w.ok(w.hold(0, 1)).Version
	w.ok(w.release(1, 0))
	it := night(0, 0, 1, 2)
	it.Versions = []uint64{3, 4, 1}
	out := w.wantError(inventory.ErrVersionConflict, w.claim(items(it)))
	if !slices.Equal(out.Conflicts, []inventory.Conflict{{Seat: 2, Status: inventory.Available}}) {
		t.Fatalf("conflicts are %+v", out.Conflicts)
	}
	it.Versions = []uint64{3, 3, 0}
	out = w.wantError(inventory.ErrVersionConflict, w.claim(items(it)))
	if !slices.Equal(out.Conflicts, []inventory.Conflict{{Seat: 1, Status: inventory.Available, Version: 4}}) {
		t.Fatalf("conflicts are %+v", out.Conflicts)
	}
	it.Versions = nil
	it.Since = read
	it.IfSince = true
	w.wantConflicts(w.wantError(inventory.ErrVersionConflict, w.claim(items(it))), 0, 1)
	it.Since = 3
	w.wantConflicts(w.wantError(inventory.ErrVersionConflict, w.claim(items(it))), 1)
	it.Since = 4
	w.ok(w.claim(items(it)))
	area := night(0, inventory.AreaCode(0, 2))
	area.Versions = []uint64{0}
	w.ok(w.claim(items(area)))
	w.wantError(inventory.ErrVersionConflict, w.claim(items(area)))
}

func TestClaimFansOut(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "......")
	w.ok(w.hold(1))
	it := night(0, 1, 2)
	it.IfGone = inventory.GoneSuggest
	w.unchanged(func() {
		out := w.wantError(inventory.ErrSeatsUnavailable, w.claim(items(it)))
		w.wantConflicts(out, 1)
		if len(out.Granted) != 1 || !slices.Equal(out.Granted[0].Seats, []uint32{2, 3}) {
			t.Errorf("suggested: %+v", out.Granted)
		}
	})
	it.IfGone = inventory.GoneReplace
	it.Seats = []uint32{1, 2, inventory.AreaCode(0, 1)}
	w.wantGranted(w.claim(items(it)), []uint32{2, 3, inventory.AreaCode(0, 1)})
	it.Seats = []uint32{0, 1, 2}
	w.wantConflicts(w.wantError(inventory.ErrSeatsUnavailable, w.claim(items(it))), 1, 2)
	it.Seats = []uint32{4, inventory.AreaCode(0, 1)}
	w.wantGranted(w.claim(items(it)), []uint32{4, inventory.AreaCode(0, 1)})
}

// The search for substitutes counts the seats of expired holds as free.
func TestClaimFansOutIntoWhatHasLapsed(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "...")
	w.ok(w.holdFor(inventory.MinTTL, 2))
	w.ok(w.holdFor(2*inventory.MinTTL, 0))
	w.wait(inventory.MinTTL)
	it := night(0, 0, 1)
	it.IfGone = inventory.GoneReplace
	w.wantGranted(w.claim(items(it)), []uint32{1, 2})
}

func TestClaimOfTheBest(t *testing.T) {
	w := theatre(t, inventory.Rules{Orphans: seating.OrphansAvoid}, 1, "x....x", ".......")
	it := bestOf(0, 3)
	it.Seats = []uint32{inventory.AreaCode(0, 4)}
	w.wantGranted(w.claim(items(it)), []uint32{8, 9, 10, inventory.AreaCode(0, 4)}) // 6 would be alone beside 7, 8, 9
}

func TestClaimOfALease(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "....")
	lease := items(night(0, 0))
	lease.Lease = true
	a := w.ok(w.claim(lease))
	if h := w.wantHold(a.Number, inventory.HoldHeld); !h.Lease {
		t.Fatalf("hold is %+v", h)
	}
	w.unchanged(func() {
		w.wantError(inventory.ErrTokenRequired, w.book(a.Number, 0))
		w.wantError(inventory.ErrTokenRequired, w.release(a.Number, 0))
		w.wantError(inventory.ErrStaleFencingToken, w.book(a.Number, a.Token+1))
		w.wantError(inventory.ErrStaleFencingToken, w.extend(a.Number, a.Token+1, inventory.MinTTL))
	})
	w.reload()
	w.ok(w.extend(a.Number, a.Token, inventory.MinTTL))
	w.ok(w.book(a.Number, a.Token))
	var out Result
	w.s.Apply(w.now, &Hold{Seats: []uint32{1}, TTL: inventory.MinTTL, Holder: []byte("bob"), Lease: true}, &out)
	b := w.ok(out)
	w.s.Apply(w.now, &Release{Hold: b.Number, Declined: true}, &out) // a declined payment needs no token
	w.ok(out)
	w.wait(inventory.MinTTL)
	w.ok(w.hold(1))
	w.wantError(inventory.ErrStaleFencingToken, w.book(b.Number, b.Token))
}

func TestClaimIsIdempotent(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 2, "....")
	c := items(night(1, 0), night(0, 1))
	c.Key = key(1, 1)
	a := w.ok(w.claim(c))
	w.unchanged(func() {
		if b := w.claim(c); !b.Replayed || b.Event != 1 || b.Number != a.Number || b.Granted != nil {
			t.Errorf("again: %+v", b)
		}
		c.Key.Print[0]++
		w.wantError(inventory.ErrIdempotencyMismatch, w.claim(c))
	})
}

func TestClaimRefusals(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 3, "....")
	best := bestOf(0, 2)
	with := func(change func(it *inventory.Item)) Claim {
		it := night(0, 0, 1)
		change(&it)
		return items(it)
	}
	for name, c := range map[string]struct {
		Claim
		want error
	}{
		"no items":            {items(), inventory.ErrBadRequest},
		"too many items":      {items(make([]inventory.Item, MaxItems+1)...), inventory.ErrBadRequest},
		"an unknown event":    {items(night(0, 0), night(3, 0)), ErrUnknownEvent},
		"an event twice":      {items(night(0, 0), night(0, 1)), inventory.ErrBadRequest},
		"nothing wanted":      {items(night(0, 0), night(1)), inventory.ErrBadRequest},
		"any and the same":    {Claim{Items: []inventory.Item{best}, Any: true, Same: true}, inventory.ErrBadRequest},
		"the same of nothing": {Claim{Items: []inventory.Item{night(0, 0)}, Same: true}, inventory.ErrBadRequest},
		"the same of some":    {Claim{Items: []inventory.Item{best, night(1, 0)}, Same: true}, inventory.ErrBadRequest},
		"best and seats":      {with(func(it *inventory.Item) { it.Best = best.Best }), inventory.ErrBadRequest},
		"best at versions": {with(func(it *inventory.Item) {
			it.Best = best.Best
			it.Seats = nil
			it.IfSince = true
		}), inventory.ErrBadRequest},
		"fan of another kind": {with(func(it *inventory.Item) { it.IfGone = 3 }), inventory.ErrBadRequest},
		"a policy too many":   {with(func(it *inventory.Item) { it.Orphans = 3 }), inventory.ErrBadRequest},
		"a version too few":   {with(func(it *inventory.Item) { it.Versions = []uint64{0} }), inventory.ErrBadRequest},
		"too many people":     {with(func(it *inventory.Item) { it.Seats = []uint32{0, inventory.AreaCode(0, seating.MaxSeatsPerHold)} }), inventory.ErrBadRequest},
		"many apart": {with(func(it *inventory.Item) {
			it.Seats = nil
			it.Best = &seating.Best{Quantity: inventory.MaxApart + 1, Apart: true}
		}), inventory.ErrBadRequest},
		"no such category": {with(func(it *inventory.Item) {
			it.Seats = nil
			it.Best = &seating.Best{Quantity: 1, Category: 3}
		}), inventory.ErrBadRequest},
		"a full area": {with(func(it *inventory.Item) {
			it.Seats = []uint32{inventory.AreaCode(1, 4)}
			it.Best = best.Best
		}), inventory.ErrSeatsUnavailable},
		"unsorted":            {items(night(0, 1, 0)), inventory.ErrBadRequest},
		"any of a bundle":     {Claim{Items: []inventory.Item{best}, Any: true, Txn: Txn{2, 1}}, inventory.ErrBadRequest},
		"a bundle of no home": {Claim{Items: []inventory.Item{best}, Txn: Txn{2, 0}}, inventory.ErrBadRequest},
		"a bundle that isn't": {Claim{Items: []inventory.Item{best}, Txn: Txn{0, 1}}, ErrUnknownBundle},
		"a key of a part":     {Claim{Items: []inventory.Item{best}, Txn: Txn{2, 1}, Key: key(1, 1)}, inventory.ErrBadRequest},
	} {
		w.unchanged(func() {
			if out := w.claim(c.Claim); out.Err != c.want {
				t.Errorf("%s: %v, want %v", name, out.Err, c.want)
			}
		})
	}
	w.wantError(inventory.ErrBadRequest, w.claim(items(night(0, inventory.AreaCode(0, 500)), night(1, inventory.AreaCode(0, 501)))))
}

// RefuseClaim gives the same result as Claim, even if the first item needs a search and only the second cannot be
// granted.
func TestClaimSettledInOrder(t *testing.T) {
	w := theatre(t, inventory.Rules{PerHolder: 4}, 2, "....")
	w.ok(w.hold(1))
	w.claim(items(bestOf(0, 4), night(1, 0, 1, 2, 3, inventory.AreaCode(0, 1))))
	w = theatre(t, inventory.Rules{Orphans: seating.OrphansForbid}, 2, "....")
	w.ok(w.hold(0, 1))
	w.claim(items(night(0, 2), night(1, 0, 5)))
}

// The same, if expired holds of one event end holds of another.
func TestClaimSettledWithACascade(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 2, "....")
	w.ok(w.hold(0))
	c := items(night(1, 3), night(0, 3))
	c.TTL = 20_000
	w.ok(w.claim(c))
	w.ok(w.extend(1, 0, 100_000))
	w.wait(20_000)
	w.claim(items(night(0, 0), night(1, inventory.AreaCode(0, 1))))
	w = theatre(t, inventory.Rules{}, 2, "....")
	w.ok(w.holdFor(100_000, 0))
	w.ok(w.holdFor(10_000, 1, 2))
	w.wait(10_000)
	any := Claim{Items: []inventory.Item{night(0, 0), night(1, 9)}, Any: true}
	any.Items[0].Seats = []uint32{0, inventory.AreaCode(0, 1)}
	if out := w.claim(any); out.Version != w.event().Version() {
		t.Errorf("it tells of version %d, the event is at %d", out.Version, w.event().Version())
	}
}

func TestSearchThatHasFailedIsRefusedUntilASeatIsFree(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "..x.x.x.")
	pair := Claim{Items: []inventory.Item{bestOf(0, 2)}, TTL: 10_000, Holder: []byte("ann")}
	wantRefused := func(want bool, when string) {
		t.Helper()
		if got := w.s.RefuseClaim(w.now, &pair, &Result{}); got != want {
			t.Errorf("%s: refused without the log: %v", when, got)
		}
	}
	first := w.ok(w.claim(pair))
	w.wantError(inventory.ErrSeatsUnavailable, w.claim(pair))
	wantRefused(true, "after a search has failed")
	w.ok(w.hold(3))
	wantRefused(true, "after another seat was taken")
	w.ok(w.release(first.Number, 0))
	wantRefused(false, "after a release")
	w.wantGranted(w.claim(pair), []uint32{0, 1})
}

func TestResultsOfClaimsShareNoMemory(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "......")
	a, b := w.claim(items(night(0, 0, 1))), w.claim(items(bestOf(0, 2)))
	w.claim(items(bestOf(0, 2)))
	a.Granted[0].Seats = append(a.Granted[0].Seats, 9)
	a.Granted = append(a.Granted, inventory.Granted{})
	w.wantGranted(b, []uint32{2, 3})
}
