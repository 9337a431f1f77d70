package transport

import "testing"

// newShow creates an event on the chart "hall". more has further fields, each after a comma.
func (h *testServer) newShow(venue, date, more string, headers ...string) reply {
	h.Helper()
	return h.post("/v1/events", `{"venue_id":"`+venue+`","chart_id":"hall","event_date":"`+date+`","show_time":"19:30"`+more+`}`, headers...)
}

func TestEventTakesTheZoneOfItsVenue(t *testing.T) {
	h := newServer(t)
	const inLA = `,"timezone":"America/Los_Angeles"`
	h.newShow("first", "2099-05-01", "").is(201).field("timezone", "UTC")
	h.newShow("bowl", "2099-05-01", inLA).is(201)
	h.post("/v1/events", `{"venue_id":"bowl","event_date":"2099-04-01","timezone":"UTC","waiting_room":{"standalone":true,"max_active":1,"new_per_minute":1}}`).is(201)

	const local = `,"onsale_at":"2099-01-10 10:00 PST","offsale_at":"2099-05-02 19:00"`
	want := fields{"timezone": "America/Los_Angeles", "starts_at": "2099-05-03T02:30:00Z", "onsale_at": "2099-01-10T18:00:00Z", "offsale_at": "2099-05-03T02:00:00Z"}
	h.newShow("bowl", "2099-05-02", local, "Idempotency-Key: second").is(201).fields(want)
	h.newShow("bowl", "2099-05-03", `,"onsale_at":"2099-03-08 02:30"`).invalid("onsale_at") // the clocks of Los Angeles skip it
	h.patch("/v1/events/bowl:2099-05-02:19:30", `{"timezone":null}`).invalid("timezone")

	// A copy from another venue takes the zone too, unless it names one.
	const copyFirst = "/v1/events/first:2099-05-01:19:30/copy"
	h.post(copyFirst, `{"venue_id":"bowl","event_date":"2099-05-04","onsale_at":"2099-01-10 10:00"}`).is(201).
		fields(fields{"timezone": "America/Los_Angeles", "onsale_at": "2099-01-10T18:00:00Z"})
	h.post(copyFirst, `{"venue_id":"bowl","event_date":"2099-05-05","timezone":"UTC"}`).is(201).field("timezone", "UTC")

	// The venue now has two zones, which only a retry need not choose between.
	h.newShow("bowl", "2099-05-06", "").invalid("timezone")
	h.post(copyFirst, `{"venue_id":"bowl","event_date":"2099-05-06"}`).invalid("timezone")
	h.newShow("bowl", "2099-05-02", local, "Idempotency-Key: second").is(201).fields(want)
	h.post("/v1/events/bowl:2099-05-05:19:30/cancel", `{"reason":"Wrong zone"}`).is(202)
	h.newShow("bowl", "2099-05-06", "").is(201).field("timezone", "America/Los_Angeles")
}

const (
	onTour   = `,"series":"tour"`
	tourRoom = `{"max_active":1,"new_per_minute":1,"per_holder":4}`
)

func TestNewNightJoinsTheRoomOfItsSeries(t *testing.T) {
	h := newServer(t)
	first := h.newShow("club", "2099-05-01", onTour+`,"waiting_room":`+tourRoom).is(201).str("event_id")
	later := h.newShow("club", "2099-05-02", onTour, "Idempotency-Key: later").is(201).field("waiting_room.scope", "series").str("event_id")
	h.claim(later, "ada", `"seat_ids":["s0"]`).fails(403, "admission_required")
	ticket := h.post("/v1/events/"+first+"/queue", `{"holder_id":"ada"}`).str("ticket")
	if again := h.post("/v1/events/"+later+"/queue", `{"holder_id":"ada"}`).str("ticket"); again != ticket || ticket == "" {
		t.Errorf("the nights give the queue tickets %q and %q", ticket, again)
	}
	h.patch("/v1/events/"+first, `{"waiting_room":{"session_seconds":300}}`).is(200)
	h.newShow("club", "2099-05-02", onTour, "Idempotency-Key: later").is(201)

	// Staying outside is explicit, and a copy does not inherit it.
	h.newShow("club", "2099-05-03", onTour+`,"limits":{"min_per_claim":5}`).invalid("without_waiting_room")
	h.newShow("club", "2099-05-03", onTour+`,"without_waiting_room":true,"waiting_room":`+tourRoom).invalid("without_waiting_room")
	outside := h.newShow("club", "2099-05-03", onTour+`,"without_waiting_room":true`).is(201).str("event_id")
	h.claim(outside, "ada", `"seat_ids":["s0"]`).is(201)
	h.post("/v1/events/"+outside+"/copy", `{"event_date":"2099-05-04"}`).is(201).field("waiting_room.session_seconds", 300)
	for source, body := range map[string]string{
		outside: `{"event_date":"2099-05-05","without_waiting_room":true}`,
		first:   `{"event_date":"2099-05-06","without_waiting_room":true}`,
		later:   `{"event_date":"2099-05-07","waiting_room":null}`,
	} {
		h.claim(h.post("/v1/events/"+source+"/copy", body).is(201).str("event_id"), "ada", `"seat_ids":["s0"]`).is(201)
	}
}

func TestRoomThatIsAddedLaterCoversEveryNight(t *testing.T) {
	h := newServer(t)
	h.newShow("club", "2020-05-01", onTour).is(201)
	first := h.newShow("club", "2099-05-01", onTour, "Idempotency-Key: first").is(201).str("event_id")
	h.newShow("club", "2099-05-02", onTour+`,"waiting_room":`+tourRoom).invalid("waiting_room.scope")
	h.patch("/v1/events/"+first, `{"waiting_room":`+tourRoom+`}`).is(200)
	h.claim(h.newShow("club", "2099-05-02", onTour).is(201).str("event_id"), "ada", `"seat_ids":["s0"]`).fails(403, "admission_required")
	h.newShow("club", "2099-05-01", onTour, "Idempotency-Key: first").is(201)

	// Neither a night that is over nor a room of one event concerns the next night.
	const onRun = `,"series":"run"`
	h.newShow("barn", "2020-05-01", onRun).is(201)
	h.newShow("barn", "2099-05-01", onRun+`,"waiting_room":{"max_active":1,"new_per_minute":1,"scope":"event"}`).is(201)
	h.newShow("barn", "2099-05-02", onRun+`,"waiting_room":`+tourRoom).is(201)
}
