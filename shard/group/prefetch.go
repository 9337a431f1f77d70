package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Prefetch adds to f the memory that applying a claim will read: its seats, its holder, its idempotency key and its admission. A
// replica prefetches for many claims at once, so that their cache misses overlap. Only the first event of a claim is covered,
// except in a plain span. Read-only.
func (g *Group) Prefetch(f *inventory.Prefetch, e *Envelope) {
	switch claim := e.Cmd.(type) {
	case *shard.Hold:
		f.Add(g.State.Event(claim.Event), claim.Seats, claim.Holder, &claim.Key, e.FormerKey)
	case *shard.Claim:
		if len(claim.Items) > 0 {
			first := &claim.Items[0]
			f.Add(g.State.Event(first.Event), first.Seats, claim.Holder, &claim.Key, e.FormerKey)
		}
		for i := 1; i < len(claim.Settings); i++ {
			f.AddNight(g.State.Event(claim.Items[i].Event), claim.Items[i].Seats)
		}
	}
	if e.HasAdmission() {
		f.Sum += g.Rooms.Touch(e.Admission) // the sum only keeps the compiler from removing the read
	}
}
