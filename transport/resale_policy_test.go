package transport

import (
	"testing"

	"github.com/usherhq/usher/engine/enginetest"
)

func TestResaleIsASetting(t *testing.T) {
	t.Parallel()
	h := newServer(t, noEvent)
	event := enginetest.Hall(t, h.engine)
	path := "/v1/events/" + event
	resale := "/v1/bookings/" + h.pay(h.claim(event, "sue", `"best":{"quantity":2}`).is(201).str("hold_id")).is(201).str("booking_id") + "/resale"
	h.get(path).lacks("resale")

	h.patch(path, `{"resale":"never"}`).invalid("resale")
	h.patch(path, `{"resale":"when_sold_out"}`).is(200).fields(fields{"resale": "when_sold_out", "resale_closed": true})
	h.patch(path, `{"name":"Gala"}`).is(200).field("resale", "when_sold_out")
	h.post(resale, `{}`).fails(409, "resale_closed")
	h.post(path+"/copy", `{"event_date":"2099-12-30"}`).is(201).field("resale", "when_sold_out")
	h.post("/v1/events", `{"venue_id":"hall","chart_id":"hall","event_date":"2099-12-29","resale":"off"}`).is(201).fields(fields{"resale": "off", "resale_closed": true})

	h.patch(path, `{"resale":null}`).is(200).lacks("resale")
	h.post(resale, `{}`).is(200).count("items", 2)
}

func TestCalendarSaysWhereResaleIsClosed(t *testing.T) {
	h := newRun(t)
	h.patch(runNightPath(29), `{"resale":"off"}`).is(200)
	h.get(runPath).is(200).fields(fields{"items.0.resale_closed": true, "items.1.resale_closed": nil})
}
