package seats

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// This is the model of the Claim command. A claim has one "item" for each event, which names seats or asks for the best available. It
// gets all its items or none. With Any it gets only the first possible item, and with Same it gets the same seats at every event. A claim
// with a Txn prepares this group's share of a multi-event hold, a "bundle".

// itemSeats is what one item of a claim gets.
type itemSeats struct {
	item  int
	seats []uint32
}

// claim applies a claim to the model, and writes the expected result into out.
func (m *Model) claim(now int64, c *shard.Claim, out *shard.Result) {
	if out.Err = m.checkClaim(c); out.Err != nil {
		return
	}

	// A retry gets the stored result. The first item's event keeps the idempotency key.
	home := m.event(c.Items[0].Event, out)
	if home.replay(now, &c.Key, out) {
		if c.Any && out.Err == nil && int(out.Count) < len(c.Items) {
			out.Event = c.Items[out.Count].Event
		}
		return
	}
	if m.replayTxn(c, out) {
		return
	}

	// A claim that depends on more than its own seats first ends the event's expired holds.
	for i := range c.Items {
		if it := &c.Items[i]; c.Buyer || searches(it) || it.Orphans != seating.OrphansAllow || m.Events[it.Event].needsWholeEvent(it.Seats) {
			m.endDue(now, m.Events[it.Event])
		}
	}
	m.event(home.No, out)

	// Choose the seats, and grant them unless something is refused.
	picks := m.choose(now, c, out)
	if out.Err == nil {
		out.Err = home.refuseKey(&c.Key)
	}
	if out.Err != nil {
		for i := range out.Conflicts {
			f := &out.Conflicts[i]
			m.Events[c.Items[f.Item].Event].markUndecided(f)
		}
		return
	}
	m.grantAll(now, c, picks, out)
	home.remember(now, &c.Key, out)
}

// searches reports whether an item may need a search: for the best seats, or for substitutes.
func searches(it *inventory.Item) bool { return it.Best != nil || it.IfGone != inventory.GoneRefuse }

// checkClaim makes the checks of a claim that need no event.
func (m *Model) checkClaim(c *shard.Claim) error {
	switch {
	case len(c.Items) < 1 || len(c.Items) > shard.MaxItems, c.Any && c.Same, c.Same && c.Items[0].Best == nil:
		return inventory.ErrBadRequest
	case len(c.Adjacent) > 0 && !c.Same:
		return inventory.ErrBadRequest
	case c.Txn != shard.Txn{} && (c.Any || !c.Key.IsZero() || c.Txn.Bundle == 0 || c.Txn.Home > shard.MaxGroups):
		return inventory.ErrBadRequest
	}
	total := uint32(0)
	seen := map[uint32]bool{}
	for i := range c.Items {
		it := &c.Items[i]
		if int(it.Event) >= len(m.Events) {
			return shard.ErrUnknownEvent
		}
		n := people(it.Seats)
		if it.Best != nil {
			n += uint32(it.Best.Quantity)
		}
		total += n
		if seen[it.Event] || isBadItem(it) || n > seating.MaxSeatsPerHold || !c.Any && total > seating.MaxSeatsPerHold {
			return inventory.ErrBadRequest
		}
		seen[it.Event] = true
	}
	return nil
}

// isBadItem reports whether an item contradicts itself.
func isBadItem(it *inventory.Item) bool {
	if it.IfGone > inventory.GoneSuggest || it.Orphans > seating.OrphansForbid || it.Versions != nil && len(it.Versions) != len(it.Seats) {
		return true
	}
	if it.Best == nil {
		return len(it.Seats) == 0
	}
	return !endsInAreas(it.Seats) || it.IfGone != inventory.GoneRefuse || it.Versions != nil || it.IfSince ||
		it.Best.Apart && it.Best.Quantity > inventory.MaxApart
}

// endsInAreas reports whether a list has only areas, or is empty.
func endsInAreas(list []uint32) bool {
	return len(list) == 0 || isArea(list[len(list)-1]) && len(seatsIn(list)) == 0
}

// choose finds seats for all items, or with Any for the first possible one.
func (m *Model) choose(now int64, c *shard.Claim, out *shard.Result) (picks []itemSeats) {
	var together []uint32
	if c.Same {
		together = m.sameSeats(now, c, out)
		if out.Err != nil {
			return nil
		}
	}
	var first error               // with Any, the claim fails with the error of its first item
	var details inventory.Outcome // the outcome that came with that error
	for i := range c.Items {
		e := m.Events[c.Items[i].Event]
		before := len(out.Conflicts)
		seats, err := m.chooseItem(now, e, c, i, together, out)
		for k := before; k < len(out.Conflicts); k++ {
			out.Conflicts[k].Item = uint16(i)
		}
		switch {
		case err == nil && c.Any:
			out.Conflicts = nil
			out.Granted = nil
			return []itemSeats{{i, seats}}
		case err == nil:
			picks = append(picks, itemSeats{i, seats})
		case !c.Any:
			m.event(e.No, out)
			out.Err = err
			return nil
		case first == nil:
			first = err
			details = out.Outcome
		}
	}
	if first != nil {
		out.Count, out.Number = details.Count, details.Number
	}
	out.Err = first
	return picks
}

// terms is what a claim asks of one event.
type terms struct {
	ttl            int64
	holder         string
	admitted       bool
	buyer          bool
	channel        int             // the channel's number, from 1, or 0 for the general sale
	orphans        seating.Orphans // the claim's own policy
	orphansChecked bool            // the seats come from a search that has already applied the policy
}

// refuseItem makes the checks that do not depend on the seats' status.
func (e *ModelEvent) refuseItem(now int64, c *shard.Claim, it *inventory.Item) (terms, error) {
	a := terms{ttl: c.TTL, holder: string(c.Holder), admitted: c.Admitted, buyer: c.Buyer, orphans: it.Orphans}
	var err error
	if len(it.Seats) > 0 {
		err = e.checkSeats(it.Seats, seating.MaxSeatsPerHold)
	}
	if err == nil {
		err = e.refuseTerms(now, &a)
	}
	if err == nil && it.Channel != [16]byte{} {
		a.channel = 1 + slices.IndexFunc(e.Channels, func(ch ModelChannel) bool { return ch.Hash == it.Channel })
		if a.channel == 0 {
			err = inventory.ErrUnknownChannel
		}
	}
	if err != nil || !searches(it) {
		return a, err
	}
	if e.Plan == nil {
		return a, inventory.ErrNoPlan
	}
	if it.Best != nil && !e.house(0).fits(it.Best) {
		return a, inventory.ErrBadRequest
	}
	return a, nil
}

// chooseItem returns the seats for item i of a claim, or why it is refused. together holds the common seats of a claim with Same.
func (m *Model) chooseItem(now int64, e *ModelEvent, c *shard.Claim, i int, together []uint32, out *shard.Result) ([]uint32, error) {
	it := &c.Items[i]
	a, err := e.refuseItem(now, c, it)
	if err != nil {
		return nil, err
	}
	policy := max(e.Create.Rules.Orphans, it.Orphans)
	wanted := seatsIn(it.Seats)
	areas := it.Seats[len(wanted):]
	switch {
	case together != nil:
		seats := append(slices.Clone(together), areas...)
		return seats, e.refuseExactly(now, seats, &a, out)
	case it.Best != nil:
		found := e.house(a.channel).best(it.Best, policy)
		if found == nil {
			return nil, e.refuseUnavailable(now, areas, 0, out)
		}
		a.orphansChecked = true
		seats := append(found, areas...)
		return seats, e.refuseExactly(now, seats, &a, out)
	}

	// The item names its seats. They must be unchanged since the caller read them, and taken ones may be substituted.
	if err := e.refuseChanged(it, out); err != nil {
		return nil, err
	}
	if it.IfGone == inventory.GoneRefuse || len(wanted) == 0 {
		return it.Seats, e.refuseExactly(now, it.Seats, &a, out)
	}
	got := e.house(a.channel).substitutes(wanted, policy)
	if got == nil {
		return nil, e.refuseUnavailable(now, it.Seats, a.channel, out)
	}
	seats := append(slices.Clone(got), areas...)
	a.orphansChecked = !slices.Equal(got, wanted)
	if a.orphansChecked && it.IfGone == inventory.GoneSuggest {
		out.Granted = append(out.Granted, inventory.Granted{Event: e.No, Version: e.Version(), Seats: seats})
		return nil, e.refuseUnavailable(now, it.Seats, a.channel, out)
	}
	return seats, e.refuseExactly(now, seats, &a, out)
}

// refuseUnavailable returns ErrSeatsUnavailable and lists the seats that are not available.
func (e *ModelEvent) refuseUnavailable(now int64, seats []uint32, channel int, out *shard.Result) error {
	out.Conflicts = append(out.Conflicts, e.conflicts(now, seats, channel)...)
	return inventory.ErrSeatsUnavailable
}

// refuseChanged lists the seats that have changed since the holder read them.
func (e *ModelEvent) refuseChanged(it *inventory.Item, out *shard.Result) (err error) {
	for i, what := range it.Seats {
		at := uint64(0)
		st := inventory.Available
		if no, _, area := inventory.SplitCode(what); area {
			at = e.changedAt(inventory.AreaCode(no, 0))
		} else {
			at, st = e.Seats[what].Changed, e.Seats[what].Status
		}
		if it.Versions != nil && it.Versions[i] != at || it.IfSince && at > it.Since {
			out.Conflicts = append(out.Conflicts, inventory.Conflict{Seat: what, Status: st, Version: at})
			err = inventory.ErrVersionConflict
		}
	}
	return err
}

// sameSeats returns the best seats that are free at all the claim's events.
func (m *Model) sameSeats(now int64, c *shard.Claim, out *shard.Result) []uint32 {
	first := m.Events[c.Items[0].Event]
	var nights *house
	policy := seating.OrphansAllow

	// Intersect the free seats of all events, and use the strictest policy on orphans.
	for i := range c.Items {
		it := &c.Items[i]
		e := m.event(it.Event, out)
		if it.Best == nil || e.Create.Plan != first.Create.Plan {
			out.Err = inventory.ErrBadRequest
			return nil
		}
		a, err := e.refuseItem(now, c, it)
		if out.Err = err; err != nil {
			return nil
		}
		policy = max(policy, e.Create.Rules.Orphans, it.Orphans)
		h := e.house(a.channel)
		for s := range h.free {
			h.free[s] = h.free[s] && (nights == nil || nights.free[s])
		}
		nights = h
	}

	// The search prefers seats that are already taken in the adjacent events.
	m.event(first.No, out)
	for _, no := range c.Adjacent {
		if int(no) < len(m.Events) && m.Events[no].Create.Plan == first.Create.Plan {
			nights.adjacent = append(nights.adjacent, m.Events[no].house(0))
		}
	}
	seats := nights.best(c.Items[0].Best, policy)
	if seats == nil {
		out.Err = inventory.ErrSeatsUnavailable
	}
	return seats
}

// house returns the seats that a claim with this channel can have.
func (e *ModelEvent) house(channel int) *house {
	h := &house{spec: e.Plan, free: make([]bool, len(e.Seats))}
	for i, s := range e.Seats {
		h.free[i] = s.Status == inventory.Available || channel != 0 && s.Channel == channel && s.Status == inventory.Blocked
	}
	return h
}

// grantAll creates a hold for each pick. All of them get the same end, and several holds or a Txn make a bundle.
func (m *Model) grantAll(now int64, c *shard.Claim, picks []itemSeats, out *shard.Result) {
	ends := now + c.TTL
	for _, k := range picks {
		ends = min(ends, now+m.Events[c.Items[k.item].Event].capTTL(c.TTL))
	}
	var b *ModelBundle
	switch {
	case c.Txn == shard.Txn{} && len(picks) > 1:
		b = m.newBundle(ModelBundle{State: shard.BundleHeld})
	case c.Txn != shard.Txn{}:
		ends = undecidedEnd
		b = m.bundle(c.Txn.Bundle)
		if c.Txn.Home != 0 {
			b = m.newBundle(ModelBundle{State: shard.BundleOpen, Home: c.Txn.Home, At: c.Txn.Bundle, Since: now})
		}
	}
	var parts []ModelPart
	for _, k := range picks {
		e := m.Events[c.Items[k.item].Event]
		h := m.grant(now, e, ModelHold{Seats: slices.Clone(k.seats), Holder: string(c.Holder), Ends: ends, Lease: c.Lease, Buyer: c.Buyer, Bundle: b})
		parts = append(parts, ModelPart{Part: shard.Part{Event: e.No, Hold: h.Number}, Hold: h})
		out.Granted = append(out.Granted, inventory.Granted{Event: e.No, Hold: h.Number, Token: e.token(h.Number), Version: e.Version(), Seats: h.Seats})
		if len(parts) == 1 {
			out.Event = e.No
			e.answerHold(h, ends, out)
		}
	}
	out.Count = uint32(picks[0].item)
	if b != nil {
		b.Parts = append(b.Parts, parts...)
	}
}
