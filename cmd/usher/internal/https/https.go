// Package https keeps the certificates with which a node serves HTTPS: those in files ([OpenFiles]), or those that an ACME
// authority issues ([OpenACME]). Both replace certificates while connections go on.
package https

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"time"
)

// Certificates is the source of the certificates for a node's API.
type Certificates interface {
	TLS() *tls.Config
	// InUse returns the certificate that expires first, nil if there is none yet.
	InUse() *x509.Certificate
	// Host returns the name under which callers find a listener at the address ip.
	Host(ip string) string
	// Run keeps the certificates up to date until ctx ends. It calls warn with what operators should know about them, and
	// with "" when that is over.
	Run(ctx context.Context, warn func(text string))
	// Wait returns when callers can connect, or when it has turned out that this will take longer.
	Wait(ctx context.Context)
}

const pollInterval = time.Second

func every(ctx context.Context, f func()) {
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	for {
		f()
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// warner reports a warning only when it changes.
type warner struct {
	log         *slog.Logger
	warn        func(text string)
	lastWarning string
}

func (t *warner) tell(text string) {
	if text == t.lastWarning {
		return
	}
	t.lastWarning = text
	t.warn(text)
	if text != "" {
		t.log.Warn("usher: " + text)
	}
}

// Trusting returns a client's configuration that trusts the CAs of a file besides those of the system.
func Trusting(flag, path string) (*tls.Config, error) {
	text, err := readFile(flag, path)
	if err != nil {
		return nil, err
	}
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	if !roots.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("%s: %s has no certificate", flag, path)
	}
	return &tls.Config{RootCAs: roots}, nil
}

// Overdue returns how long before its expiry a certificate should have been renewed: 14 days, or a fifth of its life if that is
// less. The alert UsherHTTPSCertificateEnds uses the same rule.
func Overdue(c *x509.Certificate) time.Duration {
	return min(14*24*time.Hour, c.NotAfter.Sub(c.NotBefore)/5)
}

// expiryWarning returns "" unless the certificate has expired or is overdue.
func expiryWarning(c *x509.Certificate, now time.Time) string {
	switch left := c.NotAfter.Sub(now); {
	case left < 0:
		return fmt.Sprintf("The HTTPS certificate of %s expired on %s, so browsers refuse it", nameOf(c), c.NotAfter.UTC().Format(time.RFC3339))
	case left < Overdue(c):
		return fmt.Sprintf("The HTTPS certificate of %s expires on %s", nameOf(c), c.NotAfter.UTC().Format(time.RFC3339))
	}
	return ""
}
