package engine_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

// ownCheckout is an engine for a shop that takes payments itself. Its event has the seats "cheap", for 10 euros, and "dear", for 50.
type ownCheckout struct {
	*engine.Engine
	event string
	clock *enginetest.Clock
}

func newOwnCheckout(t *testing.T, external payment.Provider) ownCheckout {
	clock := enginetest.NewClock(time.Now())
	e := start(t, engine.Config{Groups: 1, Clock: clock, Payments: map[string]payment.Provider{
		"external": external, "cash": payment.NewCounter("cash"), "sandbox": payment.NewSandbox(0),
	}})
	seats := []string{"cheap", "dear"}
	putChart(t, e, "hall", enginetest.Chart(enginetest.Layout{Seats: len(seats), Seat: func(i int, s *chart.Seat) {
		s.SeatID = seats[i]
		s.Category = seats[i]
	}}))
	event := must(e.CreateEvent(t.Context(), engine.EventSpec{
		VenueID: "hall", ChartID: "hall", EventDate: "2099-05-01", Prices: map[string]engine.Money{"cheap": euros(1000), "dear": euros(5000)},
	}))(t)
	return ownCheckout{e, event.EventID, clock}
}

func TestReceiptEqualsItsJSON(t *testing.T) {
	for _, tt := range []struct {
		method  string
		receipt engine.Receipt
		json    string
	}{
		{"external", engine.Receipt{Reference: `<a&"b>`}, `{"method":"external","reference":"<a&\"b>"}`},
		{"external", engine.Receipt{Reference: "1", Amount: euros(4000)}, `{"method":"external","reference":"1","amount":{"amount":4000,"currency":"EUR"}}`},
		{"cash", engine.Receipt{Amount: euros(4000)}, `{"method":"cash","amount":{"amount":4000,"currency":"EUR"}}`},
	} {
		t.Run(tt.json, func(t *testing.T) {
			o := newOwnCheckout(t, must(payment.NewExternal())(t))
			ctx := t.Context()

			gone := hold(t, o.Engine, o.event, "cheap")
			noError(t, o.Release(ctx, engine.ReleaseRequest{HoldID: gone.HoldID}))
			asJSON := engine.BookRequest{HoldID: gone.HoldID, PaymentMethod: tt.method, PaymentOptions: []byte(tt.json), IdempotencyKey: "book"}
			typed := engine.BookRequest{HoldID: gone.HoldID, PaymentMethod: tt.method, Receipt: tt.receipt, IdempotencyKey: "book"}
			wantIs(t, "as JSON", errOf(o.Book(ctx, asJSON)), engine.ErrRemembered)
			wantIs(t, "typed", errOf(o.Book(ctx, typed)), engine.ErrHoldReleased)

			// A success is final for its key, so the typed request must be the same one.
			atThatPrice := must(o.CreateEvent(ctx, engine.EventSpec{
				VenueID: "hall", ChartID: "hall", EventDate: "2099-05-02", Prices: map[string]engine.Money{"cheap": euros(4000), "dear": euros(5000)},
			}))(t)
			asJSON.HoldID = hold(t, o.Engine, atThatPrice.EventID, "cheap").HoldID
			typed.HoldID = asJSON.HoldID
			sold := must(o.Book(ctx, asJSON))(t)
			if again := must(o.Book(ctx, typed))(t); again.BookingID != sold.BookingID {
				t.Errorf("the typed retry gets %+v", again)
			}

			move := engine.MoveRequest{
				BookingID: bookFor(t, o.Engine, "ada", o.event, "cheap").BookingID, Seats: map[string]string{"cheap": "dear"},
				PaymentMethod: tt.method, Receipt: tt.receipt, IdempotencyKey: "move",
			}
			must(o.MoveBooking(ctx, move))(t)
			move.Receipt = engine.Receipt{}
			move.PaymentOptions = []byte(tt.json)
			if again := must(o.MoveBooking(ctx, move))(t); again.SeatIDs[0] != "dear" {
				t.Errorf("the retry of the move has the seats %q", again.SeatIDs)
			}
		})
	}
}

func TestBadReceiptNamesItsField(t *testing.T) {
	o := newOwnCheckout(t, must(payment.NewExternal())(t))
	sold := bookFor(t, o.Engine, "ada", o.event, "cheap")
	order := engine.Receipt{Reference: "order-1"}
	bad := []struct {
		what, field, method, options string
		receipt                      engine.Receipt
	}{
		{"no receipt", "payment.reference", "external", "", engine.Receipt{}},
		{"no reference", "payment.reference", "external", "", engine.Receipt{Amount: euros(4000)}},
		{"a reference that is not ASCII", "payment.reference", "cash", "", engine.Receipt{Reference: "\xff"}},
		{"no currency", "payment.amount", "cash", "", engine.Receipt{Amount: engine.Money{Amount: 4000}}},
		{"both forms", "payment", "external", `{"reference":"order-1"}`, order},
		{"a method that charges", "payment.method", "sandbox", "", order},
		{"an unknown method", "payment.method", "cheque", "", order},
		{"no method", "payment.method", "", "", order},
	}
	for _, tt := range bad {
		r := engine.MoveRequest{
			BookingID: sold.BookingID, Seats: map[string]string{"cheap": "dear"}, PaymentMethod: tt.method, PaymentOptions: []byte(tt.options), Receipt: tt.receipt,
		}
		wantInvalid(t, "a move with "+tt.what, errOf(o.MoveBooking(t.Context(), r)), tt.field)
	}
	held := hold(t, o.Engine, o.event, "dear")
	for _, tt := range bad {
		r := engine.BookRequest{HoldID: held.HoldID, PaymentMethod: tt.method, PaymentOptions: []byte(tt.options), Receipt: tt.receipt}
		wantInvalid(t, "a booking with "+tt.what, errOf(o.Book(t.Context(), r)), tt.field)
	}
	short := engine.BookRequest{HoldID: held.HoldID, PaymentMethod: "cash", Receipt: engine.Receipt{Amount: euros(1)}}
	wantIs(t, "a wrong amount", errOf(o.Book(t.Context(), short)), payment.ErrWrongAmount)
}

// After a rejection the shop would refund a buyer who keeps the seat.
func TestShopBooksItsOwnPaymentForABuyer(t *testing.T) {
	o := newOwnCheckout(t, must(payment.NewExternal())(t))
	ada := engine.WithCaller(t.Context(), engine.BuyerCaller("ada"))
	held := must(o.Hold(ada, engine.HoldRequest{EventID: o.event, HolderID: "ada", SeatIDs: []string{"cheap"}}))(t)
	r := engine.BookRequest{HoldID: held.HoldID, PaymentMethod: "external", Receipt: engine.Receipt{Reference: "order-1", Amount: held.Amount}}
	sold := must(o.Book(ada, r))(t)

	// An event forgets its holds after a day, and only in full pages.
	for range 64 {
		noError(t, o.Release(t.Context(), engine.ReleaseRequest{HoldID: hold(t, o.Engine, o.event, "dear").HoldID}))
	}
	o.clock.Advance(25 * time.Hour)
	enginetest.Drain(t, o.Engine)
	wantIs(t, "the old hold", errOf(o.HoldByID(ada, held.HoldID)), engine.ErrUnknownHold)
	if again := must(o.Book(ada, r))(t); again.BookingID != sold.BookingID || again.PaymentID != "order-1" {
		t.Errorf("a late retry has %s, paid by %q; want %s", again.BookingID, again.PaymentID, sold.BookingID)
	}

	must(o.MoveBooking(ada, engine.MoveRequest{
		BookingID: sold.BookingID, Seats: map[string]string{"cheap": "dear"}, PaymentMethod: "cash", Receipt: engine.Receipt{Amount: euros(4000)},
	}))(t)
}

func TestDirectCallsForABuyerAreTrusted(t *testing.T) {
	e, nights := openHouse(t, engine.Config{},
		engine.EventSpec{Series: "run", WaitingRoom: &engine.WaitingRoom{MaxActive: 1, NewPerMinute: 1}}, engine.EventSpec{Series: "run"})
	ada := asBuyer(t, "ada")
	r := engine.HoldRequest{EventID: nights[0], HolderID: "ada", SeatIDs: []string{"A-1"}}
	wantIs(t, "online", errOf(e.Hold(ada, r)), engine.ErrAdmissionRequired)
	r.AtCounter = true
	held := must(e.Hold(ada, r))(t)
	held = must(e.ChangeHold(ada, engine.HoldChange{HoldID: held.HoldID, SeatIDs: &[]string{"A-2"}, AtCounter: true}))(t)
	sold := book(t, e, held)
	exchanged := must(e.MoveBooking(ada, engine.MoveRequest{BookingID: sold.BookingID, EventID: nights[1]}))(t)
	if exchanged.Tickets[0].TicketID == sold.Tickets[0].TicketID {
		t.Error("the exchange has left the ticket as it was")
	}
}

// lateExternal lets the caller of Book give up just before the payment is recorded.
type lateExternal struct {
	*payment.External
	giveUp   func()
	returned <-chan struct{}
}

func (x lateExternal) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	x.giveUp()
	<-x.returned
	return x.External.Authorize(ctx, c)
}

func TestUnfinishedReceiptBlamesNoProvider(t *testing.T) {
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	returned := make(chan struct{})
	o := newOwnCheckout(t, lateExternal{must(payment.NewExternal())(t), giveUp, returned})
	r := engine.BookRequest{HoldID: hold(t, o.Engine, o.event, "cheap").HoldID, PaymentMethod: "external", Receipt: engine.Receipt{Reference: "order-1"}}
	_, err := o.Book(ctx, r)
	close(returned)
	wantErr(t, "giving up", err, context.Canceled, engine.OutcomeUnknown)
	if engine.Code(err) != "payment_pending" || !engine.Retryable(err) || strings.Contains(err.Error(), "provider") {
		t.Errorf("the error is %q, with the code %s, retryable %t", err, engine.Code(err), engine.Retryable(err))
	}
	must(o.Book(t.Context(), r))(t)
}

// slowExternal records a payment after its hold has expired.
type slowExternal struct {
	*payment.External
	delay func()
}

func (x slowExternal) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	x.delay()
	return x.External.Authorize(context.WithoutCancel(ctx), c)
}

func TestOldRetryOfALatePaymentNamesItsBooking(t *testing.T) {
	var o ownCheckout
	o = newOwnCheckout(t, slowExternal{must(payment.NewExternal())(t), sync.OnceFunc(func() { o.clock.Advance(time.Hour) })})
	unpaid := hold(t, o.Engine, o.event, "dear")
	r := engine.BookRequest{HoldID: hold(t, o.Engine, o.event, "cheap").HoldID, PaymentMethod: "external", Receipt: engine.Receipt{Reference: "order-1"}}
	sold := must(o.Book(t.Context(), r))(t)
	if sold.HoldID == r.HoldID {
		t.Fatal("the payment was not late")
	}

	// Holds and checkouts are forgotten in whole pages.
	for range 64 {
		filler := must(o.Book(t.Context(), engine.BookRequest{HoldID: hold(t, o.Engine, o.event, "dear").HoldID, PaymentMethod: "cash"}))(t)
		must(o.CancelBooking(t.Context(), engine.CancelRequest{BookingID: filler.BookingID}))(t)
	}
	o.clock.Advance(26 * time.Hour)
	enginetest.Drain(t, o.Engine)

	_, err := o.Book(t.Context(), r)
	if booked, ok := errors.AsType[*engine.AlreadyBookedError](err); !ok || booked.BookingID != sold.BookingID {
		t.Errorf("the retry: %v", err)
	}
	r.HoldID = unpaid.HoldID
	r.Receipt.Reference = "order-2"
	wantRefusal(t, "another payment", errOf(o.Book(t.Context(), r)), engine.ErrUnknownHold)
}
