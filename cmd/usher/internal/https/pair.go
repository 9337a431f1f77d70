package https

import (
	"bytes"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/internal/charset"
)

const maxFile = 1 << 20 // bytes

// parsePair is like tls.X509KeyPair, but accepts a chain whose first certificate is not the server's own, and its errors tell an
// operator what is wrong with which file.
func parsePair(certPath string, certText []byte, keyPath string, keyText []byte) (*tls.Certificate, error) {
	chain, err := certificates(certPath, certText)
	if err != nil {
		return nil, err
	}
	key, err := privateKey(keyPath, keyText)
	if err != nil {
		return nil, err
	}

	own := slices.IndexFunc(chain, func(c *x509.Certificate) bool { return isKeyOf(key, c) })
	if own < 0 {
		return nil, fmt.Errorf("--tls-key: %s does not match the certificate of %s in %s: it belongs to another one", keyPath, nameOf(chain[0]), certPath)
	}
	pair := &tls.Certificate{PrivateKey: key, Leaf: chain[own]}
	if own > 0 {
		chain = inOrder(chain[own], chain)
	}
	for _, c := range chain {
		pair.Certificate = append(pair.Certificate, c.Raw)
	}
	return pair, nil
}

// readFile returns a file's PEM text. Editors on Windows may have written it as UTF-16, or with a byte order mark.
func readFile(flag, path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", flag, err)
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(charset.NewReader(f), maxFile+1))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", flag, err)
	}
	switch {
	case len(text) > maxFile:
		return nil, fmt.Errorf("%s: %s is not a PEM file", flag, path)
	case !bytes.Contains(text, []byte("-----BEGIN ")):
		return nil, fmt.Errorf("%s: %s is not a PEM file, which would have a line -----BEGIN …-----. OpenSSL converts others: openssl x509 -inform DER for a certificate, openssl pkcs12 -nodes for a .pfx or .p12", flag, path)
	}
	return text, nil
}

func certificates(path string, text []byte) (all []*x509.Certificate, err error) {
	keys := 0
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		switch {
		case strings.HasSuffix(block.Type, "PRIVATE KEY"):
			keys++
		case block.Type == "CERTIFICATE":
			c, err := x509.ParseCertificate(block.Bytes)
			if err != nil {
				return nil, fmt.Errorf("--tls-cert: %s: certificate %d is corrupt: %w", path, len(all)+1, err)
			}
			all = append(all, c)
		case block.Type == "CERTIFICATE REQUEST":
			return nil, fmt.Errorf("--tls-cert: %s contains a certificate signing request, not a certificate", path)
		}
	}
	switch {
	case len(all) > 0:
		return all, nil
	case keys > 0:
		return nil, fmt.Errorf("--tls-cert: %s has a private key but no certificate: are --tls-cert and --tls-key swapped?", path)
	}
	return nil, fmt.Errorf("--tls-cert: %s has no complete certificate: it may be truncated", path)
}

func privateKey(path string, text []byte) (crypto.Signer, error) {
	hasCert := false
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		switch {
		case block.Type == "CERTIFICATE":
			hasCert = true
		case !strings.HasSuffix(block.Type, "PRIVATE KEY"): // such as EC PARAMETERS
		case strings.HasPrefix(block.Type, "ENCRYPTED") || strings.Contains(block.Headers["Proc-Type"], "ENCRYPTED"):
			return nil, fmt.Errorf("--tls-key: the key in %s is encrypted: remove the passphrase with openssl pkey -in FILE -out FILE2", path)
		default:
			key, err := parseKey(block.Bytes)
			if err != nil {
				return nil, fmt.Errorf("--tls-key: %s: %w", path, err)
			}
			return key, nil
		}
	}
	if hasCert {
		return nil, fmt.Errorf("--tls-key: %s has a certificate but no private key: are --tls-cert and --tls-key swapped?", path)
	}
	return nil, fmt.Errorf("--tls-key: %s has no complete private key: it may be truncated", path)
}

func parseKey(der []byte) (crypto.Signer, error) {
	if key, err := x509.ParsePKCS1PrivateKey(der); err == nil {
		return key, nil
	}
	if key, err := x509.ParseECPrivateKey(der); err == nil {
		return key, nil
	}
	parsed, err := x509.ParsePKCS8PrivateKey(der)
	if err != nil {
		return nil, errors.New("the private key is corrupt, or of a type that browsers do not support")
	}
	key, ok := parsed.(crypto.Signer)
	if !ok {
		return nil, errors.New("the private key cannot sign, so it is not for HTTPS")
	}
	return key, nil
}

func isKeyOf(key crypto.Signer, c *x509.Certificate) bool {
	public, ok := key.Public().(interface{ Equal(crypto.PublicKey) bool })
	return ok && public.Equal(c.PublicKey)
}

// inOrder returns the chain that begins with c, each certificate followed by that of its signer, as browsers want it.
func inOrder(c *x509.Certificate, from []*x509.Certificate) []*x509.Certificate {
	chain := []*x509.Certificate{c}
	for {
		i := slices.IndexFunc(from, func(signer *x509.Certificate) bool {
			return bytes.Equal(signer.RawSubject, c.RawIssuer) && !slices.Contains(chain, signer)
		})
		if i < 0 {
			return chain
		}
		c = from[i]
		chain = append(chain, c)
	}
}

func nameOf(c *x509.Certificate) string {
	switch {
	case len(c.DNSNames) > 0:
		return c.DNSNames[0]
	case len(c.IPAddresses) > 0:
		return c.IPAddresses[0].String()
	}
	return c.Subject.String()
}

// fault says why browsers will refuse a certificate, or returns "".
func fault(pair *tls.Certificate, now time.Time) string {
	c := pair.Leaf
	switch {
	case now.After(c.NotAfter):
		return "it expired on " + c.NotAfter.UTC().Format(time.RFC3339)
	case now.Before(c.NotBefore):
		return "it is not valid before " + c.NotBefore.UTC().Format(time.RFC3339)
	case len(c.DNSNames)+len(c.IPAddresses) == 0:
		return "it names no host: its subject does not count"
	case !allowsServerUse(c):
		return "it is not for servers"
	case len(pair.Certificate) == 1 && len(c.IssuingCertificateURL) > 0:
		// Authorities that sign with their root have no such URL.
		return fmt.Sprintf("the chain is missing: append the certificate of its issuer, %q. Many authorities call that file fullchain.pem", c.Issuer)
	}
	return ""
}

func allowsServerUse(c *x509.Certificate) bool {
	usages := c.ExtKeyUsage
	return len(usages) == 0 || slices.Contains(usages, x509.ExtKeyUsageServerAuth) || slices.Contains(usages, x509.ExtKeyUsageAny)
}
