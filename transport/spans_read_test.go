package transport

import (
	"testing"
)

// availability asks about the nights of the season.
func (w *rightsWorld) availability() asked {
	return asked{path: "/v1/events/" + w.season[0] + "/series/availability?through=" + w.season[1]}
}

// spanPaths returns the paths of a span's map and of its availability, to which further parameters can be added.
func spanPaths(first, last string) (seats, availability string) {
	return "/v1/events/" + first + "/seats?through=" + last, "/v1/events/" + first + "/series/availability?through=" + last
}

// onNodeAndGateway runs a test with a server that is a node, and with one that is a gateway.
func onNodeAndGateway(t *testing.T, test func(t *testing.T, h *testServer), options ...option) {
	t.Parallel()
	for _, name := range []string{"node", "gateway"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, newServer(t, append(options[:len(options):len(options)], func(s *setup) { s.gateway = name == "gateway" })...))
		})
	}
}

func TestSpanIsRead(t *testing.T) {
	onNodeAndGateway(t, func(t *testing.T, h *testServer) {
		nights, _ := h.season(2040, "hall", "hall", "hall")
		seats, availability := spanPaths(nights[0], nights[2])
		packed := seats + "&format=packed"
		empty := "If-None-Match: " + h.get(packed).is(200).hasHeader("Cache-Control", "public, max-age=1, stale-while-revalidate=5").header.Get("ETag")
		h.get(packed, empty).is(304)
		h.claim(nights[1], "bob", `"seat_ids":["s2"],"areas":[{"area_id":"pit","quantity":3}]`).is(201)
		h.get(packed, empty).is(200).hasHeader("Usher-Areas", "97,20")
		h.get(seats).is(200).fields(fields{"seats.0.status": "available", "seats.2.status": "booked", "areas.0.free": 97})
		h.get("/v1/events/"+nights[0]+"/seats?%74hrough="+nights[1]).is(200).field("seats.2.status", "booked")
		h.get("/v1/events/"+nights[0]+"/seats").is(200).field("seats.2.status", "available")
		h.get(seats+"&section=nowhere").fails(404, "unknown_section")
		h.get(seats + "&versions=1").invalid("versions")
		h.get(seats + "&min_version=1").invalid("min_version")
		h.get("/v1/events/" + nights[1] + "/seats?through=" + nights[0]).invalid("through")
		h.get("/v1/events/" + nights[0] + "/series/availability").invalid("through")

		h.patch("/v1/events/"+nights[1], `{"seat_prices":{"s0":{"amount":6000,"currency":"EUR"}}}`).is(200)
		h.get(availability + "&consistency=leader").is(200).fields(fields{
			"status": "on_sale", "events": 3, "areas.pit.left": 97, "categories.gold.amount.amount": 152_00, "categories.gold.max_amount.amount": 162_00,
		})
		h.get("/v1/events/" + nights[0] + "/series").is(200).present("items.0.categories.0.name")
		h.patch("/v1/events/"+nights[2], `{"onsale_at":"2039-01-01T00:00:00Z"}`).is(200)
		h.get(availability).fields(fields{"status": "upcoming", "onsale_at": "2039-01-01T00:00:00Z", "categories.gold.left": 0})
		h.post("/v1/events/"+nights[1]+"/cancel", `{"reason":"flood"}`).is(202)
		h.get(availability).fails(409, "event_cancelled")
		h.get(packed).fails(409, "event_cancelled")
	}, withAreas)
}

func TestUnpublishedNightKeepsItsSpanPrivate(t *testing.T) {
	onNodeAndGateway(t, func(t *testing.T, h *testServer) {
		nights, _ := h.season(2040, "hall", "hall", "hall")
		h.patch("/v1/events/"+nights[1], `{"unpublished":true}`).is(200)
		_, admin, _ := h.key(`{"name":"boss","role":"admin"}`)
		seats, availability := spanPaths(nights[0], nights[2])
		for _, path := range []string{seats + "&format=packed", seats + "&format=json", availability} {
			h.get(path, admin).is(200).hasHeader("Cache-Control", neverStored)
			h.get(path).fails(409, "not_on_sale")
		}
	})
}

func TestReservedTypeOfALaterNightIsAudited(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	nights, _ := h.season(2040, "hall", "hall")
	h.patch("/v1/events/"+nights[1], `{"reserved_types":{"child":{}}}`).is(200)
	_, admin, _ := h.key(`{"name":"boss","role":"admin"}`)
	h.claim(nights[0], "ann", `"through":"`+nights[1]+`","seats":[{"seat_id":"s0","ticket_type":"child"}]`, admin).is(201)
	h.get("/v1/audit", admin).field("items.0.privilege", "staff_ticket")
}
