package seats

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file simulates a late payment in a BundleRun. A bundle has a part in each event, and the events may lie in several groups, numbered
// from 1. x.runs[n-1].m is the model of group n. A coordinator creates a bundle by two-phase commit, one command in each call of advance.
// The "report" is the command that records the provider's result, and x.tally counts the situations reached.

// reserveAgain handles a payment that arrives after its multi-event hold (a bundle) has expired. It claims the seats again, and puts
// the new hold (Anew) or the failure (Gone) into the report. If send loses too many commands, it gives up and sets neither.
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

	// Run the two-phase commit for the new bundle, and report how far it has come.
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
			if partGroup == 0 { // 0 stands for home, the group that decides the bundle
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
