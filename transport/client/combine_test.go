package client_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/transport/client"
)

// start runs calls so that they queue in this order, and lets them leave as one batch. wait returns their errors.
func start(c *client.Client, calls ...func() error) (wait func() []error) {
	queued, release := c.Occupy()
	errs := make([]error, len(calls))
	var running sync.WaitGroup
	for i, call := range calls {
		running.Add(1)
		go func() {
			defer running.Done()
			errs[i] = call()
		}()
		queued(i + 1)
	}
	release()
	return func() []error {
		running.Wait()
		return errs
	}
}

// claim returns a call that claims a free seat, and checks that it gets its own hold.
func claim(ctx context.Context, c *client.Client, options ...client.Option) func() error {
	wanted := wish()
	return func() error {
		hold, err := c.Reserve(ctx, wanted, options...)
		if err == nil && (hold.HolderID != wanted.HolderID || hold.SeatIDs[0] != wanted.SeatIDs[0]) {
			return fmt.Errorf("asked for %+v, and got %+v", wanted, hold)
		}
		return err
	}
}

func succeed(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func prepaid(holdID string) client.BookRequest {
	return client.BookRequest{HoldID: holdID, Payment: client.PaymentRequest{Method: "external", Reference: "paid-" + holdID}}
}

func TestLoneCallIsAPlainRequest(t *testing.T) {
	f := newFront(t)
	c := clientOf(f)
	for range 5 {
		succeed(t, claim(t.Context(), c)())
	}
	f.wantRequests(t, claimRoute, 5)
}

func TestCombinedCallsKeepWhatIsTheirOwn(t *testing.T) {
	ctx := t.Context()
	f := newFront(t)
	c := clientOf(f)
	first, taken := wish(), wish()
	toBook, toRelease := must(usher.Reserve(ctx, taken)), must(usher.Reserve(ctx, wish()))
	toCancel, toRead := sold(t), sold(t)
	taken.HolderID = "bob"
	var hold *client.Hold
	var booking *client.Booking
	errs := start(c,
		func() (err error) {
			hold, err = c.Reserve(ctx, first, client.IdempotencyKey(` "`+first.SeatIDs[0]+` `))
			return err
		},
		func() (err error) {
			booking, _, err = c.Book(ctx, prepaid(toBook.HoldID))
			return err
		},
		func() error { return c.Release(ctx, toRelease.HoldID) },
		func() error {
			return errOf(c.CancelAll(ctx, toCancel.BookingID, client.Header("Usher-Reason", "på begäran")))
		},
		func() error {
			return errOf(c.Booking(ctx, toRead.BookingID, client.Header("Usher-Holder", toRead.HolderID)))
		},
		func() error { return errOf(c.Booking(ctx, toRead.BookingID, client.Header("Usher-Holder", "bob"))) },
		func() error { return errOf(c.Reserve(ctx, taken, client.Header("X-Request-Id", "mine"))) },
	)()
	f.wantRequests(t, batchRoute, 1)
	f.wantRequests(t, claimRoute, 0)
	succeed(t, errs[:5]...)
	wantError(t, errs[5], "unknown_booking", "")
	if e := wantError(t, errs[6], "seats_unavailable", "not_applied"); e.RequestID != "mine" || e.IdempotencyKey == "" || len(e.Conflicts) != 1 {
		t.Errorf("the refusal is %#v", e)
	}
	if booking.HoldID != toBook.HoldID {
		t.Errorf("the booking is %+v", booking)
	}
	if again := must(usher.Reserve(ctx, first, client.IdempotencyKey(` "`+first.SeatIDs[0]+` `))); again.HoldID != hold.HoldID {
		t.Errorf("the same key in a request of its own gives %s instead of %s", again.HoldID, hold.HoldID)
	}
	if entries := must(usher.Audit(ctx, client.AuditParams{About: toCancel.BookingID})).Items; len(entries) == 0 || entries[0].Reason != "på begäran" {
		t.Errorf("the audit log has %+v", entries)
	}
}

func errOf[T any](_ T, err error) error { return err }

// All slots are taken, so a call that queued would never return.
func TestCallsThatGoAlone(t *testing.T) {
	ctx := t.Context()
	c := clientOf(newFront(t))
	c.Occupy()
	wantError(t, claim(ctx, c, client.Header("Authorization", "Bearer usk_wrong"))(), "unauthenticated", "not_applied")
	succeed(t, claim(ctx, c, client.Header("X-Tenant", "7"))())
	hold := must(usher.Reserve(ctx, wish()))
	_, _, err := c.Book(ctx, client.BookRequest{HoldID: hold.HoldID, Payment: client.PaymentRequest{Method: "sandbox"}})
	succeed(t, err, errOf(c.Feed(ctx)))
	wantError(t, errOf(c.Reserve(ctx, client.HoldRequest{HolderID: strings.Repeat("x", 20<<10)})), "bad_request", "not_applied")

	wrapper := struct{ http.RoundTripper }{http.DefaultTransport}
	for _, config := range []client.Config{{Transport: wrapper}, {Combine: client.CombineNever}} {
		config.Server = server
		config.Key = adminKey
		c := must(client.New(config))
		c.Occupy()
		succeed(t, claim(ctx, c)())
	}
	c = must(client.New(client.Config{Server: server, Key: adminKey, Transport: wrapper, Combine: client.CombineAlways}))
	succeed(t, start(c, claim(ctx, c), claim(ctx, c))()...)
}

func TestCancelledWhileQueuedIsNotSent(t *testing.T) {
	f := newFront(t)
	c := clientOf(f)
	queued, release := c.Occupy()
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		queued(1)
		cancel()
	}()
	err := claim(ctx, c)()
	wantError(t, err, "network", "not_applied")
	if !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	queued(0)
	release()
	succeed(t, start(c, claim(t.Context(), c), claim(t.Context(), c))()...)
	if calls := strings.Count(f.requests(batchRoute)[0].body, `"call"`); calls != 2 {
		t.Errorf("the next batch has %d calls", calls)
	}
}

func TestCancelledInFlightEndsOnlyThatCall(t *testing.T) {
	f := newFront(t)
	c := clientOf(f)
	ctx, cancel := context.WithCancel(t.Context())
	returned := make(chan struct{})
	f.serveBatches(func(w http.ResponseWriter, r *http.Request) {
		cancel()
		<-returned
		f.real.ServeHTTP(w, r)
	})
	impatient := claim(ctx, c)
	errs := start(c, func() error {
		defer close(returned)
		return impatient()
	}, claim(t.Context(), c))()
	wantError(t, errs[0], "network", "unknown")
	succeed(t, errs[1])
}

func TestBatchEndsWithItsLastCaller(t *testing.T) {
	f := newFront(t)
	c := clientOf(f)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	f.serveBatches(func(w http.ResponseWriter, r *http.Request) {
		cancel()
		hang(w, r)
		close(ended)
	})
	for _, err := range start(c, claim(ctx, c), claim(ctx, c))() {
		wantError(t, err, "network", "unknown")
	}
	<-ended
}

func TestSlowCallDelaysNoOtherOfItsBatch(t *testing.T) {
	f := newFront(t)
	c := clientOf(f)
	quickReturned := make(chan struct{})
	f.serveBatches(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/x-ndjson")
		fmt.Fprintln(w, `{"id":1,"status":204}`)
		w.(http.Flusher).Flush()
		<-quickReturned
		fmt.Fprintln(w, `{"id":0,"status":429,"headers":{"Retry-After":"600"},"body":{"code":"rate_limited","retryable":true,"outcome":"not_applied"}}`)
	})
	errs := start(c, claim(t.Context(), c), func() error {
		defer close(quickReturned)
		return c.Release(t.Context(), "hold_1")
	})()
	if e := wantError(t, errs[0], "rate_limited", "not_applied"); e.RetryAfter.Seconds() != 600 {
		t.Errorf("RetryAfter is %v", e.RetryAfter)
	}
	succeed(t, errs[1])
}

func TestSlowRequestsGiveUpTheirSlots(t *testing.T) {
	f := newFront(t)
	c := clientOf(f)
	arrived := make(chan struct{})
	f.serve(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodDelete {
			arrived <- struct{}{}
			hang(w, r)
		}
		f.real.ServeHTTP(w, r)
	})
	for range 4 {
		go func() { _ = c.Release(t.Context(), "hold_1") }() // fails when the test ends
		<-arrived
	}
	succeed(t, claim(t.Context(), c)())
}

func TestServerWithoutBatches(t *testing.T) {
	const httpOnly = `"status":400,"body":{"code":"http_only","retryable":false,"outcome":"not_applied"}`
	eachHTTPOnly := `{"answers":[{"id":0,` + httpOnly + `},{"id":1,` + httpOnly + `}]}`
	for name, refuse := range map[string]http.HandlerFunc{
		"--no-calls":         respond(404, `{"code":"not_found","retryable":false,"outcome":"not_applied"}`),
		"a proxy's rule":     respond(403, "<html>"),
		"a redirect":         respond(302, ""),
		"a limit on bodies":  respond(413, "<html>"),
		"a mounted API":      respond(200, eachHTTPOnly),
		"no memory for them": unavailable("overloaded"),
	} {
		t.Run(name, func(t *testing.T) {
			f := newFront(t)
			f.serveBatches(refuse)
			c := must(client.New(client.Config{Server: f.URL, Key: adminKey, Attempts: 1}))
			succeed(t, start(c, claim(t.Context(), c), claim(t.Context(), c))()...)
			f.wantRequests(t, claimRoute, 2)
			if name != "no memory for them" { // that pause may be over
				c.Occupy()
				succeed(t, claim(t.Context(), c)())
			}
		})
	}
}

func TestCallsOfALostBatchTakeEffectOnce(t *testing.T) {
	for _, name := range []string{"no response", "a web page", "too few lines"} {
		f := newFront(t)
		f.serveBatches(map[string]http.HandlerFunc{
			"no response": f.loseAnswer,
			"a web page":  respond(200, "<html>"),
			"too few lines": func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Content-Type", "application/x-ndjson")
				fmt.Fprint(w, `{"id":0,"status":201,"bo`)
			},
		}[name])
		c := clientOf(f)
		succeed(t, start(c, claim(t.Context(), c), claim(t.Context(), c))()...) // a second hold would be refused
		for _, retry := range f.requests(claimRoute) {
			if key := retry.header.Get("Idempotency-Key"); !strings.Contains(f.requests(batchRoute)[0].body, key) {
				t.Errorf("%s: the retry has the new key %s", name, key)
			}
		}
	}
}

func TestBatchesStayWithinTheLimits(t *testing.T) {
	for _, reason := range []string{"short", strings.Repeat("long", 200)} {
		f := newFront(t)
		c := clientOf(f)
		hold := must(usher.Reserve(t.Context(), wish()))
		_, release := c.Occupy()
		const calls = 1500
		errs := make(chan error)
		for range calls {
			go func() { errs <- errOf(c.Reservation(t.Context(), hold.HoldID, client.Header("Usher-Reason", reason))) }()
		}
		succeed(t, <-errs) // a full batch leaves without a slot
		release()
		for range calls - 1 {
			succeed(t, <-errs)
		}
		for _, sent := range f.requests(batchRoute) {
			var batch client.Batch
			succeed(t, json.Unmarshal([]byte(sent.body), &batch))
			if len(batch.Calls) > 1000 || len(sent.body) > 256<<10 {
				t.Errorf("a batch has %d calls in %d bytes", len(batch.Calls), len(sent.body))
			}
		}
	}
}

func TestConnectionsAreKept(t *testing.T) {
	const callers, bursts = 32, 10
	f := newFront(t)
	var arrived sync.WaitGroup
	f.serve(func(w http.ResponseWriter, r *http.Request) {
		arrived.Done()
		arrived.Wait()
		fmt.Fprint(w, "{}")
	})
	var dials atomic.Int64
	ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{ConnectStart: func(_, _ string) { dials.Add(1) }})
	for range bursts {
		arrived.Add(callers)
		errs := make(chan error)
		for range callers {
			go func() { errs <- errOf(clientOf(f).Caller(ctx)) }()
		}
		for range callers {
			succeed(t, <-errs)
		}
	}
	if dials.Load() > 2*callers {
		t.Errorf("%d connections for %d callers", dials.Load(), callers)
	}
}
