package transport

import (
	"fmt"
	"testing"
)

// TestTablesAreSoldWhole has two tables of three that are sold whole, and one of four that is sold by seat.
func TestTablesAreSoldWhole(t *testing.T) {
	t.Parallel()
	h := newRealServer(t, 1)
	csv := "seat_id,section,row,number,category,whole table\n"
	for _, table := range []struct {
		name, whole string
		seats       int
	}{{"A", "yes", 3}, {"B", "yes", 3}, {"C", "", 4}} {
		for n := 1; n <= table.seats; n++ {
			csv += fmt.Sprintf("%s%d,Floor,%[1]s,%[2]d,gold,%s\n", table.name, n, table.whole)
		}
	}
	h.want(h.call("PUT", "/v1/charts/club", csv, "Content-Type: text/csv"), 201, "")
	h.want(h.call("POST", "/v1/events", `{"venue_id":"club","event_date":"2030-01-01","chart_id":"club","orphans":"forbid"}`), 201, "")
	h.want(h.call("POST", "/v1/events", `{"venue_id":"club","event_date":"2030-01-02","chart_id":"club"}`), 201, "")
	for _, id := range []string{"club:2030-01-01", "club:2030-01-02"} {
		for _, part := range []string{`"seat_ids":["A2"]`, `"seat_ids":["A2"],"mode":"skip_locked"`, `"seat_ids":["A2","B1","B2","B3"],"mode":"lease"`} {
			if a := h.want(h.claim(id, "ada", part), 409, "sold_whole"); a.shown("seat_ids") != `["A1","A3"]` {
				t.Errorf("%s: %s", part, a.body)
			}
		}
	}
	const id = "club:2030-01-02"
	h.want(h.claim(id, "ada", `"seat_ids":["C1"]`), 201, "")
	h.want(h.claim(id, "ada", `"seat_ids":["C4"]`), 201, "")
	if a := h.want(h.claim(id, "bob", `"seat_ids":["C1","C2"]`), 409, "seats_unavailable"); a.shown("alternatives") != `[["C2","C3"]]` {
		t.Errorf("%s", a.body)
	}
	h.want(h.claim(id, "ada", `"seat_ids":["A3","A1","A2"]`), 201, "")
	if a := h.want(h.claim(id, "bob", `"seat_ids":["A1","A2","A3"]`), 409, "seats_unavailable"); a.shown("alternatives") != `[["B1","B2","B3"]]` {
		t.Errorf("%s", a.body)
	}
	h.want(h.claim(id, "bob", `"best":{"quantity":4,"adjacent":false}`), 409, "seats_unavailable")

	// One blocked chair takes its table off sale.
	h.want(h.call("POST", "/v1/events/"+id+"/seats", `{"action":"block","seat_ids":["B3"]}`), 200, "")
	h.want(h.claim(id, "bob", `"seat_ids":["B1","B2"]`), 409, "sold_whole")
	h.want(h.claim(id, "bob", `"best":{"quantity":3,"adjacent":false}`), 409, "seats_unavailable")
	h.want(h.call("POST", "/v1/events/"+id+"/seats", `{"action":"unblock","seat_ids":["B3"]}`), 200, "")
	if a := h.want(h.claim(id, "bob", `"best":{"quantity":3}`), 201, ""); a.shown("seat_ids") != `["B1","B2","B3"]` {
		t.Errorf("%s", a.body)
	}
}
