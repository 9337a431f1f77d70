package https

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/acme"
	"golang.org/x/crypto/acme/autocert"
	"golang.org/x/net/idna"
)

type Authority struct {
	Domains   []string
	Directory string // URL; "" for Let's Encrypt
	Email     string
	CA        string // a file with a CA to trust for the authority's own HTTPS, or ""
	Folder    string
}

// ACME obtains certificates from an ACME authority, with the TLS-ALPN-01 challenge on the node's own HTTPS port. Unlike autocert
// alone, it orders them in the background and backs off after failures.
type ACME struct {
	log      *slog.Logger
	manager  *autocert.Manager
	recorder *problemRecorder
	domains  []string // in the order of the flags; the first is the default
	byDomain map[string]*issued
	tried    chan struct{} // closed when each domain has a certificate, or its first order has failed
}

type issued struct {
	cert    atomic.Pointer[tls.Certificate]
	problem atomic.Pointer[string] // why the last order failed
}

// OpenACME loads the stored certificates. [ACME.Run] orders the missing ones, and thereby accepts the authority's terms.
func OpenACME(a Authority, log *slog.Logger) (*ACME, error) {
	domains, err := a.domains()
	if err != nil {
		return nil, err
	}
	a.Directory = cmp.Or(a.Directory, autocert.DefaultACMEDirectory)
	directory, err := url.Parse(a.Directory)
	if err != nil || directory.Scheme != "https" || directory.Host == "" {
		return nil, fmt.Errorf("--acme-directory %q: want the https address of an ACME directory", a.Directory)
	}
	if a.Email != "" && !strings.Contains(a.Email, "@") {
		return nil, fmt.Errorf("--acme-email %q is not an e-mail address", a.Email)
	}

	recorder := &problemRecorder{next: http.DefaultTransport.(*http.Transport).Clone()}
	if a.CA != "" {
		recorder.next.TLSClientConfig, err = Trusting("--acme-ca", a.CA)
		if err != nil {
			return nil, err
		}
	}
	// Each authority gets its own directory, so that certificates of a test authority are not used once another authority is named.
	cache := autocert.DirCache(filepath.Join(a.Folder, strings.ReplaceAll(directory.Host, ":", "_")))
	m := &ACME{log: log, recorder: recorder, domains: domains, byDomain: map[string]*issued{}, tried: make(chan struct{})}
	m.manager = &autocert.Manager{
		Prompt: autocert.AcceptTOS, Cache: cache, HostPolicy: autocert.HostWhitelist(domains...), Email: a.Email,
		Client: &acme.Client{DirectoryURL: a.Directory, UserAgent: "usher", HTTPClient: &http.Client{Transport: recorder, Timeout: time.Minute}},
	}

	// One file, named after the domain, holds both the certificate and its key.
	for _, domain := range domains {
		m.byDomain[domain] = &issued{}
		text, err := cache.Get(context.Background(), domain)
		if err != nil {
			continue
		}
		pair, err := parsePair(domain, text, domain, text)
		if err == nil && isValidAt(pair.Leaf, time.Now()) {
			m.byDomain[domain].cert.Store(pair)
		}
	}
	return m, nil
}

// privateNames are the suffixes for which no public authority issues certificates (RFC 6761, RFC 6762, RFC 8375).
var privateNames = []string{".example", ".home.arpa", ".internal", ".invalid", ".lan", ".local", ".localhost", ".test"}

func (a *Authority) domains() (all []string, err error) {
	for _, given := range a.Domains {
		name := strings.TrimSpace(given)
		if u, err := url.Parse(name); err == nil && u.Scheme == "https" {
			name = u.Host
		}
		name, err := idna.Lookup.ToASCII(strings.TrimSuffix(name, "."))
		isDomain := err == nil && net.ParseIP(name) == nil && strings.Contains(name, ".")
		isPrivate := slices.ContainsFunc(privateNames, func(suffix string) bool { return strings.HasSuffix(name, suffix) })
		switch {
		case strings.Contains(given, "*"):
			return nil, fmt.Errorf("--acme-domain %q: wildcards need a DNS challenge: name each domain, or get the certificate with another tool and use --tls-cert", given)
		case !isDomain:
			return nil, fmt.Errorf("--acme-domain %q is not a domain such as shop.example.com", given)
		case isPrivate && a.Directory == "":
			return nil, fmt.Errorf("--acme-domain %q: no public authority issues certificates for that: give --acme-directory for your own, or --tls-cert", given)
		case !slices.Contains(all, name):
			all = append(all, name)
		}
	}
	return all, nil
}

func (m *ACME) TLS() *tls.Config {
	return &tls.Config{NextProtos: []string{acme.ALPNProto}, GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		// The authority is verifying a challenge.
		if slices.Equal(hello.SupportedProtos, []string{acme.ALPNProto}) {
			return m.manager.GetCertificate(hello)
		}
		// A handshake never orders a certificate, since a crowd would exhaust the authority's rate limit.
		state := m.byDomain[strings.ToLower(strings.TrimSuffix(hello.ServerName, "."))]
		if state == nil {
			state = m.byDomain[m.domains[0]]
		}
		if cert := state.cert.Load(); cert != nil {
			return cert, nil
		}
		return nil, errors.New("the authority has issued no certificate yet")
	}}
}

// InUse returns the certificate that expires first, nil if one is missing.
func (m *ACME) InUse() (first *x509.Certificate) {
	for _, d := range m.domains {
		cert := m.byDomain[d].cert.Load()
		if cert == nil {
			return nil
		}
		if first == nil || cert.Leaf.NotAfter.Before(first.NotAfter) {
			first = cert.Leaf
		}
	}
	return first
}

func (m *ACME) Host(string) string { return m.domains[0] }

func (m *ACME) Wait(ctx context.Context) {
	select {
	case <-m.tried:
	case <-time.After(30 * time.Second):
	case <-ctx.Done():
	}
}

// backoff lists the waits after consecutive failed orders. Authorities allow few orders an hour, and package autocert retries only
// after a minute.
var backoff = []time.Duration{70 * time.Second, 5 * time.Minute, 15 * time.Minute, 30 * time.Minute, time.Hour}

// Run orders the certificates that are missing, and renews all when a third of their time is left.
func (m *ACME) Run(ctx context.Context, warn func(text string)) {
	m.recorder.until = ctx

	var firstAttempts sync.WaitGroup
	for _, d := range m.domains {
		firstAttempts.Add(1)
		go m.keep(ctx, d, sync.OnceFunc(firstAttempts.Done))
	}
	go func() {
		firstAttempts.Wait()
		close(m.tried)
	}()

	operators := warner{log: m.log, warn: warn}
	every(ctx, func() { operators.tell(m.warning(time.Now())) })
}

// keep obtains and renews the certificate of one domain. It calls tried after each attempt, and on return so that Wait is not
// left waiting. An order in progress may outlast ctx.
func (m *ACME) keep(ctx context.Context, domain string, tried func()) {
	defer tried()
	state := m.byDomain[domain]
	if state.cert.Load() == nil {
		m.log.Info("usher: requesting an HTTPS certificate. The certificate authority must reach this node on port 443 of the domain", "domain", domain, "authority", m.manager.Client.DirectoryURL)
	}
	failures := 0
	retryAt := time.Time{}
	every(ctx, func() {
		if time.Now().Before(retryAt) {
			return
		}
		// Imitate a handshake to make autocert order the certificate, or return the cached one, which it renews by itself.
		// Without an ECDSA cipher suite, autocert would choose RSA.
		cert, err := m.manager.GetCertificate(&tls.ClientHelloInfo{ServerName: domain, CipherSuites: []uint16{tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256}})
		if ctx.Err() != nil {
			return
		}
		defer tried()
		if err != nil {
			pause := backoff[min(failures, len(backoff)-1)]
			failures++
			retryAt = time.Now().Add(pause)
			why := cmp.Or(m.recorder.problem(), err.Error())
			state.problem.Store(&why)
			m.log.Warn("usher: no HTTPS certificate was issued", "domain", domain, "cause", why, "next_try_in", pause)
			return
		}
		failures = 0
		if old := state.cert.Swap(cert); old == nil || !bytes.Equal(old.Certificate[0], cert.Certificate[0]) {
			m.log.Info("usher: a new HTTPS certificate is in use", "certificate", domain, "not_after", cert.Leaf.NotAfter.UTC())
		}
	})
}

// warning returns "" unless a certificate is missing or overdue.
func (m *ACME) warning(now time.Time) string {
	for _, d := range m.domains {
		state := m.byDomain[d]
		cert := state.cert.Load()
		problem := state.problem.Load()
		switch {
		case cert == nil && problem != nil:
			return fmt.Sprintf("There is no HTTPS certificate for %s: %s", d, *problem)
		case cert != nil:
			if text := expiryWarning(cert.Leaf, now); text != "" {
				return text + ", and was not renewed: " + cmp.Or(m.recorder.problem(), "the certificate authority gave no reason")
			}
		}
	}
	return ""
}
