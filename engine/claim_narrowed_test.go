package engine_test

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/shard"
)

// TestNarrowedEventTakesOnlyCheckedClaims: a claim without terms is what a node sends that lacks the change.
func TestNarrowedEventTakesOnlyCheckedClaims(t *testing.T) {
	t.Parallel()
	for name, narrow := range map[string]func(*engine.EventSpec){
		"most seats":     func(s *engine.EventSpec) { s.Limits = &engine.Limits{MaxPerClaim: 2} },
		"least seats":    func(s *engine.EventSpec) { s.Limits = &engine.Limits{MinPerClaim: 2} },
		"companions":     func(s *engine.EventSpec) { s.PairCompanions = true },
		"no guests":      func(s *engine.EventSpec) { s.GuestCheckout = false },
		"known guests":   func(s *engine.EventSpec) { s.ConfirmEmail = true },
		"nothing at all": func(s *engine.EventSpec) { s.Name = "Another name" },
	} {
		t.Run(name, func(t *testing.T) {
			e, ids := openHouse(t, engine.Config{Mail: new(enginetest.Mailbox)}, engine.EventSpec{GuestCheckout: true})
			ref := refOf(t, e, ids[0])
			early := engine.HoldRequest{EventID: ref.ID, SeatIDs: []string{"A-3", "A-1", "A-2"}, HolderID: "ada", IdempotencyKey: "early"}
			first := must(e.Hold(t.Context(), early))(t)
			must(change(t, e, ref.ID, narrow))(t)

			want := engine.ErrSettingsChanged
			if name == "nothing at all" {
				want = nil
			}
			unchecked := &shard.Hold{Event: ref.No, Seats: []uint32{7}, TTL: 60_000, Holder: []byte("bob")}
			wantIs(t, "a claim without terms", errOf(e.Parts().Replicas.Commit(t.Context(), ref.Group, unchecked)), want)

			h := hold(t, e, ref.ID, "A-5", "A-4")
			if h.Amount.Amount != 2000 {
				t.Errorf("a new hold costs %v", h.Amount)
			}
			if h.SeatIDs[0] != "A-5" || h.Price().Places[0].SeatID != "A-5" {
				t.Errorf("a new hold has %v at %+v, which is not the request's order", h.SeatIDs, h.Price().Places)
			}
			if again := must(e.Hold(t.Context(), early))(t); again.HoldID != first.HoldID || !slices.Equal(again.SeatIDs, first.SeatIDs) {
				t.Errorf("a retry gets %+v", again)
			}
		})
	}
}
