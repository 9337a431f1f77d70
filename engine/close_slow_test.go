//go:build slow

package engine_test

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
)

// TestBlockedCloseHandsOverLeadership: Close waits for a job, as for a payment provider that ignores its context.
func TestBlockedCloseHandsOverLeadership(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 1)
	leads := func(e *engine.Engine) bool { return e.Parts().Replicas.Leader(1) != nil }
	var at int
	eventually(t, "a leader", func() bool { at = slices.IndexFunc(nodes, leads); return at >= 0 })
	release := make(chan struct{})
	closed := make(chan error)
	nodes[at].StartJob(func() { <-release })
	go func() { closed <- nodes[at].Close() }()
	defer func() { close(release); noError(t, <-closed) }()
	eventually(t, "the node stops", func() bool { return nodes[at].Node().Err() != nil })
	eventually(t, "another leader", func() bool { return leads(nodes[(at+1)%3]) || leads(nodes[(at+2)%3]) })
}
