package engine

import (
	"math/bits"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/claims"
)

// This file provides the memory for batched claims, which are requests for seats that were made in one call such as HoldMany.

// claimSlab holds the claims of consecutive requests in consecutive memory, which the CPU prefetches. It returns to a pool when
// its last user has released it.
type claimSlab struct {
	call   *holdCall    // the call whose requests the claims are
	claims []claim      // one for each request
	users  atomic.Int32 // one for each batched claim that is not done, and one while holdCall.start fills the slab

	// These fields are scratch space for one block, which is a run of requests for the same event that are prepared together.
	ids   []string       // the seat ids of all its requests
	seats []uint32       // the numbers of those seats
	ready []claims.Claim // the claims that can join a batch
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
