package checkout

import (
	"fmt"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// reserveAgain handles a payment that arrives after its multi-event hold has expired. Like the engine, it claims the seats again, and
// puts the new hold (Anew) or the failure (Gone) into the report. After a crash, the next leader finds that hold by its key.
func (x *Run) reserveAgain(j *job) error {
	paid := j.report.Word == shard.ReportAuthorized || j.report.Word == shard.ReportCaptured
	old, known := x.house.Event(j.info.Event).HoldInfo(j.info.Hold)
	if !paid || j.info.State != shard.CheckoutLapsed || known && old.Bundle == 0 {
		return nil
	}

	// Ask for the same seats in each event of the expired bundle.
	b, _ := x.house.Bundle(old.Bundle)
	c := &shard.Claim{TTL: 60_000, Holder: []byte(old.Holder), Admitted: true}
	for _, p := range b.Parts {
		part, _ := x.house.Event(p.Event).HoldInfo(p.Hold)
		c.Items = append(c.Items, inventory.Item{Event: p.Event, Seats: part.Seats})
	}

	// Claim under a key derived from the checkout. If the hold of that key has ended too, try the next key.
	for n := byte(0); len(c.Items) > 0; n++ {
		c.Key = inventory.Key{Hash: [16]byte{'l', 'a', 't', 'e', byte(j.n >> 8), byte(j.n), n}}
		out, err := x.do(c)
		if err != nil {
			return err
		}
		if out.Err != nil {
			break
		}
		switch st, _, _ := x.house.Event(out.Event).HoldState(out.Number); st {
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
