package engine_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/renewal"
)

const renewalDay = 24 * time.Hour

// renewalSeason creates a series of daily nights with the package "all".
func renewalSeason(t testing.TB, e *engine.Engine, series string, first time.Time, n int, change func(*engine.EventSpec)) (nights []string) {
	t.Helper()
	eur := func(amount int64) engine.Money { return engine.Money{Amount: amount, Currency: "EUR"} }
	for i := range n {
		nights = append(nights, enginetest.Hall(t, e, func(s *engine.EventSpec) {
			s.Series = series
			s.EventDate = first.UTC().AddDate(0, 0, i).Format(time.DateOnly)
			s.TicketTypes = map[string]map[string]engine.Money{"child": {"seated": eur(3000)}, "student": {"seated": eur(4000)}}
			if change != nil {
				change(s)
			}
		}))
	}
	must(e.PutPackage(t.Context(), engine.PackageChange{EventID: nights[0], Name: "all", PackageSpec: engine.PackageSpec{
		EventIDs: nights, Prices: map[string]engine.Money{"seated": eur(10000), "standing": eur(2000)}, TicketTypes: map[string]map[string]engine.Money{"child": {"seated": eur(5000)}},
	}}))(t)
	return nights
}

// renewalClub has last season, and then the next.
type renewalClub struct {
	*mailroom
	last, next []string
	items      map[string]renewal.Item // by name, as wantReport has read them
}

func newRenewalClub(t *testing.T) *renewalClub {
	c := &renewalClub{mailroom: newMailroom(t)}
	c.last = renewalSeason(t, c.e, "last", c.clock.Now().Add(2*renewalDay), 4, nil)
	return c
}

// subscribe sells a season ticket. All have one holder, as at a counter.
func (c *renewalClub) subscribe(name string, seats ...string) engine.Booking {
	c.Helper()
	return c.pay(name, engine.HoldRequest{EventID: c.last[0], Package: "all", HolderID: "counter", SeatIDs: seats})
}

// plan lets last season be evicted, and creates the next, which has a waiting room and is not on sale yet.
func (c *renewalClub) plan(change func(*engine.EventSpec)) {
	enginetest.Drain(c, c.e)
	c.clock.Advance(60 * renewalDay)
	c.next = renewalSeason(c, c.e, "next", c.clock.Now().Add(90*renewalDay), 3, func(s *engine.EventSpec) {
		s.OnsaleAt = new(c.clock.Now().Add(60 * renewalDay))
		s.WaitingRoom = new(engine.WaitingRoom{MaxActive: 10, NewPerMinute: 10})
		if change != nil {
			change(s)
		}
	})
}

func (c *renewalClub) request(days time.Duration) renewal.Request {
	return renewal.Request{EventID: c.next[1], Package: "all", FromEventID: c.last[1], Deadline: c.clock.Now().UTC().Add(days * renewalDay).Format(time.DateOnly)}
}

func (c *renewalClub) renew(r renewal.Request, want ...string) {
	c.Helper()
	must(boxoffice.Of(c.e).StartRenewals(c.Context(), r))(c)
	c.wantReport(want...)
}

// wantReport checks all pages, with each item as "name status seats… missed:reason…", in alphabetical order.
func (c *renewalClub) wantReport(want ...string) {
	c.Helper()
	enginetest.Drain(c, c.e)
	noError(c, enginetest.Check(c.e))
	var got []string
	c.items = map[string]renewal.Item{}
	for q := (renewal.Query{EventID: c.next[0], Package: "all", Limit: 2}); ; {
		page := must(boxoffice.Of(c.e).Renewals(c.Context(), q))(c)
		for _, it := range page.Items {
			words := append([]string{strings.TrimSuffix(it.Email, "@example.org"), string(it.Status)}, it.SeatIDs...)
			for _, a := range it.Areas {
				words = append(words, fmt.Sprint(a.AreaID, a.Quantity))
			}
			for _, m := range it.Missed {
				words = append(words, m.SeatID+m.AreaID+":"+string(m.Reason))
			}
			c.items[words[0]] = it
			got = append(got, strings.Join(words, " "))
		}
		q.After = page.Next
		if q.After != "" {
			continue
		}
		slices.Sort(got)
		if !slices.Equal(got, want) || page.Counts.Total != len(want) || page.Status != renewal.Done {
			c.Fatalf("%s with %+v:\n%q, want\n%q", page.Status, page.Counts, got, want)
		}
		return
	}
}

// open returns the context of a subscriber who has opened a link.
func (c *renewalClub) open(link string) (context.Context, *renewal.Offer) {
	c.Helper()
	token := must(boxoffice.Of(c.e).OpenLink(c.Context(), link))(c)
	return engine.WithCaller(c.Context(), engine.Caller{Identity: must(c.e.Access().Recognise(c.Context(), token.Token))(c)}), token.Renewal
}

func TestRenewalsFromOfferToDeadline(t *testing.T) {
	c := newRenewalClub(t)
	old := c.subscribe("ada", "A-1", "A-2")
	c.subscribe("bob", "B-1")
	c.subscribe("cyd", "C-1")
	c.plan(nil)
	for _, id := range c.next {
		must(c.e.Block(t.Context(), engine.BlockRequest{EventID: id, SeatIDs: []string{"A-1", "A-3"}, Channel: "season", ChannelKey: "season-key"}))(t)
	}
	r := c.request(3)
	r.Channel = "season"
	for _, r := range []renewal.Request{r, c.request(3)} { // the renewals keep their channel
		c.renew(r, "ada held A-1 A-2", "bob held B-1", "cyd held C-1")
	}
	for _, m := range c.want("ada renewal_offer 0", "bob renewal_offer 0", "cyd renewal_offer 0") {
		if it := c.items[m.To[:3]]; m.Link != it.Link || m.Language != "de-AT" || *m.Amount != *it.Amount || m.Quantity != len(it.SeatIDs) {
			t.Errorf("%+v for %+v", m, it)
		}
	}

	links := []string{c.items["ada"].Link, c.items["cyd"].Link}
	ada, offer := c.open(links[0])
	wantIs(t, "another's hold", errOf(c.e.HoldByID(ada, c.items["bob"].HoldID)), engine.ErrUnknownHold)
	wantIs(t, "another booking", errOf(c.e.BookingByID(ada, old.BookingID)), engine.ErrUnknownBooking)
	wantIs(t, "more seats", errOf(c.e.ChangeHold(ada, engine.HoldChange{HoldID: offer.HoldID, SeatIDs: &[]string{"A-1", "A-2", "A-4"}})), engine.ErrNotChangeable)
	h := must(c.e.ChangeHold(ada, engine.HoldChange{HoldID: offer.HoldID, SeatIDs: &[]string{"A-1"}}))(t)
	h = must(c.e.ChangeHold(ada, engine.HoldChange{HoldID: h.HoldID, SeatIDs: &[]string{"A-3", "A-4"}}))(t)
	wantIs(t, "a declined card", errOf(c.e.Book(ada, bookRequest(h, `{"method":"sandbox","outcome":"decline"}`))), engine.ErrPaymentDeclined)
	pay := bookRequest(h, "")
	pay.Email = "ada@example.org"
	b := must(c.e.Book(ada, pay))(t)
	c.want("ada tickets 6")
	bob, offer := c.open(c.items["bob"].Link)
	noError(t, c.e.Release(bob, engine.ReleaseRequest{HoldID: offer.HoldID}))

	c.renew(c.request(5), "ada renewed A-3 A-4", "bob declined B-1", "cyd held C-1")
	c.want("cyd renewal_offer 0")
	c.clock.Advance(4 * renewalDay)
	c.wantReport("ada renewed A-3 A-4", "bob declined B-1", "cyd held C-1")
	c.clock.Advance(9 * renewalDay)
	c.wantReport("ada renewed A-3 A-4", "bob declined B-1", "cyd expired C-1")
	c.renew(c.request(1), "ada renewed A-3 A-4", "bob declined B-1", "cyd held C-1")
	cyd, offer := c.open(links[1])
	must(c.e.HoldByID(cyd, offer.HoldID))(t)
	_, offer = c.open(links[0])
	if offer.BookingID != b.BookingID || b.Amount.Amount != 20000 || !h.Renewal {
		t.Errorf("%+v for %+v", offer, b)
	}
	must(c.e.ChangeBooking(t.Context(), engine.BookingChange{BookingID: b.BookingID, Email: new("eve@example.org")}))(t)
	wantIs(t, "a booking that was passed on", errOf(boxoffice.Of(c.e).OpenLink(t.Context(), links[0])), guest.ErrLinkInvalid)
}

func TestRenewalsReportWhatTheyMiss(t *testing.T) {
	c := newRenewalClub(t)
	ctx := t.Context()
	c.pay("ada", engine.HoldRequest{
		EventID: c.last[0], Package: "all", HolderID: "ada", SeatIDs: []string{"A-1", "A-2"}, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 3}},
		Tickets: []engine.TicketRequest{{Type: "child", SeatID: "A-1"}, {Type: "student", SeatID: "A-2"}},
	})
	c.subscribe("bob", "B-1", "B-2", "B-3", "B-4", "B-10")
	cancelSeats(t, c.e, c.subscribe("cancelled", "C-1"))
	c.subscribe("erased", "C-2")
	must(c.e.Admin().Erase(ctx, engine.EraseRequest{Email: "erased@example.org"}))(t)
	_, _, err := c.e.PutChart(ctx, "rebuilt", enginetest.Chart(enginetest.Layout{
		Seats: 27, PerRow: 9, Areas: []chart.Area{{AreaID: "pit", Category: "standing", Capacity: 2}}, Seat: func(i int, s *chart.Seat) {
			if i == 12 {
				s.Category = "vip"
			}
		},
	}))
	noError(t, err)
	c.plan(func(s *engine.EventSpec) {
		s.ChartID = "rebuilt"
		s.OnsaleAt = nil
		s.WaitingRoom = nil
		s.Prices["vip"] = s.Prices["seated"]
		delete(s.TicketTypes, "student")
	})
	block := engine.BlockRequest{EventID: c.next[2], SeatIDs: []string{"B-1"}}
	must(c.e.Block(ctx, block))(t)
	must(c.e.Block(ctx, engine.BlockRequest{EventID: c.next[1], SeatIDs: []string{"B-2"}, Channel: "away", ChannelKey: "away-fans"}))(t)
	c.pay("single", engine.HoldRequest{EventID: c.next[0], HolderID: "single", SeatIDs: []string{"B-3"}})
	const erased, ada, rest = " not_held C-2:erased", "ada held A-1 A-2 pit2 pit:taken", " B-2:channel B-3:taken B-4:unpriced B-10:missing"
	c.renew(c.request(3), erased, ada, "bob not_held B-1:blocked"+rest)
	if a, b := c.items["ada"], c.items["bob"]; a.Amount.Amount != 5000+10000+2*2000 || !a.TypesDropped || b.Missed[0].EventID != block.EventID {
		t.Errorf("%+v, %+v", a, b)
	}
	block.Unblock = true
	must(c.e.Block(ctx, block))(t)
	c.renew(c.request(3), erased, ada, "bob held B-1"+rest)

	b := book(t, c.e, must(c.e.HoldByID(ctx, c.items["bob"].HoldID))(t))
	must(c.e.ChangeBooking(ctx, engine.BookingChange{BookingID: b.BookingID, Email: new("")}))(t)
	must(c.e.Admin().Erase(ctx, engine.EraseRequest{Email: "bob@example.org"}))(t)
	if must(c.e.BookingByID(ctx, b.BookingID))(t).HolderID == b.HolderID {
		t.Error("a renewed booking without an address is not erased")
	}
	must(c.e.Admin().Erase(ctx, engine.EraseRequest{Email: "ada@example.org"}))(t)
	wantIs(t, "an erased subscriber's link", errOf(boxoffice.Of(c.e).OpenLink(ctx, c.items["ada"].Link)), guest.ErrLinkInvalid)
	for _, id := range c.next {
		if left := must(c.e.Holds(ctx, engine.HoldQuery{EventID: id, HolderID: "ada"}))(t).Items; len(left) > 0 {
			t.Errorf("not erased: %+v", left)
		}
	}
}

func TestRenewalsFindEachSubscribersSeat(t *testing.T) {
	c := newRenewalClub(t)
	ctx := t.Context()
	move := func(b engine.Booking, to, night string, nights ...string) {
		must(c.e.MoveBooking(ctx, engine.MoveRequest{BookingID: b.BookingID, EventIDs: nights, EventID: night, Seats: map[string]string{b.SeatIDs[0]: to}, PaymentMethod: "sandbox"}))(t)
	}
	move(c.subscribe("once", "A-1"), "B-1", "", c.last[3])
	move(c.subscribe("mostly", "A-2"), "B-2", "", c.last[2:]...)
	move(c.subscribe("exchanged", "A-3"), "B-3", c.last[3], c.last[1])
	must(c.e.GiveBack(ctx, engine.ResaleRequest{BookingID: c.subscribe("resold", "A-4").BookingID, EventIDs: c.last, SeatIDs: []string{"A-4"}}))(t)
	c.pay("single", engine.HoldRequest{EventID: c.last[1], HolderID: "single", SeatIDs: []string{"A-4"}})
	must(c.e.CancelBooking(ctx, engine.CancelRequest{BookingID: c.subscribe("fewer", "A-5", "A-6").BookingID, EventIDs: c.last, SeatIDs: []string{"A-5"}}))(t)
	must(c.e.CancelBooking(ctx, engine.CancelRequest{BookingID: c.subscribe("left", "A-7").BookingID, EventIDs: c.last[2:]}))(t)
	enginetest.Drain(t, c.e)
	must(c.e.Admin().Erase(ctx, engine.EraseRequest{EventID: c.last[0]}))(t) // spares a season that is running
	c.clock.Advance(must(c.e.Event(ctx, c.last[2]))(t).StartsAt.Sub(c.clock.Now()) - time.Hour)
	c.subscribe("joined", "A-7")
	c.plan(nil)
	c.renew(c.request(3), "exchanged held A-3", "fewer held A-6", "joined held A-7", "left not_held A-7:taken", "mostly held B-2", "once held A-1", "resold held A-4")
}

func TestRenewalTakesAReservedTypeToAnotherSeat(t *testing.T) {
	c := newRenewalClub(t)
	children := func(seats ...string) (all []engine.TicketRequest) {
		for _, seat := range seats {
			all = append(all, engine.TicketRequest{Type: "child", SeatID: seat})
		}
		return all
	}
	c.pay("ada", engine.HoldRequest{EventID: c.last[0], Package: "all", HolderID: "ada", SeatIDs: []string{"A-1", "A-2"}, Tickets: children("A-1")})
	c.plan(func(s *engine.EventSpec) {
		s.OnsaleAt = nil
		s.WaitingRoom = nil
		s.ReservedTypes = map[string]engine.ReservedType{"child": {}}
	})
	c.renew(c.request(3), "ada held A-1 A-2")
	ada, offer := c.open(c.items["ada"].Link)
	change := engine.HoldChange{HoldID: offer.HoldID, SeatIDs: &[]string{"B-1", "B-2"}, Tickets: children("B-1", "B-2")}
	wantInvalid(t, "a second child", errOf(c.e.ChangeHold(ada, change)), "seats[1].ticket_type")
	change.Tickets = children("B-2")
	if must(c.e.ChangeHold(ada, change))(t).Amount.Amount != 10000+5000 {
		t.Error("the child pays another price on the new seat")
	}

	bob := engine.WithCaller(t.Context(), engine.Caller{Identity: &access.Identity{Role: access.Buyer, Holder: "bob"}})
	h := claim(t, c.e, engine.HoldRequest{EventID: c.next[0], Package: "all", HolderID: "bob", SeatIDs: []string{"C-1"}, Tickets: children("C-1")})
	change = engine.HoldChange{HoldID: h.HoldID, SeatIDs: &[]string{"C-2"}, Tickets: children("C-2")}
	wantInvalid(t, "a hold that is not a renewal", errOf(c.e.ChangeHold(bob, change)), "seats[0].ticket_type")
}

func TestRenewalsOfMultiEventBookings(t *testing.T) {
	c := newRenewalClub(t)
	c.last = []string{c.night("15:00"), c.night("16:00"), c.night("17:00")} // in no series, and in two groups
	for name, nights := range map[string][]string{"A-1": c.last, "A-2": c.last[1:], "A-3": c.last[1:2], "A-4": {c.last[0], c.last[2]}} {
		claim := engine.HoldRequest{HolderID: name}
		for _, id := range nights {
			claim.Items = append(claim.Items, engine.ItemRequest{EventID: id, SeatIDs: []string{name}})
		}
		c.pay(name, claim)
	}
	c.plan(nil)
	c.renew(c.request(3), "A-1 held A-1", "A-2 held A-2")
}

func TestRenewalsAreChecked(t *testing.T) {
	c := newRenewalClub(t)
	c.subscribe("ada", "A-1")
	c.plan(func(s *engine.EventSpec) { s.VenueID = "rival" })
	as := func(role access.Role, venues ...string) context.Context {
		return engine.WithCaller(t.Context(), engine.Caller{Identity: &access.Identity{Role: role, Venues: venues}})
	}
	wantIs(t, "another organizer's season", errOf(boxoffice.Of(c.e).StartRenewals(as(access.Admin, "rival"), c.request(3))), engine.ErrUnknownEvent)
	for name, change := range map[string]func(*renewal.Request){
		"deadline past": func(r *renewal.Request) { *r = c.request(-1) }, "deadline late": func(r *renewal.Request) { *r = c.request(46) },
		"deadline text": func(r *renewal.Request) { r.Deadline = "soon" }, "channel": func(r *renewal.Request) { r.Channel = "none" },
		"from_package": func(r *renewal.Request) { r.FromPackage = "none" }, "from_event_id": func(r *renewal.Request) { r.FromEventID = c.next[0] },
	} {
		r := c.request(3)
		change(&r)
		wantInvalid(t, name, errOf(boxoffice.Of(c.e).StartRenewals(t.Context(), r)), strings.Fields(name)[0])
	}
	r := c.request(3)
	q := renewal.Query{EventID: c.next[0], Package: "all"}
	r.DryRun = true
	if must(boxoffice.Of(c.e).StartRenewals(t.Context(), r))(t).Counts.Total != 1 || must(boxoffice.Of(c.e).Renewals(t.Context(), q))(t).Status != renewal.None {
		t.Error("the dry run has miscounted, or has started")
	}
	c.renew(c.request(3), "ada held A-1")
	if len(must(boxoffice.Of(c.e).Renewals(as(access.Admin, "rival"), q))(t).Items) > 0 || must(boxoffice.Of(c.e).Renewals(as(access.Viewer), q))(t).Items[0].Link != "" {
		t.Error("another organizer sees a subscriber, or a viewer a link")
	}
}

func TestErasureFollowsTheNightsOfABooking(t *testing.T) {
	c := newRenewalClub(t)
	ctx := t.Context()
	b := c.pay("ada", engine.HoldRequest{EventID: c.last[0], HolderID: "ada", SeatIDs: []string{"A-1"}})
	must(c.e.MoveBooking(ctx, engine.MoveRequest{BookingID: b.BookingID, EventID: c.last[3]}))(t)
	must(c.e.MoveBooking(ctx, engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{"A-1": "A-2"}}))(t)
	must(c.e.Admin().Erase(ctx, engine.EraseRequest{EventID: c.last[0]}))(t)
	b = must(c.e.BookingByID(ctx, b.BookingID))(t)
	if b.Email == "" {
		t.Error("it was erased with the night that it has left")
	}
	must(c.e.Admin().Erase(ctx, engine.EraseRequest{Email: "ada@example.org"}))(t)
	if left := must(c.e.Admin().Erase(ctx, engine.EraseRequest{HolderID: "ada"}))(t); left.Erased.Holds+left.Erased.Bookings > 0 {
		t.Errorf("the erasure has missed %+v", left.Erased)
	}
}

func TestMailAboutTheNightsOfASeason(t *testing.T) {
	c := newRenewalClub(t)
	ctx := t.Context()
	b := c.pay("ada", engine.HoldRequest{EventID: c.last[0], Package: "all", HolderID: guests.HolderPrefix + "a", SeatIDs: []string{"A-1"}})
	about := func(message string, want ...int) mail.Order {
		t.Helper()
		var got []int
		o := c.want("ada " + message)[0].Orders[0]
		for i, ev := range o.Events {
			if !ev.Unchanged {
				got = append(got, i)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s is about the nights %v, want %v", message, got, want)
		}
		return o
	}
	postpone := func(night int) { c.change(c.last[night], func(s *engine.EventSpec) { s.ShowTime = "21:00" }) }
	if o := about("tickets 4", 0, 1, 2, 3); len(o.Passes) != 1 || o.Passes[0].QRCode == "" || !o.Events[3].Tickets[0].OnPass || o.Events[3].Tickets[0].QRCode != "" {
		t.Errorf("%+v", o)
	}
	postpone(2)
	about("event_postponed 4", 2)
	must(c.e.MoveBooking(ctx, engine.MoveRequest{BookingID: b.BookingID, EventIDs: c.last[2:3], Seats: map[string]string{"A-1": "B-1"}}))(t)
	about("order_changed 4", 2)
	must(c.e.CancelEvent(ctx, engine.EventCancellation{EventID: c.last[0], Reason: "storm"}))(t)
	about("event_cancelled 3", 0)
	must(boxoffice.Of(c.e).ReissueTickets(ctx, boxoffice.ReissueRequest{BookingID: b.BookingID}))(t)
	about("order_changed 3", 0, 1, 2, 3)
	must(c.e.MoveBooking(ctx, engine.MoveRequest{BookingID: b.BookingID, EventIDs: c.last[1:2], EventID: c.last[2], PaymentMethod: "sandbox"}))(t)
	if o := about("order_changed 3", 1, 2); !o.Events[1].Exchanged || o.Events[2].Tickets[0].QRCode == "" {
		t.Errorf("%+v", o)
	}
	postpone(1)
	must(c.e.CancelEvent(ctx, engine.EventCancellation{EventID: c.last[1], Reason: "storm"}))(t)
	c.want()
	must(c.e.GiveBack(ctx, engine.ResaleRequest{BookingID: b.BookingID, EventIDs: c.last[3:], SeatIDs: []string{"A-1"}}))(t)
	about("order_changed 2", 3)
	c.pay("single", engine.HoldRequest{EventID: c.last[3], HolderID: "single", SeatIDs: []string{"A-1"}})
	if o := about("order_changed 2", 3); !o.Events[3].Resold {
		t.Errorf("%+v", o)
	}
	cancelSeats(t, c.e, b)
	about("order_cancelled 0", 2)

	b = c.pay("ada", engine.HoldRequest{EventID: c.last[2], HolderID: b.HolderID, SeatIDs: []string{"C-1", "C-2"}})
	about("tickets 2", 0)
	must(c.e.MoveBooking(ctx, engine.MoveRequest{BookingID: b.BookingID, EventID: c.last[3], Seats: map[string]string{"C-1": "C-1"}}))(t)
	about("order_changed 2", 0, 1)
	must(c.e.CancelBooking(ctx, engine.CancelRequest{BookingID: b.BookingID, EventIDs: c.last[3:]}))(t)
	about("order_changed 1", 1)
}
