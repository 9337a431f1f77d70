package seats

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// reserveAgain handles a payment that arrives after its multi-event hold (a bundle) has expired. It claims the seats again, and puts
// the new hold (Anew) or the failure (Gone) into the report. If send loses too many commands, it gives up and sets neither.
func (x *BundleRun) reserveAgain(group uint16, c *shard.CheckoutInfo, report *shard.Settle, send sender) error {
	old := x.runs[group-1].m.Events[c.Event].Find(c.Hold)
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
	a := x.repeatHold(group, old, send)
	for range 60 {
		done, err := x.advance(a)
		if err != nil {
			return err
		}
		if done {
			break
		}
	}
	b, _ := x.state(group).Bundle(a.bundle)
	switch {
	case a.step != stepTell:
		x.tally["late seats: gave up"]++
	case b.State == shard.BundleHeld:
		x.tally["late seats: reserved again"]++
		report.Anew = a.parts[0].Hold
	default:
		x.tally["late seats: gone"]++
		report.Gone = true
	}
	return nil
}

// repeatHold returns a coordinator for the same seats that a hold and its bundle had.
func (x *BundleRun) repeatHold(home uint16, old *ModelHold, send sender) *coordinator {
	a := &coordinator{home: home, send: send, begin: &shard.Begin{Wait: 4_000}}
	a.claim = shard.Claim{TTL: 60_000, Holder: []byte(old.Holder), Admitted: true, Lease: old.Lease}
	for i := range x.runs {
		w := wanted{group: uint16(i + 1)}
		for _, p := range old.Bundle.Parts {
			if at := p.Group; at == w.group || at == 0 && w.group == home { // group 0 stands for home, the deciding group
				w.items = append(w.items, inventory.Item{Event: p.Event, Seats: x.runs[i].m.Events[p.Event].Find(p.Part.Hold).Seats})
			}
		}
		if len(w.items) == 0 {
			continue
		}
		a.wanted = append(a.wanted, w)
		if w.group != home {
			a.begin.Groups = append(a.begin.Groups, w.group)
		}
	}
	return a
}
