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

// This file is the entry point for calls between nodes. A call is a request and its reply, both plain bytes. Its kind, a number,
// selects the handler on the called node.

const (
	// callTimeout is the deadline of a call whose context has none.
	callTimeout = 10 * time.Second
	// maxCallsInFlight bounds the calls in flight to one peer.
	maxCallsInFlight = 4096

	// These bound the handlers that run at once: for all peers together, and for one connection.
	maxHandlersPerNode = 256
	maxHandlersPerConn = 64
	// maxServedConns bounds the connections that peers keep to this node.
	maxServedConns = 256
)

var (
	// ErrNotSent means that the request has not left this node.
	ErrNotSent = errors.New("the request was not sent")
	// ErrBroken means that the request was sent and may have been handled, but its response is lost.
	ErrBroken      = errors.New("the request was sent, but its response was lost")
	errCallTooLong = errors.New("the request is too long")
)

// Calls handles the calls between this node and all others. This node keeps one connection to each peer for
// the calls that it makes. A peer's calls arrive over the connection that the peer keeps.
type Calls struct {
	mux    *Mux   // the node's port
	layer  *Layer // the share of the port on which peers' connections for calls arrive
	errs   Errors // encodes and decodes the handlers' errors
	logger *slog.Logger

	handlers [256]atomic.Pointer[handler] // by kind of call
	slots    chan struct{}                // a semaphore with one element for each running handler
	quiet    time.Duration                // how long a peer may be silent before it is pinged
	silence  time.Duration                // how long it may be silent before its connection is closed

	ctx    context.Context // ends with Close
	cancel context.CancelFunc
	wg     sync.WaitGroup

	mu     sync.Mutex
	links  map[string]*link         // the outgoing connections, by node id
	conns  map[*servedConn]struct{} // the incoming connections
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

// Context returns a context that ends with Close, for work that must end with the calls.
func (cs *Calls) Context() context.Context { return cs.ctx }

// Call sends a request to a node and waits for the response. An error wraps ErrNotSent or ErrBroken, or is the
// handler's own, as far as Errors preserves it. If ctx has no deadline, the call has one of 10 s.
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

// Disconnect closes the connection to a node that the caller knows to be unresponsive, so that the calls in flight need
// not wait for the silence limit. They fail with ErrNotSent or ErrBroken. The next call dials again.
func (cs *Calls) Disconnect(nodeID string) {
	if l, err := cs.link(nodeID); err == nil {
		cs.Go(func() { l.end(errSilent) }) // closing a TLS connection may block
	}
}

// CallAddr sends a request to the node at an address, over a connection of its own, and returns that node's
// id as well. Its errors are those of Call.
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

// withCallTimeout gives ctx the deadline callTimeout, unless it has a deadline.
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

// link returns the state of the connection to a node, and creates it at its first use.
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

// Close ends all calls and waits for them. Calls from peers that are being handled still get a response, provided that
// their handlers return when their context ends.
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
