package seats

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// reserveAgain claims an expired bundle's seats again for a late payment, and sets Anew or Gone in the report. If send loses too
// many commands, it sets neither.
func (x *BundleRun) reserveAgain(group uint16, checkout *shard.CheckoutInfo, report *shard.Settle, send sender) error {
	old := x.runs[group-1].m.Events[checkout.Event].Find(checkout.Hold)
	if old == nil || old.Bundle == nil {
		return nil
	}
	if old.Bundle.Forgotten {
		report.Gone = true
		return nil
	}
	for _, to := range old.Bundle.Pending { // in these groups the old holds are still held
		if err := x.tellAndAck(group, old.Bundle.Number, to, x.sendReliably); err != nil {
			return err
		}
	}

	again := x.repeatHold(group, old, send)
	for range 60 {
		done, err := x.advance(again)
		if err != nil {
			return err
		}
		if done {
			break
		}
	}
	b, _ := x.state(group).Bundle(again.bundle)
	switch {
	case again.step != stepTell: // the coordinator has not reached a decision
		x.tally["late seats: gave up"]++
	case b.State == shard.BundleHeld:
		x.tally["late seats: reserved again"]++
		report.Anew = again.parts[0].Hold
	default:
		x.tally["late seats: gone"]++
		report.Gone = true
	}
	return nil
}

// repeatHold returns a coordinator for the same seats that a hold and its bundle had.
func (x *BundleRun) repeatHold(home uint16, old *ModelHold, send sender) *coordinator {
	again := &coordinator{home: home, send: send, begin: &shard.Begin{Wait: 4_000}}
	again.claim = shard.Claim{TTL: 60_000, Holder: []byte(old.Holder), Admitted: true, Lease: old.Lease}
	for i := range x.runs {
		need := wanted{group: uint16(i + 1)}
		for _, p := range old.Bundle.Parts {
			partGroup := p.Group
			if partGroup == 0 {
				partGroup = home
			}
			if partGroup == need.group {
				need.items = append(need.items, inventory.Item{Event: p.Event, Seats: x.runs[i].m.Events[p.Event].Find(p.Part.Hold).Seats})
			}
		}
		if len(need.items) == 0 {
			continue
		}
		again.wanted = append(again.wanted, need)
		if need.group != home {
			again.begin.Groups = append(again.begin.Groups, need.group)
		}
	}
	return again
}
