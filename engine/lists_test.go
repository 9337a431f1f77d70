package engine_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/core/paging"
)

// wantShortPages reads a list with the largest limit. It must need several pages, none much beyond the limit on bytes, and have
// count items, each once.
func wantShortPages[T any](t *testing.T, name string, count int, id func(T) string, read func(after string) (items []T, next string)) {
	t.Helper()
	var ids []string
	pages := 0
	for after := ""; pages == 0 || after != ""; pages++ {
		var items []T
		items, after = read(after)
		if len(items) == 0 {
			t.Fatalf("%s: page %d is empty", name, pages)
		}
		if size := len(must(json.Marshal(items))(t)); size > paging.MaxBytes*5/4 {
			t.Errorf("%s: a page has %d bytes", name, size)
		}
		for _, item := range items {
			ids = append(ids, id(item))
		}
	}
	slices.Sort(ids)
	if listed := len(ids); pages < 2 || listed != count || len(slices.Compact(ids)) != count {
		t.Errorf("%s: %d pages list %d items, want %d on several", name, pages, listed, count)
	}
}

// longRun creates a series on a chart whose seats and categories have long names.
func longRun(t *testing.T, nights, seats, categories int) (e *engine.Engine, events, seatIDs []string) {
	e, _ = open(t, engine.Config{Clock: enginetest.NewClock(firstNight)})
	c := rowOf(1, seats)
	c.Categories = nil
	for i := range categories {
		c.Categories = append(c.Categories, chart.Category{Name: fmt.Sprint(strings.Repeat("c", 60), i)})
	}
	for i := range seats {
		seat := &c.Sections[0].Rows[0].Seats[i]
		seat.SeatID += strings.Repeat("s", 56)
		seat.Category = c.Categories[i%categories].Name
	}
	putChart(t, e, "long", c)
	prices := categoryPrices{}
	for _, category := range c.Categories {
		prices[category.Name] = euros(10_00)
	}
	for night := range nights {
		spec := engine.EventSpec{VenueID: "inn", ChartID: "long", Series: "inn", EventDate: dateOf(night), Prices: prices}
		events = append(events, must(e.CreateEvent(t.Context(), spec))(t).EventID)
	}
	return e, events, idsOf(c)
}

func TestPagesOfLargeStaysEndEarly(t *testing.T) {
	t.Parallel()
	const rooms, held, booked = 15, 70, 16
	e, nights, seats := longRun(t, 64, rooms*held, 1)
	var holds []engine.Hold
	for stay := range slices.Chunk(seats, rooms) {
		holds = append(holds, claim(t, e, engine.HoldRequest{EventID: nights[0], Through: nights[63], SeatIDs: stay, HolderID: "ada"}))
	}
	wantShortPages(t, "holds", held, func(h engine.Hold) string { return h.HoldID }, func(after string) ([]engine.Hold, string) {
		page := must(e.Holds(t.Context(), engine.HoldQuery{HolderID: "ada", After: after, Limit: 1000}))(t)
		return page.Items, page.Next
	})

	for _, h := range holds[:booked] {
		book(t, e, h)
	}
	enginetest.Drain(t, e)
	for name, q := range map[string]engine.BookingQuery{
		"of a night": {EventID: nights[5]}, "of a holder": {HolderID: "ada"}, "newest": {Newest: true, Scan: new(engine.BookingScan)},
	} {
		wantShortPages(t, name, booked, func(b engine.Booking) string { return b.BookingID }, func(after string) ([]engine.Booking, string) {
			q.After = after
			q.Limit = 1000
			page := must(e.Bookings(t.Context(), q))(t)
			return page.Items, page.Next
		})
	}
	wantShortPages(t, "feed", booked, func(it engine.FeedItem) string { return it.Booking.BookingID }, func(after string) ([]engine.FeedItem, string) {
		page := must(e.Feed(t.Context(), engine.FeedQuery{After: after, Limit: 1000}))(t)
		if !page.More {
			return page.Items, ""
		}
		return page.Items, page.Next
	})
}

func TestPagesOfLargeEventsEndEarly(t *testing.T) {
	t.Parallel()
	const count, categories = 200, 250
	e, nights, _ := longRun(t, count, categories, categories)
	wantShortPages(t, "events", count, func(ev engine.Event) string { return ev.EventID }, func(after string) ([]engine.Event, string) {
		page := must(e.Events(t.Context(), engine.EventFilter{VenueID: "inn", After: after, Limit: 1000}))(t)
		return page.Items, page.Next
	})
	wantShortPages(t, "calendar", count, func(n boxoffice.CalendarEntry) string { return n.EventID }, func(after string) ([]boxoffice.CalendarEntry, string) {
		page := must(boxoffice.Of(e).Calendar(t.Context(), boxoffice.CalendarQuery{EventID: nights[0], After: after, Limit: 1000}))(t)
		return page.Items, page.Next
	})
}
