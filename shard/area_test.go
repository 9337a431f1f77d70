package shard

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

func (w *world) wantArea(i int, held, booked uint32) {
	w.Helper()
	if a := w.event().Area(i); a.Held != held || a.Booked != booked {
		w.Fatalf("area %d is %+v, want %d held, %d booked", i, a, held, booked)
	}
}

func TestAreaCodes(t *testing.T) {
	for _, c := range [][2]uint32{{0, 1}, {1, seating.MaxSeatsPerHold}, {seating.MaxPlanAreas - 1, 7}} {
		code := inventory.AreaCode(c[0], c[1])
		if no, n, ok := inventory.SplitCode(code); !ok || no != c[0] || n != c[1] || code < seating.MaxSeats {
			t.Errorf("%v: %d, %d, %v", c, no, n, ok)
		}
	}
	if _, _, ok := inventory.SplitCode(seating.MaxSeats); ok {
		t.Error("a seat passes for an area")
	}
}

// Places in an area can be held, booked and freed like seats.
func TestAreaIsCounted(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "....")
	a := w.ok(w.hold(0, inventory.AreaCode(0, 4), inventory.AreaCode(1, 3)))
	w.wantArea(0, 4, 0)
	w.wantArea(1, 3, 0)
	if v := w.event().Area(1).Version; v != 3 || a.Version != 3 {
		t.Fatalf("area at version %d, answer %+v", v, a)
	}
	w.ok(w.book(w.ok(w.hold(inventory.AreaCode(0, 2))).Number, 0))
	w.wantArea(0, 4, 2)
	w.ok(w.release(a.Number, a.Token))
	w.wantArea(0, 0, 2)
	w.wantArea(1, 0, 0)
	w.reload()
	w.ok(w.cancel(1))
	w.wantArea(0, 0, 0)
}

// The refusal of a claim for a full area says how many places are left. Nothing is granted then.
func TestAreaIsFull(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "....")
	w.ok(w.hold(inventory.AreaCode(1, 2)))
	w.unchanged(func() {
		out := w.wantError(inventory.ErrSeatsUnavailable, w.hold(0, inventory.AreaCode(1, 2)))
		w.wantConflicts(out, inventory.AreaCode(1, 1))
	})
	w.ok(w.hold(0, inventory.AreaCode(1, 1)))
}

// Places have no numbers, so a claim of places first ends all expired holds of the event.
func TestAreaOfALapsedHold(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "....")
	w.ok(w.holdFor(inventory.MinTTL, 0, inventory.AreaCode(1, 3)))
	w.wait(inventory.MinTTL - 1)
	w.wantError(inventory.ErrSeatsUnavailable, w.hold(inventory.AreaCode(1, 1)))
	w.wait(1)
	w.ok(w.hold(inventory.AreaCode(1, 3)))
	w.wantHold(1, inventory.HoldExpired)
	w.wantSeats("0")
}

func TestAreaRefusals(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "....")
	for _, c := range []struct {
		seats []uint32
		want  error
	}{
		{[]uint32{inventory.AreaCode(2, 1)}, inventory.ErrUnknownArea},
		{[]uint32{0, inventory.AreaCode(0, 0)}, inventory.ErrBadRequest},
		{[]uint32{inventory.AreaCode(0, 1), inventory.AreaCode(0, 2)}, inventory.ErrDuplicateSeat},
		{[]uint32{4, inventory.AreaCode(0, 1)}, inventory.ErrUnknownSeat},
		{[]uint32{inventory.AreaCode(0, seating.MaxSeatsPerHold+1)}, inventory.ErrBadRequest},
		{[]uint32{inventory.AreaCode(0, 1), 0}, inventory.ErrBadRequest},
	} {
		w.unchanged(func() { w.wantError(c.want, w.hold(c.seats...)) })
	}
	w.unchanged(func() { w.wantError(inventory.ErrUnknownSeat, w.block("", inventory.AreaCode(0, 1))) })
	newWorld(t, 4).wantError(inventory.ErrUnknownArea, newWorld(t, 4).hold(inventory.AreaCode(0, 1)))
}

func TestAreasChangedSince(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "....")
	w.ok(w.hold(inventory.AreaCode(1, 1)))
	v := w.ok(w.hold(0, 1)).Version
	w.ok(w.hold(inventory.AreaCode(0, 1)))
	if got := w.event().AreasChangedSince(0, nil); !slices.Equal(got, []uint32{0, 1}) {
		t.Errorf("since 0: %v", got)
	}
	if got := w.event().AreasChangedSince(v, nil); !slices.Equal(got, []uint32{0}) {
		t.Errorf("since %d: %v", v, got)
	}
	if got := w.event().ChangedSince(0, nil); len(got) != 2 {
		t.Errorf("seats changed: %v", got)
	}
}

// Left returns true while a seat or a place can be claimed.
func TestLeft(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "..") // theatre also adds two standing areas
	left := func(want bool) {
		t.Helper()
		if got := w.event().HasSeatsLeft(); got != want {
			t.Errorf("left: %v, of %+v and %d areas", got, w.event().Counts(), w.event().Areas())
		}
	}
	left(true)
	seats := w.ok(w.hold(0, 1))
	left(true)
	var all []uint32
	for i := range w.event().Areas() {
		all = append(all, inventory.AreaCode(uint32(i), w.event().Area(i).Capacity))
	}
	places := w.ok(w.hold(all...))
	left(false)
	w.ok(w.release(places.Number, places.Token))
	left(true)
	w.ok(w.hold(all...))
	w.ok(w.release(seats.Number, seats.Token))
	left(true)
}

func TestLateMoneyTakesPlacesOfTheChannel(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "......")
	all := inventory.AreaCode(0, w.event().Area(0).Capacity)
	var out Result
	w.s.Apply(w.now, &Restrict{Places: []uint32{all}, Label: inventory.Label{Channel: "fans"}, Hash: fans}, &out)
	w.ok(out)
	w.ok(w.claimWith(fans, inventory.AreaCode(0, 2)))
	w.ok(w.pay(1))
	w.wait(15_000)
	w.ok(w.expire(100))
	w.reload()
	w.ok(w.report(1, ReportCaptured))
	w.wantCheckout(1, CheckoutCaptured)
	if a, lot := w.event().Area(0), w.event().Lots()[0]; a.Booked != 2 || a.Free() != 0 || lot.Taken != 2 {
		t.Errorf("the area is %+v, and its lot %+v", a, lot)
	}
}
