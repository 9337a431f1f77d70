package webhooks

import (
	"context"
	"maps"
	"math/rand/v2"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// probe sends a later change out of order, to check that the receiver is not simply down before the blocking change is
// dead-lettered. An accepted probe is not sent again at its turn.
func (d *delivery) probe(ctx context.Context, feed Feed, blocking *inventory.FeedEntry) {
	change := d.chooseProbe(blocking.Seq)
	if change == nil {
		return
	}
	const fresh = true
	permit, ok := d.to.gate.Enter(ctx, fresh)
	if !ok {
		return
	}

	// Record the probe even if it needed no message. Otherwise chooseProbe would never run out of changes, and never retry the
	// failed probes.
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

	// Earlier probes are left over when a booking changes again: its entry moves to the end of the feed, so the delivery never
	// comes to the old one.
	maps.DeleteFunc(d.probed, func(seq uint64, _ bool) bool { return seq < blocking })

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

func (d *delivery) firstUnprobed(seq uint64) *inventory.FeedEntry {
	change, _ := d.outbox.firstChange(d.group, &d.view, seq, func(f *inventory.FeedEntry) bool { // a halted replica has none
		_, probed := d.probed[f.Seq]
		return !probed && d.to.wants(f)
	})
	return change
}
