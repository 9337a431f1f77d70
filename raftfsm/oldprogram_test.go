package raftfsm

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// TestOldProgramStops: a node whose program is too old for the cluster's version stops at once, before it meets an
// entry that it cannot apply.
func TestOldProgramStops(t *testing.T) {
	t.Parallel()
	h := newSpreadCluster(t)
	n := h.any()
	// The nodes keep registering their own version, so this may need several tries.
	testkit.Eventually(t, "the cluster's version is raised", func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		for i := range h.nodes {
			m := h.member(i)
			m.Version = ClusterVersion + 1
			if err := n.putMember(ctx, m); err != nil {
				return errors.Is(n.Err(), directory.ErrOldProgram)
			}
		}
		err := n.ProposeDirectory(ctx, &directory.RaiseVersion{Version: ClusterVersion + 1})
		return err == nil || errors.Is(n.Err(), directory.ErrOldProgram)
	})
	for i, n := range h.nodes {
		testkit.Eventually(t, "the node stops", func() bool { return n.Err() != nil })
		if err := n.Err(); !errors.Is(err, directory.ErrOldProgram) {
			t.Errorf("node %d: %v", i, err)
		}
	}
}
