package webhooks

import (
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
)

// A message that its receiver keeps rejecting does not block the later ones. It is dead-lettered in the group's log
// until an operator has it sent again. trial decides when.

// asideAllowance is how many rejected messages in a row are dead-lettered without delay after the receiver has accepted
// another message. With a limit of one, a receiver that rejects most messages would delay the rest for long. Without a
// limit, a receiver that rejects everything during an outage would have all its messages dead-lettered.
const asideAllowance = 10

const retryRemedy = " Fix the receiver, then run: usher hooks retry --all"

// setAsideRecord describes the last time that a receiver's message was dead-lettered.
type setAsideRecord struct {
	at        time.Duration
	taken     uint64 // how many messages the receiver had taken by then
	allowance int    // how many more may be dead-lettered without delay, even if the receiver takes none
}

// setAsideWithin reports whether a message was dead-lettered less than timeout ago.
func (r *receiver) setAsideWithin(now, timeout time.Duration) bool {
	m := r.lastSetAside.Load()
	return m != nil && now-m.at < timeout
}

// refusesSome reports whether the receiver recently rejected a message for long but accepts others. The next message
// that it rejects then needs fewer attempts.
func (r *receiver) refusesSome(now, timeout time.Duration) bool {
	if !r.setAsideWithin(now, timeout) {
		return false
	}
	m := r.lastSetAside.Load()
	return m.allowance > 0 || r.taken.Load() > m.taken
}

// noteSetAside records that a message is dead-lettered now.
func (r *receiver) noteSetAside(now, timeout time.Duration) {
	next := &setAsideRecord{at: now, taken: r.taken.Load()}
	if m := r.lastSetAside.Load(); r.setAsideWithin(now, timeout) && next.taken > m.taken {
		next.allowance = asideAllowance
	} else if m != nil {
		next.allowance = max(m.allowance-1, 0)
	}
	r.lastSetAside.Store(next)
}

// countSetAside returns how many changes are dead-lettered in the groups that this process leads.
func (r *receiver) countSetAside(set *replicas.Set) (n int) {
	for group := 1; group < len(r.delivers); group++ {
		if r.delivers[group].Load() {
			_ = set.Reader(group).View(func(s *shard.State) { n += s.AsideCount(r.id) })
		}
	}
	return n
}

// canSetAside reports whether the log can dead-letter a change that the receiver refuses. All nodes must support this,
// and the list must have room. again says that the change was sent again, so it is already in the list.
func (d *delivery) canSetAside(ctx context.Context, again bool) bool {
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	if version, err := d.box.Replicas.Version(ctx, raftfsm.AsideVersion); err != nil || version < raftfsm.AsideVersion {
		return false
	}
	if again {
		return true
	}
	n := shard.MaxAside
	_ = d.box.Replicas.Reader(d.group).View(func(s *shard.State) { n = s.AsideCount(d.to.id) })
	if n < shard.MaxAside {
		return true
	}
	if !d.to.reportedFull[d.group].Swap(true) {
		d.to.alert("usher: a webhook receiver rejects messages and the dead-letter list is full, so later messages are blocked.", retryRemedy, "group", d.group, "set_aside", n)
	}
	return false
}

// setAside dead-letters a change in the log, and moves the receiver's position past it. It returns false if that fails.
func (d *delivery) setAside(ctx context.Context, item *Message, t *trial, a *answer) bool {
	if !d.canSetAside(ctx, t.again) {
		return false
	}
	before := d.to.countSetAside(d.box.Replicas)
	_, err := d.writeToLog(ctx, &shard.SetAside{Subscriber: d.to.id, Seq: t.change.Seq, Step: shard.AsideSet, Status: a.status})
	if err != nil {
		d.to.log.Debug("usher: could not dead-letter a rejected webhook message; retrying", "group", d.group, "err", err)
		return false
	}
	d.to.noteSetAside(d.box.Jobs.Now(), d.to.setAsideAfter)
	d.to.reportedFull[d.group].Store(false)
	d.to.counts.setAside.Inc()
	const problem = "usher: a webhook receiver rejected a message: it was dead-lettered, and delivery continues."
	about := []any{"message", item.ID, "type", item.Type, "event", item.Event, "booking", item.Booking, "err", a.err}
	if before == 0 || d.to.webhook != nil { // operators need to act once, however many messages follow
		d.to.alert(problem, retryRemedy, about...)
	} else {
		d.to.log.Warn(problem+retryRemedy, about...)
	}
	return true
}

// resendLoop sends the messages that operators want sent again, in parallel with new ones, until ctx
// ends. It tries each of them once in turn, so that one that still fails does not block the others.
func (d *delivery) resendLoop(ctx context.Context) {
	var trials []*trial
	for ctx.Err() == nil && !d.to.gone.Load() {
		changed := d.changed()
		trials = d.changesToResend(trials)
		for _, t := range trials {
			d.resend(ctx, t)
		}
		if len(trials) == 0 {
			d.idleResend.Wait(ctx, changed, jobs.Never)
		}
	}
}

// changesToResend returns a trial for each change that must be sent again. before holds the trials of
// the previous round; unfinished ones are continued.
func (d *delivery) changesToResend(before []*trial) (all []*trial) {
	_ = d.box.Replicas.Reader(d.group).View(func(s *shard.State) {
		for a := range s.AsideChanges(d.to.id) {
			if !a.Retry {
				continue
			}
			i := slices.IndexFunc(before, func(t *trial) bool { return t.change.Seq == a.Seq && t.result == resultOpen })
			if i >= 0 {
				all = append(all, before[i])
				continue
			}
			all = append(all, &trial{d: d, feed: feedOf(d.group, s), change: &a.FeedEntry, again: true})
		}
	})
	return all
}

// resend tries one change once. If the receiver takes it, resend removes it from the dead-letter list.
func (d *delivery) resend(ctx context.Context, t *trial) {
	if ctx.Err() != nil || d.to.gone.Load() {
		return
	}
	t.try(ctx)
	for t.result == resultTaken && ctx.Err() == nil {
		_, err := d.writeToLog(ctx, &shard.SetAside{Subscriber: d.to.id, Seq: t.change.Seq, Step: shard.AsideDrop})
		if err == nil {
			return
		}
		d.box.Jobs.Sleep(ctx, retryBackoff.Min) // without the entry in the log it would be sent once more
	}
}
