package transport

import (
	"testing"

	"github.com/usherhq/usher/engine/access"
)

func TestDryRunsChangeNothing(t *testing.T) {
	h := newServer(t)
	booking, _ := h.tickets("ada", "s0", "s18")
	h.post(testEvent+"/cancel", `{"reason":"storm","dry_run":true}`).is(200).field("status", "open").field("dry_run", true).
		has(`"cancellation":{"bookings":1,"tickets":2,"multi_event_bookings":0,"refunds":[{"currency":"EUR","bookings":1,"amount":10000,"by_provider":10000,"by_staff":0}]}`)
	h.post(testEvent+"/cancel", `{"reason":"storm","dry_run":true,"refund":false}`).is(200).has(`"bookings":0,`).has(`"refunds":[]`)

	h.putChart("smaller", hallChart(10))
	h.putChart("larger", hallChart(25))
	h.post(testEvent+"/chart", `{"chart_id":"smaller","dry_run":true}`).fails(409, "seats_unavailable").field("conflicts.0.seat_id", "s18")
	h.post(testEvent+"/chart", `{"chart_id":"none","dry_run":true}`).fails(404, "unknown_chart")
	h.post(testEvent+"/chart", `{"chart_id":"larger","dry_run":true}`).is(200).has(`"chart_move":{"seats":25,"standing":0,"added_seats":5,"removed_seats":0}`)

	h.settled(booking).field("status", "booked")
	h.get(testEvent).is(200).field("status", "open").field("chart_id", "hall")
}

func TestListsOfAnOrganizer(t *testing.T) {
	h := newServer(t)
	named := hallChart(5)
	named.Name = "The Club"
	h.putChart("club", named)
	h.post("/v1/events", `{"venue_id":"club","event_date":"2030-06-01","chart_id":"club"}`).is(201)
	admin := h.keyOf(access.Admin)
	club := h.keyOf(access.Viewer, "club")
	hall := h.keyOf(access.Viewer, "hall")

	next := h.get("/v1/charts?limit=1", admin).is(200).field("items.0.name", "The Club").str("next")
	h.get("/v1/charts?after="+next, admin).is(200).count("items", 1).field("items.0.chart_id", "hall")
	h.get("/v1/charts?q=nowhere", admin).is(200).equals(`{"items":[]}` + "\n")
	h.get("/v1/charts?after=%20", admin).fails(400, "bad_request")
	next = h.get("/v1/venues?limit=1", admin).is(200).field("items.0.venue_id", "club").str("next")
	h.get("/v1/venues?after="+next, admin).is(200).equals(`{"items":[{"venue_id":"hall","events":1}]}` + "\n")

	h.get("/v1/events?descending=true", club).is(200).count("items", 2).field("items.0.venue_id", "club")
	h.get("/v1/events?unpublished=true", club).is(200).count("items", 0)
	for range 2 { // the second time from the cache, which all callers share
		h.get("/v1/events?own=true", club).is(200).count("items", 1).field("items.0.venue_id", "club").hasHeader("Cache-Control", neverStored)
		h.get("/v1/events?own=true", hall).is(200).count("items", 1).field("items.0.venue_id", "hall")
		h.get("/v1/events?own=true", noKey).is(200).count("items", 0)
	}
}

func TestDryRunOfAChartCanBeDrawn(t *testing.T) {
	h := newServer(t)
	const file = "section,row,seat,category\nStalls,A,1-3,Front\n"
	h.put("/v1/charts/trial?dry_run=true&with_chart=true", file, "Content-Type: text/csv").is(200).count("chart.sections.0.rows.0.seats", 3).present("chart.sections.0.rows.0.seats.2.x")
	h.get("/v1/charts/trial").fails(404, "unknown_chart")
}
