package peer

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
)

// connect opens a connection for calls. For a known node, pass its id as both node and addr. To reach whichever node listens at a
// host:port, pass "" as node.
func (cs *Calls) connect(ctx context.Context, node, addr string) (*callConn, error) {
	self := cs.mux.identity()
	dial := cs.mux.dialNode
	if node == "" {
		dial = cs.mux.dialAnyone
	}
	c, err := dial(ctx, route{kind: kindCalls}, addr)
	if err != nil {
		return nil, err
	}

	to, err := cs.receiveHeader(ctx, c, self, node)
	if err != nil {
		_ = c.Close()
		return nil, err
	}

	const maxQueuedFrames, maxQueuedBytes = 2 * maxCallsInFlight, MaxReply
	conn := &callConn{
		owner: cs, conn: c, self: self, to: to, out: newFrameWriter(c, maxQueuedFrames, maxQueuedBytes),
		calls: make(map[uint64]*pendingCall), done: make(chan struct{}),
	}
	for _, f := range []func(){conn.write, conn.read, conn.watch} {
		if !cs.Go(f) {
			conn.close(ErrClosed)
			return nil, ErrClosed
		}
	}
	return conn, nil
}

// receiveHeader reads and checks the other node's header. A node that refuses the connection closes it instead.
func (cs *Calls) receiveHeader(ctx context.Context, c net.Conn, self Identity, node string) (Identity, error) {
	stop := context.AfterFunc(ctx, func() { c.Close() })
	defer stop()
	h, err := readHeader(c)
	if ctx.Err() != nil {
		return Identity{}, fmt.Errorf("%w after the connection was made: %w", errSilent, ctx.Err())
	}
	if errors.Is(err, io.EOF) {
		return Identity{}, fmt.Errorf("the other node closed the connection, and its log may say why: %w", err)
	}
	if err != nil {
		return Identity{}, err
	}

	if s, ok := c.(*tls.Conn); ok {
		if err := cs.mux.security.Vouches(s, h.from.Node); err != nil {
			return Identity{}, fmt.Errorf("the other node says that it is %q: %w", h.from.Node, err)
		}
	}
	switch {
	case node == "":
	case h.from.Node != node:
		return Identity{}, fmt.Errorf("%w: node %q, but node %q was called", errOtherNode, h.from.Node, node)
	case h.from.Cluster != self.Cluster:
		return Identity{}, fmt.Errorf("%w: it is in cluster %x, and this node in cluster %x", errOtherNode, h.from.Cluster, self.Cluster)
	}
	if !stop() { // ctx has ended after all, and the connection is being closed
		return Identity{}, ctx.Err()
	}
	return h.from, nil
}
