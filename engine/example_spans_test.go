package engine_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

// openInnExample opens an inn with the rooms 101 and 102, and the nights from 1 to 9 May 2099. A night costs 100.00, and a booking has a
// cleaning fee of 5.00.
func openInnExample() (e *engine.Engine, done func()) {
	e, _, done = openExample(engine.Config{})
	ctx := context.Background()
	floor := chart.Row{Name: "1", Seats: []chart.Seat{{SeatID: "101", Category: "double"}, {SeatID: "102", Category: "double"}}}
	rooms := &chart.Chart{Categories: []chart.Category{{Name: "double"}}, Sections: []chart.Section{{Name: "house", Rows: []chart.Row{floor}}}}
	if _, _, err := e.PutChart(ctx, "inn", rooms); err != nil {
		log.Fatal(err)
	}
	for day := 1; day <= 9; day++ {
		night := engine.EventSpec{
			VenueID: "inn", ChartID: "inn", Series: "inn", EventDate: fmt.Sprintf("2099-05-%02d", day),
			Prices:               map[string]engine.Money{"double": {Amount: 100_00, Currency: "EUR"}},
			OffsaleBeforeSeconds: new(-28 * 3600), // at 04:00 the next morning
		}
		night.Fees = map[string]engine.Fee{"cleaning": {Per: engine.PerBooking, Amount: &engine.Money{Amount: 5_00, Currency: "EUR"}}}
		orExit(e.CreateEvent(ctx, night))
	}
	return e, done
}

// A traveller books three nights, and then stays one more.
func ExampleSpans() {
	e, done := openInnExample()
	defer done()
	ctx := context.Background()

	hold := orExit(e.Hold(ctx, engine.HoldRequest{
		EventID: "inn:2099-05-03", Through: "inn:2099-05-05", Best: &engine.BestRequest{Quantity: 1}, HolderID: "ada",
	}))
	booking := orExit(e.Book(ctx, engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "sandbox"}))
	fmt.Println(booking.SeatIDs, "through", booking.Through, "for", booking.Amount)

	booking = orExit(e.MoveBooking(ctx, engine.MoveRequest{BookingID: booking.BookingID, Through: "inn:2099-05-06", PaymentMethod: "sandbox"}))
	fmt.Println(booking.SeatIDs, "through", booking.Through, "for", booking.Amount)
	// Output:
	// [101] through inn:2099-05-05 for 305.00 EUR
	// [101] through inn:2099-05-06 for 405.00 EUR
}

// Each of two nights has a free room, but not the same one.
func ExampleSpans_Availability() {
	e, done := openInnExample()
	defer done()
	ctx := context.Background()
	sellExample(e, "inn:2099-05-01", "ada", "101")
	sellExample(e, "inn:2099-05-02", "bob", "102")

	later := orExit(e.Spans().Availability(ctx, engine.SpanQuery{EventID: "inn:2099-05-02", Through: "inn:2099-05-04"}))
	fmt.Println(later.Categories["double"].Left, "left for", later.Categories["double"].Amount)
	both := orExit(e.Spans().Availability(ctx, engine.SpanQuery{EventID: "inn:2099-05-01", Through: "inn:2099-05-04"}))
	fmt.Println(both.Status)

	_, err := e.Hold(ctx, engine.HoldRequest{EventID: "inn:2099-05-01", Through: "inn:2099-05-04", Best: &engine.BestRequest{Quantity: 1}, HolderID: "cem"})
	if refusal, ok := errors.AsType[*engine.SpanUnavailableError](err); ok {
		fmt.Println("in the way:", refusal.EventIDs)
	}
	// Output:
	// 1 left for 305.00 EUR
	// sold_out
	// in the way: [inn:2099-05-01 inn:2099-05-02]
}

// A watcher returns the map of a span, and then the next one whenever it changes.
func ExampleSpans_Watch() {
	e, done := openInnExample()
	defer done()
	ctx := context.Background()

	w := orExit(e.Spans().Watch(ctx, engine.SpanSeatsQuery{EventID: "inn:2099-05-03", Through: "inn:2099-05-05"}))
	defer w.Close()
	fmt.Println("room 101 is", orExit(w.Next(ctx)).Status(0))
	sellExample(e, "inn:2099-05-04", "ada", "101")
	fmt.Println("room 101 is", orExit(w.Next(ctx)).Status(0))
	// Output:
	// room 101 is available
	// room 101 is booked
}
