package transport

import (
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
	want["s13"], want["s1"] = want["s3"], h.get(h.book("s1")).at("booking_id")
	want["s2"], want["s3"], want["s5"], want["s12"] = nil, nil, nil, nil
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
