package engine_test

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment/signed"
)

// hookRig is an engine with webhooks, their receivers, and the clock that ends their backoffs.
type hookRig struct {
	*testing.T
	clock     *enginetest.Clock
	cfg       engine.Config
	receivers []*receiver
	e         *engine.Engine
	events    []string
}

func newHookRig(t *testing.T, groups int) *hookRig {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	return &hookRig{T: t, clock: clock, cfg: engine.Config{Groups: groups, Clock: clock, Registerer: prometheus.NewRegistry()}}
}

func hookSecret(t testing.TB, fill string) signed.Secret {
	t.Helper()
	return must(signed.ParseSecret("whsec_" + strings.Repeat(fill, 32)))(t)
}

// addHook configures a hook that dead-letters a refused message after setAsideAfter, and returns its receiver.
func (x *hookRig) addHook(setAsideAfter time.Duration) *receiver {
	r := &receiver{x: x, secret: hookSecret(x, "a"), has: map[string]engine.Booking{}, types: map[string][]string{}, last: map[string]string{}}
	server := httptest.NewServer(r)
	x.Cleanup(server.Close)
	x.cfg.Hooks = append(x.cfg.Hooks, engine.Hook{URL: server.URL + "/hooks", Secrets: []signed.Secret{r.secret}, SetAsideAfter: setAsideAfter})
	x.receivers = append(x.receivers, r)
	return r
}

// open opens the engine with n events.
func (x *hookRig) open(n int) {
	x.Helper()
	var first string
	x.e, first = open(x, x.cfg)
	x.events = append([]string{first}, moreEvents(x, x.e, n-1)...)
}

// sell books a seat of the first event, and waits until its payment is captured. Captures run in parallel, so without the
// wait the message of a later booking may come first.
func (x *hookRig) sell(holder, seat string) engine.Booking {
	x.Helper()
	return awaitMoney(x, x.e, bookFor(x, x.e, holder, x.events[0], seat).BookingID, engine.PaymentCaptured)
}

// sellEverywhere books n seats, in one event after the other.
func (x *hookRig) sellEverywhere(n int) (all []engine.Booking) {
	x.Helper()
	for i := range n {
		all = append(all, bookFor(x, x.e, "ada", x.events[i%len(x.events)], fmt.Sprint("A-", i/len(x.events)*2+1)))
	}
	settled(x, x.e, x.events)
	return all
}

func (x *hookRig) cancel(b engine.Booking) {
	x.Helper()
	must(x.e.CancelBooking(x.Context(), engine.CancelRequest{BookingID: b.BookingID}))(x)
}

// until moves the clock until ok returns true. Before each step the deliveries do all that is due, unless one of them hangs.
func (x *hookRig) until(what string, ok func() bool) {
	x.Helper()
	eventually(x, what, func() bool {
		if slices.ContainsFunc(x.receivers, (*receiver).hangs) {
			return ok()
		}
		for range 100 {
			enginetest.Drain(x, x.e)
			if ok() {
				return true
			}
			x.clock.Advance(10 * time.Second)
		}
		return false
	})
}

func (x *hookRig) failed() []engine.FailedMessage {
	x.Helper()
	return must(x.e.Admin().FailedMessages(x.Context(), engine.FailedMessageQuery{Limit: 1000}))(x).Items
}

// awaitFailed waits until n messages are dead-lettered, and returns them.
func (x *hookRig) awaitFailed(n int) []engine.FailedMessage {
	x.Helper()
	x.until(fmt.Sprint(n, " dead-lettered messages"), func() bool { return len(x.failed()) == n })
	return x.failed()
}

func (x *hookRig) wantNoneFailed() {
	x.Helper()
	if all := x.failed(); len(all) != 0 {
		x.Errorf("dead-lettered: %+v", all)
	}
}

var allMessages = engine.FailedMessageChoice{All: true}

// retry has dead-lettered messages sent again, and checks their number.
func (x *hookRig) retry(which engine.FailedMessageChoice, want int) {
	x.Helper()
	if n, err := x.e.Admin().RetryMessages(x.Context(), which); n != want || err != nil {
		x.Fatalf("%d messages are sent again, want %d: %v", n, want, err)
	}
}

// wantMetric checks a metric of the first hook.
func (x *hookRig) wantMetric(name, result string, want int) {
	x.Helper()
	if n := metric(x, x.cfg.Registerer, name, result); n != float64(want) {
		x.Errorf("%s %s is %v, want %d", name, result, n, want)
	}
}

// awaitProgress waits until the logs of all groups record that the first hook has received everything.
func (x *hookRig) awaitProgress() {
	x.Helper()
	for group := 1; group <= x.cfg.Groups; group++ {
		x.until("progress in the log", func() bool {
			had, end, _ := x.e.Delivered(group, x.cfg.Hooks[0].ID())
			return had == end
		})
	}
}

// receiver is a shop's webhook endpoint. It accepts messages signed with its secret, and a test can choose its responses.
type receiver struct {
	x    *hookRig
	hang atomic.Pointer[chan struct{}] // if not nil, requests get no response, and are aborted when it is closed
	hung atomic.Int32                  // requests that are waiting for that

	mu      sync.Mutex
	secret  signed.Secret
	respond func(http.Header, *engine.Booking) (status int) // nil: 200
	n       int                                             // requests so far
	has     map[string]engine.Booking
	ids     []string            // accepted messages, in order
	types   map[string][]string // of the accepted messages, by id
	last    map[string]string   // newest id by booking
	wrong   []string
}

func (r *receiver) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	body, err := io.ReadAll(req.Body)
	if hang := r.hang.Load(); hang != nil {
		r.hung.Add(1)
		defer r.hung.Add(-1)
		awaits(req.Context(), *hang)
		panic(http.ErrAbortHandler)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.n++
	id, verified := signed.Verify([]signed.Secret{r.secret}, req.Header, body, r.x.clock.Now())
	var it struct {
		Type string         `json:"type"`
		At   time.Time      `json:"timestamp"`
		Data engine.Booking `json:"data"`
	}
	if err == nil {
		err = json.Unmarshal(body, &it)
	}
	if err != nil || verified != nil || it.At.IsZero() || it.Data.BookingID == "" {
		r.wrong = append(r.wrong, fmt.Sprintf("%s: %v, %v", body, err, verified))
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	if r.respond != nil {
		if status := r.respond(w.Header(), &it.Data); status != http.StatusOK {
			w.WriteHeader(status)
			return
		}
	}
	if _, again := r.types[id]; !again {
		booking := it.Data.BookingID
		if id < r.last[booking] {
			r.wrong = append(r.wrong, fmt.Sprintf("%s came after %s", id, r.last[booking]))
		}
		r.last[booking] = id
		r.has[booking] = it.Data
	}
	r.ids, r.types[id] = append(r.ids, id), append(r.types[id], it.Type)
}

func (r *receiver) hangs() bool { return r.hang.Load() != nil }

// awaitHung waits until a request hangs. One that is still on its way would get a response once hang is nil again.
func (r *receiver) awaitHung() {
	r.x.Helper()
	eventually(r.x, "a request that hangs", func() bool { return r.hung.Load() > 0 })
}

// responds sets the function that chooses the status, and may set headers. The receiver's lock is held while it runs.
func (r *receiver) responds(f func(http.Header, *engine.Booking) int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.respond = f
}

// refuses makes the receiver respond with status to the messages about a holder's bookings; "" means all holders.
func (r *receiver) refuses(status int, holder string) {
	r.responds(func(_ http.Header, b *engine.Booking) int {
		if holder == "" || b.HolderID == holder {
			return status
		}
		return http.StatusOK
	})
}

func (r *receiver) requests() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.n
}

// got returns the accepted ids, the types by id, and the bookings by id.
func (r *receiver) got() (ids []string, types map[string][]string, bookings map[string]engine.Booking) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.ids), maps.Clone(r.types), maps.Clone(r.has)
}

func (r *receiver) bookings() int {
	_, _, has := r.got()
	return len(has)
}

func (r *receiver) took(b engine.Booking) bool {
	_, _, has := r.got()
	return has[b.BookingID].BookingID != ""
}

func (r *receiver) awaitBooking(b engine.Booking) {
	r.x.Helper()
	r.x.until("the message about "+b.BookingID, func() bool { return r.took(b) })
}

// awaitRequests waits for n more requests.
func (r *receiver) awaitRequests(n int) {
	r.x.Helper()
	n += r.requests()
	r.x.until("more attempts", func() bool { return r.requests() >= n })
}

// awaitAll waits until the receiver has all bookings in their present state.
func (r *receiver) awaitAll() {
	x := r.x
	x.Helper()
	settled(x, x.e, x.events)
	for _, ev := range x.events {
		for _, b := range must(x.e.Bookings(x.Context(), engine.BookingQuery{EventID: ev}))(x).Items {
			x.until("the present state of "+b.BookingID, func() bool {
				_, _, has := r.got()
				got := has[b.BookingID]
				return got.Status == b.Status && got.PaymentStatus == b.PaymentStatus && len(got.SeatIDs) == len(b.SeatIDs)
			})
		}
	}
}

// checkAll is awaitAll, and checks that every message was valid and in order.
func (r *receiver) checkAll() {
	r.x.Helper()
	r.awaitAll()
	feed := must(r.x.e.Feed(r.x.Context(), engine.FeedQuery{Limit: 1000}))(r.x)
	r.mu.Lock()
	defer r.mu.Unlock()
	previous := map[string]int{} // by event: when the message before arrived
	for _, it := range feed.Items {
		at := slices.Index(r.ids, it.ID)
		if at >= 0 && at < previous[it.EventID] {
			r.x.Errorf("%s has overtaken %s", it.ID, r.ids[previous[it.EventID]])
		}
		previous[it.EventID] = max(at, previous[it.EventID])
	}
	for _, w := range r.wrong {
		r.x.Error(w)
	}
}
