package transport_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"reflect"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/transport"
	"github.com/usherhq/usher/transport/apidocs"
	"github.com/usherhq/usher/transport/internal/backend"
)

// traced is the usual decorator: it embeds the interface, and so hides all methods that the interface lacks.
type traced struct{ transport.Engine }

// detached does not pass its caller's context on.
type detached struct{ transport.Engine }

func (d *detached) Stale(_ context.Context, eventID string) (time.Duration, error) {
	return d.Engine.Stale(context.Background(), eventID)
}

// neverStale does not forward Stale at all.
type neverStale struct{ transport.Engine }

func (neverStale) Stale(context.Context, string) (time.Duration, error) { return 0, nil }

// unimplemented stands for methods that an application has written by hand. It panics if one is called.
type unimplemented struct{ transport.Engine }

// handWritten forwards to an engine in an unexported field, without View.
type handWritten struct {
	unimplemented
	inner *engine.Engine
}

// inClosure forwards to an engine that none of its fields shows.
type inClosure struct {
	unimplemented
	inner func() *engine.Engine
}

func (c inClosure) Stale(ctx context.Context, eventID string) (time.Duration, error) {
	return c.inner().Stale(ctx, eventID)
}

// embedsEngine gets its methods from *engine.Engine, except for those that View converts.
type embedsEngine struct {
	*engine.Engine
	view transport.Engine
}

func (e embedsEngine) Watch(ctx context.Context, eventID string, from engine.Cursor) (transport.Watcher, error) {
	return e.view.Watch(ctx, eventID, from)
}

func (e embedsEngine) HeatViewer(ctx context.Context, eventID string) (transport.HeatViewer, error) {
	return e.view.HeatViewer(ctx, eventID)
}

func (e embedsEngine) HeatFrames(ctx context.Context, eventID string) (transport.HeatFrames, error) {
	return e.view.HeatFrames(ctx, eventID)
}

func (e embedsEngine) Line(ctx context.Context, ticket string) (transport.Line, uint32, error) {
	return e.view.Line(ctx, ticket)
}

// decorators forward all methods of transport.Engine.
var decorators = map[string]func(*engine.Engine) transport.Engine{
	"embedded":        func(e *engine.Engine) transport.Engine { return traced{transport.View(e)} },
	"nested":          func(e *engine.Engine) transport.Engine { return &traced{traced{transport.View(e)}} },
	"another context": func(e *engine.Engine) transport.Engine { return &detached{transport.View(e)} },
	"not forwarding":  func(e *engine.Engine) transport.Engine { return traced{neverStale{transport.View(e)}} },
	"the engine":      func(e *engine.Engine) transport.Engine { return embedsEngine{e, transport.View(e)} },
	"the engine, nested": func(e *engine.Engine) transport.Engine {
		return traced{embedsEngine{e, transport.View(e)}}
	},
}

func serverFor(t *testing.T, cfg transport.Config) *transport.Server {
	t.Helper()
	s, err := transport.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	return s
}

func adminKey(t *testing.T, e *engine.Engine) string {
	t.Helper()
	k, err := e.Access().Create(t.Context(), access.NewKey{Name: "ops", Role: access.Admin})
	if err != nil {
		t.Fatal(err)
	}
	return k.Secret
}

// sendTo makes a call such as "GET /v1/events". key may be "".
func sendTo(h http.Handler, call, body, key string) *httptest.ResponseRecorder {
	method, target, _ := strings.Cut(call, " ")
	r := localRequest(method, target, strings.NewReader(body))
	w := httptest.NewRecorder()
	if key != "" {
		r.Header.Set("Authorization", "Bearer "+key)
	}
	h.ServeHTTP(w, r)
	return w
}

func bestSeat(eventID string) string {
	return fmt.Sprintf(`{"event_id":%q,"best":{"quantity":1},"holder_id":"ann"}`, eventID)
}

func TestWrappedEngineKeepsAuthentication(t *testing.T) {
	e := enginetest.Open(t)
	event := enginetest.Hall(t, e)
	admin := adminKey(t, e)
	all := maps.Clone(decorators)
	all["by hand"] = func(e *engine.Engine) transport.Engine { return handWritten{inner: e} }
	all["in a closure"] = func(e *engine.Engine) transport.Engine {
		return inClosure{inner: func() *engine.Engine { return e }}
	}
	for name, wrap := range all {
		for _, closed := range []bool{false, true} {
			s := serverFor(t, transport.Config{Engine: wrap(e), ClosedWithoutKeys: closed})
			for _, c := range []struct {
				to              http.Handler
				call, body, key string
				want            int
			}{
				{s.Handler(), "POST /v1/reservations", bestSeat(event), "", 401},
				{s.Handler(), "GET /v1/bookings?event_id=" + event, "", "", 401},
				{s.Handler(), "POST /v1/events", `{"venue_id":"hall","event_date":"2099-01-01","chart_id":"hall"}`, "", 401},
				{s.Handler(), "GET /v1/events/" + event + "/checkins", "", admin, 200},
				{s.OpsHandler(), "GET /backup", "", "", 401},
			} {
				if got := sendTo(c.to, c.call, c.body, c.key).Code; got != c.want {
					t.Errorf("%s, closed %v: %s: %d, want %d", name, closed, c.call, got, c.want)
				}
			}
		}
	}
}

// TestWrappedEngineKeepsEveryRoute asks both listeners for the methods of each documented path.
func TestWrappedEngineKeepsEveryRoute(t *testing.T) {
	var documented struct{ Paths map[string]json.RawMessage }
	if err := json.Unmarshal(apidocs.OpenAPI(), &documented); err != nil {
		t.Fatal(err)
	}
	e := enginetest.Open(t)
	admin := adminKey(t, e)
	parameter := regexp.MustCompile(`\{\w+\}`)
	served := func(wrapped transport.Engine) map[string]string {
		s := serverFor(t, transport.Config{Engine: wrapped})
		allowed := map[string]string{}
		for path := range documented.Paths {
			call := "TRACE " + parameter.ReplaceAllString(path, "x")
			allowed[path] = sendTo(s.Handler(), call, "", "").Header().Get("Allow") + sendTo(s.OpsHandler(), call, "", admin).Header().Get("Allow")
		}
		return allowed
	}
	want := served(transport.View(e))
	if want["/v1/checkins"] != "POST" || want["/hooks/retry"] != "POST" {
		t.Fatalf("without a wrapper: %q", want)
	}
	for name, wrap := range decorators {
		for path, got := range served(wrap(e)) {
			if got != want[path] {
				t.Errorf("%s: %s allows %q, want %q", name, path, got, want[path])
			}
		}
	}
}

// counted overrides a method of transport.Engine, and a newer one.
type counted struct {
	transport.Engine
	holds, vouchers atomic.Int32
}

func (c *counted) Hold(ctx context.Context, r engine.HoldRequest) (engine.Hold, error) {
	c.holds.Add(1)
	return c.Engine.Hold(ctx, r)
}

func (c *counted) ListVouchers(context.Context, engine.VoucherQuery) (engine.VoucherPage, error) {
	c.vouchers.Add(1)
	return engine.VoucherPage{}, nil
}

func TestWrapperSeesCallsOfEveryTransport(t *testing.T) {
	e := enginetest.Open(t)
	event := enginetest.Hall(t, e)
	admin := adminKey(t, e)
	wrapper := &counted{Engine: traced{transport.View(e)}}
	h := serverFor(t, transport.Config{Engine: wrapper}).Handler()
	listener := httptest.NewServer(h)
	defer listener.Close()
	ws, _, err := websocket.DefaultDialer.Dial("ws"+strings.TrimPrefix(listener.URL, "http")+"/v1/live", http.Header{"Authorization": {"Bearer " + admin}})
	if err != nil {
		t.Fatal(err)
	}
	defer ws.Close()
	for _, c := range []struct {
		call, body string
		want       int
	}{
		{"POST /v1/reservations", bestSeat(event), 201},
		{"GET /v1/events/" + event + "/vouchers", "{}", 200},
		{"GET /v1/events/" + event + "/checkins", "{}", 200},
	} {
		frame := fmt.Sprintf(`{"id":1,"call":%q,"body":%s}`, c.call, c.body)
		var batch struct{ Answers [1]struct{ Status int } }
		var socket struct{ Status int }
		if err := json.Unmarshal(sendTo(h, "POST /v1/batch", `{"calls":[`+frame+`]}`, admin).Body.Bytes(), &batch); err != nil {
			t.Fatal(err)
		}
		if err := ws.WriteMessage(websocket.TextMessage, []byte(frame)); err != nil {
			t.Fatal(err)
		}
		if err := ws.ReadJSON(&socket); err != nil {
			t.Fatal(err)
		}
		if got := [...]int{sendTo(h, c.call, c.body, admin).Code, batch.Answers[0].Status, socket.Status}; got != [...]int{c.want, c.want, c.want} {
			t.Errorf("%s over HTTP, in a batch and over a websocket: %v, want %d", c.call, got, c.want)
		}
	}
	if holds, vouchers := wrapper.holds.Load(), wrapper.vouchers.Load(); holds != 3 || vouchers != 3 {
		t.Errorf("the wrapper saw %d of 3 holds, and %d of 3 requests for vouchers", holds, vouchers)
	}
}

// overridesNewer embeds *engine.Engine, and overrides a method that transport.Engine lacks.
type overridesNewer struct{ embedsEngine }

func (overridesNewer) ListVouchers(context.Context, engine.VoucherQuery) (engine.VoucherPage, error) {
	return engine.VoucherPage{Next: "overridden"}, nil
}

// otherSignature has a method whose name the engine has too, by chance.
type otherSignature struct{ transport.Engine }

func (otherSignature) ListVouchers() {}

// ownWithKeys is an application's own implementation that uses an engine's API keys.
type ownWithKeys struct {
	ownEngine
	keys *access.Access
}

func (o ownWithKeys) Access() *access.Access { return o.keys }

func TestNewerMethodsKeepAuthentication(t *testing.T) {
	e := enginetest.Open(t)
	call := "GET /v1/events/" + enginetest.Hall(t, e) + "/vouchers"
	admin := adminKey(t, e)
	for _, c := range []struct {
		engine transport.Engine
		want   string
	}{
		{traced{transport.View(e)}, `"items":[]`},
		{otherSignature{transport.View(e)}, `"items":[]`},
		{overridesNewer{embedsEngine{e, transport.View(e)}}, "overridden"},
		{ownWithKeys{keys: e.Access()}, `"items":[]`},
	} {
		h := serverFor(t, transport.Config{Engine: c.engine}).Handler()
		if got := sendTo(h, call, "", "").Code; got != 401 {
			t.Errorf("%T without a key: %d", c.engine, got)
		}
		if res := sendTo(h, call, "", admin); res.Code != 200 || !strings.Contains(res.Body.String(), c.want) {
			t.Errorf("%T: %d %s, want %s", c.engine, res.Code, res.Body, c.want)
		}
	}
}

func TestEngineHasEveryOptionalMethod(t *testing.T) {
	b := backend.Resolve(transport.View(new(engine.Engine)), false)
	for field, method := range reflect.ValueOf(b.Optional).Fields() {
		if method.IsNil() {
			t.Errorf("Optional.%s is not bound: compare it with the engine's method, and run go generate", field.Name)
		}
	}
}

// chartKeeper counts uploads. If it is detached, it does not pass their contexts on.
type chartKeeper struct {
	transport.Engine
	detached bool
	puts     int
}

func (k *chartKeeper) PutChart(ctx context.Context, chartID string, c *chart.Chart) (engine.ChartInfo, bool, error) {
	k.puts++
	if k.detached {
		ctx = context.Background()
	}
	return k.Engine.PutChart(ctx, chartID, c)
}

func TestWrapperSeesConditionalUploads(t *testing.T) {
	e := enginetest.Open(t)
	admin := adminKey(t, e)
	wrapper := &chartKeeper{Engine: transport.View(e)}
	h := serverFor(t, transport.Config{Engine: wrapper}).Handler()
	put := func(seats, want, wantPuts int) {
		t.Helper()
		res := sendTo(h, "PUT /v1/charts/dome?if_sha256=none", string(enginetest.Chart(enginetest.Layout{Seats: seats}).Encode()), admin)
		if res.Code != want || wrapper.puts != wantPuts {
			t.Errorf("%d seats: %d after %d calls of the wrapper, want %d after %d: %s", seats, res.Code, wrapper.puts, want, wantPuts, res.Body)
		}
	}
	put(1, 201, 1)
	put(2, 409, 2)
	wrapper.detached = true
	put(3, 500, 3)

	// Without Unwrap, this wrapper may be an implementation that knows no conditions.
	h = serverFor(t, transport.Config{Engine: wrapper, Callers: func(*http.Request) (engine.Caller, error) {
		return engine.Caller{Name: "ops", Identity: &access.Identity{Role: access.Admin}}, nil
	}}).Handler()
	put(4, 400, 3)
}

// twoEngines stands for an application that spreads its events over several engines.
type twoEngines struct {
	transport.Engine
	others []transport.Engine
}

// withKeysOf says whose keys count.
type withKeysOf struct {
	twoEngines
	keys *access.Access
}

func (w withKeysOf) Access() *access.Access { return w.keys }

func TestSeveralEnginesFailClosed(t *testing.T) {
	first, second := enginetest.Open(t), enginetest.Open(t)
	both := twoEngines{transport.View(first), []transport.Engine{transport.View(second)}}
	claim := bestSeat(enginetest.Hall(t, first))
	status := func(s *transport.Server) int { return sendTo(s.Handler(), "POST /v1/reservations", claim, "").Code }

	running := serverFor(t, transport.Config{Engine: both})
	if got := status(running); got != 201 {
		t.Errorf("while neither has keys: %d", got)
	}
	adminKey(t, second)
	if got := status(running); got != 401 {
		t.Errorf("after the first key: %d", got)
	}
	if err := (transport.Config{Engine: both}).Validate(); err == nil {
		t.Error("a server that cannot know whose keys count is valid")
	}
	if got := status(serverFor(t, transport.Config{Engine: withKeysOf{both, second.Access()}})); got != 401 {
		t.Errorf("with an Access method: %d", got)
	}
	everybody := func(*http.Request) (engine.Caller, error) {
		return engine.Caller{Identity: &access.Identity{Role: access.Admin}}, nil
	}
	if got := status(serverFor(t, transport.Config{Engine: both, Callers: everybody})); got != 201 {
		t.Errorf("with Config.Callers: %d", got)
	}
}

// ownEngine is an application's own implementation, with one of the newer methods.
type ownEngine struct{ unimplemented }

func (ownEngine) ListVouchers(context.Context, engine.VoucherQuery) (engine.VoucherPage, error) {
	return engine.VoucherPage{Items: []engine.VoucherUse{}}, nil
}

func TestOwnEngine(t *testing.T) {
	h := serverFor(t, transport.Config{Engine: ownEngine{}}).Handler()
	for call, want := range map[string]int{"GET /v1/events/e/vouchers": 200, "GET /v1/events/e/checkins": 404, "GET /v1/keys": 404} {
		if got := sendTo(h, call, "", "").Code; got != want {
			t.Errorf("%s: %d, want %d", call, got, want)
		}
	}
	if _, err := transport.New(transport.Config{Engine: ownEngine{}, ClosedWithoutKeys: true}); err == nil {
		t.Error("ClosedWithoutKeys is accepted for an engine that cannot have keys")
	}
}

// unwrapping says which engine may be called directly.
type unwrapping struct {
	transport.Engine
	core *engine.Engine
}

func (u unwrapping) Unwrap() *engine.Engine { return u.core }

// TestWrapperWithOwnCallersIsNotBypassed: such a wrapper may be all that keeps tenants apart, so no route may go around it
// unless it agrees.
func TestWrapperWithOwnCallersIsNotBypassed(t *testing.T) {
	e := enginetest.Open(t)
	guests := "GET /v1/events/" + enginetest.Hall(t, e) + "/tickets"
	everybody := func(*http.Request) (engine.Caller, error) {
		return engine.Caller{Identity: &access.Identity{Role: access.Admin}}, nil
	}
	for name, c := range map[string]struct {
		config transport.Config
		want   int
	}{
		"no wrapper":    {transport.Config{Engine: transport.View(e), Callers: everybody}, 200},
		"wrapper":       {transport.Config{Engine: traced{transport.View(e)}, Callers: everybody}, 404},
		"Unwrap":        {transport.Config{Engine: unwrapping{transport.View(e), e}, Callers: everybody}, 200},
		"Unwrap is nil": {transport.Config{Engine: unwrapping{transport.View(e), nil}}, 404},
	} {
		for _, call := range []string{guests, "GET /v1/keys"} {
			if got := sendTo(serverFor(t, c.config).Handler(), call, "", "").Code; got != c.want {
				t.Errorf("%s: %s: %d, want %d", name, call, got, c.want)
			}
		}
	}
	adminKey(t, e)
	if err := (transport.Config{Engine: unwrapping{transport.View(e), nil}}).Validate(); err == nil {
		t.Error("a wrapper that hides an engine with keys is valid")
	}
}

// nilError returns an error whose methods panic.
type nilError struct{ transport.Engine }

func (nilError) BookingByID(context.Context, string) (engine.Booking, error) {
	return engine.Booking{}, (*engine.InvalidError)(nil)
}

func TestErrorThatPanicsIsAnInternalError(t *testing.T) {
	h := serverFor(t, transport.Config{Engine: nilError{transport.View(enginetest.Open(t))}}).Handler()
	if got := sendTo(h, "GET /v1/bookings/x", "", "").Code; got != 500 {
		t.Errorf("status %d", got)
	}
}

// localRequest is like httptest.NewRequest, but the request comes directly from this machine.
func localRequest(method, target string, body io.Reader) *http.Request {
	r := httptest.NewRequest(method, target, body)
	r.RemoteAddr = "127.0.0.1:50000"
	r.Host = "127.0.0.1:8080"
	return r
}
