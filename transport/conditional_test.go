package transport

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
)

// TestNoWriteIgnoresIfMatch sends every described write with an ETag that nothing has.
func TestNoWriteIgnoresIfMatch(t *testing.T) {
	w := newRightsWorld(t)
	for _, row := range rights { // TestEveryCallHasItsRights checks that no call is missing
		method, _, _ := strings.Cut(row.call, " ")
		if method == "GET" {
			continue
		}
		w.nextHolder()
		r := row.ask(w)
		r.headers = append(r.headers, `If-Match: "other"`)
		before := w.state()
		w.overHTTP(w.as("admin"), method, r).fails(412, "precondition_failed")
		if w.state() != before {
			t.Errorf("%s has changed something", row.call)
		}
	}
}

func TestConditionalWrites(t *testing.T) {
	h := newServer(t)
	tag := h.get(testEvent).header.Get("ETag")
	h.patch(testEvent, `{"name":"weak"}`, "If-Match: W/"+tag).fails(412, "precondition_failed")
	for range 2 { // the retry gets its result, although the ETag has changed
		h.patch(testEvent, `{"name":"first"}`, `If-Match: "other", `+tag, "Idempotency-Key: k").is(200).field("settings_version", 2)
	}
	h.patch(testEvent, `{"name":"second"}`, "If-Match: "+tag).fails(412, "precondition_failed")
	h.patch(testEvent, `{"name":"third"}`, "If-Match: *").is(200).field("settings_version", 3)

	other := string(hallChart(3).Encode())
	tag = h.get("/v1/charts/hall").header.Get("ETag")
	h.put("/v1/charts/new", other, "If-Match: *").fails(412, "precondition_failed")
	h.put("/v1/charts/hall", other, "If-Match: "+tag).is(201)
	h.put("/v1/charts/hall", string(hallChart(4).Encode()), "If-Match: "+tag).fails(412, "precondition_failed")
}

func TestOneOfConcurrentWritesPassesIfMatch(t *testing.T) {
	h := newServer(t)
	bodies := map[string]func(n int) string{
		"/v1/charts/hall": func(n int) string { return string(hallChart(100 + n).Encode()) },
		"/v1/venues/hall": func(n int) string { return fmt.Sprintf(`{"name":"Hall %d"}`, n) },
	}
	const rounds, editors = 3, 6
	for path, body := range bodies {
		for round := range rounds {
			condition := "If-Match: " + h.get(path).is(200).header.Get("ETag")
			var refused atomic.Int32
			var writes sync.WaitGroup
			for editor := range editors {
				writes.Go(func() {
					if h.put(path, body(round*editors+editor), condition).status == 412 {
						refused.Add(1)
					}
				})
			}
			writes.Wait()
			if refused.Load() != editors-1 {
				t.Errorf("%s: %d of %d writes with one ETag are refused", path, refused.Load(), editors)
			}
		}
	}
}

func TestAFailedConditionDoesNotDenyAnEarlierAttempt(t *testing.T) {
	h := newServer(t)
	chart := string(hallChart(3).Encode())
	condition := "If-Match: " + h.get("/v1/charts/hall").header.Get("ETag")
	h.put("/v1/charts/hall", chart, condition).is(201)
	h.put("/v1/charts/hall", chart, condition).fails(412, "precondition_failed").field("outcome", "unknown")
	h.post("/v1/reservations", reservation("s1"), condition, "Idempotency-Key: k").fails(412, "precondition_failed").field("outcome", "unknown")
	h.post("/v1/reservations", reservation("s1"), condition).fails(412, "precondition_failed").field("outcome", "not_applied")
	// This check comes after the engine has looked for the key.
	h.patch(testEvent, `{"name":"n"}`, condition, "Idempotency-Key: k").fails(412, "precondition_failed").field("outcome", "not_applied")
}

// A write that fails in or after the engine's method does not say not_applied, unless the engine does.
func TestOutcomeAfterTheEngineCall(t *testing.T) {
	h := newServer(t, withFaults)
	hold := h.reserve("s0").is(201)
	extend := func() reply {
		return h.post(hold.location()+"/extend", `{"ttl_seconds":60,"fencing_token":`+hold.shown("fencing_token")+`}`)
	}
	h.faults.stub("Extend", func(any) (any, error) {
		return &engine.Hold{ExpiresAt: time.Date(10_000, 1, 1, 0, 0, 0, 0, time.UTC)}, nil // which JSON cannot show
	})
	extend().fails(500, "internal").field("outcome", "applied")
	h.faults.fail("Extend", errors.New("of an interceptor, after its own call"))
	extend().fails(500, "internal").field("outcome", "unknown")
	h.faults.fail("Extend", engine.ErrHoldExpired)
	extend().fails(410, "hold_expired").field("outcome", "not_applied")
}

func TestValuesThatNoResponseCouldShow(t *testing.T) {
	h := newServer(t)
	h.post("/v1/events", `{"venue_id":"hall","event_date":"9999-12-31","chart_id":"hall"}`).invalid("event_date")
	h.post("/v1/events", `{"venue_id":"hall","event_date":"9999-12-31","chart_id":"hall","offsale_at":"9999-12-31T20:00:00Z"}`).is(201)
	h.patch(testEvent, `{"event_date":"9999-12-31"}`).invalid("event_date")
	h.patch(testEvent, `{"offsale_at":"9999-12-31T23:59:59-23:59"}`).invalid("offsale_at")
	h.post("/v1/keys", `{"name":"n","role":"admin","expires_at":"9999-12-31"}`).invalid("expires_at")
	item := `{"event_id":"` + testEventID + `","seat_ids":["s0"],"order_reference":"1",`
	h.post("/v1/bookings/import", `{"items":[`+item+`"metadata":{"n":1e999}},`+strings.Replace(item, `"1"`, `"2"`, 1)+`"amount":{"amount":9007199254740991,"currency":"EUR"}}]}`).
		is(200).occurs(`"code":"bad_request"`, 2)
	h.get("/v1/events").is(200).count("items", 2)
}

func TestClaimsInFramesHeedIfMatch(t *testing.T) {
	newServer(t).dial("").ask("%s", frameOf(1, "POST", "/v1/reservations", reservation("s1"), `If-Match: "x"`)).fails(412, "precondition_failed")
}
