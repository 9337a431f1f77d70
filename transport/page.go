package transport

import (
	"net/http"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/proxy"
)

func (s *Server) servePage(page http.Handler) handler {
	asEager, _ := page.(eagerPage)
	forStrangers := page
	if asTrial, ok := page.(trialPage); ok {
		forStrangers = asTrial.WithoutSandbox()
	}
	return func(w http.ResponseWriter, r *http.Request) error {
		serve := page
		if s.callers.withholdsSandbox(engine.CallerFrom(r.Context())) {
			serve = forStrangers
		}
		asReading, _ := serve.(readingPage)
		readOrigin := ""
		if asReading != nil {
			readOrigin = s.readURL(r)
		}
		if readOrigin != "" {
			serve = asReading.ReadingFrom(readOrigin)
		}
		if asEager != nil && r.URL.Path == "/" {
			s.addPreloadLinks(w, r, asEager, readOrigin)
		}
		serve.ServeHTTP(w, r)
		return nil
	}
}

// addPreloadLinks adds a Link header for each URL that the page will request first. readOrigin is "" unless the page reads from
// the API-only listener.
func (s *Server) addPreloadLinks(w http.ResponseWriter, r *http.Request, page eagerPage, readOrigin string) {
	event, ok := s.shownEvent(r)
	if !ok || event.Unpublished { // the page is the same for all callers, so it must not reveal an unpublished event
		return
	}
	for _, path := range page.First(event.EventID, event.ChartID, event.ChartSHA256) {
		prefix := readOrigin
		if prefix == "" || strings.HasPrefix(path, eventList) {
			prefix = proxy.BasePath(r)
		}
		w.Header().Add("Link", "<"+prefix+path+">; rel=preload; as=fetch; crossorigin")
	}
}

// eagerPage knows which URLs its scripts will request first. Preloading them together with the scripts saves seconds on a phone.
type eagerPage interface {
	http.Handler
	First(eventID, chartID, chartSHA256 string) []string
}

type readingPage interface {
	// ReadingFrom returns a version of the page whose headers allow its scripts to connect to origin.
	ReadingFrom(origin string) http.Handler
}

type trialPage interface {
	WithoutSandbox() http.Handler
}

func (c *callers) withholdsSandbox(caller engine.Caller) bool {
	if caller.Locality == engine.LocalCaller {
		return false
	}
	if c.upstream != nil {
		return c.upstream.Policy().LocalSandbox
	}
	return c.localSandbox
}

// eventList is the first call of the page. It always goes to the main listener, whose response says where to make the other calls.
const eventList = "/v1/events?"

// readURL returns the origin of the API-only listener for the page, or "".
func (s *Server) readURL(r *http.Request) string {
	if s.givenReadURL != "" {
		return s.givenReadURL
	}
	return s.addresses.readsFor(r.Host)
}

// announceReadURL tells the server's page where to read. Pages of other origins cannot see the header.
func (s *Server) announceReadURL(w http.ResponseWriter, r *http.Request) {
	if readOrigin := s.readURL(r); readOrigin != "" {
		w.Header().Set("Usher-Reads", readOrigin)
	}
}

const nearEvents = 10

// shownEvent predicts which event the page will show.
func (s *Server) shownEvent(r *http.Request) (engine.Event, bool) {
	if id := r.URL.Query().Get("event"); id != "" {
		if !s.mayPreload(r, dispatch.Call{Name: "GET /v1/events/{event_id}", IDs: map[string]string{"event_id": id}}) {
			return engine.Event{}, false
		}
		event, err := s.reader.Event(r.Context(), id)
		return event, err == nil
	}
	if r.URL.Query().Get("venue") != "" || !s.mayPreload(r, dispatch.Call{Name: "GET /v1/events"}) {
		return engine.Event{}, false
	}

	now := time.Now()
	twoDaysAgo := now.UTC().AddDate(0, 0, -2).Format(time.DateOnly)
	near, err := s.reader.Events(r.Context(), engine.EventFilter{From: twoDaysAgo, Limit: nearEvents})
	if err != nil {
		return engine.Event{}, false
	}
	for i := range near.Items {
		event := &near.Items[i]
		isOnlyQueue := event.WaitingRoom != nil && event.WaitingRoom.Standalone
		if !isOnlyQueue && !isPast(event, now) {
			return *event, true
		}
	}
	if near.Next != "" { // the next event with seats may follow later in the list
		return engine.Event{}, false
	}

	all, err := s.reader.Events(r.Context(), engine.EventFilter{Limit: 1})
	if err != nil || len(all.Items) == 0 {
		return engine.Event{}, false
	}
	return all.Items[0], true
}

// mayPreload asks the interceptor about a read whose result would show in the page's headers.
func (s *Server) mayPreload(r *http.Request, read dispatch.Call) bool {
	return s.pipeline.Intercept.Allow(r.Context(), read) == nil
}

// isPast must agree with isPast in web/static/app.js.
func isPast(e *engine.Event, now time.Time) bool {
	saleEnded := e.OffsaleAt != nil && !now.Before(*e.OffsaleAt)
	return saleEnded || e.StartsAt.Add(24*time.Hour).Before(now)
}
