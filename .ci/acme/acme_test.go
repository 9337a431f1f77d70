// Package acme checks that usher serve gets certificates from an ACME authority: Pebble, the test server of Let's Encrypt.
// The domains' names are answered by a DNS server of the test. All of it runs on loopback.
package acme

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/letsencrypt/challtestsrv"
	"github.com/letsencrypt/pebble/v2/ca"
	"github.com/letsencrypt/pebble/v2/db"
	"github.com/letsencrypt/pebble/v2/va"
	"github.com/letsencrypt/pebble/v2/wfe"
)

var program = flag.String("usher", "", "the program `usher`")

// life is how long certificates are valid, in seconds. They are renewed when a third of it is left.
const life = 30

// authority is a running Pebble.
type authority struct {
	server *httptest.Server
	caFile string // of the server's own certificate
	roots  *x509.CertPool
}

// reservePort returns a port of loopback on which nobody listens. A connection to the port stays open until the test ends, so the
// kernel gives the port to no program that asks for any free one. A Go program that names the port can still listen on it.
func reservePort(t *testing.T) int {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	client, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = client.Close() })
	server, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Close() })
	return l.Addr().(*net.TCPAddr).Port
}

// newAuthority starts an authority that looks for all domains at a port of loopback. away.test leads to nobody.
func newAuthority(t *testing.T, port int) *authority {
	t.Helper()
	t.Setenv("PEBBLE_VA_NOSLEEP", "1")
	quiet := log.New(io.Discard, "", 0)
	names := fmt.Sprintf("127.0.0.1:%d", reservePort(t))
	dns, err := challtestsrv.New(challtestsrv.Config{Log: quiet, DNSAddrs: []string{names}})
	if err != nil {
		t.Fatal(err)
	}
	dns.SetDefaultDNSIPv6("")
	dns.AddDNSARecord("away.test", []string{"127.0.0.2"})
	go dns.Run()
	t.Cleanup(dns.Shutdown)

	store := db.NewMemoryStore()
	issuer := ca.New(quiet, store, "", "ecdsa", 0, 1, map[string]ca.Profile{"default": {ValidityPeriod: life}})
	checks := va.New(quiet, reservePort(t), port, false, names, store)
	front := wfe.New(quiet, store, checks, issuer, []string{"pebble.test"}, false, false, 1, 1)
	a := &authority{server: httptest.NewTLSServer(front.Handler()), caFile: filepath.Join(t.TempDir(), "ca.pem"), roots: x509.NewCertPool()}
	t.Cleanup(a.server.Close)
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: a.server.Certificate().Raw})
	if err := os.WriteFile(a.caFile, text, 0o600); err != nil {
		t.Fatal(err)
	}
	if !a.roots.AppendCertsFromPEM(issuer.GetRootCert(0).PEM()) {
		t.Fatal("Pebble has no root certificate")
	}
	return a
}

// node is a running usher serve or usher gateway.
type node struct {
	cmd   *exec.Cmd
	lines chan string // of both outputs
}

func serve(t *testing.T, a *authority, port int, data string, domains ...string) *node {
	t.Helper()
	args := []string{"serve", "--data", data, "--listen", fmt.Sprint("127.0.0.1:", port), "--admin-listen", "off",
		"--acme-directory", a.server.URL + "/dir", "--acme-ca", a.caFile, "--acme-email", "tickets@shop.test"}
	for _, d := range domains {
		args = append(args, "--acme-domain", d)
	}
	return start(t, args...)
}

func start(t *testing.T, args ...string) *node {
	t.Helper()
	n := &node{exec.Command(*program, args...), make(chan string, 1000)}
	out, err := n.cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	n.cmd.Stderr = n.cmd.Stdout
	if err := n.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		defer close(n.lines)
		for scan := bufio.NewScanner(out); scan.Scan(); {
			n.lines <- scan.Text()
		}
	}()
	t.Cleanup(func() { _ = n.cmd.Process.Kill() })
	return n
}

// await returns the first line that has a text.
func (n *node) await(t *testing.T, text string) string {
	t.Helper()
	late := time.After(60 * time.Second)
	var said []string
	for {
		select {
		case line, ok := <-n.lines:
			if strings.Contains(line, text) {
				return line
			}
			said = append(said, line)
			if ok {
				continue
			}
		case <-late:
		}
		t.Fatalf("usher has not said %q, but:\n%s", text, strings.Join(said, "\n"))
	}
}

func (n *node) stop(t *testing.T) {
	t.Helper()
	if err := n.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	for range n.lines {
	}
	if err := n.cmd.Wait(); err != nil {
		t.Error(err)
	}
}

// browse reads from a domain like a browser, on a new connection, and returns the certificate's number.
func browse(t *testing.T, a *authority, port int, domain string) string {
	t.Helper()
	carrier := &http.Transport{
		DisableKeepAlives: true, ForceAttemptHTTP2: true, TLSClientConfig: &tls.Config{RootCAs: a.roots},
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return (&net.Dialer{}).DialContext(ctx, network, fmt.Sprint("127.0.0.1:", port))
		},
	}
	res, err := (&http.Client{Transport: carrier, Timeout: 10 * time.Second}).Get("https://" + domain + "/v1/events")
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	if res.StatusCode != 200 || res.Proto != "HTTP/2.0" {
		t.Errorf("%s: %s %s", domain, res.Proto, res.Status)
	}
	return res.TLS.PeerCertificates[0].SerialNumber.String()
}

func TestCertificates(t *testing.T) {
	port := reservePort(t)
	data := filepath.Join(t.TempDir(), "data")
	a := newAuthority(t, port)
	n := serve(t, a, port, data, "shop.test", "www.shop.test")
	if line := n.await(t, "usher: serving"); !strings.Contains(line, fmt.Sprintf("https://shop.test:%d/", port)) {
		t.Error(line)
	}
	first := browse(t, a, port, "shop.test")
	if browse(t, a, port, "www.shop.test") == first {
		t.Error("both domains have one certificate")
	}

	renewed := first
	end := time.Now().Add(life * time.Second)
	for renewed == first && time.Now().Before(end) { // a gap would fail the handshake
		time.Sleep(200 * time.Millisecond)
		renewed = browse(t, a, port, "shop.test")
	}
	if renewed == first {
		t.Fatal("the certificate was not renewed")
	}
	n.stop(t)

	files := 0
	if err := filepath.WalkDir(filepath.Join(data, "acme"), func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		files++
		info, err := d.Info()
		if err == nil && info.Mode().Perm() != 0o600 {
			t.Errorf("%s has the mode %04o", path, info.Mode().Perm())
		}
		return err
	}); err != nil || files < 3 { // two certificates and the account's key
		t.Errorf("%d files are kept, %v", files, err)
	}

	a.server.Close() // the next node has to do with what is kept
	n = serve(t, a, port, data, "shop.test")
	n.await(t, "usher: serving")
	if again := browse(t, a, port, "shop.test"); again != renewed {
		t.Errorf("after a restart the certificate is %s, not %s", again, renewed)
	}
	n.stop(t)
}

// TestDomainElsewhere checks that operators learn why a domain gets no certificate, and that the node goes on.
func TestDomainElsewhere(t *testing.T) {
	port := reservePort(t)
	n := serve(t, newAuthority(t, port), port, filepath.Join(t.TempDir(), "data"), "away.test")
	if line := n.await(t, "no HTTPS certificate was issued"); !strings.Contains(line, "127.0.0.2") && !strings.Contains(line, "refused") {
		t.Error(line)
	}
	n.await(t, "usher: serving")
	n.stop(t)
}

// TestGateway checks that a gateway gets a certificate, and keeps it in --acme-cache.
func TestGateway(t *testing.T) {
	n := start(t, "serve", "--data", filepath.Join(t.TempDir(), "data"), "--listen", "127.0.0.1:0", "--admin-listen", "off")
	upstream := strings.TrimPrefix(n.await(t, "usher: serving"), "usher: serving ")
	port := reservePort(t)
	cache := t.TempDir()
	a := newAuthority(t, port)
	g := start(t, "gateway", "--upstream", upstream, "--listen", fmt.Sprint("127.0.0.1:", port),
		"--acme-directory", a.server.URL+"/dir", "--acme-ca", a.caFile, "--acme-domain", "shop.test", "--acme-cache", cache)
	g.await(t, "usher: serving")
	browse(t, a, port, "shop.test")
	g.stop(t)
	n.stop(t)
	if kept, err := filepath.Glob(filepath.Join(cache, "acme", "*", "shop.test")); len(kept) != 1 {
		t.Errorf("certificates in the cache: %v, %v", kept, err)
	}
}
