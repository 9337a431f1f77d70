package peer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/hashicorp/raft"
)

// Layer returns the stream layer of a group's Raft. advertise is this node's address; nil means the listener's. While a group's
// layer is open, a second one is closed from the start.
func (m *Mux) Layer(group uint16, advertise net.Addr) *Layer {
	return m.layerOf(route{kindRaft, group}, advertise)
}

func (m *Mux) layerOf(r route, advertise net.Addr) *Layer {
	if advertise == nil {
		advertise = m.addr()
	}
	l := &Layer{mux: m, route: r, addr: advertise, conns: make(chan *inbound)}
	l.ctx, l.cancel = context.WithCancelCause(m.ctx)
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.layers[r] != nil {
		l.cancel(fmt.Errorf("group %d is open already", r.group))
		return l
	}
	m.layers[r] = l
	return l
}

// Layer is one route's share of a Mux. One goroutine calls Accept, and many call Dial.
type Layer struct {
	mux   *Mux
	route route
	addr  net.Addr
	conns chan *inbound

	ctx    context.Context // ends when the layer or the Mux is closed
	cancel context.CancelCauseFunc
}

var _ raft.StreamLayer = (*Layer)(nil)

func (l *Layer) Accept() (net.Conn, error) {
	c, err := l.accept()
	if err != nil {
		return nil, err
	}
	return c, nil
}

func (l *Layer) accept() (*inbound, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.ctx.Done():
		return nil, l.closedErr()
	}
}

// Close ends Accept and Dial. Connections in use stay open.
func (l *Layer) Close() error {
	l.cancel(errPortClosed)
	l.mux.mu.Lock()
	defer l.mux.mu.Unlock()
	if l.mux.layers[l.route] == l {
		delete(l.mux.layers, l.route)
	}
	return nil
}

func (l *Layer) Addr() net.Addr { return l.addr }

// Dial connects to the same route of another node, whose id is its address.
func (l *Layer) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	ctx := l.ctx
	if timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	return l.mux.dialNode(ctx, l.route, string(address))
}

func (l *Layer) offer(ctx context.Context, c *inbound) error {
	select {
	case l.conns <- c:
		return nil
	case <-l.ctx.Done():
		return l.closedErr()
	case <-ctx.Done():
		return fmt.Errorf("group %d did not accept the connection: %w", l.route.group, ctx.Err())
	}
}

func (l *Layer) closedErr() error {
	if err := context.Cause(l.ctx); !errors.Is(err, context.Canceled) {
		return err
	}
	return errPortClosed
}

// localAddr is the address of a node without a port.
type localAddr struct{}

func (localAddr) Network() string { return "local" }
func (localAddr) String() string  { return "local" }
