package claims

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file completes or aborts bundles. A bundle links the holds of a reservation over several groups. Its home, the group of the
// first event, decides it, and the other groups are then told. bundle_reserve.go has the overview.

const (
	finishEvery = 500 * time.Millisecond
	// WaitToAsk is how long a group that is not the home keeps an undecided bundle before it asks
	// the home, in the group's log time. It is longer than the home waits.
	WaitToAsk = waitToDecide + 5*time.Second
	// tellTimeout bounds the time for one bundle, so that a stuck bundle delays neither the others nor
	// a caller whose reservation is already decided.
	tellTimeout = 2 * time.Second
)

// Start starts the job that completes the unfinished bundles of a group that this process leads.
func (c *Coordinator) Start(term *jobs.Runner, g *raftfsm.Group) {
	var seen map[uint32]bool
	term.Poll(finishEvery, func() (next time.Duration) {
		seen, next = c.Finish(term.Context(), g, seen)
		return next
	})
}

// Finish takes the next step for each unfinished bundle of a group, and returns the numbers of all of them. before is the
// result of the previous call. A bundle that is not in before is usually skipped, because its coordinator is probably
// still at work; next is then 0.
func (c *Coordinator) Finish(ctx context.Context, g *raftfsm.Group, before map[uint32]bool) (seen map[uint32]bool, next time.Duration) {
	var busy []shard.BundleInfo
	_ = g.View(func(s *shard.State) { busy = s.BusyBundles(nil) }) // a halted replica has none
	seen = make(map[uint32]bool, len(busy))
	next = jobs.Never
	for i := range busy {
		b := &busy[i]
		seen[b.Number] = true
		if !before[b.Number] && !endedAfterCommit(b) {
			next = 0
		} else if ctx.Err() == nil {
			c.advanceBundle(ctx, g.No(), b, g.Now())
		}
	}
	return seen, next
}

// endedAfterCommit reports whether a bundle was committed and has ended since. If it expired, only the job
// tells the other groups, which keep its seats until then, so Finish does not skip it. If it was
// given up before the commit, its coordinator tells them. Such a bundle lists only the holds of its
// home.
func endedAfterCommit(b *shard.BundleInfo) bool {
	return b.State == shard.BundleEnded && slices.ContainsFunc(b.Parts, func(p shard.Part) bool { return p.Group != 0 })
}

// advanceBundle takes the next step for a bundle.
func (c *Coordinator) advanceBundle(ctx context.Context, group int, b *shard.BundleInfo, now int64) {
	ctx, cancel := context.WithTimeout(ctx, tellTimeout)
	defer cancel()
	switch {
	case b.Home != 0 && b.State == shard.BundleOpen: // undecided, and another group is the home; Since is when it began
		if b.Since+WaitToAsk.Milliseconds() <= now {
			c.askHome(ctx, group, b)
		}
	case b.State == shard.BundleOpen: // undecided, and this group is the home; Since is its deadline
		if b.Since <= now {
			if _, err := c.Decide(ctx, group, &shard.Decide{Bundle: b.Number, Late: true}); err != nil {
				c.logWait(group, b.Number, err)
			}
		}
	default:
		c.TellGroups(ctx, group, b.Number)
	}
}

func (c *Coordinator) logWait(group int, bundle uint32, err error) {
	if c.ctx.Err() == nil {
		c.log.Debug("usher: a reservation over several groups is not complete yet; retrying", "group", group, "bundle", bundle, "err", err)
	}
}

// askHome asks the home for the state of a bundle in which this group takes part, and sends the
// state to the group. The home gives up the bundle if it is overdue. A bundle that the home does not know
// has ended long ago, or its start was lost from the log.
func (c *Coordinator) askHome(ctx context.Context, group int, b *shard.BundleInfo) {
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

// TellGroups tells a bundle's state to the groups that have not acknowledged it, and stores each
// acknowledgement in the home's log. The leader's job retries what fails. The groups in again are
// told even if they have acknowledged it.
func (c *Coordinator) TellGroups(ctx context.Context, home int, number uint32, again ...int) {
	ctx, cancel := context.WithTimeout(replicas.WithoutCaller(context.WithoutCancel(ctx)), tellTimeout)
	defer cancel()
	if err := c.replicas.AwaitWrites(ctx, home); err != nil {
		c.logWait(home, number, err)
		return
	}
	var b shard.BundleInfo
	msg := &shard.Resolve{Txn: shard.Txn{Home: uint16(home), Bundle: number}}
	err := c.replicas.Reader(home).View(func(s *shard.State) {
		b, _ = s.Bundle(number)
		fillState(s, &b, msg)
	})
	if err != nil || b.State == shard.BundleOpen {
		return
	}
	groups := slices.Clip(b.Pending)
	for _, g := range again {
		if !slices.Contains(groups, uint16(g)) {
			groups = append(groups, uint16(g))
		}
	}
	for _, g := range groups {
		one := *msg
		one.Parts = nil
		for _, p := range b.Parts {
			if p.Group == g {
				one.Parts = append(one.Parts, shard.Part{Event: p.Event, Hold: p.Hold, Amount: p.Amount})
			}
		}
		if c.replicas.Halted(int(g)) {
			continue // it may be for long, and the other groups keep their seats until they are told
		}
		if b.State == shard.BundleCancelled && !c.tellMissedBooking(ctx, int(g), one) {
			return
		}
		if !c.TellGroup(ctx, int(g), &one) {
			return
		}
		r := propose.NewRequest()
		r.Cmd = &shard.Ack{Bundle: number, Group: g, State: b.State}
		if _, err := c.replicas.Propose(ctx, home, r, true); err != nil {
			c.logWait(home, number, err)
			return
		}
	}
}

// tellMissedBooking makes a group book its part of a cancelled bundle, unless it has done so. Without that record, the booking would
// lack the part's tickets and tax, and the event's report its share of the money. It returns false as TellGroup does.
func (c *Coordinator) tellMissedBooking(ctx context.Context, group int, msg shard.Resolve) bool {
	var joined shard.BundleInfo
	_ = c.replicas.Reader(group).View(func(s *shard.State) { joined, _ = s.JoinedBundle(msg.Txn) }) // TellGroup fails too
	if joined.State == shard.BundleBooked || joined.State == shard.BundleCancelled {
		return true
	}
	msg.State = shard.BundleBooked
	return c.TellGroup(ctx, group, &msg)
}

// fillState sets out's state, whether the hold expired and, if the bundle was booked, its payment.
func fillState(s *shard.State, b *shard.BundleInfo, out *shard.Resolve) {
	out.State = b.State
	if len(b.Parts) == 0 {
		return
	}
	ev := s.Event(b.Parts[0].Event)
	if info, ok := ev.HoldInfo(b.Parts[0].Hold); ok {
		out.Expired = info.State == inventory.HoldExpired
	}
	if info, ok := ev.BookingInfo(b.Parts[0].Booking); ok {
		out.Currency = info.Currency
		out.Payment = []byte(info.Payment)
	}
}

// TellGroup tells one group the state of a bundle. It returns false if the group did not store it.
func (c *Coordinator) TellGroup(ctx context.Context, group int, msg *shard.Resolve) bool {
	_, err := c.replicas.Commit(ctx, group, msg)
	if err != nil {
		c.logWait(group, msg.Txn.Bundle, err)
	}
	return err == nil
}

// TellOfHold finds the bundle of a hold, if it has one, and sends the bundle's new state to its other
// groups.
func (c *Coordinator) TellOfHold(ctx context.Context, group int, event, hold uint32) {
	c.tellPending(ctx, group, event, func(ev *inventory.Event) (uint32, bool) {
		_, bundle, ok := ev.HoldState(hold)
		return bundle, ok
	})
}

// TellOfHolds is TellOfHold for many releases of one group. Few holds have a bundle, and all are looked up together.
func (c *Coordinator) TellOfHolds(ctx context.Context, group int, holds []shard.Release) {
	var maybeBundled []shard.Release
	read := func(s *shard.State) {
		for _, h := range holds {
			if _, bundle, known := s.Event(h.Event).HoldState(h.Hold); !known || bundle != 0 {
				maybeBundled = append(maybeBundled, h)
			}
		}
	}
	if len(holds) == 0 || c.replicas.Reader(group).View(read) != nil {
		return
	}
	var wg sync.WaitGroup
	for _, h := range maybeBundled {
		wg.Go(func() { c.TellOfHold(ctx, group, h.Event, h.Hold) })
	}
	wg.Wait()
}

// TellOfBooking is TellOfHold for a booking.
func (c *Coordinator) TellOfBooking(ctx context.Context, group int, event, booking uint32) {
	c.tellPending(ctx, group, event, func(ev *inventory.Event) (uint32, bool) {
		info, ok := ev.BookingInfo(booking)
		return info.Bundle, ok
	})
}

// tellPending calls TellGroups if a group of the bundle has not acknowledged its state. A hold or
// booking without a bundle never gets one, so tellPending returns for it without waiting until this
// replica shows the latest write.
func (c *Coordinator) tellPending(ctx context.Context, group int, event uint32, bundleOf func(*inventory.Event) (bundle uint32, known bool)) {
	var bundle, number uint32
	known := false
	read := func(s *shard.State) {
		number = 0
		bundle, known = bundleOf(s.Event(event))
		if b, ok := s.Bundle(bundle); ok && len(b.Pending) > 0 {
			number = b.Number
		}
	}
	if err := c.replicas.Reader(group).View(read); err != nil || known && bundle == 0 {
		return
	}
	if err := c.replicas.AwaitWrites(ctx, group); err != nil {
		return // the job on the group's leader tells them
	}
	if err := c.replicas.Reader(group).View(read); err == nil && number != 0 {
		c.TellGroups(ctx, group, number)
	}
}
