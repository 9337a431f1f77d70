package transport

import "testing"

func TestOmittedTicketTypesStayAndEmptyOnesGo(t *testing.T) {
	t.Parallel()
	h := newServer(t, withAreas)
	event := h.event("2040-06-02", `,"prices":{"gold":{"amount":5000,"currency":"EUR"},"grey":{"amount":0,"currency":"EUR"}},"ticket_types":{"child":{}}`)
	held := h.claim(event, "ann", `"areas":[{"area_id":"pit","quantity":1,"ticket_types":{"child":1}}]`).is(201)
	change := func(body string) reply { return h.patch("/v1/reservations/"+held.str("hold_id"), body) }

	held = change(`{"areas":[{"area_id":"pit","quantity":2}]}`).is(200)
	change(`{"areas":[{"area_id":"pit","quantity":1}]}`).invalid("areas[0].ticket_types")
	held = change(`{"areas":[{"area_id":"pit","quantity":2,"ticket_types":{}}]}`).is(200)
	change(`{"areas":[{"area_id":"pit","quantity":1}]}`).is(200) // all are alike now
}
