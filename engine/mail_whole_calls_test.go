package engine_test

import (
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/boxoffice/mailing"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/mail"
)

// sellThreeEvents books a seat in three events of both groups, which are in no series, and takes the first message.
func (r *mailroom) sellThreeEvents() (engine.Booking, []string) {
	r.Helper()
	events := []string{r.event, r.night("20:00"), r.night("21:00")}
	b := r.pay("ada", engine.HoldRequest{HolderID: guests.HolderPrefix + "ada", Items: items(events, "A-1")})
	r.want("ada tickets 3")
	return b, events
}

// wantValidTickets checks that there is one new message, with exactly the tickets that a booking of three has now.
func (r *mailroom) wantValidTickets(bookingID string) {
	r.Helper()
	var mailed, valid []string
	for _, ev := range r.want("ada order_changed 3")[0].Orders[0].Events {
		mailed = append(mailed, ev.Tickets[0].TicketID)
	}
	for _, ticket := range must(r.e.BookingByID(r.Context(), bookingID))(r).Tickets {
		valid = append(valid, ticket.TicketID)
	}
	if !slices.Equal(mailed, valid) {
		r.Fatalf("the message has %q, and the booking %q", mailed, valid)
	}
}

func TestEachReissueIsMailedOnceEvenPastTheDailyLimit(t *testing.T) {
	r := newMailroom(t)
	b, _ := r.sellThreeEvents()
	for range 15 {
		must(boxoffice.Of(r.e).ReissueTickets(t.Context(), boxoffice.ReissueRequest{BookingID: b.BookingID}))(t)
		r.wantValidTickets(b.BookingID)
	}

	// The limit still holds for other changes, once the buyer has been referred to the link.
	ticket := must(r.e.BookingByID(t.Context(), b.BookingID))(t).Tickets[0]
	rename := func(name string) {
		must(r.e.ChangeBooking(t.Context(), engine.BookingChange{BookingID: b.BookingID, Names: map[string]string{ticket.TicketID: name}}))(t)
	}
	rename("Ada")
	if !r.want("ada order_changed 3")[0].LinkOnly {
		t.Error("the message shows the tickets")
	}
	rename("Ada Lee")
	r.want()
	r.wantFailed(1)
}

func TestAReissueThatFailsHalfwayIsMailed(t *testing.T) {
	r := newMailroom(t)
	b, events := r.sellThreeEvents()

	// The last event rejects the second request, because the first has used its key there.
	request := boxoffice.ReissueRequest{BookingID: b.BookingID, EventIDs: events[2:], IdempotencyKey: "lost"}
	must(boxoffice.Of(r.e).ReissueTickets(t.Context(), request))(t)
	r.wantValidTickets(b.BookingID)
	request.EventIDs = nil
	wantErr(t, "the reissue", errOf(boxoffice.Of(r.e).ReissueTickets(t.Context(), request)), engine.ErrIdempotencyMismatch, engine.OutcomeApplied)
	r.wantValidTickets(b.BookingID)
}

func TestAReissueWhoseNodeCrashesIsMailed(t *testing.T) {
	r := newMailroom(t)
	b, events := r.sellThreeEvents()
	must(mailing.PauseBooking(t.Context(), records.Ref{Event: refOf(t, r.e, r.event), Number: 1}))(t) // never resumed
	r.clock.Advance(2 * time.Second)

	// Another call ends only its own pause.
	must(boxoffice.Of(r.e).ReissueTickets(t.Context(), boxoffice.ReissueRequest{BookingID: b.BookingID, EventIDs: events[1:]}))(t)
	r.want()
	r.wantLog(b, "sent ada")
	noError(t, enginetest.Snapshot(r.e))
	noError(t, enginetest.Check(r.e))

	r.clock.Advance(2 * time.Minute)
	r.wantValidTickets(b.BookingID)
	r.wantFailed(0)
}

func TestAChangeOfASeriesIsMailedOnce(t *testing.T) {
	r := newMailroom(t)
	var nights []string
	for _, at := range []string{"08:00", "10:00", "12:00"} {
		nights = append(nights, enginetest.Hall(r, r.e, func(s *engine.EventSpec) {
			s.ShowTime = at
			s.GuestCheckout = true
			s.Series = "run"
		}))
	}
	r.pay("ada", engine.HoldRequest{HolderID: guests.HolderPrefix + "ada", Items: items(nights, "A-1")})
	r.want("ada tickets 3")

	// The call is slow, so that mail has time between any two nights.
	delay := func(s *engine.EventSpec) error {
		r.clock.Advance(2 * time.Second)
		r.want()
		s.ShowTime = s.ShowTime[:3] + "30"
		return nil
	}
	must(r.e.ChangeSeries(t.Context(), engine.SeriesChange{Settings: &engine.EventChange{EventID: nights[0], Change: delay}}))(t)
	r.clock.Advance(time.Minute)
	events := r.want("ada event_postponed 3")[0].Orders[0].Events
	if slices.ContainsFunc(events, func(ev mail.Event) bool { return ev.Unchanged || ev.StartsAt.Minute() != 30 }) {
		t.Errorf("the message has %+v, want all nights at their new times", events)
	}

	// The last night's entry may have been deferred while the clock advanced. Its retry has nothing to tell.
	r.clock.Advance(10 * time.Minute)
	r.want()
	r.wantFailed(0)
}
