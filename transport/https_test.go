package transport

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/transport/internal/enginetest"
)

// secureServer has both listeners of a server with Config.TLS.
type secureServer struct {
	*testing.T
	main, api string // host and port
	roots     *x509.CertPool
	client    *http.Client // trusts the server, and speaks HTTP/2
}

func serveSecurely(t *testing.T, change ...func(*Config)) *secureServer {
	t.Helper()
	pair := httptest.NewTLSServer(http.NotFoundHandler()) // has a certificate for 127.0.0.1 and example.com
	pair.Close()
	change = append([]func(*Config){func(c *Config) { c.TLS = &tls.Config{Certificates: pair.TLS.Certificates} }}, change...)
	h := newTestServer(t, 10, change...)
	var listeners [2]net.Listener
	for i := range listeners {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		listeners[i] = l
	}
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 2)
	go func() { ended <- h.server.Serve(ctx, listeners[0], nil) }()
	go func() { ended <- h.server.ServeAPI(ctx, listeners[1]) }()
	s := &secureServer{T: t, main: listeners[0].Addr().String(), api: listeners[1].Addr().String(), roots: x509.NewCertPool()}
	s.roots.AddCert(pair.Certificate())
	carrier := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: s.roots}, ForceAttemptHTTP2: true, DisableCompression: true}
	s.client = &http.Client{Transport: carrier, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	t.Cleanup(func() {
		carrier.CloseIdleConnections()
		stop()
		for range listeners {
			if err := <-ended; err != nil {
				t.Errorf("serving ended with %v", err)
			}
		}
	})
	return s
}

// get makes a GET; headers are "Name: value", also Host.
func (s *secureServer) get(address string, headers ...string) (*http.Response, string) {
	s.Helper()
	r, err := http.NewRequest("GET", address, nil)
	if err != nil {
		s.Fatal(err)
	}
	for _, line := range headers {
		name, value, _ := strings.Cut(line, ": ")
		if name == "Host" {
			r.Host = value
		}
		r.Header.Set(name, value)
	}
	res, err := s.client.Do(r)
	if err != nil {
		s.Fatalf("GET %s: %v", address, err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil {
		s.Fatal(err)
	}
	return res, string(body)
}

func TestHTTPS(t *testing.T) {
	s := serveSecurely(t)
	res, _ := s.get("https://" + s.main + "/v1/events?limit=1")
	if res.StatusCode != 200 || res.Proto != "HTTP/2.0" || res.Header.Get("Usher-Reads") != "https://"+s.api {
		t.Errorf("%s %s, reads from %q", res.Proto, res.Status, res.Header.Get("Usher-Reads"))
	}
	res, _ = s.get("https://"+s.api+testSeats, "Origin: https://"+s.main)
	if res.StatusCode != 200 || res.Proto != "HTTP/1.1" || res.Header.Get("Access-Control-Allow-Origin") != "https://"+s.main {
		t.Errorf("%s %s, for %q", res.Proto, res.Status, res.Header.Get("Access-Control-Allow-Origin"))
	}
	if _, body := s.get("https://" + s.api + "/"); !strings.Contains(body, "the main listener, https://"+s.main) {
		t.Errorf("the port for the API says %s", body)
	}
	ws, _, err := (&websocket.Dialer{TLSClientConfig: &tls.Config{RootCAs: s.roots}}).Dial("wss://"+s.main+"/v1/live", http.Header{"Origin": {"https://" + s.main}})
	if err != nil {
		t.Fatal(err)
	}
	defer ws.Close()
	if err := ws.WriteMessage(websocket.TextMessage, []byte(`{"id":1,"subscribe":{"event_id":"`+enginetest.EventID+`"}}`)); err != nil {
		t.Fatal(err)
	}
	if _, frame, err := ws.ReadMessage(); err != nil || !strings.Contains(string(frame), enginetest.EventID) {
		t.Errorf("%s, %v", frame, err)
	}
}

// Browsers apply the header to all ports of a host, so it is sent only where this is the host's usual port.
func TestStrictTransport(t *testing.T) {
	s := serveSecurely(t)
	for host, want := range map[string]string{
		"shop.example": strictTransport, "shop.example:8443": "", "localhost": "", s.main: "",
	} {
		if res, _ := s.get("https://"+s.main+"/v1/events", "Host: "+host); res.Header.Get("Strict-Transport-Security") != want {
			t.Errorf("%s: %q", host, res.Header)
		}
	}
	plain := newTestServer(t, 1)
	if got := plain.call("GET", "/v1/events", "", "Host: shop.example").header.Get("Strict-Transport-Security"); got != "" {
		t.Errorf("without HTTPS: %q", got)
	}
}

// A client that speaks plain HTTP to an HTTPS port is told so, also if it sends a long body.
func TestPlainHTTPToHTTPS(t *testing.T) {
	s := serveSecurely(t)
	for _, addr := range []string{s.main, s.api} {
		res, body := s.get("http://" + addr + "/v1/events")
		if res.StatusCode != 400 || !strings.Contains(body, "use https://"+addr) || !strings.Contains(body, `"bad_request"`) {
			t.Errorf("%s %s", res.Status, body)
		}
		if res, _ = s.get("http://"+addr+"/?event=a%2Fb", "Accept: text/html,*/*"); res.StatusCode != 307 || res.Header.Get("Location") != "https://"+addr+"/?event=a%2Fb" {
			t.Errorf("%s, to %q", res.Status, res.Header.Get("Location"))
		}
		res, err := s.client.Post("http://"+addr+"/v1/reservations", "application/json", strings.NewReader(strings.Repeat(" ", 50_000)))
		if err != nil {
			t.Fatal(err)
		}
		said, _ := io.ReadAll(res.Body)
		if res.Body.Close(); res.StatusCode != 400 || !strings.Contains(string(said), "not_applied") {
			t.Errorf("%s %s", res.Status, said)
		}
		// What is neither TLS nor HTTP only loses its connection.
		c, err := net.Dial("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprint(c, "HELO shop.example\r\n\r\n")
		if line, err := bufio.NewReader(c).ReadString('\n'); err == nil {
			t.Errorf("answered %q", line)
		}
		c.Close()
	}
}

func TestTLSWithoutCertificate(t *testing.T) {
	f := fakeEngine{Fake: enginetest.NewFake()}
	if _, err := New(Config{Engine: f, TLS: &tls.Config{}}); err == nil || !strings.Contains(err.Error(), "Config.TLS") {
		t.Error(err)
	}
	if _, err := New(Config{Engine: f, TrustedProxies: make([]netip.Prefix, 1)}); err == nil || !strings.Contains(err.Error(), "Config.TrustedProxies") {
		t.Error(err)
	}
}

// TestCertificatePanics checks that a function of the embedder that panics ends a handshake, not the process.
func TestCertificatePanics(t *testing.T) {
	s := serveSecurely(t, func(c *Config) {
		c.TLS = &tls.Config{GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { panic("a bug") }}
	})
	for _, addr := range []string{s.main, s.api} {
		if res, err := s.client.Get("https://" + addr + "/v1/events"); err == nil {
			res.Body.Close()
			t.Error(res.Status)
		}
	}
}

// TestUntrustedProxyIsNoted checks that operators learn of a proxy that they forgot to name, once.
func TestUntrustedProxyIsNoted(t *testing.T) {
	for _, trusted := range []string{"127.0.0.0/8", "10.0.0.0/8"} {
		var log strings.Builder
		s := serveSecurely(t, func(c *Config) {
			c.Logger, c.TrustedProxies = slog.New(slog.NewTextHandler(&log, nil)), []netip.Prefix{netip.MustParsePrefix(trusted)}
		})
		for range 3 {
			s.get("https://"+s.main+"/v1/events", "X-Forwarded-For: 203.0.113.9")
		}
		want := 0
		if trusted == "10.0.0.0/8" {
			want = 1
		}
		if got := strings.Count(log.String(), "not trusted"); got != want {
			t.Errorf("with %s as proxies: %d warnings: %s", trusted, got, &log)
		}
	}
}

// TestSessionsAreResumed: a buyer who comes back saves the server a signature.
func TestSessionsAreResumed(t *testing.T) {
	s := serveSecurely(t)
	for _, address := range []string{s.main, s.api} {
		secure := &tls.Config{RootCAs: s.roots, ClientSessionCache: tls.NewLRUClientSessionCache(1)}
		s.client.Transport = &http.Transport{TLSClientConfig: secure, DisableKeepAlives: true}
		for _, want := range []bool{false, true} {
			if res, _ := s.get("https://" + address + "/v1/events"); res.TLS.DidResume != want {
				t.Errorf("%s: resumed is %v, want %v", address, !want, want)
			}
		}
	}
}
