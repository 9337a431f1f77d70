package peer

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	callTimeout = 10 * time.Second
	// maxCallsInFlight is per peer.
	maxCallsInFlight = 4096

	maxHandlersPerNode = 256
	maxHandlersPerConn = 64
	maxServedConns     = 256
)

var (
	// ErrNotSent means that the request has not left this node.
	ErrNotSent = errors.New("the request was not sent")
	// ErrBroken means that the request was sent and may have been handled, but its response is lost.
	ErrBroken      = errors.New("the request was sent, but its response was lost")
	errCallTooLong = errors.New("the request is too long")
)

// Calls handles the calls between this node and all others. Each node keeps one connection to each peer for the calls that it makes.
type Calls struct {
	mux    *Mux
	layer  *Layer
	errs   Errors
	logger *slog.Logger

	handlers [256]atomic.Pointer[handler] // by kind of call
	slots    chan struct{}
	quiet    time.Duration // how long a peer may be silent before it is pinged
	silence  time.Duration // how long it may be silent before its connection is closed

	ctx    context.Context
	cancel context.CancelFunc
	wg     sync.WaitGroup

	mu     sync.Mutex
	links  map[string]*link // the outgoing connections, by node id
	conns  map[*servedConn]struct{}
	closed bool
}

// NewCalls returns the Calls of m; Serve starts serving peers. A Mux has one Calls, which is closed before it.
func NewCalls(m *Mux, e Errors, logger *slog.Logger) *Calls {
	cs := &Calls{
		mux: m, errs: e, logger: logger, slots: make(chan struct{}, maxHandlersPerNode), quiet: 1500 * time.Millisecond, silence: 4 * time.Second,
		links: make(map[string]*link), conns: make(map[*servedConn]struct{}),
	}
	cs.layer = m.layerOf(route{kind: kindCalls}, nil)
	cs.ctx, cs.cancel = context.WithCancel(context.Background())
	return cs
}

// Context ends with Close.
func (cs *Calls) Context() context.Context { return cs.ctx }

// Call waits for a node's response. An error wraps ErrNotSent or ErrBroken, or is the handler's own, as far as Errors preserves
// it. The default deadline is callTimeout.
func (cs *Calls) Call(ctx context.Context, nodeID string, kind uint8, body []byte) ([]byte, error) {
	if len(body) > maxCallBody {
		return nil, fmt.Errorf("%w: %w: %d bytes; the maximum is %d", ErrNotSent, errCallTooLong, len(body), maxCallBody)
	}
	ctx, cancel := withCallTimeout(ctx)
	defer cancel()
	l, err := cs.link(nodeID)
	if err != nil {
		return nil, err
	}
	c, err := l.get(ctx)
	if err != nil {
		return nil, fmt.Errorf("%w: node %q: %w", ErrNotSent, nodeID, err)
	}
	return c.call(ctx, kind, body)
}

// Reach waits for a connection to a node. If there can be none, the error wraps ErrNotSent.
func (cs *Calls) Reach(ctx context.Context, nodeID string) error {
	l, err := cs.link(nodeID)
	if err != nil {
		return err
	}
	if _, err := l.get(ctx); err != nil {
		return fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	return nil
}

// Disconnect closes the connection to an unresponsive node, so that calls in flight need not wait for the silence limit. The next
// call dials again.
func (cs *Calls) Disconnect(nodeID string) {
	if l, err := cs.link(nodeID); err == nil {
		cs.Go(func() { l.end(errSilent) }) // closing a TLS connection may block
	}
}

// CallAddr is like Call, but uses a connection of its own to an address, and also returns the id of the node there.
func (cs *Calls) CallAddr(ctx context.Context, addr string, kind uint8, body []byte) (from string, reply []byte, err error) {
	if len(body) > maxCallBody {
		return "", nil, fmt.Errorf("%w: %w: %d bytes; the maximum is %d", ErrNotSent, errCallTooLong, len(body), maxCallBody)
	}
	ctx, cancel := withCallTimeout(ctx)
	defer cancel()
	const anyNode = ""
	c, err := cs.connect(ctx, anyNode, addr)
	if err != nil {
		return "", nil, fmt.Errorf("%w: %s: %w", ErrNotSent, addr, err)
	}
	defer c.close(errConnEnded)
	reply, err = c.call(ctx, kind, body)
	return c.to.Node, reply, err
}

func withCallTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, ok := ctx.Deadline(); ok {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, callTimeout)
}

// Go runs f on a goroutine that Close waits for. After Close it does nothing and returns false.
func (cs *Calls) Go(f func()) bool {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if cs.closed {
		return false
	}
	cs.wg.Go(f)
	return true
}

func (cs *Calls) link(nodeID string) (*link, error) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if cs.closed {
		return nil, fmt.Errorf("%w: %w", ErrNotSent, ErrClosed)
	}
	l := cs.links[nodeID]
	if l == nil {
		l = &link{owner: cs, node: nodeID}
		cs.links[nodeID] = l
	}
	return l, nil
}

// Close ends all calls and waits for them. Running handlers still get their responses out if they return when their context ends.
func (cs *Calls) Close() error {
	cs.mu.Lock()
	cs.closed = true
	cs.cancel()
	conns := slices.Collect(maps.Keys(cs.conns))
	links := slices.Collect(maps.Values(cs.links))
	cs.mu.Unlock()
	for _, c := range conns {
		c.drain()
	}
	for _, l := range links {
		l.end(ErrClosed)
	}
	err := cs.layer.Close()
	cs.wg.Wait()
	return err
}
