package failover

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/internal/raftnet"
)

// network connects replicas by pipes, so that they can run in virtual time.
type network struct {
	mu      sync.Mutex
	ports   map[string]*port
	conns   []net.Conn
	dropped map[[2]string]bool // from, to
}

// port is a replica's raft.StreamLayer.
type port struct {
	network *network
	node    string
	conns   chan net.Conn
	ctx     context.Context // ends with Close
	cancel  context.CancelFunc
}

func (n *network) listen(node string) *port {
	p := &port{network: n, node: node, conns: make(chan net.Conn)}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	n.mu.Lock()
	defer n.mu.Unlock()
	n.ports[node] = p
	return p
}

func (p *port) Accept() (net.Conn, error) {
	select {
	case c := <-p.conns:
		return c, nil
	case <-p.ctx.Done():
		return nil, net.ErrClosed
	}
}

func (p *port) Close() error   { p.cancel(); return nil }
func (p *port) Addr() net.Addr { return raftnet.Address(p.node) }

func (p *port) Dial(address raft.ServerAddress, _ time.Duration) (net.Conn, error) {
	n := p.network
	to := string(address)
	near, far := net.Pipe()
	n.mu.Lock()
	target := n.ports[to]
	n.conns = append(n.conns, near)
	n.mu.Unlock()
	select {
	case target.conns <- &lossyConn{far, n, to, p.node}:
		return &lossyConn{near, n, p.node, to}, nil
	case <-target.ctx.Done():
		return nil, net.ErrClosed
	}
}

// lossyConn discards what is written while its direction is dropped.
type lossyConn struct {
	net.Conn
	network  *network
	from, to string
}

func (c *lossyConn) Write(b []byte) (int, error) {
	if c.network.drops(c.from, c.to) {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

func (n *network) drops(from, to string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.dropped[[2]string{from, to}]
}

// drop loses everything between two nodes, in both directions.
func (n *network) drop(a, b string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.dropped[[2]string{a, b}] = true
	n.dropped[[2]string{b, a}] = true
}

// reset closes all connections, and lets new ones through.
func (n *network) reset() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, c := range n.conns {
		c.Close()
	}
	n.conns = nil
	clear(n.dropped)
}
