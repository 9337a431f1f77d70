package engine_test

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine"
)

func TestACompanionSeatNeedsAWheelchairSpace(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{}, engine.EventSpec{PairCompanions: true}, engine.EventSpec{})
	ctx := t.Context()
	alone := []string{"C-10"}
	buyer := engine.WithCaller(ctx, engine.BuyerCaller("ann"))
	for _, r := range []engine.HoldRequest{
		{EventID: ids[0], SeatIDs: alone},
		{EventID: ids[0], SeatIDs: alone, AtCounter: true},
		{EventID: ids[0], Best: &engine.BestRequest{Quantity: 1, Companion: 1}},
		{Items: items([]string{ids[1], ids[0]}, alone...)},
	} {
		r.HolderID = "ann"
		wantIs(t, fmt.Sprint(r), errOf(e.Hold(buyer, r)), engine.ErrCompanionAlone)
	}
	wantIs(t, "a quote", errOf(e.Quote(buyer, engine.QuoteRequest{EventID: ids[0], SeatIDs: alone})), engine.ErrCompanionAlone)
	pair := hold(t, e, ids[0], "C-9", "C-10")
	wantIs(t, "a party", errOf(e.JoinWaitlist(ctx, engine.WaitRequest{EventID: ids[0], HolderID: "ben", Quantity: 1, Companion: 1})), engine.ErrCompanionAlone)
	wantIs(t, "in two steps", errOf(e.ChangeHold(ctx, engine.HoldChange{HoldID: pair.HoldID, SeatIDs: &alone})), engine.ErrCompanionAlone)
	byStaff := must(e.ChangeHold(ctx, engine.HoldChange{HoldID: pair.HoldID, SeatIDs: &alone, AtCounter: true}))(t)
	must(e.ChangeHold(ctx, engine.HoldChange{HoldID: byStaff.HoldID, SeatIDs: &[]string{"A-1", "C-10"}}))(t) // no worse than before

	earlier := engine.HoldRequest{EventID: ids[1], HolderID: "ann", SeatIDs: alone, IdempotencyKey: "once"}
	first := must(e.Hold(ctx, earlier))(t)
	must(change(t, e, ids[1], func(s *engine.EventSpec) { s.PairCompanions = true }))(t)
	if again := must(e.Hold(ctx, earlier))(t); again.HoldID != first.HoldID {
		t.Errorf("a retry got %s, and not %s", again.HoldID, first.HoldID)
	}
}
