package webhooks

import (
	"context"
	"slices"

	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
)

// resendLoop sends the dead letters that are queued for a retry, in parallel with new messages. It tries each once in turn, so
// that one that still fails does not block the others.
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

// retryCount changes whenever a dead letter is queued for a retry. It includes the state, because a snapshot replaces that and
// restarts the count.
type retryCount struct {
	of *shard.State
	n  uint64
}

// changesToResend returns the dead letters to send again. Unfinished changes in before keep their retry state.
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
