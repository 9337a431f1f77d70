package engine

import (
	"math/bits"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// A block is a run of up to claims.BlockSize batched claims for one event. It has nothing to do with blocked seats.

// claimSlab holds the claims of consecutive requests in consecutive memory, which the CPU prefetches.
type claimSlab struct {
	call   *holdCall
	claims []claim
	users  atomic.Int32 // one for each batched claim that is not done, and one while holdCall.start fills the slab

	// Scratch space for one block.
	ids   []string
	seats []uint32

	ready []claims.Claim // up to claims.BlockSize claims of group that have yet to join a batch
	group int
}

const maxSlab = 256

// claimSlabs[k] pools slabs with room for 1<<k claims, up to maxSlab.
var claimSlabs [9]sync.Pool

func slabClass(n int) int { return bits.Len(uint(n - 1)) }

// newClaimSlab returns a slab of n claims, which may still hold old data. The caller is its first user.
func newClaimSlab(call *holdCall, n int) *claimSlab {
	class := slabClass(n)
	s, _ := claimSlabs[class].Get().(*claimSlab)
	if s == nil {
		s = &claimSlab{claims: make([]claim, 1<<class)}
	}
	s.call = call
	s.claims = s.claims[:n]
	s.users.Store(1)
	return s
}

func (s *claimSlab) release() {
	if s.users.Add(-1) == 0 {
		claimSlabs[slabClass(len(s.claims))].Put(s)
	}
}

// findSeats looks up the requests' seats together, so that the cache misses overlap. The result is valid until the next call.
func (s *claimSlab) findSeats(ref *catalog.Event, rs []HoldRequest) []uint32 {
	s.ids = s.ids[:0]
	for i := range rs {
		//lint:ignore S1011 One append calls memmove, which keeps the CPU from reading the next request ahead.
		for _, id := range rs[i].seatsToFind() {
			s.ids = append(s.ids, id)
		}
	}
	s.seats = slices.Grow(s.seats[:0], len(s.ids))[:len(s.ids)]
	ref.Chart.FindAll(s.ids, s.seats)
	return s.seats
}

// finishBlock responds to a block of claims. The winners take each step of claim.respond together, so that they share allocations
// and their cache misses overlap.
func finishBlock(block []claims.Claim, results []command.Result) {
	for _, c := range block {
		c.(*claim).prefetch()
	}

	wins := make([]win, 0, claims.BlockSize)
	for i := range block {
		c := block[i].(*claim)
		res := &results[i].Result
		isNewHold := res.Err == nil && !res.Replayed
		takesSubstitutes := c.parts[0].item.IfGone == inventory.GoneReplace
		if isNewHold && !takesSubstitutes && c.pkg == nil {
			wins = append(wins, win{c, res})
		} else {
			c.Done(res, nil)
		}
	}

	countWins(wins)
	holds := namedHolds(wins)
	for i, w := range wins {
		ctx := w.slab.call.caller(int(w.requestIndex))
		err := w.grant(ctx, w.res, w.granted(w.res), &holds[i])
		w.deliver(&holds[i], err)
	}
}

// win is a batched claim that has got a new hold on a single event, without substitutes.
type win struct {
	*claim
	res *shard.Result
}

// seats returns the granted seats, which a result omits if they are the requested ones.
func (w win) seats() []uint32 {
	if w.res.Granted != nil {
		return w.res.Granted[0].Seats
	}
	return w.parts[0].item.Seats
}

func countWins(wins []win) {
	const won = true
	for len(wins) > 0 && !wins[0].e.cfg.HeatOff {
		ref := wins[0].parts[0].ref
		seats := make([]uint32, 0, 4*claims.BlockSize)
		n := 0
		for ; n < len(wins) && wins[n].parts[0].ref == ref; n++ {
			seats = append(seats, billing.SeatsOf(wins[n].seats())...)
		}
		ref.Attempts.Attempts(n, ref.Chart.Places(seats), won)
		wins = wins[n:]
	}
}

// namedHolds returns holds with only their ids, seats and areas. The ids share one allocation, and so do the seat lists.
func namedHolds(wins []win) []Hold {
	holds := make([]Hold, len(wins))

	total := 0
	var ids strings.Builder
	ids.Grow(len(wins) * publicid.Len)
	for i, w := range wins {
		ids.Write(w.holdID(w.parts[0].ref, w.res.Number))
		holds[i].HoldID = ids.String()[i*publicid.Len:]
		total += len(w.seats())
	}

	// Each list's capacity is limited, so that appending to it cannot touch the next.
	prefetchSeats(wins)
	unused := make([]string, total)
	for i, w := range wins {
		h := &holds[i]
		n := len(w.seats())
		if w.seatsAsAsked != nil {
			h.SeatIDs = append(unused[:0:n], w.seatsAsAsked...)
		} else {
			h.SeatIDs, h.Areas = appendPlaces(unused[:0:n], w.parts[0].ref, w.seats())
		}
		unused = unused[n:]
	}
	return holds
}

// prefetchSeats loads the granted seats' chart data into the CPU cache. The sum keeps the compiler from dropping the reads.
func prefetchSeats(wins []win) {
	for _, w := range wins {
		if w.seatsAsAsked != nil {
			continue
		}
		index := w.parts[0].ref.Chart
		for _, seat := range w.seats() {
			if seat < uint32(index.Len()) { // Higher codes are standing areas.
				w.prefetchSum += uint8(len(index.ID(seat)) + len(index.Category(seat)))
			}
		}
	}
}
