package engine_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/mail"
)

// mailroom is an engine that sends mail, with one event.
type mailroom struct {
	*testing.T
	e     *engine.Engine
	box   *enginetest.Mailbox
	clock *enginetest.Clock
	event string
}

func newMailroom(t *testing.T) *mailroom {
	t.Parallel()
	r := &mailroom{T: t, box: new(enginetest.Mailbox), clock: enginetest.NewClock(time.Now())}
	r.e = start(t, engine.Config{Groups: 2, Mail: r.box, Clock: r.clock})
	r.event = r.night("19:00")
	return r
}

func (r *mailroom) night(at string) string {
	return enginetest.Hall(r, r.e, func(s *engine.EventSpec) {
		s.ShowTime = at
		s.GuestCheckout = true
	})
}

func (r *mailroom) pay(name string, claim engine.HoldRequest) engine.Booking {
	r.Helper()
	pay := bookRequest(must(r.e.Hold(r.Context(), claim))(r), "")
	pay.Email = name + "@example.org"
	pay.Language = "de_AT"
	return must(r.e.Book(r.Context(), pay))(r)
}

// sell books seats for a guest.
func (r *mailroom) sell(name string, seats ...string) engine.Booking {
	r.Helper()
	return r.pay(name, engine.HoldRequest{EventID: r.event, HolderID: guests.HolderPrefix + name, SeatIDs: seats})
}

func (r *mailroom) change(eventID string, change func(*engine.EventSpec)) {
	r.Helper()
	must(r.e.ChangeEvent(r.Context(), engine.EventChange{EventID: eventID, Change: func(s *engine.EventSpec) error { change(s); return nil }}))(r)
}

// want checks the messages since the last call, each as "recipient kind tickets", in alphabetical order.
func (r *mailroom) want(want ...string) []*mail.Message {
	r.Helper()
	enginetest.Drain(r, r.e)
	var got []string
	messages := r.box.Take()
	for _, m := range messages {
		tickets := 0
		for _, o := range m.Orders {
			for _, ev := range o.Events {
				tickets += len(ev.Tickets)
			}
		}
		got = append(got, fmt.Sprint(strings.TrimSuffix(m.To, "@example.org"), " ", m.Kind, " ", tickets))
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		r.Fatalf("sent %q, want %q", got, want)
	}
	return messages
}

func (r *mailroom) wantLog(b engine.Booking, want ...string) {
	r.Helper()
	var got []string
	for _, m := range must(boxoffice.Of(r.e).MailLog(r.Context(), b.BookingID))(r).Items {
		got = append(got, fmt.Sprint(m.Status, " ", strings.TrimSuffix(m.To, "@example.org")))
	}
	if !slices.Equal(got, want) {
		r.Errorf("the log is %q, want %q", got, want)
	}
}

func (r *mailroom) wantFailed(n int) {
	r.Helper()
	if got := must(boxoffice.Of(r.e).FailedMail(r.Context(), mail.FailedQuery{Limit: 1000}))(r).Items; len(got) != n {
		r.Errorf("%d dead letters, want %d", len(got), n)
	}
}

func mailServerDown(*mail.Message) error { return errors.New("no route to the mail server") }

func rejectMail(codes map[string]int) func(*mail.Message) error {
	return func(m *mail.Message) error {
		if code := codes[strings.TrimSuffix(m.To, "@example.org")]; code != 0 {
			return &mail.RejectedError{Code: code}
		}
		return nil
	}
}

func TestMailFollowsAnOrder(t *testing.T) {
	r := newMailroom(t)
	ctx := t.Context()
	b := r.pay("ada", engine.HoldRequest{EventID: r.event, HolderID: guests.HolderPrefix + "a", SeatIDs: []string{"A-1", "A-2", "A-3"}, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}})
	m := r.want("ada tickets 4")[0]
	o := m.Orders[0]
	if m.Language != "de-AT" || o.Code != b.Code || o.Link == "" || o.Amount.Amount != 21000 || o.Events[0].Tickets[3].Area == "" {
		t.Errorf("%+v", m)
	}
	must(r.e.CheckIn(ctx, engine.CheckinRequest{Ticket: o.Events[0].Tickets[0].QRCode, EventID: b.EventID}))(t)
	r.change(r.event, func(s *engine.EventSpec) { s.HoldSeconds = 100 })
	r.want()

	cancelSeats(t, r.e, b, "A-2")
	if o := r.want("ada order_changed 3")[0].Orders[0]; o.Refunded.Amount != 6000 || o.Sequence != 1 {
		t.Errorf("%+v", o)
	}
	r.change(r.event, func(s *engine.EventSpec) { s.ShowTime = "20:15" })
	if at := r.want("ada event_postponed 3")[0].Orders[0].Events[0].StartsAt; at.Format("15:04") != "20:15" {
		t.Error(at)
	}
	for range 2 {
		must(boxoffice.Of(r.e).ResendMail(ctx, mail.Resend{BookingID: b.BookingID, IdempotencyKey: "again"}))(t)
		enginetest.Drain(t, r.e)
	}
	r.want("ada tickets 3")

	other := r.sell("bob", "B-1")
	r.want("bob tickets 1")
	cancelSeats(t, r.e, other)
	r.want("bob order_cancelled 0")
	must(r.e.CancelEvent(ctx, engine.EventCancellation{EventID: r.event, Reason: "storm"}))(t)
	if o := r.want("ada event_cancelled 0")[0].Orders[0]; o.Refunded.Amount != 21000 || o.Events[0].CancelReason != "storm" {
		t.Errorf("%+v", o)
	}
}

func TestMailShowsAnOrderAtOneMoment(t *testing.T) {
	r := newMailroom(t)
	b := r.sell("ada", "A-1", "A-2")
	r.want("ada tickets 2")
	r.e.DuringMailReads(sync.OnceFunc(func() {
		if _, err := r.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}); err != nil {
			t.Error(err)
		}
	}))
	must(r.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID, SeatIDs: []string{"A-1"}}))(t)
	r.want("ada order_cancelled 0")
}

func TestMailAboutResale(t *testing.T) {
	r := newMailroom(t)
	b := r.sell("ada", "A-1", "A-2")
	r.want("ada tickets 2")
	must(r.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID, SeatIDs: []string{"A-1"}}))(t)
	r.want("ada order_changed 1")
	must(r.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID}))(t)
	r.want("ada order_changed 0")
	r.sell("bob", "A-1")
	r.want("ada order_changed 0", "bob tickets 1")
	r.sell("eve", "A-2")
	r.want("ada order_cancelled 0", "eve tickets 1")
}

func TestMailIsOffForShops(t *testing.T) {
	r := newMailroom(t)
	ctx := t.Context()
	b := r.pay("ada", engine.HoldRequest{EventID: r.event, HolderID: "customer-1", SeatIDs: []string{"A-1"}})
	item := engine.ImportItem{EventID: r.event, SeatIDs: []string{"A-2"}, OrderReference: "1", Email: "old@example.org"}
	must(r.e.ImportBookings(ctx, engine.ImportRequest{Items: []engine.ImportItem{item}}))(t)
	noError(t, boxoffice.Of(r.e).SendOrderLinks(ctx, mail.OrderSearch{VenueID: "hall", Email: b.Email}))
	r.want()
	r.wantLog(b)

	r.change(r.event, func(s *engine.EventSpec) { s.MailTo = engine.MailToEveryone })
	r.want("ada tickets 1")
	r.change(r.event, func(s *engine.EventSpec) { s.ShowTime = "20:00" })
	r.want("ada event_postponed 1", "old event_postponed 1")

	r.change(r.event, func(s *engine.EventSpec) {
		s.MailTo = engine.MailToNobody
		s.ShowTime = "21:00"
	})
	buyer := r.sell("bob", "B-1")
	r.want()
	must(boxoffice.Of(r.e).ResendMail(ctx, mail.Resend{BookingID: buyer.BookingID}))(t)
	r.want("bob tickets 1")
}

// TestMailAboutSeveralNights: the order is with the first night, and the others are in its group or in another.
func TestMailAboutSeveralNights(t *testing.T) {
	r := newMailroom(t)
	nights := []string{r.event, r.night("20:00"), r.night("21:00")}
	b := r.pay("ada", engine.HoldRequest{HolderID: guests.HolderPrefix + "a", Items: items(nights, "A-1")})
	r.want("ada tickets 3")
	for i, id := range nights {
		r.change(id, func(s *engine.EventSpec) { s.ShowTime = fmt.Sprint(10+i, ":00") })
		r.want("ada event_postponed 3")
		must(boxoffice.Of(r.e).ReissueTickets(t.Context(), boxoffice.ReissueRequest{BookingID: b.BookingID, TicketIDs: []string{b.Tickets[i].TicketID}}))(t)
		r.want("ada order_changed 3")
	}
	must(r.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: nights[2], Reason: "ill", KeepBookings: true}))(t)
	r.want("ada event_cancelled 2")
	must(r.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: nights[1], Reason: "ill"}))(t)
	r.clock.Advance(time.Minute)
	r.want("ada event_cancelled 0")
}

func TestMailHasThePassOfASpan(t *testing.T) {
	r := newMailroom(t)
	var nights []string
	for _, at := range []string{"08:00", "09:00", "10:00"} {
		nights = append(nights, enginetest.Hall(r, r.e, func(s *engine.EventSpec) {
			s.ShowTime = at
			s.GuestCheckout = true
			s.Series = "bus"
		}))
	}
	r.pay("ada", engine.HoldRequest{EventID: nights[0], Through: nights[2], HolderID: guests.HolderPrefix + "ada", Best: &engine.BestRequest{Quantity: 2}})

	o := r.want("ada tickets 6")[0].Orders[0]
	if !o.IsSpan || len(o.Passes) != 2 || o.Passes[0].QRCode == "" || !o.Events[2].Tickets[1].OnPass {
		t.Errorf("the order is %+v, want a span with two passes", o)
	}
}

func TestRejectedMailBlocksNoOther(t *testing.T) {
	r := newMailroom(t)
	ctx := t.Context()
	r.box.Fail(rejectMail(map[string]int{"typo": 550, "full": 552, "grey": 451}))
	typo, grey := r.sell("typo", "A-1"), r.sell("grey", "A-2")
	r.sell("full", "A-3")
	r.sell("ada", "A-4")
	r.want("ada tickets 1")
	r.wantLog(grey, "deferred grey")
	r.wantFailed(3)

	r.box.Fail(nil)
	r.change(r.event, func(s *engine.EventSpec) { s.HoldSeconds = 100 })
	r.clock.Advance(time.Minute)
	r.want("grey tickets 1")
	r.wantLog(grey, "sent grey")
	must(r.e.ChangeBooking(ctx, engine.BookingChange{BookingID: typo.BookingID, Email: new("bob@example.org")}))(t)
	r.want("bob tickets 1")
	r.wantLog(typo, "rejected ", "sent bob")
	must(boxoffice.Of(r.e).RetryMail(ctx))(t)
	r.want("full tickets 1")
	r.wantFailed(0)
}

func TestWrongAddressesCannotFillTheDeadLetters(t *testing.T) {
	r := newMailroom(t)
	r.box.Fail(rejectMail(map[string]int{"typo": 550}))
	for range 1002 {
		cancelSeats(t, r.e, r.sell("typo", "A-1"))
	}
	r.sell("ada", "A-1")
	r.want("ada tickets 1")
	r.wantFailed(1000)
	r.clock.Advance(8 * 24 * time.Hour)
	r.wantFailed(0)
}

func TestMailWaitsForItsServerAndObeysErasures(t *testing.T) {
	r := newMailroom(t)
	r.box.Fail(mailServerDown)
	ada, bob := r.sell("ada", "A-1", "A-2"), r.sell("bob", "B-1")
	cancelSeats(t, r.e, ada, "A-2")
	r.clock.Advance(time.Hour)
	r.wantLog(bob, "queued bob")
	r.wantFailed(0)
	must(r.e.Admin().Erase(t.Context(), engine.EraseRequest{Email: bob.Email}))(t)
	enginetest.Drain(t, r.e) // an attempt that began before the erasure must still fail
	r.box.Fail(nil)
	r.clock.Advance(time.Hour)
	r.want("ada tickets 1")
	r.wantLog(bob)
}

func TestMailThatPanicsBlocksNoOther(t *testing.T) {
	r := newMailroom(t)
	r.box.Fail(func(m *mail.Message) error {
		if m.To == "odd@example.org" {
			panic("no template")
		}
		return nil
	})
	r.sell("odd", "A-1")
	r.want()
	r.sell("ada", "A-2")
	r.want("ada tickets 1")
	r.wantFailed(1)
}

// hangingMailServer reports each message, and never replies.
type hangingMailServer chan struct{}

func (s hangingMailServer) Send(ctx context.Context, _ *mail.Message) error {
	s <- struct{}{}
	<-ctx.Done()
	return ctx.Err()
}

func TestSalesDoNotWaitForMail(t *testing.T) {
	t.Parallel()
	server := make(hangingMailServer, 10)
	r := &mailroom{T: t, e: start(t, engine.Config{Groups: 1, Mail: server})}
	r.event = r.night("19:00")
	r.sell("ada", "A-1")
	<-server
	r.wantLog(r.sell("bob", "A-2"), "queued bob")
}

func TestRestoreSendsOnlyQueuedMail(t *testing.T) {
	r := newMailroom(t)
	ctx := t.Context()
	ada := r.sell("ada", "A-1")
	link := r.want("ada tickets 1")[0].Orders[0].Link
	r.box.Fail(mailServerDown)
	bob := r.sell("bob", "A-2")
	awaitSent := func(b engine.Booking) { // a delivery that begins before its engine is ready backs off
		enginetest.Eventually(t, "the mail is sent", func() bool {
			log := must(boxoffice.Of(r.e).MailLog(ctx, b.BookingID))(t).Items
			return log[len(log)-1].Status == mail.Sent
		})
	}
	var backup bytes.Buffer
	noError(t, r.e.Backup(ctx, &backup))

	r.box = new(enginetest.Mailbox)
	cfg := engine.Config{Dir: filepath.Join(t.TempDir(), "restored"), Mail: r.box}
	must(engine.Restore(ctx, bytes.NewReader(backup.Bytes()), cfg.Dir, engine.RestoreOptions{Replace: true}))(t)
	r.e = start(t, cfg)
	r.change(r.event, func(s *engine.EventSpec) { s.HoldSeconds = 100 }) // makes it look at all bookings
	awaitSent(bob)
	r.want("bob tickets 1")
	r.e = reopen(t, r.e, cfg)
	must(boxoffice.Of(r.e).ResendMail(ctx, mail.Resend{BookingID: ada.BookingID}))(t)
	awaitSent(ada)
	if again := r.want("ada tickets 1")[0].Orders[0].Link; again != link {
		t.Errorf("the link was %s, and is %s", link, again)
	}
}

func TestOffersAreMailed(t *testing.T) {
	r := newMailroom(t)
	ctx := t.Context()
	all := must(r.e.Hold(ctx, engine.HoldRequest{EventID: r.event, HolderID: "x", Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 100}}}))(t)
	join := func(holder, name string) string {
		return must(r.e.JoinWaitlist(ctx, engine.WaitRequest{EventID: r.event, HolderID: holder, Quantity: 2, Category: "standing", Email: name + "@example.org", Language: "fr"}))(t).EntryID
	}
	ada, bob := join(guests.HolderPrefix+"a", "ada"), join(guests.HolderPrefix+"b", "bob")
	join("customer-1", "eve")
	must(r.e.Admin().Erase(ctx, engine.EraseRequest{Email: "Bob@example.org"}))(t)
	if w := must(r.e.WaitlistEntry(ctx, bob))(t); w.Email != "" || w.Status != engine.WaitLeft {
		t.Errorf("after the erasure: %+v", w)
	}
	noError(t, r.e.Release(ctx, engine.ReleaseRequest{HoldID: all.HoldID}))
	m := r.want("ada waitlist_offer 0")[0]
	if w := must(r.e.WaitlistEntry(ctx, ada))(t); !strings.HasPrefix(m.Link, ada) || m.Quantity != 2 || m.Language != "fr" || !m.ExpiresAt.Equal(w.ExpiresAt) {
		t.Errorf("%+v", m)
	}
	r.pay("ada", engine.HoldRequest{EventID: r.event, HolderID: guests.HolderPrefix + "a", SeatIDs: []string{"A-1"}})
	must(boxoffice.Of(r.e).OpenLink(ctx, m.Link))(t)
	r.pay("another", engine.HoldRequest{EventID: r.event, HolderID: guests.HolderPrefix + "a", SeatIDs: []string{"A-2"}})
	if _, err := boxoffice.Of(r.e).OpenLink(ctx, m.Link); !errors.Is(err, guest.ErrLinkInvalid) {
		t.Errorf("the link reaches the order of another address: %v", err)
	}
}

func TestOrderLinksAreMailed(t *testing.T) {
	r := newMailroom(t)
	r.sell("ada", "A-1")
	r.sell("bob", "A-2")
	cancelSeats(t, r.e, r.sell("ada", "A-3"))
	r.pay("ada", engine.HoldRequest{HolderID: guests.HolderPrefix + "a", Items: items([]string{r.event, r.night("20:00")}, "B-1")})
	enginetest.Drain(t, r.e)
	r.box.Take()
	for _, q := range []mail.OrderSearch{{VenueID: "hall", Email: " ADA@example.org "}, {VenueID: "hall", Email: "eve@example.org"}, {VenueID: "arena", Email: "bob@example.org"}} {
		noError(t, boxoffice.Of(r.e).SendOrderLinks(t.Context(), q))
	}
	r.want("ada order_links 3")
	wantInvalid(t, "no address", boxoffice.Of(r.e).SendOrderLinks(t.Context(), mail.OrderSearch{VenueID: "hall", Email: "ada"}), "email")
}

func TestMailIsTurnedOnForAPostponement(t *testing.T) {
	r := newMailroom(t)
	item := engine.ImportItem{EventID: r.event, SeatIDs: []string{"A-2"}, OrderReference: "1", Email: "old@example.org"}
	must(r.e.ImportBookings(t.Context(), engine.ImportRequest{Items: []engine.ImportItem{item}}))(t)
	r.want()
	r.change(r.event, func(s *engine.EventSpec) {
		s.MailTo = engine.MailToEveryone
		s.ShowTime = "20:00"
	})
	r.want("old event_postponed 1")
}

func TestMailedOffersOvertakeABacklog(t *testing.T) {
	r := newMailroom(t)
	ctx := t.Context()
	all := must(r.e.Hold(ctx, engine.HoldRequest{EventID: r.event, HolderID: "x", Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 100}}}))(t)
	must(r.e.JoinWaitlist(ctx, engine.WaitRequest{EventID: r.event, HolderID: guests.HolderPrefix + "a", Quantity: 1, Category: "standing", Email: "ada@example.org"}))(t)
	r.box.Fail(mailServerDown)
	r.sell("first", "A-2")
	r.want()
	for range 300 {
		cancelSeats(t, r.e, r.sell("bob", "A-1"))
	}
	noError(t, r.e.Release(ctx, engine.ReleaseRequest{HoldID: all.HoldID}))
	r.want()
	r.box.Fail(nil)
	r.clock.Advance(6 * time.Minute)
	enginetest.Drain(t, r.e)
	sent := r.box.Take()
	if at := slices.IndexFunc(sent, func(m *mail.Message) bool { return m.Kind == mail.WaitlistOffer }); len(sent) != 302 || at < 0 || at > 110 {
		t.Errorf("the offer is message %d of %d", at, len(sent))
	}
}

func TestMailHasTheNamesThatBuyersSee(t *testing.T) {
	r := newMailroom(t)
	c := smallChart(1)
	c.Sections[0].DisplayName = "Terrace"
	c.Sections[0].Rows[0].Kind = chart.RowTable
	c.Categories[0].DisplayName = "Dinner"
	putChart(t, r.e, "cabaret", c)
	r.event = must(r.e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "club", EventDate: "2099-01-01", ChartID: "cabaret", GuestCheckout: true, Prices: noCharge()}))(t).EventID
	r.sell("ada", "A-1")
	if got := r.want("ada tickets 1")[0].Orders[0].Events[0].Tickets[0]; got.Section != "Terrace" || got.RowKind != "table" || got.Category != "Dinner" {
		t.Errorf("%+v", got)
	}
}

func TestResaleCannotFloodAMailbox(t *testing.T) {
	r := newMailroom(t)
	all := engine.ResaleRequest{BookingID: r.sell("ada", "A-1").BookingID}
	for range 20 {
		enginetest.Drain(t, r.e)
		must(r.e.GiveBack(t.Context(), all))(t)
		enginetest.Drain(t, r.e)
		must(r.e.TakeBack(t.Context(), all))(t)
	}
	enginetest.Drain(t, r.e)
	if len(r.box.Take()) != 12 {
		t.Error("want 12 messages")
	}
	r.clock.Advance(26 * time.Hour)
	r.want("ada order_changed 1")
}

func TestErasureFindsTheGuestOfAMailbox(t *testing.T) {
	r := newMailroom(t)
	ctx := t.Context()
	var orders []engine.Booking
	for i, name := range []string{"ann", "bob"} {
		confirm := guest.Request{EventID: r.event, Email: name + "@example.org"}
		confirm.Challenge = must(boxoffice.Of(r.e).SendGuestCode(ctx, guest.CodeRequest{EventID: r.event, Email: confirm.Email}))(t).Challenge
		confirm.Code = r.want(name + " guest_code 0")[0].Code
		orders = append(orders, r.pay("work", engine.HoldRequest{EventID: r.event, HolderID: must(boxoffice.Of(r.e).GuestToken(ctx, confirm))(t).HolderID, SeatIDs: []string{fmt.Sprint("A-", i+1)}}))
		r.want("work tickets 1")
	}
	must(r.e.Admin().Erase(ctx, engine.EraseRequest{Email: "Ann@example.org"}))(t)
	for i, b := range orders {
		b = must(r.e.BookingByID(ctx, b.BookingID))(t)
		if guests.IsHolder(b.HolderID) != (i == 1) {
			t.Errorf("order %d is of %s", i, b.HolderID)
		}
	}
}
