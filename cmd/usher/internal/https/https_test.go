package https

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"log/slog"
	"math/big"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// identity is a certificate with its key.
type identity struct {
	cert      *x509.Certificate
	key       *ecdsa.PrivateKey
	text, pem string // the certificate and the key as PEM
}

func pemOf(kind string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
}

// issue makes a certificate for a host, signed by another or by itself.
func issue(t *testing.T, host string, by *identity, change ...func(*x509.Certificate)) *identity {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(time.Now().UnixNano()), Subject: pkix.Name{CommonName: host}, DNSNames: []string{host},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(90 * 24 * time.Hour),
	}
	for _, c := range change {
		c(template)
	}
	if by == nil {
		by = &identity{cert: template, key: key}
		template.IsCA = true
		template.BasicConstraintsValid = true
	}
	der, err := x509.CreateCertificate(rand.Reader, template, by.cert, key.Public(), by.key)
	if err != nil {
		t.Fatal(err)
	}
	cert, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	secret, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	return &identity{cert, key, pemOf("CERTIFICATE", der), pemOf("PRIVATE KEY", secret)}
}

func write(t *testing.T, path, text string) string {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// logged is a log that tests can read.
type logged struct{ testkit.Text }

func (l *logged) logger() *slog.Logger { return slog.New(slog.NewTextHandler(l, nil)) }

// TestFilesAsPeopleHaveThem checks that files work, or that the message names what is wrong with them.
func TestFilesAsPeopleHaveThem(t *testing.T) {
	ca := issue(t, "ca", nil)
	middle := issue(t, "middle", ca, func(c *x509.Certificate) {
		c.IsCA = true
		c.BasicConstraintsValid = true
	})
	shop, other := issue(t, "shop.example", middle), issue(t, "other.example", middle)
	ec, err := x509.MarshalECPrivateKey(shop.key)
	if err != nil {
		t.Fatal(err)
	}
	inUTF16 := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(shop.text)) {
		inUTF16 = append(inUTF16, byte(unit), byte(unit>>8))
	}
	const params = "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n"
	for name, c := range map[string]struct{ cert, key, want string }{
		"as they should be":        {shop.text + middle.text, shop.pem, ""},
		"one file with both":       {shop.pem + shop.text, shop.pem + shop.text, ""},
		"the chain first":          {ca.text + middle.text + shop.text, shop.pem, ""},
		"a byte order mark":        {"\ufeff" + shop.text, "\ufeff" + shop.pem, ""},
		"UTF-16, from PowerShell":  {string(inUTF16), shop.pem, ""},
		"lines of Windows":         {strings.ReplaceAll(shop.text, "\n", "\r\n"), strings.ReplaceAll(shop.pem, "\n", "\r\n"), ""},
		"text before the blocks":   {"subject=CN=shop\n" + shop.text, "Bag Attributes\n" + shop.pem, ""},
		"a key of openssl ecparam": {shop.text, params + pemOf("EC PRIVATE KEY", ec), ""},

		"the key of another":   {shop.text, other.pem, "does not match the certificate of shop.example"},
		"swapped":              {shop.pem, shop.text, "swapped"},
		"twice the cert":       {shop.text, shop.text, "swapped"},
		"an encrypted key":     {shop.text, pemOf("ENCRYPTED PRIVATE KEY", []byte("x")), "encrypted"},
		"an old encrypted":     {shop.text, "-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\n\nAAAA\n-----END RSA PRIVATE KEY-----\n", "encrypted"},
		"DER":                  {string(shop.cert.Raw), shop.pem, "not a PEM file"},
		"an empty file":        {"", shop.pem, "not a PEM file"},
		"cut off":              {shop.text[:300], shop.pem, "truncated"},
		"a key cut off":        {shop.text, shop.pem[:100], "truncated"},
		"a corrupt key":        {shop.text, pemOf("PRIVATE KEY", []byte("x")), "corrupt"},
		"a corrupt cert":       {pemOf("CERTIFICATE", []byte("x")), shop.pem, "certificate 1 is corrupt"},
		"a request":            {pemOf("CERTIFICATE REQUEST", []byte("x")), shop.pem, "request"},
		"a longer file by far": {shop.text + strings.Repeat("x", maxFile), shop.pem, "not a PEM file"},
	} {
		dir := t.TempDir()
		f, err := OpenFiles(write(t, filepath.Join(dir, "cert"), c.cert), write(t, filepath.Join(dir, "key"), c.key), slog.New(slog.DiscardHandler))
		switch {
		case c.want == "" && err != nil:
			t.Errorf("%s: %v", name, err)
		case c.want == "":
			if f.InUse().DNSNames[0] != "shop.example" {
				t.Errorf("%s: the certificate of %s", name, f.InUse().DNSNames)
			}
			if pair := f.inUse.Load(); name == "the chain first" && (len(pair.Certificate) != 3 || !bytes.Equal(pair.Certificate[1], middle.cert.Raw)) {
				t.Errorf("%s: %d certificates in another order", name, len(pair.Certificate))
			}
		case err == nil || !strings.Contains(err.Error(), c.want) || !strings.Contains(err.Error(), "--tls-"):
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
	if _, err := OpenFiles("/nowhere/cert", "/nowhere/key", nil); err == nil || !strings.Contains(err.Error(), "--tls-cert") {
		t.Error(err)
	}
}

// TestFaults checks what is said of certificates that are taken, and that browsers refuse.
func TestFaults(t *testing.T) {
	ca := issue(t, "ca", nil)
	for want, change := range map[string]func(*x509.Certificate){
		"":                       func(*x509.Certificate) {},
		"it expired on":          func(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Minute) },
		"it is not valid before": func(c *x509.Certificate) { c.NotBefore = time.Now().Add(time.Minute) },
		"it names no host":       func(c *x509.Certificate) { c.DNSNames = nil },
		"it is not for server":   func(c *x509.Certificate) { c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth} },
		"the chain is missing":   func(c *x509.Certificate) { c.IssuingCertificateURL = []string{"http://ca.example/ca.der"} },
	} {
		c := issue(t, "shop.example", ca, change)
		dir := t.TempDir()
		var log logged
		if _, err := OpenFiles(write(t, dir+"/cert", c.text), write(t, dir+"/key", c.pem), log.logger()); err != nil {
			t.Fatal(err)
		}
		if said := log.String(); want == "" && said != "" || !strings.Contains(said, want) {
			t.Errorf("%q: said %q", want, said)
		}
	}
}

// TestFilesChange replaces the files in the ways in which programs do that.
func TestFilesChange(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows cannot rename over a link to a directory, as Kubernetes does")
	}
	ca := issue(t, "ca", nil)
	dir := t.TempDir()
	first := issue(t, "first.example", ca)
	volume := func(name string, c *identity) { // as Kubernetes mounts a secret
		t.Helper()
		if err := os.Mkdir(filepath.Join(dir, name), 0o700); err != nil {
			t.Fatal(err)
		}
		write(t, filepath.Join(dir, name, "tls.crt"), c.text)
		write(t, filepath.Join(dir, name, "tls.key"), c.pem)
		if err := os.Symlink(name, filepath.Join(dir, "..tmp")); err != nil {
			t.Fatal(err)
		}
		if err := os.Rename(filepath.Join(dir, "..tmp"), filepath.Join(dir, "..data")); err != nil {
			t.Fatal(err)
		}
	}
	volume("1", first)
	cert, key := filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key")
	for _, path := range []string{cert, key} {
		if err := os.Symlink(filepath.Join("..data", filepath.Base(path)), path); err != nil {
			t.Fatal(err)
		}
	}
	var log logged
	f, err := OpenFiles(cert, key, log.logger())
	if err != nil {
		t.Fatal(err)
	}
	look := func(times int, want string) {
		t.Helper()
		for range times {
			f.poll(time.Now())
		}
		if got := f.InUse().DNSNames[0]; got != want {
			t.Errorf("the certificate of %s is in use, want %s (%v)", got, want, f.problem)
		}
	}
	look(2, "first.example")
	volume("2", issue(t, "second.example", ca))
	look(2, "second.example")

	third := issue(t, "third.example", ca)
	for _, path := range []string{cert, key} { // replaces the links
		if err := os.Remove(path); err != nil {
			t.Fatal(err)
		}
	}
	look(2, "second.example")
	if f.problem == nil {
		t.Error("files that are away are no problem")
	}
	write(t, cert, third.text)
	look(2, "second.example") // the key is still missing
	write(t, key, third.pem)
	look(2, "third.example")
	if f.problem != nil {
		t.Error(f.problem)
	}

	fourth := issue(t, "fourth.example", ca)
	write(t, cert, fourth.text)
	look(1, "third.example")
	if f.problem != nil {
		t.Errorf("half a change: %v", f.problem)
	}
	look(1, "third.example")
	if f.problem == nil || !strings.Contains(f.problem.Error(), "does not match") {
		t.Errorf("a key that does not fit: %v", f.problem)
	}
	write(t, key, fourth.pem)
	look(2, "fourth.example")

	// What browsers would refuse does not replace what they take.
	old := issue(t, "old.example", ca, func(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Minute) })
	write(t, cert, old.text)
	write(t, key, old.pem)
	look(2, "fourth.example")
	if f.problem == nil || !strings.Contains(f.problem.Error(), "it expired on") {
		t.Error(f.problem)
	}
	if got := strings.Count(log.String(), "is in use"); got != 3 {
		t.Errorf("%d changes were logged: %s", got, &log)
	}
}

func TestEnding(t *testing.T) {
	now := time.Now()
	for _, c := range []struct {
		life, left time.Duration
		want       string
	}{
		{365 * 24 * time.Hour, 15 * 24 * time.Hour, ""},
		{365 * 24 * time.Hour, 13 * 24 * time.Hour, "expires on"},
		{24 * time.Hour, 5 * time.Hour, ""},
		{24 * time.Hour, 4 * time.Hour, "expires on"},
		{24 * time.Hour, -time.Hour, "expired on"},
	} {
		got := expiryWarning(&x509.Certificate{DNSNames: []string{"shop.example"}, NotBefore: now.Add(c.left - c.life), NotAfter: now.Add(c.left)}, now)
		if c.want == "" && got != "" || !strings.Contains(got, c.want) {
			t.Errorf("%v left of %v: %q", c.left, c.life, got)
		}
	}
}

func TestHost(t *testing.T) {
	f := &Files{}
	for _, c := range []struct{ names, want string }{{"shop.example", "shop.example"}, {"*.example", "127.0.0.1"}} {
		c1 := issue(t, c.names, nil)
		pair, err := parsePair("", []byte(c1.text), "", []byte(c1.pem))
		if err != nil {
			t.Fatal(err)
		}
		f.inUse.Store(pair)
		if got := f.Host("127.0.0.1"); got != c.want {
			t.Errorf("%s: %s", c.names, got)
		}
	}
}
