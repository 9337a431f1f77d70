package engine_test

import (
	"errors"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/core/settings"
)

func wantSaleOver(t *testing.T, e *engine.Engine, id string) {
	t.Helper()
	_, err := e.Hold(t.Context(), engine.HoldRequest{EventID: id, SeatIDs: []string{"A-9"}, HolderID: "ada"})
	if _, isOver := errors.AsType[*engine.SaleOverError](err); !isOver {
		t.Errorf("a claim for %s: %v, want the sale to be over", id, err)
	}
}

func TestPastEventIsNotOnSale(t *testing.T) {
	t.Parallel()
	e, clock := inApril(t)
	ctx := t.Context()
	past := must(e.CreateEvent(ctx, inBerlin("opera", "2020-05-01")))(t)
	if past.Status != engine.EventEnded {
		t.Errorf("the past event is %s", past.Status)
	}
	wantSaleOver(t, e, past.EventID)
	clock.Advance(time.Hour)
	imported := must(e.ImportBookings(ctx, engine.ImportRequest{Items: []engine.ImportItem{
		{EventID: past.EventID, SeatIDs: []string{"A-1"}, OrderReference: "old-1"},
	}}))(t)
	if imported[0].Status != engine.ImportDone {
		t.Errorf("the import: %+v", imported)
	}

	coming := must(e.CreateEvent(ctx, inBerlin("opera", "2030-05-01")))(t).EventID
	wantSaleOver(t, e, must(copyEvent(t, e, coming, func(s *engine.EventSpec) { s.EventDate = "2020-05-02" }))(t).EventID)
	mustChange(t, e, coming, func(s *engine.EventSpec) { s.EventDate = "2020-05-03" })
	wantSaleOver(t, e, coming)

	// An explicit end keeps a past event on sale, until it is removed.
	mustChange(t, e, past.EventID, func(s *engine.EventSpec) { s.OffsaleAt = berlinTime(t, "2031-01-01 00:00") })
	hold(t, e, past.EventID, "A-2")
	mustChange(t, e, past.EventID, func(s *engine.EventSpec) { s.OffsaleAt = nil })
	wantSaleOver(t, e, past.EventID)
}

func TestSaleCannotBeginAfterTheDayOfItsEvent(t *testing.T) {
	t.Parallel()
	e, _ := inApril(t)
	spec := inBerlin("opera", "2030-05-01")
	spec.OnsaleAt = berlinTime(t, "2030-05-02 00:00")
	wantInvalid(t, "a new event", errOf(e.CreateEvent(t.Context(), spec)), "onsale_at")

	spec.OnsaleAt = berlinTime(t, "2030-04-20 10:00")
	id := must(e.CreateEvent(t.Context(), spec))(t).EventID
	earlier := func(s *engine.EventSpec) { s.EventDate = "2030-04-19" }
	wantInvalid(t, "an earlier date", errOf(change(t, e, id, earlier)), "onsale_at")
	wantInvalid(t, "an earlier copy", errOf(copyEvent(t, e, id, earlier)), "onsale_at")
	mustChange(t, e, id, func(s *engine.EventSpec) {
		earlier(s)
		s.OffsaleAt = berlinTime(t, "2030-04-21 10:00")
	})
}

func TestStoredSaleWithoutAnEndEndsWithItsDay(t *testing.T) {
	t.Parallel()
	e, clock := inApril(t)
	endless := func(date string) string {
		spec := inBerlin("opera", date)
		spec.Limits = &engine.Limits{PerHolder: 4, MaxHoldSeconds: 900}
		id := must(e.CreateEvent(t.Context(), spec))(t).EventID
		storeAsBefore(t, e, id, func(_ *settings.Settings, offsale *int64) { *offsale = 0 })
		return id
	}
	past, today := endless("2020-05-01"), endless("2030-04-01")
	room := must(e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "site", EventDate: "2020-05-01", WaitingRoom: &engine.WaitingRoom{Standalone: true}}))(t)
	clock.Advance(time.Minute)
	enginetest.Drain(t, e)
	wantSaleOver(t, e, past)
	hold(t, e, today, "A-1")

	clock.Advance(10 * time.Hour) // past midnight in Berlin
	enginetest.Drain(t, e)
	wantSaleOver(t, e, today)
	if ev := readCounts(t, e, today); !ev.OffsaleAt.Equal(*berlinTime(t, "2030-04-02 00:00")) || ev.Limits.PerHolder != 4 {
		t.Errorf("the ended event is %+v", ev)
	}
	if end := readCounts(t, e, room.EventID).OffsaleAt; end != nil {
		t.Errorf("the standalone room ends at %v", end)
	}
}
