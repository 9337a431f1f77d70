package engine

import (
	"strings"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file builds the holds of batched claims, up to claims.BlockSize at a time. For blocking seats, see blocks.go.

// win is a batched claim that has got a new hold, without substitutes. Like every batched claim, it has one part.
type win struct {
	*claim
	res *shard.Result
}

func (w win) seats() []uint32 {
	if w.res.Granted != nil {
		return w.res.Granted[0].Seats
	}
	return w.parts[0].item.Seats
}

// finishBlock delivers the responses to many claims. Those that have won take each step of claim.respond together, so that they
// share allocations, and their cache misses overlap.
func finishBlock(block []claims.Claim, results []command.Result) {
	for _, c := range block {
		c.(*claim).fetch()
	}
	wins := make([]win, 0, claims.BlockSize)
	for i := range block {
		c := block[i].(*claim)
		res := &results[i].Result
		if res.Err == nil && !res.Replayed && c.parts[0].item.IfGone != inventory.GoneReplace && c.pkg == nil {
			wins = append(wins, win{c, res})
		} else {
			c.Done(res, nil)
		}
	}
	countWins(wins)
	holds := namedHolds(wins)
	for i, w := range wins {
		// grant completes the hold, and deliver hands over the hold or grant's error.
		w.deliver(&holds[i], w.grant(w.slab.call.caller(int(w.index)), w.res, w.granted(w.res), &holds[i]))
	}
}

// countWins records the wins in the contention statistics (package heat), with one call for adjacent wins of an event.
func countWins(wins []win) {
	for len(wins) > 0 && !wins[0].e.cfg.HeatOff {
		ref := wins[0].parts[0].ref
		seats := make([]uint32, 0, 4*claims.BlockSize)
		n := 0
		for ; n < len(wins) && wins[n].parts[0].ref == ref; n++ {
			seats = append(seats, billing.SeatsOf(wins[n].seats())...)
		}
		ref.Attempts.Attempts(n, ref.Chart.Places(seats), true)
		wins = wins[n:]
	}
}

// namedHolds returns a hold for each win, with only its id, seats and areas.
func namedHolds(wins []win) []Hold {
	holds := make([]Hold, len(wins))
	places := 0
	var ids strings.Builder
	ids.Grow(len(wins) * publicid.Len)
	for i, w := range wins {
		ids.Write(w.holdID(w.parts[0].ref, w.res.Number))
		holds[i].HoldID = ids.String()[i*publicid.Len:]
		places += len(w.seats())
	}
	fetchSeats(wins)
	free := make([]string, places)
	for i, w := range wins {
		h := &holds[i]
		n := len(w.seats())
		if w.asAsked != nil {
			h.SeatIDs = append(free[:0:n], w.asAsked...)
		} else {
			h.SeatIDs, h.Areas = appendPlaces(free[:0:n], w.parts[0].ref, w.seats())
		}
		free = free[n:]
	}
	return holds
}

// fetchSeats prefetches the chart's data of the granted seats. The sum only keeps the compiler from dropping the reads.
func fetchSeats(wins []win) {
	for _, w := range wins {
		if w.asAsked != nil {
			continue
		}
		x := w.parts[0].ref.Chart
		for _, seat := range w.seats() {
			if seat < uint32(x.Len()) {
				w.fetched += uint8(len(x.ID(seat)) + len(x.Category(seat)))
			}
		}
	}
}
