//go:build slow

package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/opcode"
)

// A node of the latest release would halt at such a command. Sales do not wait.
func TestCommandOfTheNewestVersionWaitsForNewNodes(t *testing.T) {
	t.Parallel()
	m := newMembers(t, "a")
	e, event := open(t, m.old(opcode.Oldest))
	book(t, e, hold(t, e, event, "A-1"))
	commitNewest := func() error {
		_, err := e.Parts().Replicas.Commit(t.Context(), 1, &shard.Upgrade{Version: opcode.Newest})
		return err
	}
	err := commitNewest()
	wantRefusal(t, "beside old nodes", err, engine.ErrStarting)
	wantIs(t, "the cause", err, engine.ErrOldNodes)

	e = reopen(t, e, m.old(0))
	wantIs(t, "once all nodes are new", commitNewest(), nil)
}

// old returns the configuration of a cluster of one node, which supports cluster versions up to version, like an older
// release; 0 means all.
func (m *members) old(version uint32) engine.Config {
	cfg := m.config("a", 1, "a")
	cfg.Groups = 1
	cfg.Cluster.Reads(version)
	return cfg
}
