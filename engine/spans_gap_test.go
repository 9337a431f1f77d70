package engine_test

import (
	"errors"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/invalid"
)

func wantSubcode(t *testing.T, what string, err error, subcode invalid.Subcode) {
	t.Helper()
	bad, ok := errors.AsType[*engine.InvalidError](err)
	if !ok || bad.Subcode != subcode || engine.OutcomeOf(err) != engine.OutcomeNotApplied {
		t.Errorf("%s: %v, want the subcode %s", what, err, subcode)
	}
}

// withoutThirdNight gives the events of an inn the nights 0, 1, 3, 4 and so on.
func withoutThirdNight(i int, s *engine.EventSpec) {
	if i >= 2 {
		s.EventDate = dateOf(i + 1)
	}
}

func TestStayIsNotSoldOverAMissingNight(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, withoutThirdNight)
	ctx := t.Context()
	n.take(n.stay(0, 1, "103"), 205_00) // so that the nights are cached
	n.take(n.stay(2, 3, "103"), 205_00)

	across := n.stay(1, 2, "101")
	span := engine.SpanQuery{EventID: across.EventID, Through: across.Through}
	imported := engine.ImportItem{EventID: across.EventID, Through: across.Through, SeatIDs: across.SeatIDs, HolderID: "ada"}
	imported.OrderReference = "A-1"
	early := n.sell(n.stay(0, 1, "102"))
	for what, err := range map[string]error{
		"a claim":      errOf(n.Hold(ctx, across)),
		"a batch":      n.HoldMany(ctx, []engine.HoldRequest{across})[0].Err,
		"a quote":      errOf(n.quote(across)),
		"availability": errOf(n.Spans().Availability(ctx, span)),
		"the map":      errOf(n.Spans().Seats(ctx, engine.SpanSeatsQuery{EventID: span.EventID, Through: span.Through})),
		"an extension": errOf(n.MoveBooking(ctx, early.nights(-1, 2))),
		"a shift":      errOf(n.MoveBooking(ctx, early.nights(1, 2))),
		"an import":    must(n.ImportBookings(ctx, engine.ImportRequest{Items: []engine.ImportItem{imported}}))(t)[0].Err,
	} {
		wantSubcode(t, what, err, invalid.MissingNight)
	}

	spec := innNight(2)
	must(n.CreateEvent(ctx, spec))(t)
	n.same("the nights, once all exist", len(claim(t, n.Engine, across).Items), 3)
}

func TestStayThatListsItsNightsMaySkipADate(t *testing.T) {
	t.Parallel()
	n := openInn(t, 5, withoutThirdNight)
	s := n.sell(n.stay(1, 1, "101"))
	s.move(engine.MoveRequest{Nights: []engine.StayNight{{EventID: n.ids[1]}, {EventID: n.ids[2]}}}, 100_00)
	s.move(s.nights(-1, 3), 100_00)
	s.move(s.nights(-1, 2), -100_00)

	// An adjustment is for the nights that exist.
	more := engine.Adjustment{IdempotencyKey: "a fifth bed", Counts: engine.Counts{"dorm": 1}, Through: n.ids[4]}
	must(n.Stock(n.ids[0]).Apply(t.Context(), more))(t)
}

func TestStayIsNotSoldWithANightThatHasNoPrices(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, func(night int, s *engine.EventSpec) {
		if night >= 2 {
			s.Prices = nil
		}
	})
	s := n.sell(n.stay(0, 1, "101"))
	wantInvalid(t, "a claim", errOf(n.Hold(t.Context(), n.stay(1, 2, "102"))), "through")
	wantInvalid(t, "an extension", errOf(n.MoveBooking(t.Context(), s.nights(-1, 2))), "through")
	claim(t, n.Engine, n.stay(2, 3, "102"))
}
