package peer

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"time"
)

// handleConn returns the id that the caller gave, even with an error.
func (m *Mux) handleConn(raw net.Conn) (node string, err error) {
	ctx, cancel := context.WithTimeout(m.ctx, m.handshake)
	defer cancel()
	c, err := m.serverHandshake(ctx, raw)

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

// serverHandshake returns what is known of the caller, even with an error.
func (m *Mux) serverHandshake(ctx context.Context, raw net.Conn) (*inbound, error) {
	c := &inbound{Conn: raw}
	if err := raw.SetDeadline(time.Now().Add(m.handshake)); err != nil {
		return c, err
	}

	var secured *tls.Conn
	if m.security != nil {
		var err error
		secured, err = m.security.Server(ctx, raw)
		if err != nil {
			return c, err
		}
		c.Conn = secured
	}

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

	c.notMemberErr, err = m.checkCaller(&c.hello)
	if err != nil {
		return c, err
	}
	return c, raw.SetDeadline(time.Time{})
}

// dialNode uses the node's id as its address. Each additional attempt resolves the id again, and so finds a node that has moved.
func (m *Mux) dialNode(ctx context.Context, r route, node string) (net.Conn, error) {
	return m.dialRoute(ctx, r, redialing(m.dial), node, node)
}

func (m *Mux) dialAnyone(ctx context.Context, r route, addr string) (net.Conn, error) {
	const anyNode = ""
	return m.dialRoute(ctx, r, DialTCP, addr, anyNode)
}

// dialRoute expects node at addr, or any node if that is "".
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
		_ = raw.Close()
		return nil, err
	}
	return c, nil
}

func (m *Mux) clientHandshake(ctx context.Context, raw net.Conn, h *hello) (c net.Conn, err error) {
	deadline, _ := ctx.Deadline()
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
