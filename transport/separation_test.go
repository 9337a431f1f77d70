package transport

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/transport/apidocs"
)

// sharedServer is a server with one group, on which the organizer of hall has a neighbor: arena. Its clock stands still.
type sharedServer struct {
	*testing.T
	e         *engine.Engine
	server    *Server
	ids       map[string]string // of hall's objects
	neighbors []string          // events of arena, before and after those of hall
	busy      bool              // the neighbor sells
}

func newSharedServer(t *testing.T, busy bool) *sharedServer {
	clock := enginetest.NewClock(time.Date(2029, 1, 1, 0, 0, 0, 0, time.UTC))
	s := &sharedServer{T: t, busy: busy, e: enginetest.Open(t, enginetest.WithConfig(engine.Config{Groups: 1, HeatOff: true, Clock: clock}))}
	s.addNeighbor("18:00")
	s.neighborSells()
	s.ids = scopedObjects(t, s.e, "hall")
	s.addNeighbor("19:00")
	for range 2 {
		s.sell(s.ids["event_id"])
		s.neighborSells()
	}
	s.server = must(New(Config{Engine: View(s.e)}))
	t.Cleanup(s.server.Close)
	return s
}

func (s *sharedServer) addNeighbor(showTime string) {
	s.neighbors = append(s.neighbors, enginetest.Hall(s, s.e, func(spec *engine.EventSpec) {
		spec.VenueID = "arena"
		spec.ShowTime = showTime
	}))
}

// sell gives ada a hold and a booking with her address.
func (s *sharedServer) sell(event string) {
	claim := engine.HoldRequest{EventID: event, HolderID: "ada", Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}}
	must(s.e.Hold(s.Context(), claim))
	r := engine.BookRequest{HoldID: must(s.e.Hold(s.Context(), claim)).HoldID, PaymentMethod: "sandbox", PaymentOptions: []byte(`{"method":"sandbox"}`)}
	r.Email = "ada@example.org"
	must(s.e.Book(s.Context(), r))
	enginetest.Drain(s, s.e)
}

func (s *sharedServer) neighborSells() {
	if s.busy {
		for _, event := range s.neighbors {
			s.sell(event)
		}
	}
}

func (s *sharedServer) key(venue string) string {
	return must(s.e.Access().Create(s.Context(), access.NewKey{Name: venue, Role: access.Shop, Venues: []string{venue}})).Secret
}

// send returns the whole response to a request, and those for all further pages.
func (s *sharedServer) send(key, method, target, body string) (text string) {
	for {
		r := localRequest(method, target, strings.NewReader(body))
		w := httptest.NewRecorder()
		r.Header.Set("Authorization", "Bearer "+key)
		r.Header.Set(RequestIDHeader, "same")
		if method == "POST" && strings.Contains(target, "/adjustments") {
			r.Header.Set("Idempotency-Key", "required")
		}
		s.server.Handler().ServeHTTP(w, r)
		if w.Code == http.StatusAccepted { // the body has the progress of a job that has just begun; later reads have its result
			return text + "202"
		}
		text += fmt.Sprintln(w.Code, w.Header(), w.Body)
		var page struct {
			Next string
			More *bool
		}
		if json.Unmarshal(w.Body.Bytes(), &page) != nil || page.Next == "" || page.More != nil && !*page.More {
			return text
		}
		if page.More == nil && strings.Contains(target, "/door-list") { // its cursor never ends, since it also leads to later changes
			return text
		}
		target, _, _ = strings.Cut(target, "&after=")
		target += "&after=" + url.QueryEscape(page.Next)
	}
}

// listFilters has values for the optional parameters that select a list's items, or its format.
var listFilters = map[string][]string{
	"/v1/bookings":     {"holder_id=ada&limit=1", "email=ada@example.org&limit=1", "holder_id=ada&format=ndjson", "email=ada@example.org&format=csv", "q=ada&limit=1", "sort=newest&limit=1"},
	"/v1/reservations": {"holder_id=ada&limit=1"},
	"/v1/feed":         {"limit=1", "news=true"},
	"/v1/events":       {"venue_id=hall&limit=1"}, // the events of others are public
}

// askAll sends the documented example of each call under /v1 that has one of these methods, about the objects ids. It returns the
// responses by request.
func (s *sharedServer) askAll(key string, ids map[string]string, methods ...string) map[string]string {
	var documented struct {
		Paths map[string]map[string]documentedCall
	}
	check(json.Unmarshal(apidocs.OpenAPI(), &documented))
	ids = maps.Clone(ids)
	ids["key_id"] = "key_none"
	ids["method"] = "none"
	responses := map[string]string{}
	patterns := slices.Sorted(maps.Keys(documented.Paths))
	slices.Reverse(patterns) // the event is cancelled late
	for _, method := range methods {
		for _, pattern := range patterns {
			call, ok := documented.Paths[pattern][strings.ToLower(method)]
			if !ok || !strings.HasPrefix(pattern, "/v1/") || strings.HasSuffix(pattern, "/heat") { // which is public, and sampled in real time
				continue
			}
			target, body := call.example(s.T, pattern, ids)
			queries := []string{""}
			if method == "GET" && listFilters[pattern] != nil {
				queries = listFilters[pattern]
			}
			for _, query := range queries {
				responses[method+" "+pattern+"?"+query] = s.send(key, method, target+query, body)
				if method != "GET" {
					enginetest.Drain(s, s.e)
				}
			}
		}
	}
	return responses
}

var writeMethods = []string{"PUT", "PATCH", "POST", "DELETE"}

// TestOrganizersAreSeparate makes every call of the description on three servers. On one of them the neighbor sells, to the same
// buyer. Whatever is equal in the responses of the other two is not random, and must be equal in those of the third too.
func TestOrganizersAreSeparate(t *testing.T) {
	t.Parallel()
	servers := []*sharedServer{newSharedServer(t, false), newSharedServer(t, false), newSharedServer(t, true)}
	word := regexp.MustCompile(`[\w+/=.~-]+|\S`)
	for _, methods := range [][]string{{"GET"}, writeMethods, {"GET"}} {
		var got [3]map[string]string
		for i, s := range servers {
			s.neighborSells()
			got[i] = s.askAll(s.key("hall"), s.ids, methods...)
		}
		for request := range got[0] {
			words := func(i int) []string { // random values may differ in length, and a picture of them in everything
				text, _, _ := strings.Cut(regexp.MustCompile(`Content-Length:\[\d+\]`).ReplaceAllString(got[i][request], ""), "<svg")
				return word.FindAllString(text, -1)
			}
			quiet := words(0)
			also := words(1)
			busy := words(2)
			same := len(quiet) == len(also) && len(quiet) == len(busy)
			for i := 0; same && i < len(quiet); i++ {
				same = quiet[i] != also[i] || quiet[i] == busy[i]
			}
			if !same {
				t.Errorf("%s\nwithout the neighbor's sales: %.3000s\nwith them: %.3000s", request, got[0][request], got[2][request])
			}
		}
	}
}

// TestNeighborChangesNothing compares all reads of one server byte for byte, before and after the neighbor has sold, and has made
// every write of the description on the organizer's objects.
func TestNeighborChangesNothing(t *testing.T) {
	t.Parallel()
	s := newSharedServer(t, true)
	own, neighbor := s.key("hall"), s.key("arena")
	before := s.askAll(own, s.ids, "GET")
	s.neighborSells()
	s.askAll(neighbor, s.ids, writeMethods...)
	for request, after := range s.askAll(own, s.ids, "GET") {
		if after != before[request] {
			t.Errorf("%s\nbefore: %.3000s\nafter: %.3000s", request, before[request], after)
		}
	}
}

func TestListsHaveOnlyOwnPages(t *testing.T) {
	t.Parallel()
	s := newSharedServer(t, true)
	own, stranger := s.key("hall"), s.key("foyer")
	for target, items := range map[string]int{
		"/v1/bookings?holder_id=ada&limit=1": 3, "/v1/bookings?email=ada@example.org&limit=1": 2, "/v1/reservations?holder_id=ada&limit=1": 3, "/v1/feed?limit=100": 3,
	} {
		pages := cmp.Or(strings.Count(target, "limit=100"), items)
		if got := s.send(own, "GET", target, ""); strings.Count(got, `"items":[{`) != pages || strings.Count(got, `"items":`) != pages ||
			strings.Count(got, `"holder_id"`) != items || strings.Contains(got, "arena") {
			t.Errorf("%s has not %d items on %d pages: %s", target, items, pages, got)
		}
		if got := s.send(stranger, "GET", strings.Replace(target, "100", "1", 1), ""); strings.Count(got, `"items":`) != 1 || !strings.Contains(got, `"items":[]`) {
			t.Errorf("%s of a venue without sales: %s", target, got)
		}
	}
}

func TestOnlyOwnSalesEndAWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharedServer(t, true)
		key := s.key("hall")
		next := regexp.MustCompile(`"next":"([^"]+)"`).FindStringSubmatch(s.send(key, "GET", "/v1/feed?", ""))[1]
		wait := func(meanwhile func()) (string, time.Duration) {
			began := time.Now()
			ended := make(chan string)
			go func() { ended <- s.send(key, "GET", "/v1/feed?wait_seconds=20&after="+next, "") }()
			synctest.Wait()
			meanwhile()
			return <-ended, time.Since(began)
		}
		if got, took := wait(s.neighborSells); took != 20*time.Second || !strings.Contains(got, `{"items":[],"next":"`+next+`","more":false}`) {
			t.Errorf("the neighbor sells: after %v: %s", took, got)
		}
		if got, took := wait(func() { s.sell(s.ids["event_id"]) }); took >= 20*time.Second || !strings.Contains(got, s.ids["event_id"]) {
			t.Errorf("the organizer sells: after %v: %s", took, got)
		}
	})
}
