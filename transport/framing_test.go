package transport

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
)

func TestEveryListenerClosesAfterAmbiguousFraming(t *testing.T) {
	t.Parallel()
	ownCallers := config(func(c *Config) {
		c.Callers = func(*http.Request) (engine.Caller, error) { return engine.Caller{Holder: "ann"}, nil }
	})
	h := newServer(t)
	secure := serveSecurely(t)
	other := newServer(t)
	ports := map[string]*testServer{
		"main": h.mainPort(), "API": h.apiPort(), "main with TLS": secure[0], "API with TLS": secure[1],
		"main with Config.Callers": newServer(t, ownCallers).mainPort(),
		"operations":               other.run(func(ctx context.Context, l net.Listener) error { return other.server.Serve(ctx, listen(), l) }),
	}

	const (
		start   = "POST /v1/none HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n"
		chunks  = "\r\n2\r\n{}\r\n0\r\n\r\n"
		lastGet = "GET /v1/none HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
	)
	for name, port := range ports {
		for text, want := range map[string]int{start + chunks + lastGet: 2, start + "Content-Length: 2\r\n" + chunks + lastGet: 1} {
			c := port.connect()
			if trust := port.carrier.TLSClientConfig; trust != nil {
				c = tls.Client(c, &tls.Config{RootCAs: trust.RootCAs, ServerName: "example.com"})
			}
			check(c.SetDeadline(time.Now().Add(time.Minute)))
			must(io.WriteString(c, text))
			if got := strings.Count(string(must(io.ReadAll(c))), "HTTP/1.1 "); got != want {
				t.Errorf("%s: %d responses to %q, want %d", name, got, text, want)
			}
		}
	}
}
