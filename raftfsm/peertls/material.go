package peertls

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"time"
)

// material is one valid set of certificate, key and CA. It never changes.
type material struct {
	raw      contents
	own      tls.Certificate
	leaf     *x509.Certificate
	roots    *x509.CertPool
	notAfter time.Time // the earlier of leaf's expiry and caEnd
	caEnd    time.Time // when the certificates above leaf expire
	server   *tls.Config
}

func newMaterial(f Files, c contents, now time.Time) (*material, error) {
	certPEM := c[0]
	keyPEM := c[1]
	caPEM := c[2]

	chain, err := parseCertificates(f.Cert, certPEM)
	if err != nil {
		return nil, err
	}
	authorities, err := parseCertificates(f.CA, caPEM)
	if err != nil {
		return nil, err
	}
	m := &material{raw: c, leaf: chain[0], roots: x509.NewCertPool()}
	for _, ca := range authorities {
		if !ca.IsCA {
			return nil, fmt.Errorf("%s: the certificate of %q is not one of a CA", f.CA, ca.Subject)
		}
		m.roots.AddCert(ca)
	}

	m.own, err = tls.X509KeyPair(certPEM, keyPEM)
	if err != nil { // the certificate is known to be good, so the key is at fault
		return nil, fmt.Errorf("%s: %w %s: %w", f.Key, ErrKey, f.Cert, err)
	}
	verified, err := m.checkChain(chain, now)
	if err != nil {
		return nil, fmt.Errorf("%s: %w (CA: %s)", f.Cert, err, f.CA)
	}
	m.notAfter = endOf(verified, fromLeaf)
	m.caEnd = endOf(verified, fromIssuer)
	m.server = m.serverConfig()
	return m, nil
}

func parseCertificates(path string, text []byte) ([]*x509.Certificate, error) {
	var certs []*x509.Certificate
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "CERTIFICATE" {
			continue
		}
		cert, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, fmt.Errorf("%s: certificate %d: %w", path, len(certs)+1, err)
		}
		certs = append(certs, cert)
	}
	if len(certs) == 0 {
		return nil, fmt.Errorf("%s: no certificate in PEM form", path)
	}
	return certs, nil
}

func (m *material) checkChain(chain []*x509.Certificate, now time.Time) ([][]*x509.Certificate, error) {
	if err := checkDates(chain[0], now); err != nil {
		return nil, err
	}
	if _, err := m.verify(chain, x509.ExtKeyUsageClientAuth, now); err != nil {
		return nil, err
	}
	return m.verify(chain, x509.ExtKeyUsageServerAuth, now)
}

// checkDates checks the dates as verify does, but its error does not contain the current time.
func checkDates(c *x509.Certificate, now time.Time) error {
	switch {
	case now.After(c.NotAfter):
		return fmt.Errorf("%w on %s", ErrExpired, c.NotAfter.UTC().Format(time.RFC3339))
	case now.Before(c.NotBefore):
		return fmt.Errorf("%w: it begins on %s", ErrNotYet, c.NotBefore.UTC().Format(time.RFC3339))
	}
	return nil
}

func (m *material) verify(chain []*x509.Certificate, usage x509.ExtKeyUsage, now time.Time) ([][]*x509.Certificate, error) {
	if len(chain) == 0 {
		return nil, fmt.Errorf("%w: there is none", ErrUntrusted)
	}
	intermediates := x509.NewCertPool()
	for _, c := range chain[1:] {
		intermediates.AddCert(c)
	}
	verified, err := chain[0].Verify(x509.VerifyOptions{
		Roots: m.roots, Intermediates: intermediates, CurrentTime: now, KeyUsages: []x509.ExtKeyUsage{usage},
	})
	if err != nil {
		return nil, explain(err, usage)
	}
	return verified, nil
}

var usageNames = map[x509.ExtKeyUsage]string{
	x509.ExtKeyUsageClientAuth: "clientAuth", x509.ExtKeyUsageServerAuth: "serverAuth",
}

func explain(err error, usage x509.ExtKeyUsage) error {
	var invalid x509.CertificateInvalidError
	if !errors.As(err, &invalid) {
		return fmt.Errorf("%w: %w", ErrUntrusted, err)
	}
	switch invalid.Reason {
	case x509.IncompatibleUsage:
		return fmt.Errorf("%w: the extended key usage %s is missing: %w", ErrUsage, usageNames[usage], err)
	case x509.Expired:
		return fmt.Errorf("%w: %w", ErrExpired, err)
	}
	return fmt.Errorf("%w: %w", ErrUntrusted, err)
}

const (
	fromLeaf   = 0
	fromIssuer = 1
)

// endOf returns when the longest-lived chain expires, ignoring the certificates before the index from. A chain has a single
// certificate if the node uses the CA's as its own.
func endOf(chains [][]*x509.Certificate, from int) time.Time {
	var last time.Time
	for _, chain := range chains {
		chain = chain[min(from, len(chain)-1):]
		end := slices.MinFunc(chain, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }).NotAfter
		if end.After(last) {
			last = end
		}
	}
	return last
}
