package engine_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/payment"
)

// openExample opens an engine in a new folder, with one event: a row of ten seats at the Scala on an evening in June.
func openExample(cfg engine.Config) (e *engine.Engine, eventID string, done func()) {
	dir, err := os.MkdirTemp("", "usher")
	if err != nil {
		log.Fatal(err)
	}
	ctx := context.Background()
	cfg.Dir = filepath.Join(dir, "data")
	cfg.Groups = 1
	e, err = engine.Open(ctx, cfg)
	if err != nil {
		log.Fatal(err)
	}
	if _, _, err = e.PutChart(ctx, "scala", smallChart(1)); err != nil {
		log.Fatal(err)
	}
	ev, err := e.CreateEvent(ctx, engine.EventSpec{
		VenueID: "scala", EventDate: "2094-06-01", ShowTime: "20:00", Timezone: "Europe/London", ChartID: "scala",
		Prices: map[string]engine.Money{"stalls": {Amount: 4500, Currency: "GBP"}},
	})
	if err != nil {
		log.Fatal(err)
	}
	return e, ev.EventID, func() {
		if err := errors.Join(e.Close(), os.RemoveAll(dir)); err != nil {
			log.Fatal(err)
		}
	}
}

// From an empty folder to a sold seat.
func Example() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "usher")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)

	e, err := engine.Open(ctx, engine.Config{Dir: dir}) // one durable node, no open port
	if err != nil {
		log.Fatal(err)
	}
	defer e.Close()

	row := chart.Row{Name: "A"}
	for n := range 4 {
		row.Seats = append(row.Seats, chart.Seat{SeatID: fmt.Sprint("A-", n+1), Category: "stalls"})
	}
	hall := chart.Chart{
		Categories: []chart.Category{{Name: "stalls"}},
		Sections:   []chart.Section{{Name: "main", Rows: []chart.Row{row}}},
	}
	if _, _, err := e.PutChart(ctx, "scala", &hall); err != nil {
		log.Fatal(err)
	}
	event, err := e.CreateEvent(ctx, engine.EventSpec{VenueID: "scala", EventDate: "2094-06-01", ChartID: "scala"})
	if err != nil {
		log.Fatal(err)
	}
	hold, err := e.Hold(ctx, engine.HoldRequest{EventID: event.EventID, SeatIDs: []string{"A-1"}, HolderID: "ada"})
	if err != nil {
		log.Fatal(err)
	}
	booking, err := e.Book(ctx, engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "sandbox"})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(booking.HolderID, booking.Status, booking.SeatIDs)
	// Output: ada booked [A-1]
}

// A data directory belongs to one engine at a time. It is created if it does not exist.
func ExampleOpen() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "usher")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)

	e, err := engine.Open(ctx, engine.Config{Dir: dir})
	if err != nil {
		log.Fatal(err)
	}
	defer e.Close()

	_, err = engine.Open(ctx, engine.Config{Dir: dir})
	var inUse *engine.DirInUseError
	fmt.Println(errors.As(err, &inUse) && inUse.PID == os.Getpid())
	// Output: true
}

// Buyers choose a payment provider by its name: here one that takes no money, and a shop that takes it by itself.
func ExampleConfig_payments() {
	shop, err := payment.NewExternal()
	if err != nil {
		log.Fatal(err)
	}
	e, event, done := openExample(engine.Config{
		Payments: map[string]payment.Provider{"sandbox": payment.NewSandbox(0), "external": shop},
	})
	defer done()
	ctx := context.Background()

	h, err := e.Hold(ctx, engine.HoldRequest{EventID: event, SeatIDs: []string{"A-1"}, HolderID: "ada"})
	if err != nil {
		log.Fatal(err)
	}
	b, err := e.Book(ctx, engine.BookRequest{HoldID: h.HoldID, PaymentMethod: "external", Receipt: engine.Receipt{Reference: "receipt-4711"}})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(b.PaymentID, "over", b.Amount)
	// Output: receipt-4711 over 45.00 GBP
}

// A shop with a checkout of its own charges the buyer, and then books with a receipt. It repeats the call until it knows the result.
func ExampleReceipt() {
	shop, err := payment.NewExternal()
	if err != nil {
		log.Fatal(err)
	}
	e, event, done := openExample(engine.Config{Payments: map[string]payment.Provider{"external": shop}})
	defer done()
	ctx := engine.WithCaller(context.Background(), engine.BuyerCaller("ada"))

	h, err := e.Hold(ctx, engine.HoldRequest{EventID: event, SeatIDs: []string{"A-1"}, HolderID: "ada"})
	if err != nil {
		log.Fatal(err)
	}
	// Charge h.Amount here.
	r := engine.BookRequest{
		HoldID: h.HoldID, PaymentMethod: "external", Receipt: engine.Receipt{Reference: "order-1", Amount: h.Amount},
		IdempotencyKey: "order-1",
	}
	b, err := e.Book(ctx, r)
	for attempt := 1; attempt < 5 && engine.Retryable(err); attempt++ {
		time.Sleep(time.Second)
		b, err = e.Book(ctx, r)
	}
	switch {
	case err == nil:
		fmt.Println(b.PaymentID, "has bought", b.SeatIDs, "for", b.Amount)
	case engine.OutcomeOf(err) == engine.OutcomeNotApplied && !engine.Retryable(err):
		fmt.Println("refund the order:", engine.Code(err))
	default:
		fmt.Println("keep the order open, and send the same request later")
	}
	// Output: order-1 has bought [A-1] for 45.00 GBP
}

// An error has the code that the HTTP API would send, also after it was wrapped.
func ExampleCode() {
	e, event, done := openExample(engine.Config{})
	defer done()

	for _, holder := range []string{"ada", "bob", ""} {
		_, err := e.Hold(context.Background(), engine.HoldRequest{EventID: event, SeatIDs: []string{"A-1"}, HolderID: holder})
		if err != nil {
			err = fmt.Errorf("the order of %q: %w", holder, err)
			fmt.Println(engine.Code(err), engine.Retryable(err))
		}
	}
	fmt.Println(engine.Code(engine.ErrOverloaded), engine.Retryable(engine.ErrOverloaded))
	// Output:
	// seats_unavailable false
	// bad_request false
	// overloaded true
}

// An event is one performance on a stored chart. Its id follows from venue, date and time.
func ExampleEngine_CreateEvent() {
	e, _, done := openExample(engine.Config{})
	defer done()

	opens := time.Date(2094, 2, 1, 10, 0, 0, 0, time.UTC)
	ev, err := e.CreateEvent(context.Background(), engine.EventSpec{
		VenueID: "scala", EventDate: "2094-06-02", ShowTime: "20:00", Timezone: "Europe/London", ChartID: "scala",
		OnsaleAt: &opens,
		Prices:   map[string]engine.Money{"stalls": {Amount: 4500, Currency: "GBP"}},
		Limits:   &engine.Limits{PerHolder: 6},
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(ev.EventID, "starts at", ev.StartsAt.Format("15:04 MST"), "with", ev.Seats.Available, "seats for", ev.Prices["stalls"])
	// Output: scala:2094-06-02:20:00 starts at 19:00 UTC with 10 seats for 45.00 GBP
}

// A claim gets all of its seats or none. A refused one gets an error that lists the unavailable seats.
func ExampleEngine_Hold() {
	e, event, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()

	h, err := e.Hold(ctx, engine.HoldRequest{EventID: event, SeatIDs: []string{"A-4", "A-5"}, HolderID: "ada"})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(h.Status, h.SeatIDs, "for", h.ExpiresAt.Sub(h.ServerTime), "token", h.FencingToken)

	_, err = e.Hold(ctx, engine.HoldRequest{EventID: event, SeatIDs: []string{"A-5", "A-6"}, HolderID: "bob"})
	var taken *engine.SeatsUnavailableError
	if errors.As(err, &taken) {
		for _, c := range taken.Conflicts {
			fmt.Println(c.SeatID, "is", c.Status)
		}
	}
	// Output:
	// held [A-4 A-5] for 8m0s token 1
	// A-5 is held
}

// Book pays for a hold. With an idempotency key the call can be repeated until there is an answer, and
// still books only once.
func ExampleEngine_Book() {
	e, event, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()

	h, err := e.Hold(ctx, engine.HoldRequest{EventID: event, SeatIDs: []string{"A-1", "A-2"}, HolderID: "ada"})
	if err != nil {
		log.Fatal(err)
	}
	request := engine.BookRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, PaymentMethod: "sandbox", IdempotencyKey: "order-4711"}
	b, err := e.Book(ctx, request)
	if err != nil {
		log.Fatal(err)
	}
	again, err := e.Book(ctx, request)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(b.Status, b.SeatIDs, b.Amount.Amount, b.Amount.Currency)
	fmt.Println("the same booking:", again.BookingID == b.BookingID)

	_, err = e.Book(ctx, engine.BookRequest{HoldID: h.HoldID, PaymentMethod: "sandbox"})
	fmt.Println(errors.Is(err, engine.ErrAlreadyBooked), engine.OutcomeOf(err))
	// Output:
	// booked [A-1 A-2] 9000 GBP
	// the same booking: true
	// true not_applied
}

// A watcher gets the changes since a version. A slow reader gets one larger delta.
func ExampleEngine_Watch() {
	e, event, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()

	m, err := e.SeatMap(ctx, event, 0)
	if err != nil {
		log.Fatal(err)
	}
	w, err := e.Watch(ctx, event, engine.Cursor{Epoch: m.Epoch, Version: m.Version})
	if err != nil {
		log.Fatal(err)
	}
	defer w.Close()

	if _, err := e.Hold(ctx, engine.HoldRequest{EventID: event, SeatIDs: []string{"A-1", "A-3"}, HolderID: "ada"}); err != nil {
		log.Fatal(err)
	}
	d, err := w.Next(ctx)
	if err != nil {
		log.Fatal(err)
	}
	for _, c := range d.Seats {
		fmt.Println(m.Chart.ID(c.Seat), m.Status(int(c.Seat)), "→", c.Status)
	}
	fmt.Println("version", d.From, "→", d.To)
	// Output:
	// A-1 available → held
	// A-3 available → held
	// version 0 → 2
}

// One watcher tells of the changes of all events, also of those created later.
func ExampleEngine_WatchAll() {
	e, event, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()

	from, err := e.Cursors(ctx) // only what changes from now on
	if err != nil {
		log.Fatal(err)
	}
	w, err := e.WatchAll(ctx, engine.EventFilter{}, from)
	if err != nil {
		log.Fatal(err)
	}
	defer w.Close()

	if _, err := e.Hold(ctx, engine.HoldRequest{EventID: event, SeatIDs: []string{"A-1", "A-3"}, HolderID: "ada"}); err != nil {
		log.Fatal(err)
	}
	d, err := w.Next(ctx)
	if err != nil {
		log.Fatal(err)
	}
	for seat, status := range d.SeatsByID() {
		fmt.Println(d.EventID, seat, status)
	}
	from[d.EventID] = d.Cursor // to go on from here later
	// Output:
	// scala:2094-06-01:20:00 A-1 held
	// scala:2094-06-01:20:00 A-3 held
}

// HoldMany takes many independent claims in one call. Each has its own result.
func ExampleEngine_HoldMany() {
	e, event, done := openExample(engine.Config{})
	defer done()

	results := e.HoldMany(context.Background(), []engine.HoldRequest{
		{EventID: event, SeatIDs: []string{"A-1", "A-2"}, HolderID: "ada", IdempotencyKey: "order-1"},
		{EventID: event, SeatIDs: []string{"A-3"}, HolderID: "bob", IdempotencyKey: "order-2"},
		{EventID: event, SeatIDs: []string{"Z-9"}, HolderID: "cy", IdempotencyKey: "order-3"},
	})
	for _, r := range results {
		if r.Err != nil {
			fmt.Println(r.Err, "-", engine.OutcomeOf(r.Err))
			continue
		}
		fmt.Println(r.Hold.HolderID, "has", r.Hold.SeatIDs)
	}
	// Output:
	// ada has [A-1 A-2]
	// bob has [A-3]
	// usher: unknown seat ["Z-9"] - not_applied
}

// HoldAsync lets one goroutine read requests and pass them on, without waiting for any of them.
func ExampleEngine_HoldAsync() {
	e, event, done := openExample(engine.Config{})
	defer done()

	answers := make(chan engine.HoldResult, 10) // room for all, so that no answer blocks
	for _, seat := range []string{"A-1", "A-2", "A-3"} {
		arrived := []engine.HoldRequest{{EventID: event, SeatIDs: []string{seat}, HolderID: "ada"}}
		e.HoldAsync(context.Background(), arrived, func(_ int, r engine.HoldResult) { answers <- r })
	}
	held := 0
	for range 3 {
		if r := <-answers; r.Err == nil {
			held++
		}
	}
	fmt.Println(held, "seats are held")
	// Output: 3 seats are held
}

// Join gives a holder a place before the sale. Once admitted, the holder's claims carry the token.
func ExampleEngine_Join() {
	e, _, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()

	ev, err := e.CreateEvent(ctx, engine.EventSpec{
		VenueID: "scala", EventDate: "2094-06-02", ChartID: "scala",
		WaitingRoom: &engine.WaitingRoom{MaxActive: 100, NewPerMinute: 60_000},
	})
	if err != nil {
		log.Fatal(err)
	}
	position, err := e.Join(ctx, engine.JoinRequest{EventID: ev.EventID, HolderID: "ada"})
	for err == nil && position.State == engine.QueueWaiting {
		time.Sleep(10 * time.Millisecond) // QueuePlaces reads many positions at once
		position, err = e.QueuePlace(ctx, position.Ticket)
	}
	if err != nil {
		log.Fatal(err)
	}
	h, err := e.Hold(ctx, engine.HoldRequest{EventID: ev.EventID, SeatIDs: []string{"A-1"}, HolderID: "ada", AdmissionToken: position.AdmissionToken})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(position.State, h.Status)
	// Output: admitted held
}

// Feed returns the bookings that have changed. Next is kept by the reader, and continues there after a restart.
func ExampleEngine_Feed() {
	e, event, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()

	for _, seat := range []string{"A-1", "A-2"} {
		h, err := e.Hold(ctx, engine.HoldRequest{EventID: event, SeatIDs: []string{seat}, HolderID: "ada"})
		if err != nil {
			log.Fatal(err)
		}
		if _, err := e.Book(ctx, engine.BookRequest{HoldID: h.HoldID, PaymentMethod: "sandbox"}); err != nil {
			log.Fatal(err)
		}
	}
	seats := 0
	next := ""
	for more := true; more; {
		page, err := e.Feed(ctx, engine.FeedQuery{After: next, Limit: 1})
		if err != nil {
			log.Fatal(err)
		}
		for _, change := range page.Items {
			seats += len(change.Booking.SeatIDs)
		}
		next, more = page.Next, page.More
	}
	fmt.Println(seats, "seats are booked")
	// Output: 2 seats are booked
}
