package server

import (
	"context"
	"crypto/tls"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/https"
)

type fixedCertificate struct {
	https.Certificates
	config *tls.Config
}

func (f fixedCertificate) TLS() *tls.Config { return &tls.Config{Certificates: f.config.Certificates} }

func (fixedCertificate) Run(context.Context, func(string)) {}

// serveNothing runs ServeHandler with a handler that writes no body, and returns its address.
func serveNothing(t *testing.T, certificate https.Certificates, hotPaths ...string) string {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	site := &Site{Log: slog.New(slog.DiscardHandler), Listener: ln, HTTPS: certificate}
	ended := make(chan error)
	go func() {
		ended <- site.ServeHandler(t.Context(), http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}), hotPaths...)
	}()
	t.Cleanup(func() {
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return ln.Addr().String()
}

func TestServeHandlerClosesAfterAmbiguousFraming(t *testing.T) {
	t.Parallel()
	pair := httptest.NewUnstartedServer(nil)
	pair.EnableHTTP2 = true
	pair.StartTLS()
	defer pair.Close()
	secure := serveNothing(t, fixedCertificate{config: pair.TLS})
	trust := &tls.Config{RootCAs: pair.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs}

	const (
		start   = "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n"
		chunks  = "\r\n2\r\n{}\r\n0\r\n\r\n"
		lastGet = "GET /auth HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"
	)
	for name, dial := range map[string]func() (net.Conn, error){
		"a proxy":      func() (net.Conn, error) { return net.Dial("tcp", serveNothing(t, nil)) },
		"forward auth": func() (net.Conn, error) { return net.Dial("tcp", serveNothing(t, nil, "/auth")) },
		"TLS":          func() (net.Conn, error) { return tls.Dial("tcp", secure, trust) },
	} {
		for text, want := range map[string]int{start + chunks + lastGet: 2, start + "Content-Length: 2\r\n" + chunks + lastGet: 1} {
			c, err := dial()
			if err != nil {
				t.Fatal(err)
			}
			c.SetDeadline(time.Now().Add(time.Minute))
			io.WriteString(c, text)
			all, err := io.ReadAll(c)
			c.Close()
			if got := strings.Count(string(all), "200 OK"); got != want || err != nil {
				t.Errorf("%s: %d responses to %q, want %d; %v", name, got, text, want, err)
			}
		}
	}

	response, err := pair.Client().Get("https://" + secure)
	if err != nil || response.ProtoMajor != 2 {
		t.Fatalf("want HTTP/2, got %v, %v", response, err)
	}
	response.Body.Close()
}
