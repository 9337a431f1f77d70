//go:build linux

package kernel

import (
	"context"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"syscall"
	"time"
)

// link is the one-way path to another host, and how a fault blocks it: silently, or by rejecting new connections.
type link struct {
	to     *Host
	reject bool
}

var (
	conns     []*conn
	listeners = map[string]*listener{}
	nextPort  = 20000
)

// Block holds back the packets from h to another host, until heal is called. With reject, new connections are refused at once.
func (h *Host) Block(to *Host, reject bool) (heal func()) {
	if h.blocks == nil {
		h.blocks = map[link]int{}
	}
	h.blocks[link{to, reject}]++
	return func() {
		h.blocks[link{to, reject}]--
		rewire()
	}
}

func (h *Host) reaches(to *Host) bool {
	if h.off || to.off {
		return false
	}
	return !h.drops(to) && !h.rejects(to)
}

func (h *Host) drops(to *Host) bool { return h.blocks[link{to: to, reject: false}] != 0 }

func (h *Host) rejects(to *Host) bool { return h.blocks[link{to: to, reject: true}] != 0 }

func latency(from, to *Host) time.Duration {
	return Between(100*time.Microsecond, 500*time.Microsecond+from.Latency+to.Latency)
}

// Reset resets the connections between two hosts at once. What was in flight is lost.
func (h *Host) Reset(other *Host) {
	for _, c := range conns {
		if c.process.Host == h && c.peer.process.Host == other {
			c.reset()
			c.peer.reset()
		}
	}
}

// rewire must be called after links have changed, so that blocked readers check again.
func rewire() {
	conns = slices.DeleteFunc(conns, func(c *conn) bool { return c.closed && c.peer.closed })
	for _, c := range conns {
		c.armReader()
	}
}

// closeSockets does what Linux does when a process ends.
func closeSockets(p *Process) {
	for _, c := range conns {
		if c.process == p {
			c.close()
		}
	}
}

func dropUndelivered(h *Host) {
	for _, c := range conns {
		if c.peer.process.Host == h {
			c.inbox = slices.DeleteFunc(c.inbox, func(p packet) bool {
				inFlight := p.at > Now() || !h.reaches(c.process.Host)
				return p.err == nil && inFlight
			})
		}
	}
}

type listener struct {
	process *Process
	addr    net.Addr
	backlog chan *conn
	done    chan struct{}
	closed  bool
	silent  bool // no machine has its address any more
}

// listen replaces net.Listen. The address must have an IP address and a port.
func listen(address string) (net.Listener, error) {
	addr, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, err
	}
	if listeners[address].isOpen() {
		return nil, &net.OpError{Op: "listen", Net: "tcp", Err: syscall.EADDRINUSE}
	}
	l := &listener{process: current(), addr: net.TCPAddrFromAddrPort(addr), backlog: make(chan *conn, 1024), done: make(chan struct{})}
	listeners[address] = l
	return l, nil
}

// Abandon leaves connections to an address without a response, until something listens there again.
func Abandon(address string) {
	if l := listeners[address]; l != nil && !l.isOpen() {
		l.silent = true
	}
}

func (l *listener) isOpen() bool { return l != nil && !l.closed && !l.process.Dead() }

func (l *listener) Addr() net.Addr { return l.addr }

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.backlog:
		return c, nil
	case <-l.done:
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error {
	if !l.closed {
		l.closed = true
		close(l.done)
	}
	for len(l.backlog) > 0 {
		(<-l.backlog).close()
	}
	return nil
}

// dial replaces net.Dial. It sends an unanswered SYN again each second.
func dial(ctx context.Context, address string) (net.Conn, error) {
	from := current()
	for wait := 200*time.Microsecond + rand.N(time.Millisecond+from.Host.Latency); ; wait = time.Second {
		select {
		case <-ctx.Done():
			return nil, &net.OpError{Op: "dial", Net: "tcp", Err: ctx.Err()}
		case <-time.After(wait):
		}

		refused := &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}
		l := listeners[address]
		if l == nil {
			return nil, refused
		}
		switch to := l.process.Host; {
		case from.Host.rejects(to):
			return nil, refused
		case l.silent || !from.Host.reaches(to) || !to.reaches(from.Host):
			continue
		case !l.isOpen() || len(l.backlog) == cap(l.backlog):
			return nil, refused
		}

		nextPort++
		client, server := newConn(from, &net.TCPAddr{IP: net.ParseIP(from.Host.IP), Port: nextPort}), newConn(l.process, l.addr)
		client.peer = server
		server.peer = client
		conns = append(conns, client, server)
		l.backlog <- server
		return client, nil
	}
}
