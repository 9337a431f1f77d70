package peer

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
)

// Security is TLS between nodes. Its methods may be called from any goroutine and must obey
// their context.
type Security interface {
	Server(ctx context.Context, c net.Conn) (*tls.Conn, error)
	// Client does the handshake on a connection that was dialed to a node. With an empty id any node is accepted.
	Client(ctx context.Context, c net.Conn, nodeID string) (*tls.Conn, error)
	// Vouches returns an error unless the certificate at the other end names that node.
	Vouches(c *tls.Conn, nodeID string) error
}

// AllowFunc returns an error if a node of this cluster may not talk to this one, because it was removed or has come
// back with another data directory. It may be called from any goroutine.
type AllowFunc func(node string, incarnation [16]byte) error

type inbound struct {
	net.Conn
	hello hello
	// notMemberErr is nil if the caller is a node of this cluster.
	notMemberErr error
}

// SetIdentity sets this node's identity for new connections. Open ones keep the old one.
func (m *Mux) SetIdentity(id Identity) { m.self.Store(&id) }

func (m *Mux) identity() Identity { return *m.self.Load() }

// SetAllow sets the function that is asked about each new connection from a node of this cluster; nil allows
// all.
func (m *Mux) SetAllow(f AllowFunc) { m.allow.Store(&f) }

// checkCaller returns err if the connection must be refused. An outsider may connect for calls, such as a request to join, and
// notMemberErr then says why it is no member.
func (m *Mux) checkCaller(h *hello) (notMemberErr, err error) {
	membershipErr := m.checkMembership(h)

	if h.route.kind != kindCalls {
		return nil, membershipErr
	}

	if h.to != "" && h.to != m.identity().Node {
		return nil, membershipErr
	}

	return membershipErr, nil
}

func (m *Mux) checkMembership(h *hello) error {
	self := m.identity()
	switch {
	case h.to != self.Node:
		return fmt.Errorf("%w: node %q was called, but this is node %q", ErrStranger, h.to, self.Node)
	case self.Cluster == [16]byte{}:
		return errNoCluster
	case h.from.Cluster != self.Cluster:
		return fmt.Errorf("%w: node %q is in cluster %x, and node %q in cluster %x", ErrStranger, h.from.Node, h.from.Cluster, self.Node, self.Cluster)
	}
	if f := m.allow.Load(); f != nil && *f != nil {
		if err := (*f)(h.from.Node, h.from.Incarnation); err != nil {
			return fmt.Errorf("%w: %w", ErrStranger, err)
		}
	}
	return nil
}
