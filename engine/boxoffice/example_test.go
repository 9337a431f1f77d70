package boxoffice_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/engine/venue"
)

// orExit returns the result of a call that must succeed.
func orExit[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}

// openScala opens an engine in a new folder, with one event: ten seats at 45.00 GBP, which guests may buy.
func openScala(cfg engine.Config) (e *engine.Engine, eventID string, done func()) {
	ctx := context.Background()
	dir := orExit(os.MkdirTemp("", "usher"))
	cfg.Dir = filepath.Join(dir, "data")
	cfg.Groups = 1
	e = orExit(engine.Open(ctx, cfg))
	hall := enginetest.Chart(enginetest.Layout{Seats: 10, Seat: func(_ int, s *chart.Seat) { s.Category = "stalls" }})
	hall.Categories = []chart.Category{{Name: "stalls"}}
	if _, _, err := e.PutChart(ctx, "scala", hall); err != nil {
		log.Fatal(err)
	}
	event := orExit(e.CreateEvent(ctx, engine.EventSpec{
		VenueID: "scala", EventDate: "2099-06-01", ChartID: "scala", GuestCheckout: true,
		Prices: map[string]engine.Money{"stalls": {Amount: 45_00, Currency: "GBP"}},
	}))
	return e, event.EventID, func() {
		if err := errors.Join(e.Close(), os.RemoveAll(dir)); err != nil {
			log.Fatal(err)
		}
	}
}

// sell holds seats and pays for them.
func sell(e *engine.Engine, eventID, holder string, seats ...string) engine.Booking {
	ctx := context.Background()
	hold := orExit(e.Hold(ctx, engine.HoldRequest{EventID: eventID, SeatIDs: seats, HolderID: holder}))
	return orExit(e.Book(ctx, engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "sandbox"}))
}

// A guest buys without an account: the engine chooses their holder ID, and signs their token. With the refresh token, the same
// guest comes back later.
func Example_guests() {
	e, eventID, done := openScala(engine.Config{})
	defer done()
	ctx := context.Background()
	office := boxoffice.Of(e)

	// The browser sends firstVisit.Token with each call. Package transport verifies it, and sells to its holder.
	firstVisit := orExit(office.GuestToken(ctx, guest.Request{EventID: eventID}))
	booking := sell(e, eventID, firstVisit.HolderID, "A-1")
	fmt.Println(booking.Status, booking.SeatIDs)

	nextVisit := orExit(office.GuestToken(ctx, guest.Request{EventID: eventID, RefreshToken: firstVisit.RefreshToken}))
	stranger := orExit(office.GuestToken(ctx, guest.Request{EventID: eventID}))
	fmt.Println("the returning guest owns the booking:", nextVisit.HolderID == booking.HolderID)
	fmt.Println("another guest owns the booking:", stranger.HolderID == booking.HolderID)
	// Output:
	// booked [A-1]
	// the returning guest owns the booking: true
	// another guest owns the booking: false
}

// inbox is a mail.Sender that hands each message to the example.
type inbox chan *mail.Message

func (in inbox) Send(ctx context.Context, m *mail.Message) error {
	select {
	case in <- m:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// A buyer has deleted the mail with her tickets, and asks for a link to her order. The link gives her a token for that booking.
func Example_mail() {
	sent := make(inbox)
	e, eventID, done := openScala(engine.Config{Mail: sent})
	defer done()
	ctx := context.Background()
	office := boxoffice.Of(e)

	ada := orExit(office.GuestToken(ctx, guest.Request{EventID: eventID}))
	hold := orExit(e.Hold(ctx, engine.HoldRequest{EventID: eventID, SeatIDs: []string{"A-1"}, HolderID: ada.HolderID}))
	booking := orExit(e.Book(ctx, engine.BookRequest{
		HoldID: hold.HoldID, PaymentMethod: "sandbox", Email: "ada@example.org",
	}))
	confirmation := <-sent
	fmt.Println(confirmation.Kind, "to", confirmation.To)

	if err := office.SendOrderLinks(ctx, mail.OrderSearch{VenueID: "scala", Email: "ada@example.org"}); err != nil {
		log.Fatal(err)
	}
	links := <-sent
	opened := orExit(office.OpenLink(ctx, links.Orders[0].Link))
	fmt.Println("the link opens her booking:", opened.BookingID == booking.BookingID)
	// Output:
	// tickets to ada@example.org
	// the link opens her booking: true
}

// A booking is cancelled without a refund. Later the venue relents, and refunds what it has kept.
func Example_money() {
	e, eventID, done := openScala(engine.Config{})
	defer done()
	ctx := context.Background()
	booking := sell(e, eventID, "ada", "A-1", "A-2")

	booking = orExit(e.CancelBooking(ctx, engine.CancelRequest{BookingID: booking.BookingID, KeepAll: true}))
	fmt.Println("kept:", booking.Ledger.Kept)
	booking = orExit(boxoffice.Of(e).RefundKept(ctx, ledger.KeptRefund{BookingID: booking.BookingID}))
	fmt.Println("kept:", booking.Ledger.Kept, "refunded:", booking.Refunded)
	// Output:
	// kept: 9000
	// kept: 0 refunded: 90.00 GBP
}

// A scanner downloads the valid tickets, to work offline. With the same cursor it later gets the bookings that have changed.
func Example_door() {
	e, eventID, done := openScala(engine.Config{})
	defer done()
	ctx := context.Background()
	office := boxoffice.Of(e)
	ada := sell(e, eventID, "ada", "A-1")
	sell(e, eventID, "bob", "A-2")

	list := orExit(office.DoorList(ctx, boxoffice.DoorListQuery{EventID: eventID}))
	fmt.Println("bookings:", len(list.Items))

	// Ada has lost her phone.
	orExit(office.ReissueTickets(ctx, boxoffice.ReissueRequest{BookingID: ada.BookingID}))
	changes := orExit(office.DoorList(ctx, boxoffice.DoorListQuery{EventID: eventID, After: list.Next}))
	for _, changed := range changes.Items {
		if changed.BookingID == ada.BookingID {
			ticket := changed.Tickets[0]
			fmt.Println(ticket.SeatID, "has a new ticket:", ticket.TicketID != ada.Tickets[0].TicketID)
		}
	}
	// Output:
	// bookings: 2
	// A-1 has a new ticket: true
}

// A venue's profile has the name that buyers see on its pages and in its mail.
func Example_venues() {
	e, _, done := openScala(engine.Config{})
	defer done()
	ctx := context.Background()
	office := boxoffice.Of(e)

	orExit(office.SetVenueProfile(ctx, venue.Profile{VenueID: "scala", Name: "The Scala"}))
	for _, v := range orExit(office.Venues(ctx, boxoffice.VenueFilter{})).Items {
		fmt.Printf("%s (%s) has %d event\n", v.Name, v.VenueID, v.Events)
	}
	// Output: The Scala (scala) has 1 event
}

// OnSale is cheap enough to poll during a sale. A report adds up the money.
func Example_reports() {
	e, eventID, done := openScala(engine.Config{})
	defer done()
	ctx := context.Background()
	office := boxoffice.Of(e)
	sell(e, eventID, "ada", "A-1", "A-2")

	live := orExit(office.OnSale(ctx, eventID))
	fmt.Println(live.Places.Booked, "of", live.Places.Total, "seats are booked")
	sales := orExit(office.Reports().Event(ctx, report.EventQuery{EventID: eventID}))
	fmt.Println(sales.Total.Tickets, "tickets for", sales.Total.Net)
	// Output:
	// 2 of 10 seats are booked
	// 2 tickets for 90.00 GBP
}
