package transport

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
)

func (a reply) isHeldLimit(limit, has int) {
	a.t.Helper()
	a.fails(409, "limit_exceeded").fields(fields{"at_a_time": true, "limit": limit, "has": has}).has("limits.per_holder")
}

func TestOneGuestHoldsAPartOfTheHouse(t *testing.T) {
	for house, limit := range map[int]int{100: 20, 450: 45, 3000: 100} {
		t.Run(fmt.Sprint(house), func(t *testing.T) {
			h := newGuestServer(t, seats(house))
			first, eve := h.byNewGuest("/v1/reservations", bestAt(testEventID, limit-1), atHome)
			h.post("/v1/reservations", bestAt(testEventID, 2), eve, atHome).isHeldLimit(limit, limit-1)
			last := fmt.Sprint("s", house-1)
			h.post("/v1/reservations", seatClaim(last), eve, atHome).is(201)
			h.inBatch("POST", "/v1/reservations", seatClaim(fmt.Sprint("s", house-2)), eve, atCampus).isHeldLimit(limit, limit)

			h.post("/v1/bookings", annPays(first.str("hold_id")), eve, atHome).is(201)
			h.post("/v1/reservations", bestAt(testEventID, limit-1), eve, atHome).is(201)
		})
	}
}

func TestGuestsLimitCoversPlacesAndChanges(t *testing.T) {
	h := newGuestServer(t, func(s *setup) { s.areas = []chart.Area{{AreaID: "pit", Name: "Pit", Capacity: 280, Category: "gold"}} })
	places := func(n int) string { return fmt.Sprintf(`"areas":[{"area_id":"pit","quantity":%d}]`, n) }
	claim := func(n int) string { return fmt.Sprintf(`{"event_id":%q,%s}`, testEventID, places(n)) }
	h.guestClaims(claim(31), atHome).isHeldLimit(30, 0)
	held, eve := h.byNewGuest("/v1/reservations", claim(10), atHome)
	h.patch(held.location(), "{"+places(31)+"}", eve, atHome).isHeldLimit(30, 10)
	h.patch(held.location(), "{"+places(30)+"}", eve, atHome).is(200)

	shop := h.keyFor(access.Shop)
	h.post("/v1/reservations", claim(100), bearer(shop.KeyID, shop.SigningKey, "sue", forTestEvent)).is(201)
}

func TestEventLetsGuestsHoldMore(t *testing.T) {
	for _, field := range []string{"per_holder", "max_per_claim"} {
		t.Run(field, func(t *testing.T) {
			h := newGuestServer(t, seats(100))
			h.patch(testEvent, fmt.Sprintf(`{"limits":{%q:60}}`, field), h.admin).is(200)
			held, eve := h.byNewGuest("/v1/reservations", bestAt(testEventID, 60), atHome)
			held.is(201)
			h.post("/v1/reservations", bestAt(testEventID, 1), eve, atHome).fails(409, "limit_exceeded").field("limit", 60)
		})
	}
}

func TestGuestBuysAWholeTable(t *testing.T) {
	h := newGuestServer(t)
	hall := enginetest.Chart(enginetest.Layout{Seats: 48, PerRow: 24, Seat: func(_ int, s *chart.Seat) { s.Category = "gold" }})
	table := &hall.Sections[0].Rows[0]
	table.Kind = chart.RowTable
	table.Whole = true
	h.putChart("tables", hall)
	event := h.post("/v1/events", `{"venue_id":"hall","event_date":"2030-06-01","chart_id":"tables","prices":{"gold":{"amount":0,"currency":"EUR"}}`+withGuests+`}`, h.admin).is(201).str("event_id")
	var ids []string
	for _, seat := range table.Seats {
		ids = append(ids, seat.SeatID)
	}
	held, eve := h.byNewGuest("/v1/reservations", fmt.Sprintf(`{"event_id":%q,"seat_ids":%s}`, event, must(json.Marshal(ids))), atHome)
	held.is(201)
	h.post("/v1/reservations", bestAt(event, 1), eve, atHome).isHeldLimit(24, 24)
}

func TestGuestsLimitCoversTheWaitingList(t *testing.T) {
	h := newGuestServer(t, seats(100))
	most := h.claim(testEventID, "sue", `"best":{"quantity":90,"adjacent":false}`, h.admin).is(201)
	tooLarge, eve := h.byNewGuest(testEvent+"/waitlist", `{"quantity":21,"adjacent":false}`, atHome)
	tooLarge.isHeldLimit(20, 0)
	entry := h.post(testEvent+"/waitlist", `{"quantity":15,"adjacent":false}`, eve, atHome).is(201)
	held := h.post("/v1/reservations", bestAt(testEventID, 10), eve, atHome).is(201)

	h.delete(most.location(), h.admin).is(204)
	enginetest.Drain(t, h.engine)
	h.get(entry.location(), eve).field("status", "waiting")
	h.delete(held.location(), eve).is(204)
	enginetest.Drain(t, h.engine)
	h.get(entry.location(), eve).field("status", "offered")
}

func TestGuestsLimitCoversAWaitingRoomsOffer(t *testing.T) {
	h := newGuestServer(t, seats(100))
	event := h.night("hall", 1, withGuests+greedyPrices+withIdleRoom)
	ticket, eve := h.byNewGuest("/v1/events/"+event+"/queue", `{"request":{"quantity":10}}`, atHome)
	h.clock.Advance(time.Second)
	enginetest.Drain(t, h.engine)
	admission := "Admission-Token: " + h.get(ticket.location(), eve).present("hold_id").str("admission_token")
	h.post("/v1/reservations", bestAt(event, 11), eve, atHome, admission).isHeldLimit(20, 10)
}
