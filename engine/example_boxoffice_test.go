package engine_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

// orExit returns the result of a call that must succeed.
func orExit[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}

// sellExample holds seats and pays for them.
func sellExample(e *engine.Engine, eventID, holder string, seats ...string) engine.Booking {
	ctx := context.Background()
	hold := orExit(e.Hold(ctx, engine.HoldRequest{EventID: eventID, SeatIDs: seats, HolderID: holder}))
	return orExit(e.Book(ctx, engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "sandbox"}))
}

// An event is postponed, and gets a price for children and a fee. A hold keeps the price that it was made with.
func ExampleEngine_ChangeEvent() {
	e, eventID, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()
	early := orExit(e.Hold(ctx, engine.HoldRequest{EventID: eventID, SeatIDs: []string{"A-1"}, HolderID: "ada"}))

	event := orExit(e.ChangeEvent(ctx, engine.EventChange{EventID: eventID, Change: func(s *engine.EventSpec) error {
		s.EventDate = "2030-07-01"
		s.TicketTypes = map[string]map[string]engine.Money{"child": {"stalls": {Amount: 2000, Currency: "GBP"}}}
		s.Fees = map[string]engine.Fee{"service": {Per: engine.PerTicket, Amount: &engine.Money{Amount: 150, Currency: "GBP"}}}
		return nil
	}}))
	fmt.Println(event.EventID, "is on", event.EventDate)

	family := orExit(e.Hold(ctx, engine.HoldRequest{
		EventID: eventID, SeatIDs: []string{"A-2", "A-3"}, HolderID: "bob", Tickets: []engine.TicketRequest{{SeatID: "A-3", Type: "child"}},
	}))
	fmt.Println("ada pays", orExit(e.HoldByID(ctx, early.HoldID)).Amount)
	fmt.Println("bob pays", family.Amount)
	// Output:
	// scala:2094-06-01:20:00 is on 2030-07-01
	// ada pays 45.00 GBP
	// bob pays 68.00 GBP
}

// A hall gets a second row while it is on sale.
func ExampleEngine_ChangeChart() {
	e, eventID, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()
	sellExample(e, eventID, "ada", "A-1")

	larger := smallChart(1)
	rows := &larger.Sections[0].Rows
	*rows = append(*rows, chart.Row{Name: "B", Seats: []chart.Seat{{SeatID: "B-1", Number: "1", Category: "circle"}}})
	if _, _, err := e.PutChart(ctx, "scala-larger", larger); err != nil {
		log.Fatal(err)
	}
	event := orExit(e.ChangeChart(ctx, engine.ChartChange{
		EventID: eventID, ChartID: "scala-larger", Prices: map[string]engine.Money{"circle": {Amount: 3000, Currency: "GBP"}},
	}))
	fmt.Println(event.Seats.Total, "seats,", event.Seats.Booked, "booked")
	// Output: 11 seats, 1 booked
}

// The refunds of a cancelled event go on after the call has returned.
func ExampleEngine_CancelEvent() {
	e, eventID, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()
	booking := sellExample(e, eventID, "ada", "A-1")

	event := orExit(e.CancelEvent(ctx, engine.EventCancellation{EventID: eventID, Reason: "The tenor is ill"}))
	for event.Refunds.Done+event.Refunds.Failed < event.Refunds.Total {
		time.Sleep(10 * time.Millisecond)
		event = orExit(e.Event(ctx, eventID))
	}
	fmt.Printf("%s: %+v\n", event.Status, *event.Refunds)
	fmt.Println(orExit(e.BookingByID(ctx, booking.BookingID)).PaymentStatus)
	// Output:
	// cancelled: {Total:1 Done:1 Failed:0 Owed:0 WithShop:0}
	// refunded
}

// An order is stored with its booking, corrected, and found by a name.
func ExampleEngine_ChangeBooking() {
	e, eventID, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()
	hold := orExit(e.Hold(ctx, engine.HoldRequest{EventID: eventID, SeatIDs: []string{"A-1"}, HolderID: "ada"}))
	booking := orExit(e.Book(ctx, engine.BookRequest{
		HoldID: hold.HoldID, PaymentMethod: "sandbox", OrderReference: "W-17", Email: "ada@example.org",
	}))

	orExit(e.ChangeBooking(ctx, engine.BookingChange{BookingID: booking.BookingID, Names: map[string]string{"A-1": "Ada Lovelace"}}))
	for _, b := range orExit(e.Bookings(ctx, engine.BookingQuery{Name: "lovelace"})).Items {
		fmt.Println(b.OrderReference, b.Email, b.Names)
	}
	// Output: W-17 ada@example.org map[A-1:Ada Lovelace]
}

// A booking gets all of its new seats, or keeps the old ones.
func ExampleEngine_MoveBooking() {
	e, eventID, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()
	booking := sellExample(e, eventID, "ada", "A-1", "A-2")
	sellExample(e, eventID, "bob", "A-6")

	_, err := e.MoveBooking(ctx, engine.MoveRequest{BookingID: booking.BookingID, Seats: map[string]string{"A-1": "A-5", "A-2": "A-6"}})
	fmt.Println("taken:", errors.Is(err, engine.ErrSeatsUnavailable))
	booking = orExit(e.MoveBooking(ctx, engine.MoveRequest{
		BookingID: booking.BookingID, Seats: map[string]string{"A-1": "A-7", "A-2": "A-8"},
		PaymentMethod: "sandbox", // used only if the new seats cost more
	}))
	fmt.Println(booking.SeatIDs, booking.Amount)
	// Output:
	// taken: true
	// [A-7 A-8] 90.00 GBP
}

// An import can be repeated: it stores each order once.
func ExampleEngine_ImportBookings() {
	e, eventID, done := openExample(engine.Config{})
	defer done()
	old := engine.ImportRequest{Items: []engine.ImportItem{{
		EventID: eventID, SeatIDs: []string{"A-1", "A-2"}, BookedAt: time.Date(2025, 11, 30, 18, 5, 0, 0, time.UTC),
		Amount: &engine.Money{Amount: 8000, Currency: "GBP"}, OrderReference: "1001",
	}}}
	for range 2 {
		for _, result := range orExit(e.ImportBookings(context.Background(), old)) {
			fmt.Println(result.Status, result.Err)
		}
	}
	// Output:
	// imported <nil>
	// exists <nil>
}

// Seats that a buyer gives back for resale are held for the party that waits.
func ExampleEngine_JoinWaitlist() {
	e, eventID, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()
	booking := sellExample(e, eventID, "ada", "A-1", "A-2", "A-3", "A-4", "A-5", "A-6", "A-7", "A-8", "A-9", "A-10")

	entry := orExit(e.JoinWaitlist(ctx, engine.WaitRequest{EventID: eventID, HolderID: "bob", Quantity: 2}))
	fmt.Println(entry.Status)
	orExit(e.GiveBack(ctx, engine.ResaleRequest{BookingID: booking.BookingID, SeatIDs: []string{"A-9", "A-10"}}))

	entry = orExit(e.WaitlistEntry(ctx, entry.EntryID)) // a shop learns of the offer from the feed
	bought := orExit(e.Book(ctx, engine.BookRequest{HoldID: entry.HoldID, PaymentMethod: "sandbox"}))
	fmt.Println(entry.Status, bought.SeatIDs)
	// Output:
	// waiting
	// offered [A-9 A-10]
}

// A ticket admits once, at whichever door.
func ExampleEngine_CheckIn() {
	e, eventID, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()
	booking := sellExample(e, eventID, "ada", "A-1")
	code := orExit(e.SignedTickets(ctx, booking.BookingID))[0].Signed

	for _, door := range []string{"north", "south"} {
		in, err := e.CheckIn(ctx, engine.CheckinRequest{Ticket: code, Door: door, EventID: eventID})
		if before := (*engine.CheckedInError)(nil); errors.As(err, &before) {
			fmt.Println(door, "refuses: it was used at", before.Checkin.Door)
			continue
		}
		fmt.Println(door, "admits", orExit(in, err).SeatID)
	}
	// Output:
	// north admits A-1
	// south refuses: it was used at north
}
