package shard

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// standingRoom has the areas of a theatre, with ten and with three places.
var standingRoom = []seating.PlanArea{{Capacity: 10}, {Capacity: 3, Category: 1}}

// drawTheatre returns a plan with these rows, and the seats that are not free. A seat is drawn as "." or, if
// it is not free, "x". ":" is a seat of the second category, "a" an accessible and "c" a companion seat. "|"
// is an aisle.
func drawTheatre(rows []string) (s *seating.PlanSpec, gone []uint32) {
	s = &seating.PlanSpec{Categories: 2, Sections: uint16(len(rows)), Areas: standingRoom, FocalX: 100 + int32(len(rows[0])-1)*5, FocalY: 90}
	for y, row := range rows {
		for x, c := range row {
			if c == '|' {
				continue
			}
			if c == 'x' {
				gone = append(gone, uint32(len(s.Seats)))
			}
			seat := seating.PlanSeat{
				Row: x == 0, Aisle: x > 0 && row[x-1] == '|', Section: uint16(y), Accessible: c == 'a', Companion: c == 'c',
				X: 100 + int32(x)*10, Y: 100 + int32(y)*10,
			}
			if c == ':' {
				seat.Category = 1
			}
			s.Seats = append(s.Seats, seat)
		}
	}
	return s, gone
}

// theatre returns a world with this many nights of a drawn plan and two standing areas. Seats that are drawn
// as not free are blocked on all nights.
func theatre(tb testing.TB, rules inventory.Rules, nights int, rows ...string) *world {
	tb.Helper()
	spec, gone := drawTheatre(rows)
	seats := uint32(len(spec.Seats))
	w := &world{TB: tb, s: New(), now: start}
	w.s.Advance(w.now)
	putChart(tb, w.s, seats)
	doc := spec.Encode()
	plan := ChartChunk{Sum: [32]byte{2}, Blob: sha256.Sum256(doc), Seats: seats, Size: uint32(len(doc)), Data: doc}
	if err := w.s.PutChart(&plan); err != nil {
		tb.Fatal(err)
	}
	var out Result
	for i := range nights {
		c := CreateEvent{ID: fmt.Sprintf("opera:2026-01-0%d", i+1), Chart: [32]byte{1}, Plan: plan.Sum, Rules: rules}
		w.s.Apply(w.now, &c, &out)
		if out.Err != nil {
			tb.Fatal(out.Err)
		}
		w.s.Apply(w.now, &Block{Event: out.Event, Seats: gone}, &out)
		if len(gone) > 0 && out.Err != nil {
			tb.Fatal(out.Err)
		}
	}
	tb.Cleanup(w.check)
	return w
}

// claim makes a claim, by default for ann and ten seconds. It calls RefuseClaim first: if that refuses, Claim must give
// the same result.
func (w *world) claim(c Claim) (out Result) {
	w.Helper()
	c.TTL = max(c.TTL, 10_000)
	if c.Holder == nil {
		c.Holder = []byte("ann")
	}
	var asked Result
	settled := w.s.RefuseClaim(w.now, &c, &asked)
	w.s.Apply(w.now, &c, &out)
	if settled && !sameResult(asked, out) {
		w.Errorf("beforehand %+v, then %+v", asked, out)
	}
	return out
}

// items returns a claim of these items.
func items(list ...inventory.Item) Claim { return Claim{Items: list} }

// night returns an item with these seats of an event.
func night(event uint32, seats ...uint32) inventory.Item {
	return inventory.Item{Event: event, Seats: seats}
}

func bestOf(event uint32, n uint16) inventory.Item {
	return inventory.Item{Event: event, Best: &seating.Best{Quantity: n}}
}

// wantSeatsOf fails the test unless the event's seats from 0 on have these statuses, one digit each.
func (w *world) wantSeatsOf(event uint32, want string) {
	w.Helper()
	var got []byte
	for seat := range uint32(len(want)) {
		got = append(got, '0'+byte(w.s.Event(event).Status(seat)))
	}
	if string(got) != want {
		w.Fatalf("seats of event %d are %s, want %s", event, got, want)
	}
}

// wantGranted fails the test unless the claim was granted with these seats for each item.
func (w *world) wantGranted(out Result, want ...[]uint32) {
	w.Helper()
	w.ok(out)
	for i, g := range out.Granted {
		if i >= len(want) || !slices.Equal(g.Seats, want[i]) {
			w.Fatalf("granted %+v, want %v", out.Granted, want)
		}
	}
	if len(out.Granted) != len(want) {
		w.Fatalf("granted %+v, want %v", out.Granted, want)
	}
}

// wantConflicts fails the test unless the conflicts are of exactly these seats.
func (w *world) wantConflicts(out Result, want ...uint32) {
	w.Helper()
	var got []uint32
	for _, c := range out.Conflicts {
		got = append(got, c.Seat)
	}
	if !slices.Equal(got, want) {
		w.Fatalf("conflicts are %+v, want %v", out.Conflicts, want)
	}
}

// reload replaces the state with one that is restored from its snapshot.
func (w *world) reload() {
	w.Helper()
	before := w.s.Digest()
	w.s = restored(w, snapshotOf(w, w.s))
	if w.s.Digest() != before {
		w.Fatal("what was restored is another state")
	}
}
