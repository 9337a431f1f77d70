package transport

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// forTheRun turns a request about one event into that about its series.
func forTheRun(ask func(*rightsWorld) asked) func(*rightsWorld) asked {
	return func(w *rightsWorld) asked {
		r := ask(w)
		r.path = strings.Replace(r.path, w.event, w.event+"/series", 1)
		return r
	}
}

func (w *rightsWorld) eventCopy() asked {
	return asked{path: "/v1/events/" + w.priced + "/copy", body: w.newEvent().body}
}

// The nights of newRun are Friday 29 to Sunday 31 March 2080, when clocks go forward.
const runPath = "/v1/events/hall:2080-03-29:19:30/series"

func runNight(day int) string     { return fmt.Sprintf("hall:2080-03-%d:19:30", day) }
func runNightPath(day int) string { return "/v1/events/" + runNight(day) }

// newRun serves three nights, whose gold seats cost 29, 30 and 31 euros.
func newRun(t *testing.T, options ...option) *testServer {
	t.Parallel()
	h := newServer(t, append(options, withAreas)...)
	for day := 29; day <= 31; day++ {
		h.event(fmt.Sprint("2080-03-", day), fmt.Sprintf(`,"show_time":"19:30","timezone":"Europe/Berlin","series":"run","name":"Seagull",
			"prices":{"gold":{"amount":%d00,"currency":"EUR"},"grey":{"amount":1000,"currency":"EUR"}}`, day))
	}
	return h
}

// nightsAre checks each item's status, or the reason or the error code in its place, and its count.
func (a reply) nightsAre(want string) reply {
	var got []string
	for i := range a.is(200).list("items") {
		at := fmt.Sprint("items.", i, ".")
		word := a.at(at + "status")
		for _, field := range []string{"reason", "error.code"} {
			if v := a.at(at + field); v != nil {
				word = v
			}
		}
		got = append(got, strings.TrimSuffix(fmt.Sprint(word, ":", a.shown(at+"changed")), ":null"))
	}
	return a.require(strings.Join(got, " ") == want, "got %s, want %s", got, want)
}

func TestSeriesPreviewAgreesWithTheChange(t *testing.T) {
	h := newRun(t)
	h.claim(runNight(30), "ann", `"seat_ids":["s0"]`).is(201)
	const pit = `"areas":[{"area_id":"pit","quantity":%d}]`
	for _, c := range []struct{ route, body, preview, shows, result string }{
		{"", `{"prices":{"grey":{"amount":1200,"currency":"EUR"}}}`, "would_change:1 would_change:1 would_change:1",
			`{"path":["prices","grey"],"from":{"amount":1000,"currency":"EUR"},"to":{"amount":1200,"currency":"EUR"}}`, "applied applied applied"},
		{"", `{"prices":{"gold":{"amount":3000,"currency":"EUR"}}}`, "would_change:1 unchanged would_change:1", `"from":{"amount":3100`, "applied applied applied"},
		{"", `{"allow_guessable":true,"vouchers":{"a":{"percent":5}},"checkout":{"name":"required"}}`, "would_change:2 would_change:2 would_change:2", `["vouchers","A"],"to":{"percent":5}`, "applied applied applied"},
		{"", `{"channels":{"club":{"key":"open sesame","seat_ids":["s0","s1"]}}}`, "would_change:2 seats_unavailable would_change:2", `"seats_added"],"to":2`, "applied seats_unavailable applied"},
		{"", `{"channels":{"club":{"seat_ids":["s1"]}}}`, "would_change:1 bad_request would_change:1", `"seats_removed"],"to":1`, "applied bad_request applied"},
		{"", `{"channels":{"club":null}}`, "would_change:1 unchanged would_change:1", `["channels","club"],"from"`, "applied applied applied"},
		{"/seats", `{"action":"block","seat_ids":["s0","s2"],` + fmt.Sprintf(pit, 5) + `}`, "would_change:7 seats_unavailable would_change:7", `"s0"`, "applied:7 seats_unavailable applied:7"},
		{"/seats", `{"action":"block","seat_ids":["s2"]}`, "unchanged would_change:1 unchanged", "", "applied applied:1 applied"},
		{"/seats", `{"action":"block","seat_ids":["s2"],"reason":"Press"}`, "would_change would_change would_change", "", "applied applied applied"},
		{"/seats", `{"action":"unblock","seat_ids":["s2"],` + fmt.Sprintf(pit, 9) + `}`, "would_change:6 would_change:1 would_change:6", "", "applied:6 applied:1 applied:6"},
		{"", `{"prices":{"gold":{"amount":3000,"currency":"USD"},"grey":{"amount":0,"currency":"USD"}}}`, "would_change:2 bad_request would_change:2", "holds or bookings", "applied bad_request applied"},
		{"/vouchers", `{"items":[{"code":"A","percent":5},{"code":"FIVE","amount":{"amount":500,"currency":"EUR"}}]}`, "bad_request would_change:1 bad_request", "", "bad_request applied:2 bad_request"},
		{"/vouchers/withdraw", `{"items":[{"code":"a"},{"code":"A"},{"code":"five"}]}`, "would_change:1 would_change:2 would_change:1", "", "applied:1 applied:2 applied:1"},
	} {
		method := "POST"
		if c.route == "" {
			method = "PATCH"
		}
		preview := func() reply { return h.call(method, runPath+c.route+"?dry_run=true", c.body) }
		preview().nightsAre(c.preview).has(c.shows).lacks("sesame").sameAs(preview())
		h.call(method, runPath+c.route, c.body, freshKey()).nightsAre(c.result).field("rejected", 3-strings.Count(c.result, "applied"))
	}
	h.post(runPath+"/vouchers?percent=5", "code,remark\nFRIENDS,new\n", "Content-Type: text/csv").is(200).present("warnings")
	h.get("/v1/audit").is(200).has("/series/seats").lacks("dry_run")
}

func TestSeriesChangeSelectsNights(t *testing.T) {
	h := newRun(t, withClock)
	h.event(h.clock.Now().AddDate(0, 0, 1).UTC().Format(time.DateOnly), `,"series":"run","timezone":"UTC"`)
	h.clock.Advance(49 * time.Hour)
	h.event("2080-03-30", `,"show_time":"14:30","series":"run","timezone":"UTC"`)
	h.post(runNightPath(31)+"/cancel", `{"reason":"flood"}`).is(202)
	for query, want := range map[string]string{
		"":                              "applied applied applied cancelled",
		"from=2000-01-01&to=2080-03-29": "past applied",
		"weekday=sat&weekday=sun":       "applied applied cancelled",
		"show_time=14:30":               "applied",
		"night=" + runNight(31):         "cancelled",
	} {
		h.patch(runPath+"?"+query, `{"offsale_at":null}`).nightsAre(want)
	}
	h.get(runPath + "?from=2000-01-01").nightsAre("sale_over on_sale on_sale on_sale cancelled")
	h.get(runPath).count("items", 4)
	for field, body := range map[string]string{
		"event_date": `"2080-04-01"`, "show_time": "null", "offsale_at": `"2080-03-29 19:00"`, "if_version": "1", "series": `"other"`, "hold_seconds": "0",
	} {
		h.patch(runPath, fmt.Sprintf(`{%q:%s}`, field, body)).invalid(field)
	}
	h.patch(runPath+"?weekday=mon", `{}`).invalid("night")
	h.patch(runPath+"?weekday=Friday", `{}`).invalid("weekday")
	h.patch(runPath+"?night="+testEventID, `{}`).fails(404, "unknown_event")
	h.patch("/v1/events/"+testEventID+"/series", `{}`).invalid("event_id")
	h.post(runPath+"/vouchers", `{"count":70000,"percent":5}`).field("code", "too_many_vouchers")
}

func TestSeriesChangeIsRetriedWhereItStopped(t *testing.T) {
	h := newRun(t)
	hold := h.claim(runNight(30), "ann", `"seat_ids":["s0"]`).is(201)
	const key, body = "Idempotency-Key: k", `{"action":"block","seat_ids":["s0"],"areas":[{"area_id":"pit","quantity":5}],"until":"2080-03-29 12:00"}`
	h.post(runPath+"/seats?shift_until=true", body, key).nightsAre("applied:6 seats_unavailable applied:6")
	h.delete(hold.location()).is(204)
	h.post(runPath+"/seats?shift_until=true", body, key).nightsAre("applied:6 seats_unavailable applied:6")
	h.get(runNightPath(31)+"/blocks").field("items.0.areas.0.quantity", 5).field("items.0.until", "2080-03-31T12:00:00+02:00")
	h.post(runPath+"/seats", `{"action":"block","seat_ids":["s1"]}`, key).field("code", "idempotency_mismatch")

	code := h.post(runPath+"/vouchers", `{"count":1,"percent":5}`).is(200).str("made.0.code")
	h.get(runNightPath(31)+"/vouchers").field("items.0.code", code)

	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	change := engine.SeriesChange{Settings: &engine.EventChange{EventID: runNight(29), IdempotencyKey: "k", Change: func(s *engine.EventSpec) error {
		s.Name += "!"
		if s.EventDate == "2080-03-30" {
			interrupt()
		}
		return nil
	}}}
	if _, err := h.engine.ChangeSeries(ctx, change); engine.OutcomeOf(err) != engine.OutcomeUnknown {
		t.Fatalf("got %v, want an unknown outcome", err)
	}
	must(h.engine.ChangeSeries(t.Context(), change))
	h.get(runPath).occurs(`"Seagull!"`, 3)
}

func TestSeriesStaysWithinScope(t *testing.T) {
	h := newRun(t)
	h.putChart("arena", hallChart(2))
	h.post(runNightPath(29)+"/copy", `{"event_date":"2080-04-01","venue_id":"tour"}`).is(201)
	h.post(runNightPath(29)+"/copy", `{"event_date":"2080-04-02","venue_id":"tour","unpublished":true}`).is(201)
	h.patch(runNightPath(31), `{"unpublished":true}`).is(200)
	keyOf := func(venue string) string {
		return "Authorization: Bearer " + must(h.engine.Access().Create(t.Context(), access.NewKey{Name: venue, Role: access.Shop, Venues: []string{venue}})).Secret
	}
	hall, arena := keyOf("hall"), keyOf("arena")
	other := h.post("/v1/events", `{"venue_id":"arena","event_date":"2080-03-29","chart_id":"arena","series":"run"}`, arena).is(201).location()
	h.patch(other+"/series", `{"name":"Other"}`, arena).nightsAre("applied")
	h.patch(runPath, `{"name":"Ours"}`, hall).nightsAre("applied applied applied out_of_scope")
	h.patch(runPath+"?night=tour:2080-04-01:19:30", `{}`, hall).fails(404, "unknown_event")
	h.post(runNightPath(29)+"/copy", `{"event_date":"2080-04-03","venue_id":"arena"}`, hall).fails(403, "forbidden")

	h.get(runPath, hall).count("items", 3).field("items.2.name", "Seagull")
	h.get(runPath+"?unpublished=true", hall).count("items", 4).field("items.2.unpublished", true).hasHeader("Cache-Control", "private, no-store, stale-if-error=0")
	h.get(runPath+"?unpublished=true", arena).count("items", 3)
	h.get(runPath+"?unpublished=true").count("items", 3)
	h.get(runNightPath(31)+"/series").fails(404, "unknown_event")
}

func TestCalendarShowsWhatThePublicCanBuy(t *testing.T) {
	h := newRun(t)
	h.patch(runPath, `{"fees":{"f":{"per":"booking","amount":{"amount":150,"currency":"EUR"}}},"taxes":{"T":{"percent":5}},
		"ticket_types":{"crew":{"gold":{"amount":0,"currency":"EUR"}}},"reserved_types":{"crew":{}},"ticket_type_info":{"crew":{"preselect":true}}}`).field("rejected", 0)
	h.patch(runNightPath(29), `{"onsale_at":"2079-01-01 10:00"}`).is(200)
	h.post(runPath+"/seats?from=2080-03-30", `{"action":"allot","channel":"club","channel_key":"open sesame",
		"seat_ids":["s1","s3","s5","s7","s9","s11","s13","s15","s17","s19"],"areas":[{"area_id":"hill","quantity":20}]}`, freshKey()).field("rejected", 0)
	h.claim(runNight(31), "ann", `"seat_ids":["s0","s2","s4","s6","s8","s10","s12","s14","s16","s18"],"areas":[{"area_id":"pit","quantity":100}]`).is(201)
	first := h.get(runPath + "?limit=2").nightsAre("upcoming on_sale").fields(fields{
		"items.0.price.amount": 1150, "items.1.price.amount": 3150, "items.1.plus_tax": true, "items.1.left": 110, "items.1.capacity": 140,
	})
	h.get(runPath+"?after="+first.str("next")).nightsAre("sold_out").field("items.0.price", nil)
	h.get("/v1/events/"+testEventID+"/series").is(200).count("items", 0)
}

func TestCopyHasBlocksAndVouchers(t *testing.T) {
	h := newRun(t)
	source := runNightPath(29)
	h.patch(source, `{"onsale_at":"2021-01-01 10:00","offsale_at":"2080-03-29 19:00","vouchers":{"KEPT":{"percent":5},"GONE":{"percent":5}},
		"channels":{"club":{"key":"open sesame","seat_ids":["s1"],"presale":{"from":"2020-01-01"}}}}`).is(200)
	h.post(source+"/vouchers", `{"items":[{"code":"LISTED","amount":{"amount":500,"currency":"EUR"}},{"code":"DROPPED","percent":5}]}`).is(200)
	h.delete(source + "/vouchers/GONE").is(204)
	h.post(source+"/seats", `{"action":"block","seat_ids":["s0","s19"],"areas":[{"area_id":"pit","quantity":5}],"reason":"House","until":"2080-03-28 12:00"}`, freshKey()).is(200)
	h.claim(runNight(29), "ann", `"seat_ids":["s1"],"channel_key":"open sesame"`).is(201)

	for range 2 {
		made := h.post(source+"/copy", `{"event_date":"2080-04-05","vouchers":{"dropped":null},"channels":{"club":{"key":"new sesame"}}}`, "Idempotency-Key: k").is(201)
		made.fields(fields{"unpublished": nil, "series": "run", "offsale_at": "2080-04-05T17:00:00Z", "seats.blocked": 3, "areas.0.blocked": 5}).present("presales.club")
		h.get(made.location()+"/blocks").field("items.0.reason", "House").field("items.0.until", "2080-04-04T12:00:00+02:00")
		h.get(made.location()+"/vouchers").count("items", 2).has("KEPT", "LISTED")
	}
	h.claim("hall:2080-04-05:19:30", "ann", `"seat_ids":["s1"],"channel_key":"new sesame","voucher":"LISTED"`).is(201)
	h.post(source+"/copy", `{"event_date":"2080-04-05"}`).fails(409, "event_exists")
	h.post(source+"/copy", `{}`).invalid("event_date")
	h.post(source+"/copy", `{"event_date":"2080-04-06","copy_blocks":false,"copy_vouchers":false,"onsale_at":"2080-01-01 10:00"}`).is(201).
		fields(fields{"seats.blocked": 0, "has_vouchers": nil, "presales": nil}).has("channels.club.key", "channels.club.presale")
	h.putChart("small", hallChart(2))
	h.post(source+"/copy", `{"event_date":"2080-04-07","chart_id":"small"}`).invalid("chart_id")
	h.post(source+"/copy", `{"event_date":"2080-04-07","chart_id":"small","override":true}`).is(201).field("seats.blocked", 2).has("s19, pit")

	const inDollars = `{"event_date":"2080-04-08","prices":{"gold":{"amount":3000,"currency":"USD"},"grey":{"amount":0,"currency":"USD"}}}`
	h.post(source+"/copy", inDollars, "Idempotency-Key: k").is(201).field("unpublished", true)
	h.delete(source + "/vouchers/LISTED").is(204)
	h.post(source+"/copy", inDollars, "Idempotency-Key: k").is(201).field("unpublished", nil).field("areas.0.blocked", 5)
}

func TestChangeOfARunWarnsForEachNight(t *testing.T) {
	h := newRun(t)
	h.patch(runPath, `{"guest_checkout":true}`).is(200).fields(fields{"items.0.warnings.0.where": "guest_checkout", "items.2.warnings.0.where": "guest_checkout"})
}
