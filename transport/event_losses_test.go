package transport

import (
	"fmt"
	"strings"
	"testing"
)

// warns requires these warnings at a path, in this order. Each is given as its where, then parts of its text, separated by "|".
func (a reply) warns(path string, want ...string) reply {
	a.require(len(a.list(path)) == len(want), "want the warnings %q", want)
	for i, one := range want {
		parts := strings.Split(one, "|")
		at := fmt.Sprint(path, ".", i)
		a.field(at+".where", parts[0])
		for _, part := range parts[1:] {
			a.require(strings.Contains(a.str(at+".problem"), part), "%s lacks %q", at, part)
		}
	}
	return a
}

const (
	studioChart = `{"categories":[{"name":"Front"},{"name":"Pit"}],"areas":[{"area_id":"pit","name":"Pit","category":"Pit","capacity":10}],
		"sections":[{"name":"Main","rows":[{"name":"A","seats":[{"seat_id":"old-1","number":"1","category":"Front"},
		{"seat_id":"old-2","number":"2","category":"Front"},{"seat_id":"old-3","number":"3","category":"Front"}]}]}]}`
	studioEvent = "/v1/events/studio:2099-05-10:19:30"
	tenEuros    = `{"amount":1000,"currency":"EUR"}`
	studioSpec  = `{"venue_id":"studio","chart_id":"studio","event_date":"2099-05-10","show_time":"19:30","timezone":"Europe/Berlin",
		"prices":{"Front":` + tenEuros + `,"Pit":` + tenEuros + `}`
)

// openStudio creates studioEvent with more settings, which begin with a comma.
func openStudio(t *testing.T, more string) *testServer {
	h := newServer(t)
	h.put("/v1/charts/studio", studioChart).is(201)
	h.post("/v1/events", studioSpec+more+"}").is(201)
	return h
}

func TestChartMoveLosesNothingWithoutAnOverride(t *testing.T) {
	for name, c := range map[string]struct {
		edits   []string // of the chart
		more    string   // of the request
		want    []string
		blocked [2]int // seats and places afterwards
	}{
		"new ids":       {[]string{"old-", "new-", `"pit"`, `"yard"`}, "", nil, [2]int{2, 7}},
		"another row":   {[]string{"old-", "new-", `"A"`, `"B"`}, "", []string{"blocks|Camera|: old-1", "channels.press|: old-2", "seat_prices|: old-3"}, [2]int{0, 7}},
		"renamed seats": {[]string{"old-", "new-", `"A"`, `"B"`}, `,"renamed":{"old-1":"new-1","old-2":"new-2","old-3":"new-3"}`, nil, [2]int{2, 7}},
		"id taken over": {[]string{"old-1", "new-1"}, `,"renamed":{"old-1":"old-3"}`, []string{"seat_prices|: old-3"}, [2]int{2, 7}},
		"enough room":   {[]string{":10", ":7"}, "", nil, [2]int{2, 7}},
		"smaller area":  {[]string{":10", ":5"}, "", []string{"channels.press|2 standing places|: pit"}, [2]int{2, 5}},
		"another area":  {[]string{`"pit","name":"Pit"`, `"yard","name":"Yard"`}, "", []string{"blocks|3 standing places", "channels.press|4 standing places"}, [2]int{2, 0}},
		"new category":  {[]string{"Front", "Gold"}, "", []string{"prices.Gold", "categories.Front|child|press", "categories.Front|1 buyer"}, [2]int{2, 7}},
		"renamed one":   {[]string{"Front", "Gold"}, `,"renamed_categories":{"Front":"Gold"}`, nil, [2]int{2, 7}},
		"divided one": {
			[]string{`{"name":"Pit"}`, `{"name":"Pit"},{"name":"Gold"}`, `"1","category":"Front"`, `"1","category":"Gold"`}, "",
			[]string{"prices.Gold", "categories.Front|Gold|child"}, [2]int{2, 7},
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := openStudio(t, `,"seat_prices":{"old-3":`+tenEuros+`},"ticket_types":{"child":{"Front":`+tenEuros+`}},"channel_prices":{"press":{"prices":{"Front":`+tenEuros+`}}}`)
			h.post(studioEvent+"/seats", `{"action":"block","seat_ids":["old-1"],"areas":[{"area_id":"pit","quantity":3}],"reason":"Camera"}`, freshKey()).is(200)
			h.post(studioEvent+"/seats", `{"action":"allot","seat_ids":["old-2"],"areas":[{"area_id":"pit","quantity":4}],"channel":"press","channel_key":"press passes"}`, freshKey()).is(200)
			if c.edits[0] == "Front" {
				h.post(studioEvent+"/waitlist", `{"holder_id":"ada","quantity":2,"category":"Front"}`).is(201)
			}
			next := strings.NewReplacer(c.edits...).Replace(studioChart)
			if c.more == "" {
				h.put("/v1/charts/next?dry_run=true&event_id=studio:2099-05-10:19:30", next).is(200).warns("moves.0.warnings", c.want...)
			}
			h.put("/v1/charts/next", next).is(201)
			h.post(studioEvent+"/chart", `{"chart_id":"next","dry_run":true`+c.more+"}").is(200).warns("warnings", c.want...)
			if len(c.want) > 0 && c.want[0] == "prices.Gold" { // only a dry run does without it
				h.post(studioEvent+"/chart", `{"chart_id":"next"}`).invalid("prices.Gold")
				c.more = `,"prices":{"Gold":` + tenEuros + `}`
				c.want = c.want[1:]
			}
			if len(c.want) > 0 && name != "divided one" {
				h.post(studioEvent+"/chart", `{"chart_id":"next","dry_run":true`+c.more+"}").is(200).field("chart_move.needs_override", true)
				h.post(studioEvent+"/chart", `{"chart_id":"next"`+c.more+"}").invalid("chart_id").field("subcode", "drops_settings")
				c.more += `,"override":true`
			}
			moved := h.post(studioEvent+"/chart", `{"chart_id":"next"`+c.more+"}").is(200).warns("warnings", c.want...)
			moved.field("seats.blocked", c.blocked[0])
			if c.blocked[1] > 0 {
				moved.field("areas.0.blocked", c.blocked[1])
			}
		})
	}
}

func TestChannelNamesTheSeatsThatItTakes(t *testing.T) {
	h := openStudio(t, `,"channels":{"press":{"key":"press passes","seat_ids":["old-2"]}}`)
	h.post(studioEvent+"/seats", `{"action":"block","seat_ids":["old-1"],"reason":"Camera"}`).is(200)
	h.patch(studioEvent, `{"channels":{"fans":{"key":"open sesame","seat_ids":["old-1","old-2","old-3"]}}}`).is(200).
		warns("warnings", "blocks|Camera|fans|: old-1", "channels.press|fans|: old-2")
	h.patch(studioEvent, `{"channels":{"fans":{"seat_ids":["old-1"]},"press":{"seat_ids":["old-2"]}}}`).is(200).warns("warnings")
}
