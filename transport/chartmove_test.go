package transport

import (
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/enginetest"
)

// TestEventsMoveToAnotherChart: an event of 20 seats gets other ones while people follow it. All of them see the new chart.
func TestEventsMoveToAnotherChart(t *testing.T) {
	t.Parallel()
	h := newRealServer(t, 20)
	const path = "/v1/events/" + enginetest.EventID
	hold := func(seats string) reply {
		t.Helper()
		return h.call("POST", "/v1/reservations", fmt.Sprintf(`{"event_id":%q,"holder_id":"ann","seat_ids":[%s]}`, enginetest.EventID, seats))
	}
	h.want(hold(`"s3","s12"`), 201, "")
	text, binary := h.dial(""), h.dial("usher.v1.bin")
	for _, c := range []*client{text, binary} {
		c.subscribe(1)
		for !c.apply(c.readFrame()) {
		}
	}
	store := func(change func(*chart.Chart)) {
		t.Helper()
		c := enginetest.RowsChart(20)
		change(c)
		if a := h.call("PUT", "/v1/charts/hall", string(c.Encode())); a.status/100 != 2 {
			t.Fatalf("%s", a.body)
		}
	}

	// Without a seat that is held, the chart is refused, and nothing changes.
	store(func(c *chart.Chart) { c.Sections[0].Rows[0].Seats = c.Sections[0].Rows[0].Seats[5:] })
	if a := h.want(h.call("POST", path+"/chart", `{"chart_id":"hall"}`), 409, "seats_unavailable"); fmt.Sprint(a.json["conflicts"]) != "[map[seat_id:s3 status:held]]" {
		t.Errorf("%s", a.body)
	}
	// A new row in front, a row with other ids, and an area.
	store(func(c *chart.Chart) {
		rows := c.Sections[0].Rows
		for i := range rows[1].Seats {
			rows[1].Seats[i].SeatID = "b" + rows[1].Seats[i].SeatID
		}
		front := chart.Row{Name: "front", Seats: []chart.Seat{{SeatID: "f1", Number: "1", Category: "gold"}, {SeatID: "f2", Number: "2", Category: "gold"}}}
		c.Sections[0].Rows = []chart.Row{front, rows[0], rows[1]}
		c.Areas = []chart.Area{{AreaID: "pit", Name: "Pit", Category: "grey", Capacity: 30}}
	})
	var renamed []string
	for i := 10; i < 20; i++ {
		renamed = append(renamed, fmt.Sprintf(`"s%d":"bs%d"`, i, i))
	}
	a := h.want(h.call("POST", path+"/chart", `{"chart_id":"hall","if_version":1,"prices":{"grey":{"amount":100,"currency":"EUR"}},"renamed":{`+strings.Join(renamed, ",")+`}}`), 200, "")
	if fmt.Sprint(a.json["seats"]) != "map[available:20 blocked:0 booked:0 held:2 total:22]" || fmt.Sprint(a.json["settings_version"]) != "2" || fmt.Sprint(a.json["warnings"]) != "[]" {
		t.Errorf("%s", a.body)
	}

	// The seats as HTTP has them, and as both clients are told them without asking.
	const want = "0000010000000010000000" // the new row has two seats, s3 is the sixth seat now, and bs12 the fifteenth
	for name, c := range map[string]*client{"text": text, "binary": binary} {
		for c.epoch != a.json["epoch"] {
			c.apply(c.readFrame())
		}
		got := ""
		for _, st := range c.status[:22] {
			got += fmt.Sprint(int(st))
		}
		if got != want {
			t.Errorf("%s: the client has %s, want %s", name, got, want)
		}
	}
	h.want(hold(`"s12"`), 404, "unknown_seat")
	h.want(hold(`"bs12"`), 409, "seats_unavailable")
	h.want(hold(`"f1","f2"`), 201, "")
	for _, c := range []*client{text, binary} {
		before := c.version
		for c.version == before {
			c.apply(c.readFrame())
		}
	}
	h.want(h.call("POST", path+"/chart", `{"chart_id":"hall","if_version":1}`), 409, "settings_changed")
	h.want(h.call("POST", path+"/chart", `{"chart_id":"other"}`), 404, "unknown_chart")
	for body, field := range map[string]string{
		`{}`: "chart_id", `{"chart_id":"hall","renamed":{"s1":"s99"}}`: "renamed", `{"chart_id":"hall","renamed":["s1"]}`: "renamed",
		`{"chart_id":"hall","prices":{"red":{"amount":1,"currency":"EUR"}}}`: "prices.red", `{"chart_id":"hall","rename":{}}`: "rename",
	} {
		if a := h.want(h.call("POST", path+"/chart", body), 400, "bad_request"); a.json["field"] != field {
			t.Errorf("%s: %s", body, a.body)
		}
	}
}

// changeChart asks to give an event the chart that it has.
func (w *rightsWorld) changeChart() asked {
	w.changed = w.drawn
	return asked{path: "/v1/events/" + w.drawn + "/chart", body: `{"chart_id":"hall"}`}
}
