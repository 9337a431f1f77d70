//go:build slow

package cluster

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/usherhq/usher/proptest/process"
)

// censusCase is what a node answers about one stay of two nights, and about one call that got no response.
type censusCase struct {
	name   string
	status string            // of the hold; empty: the node does not know the hold
	seats  map[string]string // by event and seat; all other seats are available
	change func(*process.Hold)
	others []*stake
	wrong  string // part of the error that the census returns; empty: none
}

// TestCensusDetectsEveryFault: the census must find every injected fault, or a census without an error would mean nothing.
func TestCensusDetectsEveryFault(t *testing.T) {
	one, two := process.Events[0], process.Events[1]
	has := func(status string) map[string]string {
		return map[string]string{one + " 0-1": status, two + " 0-1": status}
	}
	with := func(all map[string]string, keys ...string) map[string]string {
		for _, key := range keys {
			all[key] = "held"
		}
		return all
	}
	for _, c := range []censusCase{
		{name: "held", status: "held", seats: has("held")},
		{name: "released", status: "released", seats: map[string]string{}},
		{name: "the open call was granted", status: "held", seats: with(has("held"), one+" 2-2", two+" 2-2")},
		{name: "one night is free", status: "held", seats: map[string]string{one + " 0-1": "held"}, wrong: "is available, its owner says held"},
		{name: "one night is booked", status: "held", seats: map[string]string{one + " 0-1": "held", two + " 0-1": "booked"}, wrong: "is booked, its owner says held"},
		{name: "released, but for one night", status: "released", seats: map[string]string{two + " 0-1": "held"}, wrong: "nobody has it"},
		{name: "lost", seats: map[string]string{}, wrong: "it is now absent"},
		{name: "ended by itself", status: "expired", seats: map[string]string{}, wrong: "it is now expired"},
		{name: "half of the open call", status: "held", seats: with(has("held"), one+" 2-2"), wrong: "nobody has it"},
		{name: "the open call, booked", status: "held", seats: map[string]string{one + " 0-1": "held", two + " 0-1": "held", one + " 2-2": "booked", two + " 2-2": "booked"}, wrong: "nobody has it"},
		{name: "nobody's seat", status: "held", seats: with(has("held"), one+" 3-3"), wrong: "nobody has it"},
		{name: "a night is missing", status: "held", seats: has("held"), change: func(h *process.Hold) { h.Items = h.Items[:1] }, wrong: "the hold is now"},
		{name: "another seat", status: "held", seats: has("held"), change: func(h *process.Hold) { h.Items[1].SeatIDs = []string{"0-2"} }, wrong: "the hold is now"},
		{name: "another token", status: "held", seats: has("held"), change: func(h *process.Hold) { h.Items[1].Token++ }, wrong: "the hold is now"},
		{name: "sold twice", status: "held", seats: has("held"), others: []*stake{censusStake()}, wrong: "two owners"},
	} {
		site := httptest.NewServer(c.handler())
		x := &census{
			c: &cluster{&process.Cluster{T: t}}, l: &load{t: t, events: process.Events[:2]}, node: &process.Node{ID: "n", API: site.URL},
			stakes: append(c.others, censusStake()), checkStatus: (*stake).mayBe,
			open: []*clusterCall{{verb: doHold, nights: []process.Night{{EventID: one, SeatIDs: []string{"2-2"}}, {EventID: two, SeatIDs: []string{"2-2"}}}}},
		}
		err := x.take()
		site.Close()
		if (err == nil) != (c.wrong == "") || err != nil && !strings.Contains(err.Error(), c.wrong) {
			t.Errorf("%s: found %v, want %q", c.name, err, c.wrong)
		}
	}
}

// censusStake returns a stake that was acknowledged as held. Its release got no response.
func censusStake() *stake {
	nights := []process.Night{{EventID: process.Events[0], SeatIDs: []string{"0-1"}, Token: 7}, {EventID: process.Events[1], SeatIDs: []string{"0-1"}, Token: 8}}
	return &stake{hold: "hold_x", event: process.Events[0], holder: "ada", token: 7, seats: []string{"0-1"}, nights: nights, status: "held", perhaps: "released"}
}

func (c *censusCase) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /v1/reservations/{id}", func(w http.ResponseWriter, r *http.Request) {
		if c.status == "" {
			http.NotFound(w, r)
			return
		}
		s := censusStake()
		h := &process.Hold{HoldID: s.hold, EventID: s.event, SeatIDs: s.seats, HolderID: s.holder, Token: s.token, Status: c.status, Items: s.nights}
		if c.change != nil {
			c.change(h)
		}
		_ = json.NewEncoder(w).Encode(h) // the caller notices a bad answer
	})
	mux.HandleFunc("GET /v1/events/{event}/seats", func(w http.ResponseWriter, r *http.Request) {
		type seat struct {
			SeatID string `json:"seat_id"`
			Status string `json:"status"`
		}
		var all []seat
		for row := range process.Rows {
			for n := range process.Seats {
				id := process.Seat(row, n)
				is := c.seats[r.PathValue("event")+" "+id]
				if is == "" {
					is = "available"
				}
				all = append(all, seat{id, is})
			}
		}
		_ = json.NewEncoder(w).Encode(map[string]any{"seats": all}) // the caller notices a bad answer
	})
	return mux
}
