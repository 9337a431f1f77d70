package listener

import (
	"cmp"
	"context"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/transport/internal/proxy"
)

const (
	// sweepEvery is how often the connections are examined. Requests read no clock for the tracker, so this is also the
	// precision of its times.
	sweepEvery = 250 * time.Millisecond
	// minIdle is how long a connection must have been idle before it is closed to make room. A client that has just
	// connected, or has just got a response, is probably sending a request.
	minIdle = 500 * time.Millisecond
	// shedPart makes Shed close 1/16 of all connections at once, so that sorting them is rare.
	shedPart = 16
	// fewConns is how many connections a client may always keep busy, even if there are hardly any others.
	fewConns = 16
)

// Tracker knows the HTTP connections of a server. Websockets are not among them. Its methods are safe for concurrent use.
type Tracker struct {
	Most    int            // connections; above that, idle ones are closed
	Proxies []netip.Prefix // whose connections carry the requests of many clients

	all sync.Map   // of net.Conn to *TrackedConn
	mu  sync.Mutex // held while the connections are examined
}

// TrackedConn is a Tracker's entry for one connection. nil stands for a connection that is not tracked.
type TrackedConn struct {
	below net.Conn // without TLS, whose Close may block
	// phase is raised with each change between idle and busy. It is odd while the connection is busy.
	phase atomic.Uint64
	// ctx ends when the client has gone. It is nil unless Context has been called.
	ctx atomic.Pointer[cancelable]

	// Guarded by Tracker.mu.
	seen  uint64    // phase at the last sweep
	since time.Time // when that phase was first seen
}

type cancelable struct {
	context.Context
	cancel func()
}

// Opened adds a connection, which is idle.
func (t *Tracker) Opened(c net.Conn) {
	t.all.Store(c, &TrackedConn{below: Below(c), since: time.Now()})
}

// Closed removes a connection that has been closed, or has become a websocket, and ends its Context.
func (t *Tracker) Closed(c net.Conn) {
	if e, found := t.all.LoadAndDelete(c); found {
		if ctx := e.(*TrackedConn).ctx.Load(); ctx != nil {
			ctx.cancel()
		}
	}
}

// Len counts the connections.
func (t *Tracker) Len() (n int) {
	for range t.all.Range {
		n++
	}
	return n
}

// SetBusy says whether a connection has a request in flight. Only the connection's goroutine calls it.
func (t *Tracker) SetBusy(c net.Conn, busy bool) { t.Find(c).SetBusy(busy) }

// SetBusy is [Tracker.SetBusy] without the lookup.
func (e *TrackedConn) SetBusy(busy bool) {
	if e != nil && e.phase.Load()%2 == 1 != busy {
		e.phase.Add(1)
	}
}

// Find returns the entry of a connection, nil if it has none.
func (t *Tracker) Find(c net.Conn) *TrackedConn {
	found, _ := t.all.Load(c)
	e, _ := found.(*TrackedConn)
	return e
}

// Context returns a context that ends soon after the client has closed the connection during a request. It is for
// the Front, which does not watch a connection while it serves a request. Only the connection's goroutine calls it.
func (e *TrackedConn) Context() context.Context {
	if e == nil {
		return context.Background()
	}
	if e.ctx.Load() == nil {
		ctx, cancel := context.WithCancel(context.Background())
		e.ctx.Store(&cancelable{ctx, cancel})
	}
	return e.ctx.Load().Context
}

// Run examines the connections until ctx ends.
func (t *Tracker) Run(ctx context.Context) {
	tick := time.NewTicker(sweepEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			if t.sweep() > t.Most {
				t.Shed()
			}
		}
	}
}

// sweep notes which connections have changed, cancels the requests whose clients have gone, and counts the connections.
func (t *Tracker) sweep() (n int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := time.Now()
	for _, v := range t.all.Range {
		n++
		e := v.(*TrackedConn)
		if phase := e.phase.Load(); phase != e.seen {
			e.seen = phase
			e.since = now
		} else if ctx := e.ctx.Load(); ctx != nil && phase%2 == 1 && hungUp(e.below) {
			ctx.cancel()
		}
	}
	return n
}

// Shed closes some connections to make room for new callers: the longest idle ones, beginning with the network that has the
// most connections. A client with more than half of all connections loses busy ones too, or it could keep them by sending slowly.
func (t *Tracker) Shed() {
	t.mu.Lock()
	defer t.mu.Unlock()
	byNetwork := map[netip.Prefix][]*TrackedConn{}
	total := 0
	for _, v := range t.all.Range {
		e := v.(*TrackedConn)
		network := t.networkOf(e)
		byNetwork[network] = append(byNetwork[network], e)
		total++
	}
	networks := slices.SortedFunc(maps.Keys(byNetwork), func(a, b netip.Prefix) int { return cmp.Compare(len(byNetwork[b]), len(byNetwork[a])) })
	wanted := total/shedPart + 1
	now := time.Now()
	for _, network := range networks {
		list := byNetwork[network]
		hoards := network.IsValid() && len(list) > max(total/2, fewConns)
		slices.SortFunc(list, func(a, b *TrackedConn) int { return cmp.Or(cmp.Compare(a.seen%2, b.seen%2), a.since.Compare(b.since)) })
		for _, e := range list {
			if hoards || e.seen%2 == 0 && e.phase.Load() == e.seen && now.Sub(e.since) >= minIdle {
				_ = e.below.Close() // its server notices, and calls Closed
				wanted--
				if wanted == 0 {
					return
				}
			}
		}
	}
}

// networkOf returns the network of a connection's client. It is invalid for a proxy.
func (t *Tracker) networkOf(e *TrackedConn) netip.Prefix {
	peer, _ := e.below.RemoteAddr().(*net.TCPAddr)
	if addr := peer.AddrPort().Addr().Unmap(); !proxy.Within(t.Proxies, addr) {
		return guest.NetworkOf(addr)
	}
	return netip.Prefix{}
}

// Below returns the connection below TLS.
func Below(c net.Conn) net.Conn {
	for {
		wrapper, ok := c.(interface{ NetConn() net.Conn })
		if !ok {
			return c
		}
		c = wrapper.NetConn()
	}
}
