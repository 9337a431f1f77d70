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

// This file has the background job that finishes bundles whose coordinator has crashed or is stuck. A bundle links the holds of a
// reservation over several Raft groups. Its home, the group of its first event, decides whether it is committed, and the other
// groups are then told (bundle_tell.go). bundle_reserve.go describes how a bundle is made.
//
// A group's own state refers to that group as ownGroup. "Log time" is the clock that a group's log entries carry, in unix ms.

// Start starts the job that completes the unfinished bundles of a group that this process leads.
func (c *Coordinator) Start(term *jobs.Runner, g *raftfsm.Group) {
	var seen map[uint32]bool
	term.Poll(finishEvery, func() (next time.Duration) {
		seen, next = c.Finish(term.Context(), g, seen)
		return next
	})
}

const (
	// finishEvery is the interval between the job's scans.
	finishEvery = 500 * time.Millisecond
	// WaitToAsk is how long a group that is not the home keeps an undecided bundle before it asks
	// the home, in the group's log time. It is longer than the home waits.
	WaitToAsk = waitToDecide + 5*time.Second
	// tellTimeout bounds the time for one bundle, so that a stuck bundle delays neither the others nor
	// a caller whose reservation is already decided.
	tellTimeout = 2 * time.Second
)

// Finish takes the next step for each unfinished bundle of a group. seen holds the numbers of those bundles, and the caller passes it to
// the next call in the parameter before. A bundle that is not in before is usually skipped once, because its coordinator is probably
// still at work. next is the time until there is more work: 0 if a bundle was skipped, and otherwise jobs.Never.
func (c *Coordinator) Finish(ctx context.Context, g *raftfsm.Group, before map[uint32]bool) (seen map[uint32]bool, next time.Duration) {
	var busy []shard.BundleInfo
	_ = g.View(func(s *shard.State) { busy = s.BusyBundles(nil) }) // a halted replica has none
	seen = make(map[uint32]bool, len(busy))
	next = jobs.Never
	for i := range busy {
		b := &busy[i]
		seen[b.Number] = true
		isNew := !before[b.Number]
		if isNew && !endedAfterCommit(b) {
			next = 0
			continue
		}
		if ctx.Err() == nil {
			c.advanceBundle(ctx, g.No(), b, g.Now())
		}
	}
	return seen, next
}

// endedAfterCommit reports whether a bundle was committed and has ended since, for example because its hold expired. No coordinator is at
// work on an expired bundle, and the other groups keep its seats until this job tells them. So Finish must not skip it. The commit adds
// the other groups' holds to Parts, which is how the function recognizes a committed bundle.
func endedAfterCommit(b *shard.BundleInfo) bool {
	return b.State == shard.BundleEnded && slices.ContainsFunc(b.Parts, func(p shard.Part) bool { return p.Group != ownGroup })
}

// advanceBundle takes the next step for a bundle of a group. now is the group's log time, in unix ms.
func (c *Coordinator) advanceBundle(ctx context.Context, group int, b *shard.BundleInfo, now int64) {
	ctx, cancel := context.WithTimeout(ctx, tellTimeout)
	defer cancel()

	undecided := b.State == shard.BundleOpen
	switch {
	case undecided && b.Home != ownGroup:
		// Another group is the home. It is asked once it has had time to decide.
		beganHere := b.Since
		if beganHere+WaitToAsk.Milliseconds() <= now {
			c.askHome(ctx, group, b)
		}
	case undecided:
		// This group is the home, and gives the bundle up at its deadline.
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

// askHome asks the home for the state of a bundle in which this group takes part, and sends the
// state to the group. The home gives up the bundle if it is overdue. A bundle that the home does not know
// has ended long ago, or its start was lost from the log.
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

// logWait logs that a step for a bundle has failed and will be retried, unless the engine is closing.
func (c *Coordinator) logWait(group int, bundle uint32, err error) {
	if c.ctx.Err() == nil {
		c.log.Debug("usher: a reservation over several groups is not complete yet; retrying", "group", group, "bundle", bundle, "err", err)
	}
}
