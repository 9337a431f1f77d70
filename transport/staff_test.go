package transport

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/mail"
)

func (w *rightsWorld) newStaff() asked {
	return asked{path: "/v1/staff", body: fmt.Sprintf(`{"email":"%s@example.org","name":"Ada","role":"door"}`, w.holder)}
}

func listedStaff(body string) func(*rightsWorld) asked {
	return func(w *rightsWorld) asked {
		return asked{path: "/v1/staff/" + doorStaff(w.T, w.e, w.holder), body: body}
	}
}

func doorStaff(t *testing.T, e *engine.Engine, name string) (id string) {
	return must(e.Access().AddStaff(t.Context(), access.NewStaff{Email: name + "@example.org", Name: name, Role: access.Door})).StaffID
}

func (w *rightsWorld) linkByMail() asked {
	return asked{path: "/v1/sign-in/mail", body: fmt.Sprintf(`{"email":"%s@example.org"}`, w.holder)}
}

// staffServer is a node with keys that sends mail.
type staffServer struct {
	*testServer
	box   *enginetest.Mailbox
	admin string
}

const adaOnTheList = `{"email":" Ada@Example.org","name":"Ada","role":"box-office","venues":["hall","arena"]}`

func newStaffServer(t *testing.T) staffServer {
	box := new(enginetest.Mailbox)
	h := newServer(t, onlyNode, withClock, allowOrigins("https://shop.example"), engineConfig(func(c *engine.Config) { c.Mail = box }),
		config(func(c *Config) { c.SignIn.SessionLength = 8 * time.Hour }))
	return staffServer{h, box, h.keyOf(access.Admin)}
}

func (h staffServer) sent(n int) []*mail.Message {
	h.Helper()
	enginetest.Drain(h, h.engine)
	messages := h.box.Take()
	if len(messages) != n {
		h.Fatalf("%d messages were sent, want %d", len(messages), n)
	}
	return messages
}

func (h staffServer) askForLink(address string, headers ...string) reply {
	return h.post("/v1/sign-in/mail", fmt.Sprintf(`{"email":%q,"language":"de"}`, address), headers...)
}

func (h staffServer) openLink() signedIn { return sessionOf(h.signInWith("link", h.sent(1)[0].Link)) }

func (h staffServer) block(s signedIn) reply {
	return h.post(testSeats, `{"action":"block","seat_ids":["s0"]}`, s.headers()...)
}

func TestStaffSignInByMail(t *testing.T) {
	h := newStaffServer(t)
	h.get("/v1/sign-in").field("mail", true)
	key := h.newKey(access.NewKey{Name: "former", Role: access.Admin})
	id := h.post("/v1/staff", adaOnTheList, "Authorization: Bearer "+key.Secret).is(201).str("staff_id")
	h.delete("/v1/keys/"+key.KeyID+"?dependents=keep", h.admin).is(204)
	h.get("/v1/staff", h.admin).count("items", 1).fields(fields{"items.0.staff_id": id, "items.0.email": "ada@example.org"})
	first := h.sent(1)[0]
	h.clock.Advance(24*time.Hour - time.Minute)
	ada := sessionOf(h.signInWith("link", first.Link))
	ada.fields(fields{"subject": id, "role": "box-office", "venues": "[arena hall]", "key_id": nil})
	h.block(ada).is(200)
	h.get("/v1/audit?about=/seats", h.admin).field("items.0.name", "Ada")

	h.askForLink("ADA@example.ORG ").is(202)
	h.askForLink("ada@example.org").is(202)
	links := h.sent(2)
	if m := links[0]; m.Kind != mail.StaffSignIn || m.To != "ada@example.org" || m.Name != "Ada" || m.Language != "de" || m.ExpiresAt.Sub(h.clock.Now()).Round(time.Minute) != 15*time.Minute {
		t.Errorf("the message is %+v", m)
	}
	h.clock.Advance(14 * time.Minute)
	for _, s := range []signedIn{ada, sessionOf(h.signInWith("link", links[0].Link))} {
		s.require(s.raw.Cookies()[0].MaxAge == 8*3600, "the cookie is %s", s.raw.Cookies()[0])
	}
	h.signInWith("link", links[0].Link).fails(401, "unauthenticated")
	h.clock.Advance(time.Minute)
	h.signInWith("link", links[1].Link).fails(401, "unauthenticated")
}

func TestStaffLinkRequestRevealsNothing(t *testing.T) {
	h := newStaffServer(t)
	doorStaff(t, h.engine, "ada")
	h.sent(1)
	h.askForLink("ada@example.org", "Origin: https://shop.example").fails(403, "origin_not_allowed")
	h.askForLink("ada").invalid("email")
	for address, messages := range map[string]int{"ada@example.org": 5, "bob@example.org": 0} {
		before := h.engine.Admin().Status()[0].Applied
		for range 5 {
			h.askForLink(address).is(202).members()
		}
		h.askForLink(strings.ToUpper(address)).fails(429, "rate_limited")
		h.sent(messages)
		if wrote := h.engine.Admin().Status()[0].Applied != before; wrote != (messages > 0) {
			t.Errorf("%s has written to the log: %t", address, wrote)
		}
	}
}

func TestStaffWithoutMail(t *testing.T) {
	h := staffServer{testServer: newServer(t, onlyNode, noEvent)}
	h.get("/v1/sign-in").field("mail", nil)
	path := h.ops().post("/v1/staff", adaOnTheList, asOperator).is(201).location()
	h.ops().get("/v1/sessions").count("items", 0)
	h.askForLink("ada@example.org").fails(409, "mail_off")
	h.ops().patch(path, `{"role":"admin","venues":[]}`, asOperator).is(200).count("venues", 0)
	h.ops().delete(path, asOperator).is(204)
	h.ops().delete(path, asOperator).fails(404, "unknown_staff")
}

func TestStaffChangesEndSessions(t *testing.T) {
	for change, ends := range map[string]bool{
		`{"email":"king@example.org"}`: true, `{"role":"shop"}`: true, `{"venues":["hall"]}`: true,
		`{"name":"Ada King","email":"ADA@example.org","role":"Box Office","venues":["arena","hall"]}`: false,
	} {
		h := newStaffServer(t)
		path := h.post("/v1/staff", adaOnTheList, h.admin).is(201).location()
		ada := h.openLink()
		h.askForLink("ada@example.org").is(202)
		unused := h.sent(1)[0].Link
		changed := h.patch(path, change, h.admin).is(200)
		if ends {
			h.block(ada).fails(401, "unauthenticated")
			h.signInWith("link", unused).fails(401, "unauthenticated")
			h.askForLink(changed.str("email")).is(202)
			ada = h.openLink()
			ada.fields(fields{"role": changed.str("role"), "venues": changed.str("venues")})
		}
		h.patch(path, change, h.admin).sameAs(changed) // a retry spares the new session
		h.block(ada).is(200)
	}
}

func TestStaffAdminDoesNotOutlastTheirRemoval(t *testing.T) {
	h := newStaffServer(t)
	added := h.post("/v1/staff", `{"email":"ada@example.org","name":"Ada","role":"admin"}`, h.admin).is(201)
	ada := h.openLink()
	bystander := h.sessionFor("admin")
	linkBy := func(s signedIn) string {
		return h.post("/v1/sessions", `{"name":"Spare","role":"admin"}`, s.headers()...).is(201).field("subject", added.str("staff_id")).str("token")
	}
	spare := sessionOf(h.signInWith("link", linkBy(ada)))
	unused := linkBy(spare)
	h.delete(added.location(), ada.headers()...).is(204)
	h.delete(added.location(), h.admin).is(204)
	h.block(ada).fails(401, "unauthenticated")
	h.block(spare).fails(401, "unauthenticated")
	h.signInWith("link", unused).fails(401, "unauthenticated")
	h.block(bystander).is(200)
	h.askForLink("ada@example.org").is(202)
	h.sent(0)
}

func TestStaffRetriesAndConflicts(t *testing.T) {
	const key = "Idempotency-Key: k"
	h := newStaffServer(t)
	added := h.post("/v1/staff", adaOnTheList, h.admin, key).is(201)
	h.post("/v1/staff", adaOnTheList, h.admin, key).is(201).equals(string(added.body))
	h.post("/v1/staff", adaOnTheList, h.admin).fails(409, "staff_exists")
	h.patch(added.location(), `{"role":"door"}`, h.admin).is(200)
	h.post("/v1/staff", adaOnTheList, h.admin, key).is(201).field("role", "door")
	h.post("/v1/staff", `{"email":"bob@example.org","name":"Bob","role":"door"}`, h.admin, key).fails(422, "idempotency_mismatch")
	h.sent(1)

	bob := "/v1/staff/" + doorStaff(t, h.engine, "bob")
	h.patch(bob, `{"email":"ADA@example.org"}`, h.admin).fails(409, "staff_exists")
	for field, body := range map[string]string{
		"email": `{"email":"Bob <bob@example.org>"}`, "name": `{"name":" "}`, "role": `{"role":"gateway"}`,
		"venues": `{"role":"admin","venues":["hall"]}`, "venues[0]": `{"venues":["Town Hall"]}`,
	} {
		h.patch(bob, body, h.admin).invalid(field)
	}
	h.delete(added.location(), h.admin).is(204)
	h.post("/v1/staff", adaOnTheList, h.admin, key).fails(404, "unknown_staff")
	h.patch(added.location(), `{"role":"door"}`, h.admin).fails(404, "unknown_staff")
	h.post("/v1/staff", adaOnTheList, h.admin).is(201).lacks(added.str("staff_id"))
}

func TestStaffListIsFull(t *testing.T) {
	t.Parallel()
	h := newServer(t, onlyNode, noEvent)
	for i := range 5000 {
		doorStaff(t, h.engine, fmt.Sprint(i))
	}
	h.post("/v1/staff", adaOnTheList).fails(409, "too_many_staff")
}
