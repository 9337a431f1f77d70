//go:build slow

package transport

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/integration"
	"github.com/usherhq/usher/transport/apidocs"
)

// TestEveryRouteHidesOtherVenues sends each route's documented example, about objects of one venue, with a key of another venue
// and then with a key of that venue. Only the second may get anywhere. It covers a new route without a change.
func TestEveryRouteHidesOtherVenues(t *testing.T) {
	t.Parallel()
	var documented struct {
		Paths map[string]map[string]documentedCall
	}
	if err := json.Unmarshal(apidocs.OpenAPI(), &documented); err != nil {
		t.Fatal(err)
	}
	serve := func(e *engine.Engine) *Server {
		s, err := New(Config{Engine: View(e)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(s.Close)
		return s
	}
	for _, route := range serve(enginetest.Open(t)).api.Routes() {
		if access.Nobody.May(route.Needs) || route.IsProviderWebhook || route.Needs == access.Govern {
			continue // these belong to no venue
		}
		if route.Pattern == "/v1/counter" || strings.HasPrefix(route.Pattern, "/v1/till/") {
			continue // these name nothing of a venue; package till tests that each organizer has tills of its own
		}
		if route.Pattern == "/v1/mail/failed" {
			continue // it needs a mail server that rejects: see TestStaffRepairMail
		}
		t.Run(route.Method+" "+route.Pattern, func(t *testing.T) {
			e := enginetest.Open(t)
			s := serve(e)
			ids := scopedObjects(t, e, "hall")
			target, body := documented.Paths[route.Pattern][strings.ToLower(route.Method)].example(t, route.Pattern, ids)
			if route.Pattern == "/v1/checkins" { // the event is not today's, so the scan must name it
				body = strings.Replace(body, "{", `{"event_id":"`+ids["event_id"]+`",`, 1)
			}
			if strings.HasSuffix(route.Pattern, "/origins") { // an organizer can list only those that it has
				must(boxoffice.Of(e).Integrations().SetOrigins(t.Context(), integration.Origins{VenueID: "hall", Origins: []string{"https://shop.example"}}))
			}
			call := func(venue string) (status int, code, text string) {
				key, err := e.Access().Create(t.Context(), access.NewKey{Name: venue, Role: access.Shop, Venues: []string{venue}})
				if err != nil {
					t.Fatal(err)
				}
				r := localRequest(route.Method, target, strings.NewReader(body))
				w := httptest.NewRecorder()
				r.Header.Set("Authorization", "Bearer "+key.Secret)
				if route.Needs == access.ReadOwn {
					r.Header.Set("Usher-Holder", "ada") // lists need a filter
				}
				s.Handler().ServeHTTP(w, r)
				var problem struct{ Code string }
				_ = json.Unmarshal(w.Body.Bytes(), &problem) // a success need not be JSON
				return w.Code, problem.Code, w.Body.String()
			}
			status, code, text := call("arena")
			_, ownCode, ownText := call("hall")
			rejected := (status == http.StatusForbidden || status == http.StatusNotFound || code == "ticket_foreign") && code != ownCode
			filtered := route.Method == http.MethodGet && status == http.StatusOK &&
				!strings.Contains(text, `"hall`) && strings.Contains(ownText, `"hall`) // begins the ids of its venue, chart and events
			if !rejected && !filtered {
				t.Errorf("%s %s\nanother venue gets %d %.300s\nits own venue gets %.300s", target, body, status, text, ownText)
			}
		})
	}
}
