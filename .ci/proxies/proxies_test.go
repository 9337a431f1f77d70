// Package proxies runs the gate behind real nginx, Caddy and Traefik, with the configurations of docs/reference/gate.md inside realistic
// ones. They listen on loopback, and call no other host. `.ci/run proxies` installs them.
package proxies

import (
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/proptest/product/gate"
	"github.com/usherhq/usher/proptest/product/guides"
)

func TestMain(m *testing.M) { os.Exit(process.Main(m)) }

// setup is a site and a gate that wait for their proxy.
type setup struct {
	t                        testing.TB
	dir, address, site, gate string
}

// These return the flags for a mode of the gate.
func forwardAuth(string) []string { return []string{"--forward-auth"} }
func reverseProxy(site string) []string {
	return []string{"--site", site, "--trusted-proxy", "127.0.0.1"}
}

func prepare(t testing.TB, mode func(site string) []string, flags ...string) setup {
	return prepareFor(t, gate.StartSite(t), mode, flags...)
}

func prepareFor(t testing.TB, site string, mode func(site string) []string, flags ...string) setup {
	s := setup{t: t, dir: t.TempDir(), address: process.FreeAddress(t), site: site, gate: process.FreeAddress(t)}
	gate.Protect(t, s.gate, slices.Concat(gate.Embedded(t), mode(s.site), flags)...)
	return s
}

// documented returns the blocks below a heading of the manual, with the test's ports.
func (s setup) documented(heading string) (blocks []string) {
	page, err := os.ReadFile(filepath.Join(process.Repository(s.t), "docs/reference/gate.md"))
	check(s.t, err)
	ports := strings.NewReplacer("127.0.0.1:8000", s.gate, "127.0.0.1:3000", process.HostOf(s.site), "10.0.0.0/8", balancer+"/32")
	for _, block := range guides.Blocks(string(page)) {
		if block.Heading == heading {
			blocks = append(blocks, ports.Replace(block.Text))
		}
	}
	if blocks == nil {
		s.t.Fatal("the page has no configuration for", heading)
	}
	return blocks
}

// edited replaces each old text, which must occur, by the new one after it.
func (s setup) edited(text string, oldAndNew ...string) string {
	s.t.Helper()
	for pair := range slices.Chunk(oldAndNew, 2) {
		if !strings.Contains(text, pair[0]) {
			s.t.Fatalf("the configuration no longer has %q", pair[0])
		}
		text = strings.ReplaceAll(text, pair[0], pair[1])
	}
	return text
}

func (s setup) save(name, text string) (path string) {
	path = filepath.Join(s.dir, name)
	check(s.t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

// start starts a proxy, and returns its origin.
func (s setup) start(program string, args ...string) string {
	c := exec.Command(program, args...)
	c.Dir = s.dir
	c.Env = []string{"HOME=" + s.dir}
	return gate.Start(s.t, s.address, c).URL
}

// These are addresses of the test's own clients.
const local, office, stranger, balancer = "127.0.0.1", "127.0.0.2", "127.0.0.3", "127.0.0.4"

// request is sent without cookies, and follows no redirect.
type request struct {
	from, path string
	headers    []string // "Name: value"
	upload     int      // bytes; a POST unless it is 0
}

func (s setup) send(sent request) (response *http.Response, body string) {
	s.t.Helper()
	r, err := http.NewRequest("GET", "http://"+s.address+sent.path, strings.NewReader(strings.Repeat("x", sent.upload)))
	check(s.t, err)
	if sent.upload > 0 {
		r.Method = "POST"
	}
	for _, header := range sent.headers {
		name, value, _ := strings.Cut(header, ": ")
		r.Header.Set(name, value)
	}
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(sent.from)}}
	ctx, cancel := context.WithTimeout(s.t.Context(), process.RequestTimeout)
	defer cancel()
	response, err = (&http.Transport{DialContext: dialer.DialContext, DisableKeepAlives: true}).RoundTrip(r.WithContext(ctx))
	check(s.t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	check(s.t, err)
	return response, string(text)
}

// expect checks the status of a GET.
func (s setup) expect(want int, from, path string, headers ...string) {
	s.t.Helper()
	if got, _ := s.send(request{from: from, path: path, headers: headers}); got.StatusCode != want {
		s.t.Errorf("%s from %s with %q: %d, want %d", path, from, headers, got.StatusCode, want)
	}
}

// expectProblem checks that usher protect check fails, and says why.
func (s setup) expectProblem(t *testing.T, want string) {
	t.Helper()
	if report, passed := gate.Check(t, "http://"+s.address); passed || !strings.Contains(report, want) {
		t.Errorf("want a problem with %q, got: %s", want, report)
	}
}

// checkBehindBalancer checks that only the load balancer can name the scheme and the visitor, and that nobody can name the path.
func (s setup) checkBehindBalancer() {
	forwarded := []string{"X-Forwarded-Proto: https", "X-Forwarded-For: 198.51.100.3", "X-Forwarded-Uri: /about", "X-Forwarded-Method: OPTIONS"}
	for from, want := range map[string]struct{ scheme, address string }{balancer: {"https", "198.51.100.3"}, stranger: {"http", stranger}} {
		got, _ := s.send(request{from: from, path: "/buy", headers: forwarded})
		if to := got.Header.Get("Location"); !strings.HasPrefix(to, want.scheme+"://"+s.address+"/.usher/enter") {
			s.t.Errorf("from %s: %s to %q", from, got.Status, to)
		}
		if _, seen := s.send(request{from: from, path: "/.usher/check", headers: forwarded}); !strings.Contains(seen, `"address":"`+want.address+`"`) {
			s.t.Errorf("from %s, the gate sees %s", from, seen)
		}
	}
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
