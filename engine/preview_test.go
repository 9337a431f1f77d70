package engine_test

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/preview"
)

// refundsOf sums what the ledgers of all bookings count as refunded, and the part of it that staff owe.
func refundsOf(t *testing.T, e *engine.Engine) (refunded, owed int64) {
	t.Helper()
	enginetest.Drain(t, e)
	ids := make(map[string]bool)
	for _, ev := range must(e.Events(t.Context(), engine.EventFilter{}))(t).Items {
		for _, b := range must(e.Bookings(t.Context(), engine.BookingQuery{EventID: ev.EventID, Limit: 1000}))(t).Items {
			ids[b.BookingID] = true
		}
	}
	for id := range ids {
		if l := must(e.BookingByID(t.Context(), id))(t).Ledger; l != nil {
			refunded += l.Refunded
			owed += l.Owed
		}
	}
	return refunded, owed
}

// wantPreviewComesTrue checks a preview, cancels the event, and compares the preview with what the ledgers then say.
func wantPreviewComesTrue(t *testing.T, e *engine.Engine, event string, want preview.Cancellation) {
	t.Helper()
	refunded, owed := refundsOf(t, e)
	if got := must(e.PreviewCancellation(t.Context(), event))(t); !reflect.DeepEqual(got, want) {
		t.Errorf("previewed %+v, want %+v", got, want)
	}
	must(e.CancelEvent(t.Context(), engine.EventCancellation{EventID: event, Reason: "storm"}))(t)
	eventually(t, "no booking is left", func() bool {
		enginetest.Drain(t, e)
		return readCounts(t, e, event).Seats.Booked == 0
	})
	if all, byStaff := refundsOf(t, e); all-refunded != want.Refunds[0].Amount || byStaff-owed != want.Refunds[0].ByStaff {
		t.Errorf("refunded %d, of which staff owe %d; previewed %+v", all-refunded, byStaff-owed, want.Refunds)
	}
	if again := must(e.PreviewCancellation(t.Context(), event))(t); again.Bookings != 0 || len(again.Refunds) != 0 {
		t.Errorf("after the cancellation: %+v", again)
	}
}

func TestPreviewOfCancellationAgreesWithLedgers(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	providers := map[string]payment.Provider{"sandbox": payment.NewSandbox(0), "external": must(payment.NewExternal())(t)}
	spec := engine.EventSpec{Prices: map[string]engine.Money{"stalls": euros(1000), "circle": euros(1000)}}
	spec.SeatPrices = map[string]engine.SeatPrice{"C-1": {Money: euros(2500)}, "C-2": {Money: euros(0)}}
	e, ids := openHouse(t, engine.Config{Groups: 1, Payments: providers}, spec)
	id := ids[0]
	sell := func(seats ...string) engine.Booking {
		return awaitMoney(t, e, bookFor(t, e, "ann", id, seats...).BookingID, engine.PaymentCaptured)
	}

	cancelSeats(t, e, sell("A-1", "A-2"), "A-1") // 1000 are left
	cancelSeats(t, e, sell("A-3"))
	must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: sell("A-4", "A-5").BookingID, SeatIDs: []string{"A-4"}, Keep: new(euros(300))}))(t) // 1000
	must(e.GiveBack(ctx, engine.ResaleRequest{BookingID: sell("A-6", "A-7").BookingID}))(t)                                                       // 1000, without a ticket
	sell("A-6")                                                                                                                                   // 1000
	recordDispute(t, e, sell("A-8"), payment.DisputeLost, new(euros(400)))                                                                        // 600
	book(t, e, claim(t, e, engine.HoldRequest{EventID: id, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 3}}}))                           // 3000
	bookFor(t, e, "ann", id, "C-2")                                                                                                               // free
	must(e.MoveBooking(ctx, engine.MoveRequest{                                                                                                   // 1000, and 1500 by staff
		BookingID: sell("B-1").BookingID, Seats: map[string]string{"B-1": "C-1"}, PaymentMethod: "external", PaymentOptions: []byte(`{"reference":"till-1"}`),
	}))(t)
	must(e.ImportBookings(ctx, engine.ImportRequest{Items: []engine.ImportItem{{EventID: id, SeatIDs: []string{"B-2"}, OrderReference: "old", Amount: new(euros(700))}}}))(t)

	wantPreviewComesTrue(t, e, id, preview.Cancellation{
		Bookings: 9, Tickets: 10, Refunds: []preview.Refunds{{Currency: "EUR", Bookings: 8, Amount: 10800, ByProvider: 8600, ByStaff: 2200}},
	})
}

func TestPreviewOfCancellationWithOtherNights(t *testing.T) {
	t.Parallel()
	everyLayout(t, func(t *testing.T, e *engine.Engine, ids []string, _ *enginetest.Clock) {
		book(t, e, claim(t, e, engine.HoldRequest{Items: items(ids, "A-1", "A-2")}))
		book(t, e, claim(t, e, engine.HoldRequest{Items: items(ids[1:], "A-3")}))
		cancelSeats(t, e, book(t, e, claim(t, e, engine.HoldRequest{Items: items(ids, "A-4")})))
		bookFor(t, e, "bob", ids[0], "B-1")
		want := preview.Cancellation{Bookings: 2, Tickets: 3, MultiEventBookings: 2}
		amount := int64(8000)
		if must(e.Event(t.Context(), ids[1]))(t).Series != "" {
			want.MultiEventBookings = 0
			want.SeriesBookings = 2
			amount = 3000
		}
		want.Refunds = []preview.Refunds{{Currency: "EUR", Bookings: 2, Amount: amount, ByProvider: amount}}
		wantPreviewComesTrue(t, e, ids[1], want)
	})
}

func TestPreviewOfCancellationHasOnlyTheCallersMoney(t *testing.T) {
	t.Parallel()
	e := enginetest.Open(t)
	ids := []string{}
	for _, venue := range []string{"arena", "club", "hall"} {
		ids = append(ids, enginetest.Hall(t, e, func(s *engine.EventSpec) { s.VenueID = venue }))
	}
	book(t, e, claim(t, e, engine.HoldRequest{Items: slices.Concat(items(ids[:1], "A-1"), items(ids[1:2], "A-1", "A-2"), items(ids[2:], "A-1", "A-2", "A-3", "B-1"))}))
	for seats, venues := range map[int64][]string{2: {"club"}, 3: {"arena", "club"}, 6: {"club", "hall"}, 7: nil} {
		ctx := engine.WithCaller(t.Context(), engine.Caller{Identity: &access.Identity{Role: access.Shop, Venues: venues}})
		want := []preview.Refunds{{Currency: "EUR", Bookings: 1, Amount: seats * 6000, ByProvider: seats * 6000}}
		if got := must(e.PreviewCancellation(ctx, ids[1]))(t); !slices.Equal(got.Refunds, want) || got.MultiEventBookings != 1 {
			t.Errorf("for %v: %+v, want %+v", venues, got, want)
		}
	}
}

// TestPreviewOfManyBookings: no booking is lost or counted twice where one lock ends and the next begins.
func TestPreviewOfManyBookings(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	c := smallChart(26)
	id := eventOn(t, e, "large", c)
	var old []engine.ImportItem
	for _, seat := range idsOf(c) {
		old = append(old, engine.ImportItem{EventID: id, SeatIDs: []string{seat}, OrderReference: seat, Amount: new(euros(100))})
	}
	must(e.ImportBookings(t.Context(), engine.ImportRequest{Items: old}))(t)
	wantPreviewComesTrue(t, e, id, preview.Cancellation{
		Bookings: 260, Tickets: 260, Refunds: []preview.Refunds{{Currency: "EUR", Bookings: 260, Amount: 26000, ByStaff: 26000}},
	})
}

func TestPreviewOfChartChange(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{Prices: map[string]engine.Money{"stalls": euros(1000), "circle": euros(0)}})
	short := houseChart()
	short.Sections[0].Rows = short.Sections[0].Rows[:2]
	short.Sections[0].Rows[0].Seats[0].SeatID = "first"
	putChart(t, e, "short", short)
	move := engine.ChartChange{EventID: ids[0], ChartID: "short"}
	want := func(p preview.ChartChange) {
		t.Helper()
		got := must(e.PreviewChartChange(ctx, move))(t)
		got.Warnings = nil
		if !reflect.DeepEqual(got, p) {
			t.Errorf("%+v, want %+v", got, p)
		}
	}
	want(preview.ChartChange{Seats: 20, Standing: 20, AddedSeats: 1, RemovedSeats: 11})

	b := bookFor(t, e, "ann", ids[0], "A-1")
	for _, state := range []string{"booked", "for resale"} {
		if needed, ok := errors.AsType[*engine.SeatsUnavailableError](errOf(e.PreviewChartChange(ctx, move))); !ok || needed.Conflicts[0].SeatID != "A-1" {
			t.Errorf("a seat that is %s: %v", state, needed)
		}
		if state == "booked" {
			must(e.GiveBack(ctx, engine.ResaleRequest{BookingID: b.BookingID}))(t)
		}
	}
	move.Renamed = map[string]string{"A-1": "first"}
	want(preview.ChartChange{Seats: 20, Standing: 20, RemovedSeats: 10})
	if ev := readCounts(t, e, ids[0]); ev.ChartID != "house" || ev.SettingsVersion != 1 {
		t.Errorf("a preview has changed the event: %+v", ev)
	}

	must(e.ChangeChart(ctx, move))(t)
	move.Renamed = nil
	want(preview.ChartChange{Seats: 20, Standing: 20}) // the seats that left earlier are not removed again
	move.IfVersion = 1
	wantIs(t, "an old version", errOf(e.PreviewChartChange(ctx, move)), engine.ErrSettingsChanged)
}

func TestOrganizersListTheirOwn(t *testing.T) {
	t.Parallel()
	e := enginetest.Open(t)
	arena, berlin := organizer(t, "arena", "club"), organizer(t, "arena.berlin")
	named := houseChart()
	named.Name = `Große "Bühne"`
	putChart(t, e, "arena", smallChart(1))
	putChart(t, e, "arena", named)
	noError(t, storeRows(arena, e, "arena.seated", 2))
	noError(t, storeRows(berlin, e, "arena.berlin.seated", 3))
	for day, venue := range []string{"arena", "arena.berlin", "arena", "arena"} {
		spec := eventAt(venue, day+1)
		spec.ChartID = "arena"
		spec.Unpublished = day == 2
		must(e.CreateEvent(t.Context(), spec))(t)
	}

	charts := func(ctx context.Context, query string) (got []string) {
		for f := (engine.ChartFilter{Query: query, Limit: 1}); ; {
			page := must(e.Charts(ctx, f))(t)
			for _, c := range page.Items {
				got = append(got, fmt.Sprint(c.ChartID, " ", c.Seats, c.Standing, c.Events))
				if _, info, err := e.Chart(ctx, c.ChartID, ""); err != nil || info != c.ChartInfo {
					t.Errorf("listed %+v, stored %+v", c, info)
				}
			}
			f.After = page.Next
			if f.After == "" {
				return got
			}
		}
	}
	events := func(ctx context.Context, f engine.EventFilter) (days []string) {
		for f.Limit = 1; ; {
			page := must(e.Events(ctx, f))(t)
			for _, ev := range page.Items {
				days = append(days, ev.EventDate[9:])
			}
			f.After = page.Next
			if f.After == "" {
				return days
			}
		}
	}
	for i, c := range [][2][]string{
		{charts(arena, ""), {"arena 30 20 3", "arena.seated 20 0 0"}},
		{charts(berlin, ""), {"arena.berlin.seated 30 0 0"}},
		{charts(t.Context(), "SEATED"), {"arena.berlin.seated 30 0 0", "arena.seated 20 0 0"}},
		{charts(t.Context(), `"buhne`), {"arena 30 20 4"}},
		{charts(berlin, "buhne"), nil},
		{events(berlin, engine.EventFilter{}), {"1", "2", "4"}},
		{events(berlin, engine.EventFilter{Own: true}), {"2"}},
		{events(arena, engine.EventFilter{Own: true, Descending: true}), {"4", "3", "1"}},
		{events(arena, engine.EventFilter{Descending: true, From: "2099-01-02", To: "2099-01-03"}), {"3", "2"}},
		{events(arena, engine.EventFilter{Unpublished: true}), {"3"}},
		{events(berlin, engine.EventFilter{Unpublished: true}), nil},
	} {
		if !slices.Equal(c[0], c[1]) {
			t.Errorf("list %d is %q, want %q", i, c[0], c[1])
		}
	}
	if got := must(boxoffice.Of(e).Venues(arena, boxoffice.VenueFilter{}))(t).Items; !slices.Equal(got, []boxoffice.Venue{{VenueID: "arena", Events: 3}, {VenueID: "club"}}) {
		t.Errorf("venues: %+v", got)
	}
	ofOneEvent := engine.WithCaller(t.Context(), engine.Caller{Identity: &access.Identity{Role: access.Shop, Events: []string{"arena:2099-01-01"}}})
	wantIs(t, "the charts for a caller of one event", errOf(e.Charts(ofOneEvent, engine.ChartFilter{})), engine.ErrForbidden)
	wantIs(t, "the venues for a caller of one event", errOf(boxoffice.Of(e).Venues(ofOneEvent, boxoffice.VenueFilter{})), engine.ErrForbidden)
}
