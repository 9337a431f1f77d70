package transport

import "testing"

func TestNewStartNamesTheEndsThatStay(t *testing.T) {
	for _, c := range []struct{ patch, distance, suggested string }{
		{`{"event_date":"2099-05-03"}`, "7 days after", "2099-05-03 17:30 CEST"},
		{`{"event_date":"2099-12-10","override":true}`, "214 days before", "2099-12-10 17:30 CET"},
		{`{"show_time":"15:00"}`, "3 hours after", "2099-05-10 13:00 CEST"},
		{`{"timezone":"America/New_York"}`, "8 hours before", "2099-05-10 17:30 EDT"},
	} {
		t.Run(c.distance, func(t *testing.T) {
			h := openStudio(t, `,"onsale_at":"2099-01-01 10:00","vouchers":{"LASTMINUTE":{"percent":10,"valid_until":"2099-05-10"},"ALWAYS":{"percent":5}}`)
			const until = `,"until":"2099-05-10 17:30"}`
			h.post(studioEvent+"/vouchers", `{"items":[{"code":"LISTED","percent":10,"valid_until":"2099-05-10 17:30"}]}`).is(200)
			h.post(studioEvent+"/seats", `{"action":"block","seat_ids":["old-1","old-2"],"reason":"House"`+until).is(200)
			h.post(studioEvent+"/seats", `{"action":"block","seat_ids":["old-3"]}`).is(200)
			h.post(studioEvent+"/seats", `{"action":"allot","areas":[{"area_id":"pit","quantity":4}],"channel":"press","channel_key":"press passes"`+until, freshKey()).is(200)
			h.patch(studioEvent, `{"name":"Hamlet","timezone":"Europe/Paris"}`).is(200).warns("warnings")
			when := "|" + c.distance + "|" + c.suggested
			h.patch(studioEvent, c.patch).is(200).
				warns("warnings", "onsale_at|2099-01-01", "blocks|House|2 seats"+when, "channels.press|4 standing places"+when, "vouchers|2 vouchers|"+c.distance)
		})
	}
}

func TestNewDateAdmitsUsedTicketsAgain(t *testing.T) {
	h := newServer(t)
	_, signed := h.tickets("ada", "s0", "s1")
	scan := `{"event_id":"` + testEventID + `","ticket":"` + signed[0]["ticket_id"].(string) + `"}`
	h.post("/v1/checkins", scan).is(201)
	h.patch(testEvent, `{"show_time":"20:30"}`).is(200).warns("warnings")
	h.post("/v1/checkins", scan).fails(409, "already_checked_in")
	h.patch(testEvent, `{"event_date":"2030-06-01"}`).is(200).warns("warnings")
	h.post("/v1/checkins", scan).is(201)
}

func TestTimeZoneIsCorrected(t *testing.T) {
	h := openStudio(t, `,"series":"run","vouchers":{"EARLY":{"percent":10,"valid_until":"2099-05-01 12:00"}}`)
	booking := h.pay(h.claim("studio:2099-05-10:19:30", "ada", `"seat_ids":["old-1"]`).is(201).str("hold_id")).is(201)
	h.get(studioEvent).field("starts_at", "2099-05-10T17:30:00Z")
	h.patch(studioEvent, `{"timezone":"Mars/Olympus"}`).invalid("timezone")
	h.patch(studioEvent, `{"timezone":"Asia/Tokyo"}`).is(200).warns("warnings", "vouchers|19:00 JST")
	h.get(studioEvent).fields(fields{"timezone": "Asia/Tokyo", "show_time": "19:30", "starts_at": "2099-05-10T10:30:00Z", "offsale_at": "2099-05-10T15:00:00Z"})
	h.get("/v1/events?series=run").field("items.0.starts_at", "2099-05-10T10:30:00Z")
	h.get(studioEvent + "/vouchers").has("2099-05-01T19:00:00+09:00")
	h.post("/v1/checkins", `{"event_id":"`+booking.str("event_id")+`","ticket":"`+booking.str("tickets.0.ticket_id")+`"}`).is(201)

	h.patch(studioEvent, `{"timezone":"Europe/London","offsale_at":"2099-05-10 19:00","vouchers":{"EARLY":{"valid_until":"2099-05-01 12:00"}}}`).is(200).
		field("offsale_at", "2099-05-10T18:00:00Z").warns("warnings")
	h.patch(studioEvent, `{"timezone":"UTC","vouchers":null}`).is(200).field("offsale_at", "2099-05-10T18:00:00Z").warns("warnings", "offsale_at|90 minutes before")

	h.patch(studioEvent, `{"event_date":"2030-03-31","show_time":"02:30"}`).is(200)
	h.patch(studioEvent, `{"timezone":"Europe/Berlin"}`).invalid("show_time")
}

func TestAnotherEventTakesAFreedDate(t *testing.T) {
	h := openStudio(t, "")
	const second, third = studioSpec + `,"id_suffix":2,"channels":{"fans":{"key":"open sesame","seat_ids":["old-1"]}}}`, studioSpec + `,"id_suffix":3}`
	h.post("/v1/events", second).fails(409, "event_exists")
	h.patch(studioEvent, `{"event_date":"2099-06-01"}`).is(200)
	h.post("/v1/events", studioSpec+"}").fails(409, "event_exists").has("id_suffix 2")
	for range 2 {
		h.post("/v1/events", second, "Idempotency-Key: a").is(201).field("event_id", "studio:2099-05-10:19:30_2")
	}
	h.pay(h.claim("studio:2099-05-10:19:30_2", "ada", `"seat_ids":["old-1"],"channel_key":"open sesame"`).is(201).str("hold_id")).is(201)
	h.post("/v1/events", third).fails(409, "event_exists")
	h.patch(studioEvent, `{"event_date":"2099-05-10"}`).fails(409, "event_exists")
	h.patch(studioEvent+"_2", `{"event_date":"2099-06-01"}`).fails(409, "event_exists")
	h.patch(studioEvent+"_2", `{"id_suffix":3}`).invalid("id_suffix")
	h.patch(studioEvent+"_2", `{"name":"Lear"}`).is(200)
	h.post(studioEvent+"_2/cancel", `{"reason":"ill"}`).is(202)
	h.post("/v1/events", second).fails(409, "event_exists").has("id_suffix 3")
	h.post("/v1/events", third).is(201)

	h.post("/v1/events", `{"venue_id":"a_b","chart_id":"studio","event_date":"2099-05-10","id_suffix":2}`).is(201)
	h.get("/v1/events?venue_id=a_b&to=2099-05-10").field("items.0.event_id", "a_b:2099-05-10_2")
}

func TestParallelEvents(t *testing.T) {
	h := openStudio(t, "")
	const small, inSmall = studioEvent + "~small_2", studioSpec + `,"space":"small_2"}`
	h.post("/v1/events", studioSpec+`,"space":"a b"}`).invalid("space")
	h.post("/v1/events", inSmall).is(201).fields(fields{"event_id": "studio:2099-05-10:19:30~small_2", "space": "small_2"})
	h.post("/v1/events", inSmall).fails(409, "event_exists")
	for _, id := range []string{"studio:2099-05-10:19:30", "studio:2099-05-10:19:30~small_2"} {
		h.pay(h.claim(id, "ada", `"seat_ids":["old-1"]`).is(201).str("hold_id")).is(201)
	}

	// A copy keeps the space unless it names one.
	h.post(small+"/copy", `{"event_date":"2099-05-11"}`).is(201).field("event_id", "studio:2099-05-11:19:30~small_2")
	h.post(small+"/copy", `{"event_date":"2099-05-11","space":"roof"}`).is(201).field("event_id", "studio:2099-05-11:19:30~roof")
	h.get("/v1/events?venue_id=studio&from=2099-05-11").fields(fields{"items.0.space": "roof", "items.1.space": "small_2"})

	// An event can move to any free space and time, and keeps its id.
	h.patch(small, `{"event_date":"2099-05-11"}`).fails(409, "event_exists")
	h.patch(small, `{"space":null}`).fails(409, "event_exists")
	h.patch(studioEvent, `{"event_date":"2099-05-11"}`).is(200)
	h.patch(small, `{"space":"roof"}`).is(200).fields(fields{"event_id": "studio:2099-05-10:19:30~small_2", "space": "roof"})
	h.post("/v1/events", studioSpec+`,"space":"roof"}`).fails(409, "event_exists")
	h.post("/v1/events", inSmall).fails(409, "event_exists").has("id_suffix 2")
	h.post("/v1/events", studioSpec+`,"space":"small_2","id_suffix":2}`).is(201).field("event_id", "studio:2099-05-10:19:30_2~small_2")
}

func TestSuffixPutsAnotherChartBesideAnEvent(t *testing.T) {
	h := openStudio(t, "")
	h.put("/v1/charts/annex", studioChart).is(201)
	const inAnnex = `{"venue_id":"studio","chart_id":"annex","event_date":"2099-05-10","show_time":"19:30"`
	h.post("/v1/events", inAnnex+"}").fails(409, "event_exists")
	h.post("/v1/events", inAnnex+`,"id_suffix":2}`).is(201)
	h.post("/v1/events", inAnnex+`,"id_suffix":3}`).fails(409, "event_exists")
}

func TestSpanHasNoParallelEvents(t *testing.T) {
	h := openStudio(t, `,"series":"run"`)
	const first, beside = "studio:2099-05-10:19:30", "studio:2099-05-10:19:30~b"
	const second, third = "studio:2099-05-11:19:30", "studio:2099-05-12:19:30"
	for _, change := range []string{`{"event_date":"2099-05-10","space":"b"}`, `{"event_date":"2099-05-11"}`, `{"event_date":"2099-05-12"}`} {
		h.post(studioEvent+"/copy", change).is(201)
	}
	stay := func(from, through string) reply {
		return h.claim(from, "ada", `"seat_ids":["old-1"],"through":"`+through+`"`)
	}
	h.get(studioEvent + "/series").fields(fields{"items.1.event_id": beside, "items.1.space": "b"})
	stay(first, beside).invalid("through")
	stay(first, second).invalid("through")
	h.patch("/v1/events/"+beside, `{"show_time":"19:45"}`).is(200) // a late start does not make it another night
	stay(first, second).invalid("through")
	stay(second, third).is(201)
}
