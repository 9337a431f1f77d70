package engine_test

import (
	"context"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/report"
)

func TestStockHasNoDoorAndNoMail(t *testing.T) {
	t.Parallel()
	box := new(enginetest.Mailbox)
	e, event := open(t, engine.Config{Mail: box})
	ctx := t.Context()
	office := boxoffice.Of(e)
	must(change(t, e, event, func(s *engine.EventSpec) { s.MailTo = engine.MailToEveryone }))(t)
	must(e.Stock("shop").Adjust(ctx, "k", engine.Counts{"shirt": 5}))(t)
	sell := func(items ...engine.ItemRequest) (engine.Booking, error) {
		h, err := e.Hold(ctx, engine.HoldRequest{HolderID: "ada", Items: items})
		if err != nil {
			return engine.Booking{}, err
		}
		return e.Confirm(ctx, engine.ConfirmRequest{HoldID: h.HoldID, Reference: "1", Email: "ada@example.org"})
	}
	shirt := engine.ItemRequest{EventID: "shop", Areas: engine.Counts{"shirt": 1}.Areas()}
	seat := engine.ItemRequest{EventID: event, SeatIDs: []string{"A-1"}}

	alone := must(sell(shirt))(t)
	wantInvalid(t, "mail", errOf(office.ResendMail(ctx, mail.Resend{BookingID: alone.BookingID})), "booking_id")
	wantInvalid(t, "new tickets", errOf(office.ReissueTickets(ctx, boxoffice.ReissueRequest{BookingID: alone.BookingID})), "booking_id")
	wantInvalid(t, "the door list", errOf(office.DoorList(ctx, boxoffice.DoorListQuery{EventID: "shop"})), "event_id")
	wantInvalid(t, "the attendees", errOf(office.Guests(ctx, boxoffice.GuestQuery{EventID: "shop"})), "event_id")
	wantInvalid(t, "a scanner's keys", errOf(e.TicketKeys(ctx, "shop")), "event_id")
	wantInvalid(t, "a copy", errOf(e.CopyEvent(ctx, engine.EventCopy{EventID: "shop", Change: func(*engine.EventSpec) error { return nil }})), "event_id")

	// A seat with a shirt gets the mail of its seat.
	wantInvalid(t, "the shirt first", errOf(sell(shirt, seat)), "items[0]")
	both := must(sell(seat, shirt))(t)
	enginetest.Drain(t, e)
	sent := box.Take()
	if len(sent) != 1 || len(sent[0].Orders[0].Events) != 1 || len(sent[0].Orders[0].Events[0].Tickets) != 1 || sent[0].Orders[0].BookingID != both.BookingID {
		t.Fatalf("the mail is %+v", sent)
	}
	must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: both.BookingID}))(t)
	wantLevel(t, e.Stock("shop"), "shirt", engine.Level{Free: 4, Sold: 1})
}

func TestDeliveryMovesTheQueueOfASoldOutStock(t *testing.T) {
	t.Parallel()
	e := start(t, engine.Config{})
	must(e.CreateEvent(t.Context(), engine.EventSpec{StockID: "shop", WaitingRoom: &engine.WaitingRoom{MaxActive: 10, NewPerMinute: 100_000, Guarantee: true}, Limits: &engine.Limits{PerHolder: 1}}))(t)
	shop := e.Stock("shop")
	joined := must(e.Join(t.Context(), engine.JoinRequest{EventID: "shop", HolderID: "ada"}))(t)
	enginetest.Drain(t, e)
	if p := must(e.QueuePlace(t.Context(), joined.Ticket))(t); p.AdmissionToken != "" {
		t.Fatalf("admitted to an empty stock: %+v", p)
	}

	must(shop.Adjust(t.Context(), "delivery", engine.Counts{"air.42": 1}))(t)
	admitted := await(t, "the admission", joined.Ticket, func(ctx context.Context, ticket string) (engine.Place, error) { return e.QueuePlace(ctx, ticket) },
		func(p engine.Place) bool { return p.AdmissionToken != "" })
	wantIs(t, "a promised unit", errOf(shop.Adjust(t.Context(), "loss", engine.Counts{"air.42": -1})), engine.ErrPlacesPromised)
	must(e.Hold(t.Context(), engine.HoldRequest{EventID: "shop", HolderID: "ada", Counts: engine.Counts{"air.42": 1}, AdmissionToken: admitted.AdmissionToken}))(t)
}

func TestReportAndSpanShowAdjustedCapacity(t *testing.T) {
	t.Parallel()
	n := openInn(t, 2, nil)
	capacity := func() int {
		return must(boxoffice.Of(n.Engine).Reports().Attendance(t.Context(), report.EventQuery{EventID: n.ids[0]}))(t).Total.Capacity
	}
	book(t, n.Engine, must(n.Stock(n.ids[0]).Hold(t.Context(), "", "ada", engine.Counts{"dorm": 1}))(t))
	before := capacity()
	must(n.Stock(n.ids[0]).Apply(t.Context(), engine.Adjustment{IdempotencyKey: "k", Counts: engine.Counts{"dorm": 6}, Through: n.ids[1]}))(t)
	if after := capacity(); after != before+6 {
		t.Errorf("the report's capacity went from %d to %d", before, after)
	}
	if m := must(n.Spans().Seats(t.Context(), engine.SpanSeatsQuery{EventID: n.ids[0], Through: n.ids[1]}))(t); m.Areas[0].Free != 9 || m.Areas[0].Capacity != 10 {
		t.Errorf("the span has %+v", m.Areas)
	}
}

func TestDeletedStockBeginsAnew(t *testing.T) {
	t.Parallel()
	e, shop, _ := openShop(t)
	noError(t, e.DeleteEvent(t.Context(), engine.EventDeletion{EventID: "shop"}))
	wantIs(t, "the levels", errOf(shop.Levels(t.Context())), engine.ErrUnknownEvent)
	must(shop.Adjust(t.Context(), "delivery-1", engine.Counts{"socks": 1}))(t)
	wantLevel(t, shop, "socks", engine.Level{Free: 1})
	must(e.Feed(t.Context(), engine.FeedQuery{News: true}))(t)
	noError(t, enginetest.Check(e))
}
