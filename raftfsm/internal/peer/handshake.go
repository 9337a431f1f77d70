package peer

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"time"
)

// This file has both sides of the handshake with which a connection between two nodes begins: TLS, if it is configured, and then a
// header from the caller. The header names both nodes and the route, which says what the connection is for: one group's Raft, or
// calls. Each route has a Layer that accepts its connections.

// handleConn does the handshake of an accepted connection, and hands the connection to its layer, all within the timeout
// m.handshake. It returns the id that the caller gave, even with an error.
func (m *Mux) handleConn(raw net.Conn) (node string, err error) {
	ctx, cancel := context.WithTimeout(m.ctx, m.handshake)
	defer cancel()
	c, err := m.serverHandshake(ctx, raw)

	// The connection is no longer in its handshake, so Close need not end it. Look up the layer of its route.
	m.mu.Lock()
	delete(m.conns, raw)
	var l *Layer
	if err == nil {
		l = m.layers[c.hello.route]
	}
	m.mu.Unlock()
	switch {
	case err != nil:
		return c.hello.from.Node, err
	case l == nil:
		return c.hello.from.Node, fmt.Errorf("%w: kind %d, group %d", ErrUnknownGroup, c.hello.route.kind, c.hello.route.group)
	}
	return c.hello.from.Node, l.offer(ctx, c)
}

// serverHandshake does the handshake. Even with an error, the result has what is known of the caller.
func (m *Mux) serverHandshake(ctx context.Context, raw net.Conn) (*inbound, error) {
	c := &inbound{Conn: raw}
	if err := raw.SetDeadline(time.Now().Add(m.handshake)); err != nil {
		return c, err
	}

	// Secure the connection.
	var secured *tls.Conn
	if m.security != nil {
		var err error
		secured, err = m.security.Server(ctx, raw)
		if err != nil {
			return c, err
		}
		c.Conn = secured
	}

	// Read the header, and check that the caller is who it says, and may connect.
	var err error
	c.hello, err = readHeader(c.Conn)
	if err != nil {
		return c, err
	}
	if secured != nil {
		if err := m.security.Vouches(secured, c.hello.from.Node); err != nil {
			return c, fmt.Errorf("the other node says that it is %q: %w", c.hello.from.Node, err)
		}
	}

	// A caller from outside the cluster may be let in for the calls that are open to all. notMemberErr then says why it is no
	// member.
	c.notMemberErr, err = m.checkCaller(&c.hello)
	if err != nil {
		return c, err
	}
	return c, raw.SetDeadline(time.Time{})
}

// dialNode opens a connection to a route of a node. The node's id serves as its address, which m.dial resolves. While
// that address is silent, each additional attempt resolves the id again, and so finds a node that has moved.
func (m *Mux) dialNode(ctx context.Context, r route, node string) (net.Conn, error) {
	return m.dialRoute(ctx, r, redialing(m.dial), node, node)
}

// dialAnyone opens a connection to the node at an address, whichever it is.
func (m *Mux) dialAnyone(ctx context.Context, r route, addr string) (net.Conn, error) {
	const anyNode = ""
	return m.dialRoute(ctx, r, DialTCP, addr, anyNode)
}

// dialRoute dials addr, and does the handshake for a route. node is the id that is expected there, or "" for any.
func (m *Mux) dialRoute(ctx context.Context, r route, dial DialFunc, addr, node string) (net.Conn, error) {
	if m.ln == nil {
		return nil, ErrNoPort
	}
	if ctx.Err() != nil {
		return nil, errPortClosed
	}
	raw, err := dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	c, err := m.clientHandshake(ctx, raw, &hello{route: r, from: m.identity(), to: node})
	if err != nil {
		_ = raw.Close() // it may be closed already
		return nil, err
	}
	return c, nil
}

// clientHandshake does the TLS handshake, if TLS is configured, and sends the header.
func (m *Mux) clientHandshake(ctx context.Context, raw net.Conn, h *hello) (c net.Conn, err error) {
	deadline, _ := ctx.Deadline() // zero is none
	if err := raw.SetDeadline(deadline); err != nil {
		return nil, err
	}
	c = raw
	if m.security != nil {
		c, err = m.security.Client(ctx, raw, h.to)
		if err != nil {
			return nil, err
		}
	}
	if _, err := c.Write(headerOf(h)); err != nil {
		return nil, err
	}
	return c, raw.SetDeadline(time.Time{})
}
