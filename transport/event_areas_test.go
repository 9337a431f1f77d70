package transport

import (
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/chart"
)

func TestEventWithoutSeatsChangesItsChart(t *testing.T) {
	const id, path, header = "club:2099-05-10", "/v1/events/club:2099-05-10", "section,capacity\n"
	const csv, move = "Content-Type: text/csv", `{"chart_id":"club"}`
	h := newServer(t)
	h.put("/v1/charts/club", header+"Floor,5\nBar,2\n", csv).is(201)
	h.post("/v1/events", `{"venue_id":"club","event_date":"2099-05-10","chart_id":"club"}`).is(201)
	h.claim(id, "ada", `"areas":[{"area_id":"Floor","quantity":4}]`).is(201)

	// Enlarge an area, remove one, and add one that has no places yet.
	const larger = header + "Roof,0\nFloor,9\n"
	h.put("/v1/charts/club?dry_run=true&event_id="+id, larger, csv).is(200).field("moves.0.possible", true)
	h.put("/v1/charts/club", larger, csv).is(201)
	h.post(path+"/chart", `{"chart_id":"club","dry_run":true}`).is(200).field("chart_move.standing", 9)
	h.post(path+"/chart", move).is(200).fields(fields{"areas.0.free": 0, "areas.1.free": 5})
	h.claim(id, "ben", `"areas":[{"area_id":"Bar","quantity":1}]`).fails(404, "unknown_area")
	h.claim(id, "ben", `"areas":[{"area_id":"Roof","quantity":1}]`).fails(409, "seats_unavailable")

	h.put("/v1/charts/club", header+"Floor,3\n", csv).is(201)
	h.post(path+"/chart", `{"chart_id":"club","dry_run":true}`).fails(409, "seats_unavailable")
	h.post(path+"/chart", move).fails(409, "seats_unavailable")

	// The first seat can come later.
	h.put("/v1/charts/club", "section,row,seat,capacity,category\nFloor,,,4,Standard\nBox,A,1,,Standard\n", csv).is(201)
	h.post(path+"/chart", move).is(200).fields(fields{"areas.0.free": 0, "seats.available": 1})
	h.claim(id, "ben", `"seat_ids":["Box-A-1"]`).is(201)
}

func TestAreasOfAllChartsOfAnEventAreLimited(t *testing.T) {
	pitches := func(from, to int) string {
		var areas []string
		for i := from; i < to; i++ {
			areas = append(areas, fmt.Sprintf(`{"area_id":"p%d","name":"Pitch %[1]d","category":"c","capacity":1}`, i))
		}
		return `{"categories":[{"name":"c"}],"areas":[` + strings.Join(areas, ",") + `]}`
	}
	h := newServer(t)
	h.put("/v1/charts/camp", pitches(0, chart.MaxAreas+1)).fails(422, "bad_chart")
	h.put("/v1/charts/camp", pitches(0, chart.MaxAreas)).is(201)
	h.post("/v1/events", `{"venue_id":"camp","event_date":"2099-05-10","chart_id":"camp"}`).is(201)
	h.put("/v1/charts/camp", pitches(1, chart.MaxAreas+1)).is(201)
	h.post("/v1/events/camp:2099-05-10/chart", `{"chart_id":"camp"}`).invalid("chart_id")
	h.claim("camp:2099-05-10", "ada", `"areas":[{"area_id":"p2047","quantity":1}]`).is(201)
}
