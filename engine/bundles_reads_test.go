package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/shard"
)

// bookOnlyAtHome makes the first booking of some events, like a node that dies before it has told the other groups.
func bookOnlyAtHome(t *testing.T, e *engine.Engine, refs []*catalog.Event) (bookingID string) {
	t.Helper()
	claim(t, e, engine.HoldRequest{Items: items(eventIDs(refs), "A-1")})
	home := refs[0]
	checkout := commit(t, e, home.Group, &shard.Pay{Event: home.No, Hold: 1, Method: []byte("unconfigured")}).Number
	return home.BookingID(commit(t, e, home.Group, &shard.Settle{Checkout: checkout, Word: shard.ReportCaptured, Payment: []byte("paid")}).Number)
}

func TestEveryViewOfABookingHasAllGroups(t *testing.T) {
	t.Parallel()
	// Each view returns for how many of the booking's events it has something.
	for name, count := range map[string]func(t *testing.T, e *engine.Engine, id string) int{
		"booking": func(t *testing.T, e *engine.Engine, id string) int {
			return len(must(e.BookingByID(t.Context(), id))(t).Tickets)
		},
		"signed tickets": func(t *testing.T, e *engine.Engine, id string) int {
			return len(must(e.SignedTickets(t.Context(), id))(t))
		},
		"list": func(t *testing.T, e *engine.Engine, _ string) int {
			return len(must(e.Bookings(t.Context(), engine.BookingQuery{HolderID: "ada"}))(t).Items[0].Tickets)
		},
		"feed": func(t *testing.T, e *engine.Engine, _ string) int {
			return len(must(e.Feed(t.Context(), engine.FeedQuery{}))(t).Items[0].Booking.Tickets)
		},
		"fees": func(t *testing.T, e *engine.Engine, id string) int {
			return len(must(boxoffice.Of(e).Reports().Fees(t.Context(), id))(t))
		},
		"reissue": func(t *testing.T, e *engine.Engine, id string) int {
			return len(must(boxoffice.Of(e).ReissueTickets(t.Context(), boxoffice.ReissueRequest{BookingID: id}))(t).Tickets)
		},
	} {
		t.Run(name, func(t *testing.T) {
			e, refs := openNights(t, engine.Config{})
			if got := count(t, e, bookOnlyAtHome(t, e, refs)); got != len(refs) {
				t.Errorf("it has %d of %d events", got, len(refs))
			}
		})
	}
}

// TestBookingByTheIDOfALaterEvent: a check-in has the id of the booking's record in its own event.
func TestBookingByTheIDOfALaterEvent(t *testing.T) {
	t.Parallel()
	for name, nights := range map[string]int{"one group": 2, "two groups": 3} {
		t.Run(name, func(t *testing.T) {
			e, ids := openHouse(t, engine.Config{Groups: 3}, engine.EventSpec{Series: "run"}, engine.EventSpec{Series: "run"}, engine.EventSpec{})
			if refOf(t, e, ids[0]).Group == refOf(t, e, ids[2]).Group {
				t.Fatal("the last event is in the group of the series")
			}
			b := book(t, e, claim(t, e, engine.HoldRequest{Items: items(ids[:nights], "A-1")}))
			later := must(e.CheckIn(t.Context(), engine.CheckinRequest{Ticket: b.Tickets[1].TicketID, EventID: b.Tickets[1].EventID}))(t).BookingID
			if got := must(e.BookingByID(t.Context(), later))(t); got.BookingID != b.BookingID || len(got.Tickets) != nights {
				t.Errorf("the booking is %+v", got)
			}
			cancel := engine.CancelRequest{BookingID: later, KeepAll: true}
			wantIs(t, "the preview", errOf(e.PreviewCancel(t.Context(), cancel)), errOf(e.CancelBooking(t.Context(), cancel)))
		})
	}
}

func TestWebhookHasTheTicketsOfAllGroups(t *testing.T) {
	x := newHookRig(t, 3)
	shop := x.addHook(0)
	var refs []*catalog.Event
	x.e, refs = openNights(t, x.cfg)
	id := bookOnlyAtHome(t, x.e, refs)
	eventually(t, "the webhook", func() bool { return shop.bookings() == 1 })
	if _, _, got := shop.got(); len(got[id].Tickets) != len(refs) {
		t.Errorf("the shop has the tickets %+v", got[id].Tickets)
	}
}

func TestBookingCancelledBeforeItsGroupsKnewIt(t *testing.T) {
	t.Parallel()
	e, refs := openNights(t, engine.Config{})
	id := bookOnlyAtHome(t, e, refs)
	commit(t, e, refs[0].Group, &shard.CancelSeats{Event: refs[0].No, Booking: 1})
	must(e.BookingByID(t.Context(), id))(t)
	if held, booked := status(t, e, eventIDs(refs)); held+booked != 0 {
		t.Errorf("%d seats are held, and %d booked", held, booked)
	}
	for _, ref := range refs {
		listed := must(e.Bookings(t.Context(), engine.BookingQuery{EventID: ref.ID}))(t).Items
		if len(listed) != 1 || listed[0].Status != engine.BookingCancelled {
			t.Errorf("%s lists %+v", ref.ID, listed)
		}
	}
}

// TestFeedPassesADeletedPart: earlier releases could cancel a part without booking it, so that its event could be deleted.
func TestFeedPassesADeletedPart(t *testing.T) {
	t.Parallel()
	e, refs := openNights(t, engine.Config{})
	home, other := refs[0], refs[1]
	claim(t, e, engine.HoldRequest{Items: items(eventIDs(refs), "A-1")})
	commit(t, e, other.Group, &shard.Resolve{Txn: shard.Txn{Home: uint16(home.Group), Bundle: 1}, State: shard.BundleCancelled})
	commit(t, e, home.Group, &shard.Book{Event: home.No, Hold: 1})
	commit(t, e, home.Group, &shard.CancelSeats{Event: home.No, Booking: 1})
	reissue := boxoffice.ReissueRequest{BookingID: home.BookingID(1), EventIDs: []string{other.ID}}
	wantRefusal(t, "a reissue of the part", errOf(boxoffice.Of(e).ReissueTickets(t.Context(), reissue)), engine.ErrNotOfBooking)
	noError(t, e.DeleteEvent(t.Context(), engine.EventDeletion{EventID: other.ID}))
	feed := must(e.Feed(t.Context(), engine.FeedQuery{}))(t).Items
	if len(feed) != 1 || feed[0].Booking.Items[1].EventID != other.ID {
		t.Errorf("the feed has %+v", feed)
	}
}

func TestMailPassesADeletedPart(t *testing.T) {
	t.Parallel()
	box := new(enginetest.Mailbox)
	e, refs := openNights(t, engine.Config{Mail: box})
	home, other := refs[0], refs[1]
	claim(t, e, engine.HoldRequest{Items: items(eventIDs(refs), "A-1")})
	commit(t, e, other.Group, &shard.Resolve{Txn: shard.Txn{Home: uint16(home.Group), Bundle: 1}, State: shard.BundleCancelled})
	commit(t, e, home.Group, &shard.Book{Event: home.No, Hold: 1})
	must(e.ChangeBooking(t.Context(), engine.BookingChange{BookingID: home.BookingID(1), Email: new("ada@example.org")}))(t)
	commit(t, e, home.Group, &shard.CancelSeats{Event: home.No, Booking: 1})
	noError(t, e.DeleteEvent(t.Context(), engine.EventDeletion{EventID: other.ID}))
	must(change(t, e, home.ID, func(s *engine.EventSpec) { s.MailTo = engine.MailToEveryone }))(t)
	must(boxoffice.Of(e).MailLog(t.Context(), home.BookingID(1)))(t)
}

func TestFeedHasTicketsThatAnotherGroupReissued(t *testing.T) {
	t.Parallel()
	e, refs := openNights(t, engine.Config{})
	r := boxoffice.ReissueRequest{BookingID: bookOnlyAtHome(t, e, refs), EventIDs: []string{refs[1].ID}, IdempotencyKey: "lost"}
	_, page := readFeed(t, e, "")
	reissued := must(boxoffice.Of(e).ReissueTickets(t.Context(), r))(t)
	page = must(e.Feed(t.Context(), engine.FeedQuery{After: page.Next}))(t)
	if len(page.Items) != 1 || page.Items[0].Booking.Tickets[1].TicketID != reissued.Tickets[1].TicketID {
		t.Errorf("the feed has %+v, want the tickets %+v", page.Items, reissued.Tickets)
	}
	must(boxoffice.Of(e).ReissueTickets(t.Context(), r))(t)
	if again, _ := readFeed(t, e, page.Next); len(again) > 0 {
		t.Errorf("a retry has put %v into the feed", again)
	}
}

func TestFeedHasTicketsOfAReissueThatFailedHalfway(t *testing.T) {
	t.Parallel()
	e, refs := openNights(t, engine.Config{})
	id := bookOnlyAtHome(t, e, refs)

	// The last event rejects the second request, because the first has used its key there.
	r := boxoffice.ReissueRequest{BookingID: id, EventIDs: eventIDs(refs[2:]), IdempotencyKey: "lost"}
	before := must(boxoffice.Of(e).ReissueTickets(t.Context(), r))(t)
	_, page := readFeed(t, e, "")
	r.EventIDs = eventIDs(refs[1:])
	wantErr(t, "the reissue", errOf(boxoffice.Of(e).ReissueTickets(t.Context(), r)), engine.ErrIdempotencyMismatch, engine.OutcomeApplied)

	current := must(e.BookingByID(t.Context(), id))(t).Tickets[1].TicketID
	if current == before.Tickets[1].TicketID {
		t.Fatal("the second event's ticket was not reissued")
	}
	page = must(e.Feed(t.Context(), engine.FeedQuery{After: page.Next}))(t)
	if len(page.Items) != 1 || page.Items[0].Booking.Tickets[1].TicketID != current {
		t.Errorf("the feed has %+v, want the ticket %s", page.Items, current)
	}
}
