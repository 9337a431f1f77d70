// Package gate tests usher protect as a real process. [CheckAll] checks what must hold with every proxy, and .ci/proxies runs it with
// nginx, Caddy and Traefik.
package gate

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/raftfsm/testkit"
)

type Server struct {
	URL  string
	PID  int
	Kill func() // with SIGKILL; it returns when the process has ended
}

// Start starts a process, and waits until it listens at the address.
func Start(t testing.TB, address string, c *exec.Cmd) Server {
	t.Helper()
	printed := new(testkit.Text)
	c.Stdout = printed
	c.Stderr = printed
	if c.SysProcAttr == nil {
		process.Tie(c)
	}
	check(t, c.Start())
	ended := make(chan error, 1)
	go func() { ended <- c.Wait() }()
	s := Server{URL: "http://" + address, PID: c.Process.Pid, Kill: sync.OnceFunc(func() {
		_ = c.Process.Kill() // fails only if it has ended
		<-ended
	})}
	t.Cleanup(func() {
		s.Kill()
		if t.Failed() {
			t.Logf("%v printed:\n%s", c.Args, printed)
		}
	})
	process.Eventually(t, func() error {
		if len(ended) > 0 {
			t.Fatal("the process has ended")
		}
		conn, err := net.Dial("tcp", address)
		if err != nil {
			return err
		}
		return conn.Close()
	})
	return s
}

func Protect(t testing.TB, address string, flags ...string) Server {
	t.Helper()
	return Start(t, address, exec.Command(process.Binary(t), append([]string{"protect", "--listen", address}, flags...)...))
}

func Embedded(t testing.TB, more ...string) []string {
	return append([]string{"--data", t.TempDir(), "--node-listen", "127.0.0.1:0"}, more...)
}

// StartSite returns the URL of a site that responds with the method, target and body of each request.
func StartSite(t testing.TB) string {
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/buy/socket":
			greet(w, r)
		case "/stream":
			w.Header().Set("Content-Type", "text/event-stream")
			w.Header().Set("X-Accel-Buffering", "no")
			fmt.Fprintln(w, "begun")
			w.(http.Flusher).Flush()
			<-r.Context().Done()
		case "/echo":
			echoLines(w, r)
		case "/broken":
			w.WriteHeader(http.StatusInternalServerError)
		case "/who":
			w.Header()["Content-Type"] = nil
			r.Header.Set("Host", r.Host)
			r.Header.Set("Peer", r.RemoteAddr)
			_ = json.NewEncoder(w).Encode(r.Header) // the test notices a failure
		case "/folder": // as a web server does
			_, port, _ := net.SplitHostPort(r.Context().Value(http.LocalAddrContextKey).(net.Addr).String())
			name, _, _ := strings.Cut(r.Host, ":")
			http.Redirect(w, r, "http://"+name+":"+port+"/folder/", http.StatusMovedPermanently)
		case "/buy/www":
			http.Redirect(w, r, "http://www."+r.Host+"/buy", http.StatusMovedPermanently)
		default:
			body, _ := io.ReadAll(r.Body) // the test notices a short one
			fmt.Fprintf(w, "%s %s%s", r.Method, r.RequestURI, body)
		}
	}))
	t.Cleanup(site.Close)
	return site.URL
}

// echoLines begins its response before the upload has ended.
func echoLines(w http.ResponseWriter, r *http.Request) {
	_ = http.NewResponseController(w).EnableFullDuplex() // the test notices a failure
	for lines := bufio.NewScanner(r.Body); lines.Scan(); {
		fmt.Fprintln(w, lines.Text())
		w.(http.Flusher).Flush()
	}
}

func greet(w http.ResponseWriter, r *http.Request) {
	socket, err := new(websocket.Upgrader).Upgrade(w, r, nil)
	if err != nil {
		return
	}
	defer socket.Close()
	var name string
	if socket.ReadJSON(&name) == nil {
		_ = socket.WriteJSON("hello " + name) // the test notices a failure
	}
}

type browser struct {
	*http.Client
	t      testing.TB
	origin string
	header http.Header
}

func newBrowser(t testing.TB, origin string) *browser {
	jar, err := cookiejar.New(nil)
	check(t, err)
	return &browser{&http.Client{Jar: jar, Timeout: process.RequestTimeout}, t, origin, http.Header{"Accept": {"text/html"}}}
}

// at makes the browser call the site by another name. Whatever the name, it connects only to the test's own address.
func (b *browser) at(name string) *browser {
	address := process.HostOf(b.origin)
	_, port, err := net.SplitHostPort(address)
	check(b.t, err)
	b.origin = "http://" + net.JoinHostPort(name, port)
	b.Transport = &http.Transport{DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, address)
	}}
	return b
}

// with returns the same browser with more headers, given as names and values.
func (b *browser) with(headers ...string) *browser {
	other := *b
	other.header = b.header.Clone()
	for pair := range slices.Chunk(headers, 2) {
		other.header[pair[0]] = pair[1:]
	}
	return &other
}

func (b *browser) withoutCookies() *browser {
	other := *b
	other.Client = &http.Client{Transport: b.Transport, Timeout: b.Timeout}
	return &other
}

// headersAtSite returns the headers that the site gets from the browser, with Host, and Peer for the address of the connection.
func (b *browser) headersAtSite(method string) (seen http.Header) {
	b.t.Helper()
	check(b.t, json.Unmarshal([]byte(b.send(method, "/who", "").text), &seen))
	return seen
}

type page struct {
	*http.Response
	text string
}

func (b *browser) send(method, target, body string) page {
	b.t.Helper()
	r, err := http.NewRequest(method, b.origin+target, strings.NewReader(body))
	check(b.t, err)
	r.Header = b.header.Clone()
	response, err := b.Do(r)
	check(b.t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	check(b.t, err)
	return page{response, string(text)}
}

func (b *browser) get(target string) page {
	b.t.Helper()
	return b.send("GET", target, "")
}

func (b *browser) reaches(target string) {
	b.t.Helper()
	equal(b.t, "the page", b.get(target).text, "GET "+target)
}

// waits expects a GET of target to lead to the queue. It returns the queue ticket, and the URL to which the queue page sends the
// browser back.
func (b *browser) waits(target string) (ticket, back string) {
	b.t.Helper()
	got := b.get(target)
	ticket, queued := strings.CutPrefix(got.Request.URL.Fragment, "ticket=")
	if !queued || got.StatusCode != http.StatusOK {
		b.t.Fatalf("%.100s does not lead to the queue: %s %.200s", target, got.Status, got.text)
	}
	return ticket, strings.TrimPrefix(got.Request.URL.Query().Get("return_url"), b.origin)
}

// comesBack reloads back until the browser is admitted, and expects to arrive at target.
func (b *browser) comesBack(back, target string) {
	b.t.Helper()
	var got page
	process.Eventually(b.t, func() error {
		got = b.get(back)
		return process.Unless(got.Request.URL.Fragment == "", "still waiting")
	})
	equal(b.t, "the page", got.text, "GET "+target)
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func equal[T comparable](t testing.TB, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Fatalf("%s: got %.300s, want %.300s", what, fmt.Sprint(got), fmt.Sprint(want))
	}
}
