//go:build slow

package transport

import (
	"bufio"
	"bytes"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/transport/internal/gateway/upstream"
)

// clusterAddress is an entry in a client's list of servers, at which any cluster can run.
type clusterAddress struct {
	url    string
	server atomic.Pointer[testServer] // nil while it is down
	conns  sync.Map                   // its keys are the connections of gateways
}

func (a *clusterAddress) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := a.server.Load()
	if h == nil {
		panic(http.ErrAbortHandler)
	}
	h.server.Handler().ServeHTTP(hijackNoter{w, &a.conns}, r)
}

// set ends the links of gateways if the cluster changes.
func (a *clusterAddress) set(h *testServer) {
	if a.server.Swap(h) == h {
		return
	}
	for conn := range a.conns.Range {
		_ = conn.(net.Conn).Close()
	}
}

type hijackNoter struct {
	http.ResponseWriter
	conns *sync.Map
}

func (n hijackNoter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	conn, buffer, err := http.NewResponseController(n.ResponseWriter).Hijack()
	if err == nil {
		n.conns.Store(conn, nil)
	}
	return conn, buffer, err
}

// clusterWorld has a live cluster with a backup, and two addresses.
type clusterWorld struct {
	*testing.T
	live          *testServer
	backup        []byte
	key           string
	gatewayKey    string
	first, second *clusterAddress
	drive         driver
	servers       []string // of the next new client
}

func newClusterWorld(t *testing.T, start func(*clusterWorld) driver) *clusterWorld {
	w := &clusterWorld{T: t, live: newServer(t, onlyNode), first: new(clusterAddress), second: new(clusterAddress)}
	w.key = bearerOf(w.live.keyOf(access.Admin))
	w.gatewayKey = bearerOf(w.live.keyOf(access.Gateway))
	var backup bytes.Buffer
	check(w.live.engine.Backup(t.Context(), &backup))
	w.backup = backup.Bytes()
	w.first.url = w.live.serve(w.first).url
	w.second.url = w.live.serve(w.second).url
	w.drive = start(w)
	return w
}

func (w *clusterWorld) restore(o engine.RestoreOptions) *testServer {
	cfg := engine.Config{Dir: w.TempDir()}
	must(engine.Restore(w.Context(), bytes.NewReader(w.backup), cfg.Dir, o))
	return newServer(w.T, onlyNode, onEngine(enginetest.OpenOnDisk(w.T, enginetest.WithConfig(cfg))))
}

// run puts clusters at the addresses. nil means that one is down.
func (w *clusterWorld) run(first, second *testServer) {
	w.first.set(first)
	w.second.set(second)
}

// newClient makes the next claim with a new client.
func (w *clusterWorld) newClient(addresses ...*clusterAddress) {
	for _, a := range addresses {
		w.servers = append(w.servers, a.url)
	}
}

// claim claims a seat, and checks that only the first of some clusters holds it then. That is nil if the claim must fail.
func (w *clusterWorld) claim(seat string, clusters ...*testServer) {
	w.Helper()
	write := drivenWriteOf("POST /v1/reservations", asked{path: "/v1/reservations", body: reservation(seat)})
	var report driverReport
	enginetest.Eventually(w.T, "the gateway's link", func() bool {
		report = w.drive(driverOrder{strings.Join(w.servers, ","), w.key, []drivenWrite{write}})[0]
		w.servers = nil
		return clusters[0] == nil || report.Code != "no_quorum"
	})
	if (report.Outcome == "applied") != (clusters[0] != nil) {
		w.Errorf("for %s, the client reports %v", seat, report)
	}
	for i, h := range clusters {
		if h == nil {
			continue
		}
		_, err := h.engine.Hold(w.Context(), engine.HoldRequest{EventID: testEventID, SeatIDs: []string{seat}, HolderID: "witness"})
		if isHeld := err != nil; isHeld != (i == 0) {
			w.Errorf("%s is held in cluster %d: %v", seat, i, isHeld)
		}
	}
}

// oneGateway is a driver whose client is a gateway, with plain HTTP before it.
func oneGateway(w *clusterWorld) driver {
	var front *testServer
	return func(o driverOrder) []driverReport {
		if o.Servers != "" {
			g := newGateway(Config{DirectCalls: true}, upstream.Config{URLs: strings.Split(o.Servers, ","), Key: w.gatewayKey})
			front = w.live.serve(g.Handler())
			w.Cleanup(g.Close)
		}
		return []driverReport{byTheManual(w.T, o.Calls[0], o.Key, func() string { return front.url })}
	}
}

var clusterStories = map[string]func(w *clusterWorld){
	"it does not fail over into a copy": func(w *clusterWorld) {
		w.run(w.live, nil)
		w.newClient(w.first, w.second)
		w.claim("s1", w.live)
		for _, options := range []engine.RestoreOptions{{Isolated: true}, {Live: true}} {
			other := w.restore(options)
			w.run(nil, other)
			w.claim("s2", nil, other)
		}
	},
	"it starts while the live cluster is down": func(w *clusterWorld) {
		isolated := w.restore(engine.RestoreOptions{})
		w.run(nil, isolated)
		w.newClient(w.first, w.second)
		w.claim("s1", nil, isolated)
		w.run(w.live, isolated)
		w.claim("s2", w.live, isolated)
	},
	"a copy is first in its list": func(w *clusterWorld) {
		isolated := w.restore(engine.RestoreOptions{Isolated: true})
		w.run(isolated, w.live)
		w.newClient(w.first, w.second)
		w.claim("s1", w.live, isolated)
	},
	"it comes back from a cluster with other keys": func(w *clusterWorld) {
		staging := newServer(w.T, onlyNode)
		staging.keyOf(access.Admin)
		w.run(nil, staging)
		w.newClient(w.first, w.second)
		w.claim("s1", nil, staging)
		w.run(w.live, staging)
		w.claim("s2", w.live, staging)
	},
	"it rehearses if it knows only the copy": func(w *clusterWorld) {
		isolated := w.restore(engine.RestoreOptions{Isolated: true})
		w.run(isolated, isolated)
		w.newClient(w.first)
		w.claim("s1", isolated)
		w.newClient(w.first, w.second)
		w.claim("s2", isolated)
	},
	"it follows replacements, and never returns": func(w *clusterWorld) {
		earlier := w.restore(engine.RestoreOptions{Replace: true})
		later := w.restore(engine.RestoreOptions{Replace: true})
		w.run(w.live, nil)
		w.newClient(w.first, w.second)
		w.claim("s1", w.live)
		w.run(nil, earlier)
		w.claim("s2", earlier)
		w.run(later, nil)
		w.claim("s3", later)
		w.run(nil, earlier)
		w.claim("s4", nil, later)
	},
}

func TestClientsKeepToOneCluster(t *testing.T) {
	for client, start := range map[string]func(*testing.T) driver{"Go": goDriver, "TypeScript": backendDriver, "command line": commandDriver} {
		t.Run(client, func(t *testing.T) {
			t.Parallel()
			drive := start(t)
			for name, story := range clusterStories {
				t.Run(name, func(t *testing.T) { story(newClusterWorld(t, func(*clusterWorld) driver { return drive })) })
			}
		})
	}
}

func TestGatewaysKeepToOneCluster(t *testing.T) {
	for name, story := range clusterStories {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			story(newClusterWorld(t, oneGateway))
		})
	}
}
