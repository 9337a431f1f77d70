package testkit

import (
	"bytes"
	"net"
	"sync"
	"sync/atomic"
	"testing"
)

// Proxy sits between two nodes. A test can cut or stall its connections, or make it drop responses. Its methods are safe
// for concurrent use.
type Proxy struct {
	ln   net.Listener
	to   atomic.Value // the target's address, a string
	mute atomic.Bool

	stall atomic.Pointer[stall]

	mu    sync.Mutex
	conns []net.Conn // both sides of each connection
	wg    sync.WaitGroup
}

type stall struct {
	prefix []byte
	ended  chan struct{}
}

// Listen listens on a free port of this machine.
func Listen(t testing.TB) net.Listener {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return ln
}

// NewProxy returns a proxy without a target; Lead sets one. Close ends it.
func NewProxy(t testing.TB) *Proxy {
	t.Helper()
	p := &Proxy{ln: Listen(t)}
	p.to.Store("")
	p.wg.Go(func() {
		for {
			client, err := p.ln.Accept()
			if err != nil {
				return
			}
			p.wg.Go(func() { p.carry(client) })
		}
	})
	return p
}

// Lead sets the address to which new connections go. If it is empty, they end at once.
func (p *Proxy) Lead(to string) { p.to.Store(to) }

// Mute drops all responses from now on.
func (p *Proxy) Mute() { p.mute.Store(true) }

// Stall holds back the requests of all connections whose first bytes are prefix. resume must be called before Close.
func (p *Proxy) Stall(prefix []byte) (resume func()) {
	s := &stall{prefix, make(chan struct{})}
	p.stall.Store(s)
	return sync.OnceFunc(func() { close(s.ended) })
}

// Addr returns the address at which the proxy accepts connections.
func (p *Proxy) Addr() string { return p.ln.Addr().String() }

// Accepted returns how many connections have reached the target since the last Cut.
func (p *Proxy) Accepted() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.conns) / 2
}

func (p *Proxy) carry(client net.Conn) {
	defer client.Close()
	to := p.to.Load().(string)
	if to == "" {
		return
	}
	target, err := net.Dial("tcp", to)
	if err != nil {
		return
	}
	defer target.Close()
	p.mu.Lock()
	p.conns = append(p.conns, client, target)
	p.mu.Unlock()
	p.wg.Go(func() {
		p.carryRequests(target, client)
		target.Close()
	})
	buf := make([]byte, 32<<10)
	for {
		n, err := target.Read(buf)
		if err != nil {
			return
		}
		if p.mute.Load() {
			continue
		}
		if _, err := client.Write(buf[:n]); err != nil {
			return
		}
	}
}

func (p *Proxy) carryRequests(target, client net.Conn) {
	var first []byte
	buf := make([]byte, 32<<10)
	for {
		n, err := client.Read(buf)
		if err != nil {
			return
		}
		if first == nil {
			first = bytes.Clone(buf[:n])
		}
		if s := p.stall.Load(); s != nil && bytes.HasPrefix(first, s.prefix) {
			<-s.ended
		}
		if _, err := target.Write(buf[:n]); err != nil {
			return
		}
	}
}

// Cut ends all connections.
func (p *Proxy) Cut() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.conns {
		c.Close()
	}
	p.conns = nil
}

// Close ends the proxy with its connections, and waits.
func (p *Proxy) Close() {
	p.ln.Close()
	p.Cut()
	p.wg.Wait()
}
