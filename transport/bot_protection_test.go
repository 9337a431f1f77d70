package transport

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	altcha "github.com/altcha-org/altcha-lib-go/v2"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
)

// solve solves the challenge in a response, and returns the header with the solution.
func solve(a reply) string {
	a.t.Helper()
	var asked struct {
		Check struct{ Challenge altcha.Challenge }
	}
	a.fails(403, "check_required").field("check.kind", "work").decode(&asked)
	// The server's numbers begin at 1500.
	found := must(altcha.SolveChallenge(altcha.SolveChallengeOptions{Challenge: asked.Check.Challenge, DeriveKey: altcha.DeriveKeyPBKDF2(), CounterStart: 1500}))
	return CheckHeader + ": " + base64.StdEncoding.EncodeToString(must(json.Marshal(altcha.Payload{Challenge: asked.Check.Challenge, Solution: *found})))
}

func TestChallenge(t *testing.T) {
	protected := config(func(c *Config) { c.People = PeopleCheck{Hold: true} })
	h := newServer(t, protected)
	claim := func(h *testServer, holder, seat string, headers ...string) reply {
		t.Helper()
		return h.claim(testEventID, holder, `"seat_ids":["`+seat+`"]`, headers...)
	}

	// Without any key a shop's servers cannot be told from buyers, so all are challenged.
	solution := solve(claim(h, "ann", "s1"))
	claim(h, "ann", "s1", solution).is(201)
	claim(h, "ann", "s2", solution).is(201)
	claim(newServer(t, protected, onEngine(h.engine)), "ann", "s3", solution).is(201) // as after a restart
	for _, bad := range []struct{ holder, header string }{
		{"bob", solution}, {"ann", solution[:len(solution)-8]}, {"ann", CheckHeader + ": x"}, {"ann", CheckHeader + ": pass.AAAA"}, {"ann", CheckHeader + ": eyJ9"},
	} {
		claim(h, bad.holder, "s4", bad.header).fails(403, "check_required")
	}
	h.inBatch("POST", "/v1/reservations", reservation("s5")).fails(403, "check_required")
	h.inBatch("POST", "/v1/reservations", reservation("s5"), solution).is(201)

	// Once there are keys, a shop's server is not challenged, and its buyers are.
	id, shop, signing := h.key(`{"name":"web","role":"shop"}`)
	claim(h, "eve", "s11", shop).is(201)
	eve := bearer(id, signing, "eve", forTestEvent)
	claim(h, "eve", "s12", eve, solve(claim(h, "eve", "s12", eve))).is(201)
}

// TestClaimsUseTheirBatchsSolution: also those that are not decided together, but go through their route.
func TestClaimsUseTheirBatchsSolution(t *testing.T) {
	protected := config(func(c *Config) { c.People = PeopleCheck{Hold: true} })
	for name, server := range map[string]func(*testing.T) *testServer{
		"intercepted": func(t *testing.T) *testServer { return newServer(t, protected, answering(nil)) },
		"behind middleware": func(t *testing.T) *testServer {
			h := newServer(t, protected, routedCalls)
			return h.serve(http.HandlerFunc(h.server.Handler().ServeHTTP))
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := server(t)
			solution := solve(h.reserve("s1"))
			h.inBatch("POST", "/v1/reservations", reservation("s1")).fails(403, "check_required")
			h.inBatch("POST", "/v1/reservations", reservation("s1"), solution).is(201)

			ownHeader := frameOf(1, "POST", "/v1/reservations", reservation("s2"), CheckHeader+": wrong")
			h.batch([]string{ownHeader}, solution)[0].fails(403, "check_required")
		})
	}
}

// TestVerifier has a service that accepts each response once, as real ones do, and that fails for a while.
func TestVerifier(t *testing.T) {
	var used sync.Map
	var down atomic.Bool
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if down.Load() {
			w.WriteHeader(502)
			return
		}
		response := r.PostFormValue("response")
		_, host, _ := strings.Cut(response, " at ")
		_, again := used.LoadOrStore(response, true)
		good := !again && strings.HasPrefix(response, "human") && r.PostFormValue("secret") == "s3cret" && r.PostFormValue("remoteip") == "127.0.0.1"
		fmt.Fprintf(w, `{"success":%t,"error-codes":[],"action":"buy","hostname":%q}`, good, cmp.Or(host, "shop.example"))
	}))
	defer service.Close()
	h := newServer(t, func(s *setup) { s.engine.Mail = new(enginetest.Mailbox) }, config(func(c *Config) {
		c.People = PeopleCheck{Hold: true, Join: true, Verifier: Verifier{URL: service.URL, Name: "turnstile", SiteKey: "site", Action: "buy", Hostnames: []string{"shop.example"}, Secret: func() string { return "s3cret" }}}
	}))
	_, queued := h.roomEvent("2030-05-02", "", `{"max_active":10,"new_per_minute":60}`)
	nights, season := h.season(2040, "hall", "hall")
	h.patch("/v1/events/"+nights[0]+"/series", `{"channels":{"club":{"key":"club-key","seat_ids":["s0"]}}}`).is(200)
	id, shop, signing := h.key(`{"name":"web","role":"shop"}`)
	ann := bearer(id, signing, "ann", nil)
	hold := func(seat string, headers ...string) reply {
		return h.post("/v1/reservations", reservation(seat), append(headers, ann)...)
	}
	passOf := func(a reply) string { return CheckHeader + ": " + a.header.Get(CheckHeader) }

	hold("s1").fails(403, "check_required").field("check", "map[action:buy kind:verifier site_key:site verifier:turnstile]")
	hold("s1", CheckHeader+": bot").fails(403, "check_required")
	hold("s1", CheckHeader+": human at other.example").fails(403, "check_required")
	pass := passOf(hold("s1", CheckHeader+": human").is(201))
	held := hold("s2", pass).is(201).location()
	best := selection(`"best":{"quantity":1}`)
	h.patch(held, `{"seat_ids":["s4"]}`, ann).fails(403, "check_required")
	held = "/v1/reservations/" + h.patch(held, `{"seat_ids":["s4"]}`, ann, pass).is(200).str("hold_id")
	changed := h.patch(held, `{"seat_ids":["s6"]}`, ann, CheckHeader+": human who changes").is(200)
	h.post("/v1/quotes", best, ann, passOf(changed)).is(200)
	h.post("/v1/quotes", best, ann, passOf(h.post("/v1/quotes", best, ann, CheckHeader+": human who asks").is(200))).is(200)
	h.post("/v1/quotes", best, ann).fails(403, "check_required")
	h.post("/v1/quotes", best, ann, pass).is(200)
	h.post("/v1/quotes", selection(`"seat_ids":["s3"]`), ann).is(200)
	hold("s3", CheckHeader+": human").fails(403, "check_required")

	h.post(queued+"/queue", `{}`, ann, pass).fails(403, "check_required") // that pass is for the other event
	pass = passOf(h.post(queued+"/queue", `{}`, ann, CheckHeader+": human too").is(201))
	h.post(queued+"/queue", `{}`, ann, pass).is(200)
	h.patch(queued+"/room", `{"state":"paused"}`, shop).is(200)
	h.patch(queued, `{"channels":{"club":{"key":"club-key","seat_ids":["s0"]}}}`, shop).is(200)
	pass = passOf(h.post(queued+"/channel", clubKey, ann, CheckHeader+": human fan").is(200))
	request := h.post(queued+"/queue", clubKey, ann, pass).is(201).location() + "/request"
	h.put(request, `{"quantity":1}`, ann, passOf(h.put(request, `{"quantity":2}`, ann, CheckHeader+": human couple").is(200))).is(200)

	h.putChart("single", hallChart(1))
	full := h.post("/v1/events", fmt.Sprintf(`{"venue_id":%q,"event_date":"2030-05-03","chart_id":"single"}`, access.VenueOf(testEventID)), shop).is(201)
	h.post(full.location()+"/seats", `{"action":"block","seat_ids":["s0"]}`, shop).is(200)
	waits := h.post(full.location()+"/waitlist", `{"quantity":1}`, ann, CheckHeader+": human who waits").is(201)
	waits.require(waits.header.Get(CheckHeader) != "", "want a pass")

	h.patch(testEvent, `{"guest_checkout":true}`, shop).is(200)
	code := fmt.Sprintf(`{"event_id":%q,"email":"ann@example.org"}`, testEventID)
	h.post("/v1/guests/codes", code, passOf(h.post("/v1/guests/codes", code, CheckHeader+": human guest").is(202))).is(202)

	seasonSeats := season + "/seats"
	h.post(seasonSeats, clubKey, ann, passOf(h.post(seasonSeats, clubKey, ann, CheckHeader+": human member").is(200))).is(200)

	// While the service is down, browsers solve a challenge instead.
	down.Store(true)
	hold("s3", solve(hold("s3", CheckHeader+": human"))).is(201)
}

// An offer is a hold that needs no admission, so either setting guards the waiting list.
func TestWaitlistAsksForTheChallenge(t *testing.T) {
	for _, people := range []PeopleCheck{{Join: true}, {Hold: true}} {
		h := newServer(t, seats(2), config(func(c *Config) { c.People = people }))
		h.take(0, 1)
		list := testEvent + "/waitlist"
		party := `{"holder_id":"ann","quantity":1}`
		h.inBatch("POST", list, party).fails(403, "check_required")
		h.post(list, party, solve(h.post(list, party))).is(201)
	}
}

func TestRequestsAndChannelKeysAskForTheChallengeOfHolds(t *testing.T) {
	h := newServer(t, withRoom, config(func(c *Config) { c.People = PeopleCheck{Hold: true} }))
	h.queueUp(1)
	place := h.post(testEvent+"/queue", `{"holder_id":"ann"}`).is(201).location()
	h.put(place+"/request", `{"quantity":1}`).fails(403, "check_required")
	h.post(testEvent+"/channel", clubKey).fails(403, "check_required")
	h.post(testEvent+"/queue", clubKey, "Usher-Holder: ann").fails(403, "check_required")
	const join = `{"holder_id":"ann","request":{"quantity":1}}`
	h.post(testEvent+"/queue", join, solve(h.post(testEvent+"/queue", join))).is(200)
	h.delete(place + "/request").is(200)
}
