package transport

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine/access"
)

const hallWebhooks = "/v1/venues/hall/webhooks"

// webhook adds a webhook of the venue hall, which has no bookings, so nothing is sent.
func (h *testServer) webhook(name string, headers ...string) reply {
	h.Helper()
	return h.post(hallWebhooks, fmt.Sprintf(`{"url":"https://%s.example/"}`, name), headers...).is(201)
}

func TestRevokedKeyTakesItsDependents(t *testing.T) {
	h := newStaffServer(t)
	bystander := h.webhook("bystander", h.admin)
	leakedID, leaked, _ := h.key(`{"name":"leaked","role":"admin"}`, h.admin)

	// The chain passes a key that is revoked already, a member of staff, and her session.
	middleID, middle, _ := h.key(`{"name":"middle","role":"admin"}`, leaked)
	person := h.post("/v1/staff", `{"email":"ada@example.org","name":"Ada","role":"admin"}`, middle).is(201)
	h.delete("/v1/keys/"+middleID+"?dependents=keep", leaked).is(204)
	ada := h.openLink()
	lastID, last, _ := h.key(`{"name":"last","role":"shop"}`, ada.headers()...)
	hook := h.webhook("thief", last)

	path := "/v1/keys/" + leakedID
	h.delete(path, h.admin).fails(409, "has_dependents").count("dependents", 3).has(lastID, person.str("staff_id"), hook.str("webhook_id"))
	h.delete(path+"?dependents=some", h.admin).invalid("dependents")
	h.get("/v1/keys", leaked).is(200)

	for range 2 {
		h.delete(path+"?dependents=revoke", h.admin).is(204)
	}
	h.delete(path, h.admin).is(204)
	for _, ended := range [][]string{{leaked}, {last}, ada.headers()} {
		h.get("/v1/feed", ended...).fails(401, "unauthenticated")
	}
	h.get("/v1/staff", h.admin).count("items", 0)
	h.get(hallWebhooks, h.admin).count("items", 1).field("items.0.webhook_id", bystander.str("webhook_id"))
}

func TestRotationKeepsDependents(t *testing.T) {
	h := newStaffServer(t)
	oldID, old, _ := h.key(`{"name":"ops","role":"admin"}`, h.admin)
	_, next, _ := h.key(`{"name":"ops","role":"admin"}`, old)
	h.webhook("next", next)
	h.delete("/v1/keys/"+oldID, next).is(204) // a key is no dependent for its own call
	h.get("/v1/keys", next).is(200)

	shopID, shop, _ := h.key(`{"name":"web","role":"shop","venues":["hall"]}`, next)
	hook := h.webhook("shop", shop).location()
	path := "/v1/keys/" + shopID
	h.delete(path+"?dependents=keep", next).is(204)
	h.get(hook, shop).fails(401, "unauthenticated")
	h.get(hook, next).is(200)

	// What was kept can still be listed and revoked.
	h.delete(path, next).fails(409, "has_dependents").count("dependents", 1)
	h.delete(path+"?dependents=revoke", next).is(204)
	h.get(hook, next).fails(404, "unknown_webhook")
}

func TestRedirectingMakesADependent(t *testing.T) {
	h := newStaffServer(t)
	hook := h.webhook("shop", h.admin).location()
	person := h.post("/v1/staff", adaOnTheList, h.admin).is(201).location()
	for _, change := range []struct {
		method, path, body string
		status             int
	}{
		{"PATCH", hook, `{"news":true}`, 204},
		{"PATCH", person, `{"name":"Ada L."}`, 204},
		{"PATCH", hook, `{"url":"https://thief.example/"}`, 409},
		{"POST", hook + "/rotate-secret", `{}`, 409},
		{"PATCH", person, `{"email":"eve@example.org"}`, 409},
		{"PATCH", person, `{"role":"shop"}`, 409},
	} {
		id, key, _ := h.key(`{"name":"leaked","role":"admin"}`, h.admin)
		h.call(change.method, change.path, change.body, key).is(200)
		revocation := h.delete("/v1/keys/"+id, h.admin)
		revocation.require(revocation.status == change.status, "want %d after %s", change.status, change.body)
	}
}

func TestDeletedWebhookIsNoDependent(t *testing.T) {
	h := newStaffServer(t)
	id, key, _ := h.key(`{"name":"web","role":"shop"}`, h.admin)
	const sameID = "Idempotency-Key: k"
	h.delete(h.webhook("first", key, sameID).location(), key).is(204)
	h.webhook("second", h.admin, sameID)
	h.delete("/v1/keys/"+id, h.admin).is(204)
}

func TestRemovedStaffTakeTheirDependents(t *testing.T) {
	h := newStaffServer(t)
	person := h.post("/v1/staff", `{"email":"ada@example.org","name":"Ada","role":"admin"}`, h.admin).is(201).location()
	ada := h.openLink()
	id, key, _ := h.key(`{"name":"spare","role":"admin"}`, ada.headers()...)
	h.delete("/v1/sign-in", ada.headers("Origin: "+h.url)...).is(204)

	// By now the session is forgotten.
	h.clock.Advance(2 * access.DefaultSessionLength)
	h.askForLink("ada@example.org").is(202)
	h.sent(1)
	h.webhook("shop", h.admin)

	h.delete(person, h.admin).fails(409, "has_dependents").count("dependents", 1).fields(fields{"dependents.0.id": id, "dependents.0.kind": "key", "dependents.0.name": "spare"})
	h.delete(person+"?dependents=revoke", h.admin).is(204)
	h.get("/v1/keys", key).fails(401, "unauthenticated")
}

func TestRevokedSessionTakesItsDependents(t *testing.T) {
	h := newStaffServer(t)
	stolen := must(h.engine.Access().SignIn(t.Context(), access.Person{Name: "Ada", Role: access.Admin}, access.MaxSessionLength))
	thief := []string{"Cookie: usher_" + stolen.SessionID + "=" + stolen.Secret, "Usher-Session: " + stolen.SessionID}
	linkBy := func(headers []string) string {
		return h.post("/v1/sessions", `{"name":"Spare","role":"admin"}`, headers...).is(201).str("token")
	}
	_, key, _ := h.key(`{"name":"spare","role":"admin"}`, sessionOf(h.signInWith("link", linkBy(thief))).headers()...)

	// The session that created the key is forgotten when the next link is made.
	h.clock.Advance(2 * access.DefaultSessionLength)
	unused := linkBy(thief)

	path := "/v1/sessions/" + stolen.SessionID
	h.delete(path, h.admin).fails(409, "has_dependents").count("dependents", 2)
	h.delete(path+"?dependents=revoke", h.admin).is(204)
	h.get("/v1/keys", key).fails(401, "unauthenticated")
	h.signInWith("link", unused).fails(401, "unauthenticated")
}

func TestDemotionAsksAboutDependents(t *testing.T) {
	h := newStaffServer(t)
	person := h.post("/v1/staff", `{"email":"ada@example.org","name":"Ada","role":"shop","venues":["hall"]}`, h.admin).is(201).location()
	hook := h.webhook("ada", h.openLink().headers()...).location()
	for _, loss := range []string{`{"role":"viewer"}`, `{"venues":["arena"]}`, `{"email":"eve@example.org"}`} {
		h.patch(person, loss, h.admin).fails(409, "has_dependents").count("dependents", 1)
	}
	for _, gain := range []string{`{"name":"Ada King"}`, `{"venues":["arena","hall"]}`, `{"role":"admin","venues":[]}`} {
		h.patch(person, gain, h.admin).is(200)
	}
	h.patch(person+"?dependents=some", `{"name":"Ada"}`, h.admin).invalid("dependents")

	h.patch(person+"?dependents=keep", `{"role":"viewer"}`, h.admin).is(200).field("role", "viewer")
	h.get(hook, h.admin).is(200)
	h.patch(person+"?dependents=revoke", `{"role":"viewer"}`, h.admin).is(200)
	h.get(hook, h.admin).fails(404, "unknown_webhook")
	h.patch(person, `{"role":"door"}`, h.admin).is(200)
	h.get("/v1/staff", h.admin).field("items.0.role", "door")
}
