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

// TellGroups tells the state of a bundle to the groups that have not acknowledged it, and to those in again. Until then they keep
// their seats as they are. The job on the home's leader retries what fails.
func (c *Coordinator) TellGroups(ctx context.Context, home int, number uint32, again ...int) {
	ctx, cancel := context.WithTimeout(replicas.WithoutCaller(context.WithoutCancel(ctx)), tellTimeout)
	defer cancel()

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

		msg := *common
		msg.Parts = partsIn(&bundle, group)
		if bundle.State == shard.BundleCancelled && !c.tellMissedBooking(ctx, int(group), msg) {
			return
		}
		if !c.TellGroup(ctx, int(group), &msg) {
			return
		}

		ack := propose.NewRequest()
		ack.Cmd = &shard.Ack{Bundle: number, Group: group, State: bundle.State}
		if _, err := c.replicas.Propose(ctx, home, ack, retryable); err != nil {
			c.logWait(home, number, err)
			return
		}
	}
}

func partsIn(bundle *shard.BundleInfo, group uint16) (parts []shard.Part) {
	for _, part := range bundle.Parts {
		if part.Group == group {
			parts = append(parts, shard.Part{Event: part.Event, Hold: part.Hold, Amount: part.Amount})
		}
	}
	return parts
}

// fillState sets what all groups are told. Expiry and payment are read from the bundle's first part, which is in the home.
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

// TellGroup returns false if the group did not store the state.
func (c *Coordinator) TellGroup(ctx context.Context, group int, msg *shard.Resolve) bool {
	_, err := c.replicas.Commit(ctx, group, msg)
	if err != nil {
		c.logWait(group, msg.Txn.Bundle, err)
	}
	return err == nil
}

// tellMissedBooking tells a group of a booking that was cancelled before the group heard of it. Without a record to cancel, the
// booking would lack this part's tickets and tax, and the event's report its share of the money. It returns false if the group
// did not store it.
func (c *Coordinator) tellMissedBooking(ctx context.Context, group int, msg shard.Resolve) bool {
	var joined shard.BundleInfo
	_ = c.replicas.Reader(group).View(func(s *shard.State) { joined, _ = s.JoinedBundle(msg.Txn) }) // if the read fails, so does TellGroup below
	if joined.State == shard.BundleBooked || joined.State == shard.BundleCancelled {
		return true
	}
	msg.State = shard.BundleBooked
	return c.TellGroup(ctx, group, &msg)
}

func (c *Coordinator) TellOfHold(ctx context.Context, group int, event, hold uint32) {
	c.tellPending(ctx, group, event, func(ev *inventory.Event) (uint32, bool) {
		_, bundle, ok := ev.HoldState(hold)
		return bundle, ok
	})
}

// TellOfHolds first looks all holds up together, because few have a bundle.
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

// tellPending calls TellGroups if a group has not acknowledged the state of a hold's or a booking's bundle. bundleOf returns 0
// for a record without a bundle.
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
