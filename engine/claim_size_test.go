package engine_test

import (
	"errors"
	"testing"

	"github.com/usherhq/usher/engine"
)

// TestClaimSize: every way to claim keeps to the smallest and the largest claim.
func TestClaimSize(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 2}, engine.EventSpec{Limits: &engine.Limits{MinPerClaim: 2, MaxPerClaim: 3}}, engine.EventSpec{})
	id, one, pit := ids[0], []string{"A-1"}, func(n int) []engine.AreaRequest { return []engine.AreaRequest{{AreaID: "pit", Quantity: n}} }
	wrong := []engine.HoldRequest{
		{EventID: id, SeatIDs: one},
		{EventID: id, SeatIDs: []string{"A-1", "A-2", "A-3", "A-4"}},
		{EventID: id, SeatIDs: one, Mode: engine.ModeLease},
		{EventID: id, SeatIDs: one, Mode: engine.ModeAuto},
		{EventID: id, SeatIDs: one, Mode: engine.ModeSkipLocked},
		{EventID: id, SeatIDs: one, Areas: pit(3)},
		{EventID: id, Areas: pit(1)},
		{EventID: id, Best: &engine.BestRequest{Quantity: 4}},
		{Items: []engine.ItemRequest{{EventID: ids[1], SeatIDs: one}, {EventID: id, SeatIDs: one}}},
		{Items: []engine.ItemRequest{{EventID: ids[1], SeatIDs: one}, {EventID: id, SeatIDs: one}}, AnyOf: true, IdempotencyKey: "any"},
	}
	for i := range wrong {
		wrong[i].HolderID = "ada"
		refused(t, e, wrong[i], engine.ErrClaimSize)
	}
	for i, r := range e.HoldMany(testContext(t), wrong) {
		var size *engine.ClaimSizeError
		if !errors.As(r.Err, &size) || size.EventID != id || size.Min != 2 || size.Max != 3 {
			t.Errorf("%+v among many: %v", wrong[i], r.Err)
		}
	}
	claim(t, e, engine.HoldRequest{EventID: id, SeatIDs: one, Areas: pit(1)})
	hold(t, e, id, "B-1", "B-2", "B-3")
}

// TestRepeatedClaimOutlivesItsLimits: who repeats a claim gets its hold, although a new claim like it would be refused by now.
func TestRepeatedClaimOutlivesItsLimits(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 2}, engine.EventSpec{}, engine.EventSpec{})
	both := func(seat string) []engine.ItemRequest {
		return []engine.ItemRequest{{EventID: ids[0], SeatIDs: []string{seat}}, {EventID: ids[1], SeatIDs: []string{seat}}}
	}
	claims := []engine.HoldRequest{
		{EventID: ids[0], SeatIDs: []string{"A-1"}, IdempotencyKey: "plain"},
		{Items: both("A-1"), AnyOf: true, IdempotencyKey: "the second"},
		{Items: both("A-2"), IdempotencyKey: "both"},
	}
	var first []string
	for i := range claims {
		claims[i].HolderID = "ada"
		h, err := e.Hold(testContext(t), claims[i])
		if err != nil {
			t.Fatal(err)
		}
		first = append(first, h.HoldID)
	}
	for _, id := range ids {
		mustChange(t, e, id, func(s *engine.EventSpec) { s.Limits = &engine.Limits{MinPerClaim: 2} })
	}
	for i, r := range claims {
		if h, err := e.Hold(testContext(t), r); err != nil || h.HoldID != first[i] {
			t.Errorf("%s: %s, %v; want %s", r.IdempotencyKey, h.HoldID, err, first[i])
		}
	}
}
