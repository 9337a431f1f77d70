package transport

import (
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
)

const hallDraft = "/v1/charts/hall/draft"

// draftWith returns the body of a save, with more fields.
func draftWith(more string) string {
	return `{"name":"Hall","seats":3,"edited":true,"design":{"rows":["<A>"]}` + more + `}`
}

func (a reply) asIfRevision() string { return fmt.Sprintf(`,"if_revision":%q`, a.str("revision")) }

func TestDraftsOverHTTP(t *testing.T) {
	h := newServer(t)
	key := h.keyOf(access.Shop, "hall")
	base := fmt.Sprintf(`,"base_sha256":%q`, strings.Repeat("ab", 32))
	h.get(hallDraft, key).fails(404, "unknown_draft")
	first := h.put(hallDraft, draftWith(`,"pictures":{"plan":"data:image/webp;base64,AAAA"}`), key, "Idempotency-Key: first").is(200)
	h.put(hallDraft, draftWith(base), key).fails(409, "draft_changed").field("outcome", "not_applied")
	second := h.put(hallDraft, draftWith(base+first.asIfRevision()), key).is(200).fields(fields{"name": "Hall", "seats": 3, "edited": true, "saved_by": "n"})
	h.put(hallDraft, draftWith(base+first.asIfRevision()), key).is(200).equals(string(second.body))
	h.get(hallDraft, key).is(200).hasHeader("Cache-Control", neverStored).
		fields(fields{"revision": second.str("revision"), "design.rows.0": "<A>", "pictures.plan": "data:image/webp;base64,AAAA"})

	h.put("/v1/charts/hall.gala/draft", draftWith(""), key).is(200)
	h.get("/v1/drafts?q=hall&limit=1", key).is(200).hasHeader("Cache-Control", neverStored).field("next", "hall").lacks("design")
	h.get("/v1/drafts?after=hall", key).is(200).count("items", 1).field("items.0.chart_id", "hall.gala")

	h.delete(hallDraft+"?if_revision="+first.str("revision"), key).fails(409, "draft_changed")
	h.delete(hallDraft+"?if_revision="+second.str("revision"), key, "Idempotency-Key: last").is(204)
	h.delete(hallDraft, key).fails(404, "unknown_draft")
	h.get("/v1/charts/hall").is(200)
}

func TestAutosavesAreNotAudited(t *testing.T) {
	h := newServer(t)
	key := h.keyOf(access.Admin)
	saved := h.put(hallDraft, draftWith(""), key).is(200)
	for range 3 {
		saved = h.put(hallDraft, draftWith(saved.asIfRevision()), key).is(200)
	}
	h.delete(hallDraft, key).is(204)
	h.get("/v1/audit", key).is(200).occurs("PUT "+hallDraft, 1).occurs("DELETE "+hallDraft, 1)
}

func TestInvalidDrafts(t *testing.T) {
	h := newServer(t)
	for field, body := range map[string]string{
		"name": `{"seats":0,"edited":false,"design":{}}`, "edited": `{"name":"","seats":0,"design":{}}`, "design": `{"name":"","seats":0,"edited":false,"design":[]}`,
		"pictures.a": draftWith(`,"pictures":{"a":"javascript:1"}`), "if_revision": draftWith(`,"if_revision":"1"`), "color": draftWith(`,"color":1`), "body": `{`,
	} {
		h.put(hallDraft, body).invalid(field)
	}
	h.put(hallDraft, draftWith(""), "Content-Type: text/csv").fails(415, "unsupported_media_type")
	h.announce("PUT", hallDraft, 30<<20).fails(413, "too_large")
	h.announce("PUT", hallDraft, 1<<20, h.keyOf(access.Shop, "arena")).fails(403, "forbidden")
}

// TestLargeDraftFromAnotherOrigin is what a designer sends that is embedded in another website.
func TestLargeDraftFromAnotherOrigin(t *testing.T) {
	h := newServer(t, allowOrigins("https://platform.example")).unchecked()
	key := h.keyOf(access.Shop, "hall")
	origin := "Origin: https://platform.example"
	asJSON := "Content-Type: application/json"
	photo := make([]byte, 2<<20) // does not compress, so it takes many entries of the log
	_, _ = rand.NewChaCha8([32]byte{}).Read(photo)
	url := "data:image/jpeg;base64," + base64.StdEncoding.EncodeToString(photo)
	h.call("OPTIONS", hallDraft, "", origin, "Access-Control-Request-Method: PUT").is(204).hasHeader("Access-Control-Allow-Origin", "https://platform.example")
	h.put(hallDraft, draftWith(`,"pictures":{"plan":"`+url+`"}`), key, origin, asJSON).is(200).hasHeader("Access-Control-Allow-Origin", "https://platform.example")
	if got := h.get(hallDraft, key, origin).is(200).hasHeader("Access-Control-Allow-Origin", "https://platform.example"); got.str("pictures.plan") != url {
		t.Error("the picture has changed")
	}
}

// TestPublishingOverHTTP previews a new version, stores it, and moves an event to it.
func TestPublishingOverHTTP(t *testing.T) {
	h := newServer(t)
	pit := chart.Area{AreaID: "pit", Name: "Pit", Category: "gold", Capacity: 5}
	old := h.put("/v1/charts/dome?if_sha256=none", string(hallChart(4, pit).Encode())).is(201).str("sha256")
	const free, sold = "dome:2099-01-01", "dome:2099-01-02"
	for _, date := range []string{"2099-01-01", "2099-01-02"} {
		h.post("/v1/events", `{"venue_id":"dome","chart_id":"dome","event_date":"`+date+`"}`).is(201)
	}
	h.claim(free, "ann", `"seat_ids":["s0"]`).is(201)
	h.claim(sold, "ann", `"seat_ids":["s3"],"areas":[{"area_id":"pit","quantity":2}]`).is(201)
	next := hallChart(3)
	next.Sections[0].Name = "Stalls"
	body := string(next.Encode())

	preview := "/v1/charts/dome?dry_run=true&event_id=" + free + "&event_id=" + sold
	h.put(preview+"&event_id=dome:2099-01-03", body).is(200).fields(fields{
		"moves.0.possible": true, "moves.0.removed_seats": 1, "moves.0.relabeled.0": "s0", "moves.0.warnings.0.where": "prices.gold",
		"moves.1.possible": false, "moves.1.conflicts.0.seat_id": "s3", "moves.1.conflicts.0.status": "held", "moves.1.areas.0.area_id": "pit",
		"moves.1.problem.code": "seats_unavailable", "moves.2.problem.code": "unknown_event",
	})
	h.put("/v1/charts/dome?event_id="+free, body).invalid("event_id")
	h.put(preview+strings.Repeat("&event_id="+free, 19), body).invalid("event_id")

	h.put("/v1/charts/dome?if_sha256=none", body).fails(409, "chart_replaced")
	sum := h.put("/v1/charts/dome?if_sha256="+old, body).is(201).str("sha256")
	h.put("/v1/charts/dome?if_sha256="+old, body).is(200)
	h.put("/v1/charts/dome?if_sha256="+old, string(hallChart(5).Encode())).fails(409, "chart_replaced")
	newest := h.put("/v1/charts/dome?if_sha256="+sum, string(hallChart(5).Encode())).is(201).str("sha256")

	move := `{"chart_id":"dome","chart_sha256":"` + sum + `"`
	h.post("/v1/events/"+free+"/chart", move+`,"dry_run":true}`).is(200).field("chart_move.relabeled.0", "s0")
	h.post("/v1/events/"+free+"/chart", move+"}").is(200).field("chart_sha256", sum)
	h.get("/v1/charts/dome/versions?limit=1&consistency=leader").is(200).fields(fields{"items.0.sha256": newest, "items.0.current": true, "next": newest}).present("items.0.stored_at")
	h.get("/v1/charts/dome/versions?after=" + newest).is(200).fields(fields{"items.0.events": 1, "items.1.events": 1, "items.1.standing": 5, "items.1.current": false})
	h.get("/v1/charts/none/versions").fails(404, "unknown_chart")
	h.get("/v1/events?chart_id=dome").is(200).count("items", 2)
	h.get("/v1/events?chart_sha256="+old).is(200).count("items", 1).field("items.0.event_id", sold)

	h.put(preview, body, h.keyOf(access.Shop, "arena")).fails(404, "unknown_event")
}
