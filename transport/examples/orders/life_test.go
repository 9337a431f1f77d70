//go:build linux

package main

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"time"
)

// moment says what becomes of the request at which the shop is killed.
type moment string

const (
	beforeEffect moment = "before"  // it is lost, so the previous step is the last, and is recorded
	afterEffect  moment = "after"   // it takes effect, but the shop cannot record that
	delayed      moment = "delayed" // it arrives after the next process has finished the order
)

// trap names the request at which the shop is killed. The zero value names none.
type trap struct {
	call   string // a result of callOf
	skip   int    // such calls that pass first
	moment moment
}

func (t trap) String() string { return fmt.Sprint(t.moment, " ", t.call) }

func callOf(r *http.Request) string {
	path := r.URL.Path
	switch {
	case path == "/v1/reservations":
		return "hold"
	case strings.HasSuffix(path, "/confirm"):
		return "confirm"
	case r.Method == http.MethodDelete:
		return "release"
	case strings.HasPrefix(path, "/charges/"):
		return "charge"
	case strings.HasPrefix(path, "/refunds/"):
		return "refund"
	}
	return strings.TrimPrefix(path, "/v1/")
}

// life is one process of the shop, and the proxy through which it calls Usher and the bank. So the shop needs no hooks for tests.
type life struct {
	*world
	trap   trap
	url    string
	kill   func()
	sprung chan struct{} // closed when the trapped request has reached its moment
	buyers sync.WaitGroup

	mu    sync.Mutex
	calls map[string]int
}

func (w *world) startShop(at trap) *life {
	l := &life{world: w, trap: at, sprung: make(chan struct{}), calls: map[string]int{}}
	proxy := httptest.NewServer(l)
	w.t.Cleanup(proxy.Close)
	w.t.Cleanup(l.buyers.Wait)
	l.url, l.kill = serve(w.t, w.binary, "-db", w.database, "-stock", w.stock, "-usher", proxy.URL, "-bank", proxy.URL)
	return l
}

// order sends an order in the background, as a buyer who ignores the response.
func (l *life) order(name, card string) {
	id := l.orderID(name)
	body := fmt.Sprintf(`{"customer":%q,"item":%q,"card":%q}`, "buyer-of-"+id, item, card)
	request := must(http.NewRequest(http.MethodPut, l.url+"/orders/"+id, strings.NewReader(body)))
	l.buyers.Go(func() {
		if response, err := http.DefaultClient.Do(request); err == nil {
			response.Body.Close()
		}
	})
}

func (l *life) awaitDeath() {
	select {
	case <-l.sprung:
		l.kill()
	case <-time.After(timeout):
		l.t.Fatalf("the shop has not come to the moment %s", l.trap)
	}
}

// count returns how many such calls have arrived.
func (l *life) count(call string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.calls[call]
}

func (l *life) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	call := callOf(r)
	body, err := io.ReadAll(r.Body)
	if err != nil || call == "batch" { // the client then sends its calls one by one, where a trap can see them
		http.NotFound(w, r)
		return
	}
	l.mu.Lock()
	isDoomed := l.calls[l.trap.call] > l.trap.skip
	l.calls[call]++
	isTrapped := !isDoomed && l.calls[l.trap.call] > l.trap.skip
	l.mu.Unlock()

	request := l.redirect(r, body)
	if !isDoomed && !isTrapped {
		forward(w, request)
		return
	}

	// From the trapped request on, the shop gets no response until it is dead.
	if isTrapped {
		switch l.trap.moment {
		case afterEffect:
			forward(httptest.NewRecorder(), request)
		case delayed:
			l.stragglers = append(l.stragglers, request)
		}
		close(l.sprung)
	}
	<-r.Context().Done()
}

// redirect returns a copy of r for Usher or the bank, which outlives the shop.
func (l *life) redirect(r *http.Request, body []byte) *http.Request {
	server := l.bankURL
	if strings.HasPrefix(r.URL.Path, "/v1/") {
		server = l.usherURL
	}
	request := must(http.NewRequest(r.Method, server+r.URL.RequestURI(), bytes.NewReader(body)))
	request.Header = r.Header.Clone()
	request.Header.Del("Accept-Encoding")
	return request
}

func forward(w http.ResponseWriter, request *http.Request) {
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	defer response.Body.Close()
	w.Header().Set("Content-Type", response.Header.Get("Content-Type"))
	w.WriteHeader(response.StatusCode)
	_, _ = io.Copy(w, response.Body) // the shop may be dead
}
