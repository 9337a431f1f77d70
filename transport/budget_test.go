package transport

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"golang.org/x/time/rate"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/live"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/testutil"
)

// subjectsOf returns what fills the wildcards of a path with things of the venue hall. A route with a new wildcard and a body
// needs a pair here, and a check in scope.Subject.
func subjectsOf(h *testServer) *strings.Replacer {
	queued := must(h.engine.CreateEvent(h.Context(), engine.EventSpec{VenueID: "hall", EventDate: "2030-08-01", ChartID: "hall", WaitingRoom: &engine.WaitingRoom{MaxActive: 1, NewPerMinute: 1}}))
	place := must(h.engine.Join(h.Context(), engine.JoinRequest{EventID: queued.EventID, HolderID: "ada"}))
	return strings.NewReplacer("{event_id}", testEventID, "{hold_id}", h.hold("s1"), "{booking_id}", strings.TrimPrefix(h.book("s2"), "/v1/bookings/"),
		"{chart_id}", "hall", "{venue_id}", "hall", "{stock_id}", "hall", "{method}", "sandbox", "{webhook_id}", idleWebhook(h.T, h.engine, "hall"),
		"{entry_id}", waitingParty(h, "ada"), "{staff_id}", doorStaff(h.T, h.engine, "ada"), "{ticket}", place.Ticket, "{name}", "season")
}

// waitingParty returns the entry of a party who waits for another event of the venue hall, which has the voucher SUMMER.
func waitingParty(h *testServer, holder string) string {
	ctx := h.T.Context()
	spec := engine.EventSpec{VenueID: "hall", EventDate: "2030-07-01", ChartID: "hall"}
	spec.Vouchers = map[string]engine.Voucher{"SUMMER": {Percent: 10_00}}
	event := must(h.engine.CreateEvent(ctx, spec)).EventID
	for err := error(nil); err == nil; {
		_, err = h.engine.Hold(ctx, engine.HoldRequest{EventID: event, HolderID: "agency", Best: &engine.BestRequest{Quantity: 1}})
	}
	return must(h.engine.JoinWaitlist(ctx, engine.WaitRequest{EventID: event, HolderID: holder, Quantity: 1})).EntryID
}

// TestNoBodyIsReadForARejectedCaller sends the body of every route in each way, for callers without the permission, for
// another organizer, and about something that does not exist.
func TestNoBodyIsReadForARejectedCaller(t *testing.T) {
	h := newServer(t)
	existing := subjectsOf(h)
	unknown := strings.NewReplacer("{event_id}", "hall:2031-01-01", "{hold_id}", "hold_1", "{booking_id}", "book_1", "{webhook_id}", "wh_1", "{entry_id}", "wait_1", "{ticket}", "tick_1")
	admin := h.keyOf(access.Admin)
	viewer := h.keyOf(access.Viewer, "hall")
	other := h.keyOf(access.Shop, "arena")
	main := h.mainPort()
	port := h.apiPort()
	frames := h.unchecked()
	for _, call := range callsWithBodies() {
		method, pattern, _ := strings.Cut(call, " ")
		path := existing.Replace(pattern)
		if strings.Contains(path, "{") {
			t.Fatalf("%s: add its wildcard to subjectsOf", call)
		}
		main.announce(method, path, 100, admin).is(100)
		public := slices.ContainsFunc(rights, func(r right) bool { return r.call == call && strings.HasPrefix(r.want, "20") })
		if public || strings.HasPrefix(call, "POST /v1/sign-in") || call == "POST /v1/webhooks/{method}" {
			continue // open to everybody
		}
		rejected := [][2]string{{noKey, path}, {viewer, path}}
		if path != pattern {
			rejected = append(rejected, [2]string{other, path})
		}
		if missing := existing.Replace(unknown.Replace(pattern)); missing != path {
			rejected = append(rejected, [2]string{admin, missing})
		}
		for _, x := range rejected {
			caller := x[0]
			path := x[1]
			frame := frameOf(1, method, x[1], `"invalid"`)
			want := main.announce(method, path, 100, caller)
			want.require(want.status == 401 || want.status == 403 || want.status == 404, "want a rejection")
			socket := frames.dial("", caller).ws
			check(socket.WriteMessage(websocket.TextMessage, []byte(frame)))
			_, overSocket, err := socket.ReadMessage()
			for _, got := range []reply{port.announce(method, path, 100, caller), frames.batch([]string{frame}, caller)[0], replyInFrame(t, must(overSocket, err))} {
				got.require(got.code() == want.code() || got.code() == "http_only" || got.code() == "not_found", "%s: want %s", call, want.code())
			}
			socket.Close()
		}
	}
	h.get("/v1/audit?about=hall:2031-01-01", admin).is(200).field("items.0.status", 404)
}

func TestRejectedBodiesAreDiscardedAtABoundedRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size = 4 * discardRate
		pace := rate.NewLimiter(discardRate, discardStep)
		var taken atomic.Int64
		var clients sync.WaitGroup
		for range 4 {
			clients.Go(func() {
				body := &io.LimitedReader{R: endless{}, N: size}
				discardPaced(body, pace)
				taken.Add(size - body.N)
			})
		}
		clients.Wait()
		if off := taken.Load() - int64(lingerTime.Seconds()*discardRate); max(off, -off) > 8*discardStep {
			t.Errorf("%d bytes were discarded within %v", taken.Load(), lingerTime)
		}
	})
}

type endless struct{}

func (endless) Read(p []byte) (int, error) { return len(p), nil }

// TestOversizedBodiesAreNotRead finds the limit of every route, and exceeds it in each way.
func TestOversizedBodiesAreNotRead(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	existing := subjectsOf(h)
	main := h.mainPort()
	port := h.apiPort()
	frames := h.unchecked()
	socket := frames.dial("").ws
	for _, call := range callsWithBodies() {
		method, path, _ := strings.Cut(existing.Replace(call), " ")
		var doc struct{ Limit int }
		main.announce(method, path, 1<<30).fails(413, "too_large").decode(&doc)
		listeners := []*testServer{main}
		if port.announce(method, path, 1<<30).code() != "not_found" {
			listeners = append(listeners, port)
		}
		for _, l := range listeners {
			l.announce(method, path, doc.Limit+1).fails(413, "too_large").field("limit", doc.Limit)
		}
		if doc.Limit > request.MaxBody {
			continue // the same code, and much slower
		}
		for _, l := range listeners {
			c := l.connect()
			go fmt.Fprintf(c, "%s40000000\r\n%*s", head(method, path, "Transfer-Encoding: chunked"), doc.Limit+1, "") // and never the rest
			readResponse(t, c).fails(413, "too_large")
			c.Close()
		}
		frame := fmt.Sprintf(`{"id":1,"call":"%s %s","body":{%*s}}`, method, path, doc.Limit, "")
		check(socket.WriteMessage(websocket.TextMessage, []byte(frame)))
		_, overSocket, err := socket.ReadMessage()
		for _, a := range []reply{frames.batch([]string{frame})[0], replyInFrame(t, must(overSocket, err))} {
			a.require(a.code() == "too_large" || a.code() == "http_only", "%s: want too_large", call)
		}
	}
	h.awaitIdleBudget()
}

// TestUnreadResponsesAreCounted leaves the response of every read unread, in each way.
func TestUnreadResponsesAreCounted(t *testing.T) {
	w := newRightsWorld(t)
	p := w.h.pipes()
	admin := w.as("admin")
	long := 0
	for _, row := range rights {
		if !strings.HasPrefix(row.call, "GET ") || row.call == "GET /v1/live" {
			continue
		}
		w.nextHolder()
		path := row.ask(w).path
		size := len(w.h.get(path, admin, "Accept-Encoding: identity").body)
		for _, way := range fourWays {
			if row.only != "" && !strings.Contains(row.only, way) {
				continue
			}
			c := p.leaveUnread(way, path, admin)
			uncounted := limits.SmallBody
			if way == "socket" {
				uncounted = live.SocketBufferSize // a response that fits is copied into the connection's own buffer
			}
			if b := w.h.budget(); size > uncounted {
				long++
				if used(b.Responses) < size-1 && used(b.Exports) == 0 {
					t.Errorf("%s %s: %d of %d bytes are counted", way, row.call, used(b.Responses), size)
				}
			}
			c.Close()
			w.h.awaitIdleBudget()
		}
	}
	if long < 2*len(fourWays) {
		t.Errorf("only %d responses were long", long)
	}
}

// TestUnreadResponsesStayWithinTheirShare has visitors and an organizer that read nothing of a seat map that changes all the time.
func TestUnreadResponsesStayWithinTheirShare(t *testing.T) {
	const size = 1 << 20
	for _, way := range fourWays {
		h := newServer(t, seats(1000), withMetrics, config(func(c *Config) { c.Limits.ResponseBytes = size }))
		p := h.pipes()
		noisy := h.keyOf(access.Shop, "hall")
		quiet := h.keyOf(access.Shop, "arena")
		slow := p.leaveUnread("http", testSeats, quiet)
		var unread []net.Conn
		for i := range 30 {
			h.block(i)
			unread = append(unread, p.leaveUnread(way, testSeats, []string{noKey, noisy}[i%2]))
			if n := used(h.budget().Responses); n > size*3/4 {
				t.Fatalf("%s: %d bytes are unread", way, n)
			}
		}
		if rest, _ := io.ReadAll(unread[0]); len(rest) > limits.SmallBody {
			t.Errorf("%s: the oldest response was not dropped", way)
		}
		must(io.CopyN(io.Discard, slow, 2*limits.SmallBody)) // another organizer's is older, and is kept
		h.unchecked().get(testSeats).is(200)
		h.ops().awaitMetrics(`usher_budget_size{budget="response-memory"} 1.048576e+06`).lacks(`usher_budget_rejected_total{budget="response-memory"} 0`)
		for _, c := range append(unread, slow) {
			c.Close()
		}
		h.awaitIdleBudget()
	}
}

// TestCallsShareCachedBodies asks for one seat map a hundred times, in a batch and over a websocket.
func TestCallsShareCachedBodies(t *testing.T) {
	h := newServer(t, seats(3000)).unchecked()
	size := len(h.get(testSeats, "Accept-Encoding: identity").body)
	var frames []string
	for i := range 100 {
		frames = append(frames, frameOf(i, "GET", testSeats, ""))
	}
	socket := h.dial("").ws
	c := h.connect()
	body := `{"calls":[` + strings.Join(frames, ",") + `]}`
	testutil.AllocatesAtMost(t, 10*size, func() {
		must(fmt.Fprint(c, head("POST", "/v1/batch", "Connection: close", fmt.Sprint("Content-Length: ", len(body))), body))
		got := must(io.Copy(io.Discard, c))
		for _, frame := range frames {
			check(socket.WriteMessage(websocket.TextMessage, []byte(frame)))
		}
		for range frames {
			_, r, err := socket.NextReader()
			got += must(io.Copy(io.Discard, must(r, err)))
		}
		if got < int64(200*size) {
			t.Errorf("%d bytes have come", got)
		}
	})
	want := h.get(testSeats)
	h.batch(frames[:2])[1].sameAs(want)
	h.dial("").ask("%s", frames[0]).sameAs(want)
}

// TestBodiesHaveAShare has visitors and an organizer announce bodies, and then send a part of each.
func TestBodiesHaveAShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, config(func(c *Config) { c.Limits.RequestBytes = 3 << 20 }))
		noisy := h.keyOf(access.Shop, "arena")
		quiet := h.keyOf(access.Shop, "hall")
		raw := h.unchecked()
		var silent []net.Conn
		for i := range 60 {
			silent = append(silent, raw.connect())
			must(fmt.Fprint(silent[i], head("POST", "/v1/batch", []string{noKey, noisy}[i%2], "Content-Length: 8000000")))
		}
		synctest.Wait()
		if used(h.budget().Requests) != 0 {
			t.Errorf("headers alone take %d bytes", used(h.budget().Requests))
		}
		for _, c := range silent {
			go c.Write(make([]byte, limits.SmallBody+1))
		}
		synctest.Wait()
		if n := used(h.budget().Requests); n == 0 || n > 2<<20 {
			t.Errorf("%d bytes are in use", n)
		}
		h.post("/v1/reservations", reservation("s1")+strings.Repeat(" ", 20_000), quiet).is(201)
		h.post("/v1/reservations", reservation("s2"), noisy).fails(404, "unknown_event") // small, so it is not counted
		socket := h.dial("")
		go socket.ws.WriteMessage(websocket.TextMessage, make([]byte, 1<<20))
		socket.closedWith(live.CloseRestart)
		raw.post("/v1/batch", strings.Repeat(" ", 65536)).fails(503, "overloaded").has("request-memory")
		time.Sleep(request.BodyTimeout)
		synctest.Wait()
		if n := used(h.budget().Requests); n != 0 {
			t.Errorf("silent clients still hold %d bytes", n)
		}
	})
}

func TestSmallCallsOnAWebsocketNeedNoMemory(t *testing.T) {
	h := newServer(t, withFaults, config(func(c *Config) { c.Limits.RequestBytes = 1 })).unchecked()
	done := make(chan struct{})
	h.faults.before("Events", func(context.Context) error { <-done; return nil })
	c := h.dial("", h.keyOf(access.Shop, "hall"))
	for i := range 10 {
		c.ask("%s", frameOf(i, "GET", testEvent, "")).is(200)
	}
	for i := range 5 {
		c.send("%s", frameOf(i, "GET", "/v1/events", ""))
	}
	c.readReply().fails(503, "overloaded").has("request-memory")
	close(done)
	for range 4 {
		c.readReply().is(200)
	}
}

// TestStalledStreamsAreCounted opens HTTP/2 streams whose small responses cannot be sent, or whose bodies never come.
func TestStalledStreamsAreCounted(t *testing.T) {
	for _, call := range []string{"GET " + testEvent, "POST /v1/batch"} {
		synctest.Test(t, func(t *testing.T) {
			const size = 1 << 20
			h := newServer(t, config(func(c *Config) { c.Limits.ResponseBytes = size }))
			h.keyOf(access.Admin) // so that the client is a visitor
			h.settle()
			var running atomic.Int32
			server := &http.Server{Protocols: new(http.Protocols), Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				running.Add(1)
				defer running.Add(-1)
				h.server.Handler().ServeHTTP(w, r)
			})}
			server.Protocols.SetUnencryptedHTTP2(true)
			l := listen().(*pipeListener)
			go server.Serve(l)
			defer server.Close()
			client := must(l.dial(t.Context(), "", ""))
			defer client.Close()
			go io.Copy(io.Discard, client)
			stallStreams(client, call, maxStreams)
			synctest.Wait()
			if running.Load() != maxStreams {
				t.Errorf("%s: %d requests wait where they can be counted", call, running.Load())
			}
			time.Sleep(2 * time.Second)
			if n := int(running.Load()); n == 0 || n*limits.SmallBody > size/3 {
				t.Errorf("%s: %d requests are still stalled", call, n)
			}
			client.Close()
			synctest.Wait()
			if used(h.server.pipeline.Budget.Responses) != 0 {
				t.Errorf("%s: the budget is not given back", call)
			}
		})
	}
}

// TestSlotsHaveAShare has an organizer and one of its buyers take all the slots that they can.
func TestSlotsHaveAShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, seats(100), config(func(c *Config) {
			c.Limits.Exports = 2
			c.Limits.FeedWaits = 4
		})).unchecked()
		for i := range 20 { // more than the buffers of a response take
			h.book(fmt.Sprint("s", i))
		}
		id, noisy, signing := h.key(`{"name":"a","role":"shop","venues":["hall"]}`)
		quiet := h.keyOf(access.Shop, "arena")
		buyer := bearer(id, signing, "ann", nil)
		const export = "/v1/bookings?holder_id=ann&format=ndjson"
		flood := func(text string) {
			for range 5 {
				must(fmt.Fprint(h.connect(), text))
			}
			synctest.Wait()
		}

		flood(head("GET", export, buyer))
		h.get(export, buyer).fails(503, "overloaded").has("downloads")
		h.get(export, noisy).is(200)
		flood(head("GET", export, noisy))
		h.get(export, noisy).fails(503, "overloaded").has("exports")
		h.get(export, quiet).is(200)

		wait := "/v1/feed?wait_seconds=30&after=" + h.settledFeed(noisy)
		flood(head("GET", wait, noisy))
		h.get(wait, noisy).fails(503, "overloaded").has("feed-waits")
		h.get("/v1/feed?wait_seconds=1", quiet).is(200)

		flood(head("PUT", "/v1/charts/hall", noisy, "Content-Length: 100"))
		h.put("/v1/charts/arena", string(hallChart(3).Encode()), quiet).is(201)

		time.Sleep(31 * time.Second)
		synctest.Wait()
		if b := h.budget(); used(b.Exports)+used(b.Downloads)+used(b.FeedWaits) != 0 {
			t.Error("exports that nobody reads go on")
		}
	})
}

// settledFeed returns the end of a caller's feed, once background work has ended.
func (h *testServer) settledFeed(caller string) string {
	h.settled(testEvent)
	return h.get("/v1/feed?limit=1000", caller).is(200).str("next")
}

func TestAnUploadMayBeSlowButMayNotPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		main := newServer(t).mainPort()
		chart := hallChart(3).Encode()
		for _, complete := range []bool{true, false} {
			c := main.connect()
			must(fmt.Fprint(c, head("PUT", "/v1/charts/slow", "Content-Type: application/json", fmt.Sprint("Content-Length: ", 8+len(chart)))))
			for range 8 { // longer than writeTimeout
				time.Sleep(10 * time.Second)
				must(fmt.Fprint(c, " "))
			}
			if paused := time.Now(); complete {
				must(c.Write(chart))
				readResponse(t, c).is(201)
			} else {
				readResponse(t, c).fails(408, "body_timeout")
				if time.Since(paused) != request.BodyTimeout {
					t.Errorf("it ended after a pause of %v", time.Since(paused))
				}
			}
			c.Close()
		}
	})
}

func TestAnEmbeddersVenuesAreItsOrganizer(t *testing.T) {
	given := &access.Identity{Role: access.Shop, Venues: []string{"hall", "arena"}}
	if got := canonical(engine.Caller{Identity: given}).Identity.Organizer; got != "arena,hall" || given.Organizer != "" || given.Venues[0] != "hall" {
		t.Errorf("the organizer is %q, and the embedder has %+v", got, given)
	}
	given.Organizer = "own"
	if got := canonical(engine.Caller{Identity: given}).Identity; got != given {
		t.Errorf("got %+v", got)
	}
}

func TestOperatorsConnectionsAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		ops := h.run(func(ctx context.Context, l net.Listener) error { return h.server.Serve(ctx, listen(), l) })
		var closed atomic.Int32
		for range maxOpsConns + 1 {
			c := ops.connect()
			must(fmt.Fprint(c, head("GET", "/livez", noKey)))
			go func() {
				_, _ = io.Copy(io.Discard, c)
				closed.Add(1)
			}()
		}
		synctest.Wait()
		if closed.Load() == 0 {
			t.Error("no idle connection was closed to make room")
		}
	})
}

func TestWorkStopsWhenTheCallerHasGone(t *testing.T) {
	t.Parallel()
	h := newServer(t, withFaults)
	main := h.mainPort()
	port := h.apiPort()
	entered := make(chan struct{})
	cancelled := make(chan struct{})
	h.faults.before("Book", func(ctx context.Context) error {
		entered <- struct{}{}
		<-ctx.Done()
		cancelled <- struct{}{}
		return ctx.Err()
	})
	const path, body = "/v1/bookings", `{"hold_id":"hold_1","payment":{"method":"sandbox"}}`
	frame := frameOf(1, "POST", path, body)
	post := func(l *testServer, path, body string) net.Conn {
		c := l.connect()
		must(fmt.Fprint(c, head("POST", path, fmt.Sprint("Content-Length: ", len(body))), body))
		return c
	}
	socket := main.dial("")
	socket.send("%s", frame)
	callers := []net.Conn{post(main, path, body), post(port, path, body), post(main, "/v1/batch", `{"calls":[`+frame+`]}`), socket.ws.NetConn()}
	for range callers {
		<-entered
	}
	for _, c := range callers {
		c.Close()
		<-cancelled
	}
}
