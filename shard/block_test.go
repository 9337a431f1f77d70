package shard

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

func TestBlockAndUnblock(t *testing.T) {
	w := newWorld(t, 5)
	if out := w.ok(w.block("camera", 1, 2)); out.Count != 2 || out.Version != 2 {
		t.Fatalf("answer is %+v", out)
	}
	w.wantSeats("03300")
	if got := w.event().Reason(1); got != "camera" {
		t.Fatalf("reason is %q", got)
	}
	// A seat that is already blocked does not count as a change, but gets the new reason.
	if out := w.ok(w.block("stage", 2, 3)); out.Count != 1 || out.Version != 3 {
		t.Fatalf("answer is %+v", out)
	}
	if a, b := w.event().Reason(1), w.event().Reason(2); a != "camera" || b != "stage" {
		t.Fatalf("reasons are %q and %q", a, b)
	}
	if out := w.ok(w.unblock(0, 1, 2)); out.Count != 2 || out.Version != 5 {
		t.Fatalf("answer is %+v", out)
	}
	w.wantSeats("00030")
	if a, b := w.event().Reason(1), w.event().Reason(2); a != "" || b != "" {
		t.Fatalf("reasons %q and %q outlived their block", a, b)
	}
}

func TestBlockRefusals(t *testing.T) {
	for name, tc := range map[string]struct {
		c    Block
		want error
		conf []inventory.Conflict
	}{
		"unknown event":   {Block{Event: 1, Seats: []uint32{0}}, ErrUnknownEvent, nil},
		"no seats":        {Block{}, inventory.ErrBadRequest, nil},
		"too many":        {Block{Seats: upTo(inventory.MaxBlockSeats + 1)}, inventory.ErrBadRequest, nil},
		"twice":           {Block{Seats: []uint32{2, 2}}, inventory.ErrDuplicateSeat, nil},
		"unsorted":        {Block{Seats: []uint32{3, 2}}, inventory.ErrBadRequest, nil},
		"unknown seat":    {Block{Seats: []uint32{2, inventory.MaxBlockSeats + 2}}, inventory.ErrUnknownSeat, nil},
		"reason too long": {Block{Seats: []uint32{2}, Reason: make([]byte, inventory.MaxReasonLen+1)}, inventory.ErrBadRequest, nil},
		"held and booked": {Block{Seats: []uint32{0, 1, 2}}, inventory.ErrSeatsUnavailable, []inventory.Conflict{{Seat: 0, Status: inventory.Held}, {Seat: 1, Status: inventory.Booked}}},
		"unblock held":    {Block{Seats: []uint32{0, 3}, Unblock: true}, inventory.ErrSeatsUnavailable, []inventory.Conflict{{Seat: 0, Status: inventory.Held}}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, inventory.MaxBlockSeats+2)
			w.ok(w.hold(0))
			w.ok(w.book(w.ok(w.hold(1)).Number, 0))
			w.ok(w.block("mine", 3))
			w.unchanged(func() {
				var out Result
				w.s.Apply(w.now, &tc.c, &out)
				w.wantError(tc.want, out)
				if !slices.Equal(out.Conflicts, tc.conf) {
					t.Errorf("conflicts are %v, want %v", out.Conflicts, tc.conf)
				}
			})
		})
	}
}

func TestBlockLargest(t *testing.T) {
	w := newWorld(t, inventory.MaxBlockSeats)
	w.ok(w.block("all", upTo(inventory.MaxBlockSeats)...))
	if c := w.event().Counts(); c.Blocked != inventory.MaxBlockSeats {
		t.Fatalf("counts are %+v", c)
	}
}

// Seats with an expired hold can be blocked. The block ends the hold.
func TestBlockOverLapsedHold(t *testing.T) {
	w := newWorld(t, 3)
	h := w.ok(w.holdFor(inventory.MinTTL, 0, 1))
	w.wait(inventory.MinTTL)
	if out := w.ok(w.block("", 1)); out.Count != 1 || out.Version != 5 {
		t.Fatalf("answer is %+v", out)
	}
	w.wantSeats("030")
	w.wantHold(h.Number, inventory.HoldExpired)
}
