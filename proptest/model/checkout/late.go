package checkout

import (
	"fmt"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// reserveAgain claims the seats again for a late payment of a bundle, as the engine does, and adds the outcome to the report.
// After a crash, the next leader finds the new hold by its key.
func (x *Run) reserveAgain(j *job) error {
	// The state machine itself grants a single event's seats again.
	paid := j.report.Word == shard.ReportAuthorized || j.report.Word == shard.ReportCaptured
	old, known := x.house.Event(j.info.Event).HoldInfo(j.info.Hold)
	isSingleEvent := known && old.Bundle == 0
	if !paid || j.info.State != shard.CheckoutLapsed || isSingleEvent {
		return nil
	}

	bundle, _ := x.house.Bundle(old.Bundle)
	claim := &shard.Claim{TTL: 60_000, Holder: []byte(old.Holder), Admitted: true}
	for _, p := range bundle.Parts {
		part, _ := x.house.Event(p.Event).HoldInfo(p.Hold)
		claim.Items = append(claim.Items, inventory.Item{Event: p.Event, Seats: part.Seats})
	}

	// If the hold of one key has ended too, try the next key.
	for attempt := byte(0); len(claim.Items) > 0; attempt++ {
		claim.Key = inventory.Key{Hash: [16]byte{'l', 'a', 't', 'e', byte(j.n >> 8), byte(j.n), attempt}}
		out, err := x.do(claim)
		if err != nil {
			return err
		}
		if out.Err != nil {
			break
		}
		switch state, _, _ := x.house.Event(out.Event).HoldState(out.Number); state {
		case inventory.HoldHeld, inventory.HoldBooked:
			x.tally[fmt.Sprint("seats had again, replayed ", out.Replayed)]++
			j.report.Anew = out.Number
			return nil
		}
	}
	x.tally["seats gone"]++
	j.report.Gone = true
	return nil
}
