package claims

import (
	"context"
	"slices"
	"sync"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard"
)

// relaysAtOnce lets relays share log entries, because a chart change may revise thousands of bundles.
const relaysAtOnce = 256

// relayAll relays the revisions of a group's bundles.
func (c *Coordinator) relayAll(ctx context.Context, group int, revised []shard.BundleInfo) {
	for some := range slices.Chunk(revised, relaysAtOnce) {
		var relays sync.WaitGroup
		for i := range some {
			relays.Go(func() { c.relay(ctx, group, &some[i]) })
		}
		relays.Wait()
	}
}

// RelayBooking relays a change that this node has just made to a booking's record, without waiting for the job on the group's leader.
// That job retries what fails. The result is false if the group may not have reached shard.RelayVersion.
func (c *Coordinator) RelayBooking(ctx context.Context, group int, event, booking uint32) (relays bool) {
	ctx = replicas.WithoutCaller(ctx)
	if c.replicas.AwaitWrites(ctx, group) != nil {
		return false
	}
	var bundle shard.BundleInfo
	_ = c.replicas.Reader(group).View(func(s *shard.State) { // a halted replica gives false
		relays = s.Version() >= shard.RelayVersion
		bundle = s.BundleOf(event, booking)
	})
	if bundle.Revision.Seq != 0 {
		c.relay(ctx, group, &bundle)
	}
	return relays
}

func (c *Coordinator) relay(ctx context.Context, group int, b *shard.BundleInfo) {
	ctx, cancel := context.WithTimeout(ctx, tellTimeout)
	defer cancel()

	msg := &shard.Relay{Txn: shard.Txn{Home: uint16(group), Bundle: b.Number}, Kind: b.Revision.Kind}
	if b.Home != ownGroup {
		msg.Txn = shard.Txn{Home: ownGroup, Bundle: b.At}
	}

	// Tell none while one is halted. Each round would otherwise repeat the change in the feeds of the others.
	peers := b.Peers()
	if slices.ContainsFunc(peers, func(peer uint16) bool { return c.replicas.Halted(int(peer)) }) {
		return
	}
	for _, peer := range peers {
		if _, err := c.replicas.Commit(ctx, int(peer), msg); err != nil {
			c.logWait(group, b.Number, err)
			return
		}
	}

	if _, err := c.replicas.Commit(ctx, group, &shard.Relayed{Bundle: b.Number, Seq: b.Revision.Seq}); err != nil {
		c.logWait(group, b.Number, err)
	}
}
