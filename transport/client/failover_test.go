package client_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/usherhq/usher/transport/client"
)

func TestListOfServersIsChecked(t *testing.T) {
	for _, list := range []string{"", "http://a,", "http://a,,http://b", "http://a,b:8080", "http://a?x"} {
		if _, err := client.New(client.Config{Server: list}); err == nil {
			t.Errorf("%q is accepted", list)
		}
	}
}

func TestFailedServerIsLeftUntilTheNextFails(t *testing.T) {
	for _, name := range []string{"lost answer", "no quorum", "proxy"} {
		t.Run(name, func(t *testing.T) {
			a, b := newFront(t), newFront(t)
			a.serve(map[string]http.HandlerFunc{"lost answer": a.loseAnswer, "no quorum": unavailable("no_quorum"), "proxy": respond(502, "")}[name])
			c := clientOf(a, b)
			succeed(t, claim(t.Context(), c)())
			if first, second := a.requests(claimRoute)[0], b.requests(claimRoute)[0]; first.header.Get("Idempotency-Key") != second.header.Get("Idempotency-Key") {
				t.Errorf("the attempts have the headers %v and %v", first.header, second.header)
			}

			a.serve(a.real.ServeHTTP)
			succeed(t, claim(t.Context(), c)())
			a.wantRequests(t, claimRoute, 1)

			b.Close()
			succeed(t, claim(t.Context(), c)())
			a.wantRequests(t, claimRoute, 2)
		})
	}
}

func TestBatchGoesOnToTheNextServer(t *testing.T) {
	a, b := newFront(t), newFront(t)
	a.serve(a.loseAnswer)
	c := clientOf(a, b)
	succeed(t, start(c, claim(t.Context(), c), claim(t.Context(), c), claim(t.Context(), c))()...)
	a.wantRequests(t, claimRoute, 0)
}

func TestElectionSendsNoCallBackToTheDeadLeader(t *testing.T) {
	dead := newFront(t)
	a := newFront(t)
	b := newFront(t)
	dead.serve(breakOff)
	for _, f := range []*front{a, b} {
		f.serve(func(w http.ResponseWriter, r *http.Request) {
			f.serve(f.real.ServeHTTP)
			unavailable("no_quorum")(w, r)
		})
	}
	succeed(t, claim(t.Context(), clientOf(dead, a, b))())
	dead.wantRequests(t, claimRoute, 1)
}

func TestBusyServerIsKept(t *testing.T) {
	a := newFront(t)
	b := newFront(t)
	last := newFront(t)
	a.serve(unavailable("overloaded"))
	b.serve(unavailable("overloaded"))
	c := clientOf(a, b, last)
	succeed(t, claim(t.Context(), c)())
	a.serve(a.real.ServeHTTP)
	succeed(t, claim(t.Context(), c)())
	a.wantRequests(t, claimRoute, 2)
	last.wantRequests(t, claimRoute, 1)
}

func TestWriteWithoutKeyFailsOverOnlyIfUnsent(t *testing.T) {
	down := newFront(t)
	breaks := newFront(t)
	up := newFront(t)
	down.Close()
	breaks.serve(breakOff)
	request := client.KeyRequest{Name: "unsent", Role: "door"}
	wantError(t, errOf(clientOf(breaks, up).CreateKey(t.Context(), request)), "network", "unknown")
	up.wantRequests(t, "POST /v1/keys", 0)
	succeed(t, errOf(clientOf(down, up).CreateKey(t.Context(), request)))
}

func TestPausedServerIsLeft(t *testing.T) {
	paused := newFront(t)
	alsoPaused := newFront(t)
	up := newFront(t)
	paused.serve(hang)
	alsoPaused.serve(hang)
	c := must(client.New(client.Config{Server: paused.URL + "," + alsoPaused.URL + "," + up.URL, Key: adminKey, Attempts: 2, Timeout: 1 << 50})).WithoutGreeting()
	wait := start(c, claim(t.Context(), c), claim(t.Context(), c))
	succeed(t, claim(t.Context(), c)())
	succeed(t, wait()...)
	alsoPaused.wantRequests(t, claimRoute, 0)
}

// A node that is cut off still serves stale reads, so no call fails or waits there.
func TestCutOffServerIsLeftByReaders(t *testing.T) {
	cutOff, up := newFront(t), newFront(t)
	cutOff.serve(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("consistency") == "linearizable" {
			hang(w, r)
		}
		cutOff.real.ServeHTTP(w, r)
	})
	c := clientOf(cutOff, up)
	c.ForgetChecks()
	for len(up.requests("GET /v1/caller")) == 0 {
		succeed(t, errOf(c.Caller(t.Context())))
	}
}

func TestSlowCallStaysAtAHealthyServer(t *testing.T) {
	a, b := newFront(t), newFront(t)
	probed := make(chan struct{}, 100)
	a.serve(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			probed <- struct{}{}
		} else {
			<-probed
			<-probed // the first check has ended
		}
		a.real.ServeHTTP(w, r)
	})
	succeed(t, claim(t.Context(), clientOf(a, b))())
	b.wantRequests(t, claimRoute, 0)
}

// The first server may still apply the request, as when it was paused.
func TestRefusalAfterAnUnknownAttempt(t *testing.T) {
	ctx := t.Context()
	breaks := newFront(t)
	down := newFront(t)
	up := newFront(t)
	breaks.serve(breakOff)
	down.Close()
	wanted := wish()
	hold := must(usher.Reserve(ctx, wanted))
	wanted.HolderID = "bob"
	wantError(t, errOf(clientOf(breaks, up).Reserve(ctx, wanted)), "seats_unavailable", "unknown")
	up.wantRequests(t, claimRoute, 1)
	wantError(t, errOf(clientOf(down, up).Reserve(ctx, wanted)), "seats_unavailable", "not_applied")

	// The server logs the rejection of a prepaid booking, so that the shop can refund.
	succeed(t, usher.Release(ctx, hold.HoldID))
	must(usher.Reserve(ctx, wanted))
	_, _, err := clientOf(breaks, up).Book(ctx, prepaid(hold.HoldID))
	wantError(t, err, "stale_fencing_token", "not_applied")
}

func TestFirstWriteWaitsForTheClustersName(t *testing.T) {
	down, up := newFront(t), newFront(t)
	down.Close()
	c := must(client.New(client.Config{Server: down.URL + "," + up.URL, Key: adminKey}))
	succeed(t, claim(t.Context(), c)())
	succeed(t, claim(t.Context(), c)())
	up.wantRequests(t, "GET /v1/caller", 1)
	if wanted := up.requests(claimRoute)[0].header.Get("Usher-Cluster"); !strings.Contains(wanted, ".") {
		t.Errorf("the first write is for the cluster %q", wanted)
	}
}

// The caller may be retrying a call whose outcome was unknown.
func TestOwnKeyIsNotSettledByABusyServer(t *testing.T) {
	f := newFront(t)
	f.serve(unavailable("overloaded"))
	c := must(client.New(client.Config{Server: f.URL, Key: adminKey, Attempts: 1}))
	wantError(t, errOf(c.Reserve(t.Context(), wish())), "overloaded", "not_applied")
	wantError(t, errOf(c.Reserve(t.Context(), wish(), client.IdempotencyKey("basket-1"))), "overloaded", "unknown")
	wantError(t, errOf(c.Confirm(t.Context(), "hold_1", client.ConfirmRequest{Reference: "order-1"})), "overloaded", "unknown")
}

// net/http repeats a request with an Idempotency-Key by itself if a used connection breaks.
func TestRefusalAfterAHiddenRetry(t *testing.T) {
	f := newFront(t)
	c := clientOf(f)
	wanted := wish()
	must(c.Reserve(t.Context(), wanted))
	f.serve(func(w http.ResponseWriter, r *http.Request) {
		f.serve(f.real.ServeHTTP)
		breakOff(w, r)
	})
	wanted.HolderID = "bob"
	wantError(t, errOf(c.Reserve(t.Context(), wanted)), "seats_unavailable", "unknown")
}
