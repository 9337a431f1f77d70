package webhooks

import (
	"context"
	"slices"

	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
)

// This file sends dead letters again. A dead letter is a change of a Raft group's feed whose message the receiver, d.to, kept
// rejecting, so that delivery went on without it ("aside" in package shard). An operator, or the automatic retry of mail, queues it
// for a retry in the group's log. An outgoing is one change with the state of its attempts, and its result is resultOpen until the
// attempts are over. A receiver is "gone" when it wants no more messages.

// resendLoop sends the messages that operators want sent again, in parallel with new ones, until ctx
// ends. It tries each of them once in turn, so that one that still fails does not block the others.
func (d *delivery) resendLoop(ctx context.Context) {
	var pending []*outgoing
	var retries retryCount
	for ctx.Err() == nil && !d.to.gone.Load() {
		changed := d.changed()
		was := retries
		_ = d.outbox.Replicas.Reader(d.group).View(func(s *shard.State) { retries = retryCount{s, s.RetryCount()} })
		if len(pending) > 0 || retries != was { // reading all dead letters at each sale would slow sales down
			pending = d.changesToResend(pending)
		}
		for _, out := range pending {
			d.resend(ctx, out)
		}
		if len(pending) == 0 {
			d.idleResend.Wait(ctx, changed, jobs.Never)
		}
	}
}

// retryCount tells resendLoop whether a dead letter has been queued for a retry: the value changes each time. It includes the
// *shard.State that n was read from, because a snapshot replaces the state and restarts the count.
type retryCount struct {
	of *shard.State
	n  uint64
}

// changesToResend returns the dead letters that must be sent again. before is the list of the previous round, whose unfinished changes
// keep their retry state.
func (d *delivery) changesToResend(before []*outgoing) (all []*outgoing) {
	_ = d.outbox.Replicas.Reader(d.group).View(func(s *shard.State) {
		for a := range s.AsideChanges(d.to.id) {
			if !a.Retry {
				continue
			}
			i := slices.IndexFunc(before, func(out *outgoing) bool { return out.change.Seq == a.Seq && out.result == resultOpen })
			if i >= 0 {
				all = append(all, before[i])
				continue
			}
			all = append(all, &outgoing{d: d, feed: feedOf(d.group, s), change: &a.FeedEntry, again: true})
		}
	})
	return all
}

// resend tries one change once. If the receiver accepts it, resend removes it from the dead-letter list.
func (d *delivery) resend(ctx context.Context, out *outgoing) {
	if ctx.Err() != nil || d.to.gone.Load() {
		return
	}
	out.try(ctx)
	for out.result == resultAccepted && ctx.Err() == nil {
		_, err := d.writeToLog(ctx, &shard.SetAside{Subscriber: d.to.id, Seq: out.change.Seq, Step: shard.AsideDrop})
		if err == nil {
			return
		}
		d.outbox.Jobs.Sleep(ctx, retryBackoff.Min) // without the entry in the log it would be sent once more
	}
}
