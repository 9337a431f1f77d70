package raftnet

import (
	"net"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/internal/peer"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// newTestMux returns a node of a cluster. Its id is its address.
func newTestMux(t testing.TB) *peer.Mux {
	t.Helper()
	return testMux(testkit.Listen(t))
}

func testMux(ln net.Listener) *peer.Mux {
	return peer.NewMux(ln, peer.WithIdentity(peer.Identity{Cluster: [16]byte{1}, Node: ln.Addr().String()}))
}

func address(l raft.StreamLayer) raft.ServerAddress { return raft.ServerAddress(l.Addr().String()) }
