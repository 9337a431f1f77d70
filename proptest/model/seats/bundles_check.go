package seats

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// These are the checks of a BundleRun. A bundle is one hold over several events, with a "part" in each. Its home group decides its state,
// and tells the other groups, its participants. In a group's own records, the group number 0 stands for that group itself.
//
// Groups are numbered from 1, and x.state(group) is a group's state machine. In a participant's record, Home and At are the home group and
// the bundle's number there. Pending lists the groups that the home group still has to tell. A bundle is "complete" once it is committed,
// and the driver is the job that finishes what a crashed coordinator has left.

// allowedStates maps the state of a bundle in its home group to the states that it may have in a participant. A participant may be
// behind, but never ahead.
var allowedStates = map[shard.BundleState][]shard.BundleState{
	shard.BundleOpen:      {shard.BundleOpen},
	shard.BundleHeld:      {shard.BundleOpen, shard.BundleHeld},
	shard.BundleBooked:    {shard.BundleOpen, shard.BundleHeld, shard.BundleBooked},
	shard.BundleEnded:     {shard.BundleOpen, shard.BundleHeld, shard.BundleEnded},
	shard.BundleCancelled: {shard.BundleOpen, shard.BundleHeld, shard.BundleBooked, shard.BundleEnded, shard.BundleCancelled},
}

// bundlesOf returns all bundles that a group knows.
func (x *BundleRun) bundlesOf(group uint16) (list []shard.BundleInfo) {
	for n := range len(x.runs[group-1].m.Bundles) {
		if b, ok := x.state(group).Bundle(uint32(n + 1)); ok {
			list = append(list, b)
		}
	}
	return list
}

// Check tests what must hold at any time: no group is ahead of a bundle's home group, and all parts of a
// complete bundle are held or booked in every group.
func (x *BundleRun) Check() error {
	for i := range x.runs {
		group := uint16(i + 1)
		for _, b := range x.bundlesOf(group) {
			var err error
			if b.Home == 0 {
				err = x.checkHome(group, b)
			} else {
				err = x.checkParticipant(b)
			}
			if err != nil {
				return fmt.Errorf("group %d: %+v: %w", group, b, err)
			}
		}
	}
	return nil
}

// checkParticipant checks that a participant's record of a bundle is not ahead of the home group's.
func (x *BundleRun) checkParticipant(b shard.BundleInfo) error {
	home, ok := x.state(b.Home).Bundle(b.At)
	if !ok {
		home.State = shard.BundleEnded // it has ended and was forgotten
	}
	if !slices.Contains(allowedStates[home.State], b.State) {
		return fmt.Errorf("at home it is in state %d", home.State)
	}
	return nil
}

// checkHome checks the home group's record b of a held or booked bundle. Every part must be held or booked in its group, and a part may be
// booked only if the bundle is. A participant must also have its own record of the bundle, which JoinedBundle finds, and the part's hold
// must belong to that record.
func (x *BundleRun) checkHome(group uint16, b shard.BundleInfo) error {
	if b.State != shard.BundleHeld && b.State != shard.BundleBooked {
		return nil
	}
	for _, p := range b.Parts {
		partGroup := p.Group
		if partGroup == 0 {
			partGroup = group
		}
		hold, ok := x.state(partGroup).Event(p.Event).HoldInfo(p.Hold)
		if p.Group != 0 {
			there, joined := x.state(partGroup).JoinedBundle(shard.Txn{Home: group, Bundle: b.Number})
			inOtherBundle := ok && hold.Bundle != there.Number
			if !joined || inOtherBundle {
				return fmt.Errorf("its part %+v is missing in that group, which has %+v", p, there)
			}
		}
		booked := !ok || hold.State == inventory.HoldBooked // the hold is forgotten, but a booking stays
		allowed := hold.State == inventory.HoldHeld
		if booked {
			allowed = b.State == shard.BundleBooked
		}
		if !allowed {
			return fmt.Errorf("all parts of a complete bundle must be held or booked, but the hold of %+v is %+v", p, hold)
		}
	}
	return nil
}

// checkAgreed tests what must hold once all groups have been told: the parts of each bundle have the same
// state.
func (x *BundleRun) checkAgreed() error {
	for i := range x.runs {
		for _, b := range x.bundlesOf(uint16(i + 1)) {
			if err := x.checkTold(b); err != nil {
				return fmt.Errorf("after all groups were told, group %d: %+v: %w", i+1, b, err)
			}
		}
	}
	return x.Check()
}

// checkTold checks that a bundle is finished, and that a participant has the same state as the home group.
func (x *BundleRun) checkTold(b shard.BundleInfo) error {
	if b.State == shard.BundleOpen || len(b.Pending) > 0 {
		return fmt.Errorf("the driver has not finished this bundle")
	}
	x.tally[fmt.Sprintf("ended as %d", b.State)]++
	if b.Home == 0 {
		return nil
	}
	home, ok := x.state(b.Home).Bundle(b.At)
	if !ok {
		home.State = shard.BundleEnded
	}

	// The states may differ in one case. The home group booked the bundle and then cancelled it, before the participant heard of the
	// booking. The participant has no booking to cancel, so it releases its holds, and its state is BundleEnded.
	endedInstead := home.State == shard.BundleCancelled && b.State == shard.BundleEnded
	if home.State != b.State && !endedInstead {
		return fmt.Errorf("at home it is in state %d", home.State)
	}
	if b.State == shard.BundleBooked {
		return x.checkPrices(home, b)
	}
	return nil
}

// checkPrices checks that the prices of another group's bookings are those that were paid in the home
// group.
func (x *BundleRun) checkPrices(home, participant shard.BundleInfo) error {
	for _, p := range participant.Parts {
		ok := slices.ContainsFunc(home.Parts, func(q shard.Part) bool {
			return q.Group != 0 && q.Event == p.Event && q.Hold == p.Hold && q.Amount == p.Amount
		})
		if !ok {
			return fmt.Errorf("the price of %+v differs from what was paid in the home group: %+v", p, home.Parts)
		}
	}
	return nil
}

// checkNothingHeld checks that no seat is held after the end of all holds.
func (x *BundleRun) checkNothingHeld() error {
	for i, r := range x.runs {
		s := r.state
		for no := range uint32(s.Events()) {
			e := s.Event(no)
			held := e.Counts().Held
			for a := range e.Areas() {
				held += e.Area(a).Held
			}
			if held > 0 {
				return fmt.Errorf("no seat may be held after all holds have ended, but group %d, event %d has %d", i+1, no, held)
			}
		}
	}
	return nil
}
