package bootstrap

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/internal/peer"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/peertls"
	"github.com/usherhq/usher/raftfsm/telemetry"
)

// Port is the one port on which a node talks to other nodes. It opens before the node does, so that nodes can find their cluster.
type Port struct {
	*AddressBook
	cfg   PortConfig
	mux   *peer.Mux
	calls *peer.Calls
	hello atomic.Pointer[Hello] // changed only by changeHello, under mu
	mu    sync.Mutex
	node  atomic.Pointer[Node] // nil until the node's groups are open
}

// Node holds the functions of the node that a port calls. While a field is nil, the port responds as if the node were still
// starting.
type Node struct {
	// Join adds a node to the cluster.
	Join func(context.Context, directory.Member) (Joined, error)
	// Replace removes the node's lost former membership, and returns the id under which it can join.
	Replace func(context.Context, directory.Member) (id string, err error)
	// Find returns the address of a node.
	Find func(id string) (addr string, err error)
	// Standing returns what the node knows of its cluster.
	Standing func() Standing
	// Progress returns how far the node's logs have got.
	Progress func() Progress
	// Meet is called with the Hello of each node that asks this one, or responds to it.
	Meet func(Answer)
}

// Serve sets the functions that handle calls from now on.
func (p *Port) Serve(n Node) { p.node.Store(&n) }

type portSecurity struct{ *peertls.Security }

func (portSecurity) Vouches(c *tls.Conn, nodeID string) error { return peertls.Vouches(c, nodeID) }

// PortConfig configures a Port.
type PortConfig struct {
	// Listener accepts the other nodes' connections. The port closes it.
	Listener net.Listener
	// Security is the port's TLS. nil means plaintext, which is for loopback only.
	Security *peertls.Security
	Logger   *slog.Logger
	// Self needs the node's id, address and incarnation.
	Self directory.Member
	// Joined is the cluster stored in the data directory. If Cluster is zero, Groups and Voters are those of a cluster that the
	// node would bootstrap.
	Joined
}

// Hello is what a node reports about itself.
type Hello struct {
	Self directory.Member
	// Joined is the node's cluster, if any. It is known even while the node still opens its logs.
	Joined
	// Assembling is true while the node can take part in bootstrapping a cluster.
	Assembling bool `json:",omitempty"`
	// Standing decides which of two clusters takes precedence.
	Standing Standing

	// Peers lists addresses of other nodes, as hints: see AddressBook.
	Peers []string `json:",omitempty"`
	// Progress tells a node that has moved from an old copy of it.
	Progress Progress
	// CallerIsOldCopy is set in the response to a member at a new address that lacks entries which it has had.
	CallerIsOldCopy bool `json:",omitempty"`
}

// Joined is what a node has to know of its cluster.
type Joined struct {
	Cluster  directory.ID128
	Founders []directory.Member // the initial members, sorted by id; the list is the same on all of them
	Groups   int                // how many Raft groups hold events
	Voters   int                // per group
	// NodeID is set if the node joined under another id than its own: see Config.ReplaceLost.
	NodeID string `json:",omitempty"`
}

// Listen listens for other nodes. plain means without TLS, which is for loopback only.
func Listen(addr string, plain bool) (net.Listener, error) { return peer.Listen(addr, plain) }

// ReadCaller returns the caller's node id from the header of a connection without TLS. usher demo needs it to partition the network.
func ReadCaller(r io.Reader) (nodeID string, err error) { return peer.ReadCaller(r) }

// Open opens a port, which starts reporting this node's identity.
func Open(cfg PortConfig) *Port {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	cfg.Logger = telemetry.Throttle(cfg.Logger)
	p := &Port{cfg: cfg, AddressBook: newAddressBook()}
	p.Serve(Node{})
	p.hello.Store(&Hello{Self: cfg.Self, Joined: cfg.Joined, Assembling: cfg.Cluster.IsZero()})

	self := peer.Identity{Node: cfg.Self.NodeID, Incarnation: cfg.Self.Incarnation}
	opts := []peer.Option{peer.WithLogger(cfg.Logger), peer.WithDial(p.dial), peer.WithIdentity(self)}
	if cfg.Security != nil {
		opts = append(opts, peer.WithSecurity(portSecurity{cfg.Security}))
	}
	p.mux = peer.NewMux(cfg.Listener, opts...)

	p.calls = peer.NewCalls(p.mux, outcome.WireErrors{}, cfg.Logger)
	const openToNonMembers = true
	p.calls.Handle(CallWho, openToNonMembers, p.serveHello)
	p.calls.Handle(CallJoin, openToNonMembers, p.serveJoin)
	p.calls.Serve()
	return p
}

func (p *Port) dial(ctx context.Context, id string) (net.Conn, error) {
	find := p.node.Load().Find
	if find == nil {
		return nil, fmt.Errorf("%w: node %q", outcome.ErrStarting, id)
	}
	addr, err := find(id)
	if err != nil {
		return nil, err
	}
	return peer.DialTCP(ctx, addr)
}

// Close closes the port and its connections.
func (p *Port) Close() error { return errors.Join(p.calls.Close(), p.mux.Close()) }

func (p *Port) changeHello(change func(*Hello)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	h := *p.hello.Load()
	change(&h)
	p.hello.Store(&h)
}

// Hello returns what the node says about itself and its cluster, without Standing, Peers and Progress.
func (p *Port) Hello() Hello { return *p.hello.Load() }

// Mux returns the multiplexer of the connections between nodes.
func (p *Port) Mux() *peer.Mux { return p.mux }

// Calls returns the calls between nodes.
func (p *Port) Calls() *peer.Calls { return p.calls }

// Security returns the port's TLS; nil means plaintext.
func (p *Port) Security() *peertls.Security { return p.cfg.Security }

// Self returns the node as it introduces itself to others.
func (p *Port) Self() directory.Member { return p.hello.Load().Self }

// SetCluster lets a cluster's nodes connect. The cluster must already be stored in the data directory, because other nodes may
// join as soon as they hear of it.
func (p *Port) SetCluster(j Joined) {
	p.changeHello(func(h *Hello) {
		if j.NodeID != "" {
			// The new id belongs in Self, so that Joined is the same on all nodes.
			h.Self.NodeID = j.NodeID
			j.NodeID = ""
		}
		h.Joined = j
		h.Assembling = false
	})
	self := p.Self()
	p.mux.SetIdentity(peer.Identity{Cluster: j.Cluster, Node: self.NodeID, Incarnation: self.Incarnation})
}

func (p *Port) currentHello() *Hello {
	h := p.Hello()
	h.Peers = p.toShare()
	node := p.node.Load()
	if node.Standing != nil {
		h.Standing = node.Standing()
	}
	if node.Progress != nil {
		h.Progress = node.Progress()
	}
	return &h
}

func (p *Port) meet(a Answer) {
	mine := p.Hello().Cluster
	if a.Cluster == mine || a.Cluster.IsZero() || mine.IsZero() {
		addrs := append([]string{a.Self.Addr}, a.Peers...)
		p.addHints(a.Self.Addr, slices.DeleteFunc(addrs, func(addr string) bool { return addr == p.Self().Addr }))
	}
	if f := p.node.Load().Meet; f != nil {
		f(a)
	}
}

// serveHello responds to CallWho. The call carries the caller's Hello too, since this node may not have the caller's address. The
// connection has already checked the caller's certificate against from.
func (p *Port) serveHello(_ context.Context, from string, body []byte) ([]byte, error) {
	var caller Hello
	if err := json.Unmarshal(body, &caller); err != nil || caller.Self.NodeID != from {
		return json.Marshal(p.currentHello())
	}
	p.meet(Answer{caller.Self.Addr, caller})
	own := p.currentHello()
	own.CallerIsOldCopy = caller.Cluster == own.Cluster && p.isOldCopy(&caller)
	return json.Marshal(own)
}

// serveJoin can trust from, which the connection has checked against the certificate.
func (p *Port) serveJoin(ctx context.Context, from string, body []byte) ([]byte, error) {
	node := p.node.Load()
	if node.Join == nil {
		return nil, outcome.ErrStarting
	}
	var request joinRequest
	if err := json.Unmarshal(body, &request); err != nil {
		return nil, fmt.Errorf("usher: node %q sent a malformed join request: %w", from, err)
	}
	if request.NodeID != from {
		return nil, fmt.Errorf("usher: node %q asks to join as %q", from, request.NodeID)
	}
	joined, err := node.admit(ctx, &request)
	if err != nil {
		return nil, err
	}
	return json.Marshal(joined)
}

// The kinds of calls that a port handles; package raftfsm has the others. Any node with a valid certificate may make
// them.
const (
	CallWho  = 16
	CallJoin = 17
)

const helloTimeout = 2 * time.Second

// Ask returns the Hello of the node at an address.
func (p *Port) Ask(ctx context.Context, addr string) (Hello, error) {
	ctx, cancel := context.WithTimeout(ctx, helloTimeout)
	defer cancel()

	own, err := json.Marshal(p.currentHello())
	if err != nil {
		return Hello{}, err
	}
	from, raw, err := p.calls.CallAddr(ctx, addr, CallWho, own)
	if err != nil {
		return Hello{}, err
	}
	var h Hello
	if err := json.Unmarshal(raw, &h); err != nil {
		return Hello{}, fmt.Errorf("usher: %s sent a malformed response: %w", addr, err)
	}
	if from != h.Self.NodeID {
		return Hello{}, fmt.Errorf("usher: %s is node %q but says that it is node %q", addr, from, h.Self.NodeID)
	}
	p.meet(Answer{addr, h})
	return h, nil
}
