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

// Tracker knows a server's open HTTP connections, except for websockets. It closes idle ones when there are too many, and cancels
// a request whose client has hung up. Its methods are safe for concurrent use.
//
// To cost a request no lock or clock, a connection only counts its changes between idle and busy. A periodic sweep learns from
// that count how long the connection has been in its state.
type Tracker struct {
	Most    int            // the number of connections above which idle ones are closed
	Proxies []netip.Prefix // their connections carry the requests of many clients

	all sync.Map   // net.Conn to *TrackedConn
	mu  sync.Mutex // held during a sweep, and by Shed
}

// TrackedConn is a Tracker's entry. A nil pointer stands for a connection that is not tracked.
type TrackedConn struct {
	socket net.Conn // the connection below TLS, since closing a TLS connection may block
	// changes counts the changes between idle and busy, and is odd while busy.
	changes atomic.Uint64
	ctx     atomic.Pointer[cancelable]

	// Tracker.mu guards these fields.
	sweptChanges uint64    // the value of changes at the last sweep
	since        time.Time // when a sweep first saw that value
}

func isBusy(changes uint64) bool { return changes%2 == 1 }

type cancelable struct {
	context.Context
	cancel func()
}

const (
	// sweepEvery determines the precision of the tracker's times.
	sweepEvery = 250 * time.Millisecond
	// minIdle spares a client that has just connected or got a response, and is probably sending a request.
	minIdle = 500 * time.Millisecond
	// shedDivisor makes Shed close 1/16 of all connections at once, so that they seldom have to be sorted.
	shedDivisor = 16
	// fewConns is how many connections a client may always keep busy, even if there are hardly any others.
	fewConns = 16
)

func (t *Tracker) Opened(c net.Conn) {
	t.all.Store(c, &TrackedConn{socket: Below(c), since: time.Now()})
}

func (t *Tracker) Closed(c net.Conn) {
	if entry, found := t.all.LoadAndDelete(c); found {
		if ctx := entry.(*TrackedConn).ctx.Load(); ctx != nil {
			ctx.cancel()
		}
	}
}

func (t *Tracker) Len() (n int) {
	for range t.all.Range {
		n++
	}
	return n
}

func (t *Tracker) SetBusy(c net.Conn, busy bool) { t.Find(c).SetBusy(busy) }

// SetBusy must be called only by the connection's goroutine.
func (e *TrackedConn) SetBusy(busy bool) {
	if e != nil && isBusy(e.changes.Load()) != busy {
		e.changes.Add(1)
	}
}

func (t *Tracker) Find(c net.Conn) *TrackedConn {
	found, _ := t.all.Load(c)
	entry, _ := found.(*TrackedConn)
	return entry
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

func (t *Tracker) sweep() (count int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := time.Now()
	for _, value := range t.all.Range {
		count++
		entry := value.(*TrackedConn)
		changes := entry.changes.Load()
		if changes != entry.sweptChanges {
			entry.sweptChanges = changes
			entry.since = now
			continue
		}

		// hungUp takes a system call, so only a request that has lasted since the previous sweep is checked.
		if ctx := entry.ctx.Load(); ctx != nil && isBusy(changes) && hungUp(entry.socket) {
			ctx.cancel()
		}
	}
	return count
}

// Shed makes room for new clients. It closes the longest idle connections of the networks that have the most.
func (t *Tracker) Shed() {
	t.mu.Lock()
	defer t.mu.Unlock()

	byNetwork := map[netip.Prefix][]*TrackedConn{}
	total := 0
	for _, value := range t.all.Range {
		entry := value.(*TrackedConn)
		network := t.networkOf(entry)
		byNetwork[network] = append(byNetwork[network], entry)
		total++
	}
	networks := slices.SortedFunc(maps.Keys(byNetwork), func(a, b netip.Prefix) int {
		return cmp.Compare(len(byNetwork[b]), len(byNetwork[a]))
	})

	toClose := total/shedDivisor + 1
	now := time.Now()
	for _, network := range networks {
		// A client with more than half of all connections loses busy ones too, or it could keep them by sending slowly.
		entries := byNetwork[network]
		hoards := network.IsValid() && len(entries) > max(total/2, fewConns)
		slices.SortFunc(entries, longestIdleFirst)
		for _, entry := range entries {
			if !hoards && !entry.isLongIdle(now) {
				continue
			}
			_ = entry.socket.Close() // its server notices, and calls Closed
			toClose--
			if toClose == 0 {
				return
			}
		}
	}
}

func longestIdleFirst(a, b *TrackedConn) int {
	idleFirst := cmp.Compare(a.sweptChanges%2, b.sweptChanges%2)
	return cmp.Or(idleFirst, a.since.Compare(b.since))
}

// isLongIdle requires Tracker.mu.
func (e *TrackedConn) isLongIdle(now time.Time) bool {
	unchanged := e.changes.Load() == e.sweptChanges
	return unchanged && !isBusy(e.sweptChanges) && now.Sub(e.since) >= minIdle
}

// networkOf returns the zero Prefix for a proxy.
func (t *Tracker) networkOf(entry *TrackedConn) netip.Prefix {
	peer, _ := entry.socket.RemoteAddr().(*net.TCPAddr)
	if addr := peer.AddrPort().Addr().Unmap(); !proxy.Within(t.Proxies, addr) {
		return guest.NetworkOf(addr)
	}
	return netip.Prefix{}
}

// Below returns the socket below a connection's wrappers, such as TLS.
func Below(c net.Conn) net.Conn {
	for {
		wrapper, ok := c.(interface{ NetConn() net.Conn })
		if !ok {
			return c
		}
		c = wrapper.NetConn()
	}
}
