package transport

import (
	"bytes"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
)

// TestPageShowsTheNextEvent checks that the page shows a past event only if there is no other.
func TestPageShowsTheNextEvent(t *testing.T) {
	h := newServer(t, withFaults, config(func(c *Config) { c.Page = hastyPage{http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})} }))
	now := time.Now()
	events := []engine.Event{{EventID: "closed", StartsAt: now.Add(time.Hour), OffsaleAt: &now}, {EventID: "next", StartsAt: now.Add(2 * time.Hour)}}
	h.faults.stub("Events", func(engine.EventFilter) (engine.EventPage, error) { return engine.EventPage{Items: events}, nil })
	h.get("/").hasHeader("Link", "</a/next>; rel=preload; as=fetch; crossorigin")
	events[1].StartsAt = now.Add(-25 * time.Hour)
	a := h.get("/")
	a.require(a.header.Get("Link") != "", "want a link to an event that is over")
}

// TestDocumentation checks that both listeners show the page to which their errors link, and that an application's own page
// keeps the address.
func TestDocumentation(t *testing.T) {
	h := newServer(t)
	for i, handler := range []http.Handler{h.server.Handler(), h.node.OpsHandler()} {
		port := h.serve(handler)
		operators := i == 1
		page := port.get("/docs/api/errors").is(200).has(`id="unknown_event"`)
		page.require(page.header.Get("Content-Security-Policy") != "", "want a Content-Security-Policy")
		port.get("/openapi.json").is(200).hasHeader("Access-Control-Allow-Origin", "*")
		here := port.get("/docs/here.js")
		here.require(bytes.Contains(here.body, []byte("true")) == operators, "this is the operations listener: %v", operators)
	}
	own := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("own")) })
	newServer(t, config(func(c *Config) { c.Page = own })).get("/docs").equals("own")
}

type hastyPage struct{ http.Handler }

func (hastyPage) First(eventID, _, _ string) []string { return []string{"/a/" + eventID, "/b"} }

// TestPageLinksItsFirstRequests checks the URLs that are sent with the page, for the event in its URL and for the first
// event.
func TestPageLinksItsFirstRequests(t *testing.T) {
	page := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("page")) })
	h := newServer(t, config(func(c *Config) { c.Page = hastyPage{page} }))
	want := []string{"</a/" + testEventID + ">; rel=preload; as=fetch; crossorigin", "</b>; rel=preload; as=fetch; crossorigin"}
	for path, links := range map[string][]string{"/": want, "/?event=" + testEventID: want, "/?event=none:2030-01-01": nil, "/?event=%3E%0d%0aX:%20y": nil, "/?venue=hall": nil, "/style.css": nil} {
		a := h.get(path).is(200).equals("page")
		a.require(slices.Equal(a.header.Values("Link"), links), "the links are %q", a.header["Link"])
	}
	plain := newServer(t, config(func(c *Config) { c.Page = page }))
	plain.get("/").is(200).hasHeader("Link", "")
}
