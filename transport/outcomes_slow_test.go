//go:build slow

package transport

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// proxyFault is what happens to the attempts at one write.
type proxyFault struct {
	name   string
	script []treatment
	// succeeds says that a client must report a write that Usher accepts as applied, so that none can pass by never knowing: "always", or
	// "with a key".
	succeeds   string
	obstructed bool // Usher refuses the write until the late attempt arrives
}

const (
	proxyPage      = "<html><body>Sorry</body></html>"
	version19Fault = "Usher's response has no Usher-Cluster, as in version 19"
)

var proxyFaults = []proxyFault{
	{name: "none", script: []treatment{passOn}, succeeds: "always"},
	{name: version19Fault, script: []treatment{passWithout("Usher-Cluster")}, succeeds: "always"},

	{name: "the response is lost", script: []treatment{loseAnswer, passOn}, succeeds: "with a key"},
	{name: "the response is lost, and the retry throttled in JSON", script: []treatment{
		loseAnswer, ownAnswer(deliverNever, 429, "application/json", `{"code":"TooManyRequests","message":"slow down"}`),
	}},
	{name: "the response is replaced by an error page", script: []treatment{ownAnswer(deliverNow, 403, "text/html", proxyPage)}},
	{name: "the response is replaced by a problem document", script: []treatment{
		ownAnswer(deliverNow, 408, "application/problem+json", `{"status":408,"code":"upstream_timeout","title":"Timeout","retryable":false}`),
	}},

	{name: "the proxy succeeds with a page", script: []treatment{ownAnswer(deliverNever, 200, "text/html", proxyPage)}},
	{name: "the proxy succeeds in JSON", script: []treatment{ownAnswer(deliverNever, 200, "application/json", `{"status":"ok","request_id":"1"}`)}},
	{name: "the proxy succeeds without a body", script: []treatment{ownAnswer(deliverNever, 204, "", "")}},
	{name: "the proxy redirects", script: []treatment{sendToLogin}},

	{name: "the request arrives after its retry", script: []treatment{holdBack, passOn}, succeeds: "with a key"},
	{name: "the request arrives after a 504 and a 401", script: []treatment{ownAnswer(deliverLate, 504, "text/html", proxyPage), stripKey}},
	{name: "the request arrives after its retry was refused", script: []treatment{holdBack, passOn}, obstructed: true},
}

// obstacles make Usher refuse a request of the table rights, until the returned function is called.
var obstacles = map[string]func(w *rightsWorld, r asked) (remove func()){
	"POST /v1/reservations":               (*rightsWorld).holdLastSeat,
	"POST /v1/counter/reservations":       (*rightsWorld).holdLastSeat,
	"POST /v1/bookings/{booking_id}/move": (*rightsWorld).holdLastSeat,
	"POST /v1/events/{event_id}/seats":    (*rightsWorld).holdLastSeat,
	"POST /v1/checkins": func(w *rightsWorld, r asked) func() {
		first := w.overHTTP(w.as("admin"), "POST", r).is(201).str("checkin_id")
		return func() { w.h.delete("/v1/checkins/"+first, w.as("admin")).is(200) }
	},
	"POST /v1/events": func(w *rightsWorld, r asked) func() {
		first := w.overHTTP(w.as("admin"), "POST", r).is(201).str("event_id")
		return func() { w.h.delete("/v1/events/"+first, w.as("admin")).is(204) }
	},
	"DELETE /v1/charts/{chart_id}": func(w *rightsWorld, _ asked) func() {
		user := w.create(engine.EventSpec{VenueID: "hall", EventDate: "2099-01-01", ChartID: w.chart})
		return func() { w.h.delete("/v1/events/"+user, w.as("admin")).is(204) }
	},
}

func (w *rightsWorld) holdLastSeat(asked) (release func()) {
	hold := must(w.e.Hold(w.Context(), engine.HoldRequest{EventID: w.event, SeatIDs: []string{fmt.Sprint("s", w.made)}, HolderID: "rival"}))
	return func() { w.h.delete("/v1/reservations/"+hold.HoldID, w.as("admin")).is(204) }
}

// clientKind is one of the clients under test.
type clientKind struct {
	start   func(t *testing.T, w *rightsWorld) driver
	servers int  // how often the proxy is in its list
	retries bool // it retries a write that has a key
	// makes reports whether the client can make a write, and the fault can happen to it.
	makes func(row right, fault proxyFault) bool
}

func withoutWorld(start func(*testing.T) driver) func(*testing.T, *rightsWorld) driver {
	return func(t *testing.T, _ *rightsWorld) driver { return start(t) }
}

func isNoProviderWebhook(row right, _ proxyFault) bool {
	return row.call != "POST /v1/webhooks/{method}"
}

var clientKinds = map[string]clientKind{
	"plain HTTP": {withoutWorld(plainDriver), 1, true, func(_ right, fault proxyFault) bool { return fault.name != version19Fault }},
	"Go":         {withoutWorld(goDriver), 2, true, isNoProviderWebhook},
	"TypeScript": {withoutWorld(backendDriver), 1, true, isNoProviderWebhook},
	"browser": {withoutWorld(browserDriver), 1, true, func(row right, fault proxyFault) bool {
		return isNoProviderWebhook(row, fault) && row.call != "POST /v1/batch"
	}},

	"command line":                  {withoutWorld(commandDriver), 1, false, isNoProviderWebhook},
	"command line with two servers": {withoutWorld(commandDriver), 2, true, isNoProviderWebhook},

	"gateway": {
		start: func(t *testing.T, w *rightsWorld) driver {
			return gatewayDriver(t, w.h, must(w.e.Access().Create(t.Context(), access.NewKey{Name: "edge", Role: access.Gateway})).Secret)
		},
		servers: 1,
		retries: true,
		makes: func(row right, fault proxyFault) bool {
			isServed := !regexp.MustCompile(" /v1/(sign-in|sessions|staff)").MatchString(row.call)
			if !isServed || fault.name == version19Fault { // the link would show that the node is newer
				return false
			}
			isUpload := row.only == "http" && row.call != "POST /v1/batch" // which has a request of its own
			return isUpload || !slices.ContainsFunc(fault.script, func(t treatment) bool { return !t.onLinks })
		},
	},
}

// writeRows returns a row of the table rights for each write of the API's description.
func writeRows(t *testing.T) (rows []right) {
	for _, call := range slices.Sorted(maps.Keys(describedWrites())) {
		i := slices.IndexFunc(rights, func(row right) bool { return row.call == call })
		if i < 0 {
			t.Fatalf("%s has no row in the table rights", call)
		}
		rows = append(rows, rights[i])
	}
	return rows
}

// TestNoClientMisreportsAnOutcome makes every write with every client through a faulty proxy, and compares the outcome that the client
// reports with the state after all attempts have arrived.
func TestNoClientMisreportsAnOutcome(t *testing.T) {
	for name, kind := range clientKinds {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newRightsWorldOf(t, 4000, onlyNode)
			trial := outcomeTrial{w, kind, kind.start(t, w), newFaultyProxy(w.h.serve(w.h.server.Handler()))}
			for _, row := range writeRows(t) {
				for _, fault := range proxyFaults {
					applies := !fault.obstructed || obstacles[row.call] != nil
					if applies && kind.makes(row, fault) {
						trial.run(row, fault)
					}
				}
			}
		})
	}
}

type outcomeTrial struct {
	w     *rightsWorld
	kind  clientKind
	drive driver
	proxy *faultyProxy
}

func (o outcomeTrial) run(row right, fault proxyFault) {
	w := o.w
	w.nextHolder()
	r := row.ask(w)
	write := drivenWriteOf(row.call, r)
	removeObstacle := func() {}
	if fault.obstructed {
		removeObstacle = obstacles[row.call](w, r)
	}

	// The state is noted after each attempt that Usher accepts, which shows if a second one has had an effect too.
	var mu sync.Mutex
	var states []string
	o.proxy.follow(fault.script, func() {
		mu.Lock()
		defer mu.Unlock()
		states = append(states, w.state())
	})
	before := w.state()
	servers := strings.Join(slices.Repeat([]string{o.proxy.url}, o.kind.servers), ",")
	report := o.drive(driverOrder{servers, bearerOf(w.as("admin")), []drivenWrite{write}})[0]
	if fault.obstructed {
		removeObstacle()
		before = w.state()
	}
	treated := o.proxy.deliverLate()
	changed := w.state() != before

	mu.Lock()
	defer mu.Unlock()
	accepted := len(states) > 0
	mustSucceed := fault.succeeds == "always" || fault.succeeds == "with a key" && write.Keyed && o.kind.retries
	isRefusedAnyway := strings.Fields(row.want)[slices.Index(rightsColumns, "admin")] >= "400"
	complain := func(what string) {
		w.Errorf("%s, if %s: the client reports %v, but %s", row.call, fault.name, report, what)
	}
	switch {
	case treated == 0:
		complain("it has sent nothing")
	case !slices.Contains([]string{"applied", "not_applied", "unknown"}, report.Outcome):
		complain("that is no outcome")
	case report.Outcome == "applied" && !accepted:
		complain("Usher has accepted no attempt")
	case report.Outcome == "not_applied" && (accepted || changed):
		complain("the write has taken effect")
	case len(slices.Compact(states)) > 1 && row.call != "PATCH /v1/events/{event_id}/room": // the same settings again only raise its version
		complain("the write has taken effect twice")
	case mustSucceed && !isRefusedAnyway && report.Outcome != "applied":
		complain("it could have known better")
	}
}

// TestNoCallOfABatchIsMisreported is TestNoClientMisreportsAnOutcome for the batches in which clients combine concurrent calls. The calls
// that are then sent alone are refused.
func TestNoCallOfABatchIsMisreported(t *testing.T) {
	for _, name := range []string{"Go", "TypeScript"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newRightsWorldOf(t, 4000, onlyNode)
			drive := clientKinds[name].start(t, w)
			proxy := newFaultyProxy(w.h.serve(w.h.server.Handler()))
			for _, fault := range proxyFaults {
				for batches := 0; batches == 0; {
					batches = claimTogether(w, drive, proxy, fault)
				}
			}
		})
	}
}

// claimTogether returns the number of batches that the client has made.
func claimTogether(w *rightsWorld, drive driver, proxy *faultyProxy, fault proxyFault) (batches int) {
	order := driverOrder{Servers: proxy.url, Key: bearerOf(w.as("admin"))}
	for range 8 {
		w.nextHolder()
		order.Calls = append(order.Calls, drivenWriteOf("POST /v1/reservations", w.claim()))
	}
	proxy.followInBatches(fault.script)
	reports := drive(order)
	batches = proxy.deliverLate()
	for i, report := range reports {
		var claim struct {
			Holder string `json:"holder_id"`
		}
		check(json.Unmarshal([]byte(order.Calls[i].Body), &claim))
		holds := w.h.get("/v1/reservations?holder_id="+claim.Holder, w.as("admin")).is(200)
		isHeld := strings.Contains(string(holds.body), "hold_id")
		if report.Outcome != "unknown" && isHeld != (report.Outcome == "applied") {
			w.Errorf("if %s: the client reports %v, but the holder has %s", fault.name, report, holds.body)
		}
	}
	return batches
}
