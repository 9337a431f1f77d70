package transport

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// serveSecurely returns clients for the main and the API-only listener of a server with Config.TLS. They offer HTTP/2.
func serveSecurely(t *testing.T, options ...option) []*testServer {
	t.Helper()
	pair := httptest.NewTLSServer(http.NotFoundHandler()) // has a certificate for 127.0.0.1 and example.com
	pair.Close()
	roots := x509.NewCertPool()
	roots.AddCert(pair.Certificate())
	secure := config(func(c *Config) { c.TLS = &tls.Config{Certificates: pair.TLS.Certificates} })
	h := newServer(t, append([]option{secure}, options...)...)
	ports := []*testServer{h.mainPort(), h.apiPort()}
	for _, p := range ports {
		p.url = "https://" + p.addr()
		p.carrier.TLSClientConfig = &tls.Config{RootCAs: roots}
		p.carrier.ForceAttemptHTTP2 = true
	}
	return ports
}

func TestHTTPS(t *testing.T) {
	t.Parallel()
	ports := serveSecurely(t)
	main, api := ports[0], ports[1]
	api.get("/v1/events").is(200) // both listeners are running after this and the next request
	a := main.get("/v1/events?limit=1").is(200).hasHeader("Usher-Reads", api.url)
	a.require(a.raw.Proto == "HTTP/2.0", "want HTTP/2")
	a = api.get(testSeats, "Origin: "+main.url).is(200).hasHeader("Access-Control-Allow-Origin", main.url)
	a.require(a.raw.Proto == "HTTP/1.1", "want HTTP/1.1")
	api.get("/").fails(404, "not_found").has(main.url)
	c := main.dial("", "Origin: "+main.url)
	c.subscribe(1)
	c.response(1, "snapshot").field("event_id", testEventID)
}

// Browsers apply the header to all ports of a host, so it is sent only where this is the host's usual port.
func TestStrictTransport(t *testing.T) {
	t.Parallel()
	main := serveSecurely(t)[0]
	for host, want := range map[string]string{"shop.example": strictTransport, "shop.example:8443": "", "localhost": "", main.addr(): ""} {
		main.get("/v1/events", "Host: "+host).hasHeader("Strict-Transport-Security", want)
	}
	newServer(t).get("/v1/events", "Host: shop.example").hasHeader("Strict-Transport-Security", "")
}

// A client that speaks plain HTTP to an HTTPS port is told so, even if it sends a long body.
func TestPlainHTTPToHTTPS(t *testing.T) {
	for _, port := range serveSecurely(t) {
		secure := port.url
		port.url = "http://" + port.addr()
		port.get("/v1/events").fails(400, "bad_request").has(secure)
		port.get("/?event=a%2Fb", "Accept: text/html,*/*").is(307).hasHeader("Location", secure+"/?event=a%2Fb")
		port.post("/v1/reservations", strings.Repeat(" ", 50_000)).fails(400, "bad_request").field("outcome", "not_applied")

		c := port.connect() // a client that speaks neither TLS nor HTTP only loses its connection
		fmt.Fprint(c, "HELO shop.example\r\n\r\n")
		if line, err := bufio.NewReader(c).ReadString('\n'); err == nil {
			t.Errorf("got %q", line)
		}
	}
}

// TestCertificatePanics checks that a panic in the application's function ends a handshake, not the process.
func TestCertificatePanics(t *testing.T) {
	for _, port := range serveSecurely(t, config(func(c *Config) {
		c.TLS = &tls.Config{GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { panic("a bug") }}
	})) {
		if a, err := port.try("GET", "/v1/events", nil); err == nil {
			t.Errorf("got %d", a.status)
		}
	}
}

// TestSessionsAreResumed: a buyer who comes back saves the server a signature.
func TestSessionsAreResumed(t *testing.T) {
	for _, port := range serveSecurely(t) {
		port.carrier.TLSClientConfig.ClientSessionCache = tls.NewLRUClientSessionCache(1)
		port.carrier.DisableKeepAlives = true
		for _, want := range []bool{false, true} {
			a := port.get("/v1/events")
			a.require(a.raw.TLS.DidResume == want, "want a resumed session: %v", want)
		}
	}
}
