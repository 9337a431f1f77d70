package transport

import (
	"testing"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/transport/internal/live"
)

func TestRenewalsAndTheirLinks(t *testing.T) {
	t.Parallel()
	h := newServer(t, withAreas, withCounter)
	old, _ := h.season(2040, "hall", "hall")
	nights, season := h.season(2041, "hall", "hall")
	var lastYear string
	for _, places := range []string{ // sales at the counter may share a holder
		`"seats":[{"seat_id":"s0","ticket_type":"child"},{"seat_id":"s2"}],"areas":[{"area_id":"pit","quantity":1}]`, `"seat_ids":["s4"],"areas":[{"area_id":"pit","quantity":1}]`,
	} {
		held := h.claim(old[0], "till", `"package":"season",`+places).is(201).str("hold_id")
		lastYear = h.post("/v1/bookings", `{"buyer_name":"=Ann",`+annPays(held)[1:]).is(201).location()
	}
	h.patch("/v1/events/"+nights[0]+"/series", `{"ticket_types":null,"channels":{"club":{"key":"club-key","seat_ids":["s0","s6"]}}}`).is(200)
	h.claim(nights[1], "bob", `"seat_ids":["s2"],"areas":[{"area_id":"pit","quantity":99}]`).is(201)
	admin := h.keyOf(access.Admin)
	renewals := season + "/renewals"
	deadline := time.Now().Add(72 * time.Hour)

	h.post(renewals, renewalBody(old[1], deadline, `,"dry_run":true`), admin).is(200).fields(fields{"status": "none", "counts.total": 2})
	h.post(renewals, renewalBody(old[1], deadline, `,"from_package":"season","channel":"club"`), admin, "Idempotency-Key: k").is(202)
	h.post(renewals, renewalBody(old[1], deadline, ""), admin, "Idempotency-Key: k").fails(422, "idempotency_mismatch")
	enginetest.Drain(t, h.engine)
	first := h.get(renewals+"?status=incomplete&limit=1", admin).is(200).fields(fields{"status": "done", "counts.held": 2})
	second := h.get(renewals+"?status=incomplete&after="+first.str("next"), admin).is(200).count("items", 1)
	h.get(renewals+"?format=csv&bom=true", admin).hasColumns("buyer_name,seat_ids,areas,missed,types_dropped,amount",
		"'=Ann,s0,pit: 1,s2: taken,true,20200", "'=Ann,s4,,pit: taken,,10200")
	h.get(renewals+"?format=xlsx", admin).is(200)
	h.get(renewals+"?format=csv", h.keyOf(access.Viewer)).hasColumns("status,link", "held,", "held,")

	own := first.str("items.0.hold_id")
	other := second.str("items.0.hold_id")
	link := first.str("items.0.link")
	token := h.openLink(link).field("renewal.hold_id", own).auth()
	h.get("/v1/caller", token).is(200).field("booking_id", nil)
	h.get("/v1/reservations", token).count("items", 1).field("items.0.renewal", true)
	h.get("/v1/bookings", token).count("items", 0)
	h.get(lastYear+"/tickets", token).fails(404, "unknown_booking")
	h.post(lastYear+"/resale", `{}`, token).fails(404, "unknown_booking")
	h.delete("/v1/reservations/"+other, token).fails(404, "unknown_hold")
	h.post("/v1/bookings", annPays(other), token).fails(404, "unknown_hold")
	h.inBatch("POST", "/v1/reservations", seatAt(nights[0], "s8"), token).fails(403, "forbidden")
	h.post("/v1/reservations/"+own+"/extend", `{}`, token).fails(403, "forbidden")
	h.payWith(own, `{"method":"cash"}`, token).fails(403, "forbidden")
	c := h.dial(live.ProtocolJSON, token)
	c.send(`{"id":1,"subscribe":{"hold_id":%q}}`, other)
	c.rejected(1, "unknown_hold")
	c.send(`{"id":2,"subscribe":{"event_id":%q,"topic":"holder"}}`, nights[0])
	c.rejected(2, "bad_request")
	c.follow(3, "hold_id", own)

	h.post(season+"/seats", `{}`, token).is(200)
	own = h.patch("/v1/reservations/"+own, `{"seat_ids":["s6"]}`, token).is(200).str("hold_id")
	sold := h.post("/v1/bookings", annPays(own), token).is(201)
	h.get(sold.location()+"/tickets", token).is(200).count("items", 4)
	h.openLink(link).field("renewal.booking_id", sold.str("booking_id"))
	h.delete("/v1/reservations/"+other, h.openLink(second.str("items.0.link")).auth()).is(204)
	h.get(renewals, admin).fields(fields{"items.0.booking_id": sold.str("booking_id"), "items.1.status": "declined"})
}
