package transport_test

import (
	"context"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/signal"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/transport"
	"github.com/usherhq/usher/transport/gateway"
	"github.com/usherhq/usher/transport/web"
)

func Example_gateway() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	l, err := net.Listen("tcp", ":8080")
	if err != nil {
		log.Fatal(err)
	}
	g, err := gateway.New(gateway.Config{
		Upstreams: []string{"https://node1:8080", "https://node2:8080", "https://node3:8080"},
		Key:       os.Getenv("GATEWAY_KEY"),
		Server:    transport.Config{Page: web.Handler()},
	})
	if err != nil {
		log.Fatal(err)
	}
	log.Print(g.Serve(ctx, l, nil))
}

// TestEmbeddedGateway has a node that an application serves under a prefix, with HTTPS.
func TestEmbeddedGateway(t *testing.T) {
	node, err := transport.New(transport.Config{Engine: transport.View(enginetest.Open(t))})
	if err != nil {
		t.Fatal(err)
	}
	app := httptest.NewTLSServer(http.StripPrefix("/seats", node.Handler()))
	defer app.Close()
	defer node.Close()
	g, err := gateway.New(gateway.Config{
		Upstreams: []string{app.URL + "/seats/"}, UpstreamTLS: app.Client().Transport.(*http.Transport).TLSClientConfig,
		Server: transport.Config{Page: web.Handler()},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close()
	for path, want := range map[string]string{"/": "<html", "/v1/caller": `"trusted":true`, "/v1/events/none/room/entrants": "unknown_event"} {
		w := httptest.NewRecorder()
		g.Handler().ServeHTTP(w, localRequest("GET", path, nil))
		if !strings.Contains(w.Body.String(), want) {
			t.Errorf("GET %s: %d %.200s", path, w.Code, w.Body)
		}
	}
}

func TestInvalidGatewayConfig(t *testing.T) {
	node := []string{"http://node1:8080"}
	for want, c := range map[string]gateway.Config{
		"Upstreams is empty": {},
		`"node1:8080"`:       {Upstreams: []string{"node1:8080"}},
		"Config.Key":         {Upstreams: node, Key: "usk_x\n"},
		"Server.Intercept": {Upstreams: node, Server: transport.Config{Intercept: func(context.Context, transport.Call, func(context.Context) (any, error)) (any, error) {
			return nil, nil
		}}},
		"Server.TrustCallers": {Upstreams: node, Server: transport.Config{TrustCallers: true}},
		"AllowedOrigins":      {Upstreams: node, Server: transport.Config{AllowedOrigins: []string{"shop"}}},
	} {
		if err := c.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %s", err, want)
		}
	}
}

// localRequest is like httptest.NewRequest, but the request comes directly from this machine.
func localRequest(method, target string, body io.Reader) *http.Request {
	r := httptest.NewRequest(method, target, body)
	r.RemoteAddr = "127.0.0.1:50000"
	r.Host = "127.0.0.1:8080"
	return r
}
