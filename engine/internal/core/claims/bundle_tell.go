package claims

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file tells the groups of a bundle what has become of it. A bundle links the holds of a reservation over several Raft groups,
// with one part for each event. It is committed, booked, ended or cancelled in one group, its home. The other groups keep their
// seats as they are until they have been told.

// TellGroups tells the state of a bundle to the groups that have not acknowledged it, and stores each acknowledgement in the home's
// log. The groups in again are told even if they have acknowledged it. The job on the home's leader retries what fails.
func (c *Coordinator) TellGroups(ctx context.Context, home int, number uint32, again ...int) {
	ctx, cancel := context.WithTimeout(replicas.WithoutCaller(context.WithoutCancel(ctx)), tellTimeout)
	defer cancel()

	// Read the bundle's state from this node's replica of the home.
	if err := c.replicas.AwaitWrites(ctx, home); err != nil {
		c.logWait(home, number, err)
		return
	}
	var bundle shard.BundleInfo
	common := &shard.Resolve{Txn: shard.Txn{Home: uint16(home), Bundle: number}}
	err := c.replicas.Reader(home).View(func(s *shard.State) {
		bundle, _ = s.Bundle(number)
		fillState(s, &bundle, common)
	})
	if err != nil || bundle.State == shard.BundleOpen {
		return
	}

	// Tell each group that has not acknowledged the state (Pending), and each group in again.
	groups := slices.Clip(bundle.Pending)
	for _, group := range again {
		if !slices.Contains(groups, uint16(group)) {
			groups = append(groups, uint16(group))
		}
	}
	for _, group := range groups {
		// A group may stay halted for a long time, and the remaining groups must not wait for it.
		if c.replicas.Halted(int(group)) {
			continue
		}

		// Send the group the state, with its own parts.
		msg := *common
		msg.Parts = partsIn(&bundle, group)
		if bundle.State == shard.BundleCancelled && !c.tellMissedBooking(ctx, int(group), msg) {
			return
		}
		if !c.TellGroup(ctx, int(group), &msg) {
			return
		}

		// Record in the home that the group knows.
		ack := propose.NewRequest()
		ack.Cmd = &shard.Ack{Bundle: number, Group: group, State: bundle.State}
		if _, err := c.replicas.Propose(ctx, home, ack, retryable); err != nil {
			c.logWait(home, number, err)
			return
		}
	}
}

// partsIn returns the parts of a bundle that are in one group, in the form in which that group is told of them.
func partsIn(bundle *shard.BundleInfo, group uint16) (parts []shard.Part) {
	for _, part := range bundle.Parts {
		if part.Group == group {
			parts = append(parts, shard.Part{Event: part.Event, Hold: part.Hold, Amount: part.Amount})
		}
	}
	return parts
}

// fillState copies into the message out what all groups are told: the bundle's state, whether its hold expired and, if it was booked,
// its payment. The last two are read from the bundle's first part, which is in the home.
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

// tellMissedBooking handles a bundle that was booked and then cancelled before a group heard of the booking. It tells the group of the
// booking first, so that the group has a record to cancel. Without that record, the booking would lack this part's tickets and tax, and
// the event's report would lack its share of the money. It returns false if the group did not store it.
func (c *Coordinator) tellMissedBooking(ctx context.Context, group int, msg shard.Resolve) bool {
	var joined shard.BundleInfo
	_ = c.replicas.Reader(group).View(func(s *shard.State) { joined, _ = s.JoinedBundle(msg.Txn) }) // if the read fails, so does TellGroup below
	if joined.State == shard.BundleBooked || joined.State == shard.BundleCancelled {
		return true
	}
	msg.State = shard.BundleBooked
	return c.TellGroup(ctx, group, &msg)
}

// TellOfHold finds the bundle of a hold, if it has one, and sends the bundle's new state to its other
// groups.
func (c *Coordinator) TellOfHold(ctx context.Context, group int, event, hold uint32) {
	c.tellPending(ctx, group, event, func(ev *inventory.Event) (uint32, bool) {
		_, bundle, ok := ev.HoldState(hold)
		return bundle, ok
	})
}

// TellOfHolds sends the new state of released holds of one group to the other groups of their bundles. Few holds have a bundle, so
// it first looks them all up together.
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

// TellOfBooking finds the bundle of a booking, if it has one, and sends the bundle's new state to its other groups.
func (c *Coordinator) TellOfBooking(ctx context.Context, group int, event, booking uint32) {
	c.tellPending(ctx, group, event, func(ev *inventory.Event) (uint32, bool) {
		info, ok := ev.BookingInfo(booking)
		return info.Bundle, ok
	})
}

// AwaitEnd tells all groups of an ended hold that it has ended. It returns an error while some group does not know that yet, since the
// seats are still held there.
func (c *Coordinator) AwaitEnd(ctx context.Context, group int, event, hold uint32) error {
	var bundle shard.BundleInfo
	read := func(s *shard.State) {
		_, number, _ := s.Event(event).HoldState(hold)
		bundle, _ = s.Bundle(number)
	}
	if err := c.replicas.Reader(group).View(read); err != nil || len(bundle.Pending) == 0 {
		return err
	}

	c.TellGroups(ctx, group, bundle.Number)
	if err := errors.Join(c.replicas.AwaitWrites(ctx, group), c.replicas.Reader(group).View(read)); err != nil {
		return err
	}
	if len(bundle.Pending) > 0 {
		return errors.New("usher: not all groups know yet that the hold has ended")
	}
	return nil
}

// tellPending calls TellGroups if a group of a record's bundle has not acknowledged its state. bundleOf looks up the record, which is
// a hold or a booking. It returns the number of the record's bundle, or 0, and whether this replica knows the record.
func (c *Coordinator) tellPending(ctx context.Context, group int, event uint32, bundleOf func(*inventory.Event) (bundle uint32, known bool)) {
	var bundle uint32
	known := false
	mustTell := false
	read := func(s *shard.State) {
		bundle, known = bundleOf(s.Event(event))
		info, ok := s.Bundle(bundle)
		mustTell = ok && len(info.Pending) > 0
	}
	if err := c.replicas.Reader(group).View(read); err != nil {
		return
	}
	if known && bundle == 0 {
		return // A record without a bundle never gets one, so the usual case needs no wait for this replica.
	}

	// Read again once this replica shows the latest write. If that fails, the job on the group's leader tells the groups.
	if err := c.replicas.AwaitWrites(ctx, group); err != nil {
		return
	}
	if err := c.replicas.Reader(group).View(read); err == nil && mustTell {
		c.TellGroups(ctx, group, bundle)
	}
}
