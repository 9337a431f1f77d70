package webhooks

import (
	"context"
	"maps"
	"math/rand/v2"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Webhooks are delivered in order, so a message that keeps failing blocks all later messages. Before it is dead-lettered, a "probe"
// checks that the receiver is not simply down: it sends a later change of the feed out of order. delivery.probed records each probe by
// its sequence number, with whether it was accepted.
//
// Sequence numbers, Seq, rise through the feed. To dead-letter a message is to list it in the log as failed, and skip it.

// probe sends one change from after the blocking change. If the receiver accepts it, it is not sent again at its turn.
func (d *delivery) probe(ctx context.Context, feed Feed, blocking *inventory.FeedEntry) {
	change := d.chooseProbe(blocking.Seq)
	if change == nil {
		return
	}
	const fresh = true // a message that was not tried before skips the backoff of a receiver that is down
	permit, ok := d.to.gate.Enter(ctx, fresh)
	if !ok {
		return
	}

	// Record the probe even if the change needed no message. Otherwise chooseProbe would never run out of changes, and so never retry
	// the failed probes.
	_, res, _ := d.attempt(ctx, permit, feed, change)
	d.probed[change.Seq] = res.accepted
}

// chooseProbe returns a change after blocking, or nil if none is left to send. The search starts at random, because the next
// changes may fail for the same reason. Each failed probe costs a backoff of minutes, so a change is chosen again only after
// all others have been tried.
func (d *delivery) chooseProbe(blocking uint64) *inventory.FeedEntry {
	start := blocking
	_ = d.outbox.Replicas.Reader(d.group).View(func(s *shard.State) {
		if end := s.FeedEnd(); end > blocking {
			start += rand.Uint64N(end - blocking)
		}
	})

	// Forget the probes from before the blocking change. They are left over when a booking changes again: its entry moves to the end of
	// the feed, so the delivery never comes to the old one.
	maps.DeleteFunc(d.probed, func(seq uint64, _ bool) bool { return seq < blocking })

	// Search from the random start, and then from the blocking change. If all changes were tried, forget the failed probes and search
	// once more.
	for range 2 {
		for _, after := range []uint64{start, blocking} {
			if change := d.firstUnprobed(after); change != nil {
				return change
			}
		}
		maps.DeleteFunc(d.probed, func(_ uint64, accepted bool) bool { return !accepted })
	}
	return nil
}

// firstUnprobed returns the first change after seq that the receiver wants and that is not in probed, or nil.
func (d *delivery) firstUnprobed(seq uint64) *inventory.FeedEntry {
	change, _ := d.outbox.firstChange(d.group, &d.view, seq, func(f *inventory.FeedEntry) bool { // a halted replica has none
		_, probed := d.probed[f.Seq]
		return !probed && d.to.wants(f)
	})
	return change
}
