//go:build slow && !race

package transport

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/transport/internal/limits"
)

// What a call may allocate, in bytes. Garbage counts, so that nothing depends on the collector or on time. The race detector
// changes these amounts, since it empties pools at random.
const (
	freeBytes    = 512 << 10 // without any budget
	noiseBytes   = 32 << 10
	perCharged   = 8        // for each byte of request-memory
	perSale      = 16 << 10 // with a turn or a slot, for each booking of its organizer
	growthFactor = 10
)

// withNoise allows for buffers that grow in steps, and for background jobs.
func withNoise(bytes int) int { return bytes*5/4 + noiseBytes }

// These routes grow with their organizer's data, but take no turn.
const (
	erasing     = "POST /v1/erasures"               // one job does the work, and serves the organizers in rotation
	savingDraft = "PUT /v1/charts/{chart_id}/draft" // it adds up the charts, which a quota limits, and must not wait for uploads
)

// TestEveryCallPaysForItsCost makes each call of the table of rights, which has all routes, in three worlds: with little data, with ten
// times as much of the caller's organizer, and with ten times as much of another one. A route that takes a turn or a slot declares
// a cost in proportion to its organizer's data, and any other route a constant one. With -v, the test prints all costs.
// Admissions are no calls, so TestLongestCommandDoesNotGrow in shard/group measures them.
func TestEveryCallPaysForItsCost(t *testing.T) {
	var worlds [3]map[string]cost
	for i, sizes := range [][2]int{{1, 1}, {growthFactor, 1}, {1, growthFactor}} {
		t.Run(fmt.Sprintf("own=%d,other=%d", sizes[0], sizes[1]), func(t *testing.T) { worlds[i] = newGrowthWorld(t, sizes[0], sizes[1]).costs() })
	}
	var table strings.Builder
	for _, call := range slices.Sorted(maps.Keys(worlds[0])) {
		small := worlds[0][call]
		large := worlds[1][call]
		beside := worlds[2][call]
		fmt.Fprintf(&table, "\n%6d %6d %6d KiB, %5d unpaid, %5d charged, %5d sent: %s", small.allocated>>10, large.allocated>>10, beside.allocated>>10, large.unpaid>>10, large.charged>>10, large.sent>>10, call)
		atMost := func(got, limit int, what string) {
			if got > limit {
				t.Errorf("%s %s: %d KiB, want at most %d", call, what, got>>10, limit>>10)
			}
		}
		if large.status != small.status || beside.status != small.status {
			t.Errorf("%s gets %d, %d and %d", call, small.status, large.status, beside.status)
		}
		paid := freeBytes + perCharged*large.charged
		route, _, _ := strings.Cut(call, ",")
		if route != erasing {
			atMost(large.unpaid, paid, "allocates without a turn or a slot")
		}
		atMost(large.allocated, paid+perSale*growthSales*growthFactor, "allocates more than a turn or a slot stands for")
		if !large.streamed && !large.cached {
			atMost(large.sent, freeBytes+large.charged, "builds a response that was not counted")
		}
		if large.costly || route == erasing || route == savingDraft {
			atMost(large.allocated, withNoise(growthFactor*small.allocated), "grows faster than its data")
		} else {
			atMost(large.allocated, withNoise(small.allocated), "grows with its data, but is not marked Costly")
		}
		if !small.ofAdmin { // a public list has the events of all
			atMost(beside.allocated, withNoise(small.allocated)+perCharged*max(beside.sent-small.sent, 0), "grows with another organizer's data")
		}
	}
	if testing.Verbose() {
		t.Log(table.String()) // after the errors, because a report leaves out the middle of a long output
	}
}

// cost is what one call has taken. Amounts are in bytes.
type cost struct {
	status    int
	allocated int  // by the whole process
	unpaid    int  // the part of allocated during which the call held neither a turn nor a slot
	charged   int  // the most request-memory that it held
	sent      int  // the body of the response
	costly    bool // it took a turn or a slot
	streamed  bool
	cached    bool
	ofAdmin   bool // only admins may call, whose data is everybody's
}

// listForms are tried with each read. Those that it accepts are measured as calls of their own.
var listForms = []string{"limit=1000", "format=csv", "format=ndjson", "format=xlsx", "format=html"}

// costs measures all calls, as the shop of hall if it may make them.
func (w *rightsWorld) costs() map[string]cost {
	all := map[string]cost{}
	for _, row := range slices.Concat(largeCalls, rights) {
		statusOf := func(column string) int {
			return must(strconv.Atoi(strings.Fields(cmp.Or(row.want, everybody))[slices.Index(rightsColumns, column)]))
		}
		column := "shop"
		if statusOf(column) != statusOf("admin") {
			column = "admin"
		}
		if statusOf(column) == http.StatusSwitchingProtocols {
			continue // the calls on a websocket are those of the other rows
		}
		method, _, _ := strings.Cut(row.call, " ")
		name := strings.TrimSuffix(row.call+", "+row.about, ", ")
		all[name] = w.leastCost(column, method, row.ask)
		if got := all[name].status; got != statusOf(column) {
			w.Errorf("%s: %d, want %d", name, got, statusOf(column))
		}
		if method != "GET" {
			continue
		}
		w.nextHolder()
		read := row.ask(w)
		for _, form := range listForms {
			if c := w.leastCost(column, method, path(inForm(read.path, form))); c.status == http.StatusOK {
				all[name+", "+form] = c
			}
		}
	}
	return all
}

func inForm(target, form string) string {
	u := must(url.Parse(target))
	query := u.Query()
	query.Del("limit")
	u.RawQuery = strings.TrimPrefix(query.Encode()+"&"+form, "&")
	return u.String()
}

// leastCost returns the cheapest of a few calls. The others may have filled a pool, grown a map or run beside a background job.
func (w *rightsWorld) leastCost(column, method string, ask func(*rightsWorld) asked) (least cost) {
	// What one try leaves in a pool must be there for the next. Each CPU has its own part of a pool, and the collector empties it.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	defer debug.SetGCPercent(debug.SetGCPercent(-1))

	for try := range 3 {
		w.nextHolder()
		a := ask(w)
		if method == "GET" { // no cache may have the event
			w.outdateCaches()
		}
		if try > 0 {
			enginetest.Drain(w, w.e)
		}
		c := w.measure(w.as(column), method, a)
		c.ofAdmin = column == "admin"
		if try == 0 || c.allocated < least.allocated {
			least = c
		}
		if least.allocated < noiseBytes || least.streamed && least.allocated > 8*freeBytes { // noise does not matter then
			break
		}
	}
	return least
}

func (w *rightsWorld) measure(caller, method string, a asked) cost {
	r := httptest.NewRequestWithContext(w.Context(), method, w.h.url+a.path, strings.NewReader(a.body))
	r.Header = headerOf(append(a.headers, caller))
	r.Header.Set("Content-Type", cmp.Or(r.Header.Get("Content-Type"), "application/json"))
	p := &costProbe{header: http.Header{}}
	b := w.h.budget()
	b.Requests.Watch(p.noteMemory)
	for _, pool := range []*limits.Pool{b.Turns, b.Writes, b.Uploads, b.Exports, b.Downloads} {
		pool.Watch(p.noteTurns)
	}
	p.total = totalAllocated()
	w.h.server.Handler().ServeHTTP(p, r)
	p.noteTurns(0)
	p.status = cmp.Or(p.status, http.StatusOK)
	p.streamed = p.header.Get("Content-Length") == ""
	p.cached = p.header.Get("ETag") != ""
	return p.cost
}

// costProbe watches the budget during a call, and discards the response. So it sees what is held while the work is done, whatever
// a route says of itself.
type costProbe struct {
	header http.Header

	mu sync.Mutex // a turn can expire in another goroutine
	cost
	turns, memory int // held now; turns includes slots
	total         int // totalAllocated when turns last changed
}

func (p *costProbe) Header() http.Header    { return p.header }
func (p *costProbe) WriteHeader(status int) { p.status = status }

func (p *costProbe) Write(b []byte) (int, error) {
	p.sent += len(b)
	return len(b), nil
}

func (p *costProbe) noteMemory(change int) {
	p.memory += change
	p.charged = max(p.charged, p.memory)
}

func (p *costProbe) noteTurns(change int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	n := totalAllocated() - p.total
	p.total += n
	p.allocated += n
	if p.turns == 0 {
		p.unpaid += n
	}
	p.turns += change
	p.costly = p.costly || change > 0
}

func totalAllocated() int {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int(m.TotalAlloc)
}
