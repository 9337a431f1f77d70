package transport

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

func TestReportOfAnEvent(t *testing.T) {
	h := newServer(t)
	h.get(testEvent+"/report").is(200).count("items", 0).has(`"paid":{"amount":0,"currency":"EUR"},"refunded":{"amount":0,"currency":"EUR"}`)
	_, tickets := h.tickets("ada", "s0", "s2")
	cancelled, _ := h.tickets("bob", "s4")
	h.delete(cancelled).is(200)
	h.post("/v1/checkins", fmt.Sprintf(`{"event_id":"`+testEventID+`","ticket":%q,"door":"=1+1"}`, tickets[0]["ticket"])).is(201)

	h.get(testEvent+"/report?by=category&consistency=linearizable").is(200).count("items", 2).
		has(`"items":[{"key":"gold","name":"gold","tickets":2,"checked_in":1,"capacity":10,"bookings":1,"paid":{"amount":15000,"currency":"EUR"},"refunded":{"amount":5000,`)
	h.get(testEvent+"/report?by=category&top=1").is(200).count("items", 1).field("items.0.key", "gold").
		has(`"omitted":1,"rest":{"tickets":0,"checked_in":0,"capacity":10,`)
	h.get(testEvent+"/report?top=1&format=csv").fails(400, "bad_request")
	h.get(testEvent+"/report?by=payment_method&format=csv").is(200).
		hasHeader("Content-Disposition", `attachment; filename="report-hall-2030-05-01-20-00-payment_method.csv"`).
		equals("key,name,tickets,checked_in,capacity,bookings,currency,paid,refunded,charged_back,net,owed,kept,fees,discounts,tax,without_tax,tax_rates,transferred\n" +
			"sandbox,sandbox,2,1,,1,EUR,15000,5000,0,10000,0,0,0,0,,,,0\n")
	h.get(testEvent+"/report?bom=true", "Accept: text/csv").is(200).has("\ufeffkey,").has("\n,,2,1,20,1,EUR,15000,")

	h.get(testEvent + "/attendance?by=category&consistency=leader").is(200).
		equals(`{"by":"category","total":{"tickets":2,"checked_in":1,"capacity":20},"items":[{"key":"gold","name":"gold","tickets":2,"checked_in":1,"capacity":10},{"key":"grey","name":"grey","tickets":0,"checked_in":0,"capacity":10}]}` + "\n")
	h.get(testEvent + "/attendance?by=door&format=csv&bom=true").is(200).has("\n'=1+1,'=1+1,1,1,\n")

	for _, path := range []string{"/report", "/attendance"} {
		h.get(testEvent + path + "?format=xlsx").is(200).has("PK")
		h.get(testEvent+path+"?by=event").fails(400, "bad_request")
		h.get("/v1/events/hall:2031-01-01"+path).fails(404, "unknown_event")
	}
}

func TestReportOfAVenue(t *testing.T) {
	h := newServer(t)
	h.tickets("ada", "s0", "s2")
	for _, spec := range []engine.EventSpec{
		{VenueID: "hall", EventDate: "2030-06-01", Name: "Tour", Unpublished: true, Prices: map[string]engine.Money{"gold": {Amount: 700, Currency: "USD"}, "grey": {Currency: "USD"}}},
		{VenueID: "club", EventDate: "2030-06-01"},
	} {
		spec.ChartID = "hall"
		event := must(h.engine.CreateEvent(t.Context(), spec))
		h.pay(h.claim(event.EventID, "bob", `"seat_ids":["s0"]`).is(201).str("hold_id")).is(201)
	}
	h.get("/v1/venues/hall/report?by=event&consistency=leader").is(200).has(`"events":2`).count("items", 1).field("items.0.key", testEventID).
		field("total.paid.currency", "EUR").field("other_currencies.0.items.0.name", "Tour, 2030-06-01").has(`"paid":{"amount":700,"currency":"USD"}`)
	h.get("/v1/venues/hall/report?format=csv&bom=true").is(200).has(",EUR,10000,").has(",USD,700,")
	h.get("/v1/venues/hall/report?by=category&top=1").is(200).count("other_currencies.0.items", 1).occurs(`"omitted":1,"rest":{`, 2)
	h.get("/v1/venues/hall/report?format=xlsx").is(200).has("PK")
	h.get("/v1/venues/hall/report?from=2030-05-02&to=2030-06-01").is(200).has(`"events":1`).field("total.paid.currency", "USD")
	h.get("/v1/venues/club/report").is(200).has(`"tickets":1,`).field("total.paid.currency", "XXX")
	h.get("/v1/venues/nowhere/report?by=day").is(200).has(`"events":0`).count("items", 0)
	for _, query := range []string{"from=May", "from=2030-05-02&to=2030-05-01", "by=door"} {
		h.get("/v1/venues/hall/report?"+query).fails(400, "bad_request")
	}
	viewer := h.keyOf(access.Viewer, "club")
	h.get("/v1/venues/club/report", viewer).is(200).has(`"events":1`)
	h.get("/v1/venues/hall/report", viewer).fails(403, "forbidden")
}

func TestCancelledNightsHaveNoPlaces(t *testing.T) {
	h := newServer(t)
	other := h.event("2030-06-01", "")
	h.get("/v1/venues/hall/report").field("total.capacity", 40)
	h.post("/v1/events/"+other+"/cancel", `{"reason":"flood"}`).is(202)
	h.get("/v1/venues/hall/report?by=event").count("items", 2).fields(fields{"total.capacity": 20, "items.0.capacity": 20, "items.1.capacity": nil})
	h.get("/v1/venues/hall/report?by=category").field("items.0.capacity", 10)
}

func TestReportNamesHouseSeats(t *testing.T) {
	h := newServer(t)
	h.post(testEvent+"/seats", `{"action":"allot","seat_ids":["s0"],"channel":"counter.house-seats","channel_key":"nobody knows"}`).is(200)
	h.pay(h.post("/v1/counter/reservations?channel=counter.house-seats", wants(`"seat_ids":["s0"]`)).is(201).str("hold_id")).is(201)
	h.get(testEvent + "/report?by=channel").fields(fields{"items.0.key": "counter.house-seats", "items.0.name": "House seats"})
}
