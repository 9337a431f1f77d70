package engine_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/tax"
)

func (n *inn) span(first, last int) engine.SpanQuery {
	return engine.SpanQuery{EventID: n.ids[first], Through: n.ids[last]}
}

func (n *inn) seatsQuery(first, last int) engine.SpanSeatsQuery {
	return engine.SpanSeatsQuery{EventID: n.ids[first], Through: n.ids[last]}
}

func (n *inn) availability(first, last int) engine.Availability {
	return must(n.Spans().Availability(n.t.Context(), n.span(first, last)))(n.t)
}

// freeRooms describes a map by its available seats, and the free places of its areas.
func freeRooms(m *engine.SeatMap) string {
	var free []string
	for i := range m.Seats {
		if m.Status(i) == engine.SeatAvailable {
			free = append(free, m.Chart.ID(uint32(i)))
		}
	}
	for _, a := range m.Areas {
		free = append(free, fmt.Sprint(a.AreaID, "=", a.Free))
	}
	return strings.Join(free, " ")
}

func TestSpanHasWhatIsFreeThroughout(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, func(night int, s *engine.EventSpec) {
		if night == 2 {
			s.Prices["double"] = euros(140_00)
		}
	})
	ctx := t.Context()
	n.same("events", must(n.Spans().Events(ctx, n.span(1, 3)))(t), n.ids[1:])
	n.same("doubles", n.availability(0, 2).Categories["double"], engine.SpanOffer{Left: 3, Amount: euros(345_00)})
	before := must(n.Spans().Seats(ctx, n.seatsQuery(0, 1)))(t)

	claim(t, n.Engine, n.stay(0, 0, "101", "103"))
	beds := n.stay(1, 1, "102", "103")
	beds.Areas = []engine.AreaRequest{{AreaID: "dorm", Quantity: 3}}
	claim(t, n.Engine, beds)
	m := must(n.Spans().Seats(ctx, n.seatsQuery(0, 1)))(t)
	n.same("the map", freeRooms(m), "201 dorm=1")
	n.same("a newer version", m.Version > before.Version, true)
	a := n.availability(0, 1)
	bed := engine.SpanOffer{Left: 1, Amount: euros(65_00)}
	n.same("categories", a.Categories, map[string]engine.SpanOffer{"double": {}, "suite": {Left: 1, Amount: euros(405_00)}, "bed": bed})
	n.same("areas", a.Areas, map[string]engine.SpanOffer{"dorm": bed})
	n.same("status", a.Status, engine.CalendarOnSale)
	for _, night := range must(boxoffice.Of(n.Engine).Calendar(ctx, boxoffice.CalendarQuery{EventID: n.ids[0], Limit: 2}))(t).Items {
		n.same("doubles in the calendar", (*night.Categories)[0], boxoffice.CategoryCount{Name: "double", Left: 1})
	}

	rest := n.stay(0, 1, "201")
	rest.Areas = []engine.AreaRequest{{AreaID: "dorm", Quantity: 1}}
	claim(t, n.Engine, rest)
	n.same("status", n.availability(0, 1).Status, engine.CalendarSoldOut)
	_, err := n.Spans().Availability(ctx, engine.SpanQuery{EventID: n.ids[0]})
	wantInvalid(t, "no end", err, "through")
	_, err = n.Spans().Seats(ctx, n.seatsQuery(1, 0))
	wantInvalid(t, "backwards", err, "through")
}

// The nights differ in their prices, taxes, fees and charts, and one is free of charge.
func TestAvailabilityCostsWhatQuotesSay(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, func(night int, s *engine.EventSpec) {
		s.Fees["card"] = engine.Fee{Per: engine.PerBooking, Percent: 3_33}
		s.Fees["linen"] = engine.Fee{Per: engine.PerTicket, Percent: engine.Percent(1_11 * (night + 1))}
		s.Taxes = tax.Rates{"VAT": {Percent: 7_70, Included: night == 1}}
		switch night {
		case 1:
			s.SeatPrices = map[string]engine.SeatPrice{"101": {Money: euros(133_33)}, "103": {Money: euros(77_77)}}
		case 3:
			s.Prices = categoryPrices{"double": euros(0), "suite": euros(0), "bed": euros(0)}
			s.Fees = nil
			s.Taxes = nil
		}
	})
	rebuilt := innChart()
	rebuilt.Sections[0].Rows[0].Seats[1].Category = "suite"
	rebuilt.Sections[0].Rows[0].Seats = rebuilt.Sections[0].Rows[0].Seats[1:]
	putChart(t, n.Engine, "rebuilt", rebuilt)
	for i, date := range []string{dateOf(4), dateOf(5)} {
		n.ids = append(n.ids, must(n.CreateEvent(t.Context(), engine.EventSpec{
			VenueID: "inn", ChartID: "rebuilt", Series: "inn", EventDate: date,
			Prices: categoryPrices{"double": euros(90_00), "suite": euros(210_00 + int64(i)), "bed": euros(31_00)},
		}))(t).EventID)
	}
	claim(t, n.Engine, n.stay(5, 5, "201"))
	claim(t, n.Engine, n.stay(2, 2, "103"))

	for first := range n.ids {
		for last := first; last < len(n.ids); last++ {
			want := map[string][]int64{}
			m := must(n.Spans().Seats(t.Context(), n.seatsQuery(first, last)))(t)
			for seat := range uint32(m.Seats) {
				if m.Status(int(seat)) == engine.SeatAvailable {
					q := must(n.quote(n.stay(first, last, m.Chart.ID(seat))))(t)
					want[m.Chart.Category(seat)] = append(want[m.Chart.Category(seat)], q.Amount.Amount)
				}
			}
			bed := engine.HoldRequest{EventID: n.ids[first], Through: n.ids[last], Areas: []engine.AreaRequest{{AreaID: "dorm", Quantity: 1}}}
			want["bed"] = slices.Repeat([]int64{must(n.quote(bed))(t).Amount.Amount}, 4)

			for category, got := range n.availability(first, last).Categories {
				what := fmt.Sprint(category, " from ", first, " through ", last)
				amounts := want[category]
				n.same(what, got.Left, len(amounts))
				if len(amounts) > 0 {
					n.same(what, got.Amount.Amount, slices.Min(amounts))
					n.same(what, max(got.Amount.Amount, got.MaxAmount.Amount), slices.Max(amounts))
					n.same(what+" has a range", got.MaxAmount != engine.Money{}, slices.Min(amounts) < slices.Max(amounts))
				}
			}
		}
	}
}

func TestSpanThatIsNotOnSaleHasNothingLeft(t *testing.T) {
	t.Parallel()
	onsale := firstNight.Add(time.Hour)
	n := openInn(t, 6, func(night int, s *engine.EventSpec) {
		switch night {
		case 0:
			s.OffsaleAt = &onsale
		case 2:
			s.OnsaleAt = &onsale
		case 4:
			s.Unpublished = true
		}
	})
	ctx := t.Context()
	a := n.availability(1, 3)
	n.same("status", a.Status, engine.CalendarUpcoming)
	n.same("the sale", a.OnsaleAt.Equal(onsale), true)
	n.same("doubles", a.Categories["double"], engine.SpanOffer{})

	n.clock.Advance(2 * time.Hour)
	enginetest.Drain(t, n.Engine)
	n.same("doubles", n.availability(1, 3).Categories["double"].Left, 3)
	_, err := n.Spans().Availability(ctx, n.span(0, 1))
	n.same("over", errors.Is(err, engine.ErrSaleOver), true)
	visitor := engine.WithCaller(ctx, engine.Caller{Identity: &access.Identity{Role: access.Nobody}})
	_, err = n.Spans().Availability(visitor, n.span(3, 5))
	n.same("unpublished", errors.Is(err, engine.ErrNotOnSale), true)
	must(n.CancelEvent(ctx, engine.EventCancellation{EventID: n.ids[2], Reason: "flood"}))(t)
	_, err = n.Spans().Seats(ctx, n.seatsQuery(1, 3))
	_, cancelled := errors.AsType[*engine.EventCancelledError](err)
	n.same("cancelled", cancelled, true)
}

func TestSpanMapHasAChannelsSeats(t *testing.T) {
	t.Parallel()
	n := openInn(t, 2, func(_ int, s *engine.EventSpec) {
		s.Channels = map[string]engine.Channel{"agent": {Key: "a-long-secret-key", SeatIDs: []string{"101"}}}
	})
	q := n.seatsQuery(0, 1)
	n.same("for all", freeRooms(must(n.Spans().Seats(t.Context(), q))(t)), "102 103 201 dorm=4")
	n.same("doubles", n.availability(0, 1).Categories["double"].Left, 2)
	q.ChannelKey = "a-long-secret-key"
	n.same("with the key", freeRooms(must(n.Spans().Seats(t.Context(), q))(t)), "101 102 103 201 dorm=4")
	q.ChannelKey = "another-secret-key"
	_, err := n.Spans().Watch(t.Context(), q)
	n.same("a wrong key", errors.Is(err, engine.ErrUnknownChannel), true)
}

func TestSpanWatcherFollowsItsNights(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		end := firstNight.Add(time.Minute)
		n := openInn(t, 3, func(_ int, s *engine.EventSpec) { s.OffsaleAt = &end })
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		w := must(n.Spans().Watch(ctx, n.seatsQuery(0, 2)))(t)
		defer w.Close()
		next := func() string { return freeRooms(must(w.Next(ctx))(t)) }
		later := func(change func()) { time.AfterFunc(time.Millisecond, change) }
		n.same("at first", next(), "101 102 103 201 dorm=4")
		later(func() { claim(t, n.Engine, n.stay(2, 2, "102")) })
		n.same("after a claim", next(), "101 103 201 dorm=4")

		spec := nightBetween(1)
		added := must(n.CreateEvent(ctx, spec))(t).EventID
		n.same("with another night", next(), "101 103 201 dorm=4")
		later(func() {
			claim(t, n.Engine, engine.HoldRequest{EventID: added, SeatIDs: []string{"201"}, HolderID: "bob"})
		})
		n.same("after a claim of that night", next(), "101 103 dorm=4")

		later(func() { n.clock.Advance(2 * time.Minute) })
		_, err := w.Next(ctx)
		n.same("the end of the sale", errors.Is(err, engine.ErrSaleOver), true)
		w.Close()
		_, err = w.Next(ctx)
		n.same("closed", err, engine.ErrClosed)
	})
}

// BenchmarkSpanAvailability reads 14 nights of a hotel with 500 rooms in five categories, and a year on sale.
func BenchmarkSpanAvailability(b *testing.B) {
	ctx := b.Context()
	e := enginetest.Open(b)
	hotel := &chart.Chart{Name: "Hotel", Sections: []chart.Section{{Name: "House"}}}
	prices := categoryPrices{}
	for floor := range 5 {
		category := fmt.Sprint("class", floor)
		hotel.Categories = append(hotel.Categories, chart.Category{Name: category})
		prices[category] = euros(int64(100_00 + 20_00*floor))
		row := chart.Row{Name: fmt.Sprint(floor)}
		for door := range 100 {
			id := fmt.Sprint(100*floor + door)
			row.Seats = append(row.Seats, chart.Seat{SeatID: id, Number: id, Category: category})
		}
		hotel.Sections[0].Rows = append(hotel.Sections[0].Rows, row)
	}
	_, _, err := e.PutChart(ctx, "hotel", hotel)
	noError(b, err)
	var ids []string
	for night := range 365 {
		s := engine.EventSpec{VenueID: "hotel", ChartID: "hotel", Series: "hotel", EventDate: firstNight.AddDate(0, 0, 1+night).Format(time.DateOnly), Prices: prices}
		s.Fees = map[string]engine.Fee{"cleaning": {Per: engine.PerBooking, Amount: new(euros(5_00))}}
		s.Taxes = tax.Rates{"VAT": {Percent: 7_00}}
		ids = append(ids, must(e.CreateEvent(ctx, s))(b).EventID)
	}
	for stay := range 2000 {
		first := stay * 7 % 350
		r := engine.HoldRequest{EventID: ids[first], Through: ids[first+stay%7], Best: &engine.BestRequest{Quantity: 1}, HolderID: fmt.Sprint("guest", stay)}
		must(e.Hold(ctx, r))(b)
	}
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		first := i % 350
		if _, err := e.Spans().Availability(ctx, engine.SpanQuery{EventID: ids[first], Through: ids[first+13]}); err != nil {
			b.Fatal(err)
		}
	}
}

func TestSpansAreReadBesideAnEvictedNight(t *testing.T) {
	t.Parallel()
	n := openInn(t, 1, nil)
	for _, date := range []string{"2031-01-20", "2031-01-21"} {
		spec := engine.EventSpec{VenueID: "inn", ChartID: "inn", Series: "inn", EventDate: date}
		n.ids = append(n.ids, must(n.CreateEvent(t.Context(), spec))(t).EventID)
	}
	n.clock.Advance(5 * 24 * time.Hour)
	n.clock.Advance(32 * 24 * time.Hour)
	eventually(t, "the first night is evicted", func() bool { return n.IsArchived(n.ids[0]) })

	_, err := n.Spans().Watch(t.Context(), n.seatsQuery(0, 2))
	n.same("a watch of the past night is refused", errors.Is(err, engine.ErrSaleOver), true)
	past := n.stay(0, 2)
	past.IdempotencyKey = "late"
	refused(t, n.Engine, past, engine.ErrSaleOver)
	n.same("the doubles that are left later", n.availability(1, 2).Categories["double"].Left, 3)
	n.same("the first night is still evicted", n.IsArchived(n.ids[0]), true)
}

func TestSpanIsReplayedAfterANightIsUnpublished(t *testing.T) {
	t.Parallel()
	n := openInn(t, 3, nil)
	ctx := asBuyer(t, "ada")
	r := n.stay(0, 2)
	r.IdempotencyKey = "once"
	first := must(n.Hold(ctx, r))(t)
	must(n.ChangeEvent(t.Context(), engine.EventChange{EventID: n.ids[1], Change: func(s *engine.EventSpec) error {
		s.Unpublished = true
		return nil
	}}))(t)
	n.same("the retry", must(n.Hold(ctx, r))(t).HoldID, first.HoldID)
}

func TestRefusedSpanNamesNoUnpublishedEvent(t *testing.T) {
	t.Parallel()
	for name, isMoved := range map[string]bool{"parallel": false, "moved into the span": true} {
		t.Run(name, func(t *testing.T) {
			n := openInn(t, 3, func(_ int, s *engine.EventSpec) { s.ShowTime = "20:00" })
			spec := engine.EventSpec{
				VenueID: "inn", ChartID: "inn", Series: "inn", EventDate: firstNight.AddDate(0, 0, 2).Format(time.DateOnly),
				ShowTime: "20:00", Space: "secret", Unpublished: true,
			}
			if isMoved {
				spec.ShowTime = "22:00"
			}
			secret := must(n.CreateEvent(t.Context(), spec))(t).EventID
			r := n.stay(0, 2)
			if isMoved {
				r = n.stay(0, 1)
				must(n.ChangeEvent(t.Context(), engine.EventChange{EventID: secret, Change: func(s *engine.EventSpec) error {
					s.ShowTime = "19:00"
					return nil
				}}))(t)
			}

			if _, err := n.Hold(asBuyer(t, "ada"), r); !errors.Is(err, engine.ErrNotOnSale) || strings.Contains(err.Error(), secret) {
				t.Errorf("a buyer is told: %v", err)
			}
			if _, err := n.Hold(t.Context(), r); err == nil || !strings.Contains(err.Error(), secret) {
				t.Errorf("staff are told: %v", err)
			}
		})
	}
}
