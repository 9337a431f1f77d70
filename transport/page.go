package transport

import (
	"net/http"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/proxy"
)

// eagerPage is a page that knows which URLs its scripts will request first. The Server sends these URLs with the page.
// So browsers load them together with the scripts and not after them, which saves seconds on a phone.
type eagerPage interface {
	http.Handler
	// First returns the URLs that are needed to show an event.
	First(eventID, chartID, chartSHA256 string) []string
}

// readingPage is a page that can read from the API-only listener.
type readingPage interface {
	// ReadingFrom returns the page, whose headers then allow that to its scripts.
	ReadingFrom(origin string) http.Handler
}

func (s *Server) servePage(page http.Handler) handler {
	eager, _ := page.(eagerPage)
	reading, _ := page.(readingPage)
	return func(w http.ResponseWriter, r *http.Request) error {
		serve := page
		readOrigin := ""
		if reading != nil {
			readOrigin = s.readURL(r)
		}
		if readOrigin != "" {
			serve = reading.ReadingFrom(readOrigin)
		}
		if eager != nil && r.URL.Path == "/" {
			if ev, ok := s.shownEvent(r); ok && !ev.Unpublished { // the page is the same for all callers
				for _, address := range eager.First(ev.EventID, ev.ChartID, ev.ChartSHA256) {
					from := readOrigin
					if from == "" || strings.HasPrefix(address, eventList) {
						from = proxy.BasePath(r)
					}
					w.Header().Add("Link", "<"+from+address+">; rel=preload; as=fetch; crossorigin")
				}
			}
		}
		serve.ServeHTTP(w, r)
		return nil
	}
}

// eventList is the first call of the page. From its response the page learns where to make the others.
const eventList = "/v1/events?"

// readURL returns the origin at which the server's page finds the API-only listener, "" if there is none.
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

// nearEvents is how many coming events are searched for the one that the page shows.
const nearEvents = 10

// shownEvent returns the event that the page will show: the one in the page's URL, otherwise the next one with seats whose sale
// has not ended, otherwise the first one. A venue's page shows none.
func (s *Server) shownEvent(r *http.Request) (ev engine.Event, ok bool) {
	if id := r.URL.Query().Get("event"); id != "" {
		ev, err := s.reader.Event(r.Context(), id)
		return ev, err == nil
	}
	if r.URL.Query().Get("venue") != "" {
		return ev, false
	}
	now := time.Now()
	near, err := s.reader.Events(r.Context(), engine.EventFilter{From: now.UTC().AddDate(0, 0, -2).Format(time.DateOnly), Limit: nearEvents})
	if err != nil {
		return ev, false
	}
	for i := range near.Items {
		if room := near.Items[i].WaitingRoom; room != nil && room.Standalone {
			continue
		}
		if !isPast(&near.Items[i], now) {
			return near.Items[i], true
		}
	}
	if near.Next != "" {
		return ev, false
	}
	all, err := s.reader.Events(r.Context(), engine.EventFilter{Limit: 1})
	if err != nil || len(all.Items) == 0 {
		return ev, false
	}
	return all.Items[0], true
}

// isPast reports whether an event's sale has ended, or it began over a day ago. It must agree with isPast in web/static/app.js.
func isPast(e *engine.Event, now time.Time) bool {
	return e.OffsaleAt != nil && !now.Before(*e.OffsaleAt) || e.StartsAt.Add(24*time.Hour).Before(now)
}
