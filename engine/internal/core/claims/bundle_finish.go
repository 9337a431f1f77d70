package claims

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
)

// Start starts the job that finishes the bundles of a group that this process leads, in case their coordinator has crashed or is stuck.
func (c *Coordinator) Start(term *jobs.Runner, g *raftfsm.Replica) {
	var seen map[uint32]bool
	term.Poll(finishEvery, func() (next time.Duration) {
		seen, next = c.Finish(term.Context(), g, seen)
		return next
	})
}

const (
	finishEvery = 500 * time.Millisecond
	// WaitToAsk is how long a group that is not the home keeps an undecided bundle before it asks
	// the home, in the group's log time. It is longer than the home waits.
	WaitToAsk = waitToDecide + 5*time.Second
	// tellTimeout bounds the time for one bundle, so that a stuck bundle delays neither the others nor
	// a caller whose reservation is already decided.
	tellTimeout = 2 * time.Second
)

// Finish takes the next step for each unfinished bundle of a group. The result seen is the next call's argument before. A new
// bundle is usually skipped once, because its coordinator is probably still at work. next, the time until there is more work, is
// 0 if one was skipped, and otherwise jobs.Never.
func (c *Coordinator) Finish(ctx context.Context, g *raftfsm.Replica, before map[uint32]bool) (seen map[uint32]bool, next time.Duration) {
	var busy []shard.BundleInfo
	_ = g.View(func(s *shard.State) { busy = s.BusyBundles(nil) }) // a halted replica has none
	seen = make(map[uint32]bool, len(busy))
	next = jobs.Never
	var revised []shard.BundleInfo
	for i := range busy {
		b := &busy[i]
		seen[b.Number] = true
		isNew := !before[b.Number]
		if isNew && !endedAfterCommit(b) {
			next = 0
			continue
		}
		if b.Revision.Seq != 0 {
			revised = append(revised, *b)
		}
		isUnfinished := b.State == shard.BundleOpen || len(b.Pending) > 0
		if isUnfinished && ctx.Err() == nil {
			c.advanceBundle(ctx, g.No(), b, g.Now())
		}
	}
	c.relayAll(ctx, g.No(), revised)
	return seen, next
}

// endedAfterCommit reports whether a bundle has ended after its commit, which adds the other groups' holds to Parts. Finish must
// not skip such a bundle: no coordinator is at work on an expired one, and the other groups keep its seats until they are told.
func endedAfterCommit(b *shard.BundleInfo) bool {
	return b.State == shard.BundleEnded && slices.ContainsFunc(b.Parts, func(p shard.Part) bool { return p.Group != ownGroup })
}

func (c *Coordinator) advanceBundle(ctx context.Context, group int, b *shard.BundleInfo, now int64) {
	ctx, cancel := context.WithTimeout(ctx, tellTimeout)
	defer cancel()

	undecided := b.State == shard.BundleOpen
	switch {
	case undecided && b.Home != ownGroup:
		beganHere := b.Since
		if beganHere+WaitToAsk.Milliseconds() <= now {
			c.askHome(ctx, group, b)
		}
	case undecided:
		deadline := b.Since // in the home, this field holds the end of the wait instead of its beginning
		if deadline <= now {
			if _, err := c.Decide(ctx, group, &shard.Decide{Bundle: b.Number, Late: true}); err != nil {
				c.logWait(group, b.Number, err)
			}
		}
	default:
		c.TellGroups(ctx, group, b.Number)
	}
}

// askHome brings a group the state of a bundle from its home. A bundle that the home does not know has ended long ago, or its
// start was lost from the log.
func (c *Coordinator) askHome(ctx context.Context, group int, b *shard.BundleInfo) {
	// b.At is the bundle's number in its home. With Late, the home gives the bundle up only if its deadline has passed.
	res, err := c.Decide(ctx, int(b.Home), &shard.Decide{Bundle: b.At, Late: true})
	if err != nil {
		c.logWait(group, b.Number, err)
		return
	}
	if errors.Is(res.Err, shard.ErrUnknownBundle) {
		res.Bundle = shard.BundleEnded
	}
	if res.Bundle == shard.BundleEnded {
		c.TellGroup(ctx, group, &shard.Resolve{Txn: shard.Txn{Home: b.Home, Bundle: b.At}, State: shard.BundleEnded})
		return
	}
	c.TellGroups(ctx, int(b.Home), b.At)
}

func (c *Coordinator) logWait(group int, bundle uint32, err error) {
	if c.ctx.Err() == nil {
		c.log.Debug("usher: a reservation over several groups is not complete yet; retrying", "group", group, "bundle", bundle, "err", err)
	}
}
