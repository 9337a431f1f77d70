package transport

import (
	"testing"
	"time"

	"github.com/usherhq/usher/engine/access"
)

func TestBallotLinkBringsAGuestBack(t *testing.T) {
	h := newGuestServer(t)
	const ballot = withGuests + `,"series":"tour","waiting_room":{"max_active":10,"new_per_minute":6000,"first_use_seconds":604800},
		"prices":{"gold":{"amount":5000,"currency":"EUR"},"grey":{"amount":2000,"currency":"EUR"}},
		"ticket_types":{"child":{"gold":{"amount":1000,"currency":"EUR"}}},"ticket_type_info":{"child":{"tickets":1}},
		"onsale_at":"2030-05-30T00:00:00Z","channels":{"fans":{"key":"fans-only","presale":{"from":"2020-01-01T00:00:00Z","all_seats":true}}}`
	event, second := h.night("hall", 1, ballot), h.night("hall", 2, ballot)
	enter := func(request string) (ticket, link string) {
		body := `{"email":"ann@example.org","language":"de","channel_key":"fans-only","request":` + request + `}`
		ticket = h.post("/v1/events/"+event+"/queue", body, h.guest(event, "").auth()).is(201).str("ticket")
		h.clock.Advance(time.Second)
		return ticket, h.mailed().Link
	}
	viewer := h.keyOf(access.Viewer, "hall")
	feed := "/v1/feed?news=true&after=" + h.get("/v1/feed", viewer).str("next")
	ticket, link := enter(`{"quantity":2,"apart":true,"categories":["gold"],"ticket_types":{"child":2}}`)
	_, unlucky := enter(`{"quantity":1,"max_price":{"amount":1,"currency":"EUR"}}`)
	held := h.get(feed, viewer).count("items", 2).lacks(ticket).lacks("admission_token").fields(fields{
		"items.0.type": "queue.admitted", "items.0.data.channel": "fans", "items.0.data.language": "de", "items.0.data.types_dropped": true,
		"items.1.data.no_hold_reason": "too_expensive",
	}).str("items.0.data.hold_id")
	h.get("/v1/feed?news=true", h.keyOf(access.Viewer, "arena")).count("items", 0)
	h.get("/v1/reservations/"+held, viewer).is(200)

	h.clock.Advance(6 * 24 * time.Hour)
	ann := h.openLink(link).field("ticket", ticket).auth()
	h.get("/v1/queue/"+ticket, ann).fields(fields{"hold_id": held, "session_started": nil})
	h.post("/v1/bookings", annPays(held), ann).is(201)
	h.get(feed, viewer).lacks("types_dropped")

	// The other device has no channel key, and the guest prefers the other night.
	back := h.openLink(unlucky)
	admission := h.get("/v1/queue/"+back.str("ticket"), back.auth()).str("admission_token")
	h.post("/v1/reservations", seatAt(second, "s0"), back.auth(), "Admission-Token: "+admission).is(201)
	h.post("/v1/reservations", seatClaim("s0"), back.auth()).fails(404, "unknown_event")
}
