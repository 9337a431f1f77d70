package transport

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/transport/internal/live"
)

var atCampus, atHome = fromAddress("203.0.113.7"), fromAddress("198.51.100.9")

const withIdleRoom = `,"waiting_room":{"max_active":40,"new_per_minute":6000}`

func bestAt(event string, quantity int) string {
	return fmt.Sprintf(`{"event_id":%q,"best":{"quantity":%d,"adjacent":false}}`, event, quantity)
}

// byNewGuest makes a call as a new anonymous guest at an address, and returns that guest's header too.
func (h guestServer) byNewGuest(path, body, from string) (_ reply, auth string) {
	h.Helper()
	auth = h.guest(testEventID, "", from).auth()
	return h.post(path, body, auth, from), auth
}

func (h guestServer) guestClaims(body, from string) reply {
	h.Helper()
	got, _ := h.byNewGuest("/v1/reservations", body, from)
	return got
}

func TestShareOfUnpaidPlaces(t *testing.T) {
	h := newGuestServer(t, seats(2000))
	h.guestClaims(bestAt(testEventID, 25), atCampus).is(201)
	held, ann := h.byNewGuest("/v1/reservations", bestAt(testEventID, 25), atCampus)
	h.guestClaims(bestAt(testEventID, 1), atCampus).fails(429, "network_limit").hasHeader("Retry-After", "10").has("confirmed an e-mail address")

	// Others are not affected: another network, an unknown one, a shop's buyer and staff.
	h.guestClaims(bestAt(testEventID, 1), atHome).is(201)
	for range 2 {
		h.guestClaims(bestAt(testEventID, 60), fromAddress("10.0.0.1")).is(201)
	}
	shop := h.keyFor(access.Shop)
	h.post("/v1/reservations", bestAt(testEventID, 1), bearer(shop.KeyID, shop.SigningKey, "sue", forTestEvent), atCampus).is(201)
	h.claim(testEventID, "sam", `"best":{"quantity":1}`, h.admin, atCampus).is(201)

	bob := h.confirmed(testEventID, "bob@example.org").auth()
	h.post("/v1/reservations", bestAt(testEventID, 51), bob, atCampus).fails(429, "network_limit")
	h.post("/v1/reservations", bestAt(testEventID, 10), bob, atCampus).is(201)
	h.post("/v1/bookings", annPays(held.str("hold_id")), ann, atCampus).is(201)
	h.guestClaims(bestAt(testEventID, 15), atCampus).is(201)

	h.patch(testEvent, `{"limits":{"network_percent":101}}`, h.admin).invalid("limits.network_percent")
	h.patch(testEvent, `{"limits":{"network_percent":10}}`, h.admin).is(200).field("limits.network_percent", 10)
	h.guestClaims(bestAt(testEventID, 50), atCampus).is(201)
	h.guestClaims(bestAt(testEventID, 1), atCampus).fails(429, "network_limit")
	h.patch(testEvent, `{"limits":{"network_percent":100}}`, h.admin).is(200)
	h.guestClaims(bestAt(testEventID, 100), atCampus).is(201)
}

// TestCampusCanBuy sells to 500 buyers at one IP address, with the default rate limits. All of them join at once, and confirm a code.
func TestCampusCanBuy(t *testing.T) {
	h := newGuestServer(t, seats(2000), config(func(c *Config) { c.Limits.Callers.AddressCalls = -1 })) // the test takes no time
	h.testServer = h.unchecked()
	event := h.night("hall", 1, withConfirmedGuests+greedyPrices+`,"waiting_room":{"max_active":200,"new_per_minute":6000}`)
	waiting := map[string]string{} // the buyers' headers, by the paths of their tickets
	for i := range 500 {
		email := fmt.Sprintf("student%d@campus.example", i)
		challenge := h.askCode(event, email, atCampus).is(202).str("challenge")
		auth := h.confirm(event, email, challenge, h.mailed().Code, atCampus).auth()
		waiting[h.post("/v1/events/"+event+"/queue", `{}`, auth, atCampus).is(201).location()] = auth
	}

	// In each round, all who are admitted claim, and then those with a hold pay.
	for round := 0; len(waiting) > 0; round++ {
		if round == 20 {
			t.Fatalf("%d buyers have no tickets after %d rounds", len(waiting), round)
		}
		h.clock.Advance(30 * time.Second)
		enginetest.Drain(t, h.engine)
		held := map[string]string{}
		for ticket, auth := range waiting {
			token := h.get(ticket, auth, atCampus).is(200).str("admission_token")
			if token == "" {
				continue
			}
			if got := h.post("/v1/reservations", bestAt(event, 2), auth, atCampus, "Admission-Token: "+token); got.status == 201 {
				held[ticket] = got.str("hold_id")
			} else {
				got.fails(429, "network_limit")
			}
		}
		for ticket, hold := range held {
			h.post("/v1/bookings", annPays(hold), waiting[ticket], atCampus).is(201)
			delete(waiting, ticket)
		}
	}
	enginetest.Drain(t, h.engine)
	if sent := len(h.box.Take()); sent != 500 {
		t.Errorf("%d buyers were sent their tickets", sent)
	}
}

func TestDeferredGuestIsToldWhy(t *testing.T) {
	h := newGuestServer(t)
	event := h.night("hall", 1, withGuests+withIdleRoom)
	path := "/v1/events/" + event
	h.patch(path+"/room", `{"state":"paused"}`, h.admin).is(200)
	first, ann := h.byNewGuest(path+"/queue", `{}`, atCampus)
	for range 6 {
		h.byNewGuest(path+"/queue", `{}`, atCampus)
	}
	late, bob := h.byNewGuest(path+"/queue", `{}`, atCampus)
	late.is(201).fields(fields{"state": "waiting", "reason": "network_limit", "position": nil})
	other, _ := h.byNewGuest(path+"/queue", `{}`, atHome)
	other.fields(fields{"position": 8, "reason": nil})
	h.get(path+"/room", h.admin).fields(fields{"waiting": 9, "deferred": 1})

	c := h.dial(live.ProtocolJSON, bob)
	c.follow(1, "ticket", late.str("ticket")).field("reason", "network_limit")
	h.delete(first.location(), ann).is(204)
	c.next("queue").fields(fields{"position": 8, "reason": nil})
}

func TestConfirmEmailReachesThoseWhoWait(t *testing.T) {
	h := newGuestServer(t)
	event := h.night("hall", 1, withGuests+withIdleRoom)
	path := "/v1/events/" + event
	const wish = `{"request":{"quantity":4}}`
	offered, ann := h.byNewGuest(path+"/queue", wish, atHome)
	h.clock.Advance(time.Second)
	enginetest.Drain(t, h.engine)
	h.patch(path+"/room", `{"state":"paused"}`, h.admin).is(200)
	inLine, eve := h.byNewGuest(path+"/queue", wish, fromAddress("10.0.0.1"))
	bob := h.confirmed(event, "bob@example.org").auth()
	confirmed := h.post(path+"/queue", wish, bob).is(201)

	h.patch(path, `{"confirm_email":true}`, h.admin).is(200)
	h.patch(path+"/room", `{"state":"open"}`, h.admin).is(200)
	h.clock.Advance(time.Second)
	enginetest.Drain(t, h.engine)
	h.get(inLine.location(), eve).fields(fields{"state": "expired", "reason": "not_eligible", "hold_id": nil})
	h.get(confirmed.location(), bob).field("state", "admitted").present("hold_id")
	h.post("/v1/bookings", annPays(h.get(offered.location(), ann).str("hold_id")), ann).is(201)
}

func TestWaitingListPassesOverExcludedGuests(t *testing.T) {
	h := newGuestServer(t)
	all := h.claim(testEventID, "sue", `"best":{"quantity":20,"adjacent":false}`, h.admin).is(201)
	first, eve := h.byNewGuest(testEvent+"/waitlist", `{"quantity":1}`, atHome)
	bob := h.confirmed(testEventID, "bob@example.org").auth()
	h.post(testEvent+"/waitlist", `{"quantity":1,"email":"`+stranger+`"}`, bob).invalid("email")
	second := h.post(testEvent+"/waitlist", `{"quantity":1,"email":"bob@example.org"}`, bob).is(201)

	h.patch(testEvent, `{"confirm_email":true}`, h.admin).is(200)
	h.delete(all.location(), h.admin).is(204)
	if m := h.mailed(); m.Kind != mail.WaitlistOffer {
		t.Errorf("got %+v", m)
	}
	h.get(second.location(), bob).field("status", "offered")
	h.get(first.location(), eve).field("status", "waiting")
}

func TestStaffRemoveANetwork(t *testing.T) {
	h := newGuestServer(t, seats(100))
	event := h.night("hall", 1, withGuests+greedyPrices+withIdleRoom)
	path := "/v1/events/" + event
	enter := func(from string) (ticket, auth string) {
		got, auth := h.byNewGuest(path+"/queue", `{"request":{"quantity":2}}`, from)
		return got.is(201).location(), auth
	}
	paid, ann := enter(atCampus)
	both, bob := enter(atCampus)
	offered, eve := enter(atCampus)
	honest, zoe := enter(atHome)
	h.clock.Advance(time.Second)
	enginetest.Drain(t, h.engine)
	order := h.post("/v1/bookings", annPays(h.get(paid, ann).str("hold_id")), ann, atCampus).is(201)
	admission := "Admission-Token: " + h.get(both, bob).str("admission_token")
	h.post("/v1/reservations", seatAt(event, "s99"), bob, atCampus, admission).is(201)
	h.patch(path+"/room", `{"state":"paused"}`, h.admin).is(200)
	for range 10 {
		enter(atCampus)
	}

	list := h.get(path+"/networks", h.admin).is(200).lacks("203.0.113").count("items", 2).fields(fields{
		"network_percent": 5, "places_share": 30, "queue_share": 14,
		"items.0.held_places": 5, "items.0.queued": 5, "items.0.inside": 2, "items.0.deferred": 5, "items.1.held_places": 2,
	})
	removal := path + "/networks/" + list.str("items.0.network_id")
	h.delete(path+"/networks/203.0.113.7", h.admin).invalid("network_id")
	h.delete(removal, h.admin).is(200).fields(fields{"queued": 12, "holds_kept": 0})
	h.delete(removal, h.admin).is(200).fields(fields{"queued": 0, "holds": 0})

	h.get(path+"/networks", h.admin).count("items", 1)
	h.get(path).fields(fields{"seats.held": 2, "seats.booked": 2})
	h.get(offered, eve).field("state", "left")
	h.get(honest, zoe).field("state", "admitted")
	h.get(order.location(), ann).field("status", "booked")
	h.get("/v1/audit", h.admin).has("DELETE " + removal)
}

func TestStaffRemoveANetworkFromAWaitingList(t *testing.T) {
	h := newGuestServer(t)
	other := h.night("hall", 1, withGuests+greedyPrices)
	h.guestClaims(`{"items":[`+seatAt(other, "s0")+","+bestAt(testEventID, 20)+`]}`, atCampus).is(201)
	for range 7 {
		h.byNewGuest(testEvent+"/waitlist", `{"quantity":2}`, atCampus)
	}
	refused, _ := h.byNewGuest(testEvent+"/waitlist", `{"quantity":2}`, atCampus)
	refused.fails(429, "network_limit")
	honest, zoe := h.byNewGuest(testEvent+"/waitlist", `{"quantity":2}`, atHome)

	id := h.get(testEvent+"/networks", h.admin).field("items.0.waitlisted", 7).str("items.0.network_id")
	h.delete(testEvent+"/networks/"+id, h.admin).is(200).fields(fields{"holds": 1, "waitlisted": 7})
	enginetest.Drain(t, h.engine)
	h.get(honest.location(), zoe).field("status", "offered")
	h.get("/v1/events/"+other).field("seats.held", 0)
}

func TestOrganizerIsWarned(t *testing.T) {
	h := newGuestServer(t)
	const create = `{"venue_id":"hall","event_date":"2030-06-0%d","chart_id":"hall"%s` + greedyPrices + `}`
	h.post("/v1/events", fmt.Sprintf(create, 1, withGuests), h.admin).is(201).field("warnings.0.where", "guest_checkout")
	h.post("/v1/events", fmt.Sprintf(create, 2, withConfirmedGuests), h.admin).is(201).count("warnings", 0)

	h.guest(testEventID, "", atHome).is(201)
	h.get(testEvent+"/sale-check", h.admin).fields(fields{"can_buy": true, "warning": "anonymous_guests", "unknown_addresses": nil})
	h.patch(testEvent, `{"confirm_email":true}`, h.admin).is(200)
	h.get(testEvent+"/sale-check", h.admin).field("warning", nil)

	// A proxy that is not trusted shows its own address for every guest.
	other := h.night("hall", 3, withGuests)
	for range 2 {
		h.guest(other, "", fromAddress("10.0.0.1")).is(201)
	}
	h.get(testEvent+"/sale-check", h.admin).fields(fields{"can_buy": true, "warning": "unknown_addresses"})
}

func TestMailOfANetworkIsCountedForADay(t *testing.T) {
	h := newGuestServer(t, withoutRateLimits, func(s *setup) { s.engine.MailLimits.PerNetwork = 22 })
	for range 20 {
		h.askCode(testEventID, stranger, atCampus).is(202)
	}
	h.askCode(testEventID, stranger, atCampus).fails(429, "network_limit")
	h.askCode(testEventID, stranger, atHome).is(202)
	h.askCode(testEventID, "ann@example.org", atCampus).is(202)
	h.askCode(testEventID, "bob@example.org", atCampus).is(202)
	h.askCode(testEventID, "eve@example.org", atCampus).fails(429, "network_limit")
	enginetest.Drain(t, h.engine)
	h.box.Take()

	held, auth := h.byNewGuest("/v1/reservations", seatClaim("s0"), atCampus)
	h.post("/v1/bookings", annPays(held.str("hold_id")), auth, atCampus).is(201)
	if m := h.mailed(); m.Kind != mail.Tickets {
		t.Errorf("a paid order has caused %+v", m)
	}
	h.clock.Advance(24 * time.Hour)
	h.askCode(testEventID, stranger, atCampus).is(202)
}

func TestFreeTicketsAreWithdrawnPastTheMailLimit(t *testing.T) {
	h := newGuestServer(t, withoutRateLimits, func(s *setup) { s.engine.MailLimits.PerRecipient = 2 })
	event := h.night("hall", 1, withGuests)
	sell := func(seat string) string {
		auth := h.guest(event, "", atCampus).auth()
		held := h.post("/v1/reservations", fmt.Sprintf(`{"event_id":%q,"seat_ids":[%q]}`, event, seat), auth, atCampus).is(201)
		return h.post("/v1/bookings", annPays(held.str("hold_id")), auth, atCampus).is(201).location()
	}
	moved := sell("s0")
	h.mailed()
	cancelled := sell("s1")
	h.mailed()

	h.post(moved+"/move", `{"seats":{"s0":"s2"}}`, h.admin).is(200)
	if m := h.mailed(); m.Kind != mail.OrderChanged || !m.LinkOnly {
		t.Errorf("a move has caused %+v", m)
	}
	h.post(cancelled+"/cancel", `{}`, h.admin).is(200)
	if m := h.mailed(); m.Kind != mail.OrderCancelled {
		t.Errorf("a cancellation has caused %+v", m)
	}

	// No message shows tickets of these bookings as current, so the limit applies.
	h.post(moved+"/move", `{"seats":{"s2":"s3"}}`, h.admin).is(200)
	enginetest.Drain(t, h.engine)
	h.post(moved+"/cancel", `{}`, h.admin).is(200)
	h.post(sell("s4")+"/cancel", `{}`, h.admin).is(200)
	enginetest.Drain(t, h.engine)
	if sent := h.box.Take(); len(sent) > 0 {
		t.Errorf("%d further messages were sent", len(sent))
	}
}

func TestWaitingListGoesOnWhenANetworkHasPaid(t *testing.T) {
	h := newGuestServer(t)
	all := h.claim(testEventID, "sue", `"best":{"quantity":20,"adjacent":false}`, h.admin).is(201)
	first, ann := h.byNewGuest(testEvent+"/waitlist", `{"quantity":8,"adjacent":false}`, atCampus)
	second, bob := h.byNewGuest(testEvent+"/waitlist", `{"quantity":8,"adjacent":false}`, atCampus)
	h.delete(all.location(), h.admin).is(204)
	enginetest.Drain(t, h.engine)
	h.get(second.is(201).location(), bob).field("status", "waiting")

	h.post("/v1/bookings", annPays(h.get(first.location(), ann).str("hold_id")), ann, atCampus).is(201)
	enginetest.Drain(t, h.engine)
	h.get(second.location(), bob).field("status", "offered")
}

func TestLiftedBoundPromotesDeferredGuests(t *testing.T) {
	h := newGuestServer(t)
	path := "/v1/events/" + h.night("hall", 1, withGuests+withIdleRoom)
	h.patch(path+"/room", `{"state":"paused"}`, h.admin).is(200)
	for range 20 {
		h.byNewGuest(path+"/queue", `{}`, atCampus)
	}
	last, ann := h.byNewGuest(path+"/queue", `{}`, atCampus)

	h.patch(path, `{"limits":{"network_percent":100}}`, h.admin).is(200)
	h.clock.Advance(time.Second)
	enginetest.Drain(t, h.engine)
	h.get(last.location(), ann).fields(fields{"position": 21, "reason": nil})
}

func TestIPv6SiteHasOneShare(t *testing.T) {
	h := newGuestServer(t, seats(100))
	h.guestClaims(bestAt(testEventID, 15), fromAddress("2001:db8:7:100::1")).is(201)
	h.guestClaims(bestAt(testEventID, 1), fromAddress("2001:db8:7:ff00::1")).fails(429, "network_limit")
	h.guestClaims(bestAt(testEventID, 1), fromAddress("2001:db8:6:100::1")).is(201)
}

func TestGuaranteedGuestWaitsForTheNetworksPlaces(t *testing.T) {
	h := newGuestServer(t, seats(100))
	event := h.night("hall", 1, withGuests+greedyPrices+`,"limits":{"per_holder":6},"waiting_room":{"max_active":40,"new_per_minute":6000,"guarantee":true}`)
	path := "/v1/events/" + event
	claim := func(place reply, auth, from string) reply {
		return h.post("/v1/reservations", bestAt(event, 6), auth, from, "Admission-Token: "+place.str("admission_token"))
	}
	first, ann := h.byNewGuest(path+"/queue", `{}`, atCampus)
	held := claim(first, ann, atCampus).is(201)
	h.byNewGuest(path+"/queue", `{}`, atCampus)

	// Bob has a position until his turn comes, and then holds nobody up.
	h.patch(path+"/room", `{"state":"paused"}`, h.admin).is(200)
	third, bob := h.byNewGuest(path+"/queue", `{}`, atCampus)
	behind, zoe := h.byNewGuest(path+"/queue", `{}`, atHome)
	c := h.dial(live.ProtocolJSON, bob)
	c.follow(1, "ticket", third.str("ticket")).field("position", 1)
	h.patch(path+"/room", `{"state":"open"}`, h.admin).is(200)
	enginetest.Drain(t, h.engine)
	h.get(third.location(), bob).fields(fields{"state": "waiting", "reason": "network_limit", "position": nil, "drawn_place": nil})
	c.next("queue").field("reason", "network_limit")
	h.get(behind.location(), zoe).field("guaranteed", 6)
	h.get(path+"/networks", h.admin).fields(fields{"items.0.held_places": 6, "items.0.inside": 2, "items.0.queued": 0, "items.0.deferred": 1})

	// His promise holds even in a network that has used its share, and counts for the one from which he joined.
	other, eve := h.byNewGuest(path+"/queue", `{}`, atHome)
	claim(other, eve, atHome).is(201)
	claim(h.get(behind.location(), zoe), zoe, atHome).is(201)
	h.post("/v1/bookings", annPays(held.str("hold_id")), ann, atCampus).is(201)
	enginetest.Drain(t, h.engine)
	claim(h.get(third.location(), bob).field("guaranteed", 6), bob, atHome).is(201)
	h.get(path+"/networks", h.admin).fields(fields{"items.0.held_places": 12, "items.1.held_places": 6})
}
