package shard

import (
	"testing"

	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

func TestGateWantsAdmission(t *testing.T) {
	w := theatre(t, inventory.Rules{Gated: true}, 1, "....")
	w.unchanged(func() { w.wantError(inventory.ErrAdmissionRequired, w.hold(0)) })
	w.wantError(inventory.ErrAdmissionRequired, w.claim(items(bestOf(0, 1))))
	var out Result
	w.s.Apply(w.now, &Hold{Seats: []uint32{0}, TTL: inventory.MinTTL, Holder: []byte("ann"), Admitted: true}, &out)
	w.ok(out)
	c := items(night(0, 1))
	c.Admitted = true
	w.ok(w.claim(c))
}

// The state machine enforces the orphan policy, so a plain Hold cannot avoid it.
func TestOrphansOfAPlainHold(t *testing.T) {
	w := theatre(t, inventory.Rules{Orphans: seating.OrphansForbid}, 1, ".....")
	w.unchanged(func() { w.wantConflicts(w.wantError(inventory.ErrOrphanSeats, w.hold(1, 2)), 0) })
	w.wantConflicts(w.wantError(inventory.ErrOrphanSeats, w.hold(1, 3)), 0, 2, 4)
	w.ok(w.hold(0, 1, 2))
	w.wantError(inventory.ErrOrphanSeats, w.hold(3))
	w.ok(w.hold(3, 4))
}

func TestOrphansThatCannotBeHelped(t *testing.T) {
	w := theatre(t, inventory.Rules{Orphans: seating.OrphansAvoid}, 1, "...")
	w.wantError(inventory.ErrOrphanSeats, w.hold(1))
	w.ok(w.hold(0, 1)) // all but one
	w.ok(w.hold(2))
}

// Seats of an expired hold count as free, before and after a sweep.
func TestOrphansBesideALapsedHold(t *testing.T) {
	w := theatre(t, inventory.Rules{Orphans: seating.OrphansForbid}, 1, "....")
	w.ok(w.holdFor(inventory.MinTTL, 2, 3))
	w.wantError(inventory.ErrOrphanSeats, w.hold(0))
	w.wait(inventory.MinTTL)
	w.wantError(inventory.ErrOrphanSeats, w.hold(0, 1, 2))
	w.ok(w.hold(0, 1))
}

// A claim can ask for a stricter orphan policy than its event's, never for a weaker one.
func TestOrphansOfAClaim(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "....")
	it := night(0, 1)
	it.Orphans = seating.OrphansForbid
	w.wantError(inventory.ErrOrphanSeats, w.claim(items(it)))
	w.ok(w.claim(items(night(0, 1))))
	w = theatre(t, inventory.Rules{Orphans: seating.OrphansForbid}, 1, "....")
	w.wantError(inventory.ErrOrphanSeats, w.claim(items(night(0, 1))))
}

// The same for a claim with a policy of its own, on an event without one: expired holds end first.
func TestOrphansOfAClaimBesideALapsedHold(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "....")
	w.ok(w.holdFor(inventory.MinTTL, 1, 2, 3))
	w.wait(inventory.MinTTL)
	it := night(0, 0, 1)
	it.Orphans = seating.OrphansForbid
	w.wantGranted(w.claim(items(it)), []uint32{0, 1})
	w.ok(w.release(2, 0))
	w.ok(w.holdFor(inventory.MinTTL, 1))
	w.wait(inventory.MinTTL)
	it = night(0, 0, 2, 3) // leaves seat 1 as an orphan
	it.Orphans = seating.OrphansForbid
	w.wantError(inventory.ErrOrphanSeats, w.claim(items(it)))
}

func TestRulesWithoutAPlan(t *testing.T) {
	w := worldWith(t, 4, CreateEvent{Rules: inventory.Rules{Orphans: seating.OrphansAvoid, PerHolder: 2}})
	w.wantError(inventory.ErrNoPlan, w.hold(0))
	w = newWorld(t, 4)
	w.wantError(inventory.ErrNoPlan, w.claim(items(bestOf(0, 1))))
	w.ok(w.claim(items(night(0, 1))))
}

func TestRulesStayThroughASnapshot(t *testing.T) {
	rules := inventory.Rules{PerHolder: 3, Orphans: seating.OrphansAvoid, Gated: true}
	w := theatre(t, rules, 1, "....")
	w.reload()
	if got := w.event().Rules(); got != rules || w.event().Plan() == nil || w.event().Areas() != 2 {
		t.Fatalf("rules %+v, plan %v, %d areas", got, w.event().Plan(), w.event().Areas())
	}
	var out Result
	w.s.Apply(w.now, &CreateEvent{ID: "x", Chart: [32]byte{1}, Rules: inventory.Rules{Orphans: 3}}, &out)
	w.wantError(inventory.ErrBadRequest, out)
	w.s.Apply(w.now, &CreateEvent{ID: "x", Chart: [32]byte{1}, Plan: [32]byte{99}}, &out)
	w.wantError(ErrUnknownChart, out)
	w.s.Apply(w.now, &CreateEvent{ID: "x", Chart: [32]byte{1}, Plan: [32]byte{1}}, &out)
	w.wantError(seating.ErrBadPlan, out)
}

// An orphan is reported before a full idempotency table. RefuseHold does not look for orphans, so it must not
// refuse.
func TestOrphansComeBeforeAFullTable(t *testing.T) {
	w := theatre(t, inventory.Rules{Orphans: seating.OrphansForbid}, 1, ".....")
	first := w.event()
	var out Result
	w.s.Apply(w.now, &CreateEvent{ID: "x", Chart: first.Chart(), Plan: first.PlanSum(), Rules: first.Rules(), MaxKeys: 1}, &out)
	night := w.ok(out).Event
	keyed := func(k byte, seats ...uint32) *Hold {
		return &Hold{Event: night, Seats: seats, TTL: inventory.MinTTL, Holder: []byte("ann"), Key: key(k, 1)}
	}
	w.s.Apply(w.now, keyed(1, 0), &out)
	w.ok(out)
	if w.s.RefuseHold(w.now, keyed(2, 2), &out) {
		t.Fatalf("settled as %v", out.Err)
	}
	w.s.Apply(w.now, keyed(2, 2), &out)
	w.wantError(inventory.ErrOrphanSeats, out)
	w.s.Apply(w.now, keyed(2, 1), &out)
	w.wantError(inventory.ErrIdempotencyFull, out)
}
