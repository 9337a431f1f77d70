//go:build slow

package browser

import (
	"context"
	"net"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport"
	"github.com/usherhq/usher/transport/web"
)

// TestPageReadsFromTheAPIPort opens the page of a server that also has a port for the API. The page loads event, chart and
// seats from there, each once, and nothing is blocked.
func TestPageReadsFromTheAPIPort(t *testing.T) {
	browser := findBrowser(t)
	s := openStadium(t, engine.Config{})
	srv, err := transport.New(transport.Config{Engine: transport.View(s.engine), Page: web.Handler()})
	if err != nil {
		t.Fatal(err)
	}
	var listeners [2]net.Listener
	for i := range listeners {
		if listeners[i], err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
			t.Fatal(err)
		}
	}
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 2)
	go func() { ended <- srv.Serve(ctx, listeners[0], nil) }()
	go func() { ended <- srv.ServeAPI(ctx, listeners[1]) }()
	t.Cleanup(func() {
		stop()
		for range cap(ended) {
			if err := <-ended; err != nil {
				t.Errorf("a listener ended with %v", err)
			}
		}
	})
	p := newPage(t, browser, s)
	p.url = "http://" + listeners[0].Addr().String()
	p.navigate("/")
	showsTheHouse(t, p)
	const used = `performance.getEntriesByType('resource').map((e) => new URL(e.name)).filter((u) => u.port === '`
	reads := evaluate[[]string](p, used+portOf(listeners[1])+`').map((u) => u.pathname).sort()`)
	if len(reads) < 3 {
		t.Errorf("only these came from the port for the API: %q", reads)
	}
	rest := evaluate[[]string](p, used+portOf(listeners[0])+`' && u.pathname.startsWith('/v1/')).map((u) => u.pathname).sort()`)
	if len(rest) > 2 { // the list of events, for the preload and for the script
		t.Errorf("these came from the main port: %q", rest)
	}
	p.shot("reads")
	complainsOfNothing(t, p)
}

func portOf(l net.Listener) string {
	_, port, _ := net.SplitHostPort(l.Addr().String())
	return port
}
