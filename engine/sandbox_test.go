package engine_test

import (
	"context"
	"errors"
	"net/netip"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
)

func TestDefaultSandboxChargesOnlyLocalCallers(t *testing.T) {
	check := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	e, err := engine.Open(t.Context(), engine.Config{Dir: t.TempDir(), Groups: 1})
	check(e, err)
	defer e.Close()
	seats := []string{"free", "cheap", "dear"}
	_, _, err = e.PutChart(t.Context(), "hall", enginetest.Chart(enginetest.Layout{Seats: len(seats), Seat: func(i int, s *chart.Seat) {
		s.SeatID = seats[i]
		s.Category = seats[i]
	}}))
	check(nil, err)
	event, err := e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "hall", ChartID: "hall", EventDate: "2099-05-01", Prices: map[string]engine.Money{
		"free": {Currency: "EUR"}, "cheap": {Amount: 1000, Currency: "EUR"}, "dear": {Amount: 5000, Currency: "EUR"},
	}})
	check(event, err)
	paymentFor := func(seat string) engine.BookRequest {
		hold, err := e.Hold(t.Context(), engine.HoldRequest{EventID: event.EventID, SeatIDs: []string{seat}, HolderID: "ada"})
		check(hold, err)
		return engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "sandbox"}
	}
	var strangers []context.Context
	for _, c := range []engine.Caller{engine.BuyerCaller("ada"), {Locality: engine.RemoteCaller}, {Address: netip.MustParseAddr("198.51.100.7")}} {
		strangers = append(strangers, engine.WithCaller(t.Context(), c))
	}

	// Strangers can book what is free, but only the application itself can book what is not.
	check(e.Book(strangers[0], paymentFor("free")))
	payment := paymentFor("cheap")
	for _, ctx := range strangers {
		if _, err := e.Book(ctx, payment); !errors.Is(err, engine.ErrForbidden) {
			t.Errorf("Book as %+v: %v", engine.CallerFrom(ctx), err)
		}
	}
	booking, err := e.Book(t.Context(), payment)
	check(booking, err)

	// The same holds for a surcharge, which a buyer on this machine may pay.
	move := engine.MoveRequest{BookingID: booking.BookingID, Seats: map[string]string{"cheap": "dear"}, PaymentMethod: "sandbox"}
	for _, ctx := range strangers {
		if _, err := e.MoveBooking(ctx, move); !errors.Is(err, engine.ErrForbidden) {
			t.Errorf("Move as %+v: %v", engine.CallerFrom(ctx), err)
		}
	}
	local := engine.BuyerCaller("ada")
	local.Locality = engine.LocalCaller
	check(e.MoveBooking(engine.WithCaller(t.Context(), local), move))
}
