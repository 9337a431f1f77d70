package transport

import "testing"

func TestSaleEndsRelativeToEachStart(t *testing.T) {
	h := newRun(t)
	night := runNightPath(31)
	h.patch(night, `{"offsale_at":"2080-03-30 12:00"}`).is(200)

	// The relative end replaces the fixed one, and 0 is a value.
	h.patch(runPath, `{"offsale_before_seconds":0}`).nightsAre("applied applied applied")
	h.get(runNightPath(29)).field("offsale_at", "2080-03-29T18:30:00Z").field("offsale_before_seconds", 0)
	h.patch(night, `{"name":"Gull"}`).is(200).field("offsale_at", "2080-03-31T17:30:00Z")

	// It follows the start.
	h.patch(night, `{"offsale_before_seconds":-900,"show_time":"20:00"}`).is(200).field("offsale_at", "2080-03-31T18:15:00Z")
	h.patch(night, `{"timezone":"UTC"}`).is(200).field("offsale_at", "2080-03-31T20:15:00Z")
	h.post(night+"/copy", `{"event_date":"2080-04-01","show_time":"09:00"}`).is(201).field("offsale_at", "2080-04-01T09:15:00Z")
	h.event("2080-04-02", `,"timezone":"UTC","offsale_before_seconds":-100800`)
	h.get("/v1/events/hall:2080-04-02").field("offsale_at", "2080-04-03T04:00:00Z")

	for _, patch := range []string{`{"offsale_before_seconds":60,"offsale_at":"2080-03-30 12:00"}`, `{"offsale_before_seconds":-604801}`, `{"onsale_at":"2080-03-31 21:00"}`} {
		h.patch(night, patch).invalid("offsale_before_seconds")
	}

	// Without it, the sale ends with the day again. A fixed end replaces it.
	h.patch(night, `{"offsale_before_seconds":null}`).is(200).field("offsale_at", "2080-04-01T00:00:00Z")
	h.patch(runNightPath(29), `{"offsale_at":"2080-03-29 12:00"}`).is(200).field("offsale_before_seconds", nil)
}
