package transport

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/live"
)

// TestUnpublishedEventDoesNotExist makes every call of the description, in each way, about events that are unpublished. Outsiders
// must get what they get for an event that does not exist. Staff must get their usual response, which no shared cache may keep.
func TestUnpublishedEventDoesNotExist(t *testing.T) {
	t.Parallel()
	w := newRightsWorld(t)
	const day, otherDay = "hall:2099-12-31", "hall:2099-12-29" // all of the venue's ids begin with the first
	for _, row := range rights {
		if strings.HasPrefix(row.call, "GET ") && strings.Contains(row.call, "{event_id}") {
			w.overHTTP(w.as("admin"), "GET", row.ask(w)) // into this node's caches
		}
	}
	for _, e := range must(w.e.Events(t.Context(), engine.EventFilter{VenueID: "hall"})).Items {
		w.h.patch("/v1/events/"+e.EventID, `{"unpublished":true}`, w.as("shop")).is(200).field("unpublished", true)
	}
	elsewhen := strings.NewReplacer(day, otherDay, url.QueryEscape(day), url.QueryEscape(otherDay)).Replace
	ways := map[string]func(string, string, asked) reply{"http": w.overHTTP, "api": w.overAPIPort, "batch": w.inBatch, "socket": w.overSocket}
	named := 0
	for _, row := range rights {
		method, _, _ := strings.Cut(row.call, " ")
		w.nextHolder()
		r := row.ask(w)
		unknown := asked{path: elsewhen(r.path), body: elsewhen(r.body), headers: r.headers}
		if unknown.path == r.path && unknown.body == r.body {
			for _, column := range []string{"none", "shop'"} { // buyers keep what they have
				if got := w.overHTTP(w.as(column), method, r); strings.Contains(string(got.body), day) {
					t.Errorf("%s %s shows the event to %s: %.300s", row.call, row.about, column, got.body)
				}
			}
			continue
		}
		named++
		for way, send := range ways {
			if row.only != "" && !slices.Contains(strings.Fields(row.only), way) {
				continue
			}
			for _, column := range []string{"none", "buyer", "shop'"} {
				got, want := send(w.as(column), method, r), send(w.as(column), method, unknown)
				if got.status != want.status || elsewhen(string(got.body)) != string(want.body) {
					t.Errorf("%s %s %s for %s: %d %.300s\nwant %d %.300s", way, row.call, row.about, column, got.status, got.body, want.status, want.body)
				}
			}
		}
		got := w.overHTTP(w.as("shop"), method, r)
		want := strings.Fields(row.want)[slices.Index(rightsColumns, "shop")]
		if method == "POST" && strings.HasSuffix(row.call, "/renewals") {
			want = "400" // subscribers could not open their links
		}
		if caching := got.header.Get("Cache-Control"); fmt.Sprint(got.status) != want || method == "GET" && !strings.Contains(caching, "no-store") {
			t.Errorf("%s %s for its shop: %d, want %s; Cache-Control: %s", row.call, row.about, got.status, want, caching)
		}
	}
	if named < 25 {
		t.Errorf("only %d calls name an event", named)
	}
	for name, row := range socketRights {
		if frame := row.frame(w); strings.Contains(frame, day) {
			c := w.h.dial(live.ProtocolJSON, w.as("buyer"))
			c.send("%s", frame)
			c.send("%s", elsewhen(frame))
			if got, want := c.read(), c.read(); elsewhen(string(got.body)) != string(want.body) {
				t.Errorf("the frame %s gets %s, want %s", name, got.body, want.body)
			}
		}
	}
}

func TestPublishingAndUnpublishing(t *testing.T) {
	h, shop, _ := limitedServer(t, CallerLimits{})
	id, _, signing := h.key(`{"name":"site","role":"shop"}`, h.adminHeader())
	ann := bearer(id, signing, "ann", jwt.MapClaims{"venues": "club"})
	h.putChart("club", hallChart(10))
	const event, path = "club:2099-01-01", "/v1/events/club:2099-01-01"
	h.post("/v1/events", `{"venue_id":"club","event_date":"2099-01-01","chart_id":"club","name":"Secret gig","unpublished":true`+noCharge+"}", shop).is(201)

	h.get("/v1/events?q=secret", shop).count("items", 1).hasHeader("Cache-Control", neverStored)
	h.get("/v1/events?q=secret").count("items", 0)
	h.get("/v1/events?limit=1&to=2099-01-01&venue_id=club").count("items", 0).field("next", nil)
	h.get("/v1/charts/club", shop).is(200).hasHeader("Cache-Control", neverStored)
	h.get("/v1/charts/club", ann).fails(404, "unknown_chart")

	h.patch(path, `{"unpublished":false}`, shop).is(200).field("unpublished", nil)
	h.get("/v1/events?q=secret").count("items", 1).hasHeader("Cache-Control", "no-cache, max-age=0")
	h.get("/v1/charts/club").is(200).hasHeader("Cache-Control", "public, no-cache, max-age=0")
	hold := h.claim(event, "ann", `"seat_ids":["s1"]`, ann, "Idempotency-Key: one").is(201)
	visitor, staff := h.dial(live.ProtocolJSON), h.dial(live.ProtocolJSON, shop)
	for _, c := range []*client{visitor, staff} {
		c.send(`{"id":1,"subscribe":{"event_id":%q}}`, event)
		c.response(1, "snapshot")
	}

	h.patch(path, `{"unpublished":true}`, shop).is(200)
	h.claim(event, "bob", `"seat_ids":["s2"]`, shop).is(201)
	visitor.rejected(1, "unknown_event") // in place of the change
	staff.next("delta")
	h.claim(event, "ann", `"seat_ids":["s1"]`, ann, "Idempotency-Key: one").is(201).field("hold_id", hold.str("hold_id"))
	h.claim(event, "ann", `"seat_ids":["s3"]`, ann, "Idempotency-Key: one").fails(404, "unknown_event")
	h.claim(event, "ann", `"seat_ids":["none"]`, ann, "Idempotency-Key: two").fails(404, "unknown_event")
	h.dial(live.ProtocolJSON, ann).follow(1, "hold_id", hold.str("hold_id"))
	booking := h.payWith(hold.str("hold_id"), `{"method":"sandbox"}`, ann).is(201).location()
	h.get(booking+"/tickets", ann).is(200).count("items", 1)
}

// adminHeader makes an admin key past the API.
func (h *testServer) adminHeader() string {
	return "Authorization: Bearer " + must(h.engine.Access().Create(h.Context(), accessKey("admin"))).Secret
}

func TestUnpublishedEventInQueues(t *testing.T) {
	h := newServer(t, config(func(c *Config) { c.People.Hold = true }))
	room := fmt.Sprintf(`,"series":"tour","onsale_at":%q,"waiting_room":{"max_active":5,"new_per_minute":60}`, time.Now().Add(time.Hour).UTC().Format(time.RFC3339))
	hidden, first := h.event("2099-01-01", room+`,"unpublished":true`), h.event("2099-01-02", room)
	id, _, signing := h.key(`{"name":"web","role":"shop"}`)
	ann := bearer(id, signing, "ann", jwt.MapClaims{"events": []string{first, hidden}})
	h.post("/v1/events/"+first+"/queue", fmt.Sprintf(`{"nights":[%q]}`, hidden), ann).fails(404, "unknown_event")
	h.post("/v1/events/"+first+"/queue", `{}`, ann).is(201).field("event_id", first).lacks(hidden)
	h.claim(first, "ann", `"seat_ids":["s1"]`, ann).fails(403, "check_required")
	h.claim(hidden, "ann", `"seat_ids":["s1"]`, ann).fails(404, "unknown_event")
}
