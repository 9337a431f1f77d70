package webhooks

import (
	"context"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/usherhq/usher/engine/payment/signed"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func secret(t *testing.T, fill string) signed.Secret {
	t.Helper()
	s, err := signed.ParseSecret("whsec_" + strings.Repeat(fill, 32))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestCheck(t *testing.T) {
	t.Parallel()
	one := []signed.Secret{secret(t, "a")}
	for _, u := range []string{"https://shop.example/hooks?key=1", "http://127.0.0.1:80/", "http://[::1]/x", "http://localhost:9", "HTTPS://shop.example"} {
		h := Hook{URL: u, Secrets: one}
		if err := h.Check(); err != nil {
			t.Errorf("%s: %v", u, err)
		}
	}
	for u, why := range map[string]string{
		"":                              "begin with",
		"shop.example":                  "begin with",
		"ftp://shop.example":            "begin with",
		"https://":                      "no host",
		"https:shop.example":            "no host",
		"https://ada:pw@shop.example":   "password",
		"https://shop.example/#x":       "fragment",
		"http://shop.example":           "use https",
		"http://10.0.0.1":               "use https",
		"http://localhost.evil.example": "use https",
		"https://x/\x7f":                "malformed",
		"https://x/" + strings.Repeat("s3cret", 500): "bytes",
	} {
		h := Hook{URL: u, Secrets: one}
		if err := h.Check(); err == nil || !strings.Contains(err.Error(), why) || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%q: %v, want one about %q", u, err, why)
		}
	}
	for _, wrong := range [][]signed.Secret{nil, {one[0], one[0], one[0]}, {one[0], {}}} {
		h := Hook{URL: "https://shop.example", Secrets: wrong}
		if err := h.Check(); err == nil {
			t.Errorf("%d secrets were taken", len(wrong))
		}
	}
}

func TestPublicAddresses(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]bool{
		"93.184.216.34": true, "2606:2800:220:1:248:1893:25c8:1946": true, "::ffff:93.184.216.34": true,
		"127.0.0.1": false, "::1": false, "::ffff:127.0.0.1": false, "10.1.2.3": false, "172.16.0.1": false, "192.168.1.1": false,
		"169.254.169.254": false, "fe80::1": false, "fe80::1%eth0": false, "fd00::1": false, "0.0.0.0": false, "::": false, "224.0.0.1": false,
		"255.255.255.255": false, "100.64.0.1": false, "64:ff9b::a00:1": false, "2002:a00:1::": false, "::a00:1": false, "ff02::1": false,
		"::ffff:0:10.0.0.1": false, "3fff::1": false, "5f00::1": false, "100:0:0:1::1": false, "192.88.99.1": false,
	} {
		if got := isPublic(netip.MustParseAddr(text)); got != want {
			t.Errorf("%s: %v", text, got)
		}
	}
}

func TestSend(t *testing.T) {
	t.Parallel()
	old, fresh := secret(t, "a"), secret(t, "b")
	var id string
	var body []byte
	var verified [2]error
	var connections atomic.Int32
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ = io.ReadAll(r.Body)
		id, verified[0] = signed.Verify([]signed.Secret{old}, r.Header, body, time.Now())
		_, verified[1] = signed.Verify([]signed.Secret{fresh}, r.Header, body, time.Now())
		if r.Method != http.MethodPost || r.Header.Get("Content-Type") != "application/json" {
			w.WriteHeader(http.StatusTeapot)
		}
		_, _ = w.Write(make([]byte, 1000))
	}))
	s.Config.ConnState = func(_ net.Conn, st http.ConnState) {
		if st == http.StateNew {
			connections.Add(1)
		}
	}
	s.Start()
	defer s.Close()
	sender := NewSender(Hook{URL: s.URL + "/hooks", Secrets: []signed.Secret{fresh, old}}, time.Minute)
	defer sender.Close()
	for range 3 {
		if err := sender.Send(t.Context(), "msg_1", time.Now(), []byte(`{"a":1}`)); err != nil {
			t.Fatal(err)
		}
	}
	if id != "msg_1" || string(body) != `{"a":1}` || verified[0] != nil || verified[1] != nil {
		t.Errorf("received %q %q, %v", id, body, verified)
	}
	if n := connections.Load(); n != 1 {
		t.Errorf("%d connections for three messages", n)
	}
}

// TestSendsDoNotWaitForEachOther: there may be 64 groups, each with a delivery in progress.
func TestSendsDoNotWaitForEachOther(t *testing.T) {
	t.Parallel()
	const groups = 64
	var inside atomic.Int32
	together := make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if inside.Add(1) == groups {
			close(together)
		}
		select {
		case <-together:
		case <-r.Context().Done():
		}
	}))
	defer server.Close()
	s := NewSender(Hook{URL: server.URL, Secrets: []signed.Secret{secret(t, "a")}}, 10*time.Second)
	defer s.Close()
	var all sync.WaitGroup
	for range groups {
		all.Go(func() {
			if err := s.Send(t.Context(), "msg_1", time.Now(), nil); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
}

func TestSendSays(t *testing.T) {
	t.Parallel()
	var followed atomic.Bool
	mux := http.NewServeMux()
	mux.HandleFunc("/gone", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusGone) })
	mux.HandleFunc("/down", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) })
	mux.HandleFunc("/moved", func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, "/there", http.StatusTemporaryRedirect)
	})
	mux.HandleFunc("/there", func(http.ResponseWriter, *http.Request) { followed.Store(true) })
	mux.HandleFunc("/silent", func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // otherwise the server does not notice that the client has gone
		<-r.Context().Done()
	})
	mux.HandleFunc("/endless", func(w http.ResponseWriter, r *http.Request) {
		for r.Context().Err() == nil {
			if _, err := w.Write(make([]byte, 1<<16)); err != nil {
				return
			}
		}
	})
	s := httptest.NewServer(mux)
	defer s.Close()
	send := func(path string, timeout time.Duration) error {
		sender := NewSender(Hook{URL: s.URL + path, Secrets: []signed.Secret{secret(t, "a")}}, timeout)
		defer sender.Close()
		return sender.Send(t.Context(), "msg_1", time.Now(), []byte(`{}`))
	}
	if err := send("/gone", time.Minute); !errors.Is(err, ErrGone) {
		t.Errorf("410: %v", err)
	}
	for _, path := range []string{"/down", "/moved", "/nowhere"} {
		if err := send(path, time.Minute); err == nil || errors.Is(err, ErrGone) || strings.Contains(err.Error(), path) {
			t.Errorf("%s: %v", path, err)
		}
	}
	if followed.Load() {
		t.Error("a redirect was followed")
	}
	if err := send("/silent", 50*time.Millisecond); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("one that does not answer: %v", err)
	}
	if err := send("/endless", time.Minute); err != nil {
		t.Errorf("one that answers without an end: %v", err)
	}
}

// TestGuard: the address of an https host name is checked when it is dialled.
func TestGuard(t *testing.T) {
	t.Parallel()
	var reached atomic.Int32
	s := httptest.NewTLSServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { reached.Add(1) }))
	defer s.Close()
	roots := x509.NewCertPool()
	roots.AddCert(s.Certificate())
	send := func(private bool) error {
		sender := NewSender(Hook{URL: s.URL, Secrets: []signed.Secret{secret(t, "a")}, Private: private, RootCAs: roots}, time.Minute)
		defer sender.Close()
		return sender.Send(t.Context(), "msg_1", time.Now(), []byte(`{}`))
	}
	if err := send(false); !errors.Is(err, ErrForbiddenAddress) || reached.Load() != 0 {
		t.Errorf("a public hook on this machine: %v, reached %d times", err, reached.Load())
	}
	if err := send(true); err != nil || reached.Load() != 1 {
		t.Errorf("a private one: %v, reached %d times", err, reached.Load())
	}
	h := Hook{URL: "http://localhost"}
	if h.allows(netip.MustParseAddr("10.0.0.1"), true) || !h.allows(netip.MustParseAddr("::1"), true) {
		t.Error("http goes beyond this machine")
	}
}

func TestBackoff(t *testing.T) {
	t.Parallel()
	b := Backoff{Min: time.Second, Max: 5 * time.Minute}
	for try, most := range map[int]time.Duration{0: time.Second, 1: 2 * time.Second, 5: 32 * time.Second, 9: 5 * time.Minute, 1 << 30: 5 * time.Minute} {
		for range 100 {
			if d := b.Next(try); d > most || d < most/2 {
				t.Fatalf("try %d: %v, want %v…%v", try, d, most/2, most)
			}
		}
	}
}

// TestUntrustedAddresses dials nothing: it asks the check that the dialer calls.
func TestUntrustedAddresses(t *testing.T) {
	t.Parallel()
	opened := Networks{netip.MustParsePrefix("10.1.0.0/16"), netip.MustParsePrefix("9.9.9.9/32")}
	own := []net.Addr{&net.IPNet{IP: net.ParseIP("8.8.4.4")}, &net.IPNet{IP: net.ParseIP("2a00::1")}, &net.IPNet{IP: net.ParseIP("9.9.9.9")}}
	for want, all := range map[bool]string{
		true: "8.8.8.8 ::ffff:8.8.8.8 2a00::2 10.1.2.3 ::ffff:10.1.2.3 9.9.9.9",
		false: "127.0.0.1 127.8.9.1 ::1 ::ffff:127.0.0.1 0.0.0.0 :: 10.2.0.1 172.16.0.1 192.168.1.1 100.64.0.1 169.254.1.1 fe80::1%eth0 fd00::1 " +
			"224.0.0.1 255.255.255.255 64:ff9b::7f00:1 2002:7f00:1:: 8.8.4.4 ::ffff:8.8.4.4 2a00::1",
	} {
		for text := range strings.FieldsSeq(all) {
			a := netip.MustParseAddr(text)
			if opened.allows(a, false, own) != want || opened.allows(a, true, own) {
				t.Errorf("%s: https is allowed: %v, http: %v", a, opened.allows(a, false, own), opened.allows(a, true, own))
			}
		}
	}
	for url, want := range map[string]bool{
		"https://shop.example/x": true, "https://8.8.8.8/": true, "https://10.1.0.1/": true, "http://10.1.0.1/": false, "http://shop.example/": false,
		"https://10.2.0.1/": false, "https://[::1]:9090/": false, "http://localhost/": false, "https://localhost/": false, "https://u:p@shop.example/": false, "file:///x": false,
	} {
		if err := opened.CheckURL(url); (err == nil) != want {
			t.Errorf("%s: %v", url, err)
		}
	}
}

// TestUntrustedSender: a listener of this machine is reached only if its network is opened, whatever the URL calls it, and
// never through a redirect.
func TestUntrustedSender(t *testing.T) {
	t.Parallel()
	var connections, reached atomic.Int32
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/moved" {
			http.Redirect(w, r, "/", http.StatusTemporaryRedirect)
			return
		}
		reached.Add(1)
	}))
	s.Config.ConnState = func(net.Conn, http.ConnState) { connections.Add(1) }
	s.Start()
	defer s.Close()
	send := func(n Networks, url string) error {
		sender := n.NewSender(Hook{URL: url, Secrets: []signed.Secret{secret(t, "a")}, Private: true}, time.Minute)
		defer sender.Close()
		return sender.Send(t.Context(), "msg_1", time.Now(), []byte(`{}`))
	}
	_, port, _ := net.SplitHostPort(s.Listener.Addr().String())
	for _, host := range []string{"http://127.0.0.1", "https://127.0.0.1", "http://localhost", "https://localhost", "https://[::ffff:127.0.0.1]"} {
		if err := send(nil, host+":"+port); !errors.Is(err, ErrForbiddenAddress) || !Unreachable(err) || connections.Load() != 0 {
			t.Errorf("%s: %v, with %d connections", host, err, connections.Load())
		}
	}
	loopback := Networks{netip.MustParsePrefix("127.0.0.1/32")}
	if err := send(loopback, s.URL+"/moved"); err == nil || reached.Load() != 0 {
		t.Errorf("a redirect: %v, followed %d times", err, reached.Load())
	}
	if err := send(loopback, s.URL); err != nil || reached.Load() != 1 {
		t.Errorf("an opened network: %v, reached %d times", err, reached.Load())
	}
	for url, want := range map[string]bool{"https://Shop.Example.:8443/a.b": true, "https://x.invalid": true, "https://example.org/x.example": false} {
		if isPlaceholder(url) != want {
			t.Errorf("%s is a placeholder: %v", url, !want)
		}
	}
}
