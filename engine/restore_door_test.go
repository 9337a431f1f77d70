package engine_test

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
)

// TestDoorAfterRestores restores one backup twice, and then the result. Each cluster sells the same seat, under the same numbers.
func TestDoorAfterRestores(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	e := enginetest.Open(t)
	event := enginetest.Hall(t, e)
	ticketOf := func(b engine.Booking) engine.SignedTicket { return must(e.SignedTickets(ctx, b.BookingID))(t)[0] }
	sell := func(seat string) engine.SignedTicket {
		return ticketOf(payInSandbox(t, e, hold(t, e, event, seat).HoldID))
	}
	first := payInSandbox(t, e, hold(t, e, event, "A-1").HoldID)
	kept := []engine.SignedTicket{ticketOf(first)}
	file := backupOf(t, e)
	lost := []engine.SignedTicket{sell("A-2"), sell("A-3"), sell("A-4")}
	reissued := ticketOf(must(boxoffice.Of(e).ReissueTickets(ctx, boxoffice.ReissueRequest{BookingID: first.BookingID}))(t))
	e, _ = restore(t, file, engine.RestoreOptions{Replace: true})
	lost = append(lost, sell("A-2"), sell("A-3"), sell("A-4"))
	e, _ = restore(t, file, engine.RestoreOptions{Replace: true})
	kept = append(kept, sell("A-2"))
	file = backupOf(t, e)
	lost = append(lost, sell("A-3"), sell("A-4"))
	e, _ = restore(t, file, engine.RestoreOptions{Replace: true})

	list := must(boxoffice.Of(e).DoorList(ctx, boxoffice.DoorListQuery{EventID: event}))(t)
	kept = append(kept, sell("A-3"))
	for i, ticket := range slices.Concat(lost, kept) {
		id := ticket.TicketID
		isLost := i < len(lost)
		admits := id > list.SoldAfter || slices.ContainsFunc(list.Items, func(b boxoffice.DoorBooking) bool { return b.Tickets[0].TicketID == id })
		inRange := slices.ContainsFunc(list.Lost, func(r boxoffice.TicketRange) bool { return r.From < id && id < r.To })
		_, err := e.CheckIn(ctx, engine.CheckinRequest{Ticket: ticket.Signed, EventID: ticket.EventID})
		if admits == isLost || inRange != isLost || (err == nil) == isLost || isLost && !(errors.Is(err, engine.ErrTicketLost) && errors.Is(err, engine.ErrTicketInvalid)) {
			t.Errorf("ticket %d, lost: %v; offline it admits: %v, and counts as lost: %v; online: %v", i, isLost, admits, inRange, err)
		}
	}
	for _, text := range []string{lost[0].TicketID, reissued.Signed} {
		wantIs(t, "a scan of "+text, errOf(e.CheckIn(ctx, engine.CheckinRequest{Ticket: text, EventID: lost[0].EventID})), engine.ErrTicketLost)
		wantIs(t, "a read of "+text, errOf(e.TicketByText(ctx, text)), engine.ErrTicketLost)
	}
	splice := func(a, b string) string { return a[:len(a)-10] + b[len(b)-10:] }
	for _, forged := range []string{splice(lost[0].Signed, lost[1].Signed), splice(lost[0].TicketID, lost[1].TicketID), "tkt_" + kept[1].TicketID[13:]} {
		if _, err := e.TicketByText(ctx, forged); !errors.Is(err, engine.ErrTicketInvalid) || errors.Is(err, engine.ErrTicketLost) {
			t.Errorf("the forged %s: %v", forged, err)
		}
	}
}

func TestRestoreListsUnfinishedSales(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	e := enginetest.Open(t)
	event := enginetest.Hall(t, e)
	payInSandbox(t, e, hold(t, e, event, "A-1").HoldID)
	hold(t, e, event, "A-2")
	h := hold(t, e, event, "A-3")
	wantIs(t, "the payment", errOf(e.Book(ctx, engine.BookRequest{
		HoldID: h.HoldID, PaymentMethod: "sandbox", PaymentOptions: []byte(`{"method":"sandbox","outcome":"pending","delay_ms":59999}`),
		OrderReference: "W-9", Email: "ada@example.org",
	})), engine.ErrPaymentPending)
	want := []engine.UnfinishedSale{{EventID: event, HoldID: h.HoldID, HolderID: h.HolderID, Email: "ada@example.org", OrderReference: "W-9"}}
	if r := must(engine.Restore(ctx, bytes.NewReader(backupOf(t, e)), t.TempDir(), engine.RestoreOptions{}))(t); !slices.Equal(r.Unfinished, want) {
		t.Errorf("got %+v, want %+v", r.Unfinished, want)
	}
}
