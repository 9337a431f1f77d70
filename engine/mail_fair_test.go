package engine_test

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/shard"
)

// newSharedMailroom returns a mailroom with one group, which all venues share.
func newSharedMailroom(t *testing.T) *mailroom {
	t.Parallel()
	r := &mailroom{T: t, box: new(enginetest.Mailbox), clock: enginetest.NewClock(time.Now())}
	r.e = start(t, engine.Config{Groups: 1, Mail: r.box, Clock: r.clock})
	return r
}

// arena returns an event of a venue that has room for thousands.
func (r *mailroom) arena(venue string) string {
	putChart(r.T, r.e, "arena", enginetest.Chart(enginetest.Layout{Seats: 1, Areas: []chart.Area{{AreaID: "pit", Category: "standing", Capacity: 5000}}}))
	return enginetest.Hall(r, r.e, func(s *engine.EventSpec) {
		s.VenueID = venue
		s.ChartID = "arena"
		s.GuestCheckout = true
	})
}

// sellPlaces sells one place each to n guests, whose names are numbered.
func (r *mailroom) sellPlaces(event, name string, n int) {
	for i := range n {
		buyer := fmt.Sprint(name, i)
		r.pay(buyer, engine.HoldRequest{EventID: event, HolderID: guests.HolderPrefix + buyer, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}})
	}
}

// fillBallot returns after n guests have entered a ballot of a venue, which is not drawn yet.
func (r *mailroom) fillBallot(venue, name string, n int) {
	event := r.ballot(2000, func(s *engine.EventSpec) { s.VenueID = venue })
	for i := range n {
		r.enterBallot(event, fmt.Sprint(name, i), engine.JoinRequest{})
	}
}

// sent returns the messages since the last call, in the order in which they were sent.
func (r *mailroom) sent() []*mail.Message {
	enginetest.Drain(r, r.e)
	return r.box.Take()
}

// sentAfter lets time pass, and returns the messages since the last call.
func (r *mailroom) sentAfter(d time.Duration) []*mail.Message {
	enginetest.Drain(r, r.e)
	r.clock.Advance(d)
	return r.sent()
}

// wantAhead checks that the messages whose recipients have a prefix are n, and are all among the first few.
func (r *mailroom) wantAhead(sent []*mail.Message, prefix string, n, within int) {
	r.Helper()
	if got := countTo(sent[:min(within, len(sent))], prefix); got != n || countTo(sent, prefix) != n {
		r.Errorf("%d messages to %s are among the first %d of %d, want all %d", got, prefix, within, len(sent), n)
	}
}

func countTo(sent []*mail.Message, prefix string) (n int) {
	for _, m := range sent {
		if strings.HasPrefix(m.To, prefix) {
			n++
		}
	}
	return n
}

// failedByEvent counts the dead letters of each event.
func (r *mailroom) failedByEvent() map[string]int {
	counts := make(map[string]int)
	for _, f := range must(boxoffice.Of(r.e).FailedMail(r.Context(), mail.FailedQuery{Limit: 1000}))(r).Items {
		counts[f.EventID]++
	}
	return counts
}

// rejectFrom rejects the mail to the recipients that have one of some prefixes.
func rejectFrom(rejection mail.RejectedError, prefixes ...string) func(*mail.Message) error {
	return func(m *mail.Message) error {
		if slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(m.To, prefix) }) {
			return &rejection
		}
		return nil
	}
}

func TestTicketsOvertakeRenewals(t *testing.T) {
	const subscribers = 90
	c := &renewalClub{mailroom: newSharedMailroom(t)}
	c.last = renewalSeason(t, c.e, "last", c.clock.Now().Add(2*renewalDay), 2, nil)
	for i := range subscribers {
		c.pay(fmt.Sprint("fan", i), engine.HoldRequest{EventID: c.last[0], Package: "all", HolderID: "counter", Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}})
	}
	c.plan(nil)
	own, other := c.arena("hall"), c.arena("club")
	c.box.Fail(mailServerDown)
	must(boxoffice.Of(c.e).StartRenewals(t.Context(), c.request(10)))(t)
	c.sentAfter(time.Minute) // the renewals are held in the background
	c.sellPlaces(own, "own", 1)
	c.sellPlaces(other, "other", 1)
	c.want()
	c.box.Fail(nil)
	sent := c.sentAfter(6 * time.Minute)
	c.wantAhead(sent, "own", 1, 25)
	c.wantAhead(sent, "other", 1, 25)
	c.wantAhead(sent, "fan", subscribers, subscribers+2)
}

func TestTicketsOvertakeNewsOfAnEvent(t *testing.T) {
	for name, announce := range map[string]func(*mailroom, string){
		"postponed": func(r *mailroom, event string) { r.change(event, func(s *engine.EventSpec) { s.ShowTime = "21:00" }) },
		"cancelled": func(r *mailroom, event string) {
			must(r.e.CancelEvent(r.Context(), engine.EventCancellation{EventID: event, Reason: "storm"}))(r)
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newSharedMailroom(t)
			event := r.arena("hall")
			r.event = r.night("19:00")
			r.sellPlaces(event, "fan", 150)
			typo := r.sell("typo", "A-1")
			r.sent()
			r.box.Fail(mailServerDown)
			announce(r, event)
			r.sentAfter(time.Minute)
			r.sell("ada", "A-2")
			must(r.e.ChangeBooking(t.Context(), engine.BookingChange{BookingID: typo.BookingID, Email: new("adam@example.org")}))(t)
			r.want()
			r.box.Fail(nil)
			sent := r.sentAfter(6 * time.Minute)
			r.wantAhead(sent, "ada", 2, 25)
			r.wantAhead(sent, "fan", 150, 152)
		})
	}
}

// TestVenuesTakeTurnsAndARestartRepeatsNothing: the club's news is sent ahead of the receiver's position.
func TestVenuesTakeTurnsAndARestartRepeatsNothing(t *testing.T) {
	t.Parallel()
	r := &mailroom{T: t, box: new(enginetest.Mailbox), clock: enginetest.NewClock(time.Now())}
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Mail: r.box, Clock: r.clock}
	r.e = start(t, cfg)
	r.fillBallot("club", "member", 20)
	r.box.Fail(mailServerDown)
	r.sellPlaces(r.arena("hall"), "hall", 120)
	r.drawBallot()
	var tried atomic.Int32
	r.box.Fail(func(m *mail.Message) error {
		if tried.Add(1) > 80 {
			return mailServerDown(m)
		}
		return nil
	})
	before := r.sentAfter(6 * time.Minute)
	r.wantAhead(before, "member", 20, 80)
	r.sentAfter(time.Minute) // the positions of deleted webhooks are removed meanwhile

	r.e = reopen(t, r.e, cfg)
	r.box.Fail(nil)
	all := slices.Concat(before, r.sentAfter(6*time.Minute))
	r.wantAhead(all, "member", 20, 80)
	r.wantAhead(all, "hall", 120, 140)
}

func TestDeferredBallotMailDisplacesOnlyItsLike(t *testing.T) {
	r := newSharedMailroom(t)
	own, other := r.arena("hall"), r.arena("club")
	r.fillBallot("hall", "nowhere", shard.MaxAside+50)
	r.box.Fail(mailServerDown)
	r.sellPlaces(own, "grey-own", 2)
	r.sellPlaces(other, "grey-other", 2)
	r.drawBallot()
	r.box.Fail(rejectFrom(mail.RejectedError{Code: 450}, "nowhere", "grey"))
	r.sentAfter(6 * time.Minute)
	r.sellPlaces(own, "ada", 1)
	r.sellPlaces(other, "bob", 1)
	r.sellPlaces(other, "grey-late", 1)
	r.want("ada0 tickets 1", "bob0 tickets 1")
	r.wantFailed(shard.MaxAside)
	if failed := r.failedByEvent(); failed[own] != 2 || failed[other] != 3 {
		t.Errorf("dead letters: %v", failed)
	}
}

func TestCodesOfVenuesTakeTurns(t *testing.T) {
	r := newSharedMailroom(t)
	hall, club := r.arena("hall"), r.arena("club")
	asked := make(chan struct{})
	r.box.Fail(func(*mail.Message) error { <-asked; return nil })
	for i := range 200 {
		must(boxoffice.Of(r.e).SendGuestCode(t.Context(), guest.CodeRequest{EventID: hall, Email: fmt.Sprint("fan", i, "@example.org")}))(t)
	}
	must(boxoffice.Of(r.e).SendGuestCode(t.Context(), guest.CodeRequest{EventID: club, Email: "ada@example.org"}))(t)
	close(asked)
	r.wantAhead(r.sent(), "ada", 1, 150)
}

var accountRejected = mail.RejectedError{Code: 554, Unexplained: true}

func TestRunOfRejectionsLosesNoMail(t *testing.T) {
	r := newSharedMailroom(t)
	event := r.arena("hall")
	r.fillBallot("hall", "entrant", 30)
	r.box.Fail(rejectFrom(accountRejected, ""))
	for i := range 5 { // these are dead-lettered before the run is long
		r.sellPlaces(event, fmt.Sprint("early", i), 1)
		r.want()
	}
	r.wantFailed(5)
	r.sellPlaces(event, "fan", 60)
	r.want()
	r.event = r.night("19:00")
	last := r.sell("last", "A-1")
	r.drawBallot()
	r.wantLog(last, "deferred last")

	// A quota that lets one message through is not the end of the run.
	var accepted atomic.Bool
	r.box.Fail(func(*mail.Message) error {
		if accepted.Swap(true) {
			return &accountRejected
		}
		return nil
	})
	sent := r.sentAfter(6 * time.Minute)
	r.box.Fail(nil)
	sent = slices.Concat(sent, r.sentAfter(6*time.Minute), r.sentAfter(2*time.Hour))
	r.wantAhead(sent, "early", 5, 96)
	r.wantAhead(sent, "fan", 60, 96)
	r.wantAhead(sent, "entrant", 30, 96)
	r.wantFailed(0)
}

func TestRejectedAddressesCannotHaltMail(t *testing.T) {
	r := newSharedMailroom(t)
	own, other := r.arena("hall"), r.arena("club")
	r.fillBallot("hall", "nowhere", 100)
	r.box.Fail(rejectFrom(accountRejected, "nowhere"))
	r.drawBallot()
	r.sellPlaces(other, "bob", 1)
	r.want("bob0 tickets 1")
	r.sellPlaces(own, "ada", 1)
	r.want("ada0 tickets 1")
	r.sentAfter(6 * time.Minute)
	r.wantFailed(100)
}
