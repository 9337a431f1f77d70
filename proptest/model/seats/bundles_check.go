package seats

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// allowedStates maps a bundle's state in its home group to the states that it may have in a participant, which may be behind but
// never ahead.
var allowedStates = map[shard.BundleState][]shard.BundleState{
	shard.BundleOpen:      {shard.BundleOpen},
	shard.BundleHeld:      {shard.BundleOpen, shard.BundleHeld},
	shard.BundleBooked:    {shard.BundleOpen, shard.BundleHeld, shard.BundleBooked},
	shard.BundleEnded:     {shard.BundleOpen, shard.BundleHeld, shard.BundleEnded},
	shard.BundleCancelled: {shard.BundleOpen, shard.BundleHeld, shard.BundleBooked, shard.BundleEnded, shard.BundleCancelled},
}

func (x *BundleRun) bundlesOf(group uint16) (list []shard.BundleInfo) {
	for n := range len(x.runs[group-1].m.Bundles) {
		if b, ok := x.state(group).Bundle(uint32(n + 1)); ok {
			list = append(list, b)
		}
	}
	return list
}

// Check tests what must hold at any time: no group is ahead of a bundle's home, and no committed bundle lacks a part.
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

// checkHome checks that every part of a held or booked bundle is held, or is booked along with the bundle.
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

	// If the home group books and cancels a bundle before the participant hears of the booking, the participant has no booking to
	// cancel and only releases its holds.
	endedInstead := home.State == shard.BundleCancelled && b.State == shard.BundleEnded
	if home.State != b.State && !endedInstead {
		return fmt.Errorf("at home it is in state %d", home.State)
	}
	if b.State == shard.BundleBooked {
		return x.checkPrices(home, b)
	}
	return nil
}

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
