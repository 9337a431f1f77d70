package transport

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/usherhq/usher/transport/internal/content"
)

// cdn is a mock of a shared cache. No time passes in it, and it ignores which headers Vary names.
type cdn struct {
	origin *testServer
	keeps  func(http.Header) bool
	kept   map[string]reply
}

// fastly knows only private, s-maxage and max-age, and keeps all else for an hour.
// https://www.fastly.com/documentation/guides/full-site-delivery/caching/about-cache-control-headers
func fastly(h http.Header) bool { return !hasDirective(h, "private|max-age=0$") }

// cloudflare has a rule that makes the API eligible. CloudFront without a minimum TTL does the same.
// https://developers.cloudflare.com/cache/concepts/cache-control/
func cloudflare(h http.Header) bool {
	return h.Get("CDN-Cache-Control") != "" || !hasDirective(h, "private|no-store|no-cache|max-age=0$")
}

// forcedTTL is a cache whose operator has overridden Cache-Control. It still follows RFC 9111, 4.1.
func forcedTTL(h http.Header) bool { return strings.Join(h["Vary"], ",") != "*" }

func hasDirective(h http.Header, pattern string) bool {
	return regexp.MustCompile(pattern).MatchString(h.Get("Cache-Control"))
}

func (c *cdn) get(path string, headers ...string) reply {
	a, hit := c.kept[path]
	if !hit {
		a = must(c.origin.try("GET", path, http.NoBody, append(headers, fromAddress("203.0.113.9"))...))
		if (a.status == 200 || a.status == 404) && c.keeps(a.header) {
			c.kept[path] = a
		}
	}
	return a
}

func (h *testServer) behind(keeps func(http.Header) bool) *cdn {
	return &cdn{h, keeps, map[string]reply{}}
}

// behindEach returns an empty cache of each kind in front of each way to serve a read.
func (h *testServer) behindEach(kinds ...func(http.Header) bool) (all []*cdn) {
	for _, port := range []*testServer{h, h.mainPort(), h.apiPort()} {
		for _, keeps := range kinds {
			all = append(all, port.behind(keeps))
		}
	}
	return all
}

func TestCachesKeepNoPrivateResponse(t *testing.T) {
	h := newServer(t)
	booking := h.book("s0")
	_, shop, _ := h.key(`{"name":"web","role":"shop"}`)
	for _, c := range h.behindEach(fastly, cloudflare, forcedTTL) {
		a := c.get(booking, shop).is(200)
		a.require(hasDirective(a.header, "stale-if-error=0"), "CloudFront would serve it during an outage")
		c.get(booking).fails(401, "unauthenticated")
	}
	for _, c := range []*cdn{h.behind(fastly), h.behind(forcedTTL)} {
		const list = "/v1/bookings?event_id=" + testEventID
		c.get(list, shop, "Accept: text/csv").is(200)
		c.get(list).fails(401, "unauthenticated")
	}
}

func TestCachesKeepNothingThatMustBeCurrent(t *testing.T) {
	page := http.NewServeMux()
	page.Handle("/page.js", content.NewFile("page.js", nil))
	for _, c := range newServer(t, config(func(c *Config) { c.Page = page })).unchecked().behindEach(fastly, cloudflare) {
		for _, path := range []string{
			"/v1/events", "/v1/charts/hall", "/v1/events/none", "/missing.js", "/page.js",
			testEvent + "?consistency=linearizable", testSeats + "?format=packed&consistency=linearizable",
		} {
			a := c.get(path)
			_, kept := c.kept[path]
			a.require(!kept, "it is kept, with Cache-Control: %s", a.header.Get("Cache-Control"))
		}
	}
}

func TestCachesKeepThePublicEventForASecond(t *testing.T) {
	h := newServer(t)
	hidden := "/v1/events/" + h.event("2030-06-01", `,"unpublished":true`)
	reserved := "/v1/events/" + h.event("2030-06-02", `,"ticket_types":{"crew":{}},"reserved_types":{"crew":{}}`)
	_, shop, _ := h.key(`{"name":"web","role":"shop"}`)
	for _, c := range h.behindEach(fastly, cloudflare) {
		for _, path := range []string{testEvent, hidden, reserved} {
			c.get(path, shop).is(200)
		}
		c.get(hidden).fails(404, "unknown_event")
		c.get(reserved).is(200).require(len(c.kept) == 0, "a response for staff is kept, or one that they must not get")

		a := c.get(testEvent).is(200)
		a.require(len(c.kept) == 1, "it is not kept")
		for _, a := range []reply{a, c.origin.get(testEvent, "If-None-Match: "+a.header.Get("ETag")).is(304)} {
			vary := a.hasHeader("Cache-Control", "max-age=0, s-maxage=1").hasHeader("CDN-Cache-Control", "max-age=1").header["Vary"]
			a.require(strings.HasSuffix(vary[len(vary)-1], "Authorization, "+SessionHeader), "nginx would give it to staff: Vary is %q", vary)
		}
	}
}

func TestCachesKeepSeatFormatsApart(t *testing.T) {
	for _, c := range newServer(t).behindEach(fastly, cloudflare, forcedTTL) {
		for _, media := range []string{packedType, "application/json", packedType} {
			for query, want := range map[string]string{"": media, "?consistency=stale": media, "?format=packed": packedType, "?format=json": "application/json"} {
				c.get(testSeats+query, "Accept: "+media).is(200).hasHeader("Content-Type", want)
			}
		}
		if len(c.kept) != 2 {
			t.Errorf("%d responses are kept, want those with a format", len(c.kept))
		}
	}
}

func TestCachesServeEveryOrigin(t *testing.T) {
	const shop, allowed = "https://shop.example", "Access-Control-Allow-Origin"
	h := newServer(t, allowOrigins(shop), config(func(c *Config) { c.TrustCallers = true }))
	chart := "/v1/charts/hall?sha256=" + h.get(testEvent).str("chart_sha256")
	for _, first := range [][]string{nil, {"Origin: " + shop}} {
		for _, c := range h.behindEach(cloudflare) {
			for _, path := range []string{chart, testEvent, testSeats + "?format=packed", testHeat, testEvent + "/ticket-keys"} {
				c.get(path, first...)
				a := c.get(path, "Origin: "+shop).is(200).hasHeader(allowed, "*").hasHeader("Access-Control-Expose-Headers", corsResponse)
				a.require(len(a.header[allowed]) == 1, "browsers reject %q", a.header[allowed])
			}
			c.get("/v1/bookings?event_id="+testEventID, "Origin: https://other.example").is(200).hasHeader(allowed, "")
			c.origin.get(testEvent, "Origin: https://other.example").hasHeader(allowed, "")
		}
	}
	// A chart is still cached when the first origin is allowed.
	for _, c := range newServer(t).behindEach(cloudflare) {
		c.get(chart).is(200).hasHeader(allowed, "*")
		c.get(testEvent).hasHeader(allowed, "")
		c.origin.get(chart).hasHeader("Vary", "Origin").hasHeader(allowed, "")
	}
}
