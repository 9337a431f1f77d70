package transport_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/transport"
)

// One durable node with its API on a port, until the context ends.
func Example() {
	dir, _ := os.MkdirTemp("", "usher")
	defer func() { _ = os.RemoveAll(dir) }()
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	e, err := engine.Open(ctx, engine.Config{Dir: dir})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer func() { _ = e.Close() }() // after Serve has returned: requests end first

	server, err := transport.New(transport.Config{Engine: transport.View(e)})
	if err != nil {
		fmt.Println(err)
		return
	}
	listener, _ := net.Listen("tcp", "127.0.0.1:0")
	served := make(chan error)
	go func() { served <- server.Serve(ctx, listener, nil) }()

	res, err := http.Get("http://" + listener.Addr().String() + "/v1/events")
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(res.Status)
	_ = res.Body.Close()
	http.DefaultClient.CloseIdleConnections()
	stop()
	fmt.Println(<-served)
	// Output:
	// 200 OK
	// <nil>
}

// The API as a part of a server that has other pages too.
func ExampleNew() {
	dir, _ := os.MkdirTemp("", "usher")
	defer func() { _ = os.RemoveAll(dir) }()
	e, err := engine.Open(context.Background(), engine.Config{Dir: dir})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer func() { _ = e.Close() }()

	server, err := transport.New(transport.Config{Engine: transport.View(e)})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer server.Close()
	mux := http.NewServeMux()
	mux.Handle("/v1/", server.Handler())
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, "the shop") })

	for _, path := range []string{"/", "/v1/events"} {
		answer := httptest.NewRecorder()
		mux.ServeHTTP(answer, httptest.NewRequest("GET", path, nil))
		fmt.Println(answer.Body)
	}
	// Output:
	// the shop
	// {"items":[]}
}

// An interceptor that limits how long seats are held, and keeps one buyer out.
func ExampleConfig_intercept() {
	ctx := context.Background()
	dir, _ := os.MkdirTemp("", "usher")
	defer func() { _ = os.RemoveAll(dir) }()
	e, err := engine.Open(ctx, engine.Config{Dir: dir})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer func() { _ = e.Close() }()
	_, _, _ = e.PutChart(ctx, "club", enginetest.Chart(enginetest.Layout{Seats: 10}))
	event, _ := e.CreateEvent(ctx, engine.EventSpec{VenueID: "club", EventDate: "2099-05-01", ChartID: "club"})

	intercept := func(ctx context.Context, c transport.Call, next func(context.Context) (any, error)) (any, error) {
		claim, ok := c.Request.(*engine.HoldRequest)
		if !ok {
			return next(ctx)
		}
		if claim.HolderID == "tout" {
			return nil, fmt.Errorf("%w: this account is closed", engine.ErrForbidden)
		}
		claim.TTL = 2 * time.Minute
		result, err := next(ctx)
		if hold, ok := result.(*engine.Hold); ok {
			fmt.Println(c.Name, "holds seats for", hold.ExpiresAt.Sub(hold.HeldAt))
		}
		return result, err
	}
	server, err := transport.New(transport.Config{Engine: transport.View(e), Intercept: intercept})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer server.Close()

	for _, holder := range []string{"ada", "tout"} {
		body := fmt.Sprintf(`{"event_id":%q,"best":{"quantity":2},"holder_id":%q}`, event.EventID, holder)
		r := httptest.NewRequest("POST", "http://localhost/v1/reservations", strings.NewReader(body))
		r.RemoteAddr = "127.0.0.1:50000" // local callers need no key
		answer := httptest.NewRecorder()
		server.Handler().ServeHTTP(answer, r)
		fmt.Println(holder, answer.Code)
	}
	// Output:
	// POST /v1/reservations holds seats for 2m0s
	// ada 201
	// tout 403
}
