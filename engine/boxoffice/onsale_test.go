package boxoffice_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/onsale"
)

// BenchmarkOnSale reads an event with 100,000 seats, 50,000 bookings and a million people in line.
func BenchmarkOnSale(b *testing.B) {
	e := enginetest.Open(b)
	ctx := context.Background()
	x := enginetest.Chart(enginetest.Layout{Seats: 100_000, PerSection: 1000, PerRow: 50})
	if _, _, err := e.PutChart(ctx, "stadium", x); err != nil {
		b.Fatal(err)
	}
	room := &engine.WaitingRoom{MaxActive: 1, NewPerMinute: 1, SessionSeconds: 3600}
	event := must(e.CreateEvent(ctx, engine.EventSpec{VenueID: "stadium", EventDate: "2099-01-01", ChartID: "stadium", WaitingRoom: room}))(b).EventID
	joins := make([]engine.JoinRequest, 1000)
	for batch := range 1000 {
		for i := range joins {
			joins[i].HolderID = fmt.Sprint(batch, "-", i)
		}
		must(e.JoinMany(ctx, event, joins))(b)
	}
	seats := must(e.SeatMap(ctx, event, 0))(b).Chart
	items := make([]engine.ImportItem, 100)
	for batch := range 500 {
		for i := range items {
			seat := seats.ID(uint32(batch*len(items) + i))
			items[i] = engine.ImportItem{EventID: event, SeatIDs: []string{seat}, OrderReference: seat}
		}
		must(e.ImportBookings(ctx, engine.ImportRequest{Items: items}))(b)
	}
	if sale := must(boxoffice.Of(e).OnSale(ctx, event))(b); sale.Bookings != 50_000 || sale.Room.Joined != 1_000_000 {
		b.Fatalf("%d bookings, %d have joined", sale.Bookings, sale.Room.Joined)
	}
	b.Run("figures", func(b *testing.B) {
		for b.Loop() {
			must(boxoffice.Of(e).OnSale(ctx, event))(b)
		}
	})
	b.Run("summary", func(b *testing.B) {
		for b.Loop() {
			must(boxoffice.Of(e).SaleSummary(ctx, onsale.SummaryQuery{EventID: event}))(b)
		}
	})
}
