package transport

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/engine/access"
)

const (
	roomForTen   = `{"max_active":10,"new_per_minute":6000}`
	goldAndChild = `,"prices":{"gold":{"amount":5000,"currency":"EUR"},"grey":{"amount":2000,"currency":"EUR"}},"ticket_types":{"child":{"gold":{"amount":1000,"currency":"EUR"}}}`
)

// placeSoon reads the place of a join two seconds later. It needs synctest.
func (h *testServer) placeSoon(joined reply, headers ...string) reply {
	h.Helper()
	time.Sleep(2 * time.Second)
	return h.get(joined.is(201).location(), headers...).is(200)
}

func TestARequestChangesUntilItsTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		id, event := h.roomEvent("2030-06-01", goldAndChild+`,"series":"tour","seat_prices":{"s1":{"amount":3000,"currency":"EUR"}},
			"ticket_type_info":{"child":{"preselect":true,"tickets":1}},"taxes":{"sales":{"percent":10}}`,
			`{"max_active":10,"new_per_minute":6000,"first_use_seconds":604800,"scope":"series"}`)
		h.patch(event+"/room", `{"state":"paused"}`).is(200)
		ann := h.post(event+"/queue", `{"holder_id":"ann","nights":["`+id+`"],"email":"ann@example.org","language":"de","request":{"quantity":3,"adjacent":false,
			"accessible":1,"companion":1,"categories":["grey","gold"],"ticket_types":{"child":1},"max_price":{"amount":9000,"currency":"EUR"}}}`).is(201).field("has_email", true)
		const want = "map[accessible:1 apart:true categories:[grey gold] companion:1 max_price:map[amount:9000 currency:EUR] quantity:3 ticket_types:map[child:1]]"
		request := ann.field("request", want).location() + "/request"
		for range 2 {
			h.delete(request, "Idempotency-Key: a").is(200).fields(fields{"request": nil, "position": 1})
		}
		h.inBatch("PUT", request, ann.shown("request")).is(200).field("request", want)
		h.post(event+"/queue", `{"holder_id":"ann"}`).is(200).field("request", want)
		bob := h.post(event+"/queue", `{"holder_id":"bob","request":{"quantity":1,"max_price":{"amount":1,"currency":"EUR"}}}`)
		h.get(event + "/room/demand?consistency=linearizable").is(200).fields(fields{"people": 2, "tickets": 4, "items.1.event_id": id, "items.1.category": "grey"})
		time.Sleep(2 * time.Second)
		h.get(event + "/room/progress").is(200).fields(fields{"requested": "[1 3 2 4]", "nights.0.stock.left": 20,
			"nights.0.stock.categories": "[map[later_price:5000 left:10 name:gold plus_tax:true price:1000 ticket_type:child type_left:1] " +
				"map[left:10 max_price:3000 name:grey plus_tax:true price:2000]]"})

		const children = `{"quantity":2,"apart":true,"categories":["gold"],"ticket_types":{"child":2}}`
		h.put(request, children, "Idempotency-Key: b").is(200)
		h.get(ann.location()).field("request.quantity", 2)
		h.patch(event+"/room", `{"state":"open"}`).is(200)
		h.placeSoon(ann).present("hold_id").field("types_dropped", true)
		h.placeSoon(bob).fields(fields{"state": "admitted", "hold_id": nil, "no_hold_reason": "too_expensive"})
		h.put(request, children, "Idempotency-Key: b").is(200)
		h.delete(request).fails(409, "not_waiting")
	})
}

func TestErrorsInARequestNameTheirField(t *testing.T) {
	h := newServer(t, withRoom)
	request := "/v1/queue/" + h.queueUp(1)[0] + "/request"
	for more, field := range map[string]string{
		`"categories":["pink"]`:                           "categories[0]",
		`"categories":["gold",1]`:                         "categories[1]",
		`"categories":["a","b","c","d","e"]`:              "categories",
		`"adjacent":true,"apart":true`:                    "apart",
		`"accessible":3`:                                  "accessible",
		`"max_price":{"amount":1,"currency":"USD"}`:       "max_price.currency",
		`"max_price":{"amount":1,"currency":"EUR","x":1}`: "max_price.x",
		`"seat_ids":["s1"]`:                               "seat_ids",
	} {
		body := `{"quantity":2,` + more + `}`
		h.put(request, body).invalid(field)
		h.post(testEvent+"/queue", `{"holder_id":"ann","request":`+body+`}`).invalid("request." + field)
		h.post(testEvent+"/waitlist", body, "Usher-Holder: ann").invalid(field)
	}
	h.put(request, `{"quantity":16}`).invalid("quantity")
	h.post(testEvent+"/queue", `{"holder_id":"ann","email":"ann@example.org"}`).invalid("email")
	h.post(testEvent+"/queue", `{"holder_id":"ann","channel":"club","channel_key":"club-key"}`).invalid("channel")
}

func TestAShopAcceptsTheHoldOfARequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		_, event := h.roomEvent("2030-06-01", goldAndChild, roomForTen)
		holdOf := func(holder string) string {
			return h.placeSoon(h.post(event+"/queue", `{"request":{"quantity":1}}`, "Usher-Holder: "+holder)).str("hold_id")
		}
		book := func(holdID, holder string) reply {
			return h.post("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"holder_id":%q,"payment":{"method":"sandbox"}}`, holdID, holder), "Idempotency-Key: "+holder)
		}
		ann, bob := holdOf("ann"), holdOf("bob")
		path := "/v1/reservations/" + ann
		token := h.get(path).is(200).has("usher-queue-").str("fencing_token")
		h.pay(ann).fails(409, "hold_not_accepted").has("/accept")
		h.post(path+"/extend", `{"ttl_seconds":60,"fencing_token":`+token+`}`).fails(409, "hold_not_accepted")
		h.patch(path, `{"reprice":true}`).fails(409, "hold_not_accepted")
		h.post(path+"/accept", `{}`).invalid("holder_id")
		h.post(path+"/accept", `{"holder_id":"bob"}`).fails(404, "unknown_hold")
		for range 2 {
			h.post(path+"/accept", `{"holder_id":"ann"}`, "Idempotency-Key: a").is(200).field("holder_id", "ann")
		}
		book(ann, "eve").fails(404, "unknown_hold")
		book(bob, "eve").fails(404, "unknown_hold")
		h.pay(ann).is(201)
		booked := book(bob, "bob").is(201).field("holder_id", "bob")
		book(bob, "bob").field("booking_id", booked.at("booking_id"))

		late := holdOf("late")
		time.Sleep(3 * time.Minute)
		book(late, "late").fails(410, "hold_expired")
	})
}

func TestOnlyItsBuyerAcceptsAHoldByReadingIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		id, event := h.roomEvent("2030-06-01", withGuests+noCharge, roomForTen)
		admin := h.keyOf(access.Admin)
		key, _, signing := h.key(`{"name":"web","role":"shop","venues":["hall"]}`, admin)
		otherKey, otherShop, otherSigning := h.key(`{"name":"web","role":"shop","venues":["arena"]}`, admin)
		for _, buyer := range []string{bearer(key, signing, "ann", nil), h.guest(id, "").auth()} {
			joined := h.post(event+"/queue", `{"request":{"quantity":1}}`, buyer)
			hold := "/v1/reservations/" + h.placeSoon(joined, buyer).str("hold_id")
			for _, stranger := range []string{bearer(key, signing, "bob", nil), bearer(otherKey, otherSigning, "ann", jwt.MapClaims{"venues": "arena"}), otherShop} {
				h.get(hold, stranger).fails(404, "unknown_hold")
				h.post(hold+"/accept", `{"holder_id":"ann"}`, stranger).fails(404, "unknown_hold")
			}
			h.get(hold, admin).has("usher-queue-")
			h.inBatch("GET", hold, "", buyer).is(200)
			h.get(hold, admin).lacks("usher-queue-")
			h.post(hold+"/accept", `{}`, buyer).is(200)
			h.placeSoon(joined, buyer).field("session_started", true)
		}
	})
}

func TestARequestHoldsNothingOutsideTheScopeOfItsToken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		const room = `{"max_active":10,"new_per_minute":6000,"scope":"series"}`
		h.roomEvent("2030-06-01", `,"series":"tour"`, room)
		id, event := h.roomEvent("2030-06-02", `,"series":"tour"`, room)
		key, _, signing := h.key(`{"name":"web","role":"shop"}`)
		for _, holder := range []string{"ann", "bob"} { // behind a gateway, only the second join is batched
			buyer := bearer(key, signing, holder, jwt.MapClaims{"events": []string{id}})
			h.placeSoon(h.post(event+"/queue", `{"request":{"quantity":1}}`, buyer), buyer).present("hold_id").field("event_id", id)
		}
	})
}

func TestRequestsAndChannelKeysAreRateLimited(t *testing.T) {
	h := newServer(t, withRoom, config(func(c *Config) {
		c.Limits.Callers.HolderJoins = 7
		c.Limits.Callers.HolderGuesses = 2
	}))
	h.patch(testEvent, `{"channels":{"club":{"key":"club-key","seat_ids":["s0"]}}}`).is(200)
	h.queueUp(1)
	key, _, signing := h.key(`{"name":"web","role":"shop"}`)
	ann := bearer(key, signing, "ann", nil)
	h.post(testEvent+"/queue", clubKey, ann).is(201)
	for _, route := range []string{"/queue", "/channel"} {
		h.post(testEvent+route, `{"channel_key":"a wrong key"}`, ann).fails(403, "channel_key_refused")
	}
	h.post(testEvent+"/queue", clubKey, ann).fails(429, "rate_limited").has("holder-guesses")
	request := h.post(testEvent+"/queue", `{}`, ann).is(201).location() + "/request"
	for range 3 {
		h.put(request, `{"quantity":1}`, ann).is(200)
	}
	h.delete(request, ann).fails(429, "rate_limited").has("holder-joins")
}

func TestTheWaitingListTakesARequest(t *testing.T) {
	h := newServer(t, seats(4))
	h.block(0, 1, 2, 3)
	h.post(testEvent+"/waitlist", `{"holder_id":"ann","quantity":2,"apart":true,"categories":["grey","gold"],"max_price":{"amount":5000,"currency":"EUR"}}`).
		is(201).fields(fields{"apart": true, "category": "grey", "choices.categories": "[grey gold]", "choices.max_price.amount": 5000})
}

func TestPairCompanionsIsASetting(t *testing.T) {
	h := newServer(t, noEvent)
	c := hallChart(4)
	seats := c.Sections[0].Rows[0].Seats
	seats[0].Accessible = true
	seats[1].Companion = true
	h.putChart("hall", c)
	id := h.event("2030-06-01", `,"pair_companions":true`)
	h.get("/v1/events/"+id).field("pair_companions", true)
	h.claim(id, "ann", `"seat_ids":["s1"]`).fails(409, "companion_needs_accessible")
	h.patch("/v1/events/"+id, `{"pair_companions":null}`).is(200)
	h.claim(id, "ann", `"seat_ids":["s1"]`).is(201)
}
