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

// A block is a run of up to claims.BlockSize batched claims for the same event; it has nothing to do with blocked seats. Blocks lie in a
// slab, which is the memory for up to maxSlab consecutive requests.

// claimSlab holds the claims of consecutive requests in consecutive memory, which the CPU prefetches. It returns to a pool when
// its last user has released it.
type claimSlab struct {
	call   *holdCall    // the call whose requests the claims are
	claims []claim      // one for each request
	users  atomic.Int32 // one for each batched claim that is not done, and one while holdCall.start fills the slab

	// These fields are scratch space for one block, which is a run of requests for the same event that are prepared together.
	ids   []string // the seat ids of all its requests
	seats []uint32 // the numbers of those seats

	ready []claims.Claim // up to claims.BlockSize claims that have yet to join a batch
	group int            // their group
}

// maxSlab is the largest number of claims in a slab.
const maxSlab = 256

// claimSlabs holds a pool for each size class: claimSlabs[k] has slabs with room for 1<<k claims, up to maxSlab.
var claimSlabs [9]sync.Pool

// slabClass returns the smallest size class that has room for n claims.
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

// release ends one use of the slab.
func (s *claimSlab) release() {
	if s.users.Add(-1) == 0 {
		claimSlabs[slabClass(len(s.claims))].Put(s)
	}
}

// findSeats returns the numbers of the seats that some requests for one event name, in order. It looks them up together, so that
// the cache misses overlap. The result is valid until the next call.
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

// finishBlock delivers the responses to a block of claims, each of which has its result at the same index. The winners take each
// step of claim.respond together, so that they share allocations, and their cache misses overlap.
func finishBlock(block []claims.Claim, results []command.Result) {
	// Load the claims into the CPU cache.
	for _, c := range block {
		c.(*claim).prefetch()
	}

	// Pick out the plain wins: new holds on a single event, without substitutes for taken seats. Done builds and delivers the response
	// to each other claim by itself.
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

	// Count the wins and name their seats together. Then grant completes each hold with its times and price, and deliver hands it to
	// its caller. Each request of the call may have a caller of its own, whose context is ctx.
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

// seats returns the codes of the granted seats and places. A result omits them if they are the ones that were requested.
func (w win) seats() []uint32 {
	if w.res.Granted != nil {
		return w.res.Granted[0].Seats
	}
	return w.parts[0].item.Seats
}

// countWins records the wins in the contention statistics (package heat), with one call for adjacent wins of an event.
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

// namedHolds returns a hold for each win, with only its id, seats and areas. All ids share one allocation, and so do all seat lists.
func namedHolds(wins []win) []Hold {
	holds := make([]Hold, len(wins))

	// Write the ids into one string, and count the seats.
	total := 0
	var ids strings.Builder
	ids.Grow(len(wins) * publicid.Len)
	for i, w := range wins {
		ids.Write(w.holdID(w.parts[0].ref, w.res.Number))
		holds[i].HoldID = ids.String()[i*publicid.Len:] // the id that was just written
		total += len(w.seats())
	}

	// Cut each hold's list of seats from one slice. The list's capacity is limited, so that appending to it cannot touch the next.
	prefetchSeats(wins)
	unused := make([]string, total)
	for i, w := range wins {
		h := &holds[i]
		n := len(w.seats())
		if w.seatsAsAsked != nil { // The response repeats the request's ids.
			h.SeatIDs = append(unused[:0:n], w.seatsAsAsked...)
		} else {
			h.SeatIDs, h.Areas = appendPlaces(unused[:0:n], w.parts[0].ref, w.seats())
		}
		unused = unused[n:]
	}
	return holds
}

// prefetchSeats loads the chart's data for the granted seats into the CPU cache. The sum only keeps the compiler from dropping
// the reads.
func prefetchSeats(wins []win) {
	for _, w := range wins {
		if w.seatsAsAsked != nil { // The response does not need the chart.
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
