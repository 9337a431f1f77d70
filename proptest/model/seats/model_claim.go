package seats

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

type itemSeats struct {
	item  int
	seats []uint32
}

func (m *Model) claim(now int64, c *shard.Claim, out *shard.Result) {
	if out.Err = m.checkClaim(c); out.Err != nil {
		return
	}

	// The first item's event keeps the idempotency key. With Any, the stored Count is the index of the granted item.
	keyEvent := m.event(c.Items[0].Event, out)
	if keyEvent.replay(now, &c.Key, out) {
		if c.Any && out.Err == nil && int(out.Count) < len(c.Items) {
			out.Event = c.Items[out.Count].Event
		}
		return
	}

	if m.replayTxn(c, out) {
		return
	}

	// A claim that depends on more than its own seats first ends all expired holds of its event.
	for i := range c.Items {
		it := &c.Items[i]
		looksAtOtherSeats := c.Buyer || searches(it) || it.Orphans != seating.OrphansAllow
		if looksAtOtherSeats || m.Events[it.Event].needsWholeEvent(it.Seats) {
			m.endDue(now, m.Events[it.Event])
		}
	}
	m.event(keyEvent.No, out)

	picks := m.choose(now, c, out)
	if out.Err == nil {
		out.Err = keyEvent.refuseKey(&c.Key)
	}
	if out.Err != nil {
		for i := range out.Conflicts {
			conflict := &out.Conflicts[i]
			m.Events[c.Items[conflict.Item].Event].markUndecided(conflict)
		}
		return
	}
	m.grantAll(now, c, picks, out)
	keyEvent.remember(now, &c.Key, out)
}

func searches(it *inventory.Item) bool { return it.Best != nil || it.IfGone != inventory.GoneRefuse }

// checkClaim makes the checks of a claim that need no event.
func (m *Model) checkClaim(c *shard.Claim) error {
	if hasBadOptions(c) {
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
		if seen[it.Event] || isBadItem(it) {
			return inventory.ErrBadRequest
		}

		// With Any only one item is granted, so the limit applies to each item.
		totalTooHigh := !c.Any && total > seating.MaxSeatsPerHold
		if n > seating.MaxSeatsPerHold || totalTooHigh {
			return inventory.ErrBadRequest
		}
		seen[it.Event] = true
	}
	return nil
}

func hasBadOptions(c *shard.Claim) bool {
	switch {
	case len(c.Items) < 1 || len(c.Items) > shard.MaxItems:
		return true
	case c.Same && c.Any:
		return true
	case c.Same && c.Items[0].Best == nil:
		return true
	case len(c.Adjacent) > 0 && !c.Same:
		return true
	case c.Txn == shard.Txn{}:
		return false
	}

	badTxn := c.Txn.Bundle == 0 || c.Txn.Home > shard.MaxGroups
	return badTxn || c.Any || !c.Key.IsZero()
}

func isBadItem(it *inventory.Item) bool {
	unknownPolicy := it.IfGone > inventory.GoneSuggest || it.Orphans > seating.OrphansForbid
	versionsMismatch := it.Versions != nil && len(it.Versions) != len(it.Seats)
	if unknownPolicy || versionsMismatch {
		return true
	}
	if it.Best == nil {
		return len(it.Seats) == 0
	}

	namesSeats := len(seatsIn(it.Seats)) > 0
	optionsForNamedSeats := it.IfGone != inventory.GoneRefuse || it.Versions != nil || it.IfSince
	tooManyApart := it.Best.Apart && it.Best.Quantity > inventory.MaxApart
	return namesSeats || optionsForNamedSeats || tooManyApart
}

func (m *Model) choose(now int64, c *shard.Claim, out *shard.Result) (picks []itemSeats) {
	var together []uint32
	if c.Same {
		together = m.sameSeats(now, c, out)
		if out.Err != nil {
			return nil
		}
	}
	var firstErr error // with Any, the claim fails with the error of its first item
	var details inventory.Outcome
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
		case firstErr == nil:
			firstErr = err
			details = out.Outcome
		}
	}
	if firstErr != nil {
		out.Count, out.Number = details.Count, details.Number
	}
	out.Err = firstErr
	return picks
}

// terms is what a claim asks of one event.
type terms struct {
	ttl            int64
	holder         string
	admitted       bool
	buyer          bool
	guest          bool
	channel        int             // the channel's number, from 1, or 0 for the general sale
	orphans        seating.Orphans // the claim's own policy
	orphansChecked bool            // the seats come from a search that has already applied the policy
}

// refuseItem makes the checks that do not depend on the seats' status.
func (e *ModelEvent) refuseItem(now int64, c *shard.Claim, it *inventory.Item) (terms, error) {
	asked := terms{ttl: c.TTL, holder: string(c.Holder), admitted: c.Admitted, buyer: c.Buyer, guest: c.Mark != 0 && e.LimitsGuests, orphans: it.Orphans}
	var err error
	if len(it.Seats) > 0 {
		err = e.checkSeats(it.Seats, seating.MaxSeatsPerHold)
	}
	if err == nil {
		err = e.refuseTerms(now, &asked)
	}
	if err == nil && it.Channel != [16]byte{} {
		asked.channel = 1 + slices.IndexFunc(e.Channels, func(ch ModelChannel) bool { return ch.Hash == it.Channel })
		if asked.channel == 0 {
			err = inventory.ErrUnknownChannel
		}
	}
	if err != nil || !searches(it) {
		return asked, err
	}
	if e.Plan == nil {
		return asked, inventory.ErrNoPlan
	}
	if it.Best != nil && !e.house(0).fits(it.Best) {
		return asked, inventory.ErrBadRequest
	}
	return asked, nil
}

// chooseItem returns the seats for item i. together holds the common seats of a claim with Same.
func (m *Model) chooseItem(now int64, e *ModelEvent, c *shard.Claim, i int, together []uint32, out *shard.Result) ([]uint32, error) {
	item := &c.Items[i]
	asked, err := e.refuseItem(now, c, item)
	if err != nil {
		return nil, err
	}
	policy := max(e.Create.Rules.Orphans, item.Orphans)
	wanted := seatsIn(item.Seats)
	areas := item.Seats[len(wanted):]
	switch {
	case together != nil:
		seats := append(slices.Clone(together), areas...)
		return seats, e.refuseExactly(now, seats, &asked, out)
	case item.Best != nil:
		found := e.house(asked.channel).best(item.Best, policy)
		if found == nil {
			return nil, e.refuseUnavailable(now, areas, 0, out)
		}
		asked.orphansChecked = true
		seats := append(found, areas...)
		return seats, e.refuseExactly(now, seats, &asked, out)
	}

	if err := e.refuseChanged(item, out); err != nil {
		return nil, err
	}
	if item.IfGone == inventory.GoneRefuse || len(wanted) == 0 {
		return item.Seats, e.refuseExactly(now, item.Seats, &asked, out)
	}
	got := e.house(asked.channel).substitutes(wanted, policy)
	if got == nil {
		return nil, e.refuseUnavailable(now, item.Seats, asked.channel, out)
	}
	seats := append(slices.Clone(got), areas...)

	substituted := !slices.Equal(got, wanted)
	asked.orphansChecked = substituted
	if substituted && item.IfGone == inventory.GoneSuggest {
		out.Granted = append(out.Granted, inventory.Granted{Event: e.No, Version: e.Version(), Seats: seats})
		return nil, e.refuseUnavailable(now, item.Seats, asked.channel, out)
	}
	return seats, e.refuseExactly(now, seats, &asked, out)
}

func (e *ModelEvent) refuseUnavailable(now int64, seats []uint32, channel int, out *shard.Result) error {
	out.Conflicts = append(out.Conflicts, e.conflicts(now, seats, channel)...)
	return inventory.ErrSeatsUnavailable
}

func (e *ModelEvent) refuseChanged(it *inventory.Item, out *shard.Result) (err error) {
	for i, code := range it.Seats {
		version := uint64(0)
		status := inventory.Available
		if no, _, area := inventory.SplitCode(code); area {
			version = e.changedAt(inventory.AreaCode(no, 0))
		} else {
			version, status = e.Seats[code].Changed, e.Seats[code].Status
		}
		otherVersion := it.Versions != nil && it.Versions[i] != version
		changedSince := it.IfSince && version > it.Since
		if otherVersion || changedSince {
			out.Conflicts = append(out.Conflicts, inventory.Conflict{Seat: code, Status: status, Version: version})
			err = inventory.ErrVersionConflict
		}
	}
	return err
}

func (m *Model) sameSeats(now int64, c *shard.Claim, out *shard.Result) []uint32 {
	first := m.Events[c.Items[0].Event]
	var common *house
	var nights []night
	policy := seating.OrphansAllow

	for i := range c.Items {
		it := &c.Items[i]
		e := m.event(it.Event, out)
		if it.Best == nil || e.Create.Plan != first.Create.Plan {
			out.Err = inventory.ErrBadRequest
			return nil
		}
		asked, err := e.refuseItem(now, c, it)
		if out.Err = err; err != nil {
			return nil
		}
		policy = max(policy, e.Create.Rules.Orphans, it.Orphans)
		nights = append(nights, night{e.house(asked.channel), max(e.Create.Rules.Orphans, it.Orphans)})
		h := e.house(asked.channel)
		if common != nil {
			for s := range h.free {
				h.free[s] = h.free[s] && common.free[s]
			}
		}
		common = h
	}

	m.event(first.No, out)
	for _, no := range c.Adjacent {
		if int(no) < len(m.Events) && m.Events[no].Create.Plan == first.Create.Plan {
			common.adjacent = append(common.adjacent, m.Events[no].house(0))
		}
	}

	// Each event judges orphans by itself. Earlier versions applied the strictest policy to the common seats.
	if m.Version >= shard.OwnOrphansVersion {
		common.nights = nights
		policy = seating.OrphansAllow
	}
	seats := common.best(c.Items[0].Best, policy)
	if seats == nil {
		out.Err = inventory.ErrSeatsUnavailable
	}
	return seats
}

// house returns the seats that a claim with this channel can have.
func (e *ModelEvent) house(channel int) *house {
	h := &house{spec: e.Plan, free: make([]bool, len(e.Seats))}
	for i, s := range e.Seats {
		keptForChannel := channel != 0 && s.Channel == channel && s.Status == inventory.Blocked
		h.free[i] = s.Status == inventory.Available || keptForChannel
	}
	return h
}

func (m *Model) grantAll(now int64, c *shard.Claim, picks []itemSeats, out *shard.Result) {
	ends := now + c.TTL
	for _, pick := range picks {
		ends = min(ends, now+m.Events[c.Items[pick.item].Event].capTTL(c.TTL))
	}

	// With a Txn the holds have no end until the commit.
	var bundle *ModelBundle
	switch {
	case c.Txn == shard.Txn{} && len(picks) > 1:
		bundle = m.newBundle(ModelBundle{State: shard.BundleHeld})
	case c.Txn != shard.Txn{}:
		ends = undecidedEnd
		bundle = m.bundle(c.Txn.Bundle)
		if c.Txn.Home != 0 {
			bundle = m.newBundle(ModelBundle{State: shard.BundleOpen, Home: c.Txn.Home, At: c.Txn.Bundle, Since: now})
		}
	}

	// The result describes the first hold.
	var parts []ModelPart
	for _, pick := range picks {
		e := m.Events[c.Items[pick.item].Event]
		h := m.grant(now, e, ModelHold{Seats: slices.Clone(pick.seats), Holder: string(c.Holder), Ends: ends, Lease: c.Lease, Buyer: c.Buyer, Bundle: bundle})
		parts = append(parts, ModelPart{Part: shard.Part{Event: e.No, Hold: h.Number}, Hold: h})
		out.Granted = append(out.Granted, inventory.Granted{Event: e.No, Hold: h.Number, Token: e.token(h.Number), Version: e.Version(), Seats: h.Seats})
		if len(parts) == 1 {
			out.Event = e.No
			e.answerHold(h, ends, out)
		}
	}
	out.Count = uint32(picks[0].item)
	if bundle != nil {
		bundle.Parts = append(bundle.Parts, parts...)
	}
}
