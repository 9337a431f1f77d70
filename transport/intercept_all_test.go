package transport

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/gateway/upstream"
	"github.com/usherhq/usher/transport/internal/live"
	"github.com/usherhq/usher/transport/internal/ops"
	"github.com/usherhq/usher/transport/web"
)

// barrier is an interceptor that refuses everything while it is shut, except the operations that it has been told to pass.
type barrier struct {
	mu      sync.Mutex
	isShut  bool
	passes  []string
	refused []Call
}

const barrierSays = "the barrier says no"

func (d *barrier) option(s *setup) { s.config.Intercept = d.intercept }

func (d *barrier) intercept(ctx context.Context, c Call, next func(context.Context) (any, error)) (any, error) {
	d.mu.Lock()
	refuses := d.isShut && !slices.Contains(d.passes, c.Name)
	if refuses {
		d.refused = append(d.refused, c)
	}
	d.mu.Unlock()
	if refuses {
		return nil, fmt.Errorf("%w: %s", engine.ErrForbidden, barrierSays)
	}
	return next(ctx)
}

// during returns what the barrier has refused while f ran.
func (d *barrier) during(f func(), passes ...string) []Call {
	d.mu.Lock()
	d.isShut = true
	d.passes = passes
	d.refused = nil
	d.mu.Unlock()
	f()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.isShut = false
	return d.refused
}

// refuses checks that a request is refused as the one operation name, and returns that call.
func (d *barrier) refuses(t *testing.T, name, way string, send func() reply, passes ...string) Call {
	t.Helper()
	var got reply
	calls := d.during(func() { got = send() }, passes...)
	if len(calls) != 1 || calls[0].Name != name || got.status != http.StatusForbidden {
		t.Errorf("%s %s: the interceptor saw %+v, and the client got %d %s", name, way, calls, got.status, got.body)
		return Call{}
	}
	return calls[0]
}

// withoutRequest lists the routes that get a body, but for which the engine has no type of request.
var withoutRequest = []string{
	"POST /v1/batch", "POST /v1/webhooks/{method}", "POST /v1/mail/retry", "POST /v1/reservations/{hold_id}/fence",
	"POST /v1/guests/links", "POST /v1/sign-in", "POST /v1/sign-in/oidc", "PUT /v1/venues/{venue_id}/logo", "PATCH /v1/venues/{venue_id}/webhooks/{webhook_id}",
}

// TestNoRoutePassesTheInterceptor makes a valid request for each route that the server has, in each way that leads to it.
func TestNoRoutePassesTheInterceptor(t *testing.T) {
	d := new(barrier)
	w := newRightsWorld(t, onlyNode, d.option)
	mainPort := w.h.mainPort()
	maps := w.h.serve(w.h.server.MapHandler())
	gateway := w.h.gateway(newNetwork().plug("a", w.h), w.h.keyOf(access.Gateway), "a").unchecked()
	over := func(h *testServer) func(caller, method string, r asked) reply {
		return func(caller, method string, r asked) reply {
			return h.call(method, r.path, r.body, append(r.headers, caller)...)
		}
	}
	for _, route := range w.h.server.pipeline.Routes() {
		name := route.Method + " " + route.Pattern
		i := slices.IndexFunc(rights, func(r right) bool { return r.call == name })
		if i < 0 && isServed(name) {
			t.Errorf("%s has no row in rights", name)
		}
		if i < 0 {
			continue
		}
		w.nextHolder()
		r := rights[i].ask(w)
		try := func(way string, send func(caller, method string, r asked) reply, carrier ...string) Call {
			return d.refuses(t, name, way, func() reply { return send(w.as("admin"), route.Method, r) }, carrier...)
		}
		before := w.state()
		call := try("over HTTP", w.overHTTP)
		if route.Pattern != livePath {
			try("on the main port", over(mainPort))
		}
		if !route.IsLong() {
			try("on the API port", w.overAPIPort)
		}
		if rights[i].only == "" {
			try("in a batch", w.inBatch, "POST /v1/batch")
			try("over a websocket", w.overSocket, "GET /v1/live")
		}
		if route.Method == http.MethodGet && mapReads[route.Pattern] && route.Pattern != livePath {
			try("through MapHandler", over(maps))
		}
		if nodeOnly := regexp.MustCompile(`^/v1/(sign-in|sessions|staff|live|relay)`); !nodeOnly.MatchString(route.Pattern) {
			var got reply
			d.during(func() { got = over(gateway)(w.as("admin"), route.Method, r) })
			got.fails(403, "forbidden").has(barrierSays)
		}
		if after := w.state(); after != before {
			t.Errorf("%s was refused, but has changed\n%s\nto\n%s", name, before, after)
		}
		checkCall(t, call, route.Pattern, r)
	}
}

// checkCall checks that an application can tell what a call is about.
func checkCall(t *testing.T, c Call, pattern string, r asked) {
	t.Helper()
	if len(c.IDs) != strings.Count(pattern, "{") {
		t.Errorf("%s has the IDs %v", c.Name, c.IDs)
	}
	for name, id := range c.IDs {
		if !strings.Contains(pattern, "{"+name+"}") || !strings.Contains(r.path, "/"+id) {
			t.Errorf("%s: %s is %q for %s", c.Name, name, id, r.path)
		}
	}
	switch needsRequest := r.body != "" && !strings.HasPrefix(c.Name, "GET ") && !slices.Contains(withoutRequest, c.Name); {
	case c.Request == nil && needsRequest:
		t.Errorf("%s has no Request: give its type a method Exposed", c.Name)
	case c.Request != nil && strings.Contains(reflect.TypeOf(c.Request).Elem().PkgPath(), "/transport/internal/"):
		t.Errorf("%s has a Request that applications cannot name: %T", c.Name, c.Request)
	}
}

// TestNoFramePassesTheInterceptor sends each frame of socketRights, which TestWhoMaySend compares with the description.
func TestNoFramePassesTheInterceptor(t *testing.T) {
	ofConnection := []string{"auth", "priority", "unsubscribe"} // these frames ask for nothing
	carried := map[string]string{"batch": "subscribeHold", "call": "GET /v1/events"}
	d := new(barrier)
	w := newRightsWorld(t, onlyNode, d.option)
	try := func(name, frame string) {
		for _, protocol := range []string{live.ProtocolJSON, live.ProtocolBin} {
			c := w.h.dial(protocol, w.as("admin"))
			var got reply
			calls := d.during(func() {
				c.send("%s", frame)
				got = c.skipTo("id", 7)
			})
			want := cmp.Or(carried[name], name)
			switch {
			case slices.Contains(ofConnection, name):
				got.field("ok", true).require(len(calls) == 0, "the interceptor saw %+v", calls)
			case len(calls) != 1 || calls[0].Name != want || name != "call" && calls[0].IDs["event_id"] == "":
				t.Errorf("%s: the interceptor saw %+v, want %s with its event", frame, calls, want)
			default:
				got.has(barrierSays)
			}
			_ = c.ws.Close()
		}
	}
	for name, row := range socketRights {
		w.nextHolder()
		try(name, row.frame(w))
	}
	try("subscribeEvent", fmt.Sprintf(`{"id":7,"subscribe":{"event_id":%q,"through":%q}}`, w.season[0], w.season[1]))
}

func TestNoOperatorPassesTheInterceptor(t *testing.T) {
	ofProcess := regexp.MustCompile(`^GET /(livez|readyz|metrics)$|^/debug/pprof/`)
	d := new(barrier)
	h := newServer(t, onlyNode, d.option, config(func(c *Config) { c.Checkup = func(context.Context) Checkup { return Checkup{} } }))
	operators := h.serve(h.node.OpsHandler())
	valid := map[string]asked{
		"POST /cluster/skip":       {path: "?group=1&entry=1&command=1"},
		"GET /payments/mismatches": {path: "?since=2030-01-01T00:00:00Z"},
		"POST /payments/end":       {body: `{"checkout_id":"c","by":"ann","reason":"r"}`},
		"POST /hooks/retry":        {body: `{"all":true}`},
		"POST /hooks/drop":         {body: `{"all":true}`},
	}
	all := ops.New(h.node.callers.backend, nil, h.node.log, nil).Handler(prometheus.NewRegistry(), func(context.Context) any { return nil })
	for _, name := range append(all.Patterns, "GET /v1/keys", "GET /v1/staff") { // those under /v1 are the API's own routes
		if ofProcess.MatchString(name) {
			continue
		}
		method, pattern, _ := strings.Cut(name, " ")
		r := valid[name]
		r.path = strings.NewReplacer("{event_id}", testEventID, "{node_id}", "n4").Replace(pattern) + r.path
		checkCall(t, d.refuses(t, name, "for operators", func() reply { return operators.call(method, r.path, r.body, asOperator) }), pattern, r)
	}
}

// TestNoMirrorPassesTheInterceptor asks for each copy that a gateway keeps.
func TestNoMirrorPassesTheInterceptor(t *testing.T) {
	d := new(barrier)
	n := newKeyedNode(t, onlyNode, withRoom, d.option)
	ticket := must(n.engine.Join(t.Context(), engine.JoinRequest{EventID: testEventID, HolderID: "ann"})).Ticket
	u := n.gateway(n.net, n.relay, "a").server.mirrors.Upstream
	names := regexp.MustCompile(`link\.Query\[.*= "(.*)"`).FindAllSubmatch(must(os.ReadFile("internal/gateway/mirror/queries.go")), -1)
	if len(names) == 0 {
		t.Fatal("found no queries")
	}
	for _, name := range names {
		var got json.RawMessage
		var err error
		calls := d.during(func() {
			got, err = upstream.Ask(t.Context(), u, link.Query[fields, json.RawMessage](name[1]), fields{"event_id": testEventID, "ticket": ticket, "tickets": []string{ticket}})
		})
		refused := strings.Contains(fmt.Sprint(err)+string(got), barrierSays)
		if !refused || len(calls) == 0 || !slices.Contains(described().Calls(), calls[0].Name) || len(calls[0].IDs) != 1 {
			t.Errorf("%s: the interceptor saw %+v, and the gateway got %s, %v", name[1], calls, got, err)
		}
	}
}

// TestPageTellsNothingThatIsRefused: the page's files are static, but its headers name the event that it shows.
func TestPageTellsNothingThatIsRefused(t *testing.T) {
	d := new(barrier)
	h := newServer(t, onlyNode, d.option, config(func(c *Config) { c.Page = web.Handler() })).unchecked()
	for _, path := range []string{"/", "/?event=" + testEventID} {
		namesEvent := func() bool {
			return strings.Contains(fmt.Sprint(h.get(path).is(200).header["Link"]), "/v1/charts/hall")
		}
		if !namesEvent() {
			t.Errorf("%s preloads nothing", path)
		}
		d.during(func() {
			if namesEvent() {
				t.Errorf("%s names an event that the interceptor hides", path)
			}
		})
	}
}

func TestCachedResponsesPassTheInterceptor(t *testing.T) {
	d := new(barrier)
	h := newServer(t, onlyNode, d.option).unchecked()
	for name, path := range map[string]string{"GET /v1/events/{event_id}": testEvent, "GET /v1/events/{event_id}/seats": testSeats, "GET /v1/charts/{chart_id}": "/v1/charts/hall"} {
		etag := h.get(path).is(200).header.Get("ETag")
		d.refuses(t, name, "again", func() reply { return h.get(path).hasHeader("ETag", "").hasHeader("Cache-Control", neverStored) })
		d.refuses(t, name, "with its ETag", func() reply { return h.get(path, "If-None-Match: "+etag) })
		d.refuses(t, name, "as HEAD", func() reply { return h.call("HEAD", path, "") })
		h.get(path, "If-None-Match: "+etag).is(304)
	}
	d.refuses(t, "PATCH /v1/events/{event_id}", "with a wrong ETag", func() reply { return h.patch(testEvent, `{"name":"x"}`, `If-Match: "x"`) })
	h.patch(testEvent, `{"name":"x"}`, `If-Match: "x"`).fails(412, "precondition_failed")
}

func TestInterceptorSeesOnlyWhatIsPermitted(t *testing.T) {
	d := new(barrier)
	h := newServer(t, onlyNode, d.option)
	hold := h.hold("s1")
	viewer, stranger := h.keyOf(access.Viewer, "hall"), h.keyOf(access.Shop, "arena")
	c := h.dial(live.ProtocolJSON, stranger)
	calls := d.during(func() {
		h.post("/v1/reservations", reservation("s2")).fails(401, "unauthenticated")
		h.post("/v1/reservations", reservation("s2"), viewer).fails(403, "forbidden")
		h.post("/v1/reservations", reservation("s2"), stranger).fails(404, "unknown_event")
		c.send(`{"id":1,"subscribe":{"hold_id":%q}}`, hold)
		c.rejected(1, "unknown_hold")
	})
	if len(calls) > 0 {
		t.Errorf("the interceptor saw %+v", calls)
	}
}
