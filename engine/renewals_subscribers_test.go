package engine_test

import (
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/payment"
)

// before lets time pass until an hour before one of last season's nights, so that a season ticket has only the nights from that one.
func (c *renewalClub) before(night int) {
	enginetest.Drain(c, c.e)
	c.clock.Advance(must(c.e.Event(c.Context(), c.last[night]))(c).StartsAt.Sub(c.clock.Now()) - time.Hour)
}

func (c *renewalClub) resell(b engine.Booking, nights ...string) {
	c.Helper()
	must(c.e.GiveBack(c.Context(), engine.ResaleRequest{BookingID: b.BookingID, EventIDs: nights}))(c)
}

func (c *renewalClub) move(b engine.Booking, to string, nights ...string) {
	c.Helper()
	must(c.e.MoveBooking(c.Context(), engine.MoveRequest{BookingID: b.BookingID, EventIDs: nights, Seats: map[string]string{b.SeatIDs[0]: to}, PaymentMethod: "sandbox"}))(c)
}

func TestRenewalGoesToTheBuyerOfAResoldSeason(t *testing.T) {
	for name, afterwards := range map[string]func(c *renewalClub, buyer engine.Booking){
		"kept":         func(*renewalClub, engine.Booking) {},
		"resold again": func(c *renewalClub, buyer engine.Booking) { c.resell(buyer, c.last[1:]...) },
		"last night given up": func(c *renewalClub, buyer engine.Booking) {
			must(c.e.CancelBooking(c.Context(), engine.CancelRequest{BookingID: buyer.BookingID, EventIDs: c.last[3:]}))(c)
		},
		"last night exchanged": func(c *renewalClub, buyer engine.Booking) {
			exchange := engine.MoveRequest{BookingID: buyer.BookingID, EventIDs: c.last[3:], EventID: c.last[2], Seats: map[string]string{"A-1": "C-1"}, PaymentMethod: "sandbox"}
			must(c.e.MoveBooking(c.Context(), exchange))(c)
		},
		"last night called off": func(c *renewalClub, _ engine.Booking) {
			must(c.e.CancelEvent(c.Context(), engine.EventCancellation{EventID: c.last[3], Reason: "storm"}))(c)
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newRenewalClub(t)
			seller := c.subscribe("seller", "A-1")
			c.before(1)
			c.resell(seller, c.last[1:]...)
			buyer := c.subscribe("buyer", "A-1")
			enginetest.Drain(t, c.e)
			afterwards(c, buyer)
			c.plan(nil)
			c.renew(c.request(3), "buyer held A-1", "seller not_held A-1:taken")
		})
	}
}

func TestRenewalOfASeasonThatWasResoldBeforeItBegan(t *testing.T) {
	c := newRenewalClub(t)
	c.resell(c.subscribe("first", "A-1"), c.last...)
	second := c.subscribe("second", "A-1")
	enginetest.Drain(t, c.e)
	c.resell(second, c.last...)
	c.plan(nil)
	c.renew(c.request(3), "first not_held A-1:taken", "second held A-1")
}

func TestRenewalFallsBackToTheLastPlace(t *testing.T) {
	c := newRenewalClub(t)
	ctx := t.Context()
	left, upgraded := c.subscribe("left", "A-1"), c.subscribe("upgraded", "B-1")
	must(c.e.CancelBooking(ctx, engine.CancelRequest{BookingID: left.BookingID, EventIDs: c.last[3:]}))(t)
	c.move(upgraded, "A-1", c.last[3])

	// One night on a resold seat does not take it from its owner, as long as the guest's own seat is free.
	c.resell(c.subscribe("away", "A-2"), c.last[3])
	c.move(c.subscribe("guest", "B-2"), "A-2", c.last[3])

	// A seat that a ticket had earlier is no second choice.
	tried := c.subscribe("tried", "B-3")
	c.move(tried, "A-3", c.last[0])
	c.resell(tried, c.last[3])

	c.before(3)
	c.subscribe("joined", "B-1", "B-3")
	c.plan(nil)
	c.renew(c.request(3), "away held A-2", "guest held B-2", "joined held B-1 B-3", "left not_held A-1:taken", "tried not_held B-3:taken", "upgraded held A-1")
}

func TestRenewalCountsStandingPlacesByTicket(t *testing.T) {
	c := newRenewalClub(t)
	ctx := t.Context()
	pit := func(n int) []engine.AreaRequest { return []engine.AreaRequest{{AreaID: "pit", Quantity: n}} }
	b := c.pay("ada", engine.HoldRequest{EventID: c.last[0], Package: "all", HolderID: "ada", Areas: pit(3)})
	must(c.e.CancelBooking(ctx, engine.CancelRequest{BookingID: b.BookingID, EventIDs: c.last, Areas: pit(1), IdempotencyKey: newKey()}))(t)
	c.resell(b, c.last[1])
	c.before(2)
	c.pay("bob", engine.HoldRequest{EventID: c.last[2], Package: "all", HolderID: "bob", Areas: pit(1)})
	c.plan(nil)
	c.renew(c.request(3), "ada held pit2", "bob held pit1")
}

func TestRenewedBookingHasTheSubscribersDetails(t *testing.T) {
	c := newRenewalClub(t)
	ctx := t.Context()
	for name, seat := range map[string]string{"ada": "A-1", "bob": "A-2", "cyd": "A-3", "dan": "A-4", "eva": "A-5"} {
		must(c.e.ChangeBooking(ctx, engine.BookingChange{BookingID: c.subscribe(name, seat).BookingID, BuyerName: new("Dr " + name)}))(t)
	}
	c.plan(func(s *engine.EventSpec) { s.Checkout = &eventspec.Checkout{Email: eventspec.Required} })
	c.renew(c.request(3), "ada held A-1", "bob held A-2", "cyd held A-3", "dan held A-4", "eva held A-5")
	must(c.e.Admin().Erase(ctx, engine.EraseRequest{Email: "eva@example.org"}))(t)
	c.sent()

	for name, test := range map[string]struct {
		online bool
		given  engine.OrderDetails
		want   [3]string
	}{
		"ada": {want: [3]string{"Dr ada", "ada@example.org", "de-AT"}},
		"bob": {online: true, given: engine.OrderDetails{Language: "fr"}, want: [3]string{"Dr bob", "bob@example.org", "fr"}},
		"cyd": {given: engine.OrderDetails{BuyerName: "Prof cyd", Email: "cyd@example.org"}, want: [3]string{"Prof cyd", "cyd@example.org", "de-AT"}},
		"dan": {given: engine.OrderDetails{Email: "heir@example.org"}, want: [3]string{"", "heir@example.org", ""}},
		"eva": {},
	} {
		caller := ctx
		pay := bookRequest(readHold(t, c.e, c.items[name].HoldID), "")
		if test.online {
			caller, _ = c.open(c.items[name].Link)
		}
		pay.OrderDetails = test.given
		pay.IdempotencyKey = name
		for range 2 {
			b := must(c.e.Book(caller, pay))(t)
			if got := [3]string{b.BuyerName, b.Email, b.Language}; got != test.want {
				t.Errorf("%s has %q, want %q", name, got, test.want)
			}
		}
	}
	c.want("ada tickets 3", "bob tickets 3", "cyd tickets 3", "heir tickets 3")

	c.last = c.next
	c.next = renewalSeason(t, c.e, "third", c.clock.Now().Add(200*renewalDay), 2, nil)
	c.renew(c.request(3), " not_held A-5:erased", "ada held A-1", "bob held A-2", "cyd held A-3", "heir held A-4")
	if name := c.items["ada"].BuyerName; name != "Dr ada" {
		t.Errorf("a year later, the subscriber is %q", name)
	}
}

// TestRenewalPaidDuringItsErasure: the details that a payment has copied must not outlast the erasure.
func TestRenewalPaidDuringItsErasure(t *testing.T) {
	for name, erasure := range map[string]engine.EraseRequest{"by address": {Email: "ada@example.org"}, "by holder": {HolderID: "counter"}} {
		for _, when := range []string{"after the read", "during the payment"} {
			t.Run(name+", "+when, func(t *testing.T) {
				t.Parallel()
				shop := slowShop{must(payment.NewExternal())(t), nil, make(chan struct{})}
				asked := make(chan struct{})
				shop.asked = sync.OnceFunc(func() { close(asked) })
				c := &renewalClub{mailroom: &mailroom{T: t, clock: enginetest.NewClock(time.Now())}}
				c.e = start(t, engine.Config{Groups: 2, Clock: c.clock, Payments: map[string]payment.Provider{"external": shop, "sandbox": payment.NewSandbox(0)}})
				c.last = renewalSeason(t, c.e, "last", c.clock.Now().Add(2*renewalDay), 4, nil)
				last := c.subscribe("ada", "A-1")
				setEmail := func(email string) {
					must(c.e.ChangeBooking(t.Context(), engine.BookingChange{BookingID: last.BookingID, BuyerName: new("Ada"), Email: &email}))(t)
				}
				c.plan(nil)
				c.renew(c.request(3), "ada held A-1")
				pay := paidToTheShop(c.items["ada"].HoldID, "order-1", "k")
				erase := func() { must(c.e.Admin().Erase(t.Context(), erasure))(t) }

				var b engine.Booking
				var err error
				if when == "after the read" {
					setEmail("ada@example.org")
					close(shop.proceed)
					b, err = c.e.BookOver(t.Context(), pay, erase)
				} else {
					setEmail("") // so the search for checkouts misses the order, as it does if the payment begins after it
					var paying sync.WaitGroup
					paying.Go(func() { b, err = c.e.Book(t.Context(), pay) })
					<-asked
					setEmail("ada@example.org")
					erase()
					close(shop.proceed)
					paying.Wait()
				}
				noError(t, err)
				if b.BuyerName != "" || b.Email != "" || b.HolderID == last.HolderID {
					t.Errorf("the new booking is of %q, %q, %q", b.BuyerName, b.Email, b.HolderID)
				}
			})
		}
	}
}
