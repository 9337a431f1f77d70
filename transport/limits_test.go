package transport

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// limitedServer has keys, and returns the headers of a shop and of buyers.
func limitedServer(t *testing.T, l CallerLimits) (h *testServer, shop string, buyer func(holder string) string) {
	t.Helper()
	h = newServer(t, config(func(c *Config) {
		c.Limits.Callers = l
		c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	}))
	id, shop, signing := h.key(`{"name":"web","role":"shop"}`)
	return h, shop, func(holder string) string { return bearer(id, signing, holder, forTestEvent) }
}

func TestReleasedHoldsAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, shop, buyer := limitedServer(t, CallerLimits{HolderHolds: 12})
		holdAndRelease := func(times int, caller string) {
			for range times {
				h.delete(h.post("/v1/reservations", reservation("s1"), caller).is(201).location(), caller).is(204)
			}
		}
		ann := buyer("ann")
		holdAndRelease(12, ann)
		for _, a := range []reply{h.post("/v1/reservations", reservation("s1"), ann), h.inBatch("POST", "/v1/reservations", reservation("s1"), ann)} {
			a.fails(429, "rate_limited").has("holder-holds").require(a.header.Get("Retry-After") != "", "want Retry-After")
		}
		holdAndRelease(30, shop) // the shop does it for all its buyers
	})
}

// The burst is ten calls.
func TestExpectCountsOnce(t *testing.T) {
	h, _, buyer := limitedServer(t, CallerLimits{HolderCalls: 1})
	port := h.apiPort()
	ann := buyer("ann")
	for range 10 {
		port.post("/v1/reservations", "{}", ann, "Expect: 100-continue").fails(400, "bad_request")
	}
	for try := 0; port.post("/v1/reservations", "{}", ann, "Expect: 100-continue").status != 429; try++ {
		if try == 100 {
			t.Fatal("such calls are not counted")
		}
	}
}

// TestCallsAreLimited makes calls in each of the ways that there are, until they are rejected.
func TestCallsAreLimited(t *testing.T) {
	h, _, buyer := limitedServer(t, CallerLimits{HolderCalls: 1, AddressCalls: 3, HolderJoins: 1})
	api := h.apiPort()
	claim := reservation("none")
	for i, c := range []struct {
		send               func(method, path, body string, headers ...string) reply
		method, path, body string
		spoil              string // makes the token invalid
	}{
		{h.call, "POST", "/v1/reservations", claim, ""},
		{api.call, "POST", "/v1/reservations", claim, ""},
		{h.inBatchUnlessLimited, "POST", "/v1/reservations", claim, ""},
		{h.call, "GET", testSeats, "", ""},
		{api.call, "GET", testSeats, "", ""},
		{h.inBatchUnlessLimited, "GET", "/v1/events", "", ""},
		{h.call, "GET", "/v1/caller", "", "x"},
	} {
		headers := []string{buyer(fmt.Sprint("buyer", i)) + c.spoil, fmt.Sprint("X-Forwarded-For: 198.51.100.", i+1)}
		var a reply
		passed := -1
		begun := time.Now()
		for ; passed < 100 && a.status != 429; passed++ {
			a = c.send(c.method, c.path, c.body, headers...)
		}
		most := 30 + int(3*time.Since(begun).Seconds()) // an address's burst, and what it has earned meanwhile
		a.fails(429, "rate_limited").hasHeader("Retry-After", "1").require(passed >= 5 && passed <= most, "way %d: %d calls went through, want 5 to %d", i, passed, most)
	}
}

// inBatchUnlessLimited is like inBatch, but the batch itself may be rate-limited.
func (h *testServer) inBatchUnlessLimited(method, path, body string, headers ...string) reply {
	a := h.post("/v1/batch", `{"calls":[`+frameOf(1, method, path, body)+`]}`, headers...)
	if a.status != 200 {
		return a
	}
	return replyInFrame(h.T, []byte(a.shown("answers.0")))
}

// TestSocketsAreLimited: a page opens its websocket without a token, and sends that later.
func TestSocketsAreLimited(t *testing.T) {
	h, _, buyer := limitedServer(t, CallerLimits{HolderSockets: 1, AddressSockets: 3})
	const from = "X-Forwarded-For: 198.51.100.1"
	one := h.dial("", from)
	two := h.dial("", from)
	three := h.dial("", from)
	h.dialStatus(429, "", from)
	one.authenticate(1, buyer("ann")).response(1, "ok")
	one.authenticate(1, buyer("ann")).response(1, "ok") // a renewed token does not count twice
	two.authenticate(1, buyer("ann")).rejected(1, "rate_limited")
	one.ws.Close()
	three.ws.Close()
	h.eventually("a closed websocket no longer counts", func() bool { return two.authenticate(1, buyer("ann")).read().at("ok") == true })
}

// TestNobodyIsLimitedWithoutKeys: rate limits apply only once there are keys.
func TestNobodyIsLimitedWithoutKeys(t *testing.T) {
	h := newServer(t, config(func(c *Config) { c.Limits.Callers = CallerLimits{HolderCalls: 1, AddressCalls: 1, KeyCalls: 1} }))
	for range 100 {
		h.get("/v1/events").is(200)
	}
}

func TestSetLimit(t *testing.T) {
	var l CallerLimits
	if err := l.Set("holder-calls", 7); err != nil || l.HolderCalls != 7 {
		t.Error(l, err)
	}
	if err := l.Set("calls", 7); err == nil || !strings.Contains(err.Error(), "holder-calls") {
		t.Error(err)
	}
}
