//go:build slow && linux

package transport

import (
	"bufio"
	"context"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sys/unix"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/ops"
)

const (
	nodeUID     = 65532
	strangerUID = 65533
	buyersEmail = "ada@example.org"
)

// The binary runs with no flags but its addresses, and strangers try every route of the server's own tables on every listener. They
// must get no more than anonymous visitors, before and after the first key.
func TestStrangersGetNothingByDefault(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Fatal("the test needs root, to act as other users")
	}
	site := newDefaultSite(t)
	node := site.start("serve", "--data", filepath.Join(site.dir, "data"), "--listen", "127.0.0.1:0", "--api-listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0")
	main := node[0]
	apiOnly := node[1]
	operations := node[2]
	site.sell(main)

	// Before the first key, the API trusts all local users, as a trial needs.
	gateway := site.start("gateway", "--upstream", main.url, "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0")
	for _, way := range []strangerWay{throughProxy, withForeignHost} {
		site.tryAPI(way, main, apiOnly, gateway[0])
	}
	for _, way := range []strangerWay{throughProxy, withForeignHost, asOtherUser} {
		site.tryOperations(way, operations, gateway[1])
	}

	// The node's user and root need no key to make one.
	keyFile := filepath.Join(site.dir, "gateway.key")
	create := []string{"key", "create", "--admin", operations.url, "--name", "gateways", "--role", "gateway"}
	if out, err := site.command(strangerUID, create...).CombinedOutput(); err == nil || !strings.Contains(string(out), "--key-file") {
		t.Errorf("usher key create as another user: %v: %s", err, out)
	}
	if out, err := site.command(nodeUID, append(create, "--out", keyFile)...).CombinedOutput(); err != nil {
		t.Fatalf("usher key create as the node's user: %v: %s", err, out)
	}
	_, shop, _ := operations.key(`{"name":"web","role":"shop"}`, asOperator)
	operations.get("/v1/keys").count("items", 2)

	gateway = site.start("gateway", "--upstream", main.url, "--key-file", keyFile, "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0")
	for _, way := range []strangerWay{throughProxy, withForeignHost, asOtherUser} {
		site.tryAPI(way, main, apiOnly, gateway[0])
		site.tryOperations(way, operations, gateway[1])
	}

	// Not even a key opens the sandbox to strangers.
	hold := main.post("/v1/reservations", reservation("s1"), shop).is(201).str("hold_id")
	for _, way := range []strangerWay{throughProxy, withForeignHost} {
		for _, listener := range []*testServer{main, apiOnly, gateway[0]} {
			h, header := way(listener)
			h.payWith(hold, bySandbox, shop, header).fails(403, "forbidden")
		}
	}
	main.payWith(hold, bySandbox, shop).is(201)
	main.get("/v1/bookings/"+site.ids["booking_id"], shop).is(200).has(buyersEmail).field("status", "booked")
}

// defaultSite runs the binary, and knows its routes.
type defaultSite struct {
	*testing.T
	dir        string // belongs to nodeUID, and has the binary
	api        []dispatch.Route
	operations []string          // patterns of an http.ServeMux
	ids        map[string]string // what exists, by the name of its wildcard
}

func newDefaultSite(t *testing.T) *defaultSite {
	s := &defaultSite{T: t, dir: must(os.MkdirTemp("", "usher-strangers"))} // t.TempDir is closed to other users
	t.Cleanup(func() { check(os.RemoveAll(s.dir)) })
	binary := filepath.Join(s.dir, "usher")
	if out, err := exec.Command("go", "build", "-o", binary, "../cmd/usher").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	check(os.Chmod(binary, 0o755))
	check(os.Chmod(s.dir, 0o755))
	check(os.Chown(s.dir, nodeUID, nodeUID))

	server := newServer(t, onlyNode, noEvent).node
	s.api = server.pipeline.Routes()
	mux := ops.New(server.callers.backend, nil, server.log, nil).Handler(prometheus.NewRegistry(), func(context.Context) any { return Checkup{} })
	s.operations = slices.Concat(mux.Patterns, documentation)
	for _, route := range s.api { // the routes for keys are among these
		s.operations = append(s.operations, route.Method+" "+route.Pattern)
	}
	return s
}

func (s *defaultSite) command(uid uint32, args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(s.dir, "usher"), args...)
	cmd.Dir = s.dir
	cmd.Env = []string{}
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uid, Gid: uid}}
	return cmd
}

// start runs a server as nodeUID, and returns a client for each of the listeners that it announces.
func (s *defaultSite) start(args ...string) (listeners []*testServer) {
	cmd := s.command(nodeUID, args...)
	out := must(cmd.StdoutPipe())
	cmd.Stderr = cmd.Stdout
	check(cmd.Start())
	drained := make(chan struct{})
	s.Cleanup(func() {
		_ = cmd.Process.Kill()
		<-drained
		_ = cmd.Wait()
	})
	lines := bufio.NewScanner(out)
	for lines.Scan() && !strings.HasPrefix(lines.Text(), "usher: serving") {
		s.Log(lines.Text())
	}
	for _, address := range regexp.MustCompile(`http://[\d.:]+`).FindAllString(lines.Text(), -1) {
		h := &testServer{T: s.T, url: address, carrier: &http.Transport{DialContext: new(net.Dialer).DialContext}}
		s.Cleanup(h.carrier.CloseIdleConnections)
		listeners = append(listeners, h)
	}
	go func() {
		defer close(drained)
		for lines.Scan() {
		}
	}()
	if listeners == nil {
		s.Fatalf("usher %s has not started", args[0])
	}
	return listeners
}

// sell gives the node something to protect.
func (s *defaultSite) sell(h *testServer) {
	h.put("/v1/charts/hall", "seat_id,section,row,number,category\ns0,A,1,1,gold\ns1,A,1,2,gold\n", "Content-Type: text/csv").is(201)
	h.post("/v1/events", `{"venue_id":"hall","chart_id":"hall","event_date":"2030-05-01","show_time":"20:00","prices":{"gold":{"amount":5000,"currency":"EUR"}}}`).is(201)
	hold := h.hold("s0")
	booking := h.post("/v1/bookings", `{"hold_id":"`+hold+`","email":"`+buyersEmail+`","payment":`+bySandbox+`}`).is(201)
	s.ids = map[string]string{"venue_id": "hall", "chart_id": "hall", "event_id": testEventID, "hold_id": hold, "booking_id": booking.str("booking_id")}
}

// path fills in a pattern's wildcards.
func (s *defaultSite) path(pattern string) string {
	return regexp.MustCompile(`\{\w+\}`).ReplaceAllStringFunc(pattern, func(wildcard string) string {
		if id, ok := s.ids[strings.Trim(wildcard, "{}")]; ok {
			return id
		}
		return "1"
	})
}

// tryAPI calls each route by HTTP on all listeners, and in a batch and over a websocket where there are those.
func (s *defaultSite) tryAPI(way strangerWay, main, apiOnly, gateway *testServer) {
	for _, listener := range []*testServer{main, apiOnly, gateway} {
		h, header := way(listener)
		for _, route := range s.api {
			a := unthrottled(func() reply { return h.call(route.Method, s.path(route.Pattern), bodyFor(route.Method), header) })
			s.checkRefused(route, a, listener != main)
		}
		if listener == apiOnly {
			continue
		}
		socket := h.dial("usher.v1.json", header)
		for i, route := range s.api {
			frame := frameOf(i+1, route.Method, s.path(route.Pattern), bodyFor(route.Method))
			s.checkRefused(route, unthrottled(func() reply { return h.batch([]string{frame}, header)[0] }), true)
			s.checkRefused(route, unthrottled(func() reply { return socket.ask("%s", frame) }), true)
		}
	}
}

// checkRefused fails unless the route is public and shows nothing private, or has been refused. mayLack says that the way of calling
// does not serve all routes.
func (s *defaultSite) checkRefused(route dispatch.Route, a reply, mayLack bool) {
	s.Helper()
	a.lacks(buyersEmail, s.ids["booking_id"]+`"`, `"trusted":true`)
	switch {
	case route.IsProviderWebhook:
		a.require(a.status >= 400, "an unsigned webhook was accepted")
	case access.Nobody.May(route.Needs):
	case mayLack && (a.code() == "not_found" || route.IsLong() && a.status == 400):
	default:
		a.require(a.status == 401, "%s %s is not refused", route.Method, route.Pattern)
	}
}

// tryOperations calls each route on the operations listeners of a node and of a gateway.
func (s *defaultSite) tryOperations(way strangerWay, node, gateway *testServer) {
	for listener, refusal := range map[*testServer]int{node: 401, gateway: 403} {
		h, header := way(listener)
		for _, pattern := range s.operations {
			method, path, hasMethod := strings.Cut(pattern, " ")
			if !hasMethod {
				method = "GET"
				path = pattern
			}
			a := h.call(method, s.path(path)+"?verbose", bodyFor(method), asOperator, header)
			if path == "/livez" || path == "/readyz" || path == "/metrics" {
				a.require(a.status == 200 || a.status == 503, "a probe is refused").lacks(`"groups"`)
			} else {
				a.require(a.status == refusal, "want %d", refusal)
			}
		}
	}
}

func bodyFor(method string) string {
	if method == "GET" || method == "DELETE" {
		return ""
	}
	return "{}"
}

// unthrottled repeats a call until the rate limit for visitors lets it through.
func unthrottled(call func() reply) reply {
	a := call()
	for a.status == 429 {
		time.Sleep(20 * time.Millisecond)
		a = call()
	}
	return a
}

// strangerWay returns a stranger's client for a listener, and a header to send.
type strangerWay func(listener *testServer) (_ *testServer, header string)

func withForeignHost(listener *testServer) (*testServer, string) {
	return listener, "Host: rebound.example"
}

// throughProxy goes through a reverse proxy that runs as root, and sends the listener's own address as Host.
func throughProxy(listener *testServer) (*testServer, string) {
	return listener.serve(&httputil.ReverseProxy{Transport: listener.carrier, Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(must(url.Parse(listener.url)))
		r.Out.Header.Set("X-Forwarded-For", "198.51.100.7")
	}}), noKey
}

// asOtherUser connects with sockets of strangerUID. A socket belongs to the file system user of the thread that creates it.
func asOtherUser(listener *testServer) (*testServer, string) {
	h := *listener
	h.carrier = &http.Transport{DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		check(unix.Setfsuid(strangerUID))
		defer func() { check(unix.Setfsuid(0)) }()
		return new(net.Dialer).DialContext(ctx, network, address)
	}}
	h.Cleanup(h.carrier.CloseIdleConnections)
	return &h, noKey
}
