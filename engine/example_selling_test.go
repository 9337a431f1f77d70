package engine_test

import (
	"context"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/tax"
)

// A price of 60.00 includes 20 % VAT. The booking states the tax in minor units, here pence.
func ExampleEventSpec_tax() {
	e, _, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()
	spec := engine.EventSpec{
		VenueID: "scala", EventDate: "2099-06-01", ChartID: "scala",
		Prices: map[string]engine.Money{"stalls": {Amount: 60_00, Currency: "GBP"}},
	}
	spec.Taxes = tax.Rates{"VAT": {Percent: 20_0000, Included: true}} // a Percent has four decimals
	event := orExit(e.CreateEvent(ctx, spec))

	booking := sellExample(e, event.EventID, "ada", "A-1", "A-2")
	fmt.Println("paid", booking.Amount)
	for _, rate := range booking.Tax.Rates {
		fmt.Printf("%s at %v %%: %d on a net amount of %d\n", rate.Name, rate.Percent, rate.Amount, rate.Base)
	}
	// Output:
	// paid 120.00 GBP
	// VAT at 20 %: 2000 on a net amount of 10000
}

// A buyer joins a waiting room with a request for two seats. When her turn comes, the seats are already held for her.
func ExampleEngine_AcceptHold() {
	e, _, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()
	event := orExit(e.CreateEvent(ctx, engine.EventSpec{
		VenueID: "scala", EventDate: "2099-06-01", ChartID: "scala",
		Prices:      map[string]engine.Money{"stalls": {Amount: 45_00, Currency: "GBP"}},
		WaitingRoom: &engine.WaitingRoom{MaxActive: 100, NewPerMinute: 60_000},
	}))

	position := orExit(e.Join(ctx, engine.JoinRequest{
		EventID: event.EventID, HolderID: "ada",
		Request: &engine.SeatRequest{Quantity: 2, Categories: []string{"stalls"}},
	}))
	for position.State == engine.QueueWaiting {
		time.Sleep(10 * time.Millisecond)
		position = orExit(e.QueuePlace(ctx, position.Ticket))
	}

	// If no seats had fitted the request, HoldID would be empty, and NoHold would say why.
	hold := orExit(e.AcceptHold(ctx, engine.AcceptRequest{HoldID: position.HoldID, HolderID: "ada"}))
	booking := orExit(e.Book(ctx, engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "sandbox"}))
	fmt.Println(booking.HolderID, "has", len(booking.SeatIDs), "seats for", booking.Amount)
	// Output: ada has 2 seats for 90.00 GBP
}

// A season ticket is a package: the same seat on three nights of a series, at one price and with one pass for the door.
func ExampleEngine_PutPackage() {
	e, _, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()
	var nights []string
	for _, date := range []string{"2099-09-01", "2099-10-01", "2099-11-01"} {
		night := orExit(e.CreateEvent(ctx, engine.EventSpec{
			VenueID: "scala", EventDate: date, ChartID: "scala", Series: "autumn",
			Prices: map[string]engine.Money{"stalls": {Amount: 45_00, Currency: "GBP"}},
		}))
		nights = append(nights, night.EventID)
	}
	orExit(e.PutPackage(ctx, engine.PackageChange{
		EventID: nights[0], Name: "season",
		PackageSpec: engine.PackageSpec{
			EventIDs: nights,
			Prices:   map[string]engine.Money{"stalls": {Amount: 120_00, Currency: "GBP"}},
		},
	}))

	hold := orExit(e.Hold(ctx, engine.HoldRequest{EventID: nights[0], Package: "season", SeatIDs: []string{"A-1"}, HolderID: "ada"}))
	booking := orExit(e.Book(ctx, engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "sandbox"}))
	fmt.Println("paid", booking.Amount)
	for _, pass := range orExit(boxoffice.Of(e).Passes(ctx, booking.BookingID)) {
		fmt.Println(pass.SeatID, "on", pass.EventIDs)
	}
	// Output:
	// paid 120.00 GBP
	// A-1 on [scala:2099-09-01 scala:2099-10-01 scala:2099-11-01]
}

// A quote says what a hold would cost, and holds nothing.
func ExampleEngine_Quote() {
	e, eventID, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()
	voucher := pricing.CodedVoucher{Percent: 10_00} // 10 %
	added := orExit(e.AddVouchers(ctx, engine.VoucherAddition{EventID: eventID, List: []pricing.CodedVoucher{voucher}}))

	request := engine.QuoteRequest{EventID: eventID, SeatIDs: []string{"A-1", "A-2"}}
	fmt.Println(orExit(e.Quote(ctx, request)).Amount)
	request.Voucher = added.Made[0].Code
	fmt.Println(orExit(e.Quote(ctx, request)).Amount)
	// Output:
	// 90.00 GBP
	// 81.00 GBP
}
