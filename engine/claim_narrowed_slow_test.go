//go:build slow

package engine_test

import (
	"sync"
	"testing"

	"github.com/usherhq/usher/engine"
)

// TestNarrowedClaimsAtALaggingNode: a node that has not heard of a stricter rule grants nothing that the rule forbids.
func TestNarrowedClaimsAtALaggingNode(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	nodes := openCluster(t, 2)
	event := newEvent(t, nodes[0], "2099-05-01") // in group 1
	at := findFollower(nodes, 1)
	lagging, other := nodes[at], nodes[(at+1)%len(nodes)]
	hold(t, lagging, event, "A-1")

	resume := stallFollower(t, lagging, 1)
	defer resume()
	must(change(t, other, event, func(s *engine.EventSpec) { s.Limits = &engine.Limits{MaxPerClaim: 1} }))(t)
	must(change(t, other, event, func(s *engine.EventSpec) { s.Name = "A later change" }))(t)
	seats := func(ids ...string) engine.HoldRequest {
		return engine.HoldRequest{EventID: event, SeatIDs: ids, HolderID: "bob"}
	}
	var calls sync.WaitGroup
	calls.Go(func() { wantIs(t, "one seat", errOf(lagging.Hold(ctx, seats("A-2"))), nil) })
	calls.Go(func() { wantIs(t, "two seats", errOf(lagging.Hold(ctx, seats("A-3", "A-4"))), engine.ErrClaimSize) })
	calls.Go(func() {
		wantIs(t, "a batch", lagging.HoldMany(ctx, []engine.HoldRequest{seats("A-5", "A-6")})[0].Err, engine.ErrClaimSize)
	})
	calls.Go(func() {
		best := engine.HoldRequest{EventID: event, Best: &engine.BestRequest{Quantity: 2}, HolderID: "bob"}
		wantIs(t, "the best two", errOf(lagging.Hold(ctx, best)), engine.ErrClaimSize)
	})
	newEvent(t, other, "2099-05-02") // the calls get as far as they can meanwhile
	resume()
	calls.Wait()
}
