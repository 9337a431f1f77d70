package engine_test

import (
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/core/guests"
)

func (r *mailroom) wantEnded(what, link string) {
	r.Helper()
	wantIs(r.T, what, errOf(boxoffice.Of(r.e).OpenLink(r.Context(), link)), guest.ErrLinkInvalid)
}

// newestOrderLink returns the link in the last message since the previous call, which must be about an order, and must open it.
func (r *mailroom) newestOrderLink() string {
	r.Helper()
	enginetest.Drain(r, r.e)
	sent := r.box.Take()
	if len(sent) == 0 {
		r.Fatal("no message was sent")
	}
	link := sent[len(sent)-1].Orders[0].Link
	must(boxoffice.Of(r.e).OpenLink(r.Context(), link))(r)
	return link
}

// winBallot gives Ada a turn, and accepts its hold.
func (r *mailroom) winBallot() (event, ticket, link string, h engine.Hold) {
	event = r.ballot(1)
	ticket = r.enterBallot(event, "ada", engine.JoinRequest{Request: &engine.SeatRequest{Quantity: 2}})
	r.drawBallot()
	link = r.want("ada queue_admitted 0")[0].Link
	accept := engine.AcceptRequest{HoldID: positionOf(r.T, r.e, ticket).HoldID, HolderID: guests.HolderPrefix + "ada"}
	return event, ticket, link, must(r.e.AcceptHold(r.Context(), accept))(r)
}

func (r *mailroom) bookAsAda(holdID string) engine.Booking {
	pay := bookRequest(readHold(r.T, r.e, holdID), "")
	pay.Email = "ada@example.org"
	return must(r.e.Book(r.Context(), pay))(r)
}

func TestEndedBallotLinkStaysEnded(t *testing.T) {
	for _, how := range []string{"corrected", "erased"} {
		for _, when := range []string{"before", "after"} {
			t.Run(how+" "+when+" the admission ends", func(t *testing.T) {
				r := newMailroom(t)
				ctx := t.Context()
				event, ticket, link, _ := r.winBallot()
				if when == "after" {
					noError(t, r.e.LeaveQueue(ctx, ticket))
				}
				must(boxoffice.Of(r.e).OpenLink(ctx, link))(t)
				newest := ticket
				if how == "corrected" {
					newest = r.enterBallot(event, "right", engine.JoinRequest{HolderID: guests.HolderPrefix + "ada"})
				} else {
					must(r.e.Admin().Erase(ctx, engine.EraseRequest{Email: "ada@example.org"}))(t)
				}
				r.wantEnded("at once", link)
				noError(t, r.e.LeaveQueue(ctx, newest))
				r.wantEnded("with a hold, but without an admission", link)
			})
		}
	}
}

func TestReissueEndsTheOrderLink(t *testing.T) {
	r := newMailroom(t)
	ctx := t.Context()
	other := r.night("21:00")
	single := r.sell("ada", "A-1", "A-2")
	link := r.newestOrderLink()
	reissue := func(what string, q boxoffice.ReissueRequest) {
		t.Helper()
		must(boxoffice.Of(r.e).ReissueTickets(ctx, q))(t)
		r.wantEnded(what, link)
		link = r.newestOrderLink()
	}
	reissue("one ticket", boxoffice.ReissueRequest{BookingID: single.BookingID, TicketIDs: []string{single.Tickets[0].TicketID}})
	reissue("all tickets", boxoffice.ReissueRequest{BookingID: single.BookingID})

	bundle := r.pay("bob", engine.HoldRequest{HolderID: guests.HolderPrefix + "bob", Items: []engine.ItemRequest{
		{EventID: r.event, SeatIDs: []string{"A-3"}}, {EventID: other, SeatIDs: []string{"A-3"}},
	}})
	link = r.newestOrderLink()
	reissue("the second event of a booking", boxoffice.ReissueRequest{BookingID: bundle.BookingID, EventIDs: []string{other}})
}

func TestReissueEndsTheLinksThatLedToTheBooking(t *testing.T) {
	for name, book := range map[string]func(*testing.T) (*mailroom, string, engine.Booking){
		"ballot": func(t *testing.T) (*mailroom, string, engine.Booking) {
			r := newMailroom(t)
			_, _, link, h := r.winBallot()
			return r, link, r.bookAsAda(h.HoldID)
		},
		"waiting list": func(t *testing.T) (*mailroom, string, engine.Booking) {
			r := newMailroom(t)
			ctx := t.Context()
			all := must(r.e.Hold(ctx, engine.HoldRequest{EventID: r.event, HolderID: "x", Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 100}}}))(t)
			wait := engine.WaitRequest{EventID: r.event, HolderID: guests.HolderPrefix + "a", Quantity: 2, Category: "standing", Email: "ada@example.org"}
			entry := must(r.e.JoinWaitlist(ctx, wait))(t).EntryID
			noError(t, r.e.Release(ctx, engine.ReleaseRequest{HoldID: all.HoldID}))
			link := r.want("ada waitlist_offer 0")[0].Link
			return r, link, r.bookAsAda(must(r.e.WaitlistEntry(ctx, entry))(t).HoldID)
		},
		"renewal": func(t *testing.T) (*mailroom, string, engine.Booking) {
			c := newRenewalClub(t)
			c.subscribe("ada", "A-1")
			c.plan(nil)
			c.renew(c.request(3), "ada held A-1")
			return c.mailroom, c.items["ada"].Link, c.bookAsAda(c.items["ada"].HoldID)
		},
	} {
		t.Run(name, func(t *testing.T) {
			r, link, b := book(t)
			orderLink := r.newestOrderLink()
			r.clock.Advance(time.Minute)
			must(boxoffice.Of(r.e).OpenLink(t.Context(), link))(t)
			must(boxoffice.Of(r.e).ReissueTickets(t.Context(), boxoffice.ReissueRequest{BookingID: b.BookingID}))(t)
			r.wantEnded("the first link", link)
			r.wantEnded("the order's link", orderLink)
			r.newestOrderLink()
		})
	}
}
