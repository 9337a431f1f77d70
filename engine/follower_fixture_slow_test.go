//go:build slow

package engine_test

import (
	"slices"
	"sync"
	"testing"

	"github.com/usherhq/usher/engine"
)

func follows(e *engine.Engine, group int) bool { return e.Admin().Status()[group].State == "Follower" }

// findFollower returns the index of a node that follows the group's leader.
func findFollower(nodes []*engine.Engine, group int) int {
	return slices.IndexFunc(nodes, func(e *engine.Engine) bool { return follows(e, group) })
}

// makeFollower takes the group's leadership away from e. A node that followed when a test began may lead after its setup, because
// of an election, or because the cluster has spread its leaders.
func makeFollower(t *testing.T, e *engine.Engine, group int) {
	t.Helper()
	eventually(t, "the node follows", func() bool {
		if e.Admin().Status()[group].State == "Leader" {
			_, _ = e.Admin().TransferLead(t.Context(), group, "", "") // the next round tries again
		}
		return follows(e, group)
	})
}

// stallFollower keeps e from applying the group's log, while the other nodes go on. resume may be called more than once.
func stallFollower(t *testing.T, e *engine.Engine, group int) (resume func()) {
	t.Helper()
	makeFollower(t, e, group)
	return sync.OnceFunc(e.StallReplica(group))
}
