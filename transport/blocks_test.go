package transport

import (
	"crypto/rand"
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/enginetest"
)

func TestSeatLeadsToItsBooking(t *testing.T) {
	h := newServer(t, withClock)
	other := h.event("2030-05-02", "")
	of := func(event, seat string) reply { return h.get("/v1/bookings?event_id=" + event + "&seat_id=" + seat) }
	want := map[string]any{}
	var paths []string
	for i := range 8 {
		seat := fmt.Sprintf("s%d", i)
		paths = append(paths, h.book(seat))
		want[seat] = h.get(paths[i]).at("booking_id")
	}
	h.post(paths[3]+"/move", `{"seats":{"s3":"s13"}}`).is(200)
	h.post(paths[1]+"/resale", `{}`).is(200)
	h.post(paths[2]+"/resale", `{}`).is(200)
	h.delete(paths[5]).is(200)
	want["s13"] = want["s3"]
	want["s1"] = h.get(h.book("s1")).at("booking_id")
	want["s2"] = nil
	want["s3"] = nil
	want["s5"] = nil
	want["s12"] = nil
	both := h.post("/v1/reservations", `{"holder_id":"ada","items":[{"event_id":"`+testEventID+`","seat_ids":["s11"]},{"event_id":"`+other+`","seat_ids":["s0"]}]}`).is(201)
	want["s11"] = h.pay(both.str("hold_id")).is(201).at("booking_id")
	h.hold("s12")

	for range 2 { // the second time, the holds are forgotten
		for seat, booking := range want {
			if found := of(testEventID, seat).is(200); booking == nil {
				found.count("items", 0)
			} else {
				found.count("items", 1).field("items.0.booking_id", booking).field("next", nil)
			}
		}
		of(other, "s0").is(200).count("items", 1).field("items.0.booking_id", want["s11"])
		for range 64 { // only full pages of holds are forgotten
			h.delete("/v1/reservations/" + h.hold("s15"))
		}
		h.clock.Advance(49 * time.Hour)
		enginetest.Drain(t, h.engine)
	}
	h.get("/v1/reservations/"+h.get(paths[0]).str("hold_id")).fails(404, "unknown_hold")

	of(testEventID, "s0&holder_id=nobody").is(200).count("items", 0)
	of(testEventID, "s0&status=cancelled").is(200).count("items", 0)
	of(testEventID, "nowhere").fails(404, "unknown_seat")
	of(testEventID, "s0&name=ada").invalid("seat_id")
	h.get("/v1/bookings?holder_id=ada&seat_id=s0").invalid("seat_id")
}

func freshKey() string { return "Idempotency-Key: " + rand.Text() }

func TestPlacesAreBlockedAndReleased(t *testing.T) {
	h := newServer(t, withAreas)
	const hill = `"areas":[{"area_id":"hill","quantity":%d}]`
	act := func(action string, places int, more string, headers ...string) reply {
		return h.post(testSeats, fmt.Sprintf(`{"action":%q,`+hill+`%s}`, action, places, more), headers...)
	}
	for range 2 {
		act("block", 12, `,"seat_ids":["s0"],"reason":"guests"`, "Idempotency-Key: a").is(200).field("changed", 13)
	}
	act("block", 11, `,"seat_ids":["s0"],"reason":"guests"`, "Idempotency-Key: a").fails(422, "idempotency_mismatch")
	act("block", 5, "").fails(400, "bad_request").field("field", "Idempotency-Key")
	act("block", 5, "", freshKey()).is(200)
	act("block", 4, `,"seat_ids":["s1"]`, freshKey()).fails(409, "seats_unavailable").field("areas.0.left", 3)
	for _, path := range []string{testEvent, testSeats} {
		h.get(path).is(200).fields(fields{"areas.1.free": 3, "areas.1.blocked": 17, "areas.0.blocked": nil})
	}
	h.get(testEvent).field("seats.blocked", 1)
	h.claim(testEventID, "ada", fmt.Sprintf(hill, 4)).fails(409, "seats_unavailable")

	act("unblock", 2, `,"reason":"guests"`, freshKey()).is(200).field("changed", 2)
	h.get(testEvent+"/blocks").is(200).count("items", 2).count("items.1.seat_ids", 0).fields(fields{
		"items.0.seat_ids": "[s0]", "items.0.areas.0.area_id": "hill", "items.0.areas.0.quantity": 10, "items.0.areas.0.taken": 0, "items.1.areas.0.quantity": 5,
	})
	act("unblock", 99, "", freshKey()).is(200).field("changed", 15)
	h.claim(testEventID, "ada", fmt.Sprintf(hill, 20)).is(201)

	h.post(testSeats, `{"action":"block","areas":[{"area_id":"moon","quantity":1}]}`).fails(404, "unknown_area")
	for body, field := range map[string]string{
		`"block","reason":"x"`: "seat_ids", `"block","areas":[{"area_id":"pit","quantity":0}]`: "areas[0].quantity",
		`"block","areas":[{"area_id":"pit","quantity":1},{"area_id":"pit","quantity":1}]`: "areas",
		`"allot","areas":[{"area_id":"pit","quantity":1}],"channel":"new"`:                "channel_key",
		`"block","seat_ids":["s1"],"until":"soon"`:                                        "until",
		`"block","seat_ids":["s1"],"until":"2020-01-01 10:00"`:                            "until",
		`"unblock","seat_ids":["s1"],"until":"2040-01-01 10:00"`:                          "until",
	} {
		h.post(testSeats, `{"action":`+body+`}`, freshKey()).invalid(field)
	}
}

func TestPlacesOfAChannelHaveItsPrices(t *testing.T) {
	h := newServer(t, withAreas)
	h.post(testSeats, `{"action":"allot","areas":[{"area_id":"pit","quantity":2}],"channel":"fans","channel_key":"open sesame"}`, freshKey()).is(200)
	h.post(testSeats, `{"action":"allot","areas":[{"area_id":"pit","quantity":1}],"channel":"press","channel_key":"extra extra"}`, freshKey()).is(200)
	h.patch(testEvent, `{"channel_prices":{"fans":{"prices":{"gold":{"amount":1000,"currency":"EUR"}}}}}`).is(200)
	const three = `"areas":[{"area_id":"pit","quantity":3}],"channel_key":"open sesame"`
	h.post("/v1/quotes", `{"event_id":"`+testEventID+`",`+three+`}`).is(200).field("amount.amount", 7000)
	held := h.claim(testEventID, "ada", three).is(201).field("amount.amount", 7000)
	h.get(testEvent).fields(fields{"areas.0.free": 96, "areas.0.blocked": 1, "areas.0.held": 3})
	h.patch(held.location(), `{"areas":[{"area_id":"pit","quantity":4}],"channel_key":"extra extra"}`).fails(409, "not_changeable")

	booking := h.pay(held.str("hold_id")).is(201).field("amount.amount", 7000).location()
	h.get(testEvent + "/blocks").fields(fields{"items.0.channel": "fans", "items.0.areas.0.taken": 2})
	h.delete(booking).is(200)
	h.get(testEvent).fields(fields{"areas.0.free": 97, "areas.0.blocked": 3})

	h.post(testSeats, `{"action":"allot","seat_ids":["s0"],"channel":"fans"}`).is(200) // it keeps its key
	h.claim(testEventID, "ada", `"seat_ids":["s0"],"channel_key":"open sesame"`).is(201)
	h.post(testSeats, `{"action":"unblock","areas":[{"area_id":"pit","quantity":9}],"channel":"fans"}`, freshKey()).is(200).field("changed", 2)
}

func TestBlocksEndByThemselves(t *testing.T) {
	h := newServer(t, withClock, withAreas, func(s *setup) {
		s.seats = 4
		s.event.Timezone = "Asia/Tokyo"
	})
	end := h.clock.Now().Add(time.Hour).Truncate(time.Minute).In(must(time.LoadLocation("Asia/Tokyo")))
	until := `,"until":"` + end.Format("2006-01-02T15:04") + `"}`
	block := `{"action":"block","seat_ids":["s0","s1"],"areas":[{"area_id":"pit","quantity":100},{"area_id":"hill","quantity":20}]` + until
	h.post(testSeats, block, "Idempotency-Key: a").is(200)
	h.post(testSeats, `{"action":"allot","seat_ids":["s2","s3"],"channel":"fans","channel_key":"open sesame"`+until).is(200)
	h.post(testSeats, `{"action":"block","seat_ids":["s1"],"reason":"broken"}`).is(200)
	sold := h.pay(h.claim(testEventID, "fan", `"seat_ids":["s2"],"channel_key":"open sesame"`).is(201).str("hold_id")).is(201).location()
	party := h.post(testEvent+"/waitlist", `{"holder_id":"ada","quantity":5}`).is(201).location()
	h.get(testEvent + "/blocks").is(200).fields(fields{"items.0.until": end.Format(time.RFC3339), "items.1.until": nil})

	h.clock.Advance(end.Sub(h.clock.Now()) - time.Second)
	enginetest.Drain(t, h.engine)
	h.get(party).field("status", "waiting")
	h.clock.Advance(time.Second)
	enginetest.Drain(t, h.engine)
	h.get(party).field("status", "offered")
	h.get(testEvent).fields(fields{"seats.available": 2, "seats.blocked": 1, "seats.booked": 1, "areas.0.free": 95, "areas.1.free": 20})
	h.get(testEvent+"/blocks").count("items", 1).field("items.0.seat_ids", "[s1]")

	h.post(testSeats, block, "Idempotency-Key: a").is(200).field("changed", 122) // a late retry
	h.delete(sold).is(200)
	h.get(testEvent).field("seats.available", 3)
}
