package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/core/catalog"
)

// bookNamedNights books seat A-1 in three groups for Ada, with another attendee on the second night.
func bookNamedNights(t *testing.T) (*engine.Engine, []*catalog.Event, engine.Booking) {
	t.Helper()
	e, refs := openNights(t, engine.Config{})
	b := book(t, e, claim(t, e, engine.HoldRequest{Items: items(eventIDs(refs), "A-1")}))
	b = must(e.ChangeBooking(t.Context(), engine.BookingChange{
		BookingID: b.BookingID, BuyerName: new("Ada Lovelace"), OrderReference: new("order-1"),
		Names: map[string]string{b.Tickets[1].TicketID: "Mary Somerville"},
	}))(t)
	enginetest.Drain(t, e)
	return e, refs, b
}

func TestFeedHasChangesInOtherGroups(t *testing.T) {
	t.Parallel()
	e, refs, b := bookNamedNights(t)
	_, page := readFeed(t, e, "")
	changed := func(wantType string) engine.Booking {
		t.Helper()
		enginetest.Drain(t, e)
		page = must(e.Feed(t.Context(), engine.FeedQuery{After: page.Next}))(t)
		if len(page.Items) != 1 || page.Items[0].Type != wantType {
			t.Fatalf("the feed has %+v, want one %s", page.Items, wantType)
		}
		return page.Items[0].Booking
	}

	in := must(e.CheckIn(t.Context(), engine.CheckinRequest{Ticket: b.Tickets[1].TicketID, EventID: refs[1].ID}))(t)
	if got := changed("booking.checked_in").Tickets[1]; got.CheckedInAt == nil {
		t.Errorf("after the check-in, the ticket is %+v", got)
	}

	must(e.UndoCheckin(t.Context(), in.CheckinID))(t)
	if got := changed("booking.checked_in").Tickets[1]; got.CheckedInAt != nil {
		t.Errorf("after its undoing, the ticket is %+v", got)
	}

	renamed := enginetest.Chart(enginetest.Layout{Seats: 64})
	renamed.Sections[0].Rows[0].Seats[0].SeatID = "Z-1"
	putChart(t, e, "renamed", renamed)
	must(e.ChangeChart(t.Context(), engine.ChartChange{EventID: refs[2].ID, ChartID: "renamed", Renamed: map[string]string{"A-1": "Z-1"}}))(t)
	if got := changed("booking.changed").Tickets[2]; got.SeatID != "Z-1" {
		t.Errorf("after the chart change, the ticket is %+v", got)
	}
}

func TestDoorHasNamesFromAnotherGroup(t *testing.T) {
	t.Parallel()
	e, refs, b := bookNamedNights(t)
	ctx := t.Context()
	office := boxoffice.Of(e)
	night := refs[1].ID
	const attendee = "Mary Somerville"

	if got := must(office.Guests(ctx, boxoffice.GuestQuery{EventID: night}))(t).Items[0]; got.Name != attendee || got.OrderReference != "order-1" {
		t.Errorf("the printed list has %+v", got)
	}
	for name, want := range map[string]int{"somerville": 1, "lovelace": 1, "babbage": 0} {
		if got := must(office.DoorList(ctx, boxoffice.DoorListQuery{EventID: night, Name: name}))(t).Items; len(got) != want {
			t.Errorf("a search for %s finds %+v", name, got)
		}
	}

	scan := engine.CheckinRequest{Ticket: b.Tickets[1].TicketID, EventID: night}
	in := must(e.CheckIn(ctx, scan))(t)
	if again := must(e.CheckinByID(ctx, in.CheckinID))(t); in.Name != attendee || again.Name != attendee {
		t.Errorf("the check-in is %+v, and later %+v", in, again)
	}
	if used, ok := errOf(e.CheckIn(ctx, scan)).(*engine.CheckedInError); !ok || used.Checkin.Name != attendee {
		t.Errorf("a second scan gets %+v", used)
	}

	// A scanner's copy follows a correction.
	enginetest.Drain(t, e)
	list := must(office.DoorList(ctx, boxoffice.DoorListQuery{EventID: night}))(t)
	if got := list.Items[0].Tickets[0].Name; got != attendee {
		t.Errorf("the scanner's list has the name %q", got)
	}
	must(e.ChangeBooking(ctx, engine.BookingChange{BookingID: b.BookingID, NoNames: true}))(t)
	enginetest.Drain(t, e)
	list = must(office.DoorList(ctx, boxoffice.DoorListQuery{EventID: night, After: list.Next}))(t)
	if len(list.Items) != 1 || list.Items[0].Tickets[0].Name != "" {
		t.Errorf("after the name is removed, the scanner gets %+v", list.Items)
	}
}
