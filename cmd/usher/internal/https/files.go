package https

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/system"
)

// Files serves an HTTPS certificate and its private key from two files, and reloads them when they change.
type Files struct {
	cert, key string
	log       *slog.Logger
	inUse     atomic.Pointer[tls.Certificate]

	// After OpenFiles, only Run uses these fields.
	used    string // the text from which the certificate in use was parsed
	last    string // what the last poll found: the files' text, or an error message
	problem error  // why the files cannot be used
}

// OpenFiles reads a certificate, with its chain, and its key. Both may be in the same file.
func OpenFiles(cert, key string, log *slog.Logger) (*Files, error) {
	f := &Files{cert: cert, key: key, log: log}
	text, pair, err := f.read()
	if err != nil {
		return nil, err
	}
	if info, err := os.Stat(key); err == nil && system.AnybodyReads(info.Mode()) {
		log.Warn("anybody on this machine can read a secret", "flag", "--tls-key", "file", key, "mode", fmt.Sprintf("%04o", info.Mode().Perm()))
	}
	f.use(text, pair)
	return f, nil
}

// read returns the text of both files, which serves to detect changes, and the parsed certificate. The text is "" if a file
// cannot be read.
func (f *Files) read() (text string, pair *tls.Certificate, err error) {
	cert, err := readFile("--tls-cert", f.cert)
	if err != nil {
		return "", nil, err
	}
	key, err := readFile("--tls-key", f.key)
	if err != nil {
		return "", nil, err
	}
	pair, err = parsePair(f.cert, cert, f.key, key)
	return string(cert) + "\x00" + string(key), pair, err
}

func (f *Files) use(text string, pair *tls.Certificate) {
	f.used = text
	f.last = text
	f.inUse.Store(pair)
	if why := fault(pair, time.Now()); why != "" {
		f.log.Warn("usher: browsers will refuse the HTTPS certificate", "cause", why, "file", f.cert, "certificate", nameOf(pair.Leaf))
	}
}

func (f *Files) TLS() *tls.Config {
	return &tls.Config{GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return f.inUse.Load(), nil }}
}

func (f *Files) InUse() *x509.Certificate { return f.inUse.Load().Leaf }

// Host returns ip if the certificate covers it, and otherwise prefers a DNS name of the certificate.
func (f *Files) Host(ip string) string {
	c := f.InUse()
	if c.VerifyHostname(ip) != nil {
		for _, name := range c.DNSNames {
			if !strings.HasPrefix(name, "*") {
				return name
			}
		}
	}
	return ip
}

func (f *Files) Wait(context.Context) {}

func (f *Files) Run(ctx context.Context, warn func(text string)) {
	operators := warner{log: f.log, warn: warn}
	every(ctx, func() {
		now := time.Now()
		f.poll(now)
		text := expiryWarning(f.InUse(), now)
		switch {
		case f.problem != nil:
			text = fmt.Sprintf("The files of the HTTPS certificate cannot be used, so the old one stays in use, and the node will not restart: %v", f.problem)
		case text != "":
			text += ": put a new one into " + f.cert
		}
		operators.tell(text)
	})
}

// poll reloads changed files. It acts only once two polls in a row have found the same content, because files that are being
// replaced may be incomplete or not match each other.
func (f *Files) poll(now time.Time) {
	text, pair, err := f.read()
	found := text
	if err != nil {
		found = "error: " + err.Error()
	}
	if found != f.last {
		f.last = found
		return
	}

	if err == nil && text != f.used {
		err = f.replace(text, pair, now)
	}
	f.problem = err
}

func (f *Files) replace(text string, pair *tls.Certificate, now time.Time) error {
	if !isValidAt(pair.Leaf, now) && isValidAt(f.InUse(), now) {
		return fmt.Errorf("--tls-cert: %s: %s", f.cert, fault(pair, now))
	}
	f.use(text, pair)
	f.log.Info("usher: a new HTTPS certificate is in use", "certificate", nameOf(pair.Leaf), "not_after", pair.Leaf.NotAfter.UTC(), "file", f.cert)
	return nil
}

func isValidAt(c *x509.Certificate, now time.Time) bool {
	return !now.Before(c.NotBefore) && !now.After(c.NotAfter)
}
