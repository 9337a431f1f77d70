package transport

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/enginetest"
)

const testSummary = testOnSale + "/summary"

func TestSummaryHasTheSaleFromItsStart(t *testing.T) {
	h := newServer(t, inTokyo)
	h.post("/v1/bookings/import", fmt.Sprintf(`{"items":[{"event_id":%q,"seat_ids":["s8"],"order_reference":"old","booked_at":"2020-01-01T00:00:00Z","amount":{"amount":100,"currency":"EUR"}}]}`, testEventID)).is(200)
	h.get(testSummary).is(200).count("history", 0).fields(fields{"tickets": 0, "revenue.0.amount": 100, "demand": nil})
	first, _ := h.tickets("ada", "s0", "s2")
	enginetest.Drain(t, h.engine)
	h.clock.Advance(100 * time.Minute)
	h.delete(first).is(200)
	h.book("s4")
	sale := h.settled(testSummary+"?consistency=leader").count("history", 102).
		fields(fields{"revenue.0.amount": 5100, "tickets": 3, "bookings": 2, "tickets_last_minute": 1, "bookings_last_minute": 1, "step_seconds": 60, "sell_out_seconds": nil})
	sale.part("history.0").fields(fields{"at": "2030-03-31T16:30:00Z", "tickets": 0, "revenue": 100})
	sale.part("history.1").fields(fields{"at": "2030-03-31T16:31:00Z", "tickets": 2, "bookings": 1, "revenue": 10100, "line": nil})
	sale.part("history.101").fields(fields{"tickets": 3, "revenue": 5100})
	h.get(testSummary + "?minutes=10").fields(fields{"step_seconds": 5, "history.0.tickets": 2})
	h.clock.Advance(20 * 24 * time.Hour)
	h.get(testSummary).count("history", 102)
	h.get(testSummary + "?minutes=0").invalid("minutes")
	h.get("/v1/events/nowhere:2030-01-01/onsale/summary").fails(404, "unknown_event")
}

func TestSellOutIsExpectedOnlyIfTheLineWantsWhatIsLeft(t *testing.T) {
	h := newServer(t, withRoom, inTokyo)
	h.queueUp(2)
	for range 5 {
		h.pay(h.post("/v1/counter/reservations", wants(`"best":{"quantity":2}`)).is(201).str("hold_id")).is(201)
	}
	h.settled(testSummary).present("demand.wait_seconds.low").fields(fields{"demand.people": 3, "demand.tickets": 6, "demand.places_left": 10, "sell_out_seconds": nil})
	for range 2 {
		h.clock.Advance(6 * time.Second)
		enginetest.Drain(t, h.engine)
	}
	h.queueUp(4)
	sale := h.get(testSummary).fields(fields{"demand.tickets": 10, "sell_out_seconds": 60})
	points := sale.at("history").([]any)
	sale.part(fmt.Sprint("history.", len(points)-2, ".line")).fields(fields{"waiting": 2, "inside": 1, "admitted_last_minute": 1})
	sale.field(fmt.Sprint("history.", len(points)-1, ".line.waiting"), 4)
	h.patch(testRoom, `{"state":"paused"}`).is(200)
	h.get(testSummary).fields(fields{"demand.wait_seconds": nil, "sell_out_seconds": nil})
}

func TestDemandOfASharedRoomIsForAllItsNights(t *testing.T) {
	h := newServer(t, withClock)
	settings := fmt.Sprintf(`,"series":"run","onsale_at":%q,"waiting_room":{"max_active":100,"new_per_minute":1,"scope":"series"}`, time.Now().Add(time.Hour).Format(time.RFC3339))
	first := "/v1/events/" + h.event("2030-06-01", settings)
	second := "/v1/events/" + h.event("2030-06-02", settings)
	h.post(first+"/queue", `{"holder_id":"ada"}`).is(201)
	h.post(second+"/queue", `{"holder_id":"bob"}`).is(201)
	// Two admissions take two minutes, with the margins of a pace that is not measured yet.
	h.get(first + "/onsale/summary").part("demand").fields(fields{"people": 2, "tickets": 2, "places_left": 40, "wait_seconds.low": 90, "wait_seconds.high": 195})
	h.post(second+"/cancel", `{"reason":"flood"}`).is(202)
	h.get(first+"/onsale/summary").field("demand.places_left", 20)
}
