package cluster

import (
	"bytes"
	"io"
	"net"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/raftfsm/bootstrap"
)

// network simulates faults between the nodes. Its listeners accept every connection, so it can drop or reset the traffic of both
// directions without a proxy.
type network struct {
	mu        sync.Mutex
	listeners map[string]net.Listener
	faults    map[string]fault
	conns     map[*conn]struct{}
}

// fault is the state of a node's network. A connection suffers the worse fault of its two ends.
type fault uint8

const (
	healthy fault = iota
	silent        // packets are dropped
	dead          // connections are reset
)

func newNetwork() *network {
	return &network{listeners: map[string]net.Listener{}, faults: map[string]fault{}, conns: map[*conn]struct{}{}}
}

func (n *network) listen(node, addr string) (net.Listener, error) {
	ln, err := net.Listen("tcp", addr)
	if err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.listeners[node] = &listener{Listener: ln, network: n, node: node, close: sync.OnceValue(ln.Close)}
	return n.listeners[node], nil
}

func (n *network) kill(node string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	_ = n.listeners[node].Close() // the engine closes it again, and gets the error
	n.set(node, dead)
}

func (n *network) cut(node string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.set(node, silent)
}

func (n *network) heal(node string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.set(node, healthy)
}

// set requires n.mu.
func (n *network) set(node string, f fault) {
	n.faults[node] = f
	for c := range n.conns {
		n.update(c)
	}
}

// update applies the faults of its two nodes to a connection. It requires n.mu.
func (n *network) update(c *conn) {
	f := max(n.faults[c.from], n.faults[c.to])

	// A muted connection has dropped bytes, so it is closed rather than resumed when its nodes heal.
	lostBytes := f == healthy && c.muted.Load()
	if f != healthy {
		c.muted.Store(true)
	}
	if f == dead || lostBytes {
		_ = c.Conn.Close()
	}
}

type listener struct {
	net.Listener
	network *network
	node    string
	close   func() error
}

func (l *listener) Accept() (net.Conn, error) {
	accepted, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &conn{Conn: accepted, network: l.network, to: l.node}, nil
}

func (l *listener) Close() error { return l.close() }

type conn struct {
	net.Conn
	network  *network
	from, to string      // the node that dialed, and the node that accepted
	in       io.Reader   // the header, and then the rest of Conn; nil before the first Read
	muted    atomic.Bool // once it is set, nothing passes in either direction
}

func (c *conn) Read(p []byte) (int, error) {
	if c.in == nil {
		if err := c.identify(); err != nil {
			return 0, err
		}
	}

	for {
		n, err := c.in.Read(p)
		if !c.muted.Load() {
			return n, err
		}
		if err != nil {
			return 0, err
		}
	}
}

// identify learns from the header which node has dialed. The accepting node sends nothing before it has read that header.
func (c *conn) identify() error {
	var header bytes.Buffer
	from, err := bootstrap.ReadCaller(io.TeeReader(c.Conn, &header))
	if err != nil {
		return err
	}
	c.in = io.MultiReader(&header, c.Conn)

	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	c.from = from
	c.network.conns[c] = struct{}{}
	c.network.update(c)
	return nil
}

func (c *conn) Write(p []byte) (int, error) {
	if c.muted.Load() {
		return len(p), nil
	}
	return c.Conn.Write(p)
}

func (c *conn) Close() error {
	c.network.mu.Lock()
	delete(c.network.conns, c)
	c.network.mu.Unlock()
	return c.Conn.Close()
}
