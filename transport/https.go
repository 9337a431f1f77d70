package transport

import (
	"bytes"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"

	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/listener"
	"github.com/usherhq/usher/transport/internal/problem"
)

func checkTLS(c *tls.Config) error {
	if c == nil {
		return nil
	}
	hasCertificate := len(c.Certificates) > 0 || c.GetCertificate != nil || c.GetConfigForClient != nil
	if !hasCertificate {
		return errors.New("transport: Config.TLS has no certificate")
	}
	return nil
}

func (s *Server) secured(l net.Listener, protocols ...string) net.Listener {
	if s.tls == nil {
		return l
	}
	config := s.tls.Clone()

	// Keep the other ALPN protocols of Config.TLS: an ACME authority validates a domain with one of its own.
	for _, p := range s.tls.NextProtos {
		if p != "h2" && p != "http/1.1" {
			protocols = append(protocols, p)
		}
	}
	config.NextProtos = protocols

	if given := config.GetCertificate; given != nil {
		config.GetCertificate = func(hello *tls.ClientHelloInfo) (cert *tls.Certificate, err error) {
			err = s.guard.Run("Config", "TLS.GetCertificate", func() (err error) {
				cert, err = given(hello)
				return err
			})
			return cert, err
		}
	}
	return listener.TLS(l, config, respondToPlainHTTP)
}

// respondToPlainHTTP redirects only browsers to HTTPS. For other clients, a redirect would hide that they send their secrets in
// the clear.
func respondToPlainHTTP(r *http.Request) *http.Response {
	header := http.Header{"Cache-Control": {"no-store"}}
	isBrowser := r.Method == http.MethodGet && strings.Contains(r.Header.Get("Accept"), "text/html")
	if isBrowser && r.Host != "" {
		header.Set("Location", "https://"+r.Host+r.URL.RequestURI())
		return &http.Response{StatusCode: http.StatusTemporaryRedirect, Header: header, Body: http.NoBody}
	}
	p := &problem.Problem{Kind: problem.BadRequest, Detail: "this port speaks HTTPS: use https://" + r.Host}
	const applied = false // tells the client that a write has not taken effect
	body := p.Body(dispatch.Outcome(r.Method, applied, p.Status, p))
	header.Set("Content-Type", problem.Type)
	return &http.Response{StatusCode: p.Status, Header: header, ContentLength: int64(len(body)), Body: io.NopCloser(bytes.NewReader(body))}
}

// onMainPort adds the steps that Handler omits, because an application that mounts Handler decides itself about TLS and proxies.
func (s *Server) onMainPort(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.unlisted.observe(r, s.trusted)
		s.requireHTTPS(r.Host, w.Header().Set)
		h.ServeHTTP(w, r)
	})
}

func (s *Server) requireHTTPS(host string, add func(name, value string)) {
	if s.tls != nil && onDefaultPort(host) {
		add("Strict-Transport-Security", strictTransport)
	}
}

// strictTransport lasts 30 days. Browsers apply it to all ports of the host, so it is sent only to clients of the default HTTPS port.
const strictTransport = "max-age=2592000"

// onDefaultPort reports whether host is a domain without a port. Browsers ignore Strict-Transport-Security for IP addresses.
func onDefaultPort(host string) bool {
	return strings.Contains(host, ".") && !strings.Contains(host, ":")
}
