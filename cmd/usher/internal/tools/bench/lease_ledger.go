package bench

import (
	"cmp"
	"slices"
	"sync"
	"time"
)

// This file checks the outcome of usher bench lease: no two leases, which are short holds, may have had the same seat at the same
// time.
//
// "Log time" is the engine's clock, which it stamps on the entries of its Raft log. A fencing token is the number of a grant
// within its event.

// leaseRecord is one lease as its holder knows it. Log times are Unix milliseconds. The
// client's own clock counts microseconds since the run began.
type leaseRecord struct {
	token          uint64
	held           int64  // log time of the grant
	end            int64  // log time from which another holder may have the seat; see leaseEnd
	seat           uint32 // in chart order
	learnedAt      uint32 // own clock: when the holder learned of the grant
	releaseAskedAt uint32 // own clock: when the holder asked for the release; 0 if it never did
}

// leaseLedger collects the clients' records of all leases. A client adds a record when it is
// done with the lease, so records arrive in no order. verify sorts them by fencing token,
// which is the order of the log.
//
// A seat is allocated twice if it was granted before an earlier lease of it had ended. Two
// clocks are checked, and either one proves the fault:
//
//   - The log's clock. A grant has the time at which it was made and its end, and a renewal
//     has the new end. So both are exact, and held < end of any earlier lease of the seat is
//     a double allocation. The end of a released lease comes from a query after the release.
//     A release cannot take effect before it is sent, so leaseEnd raises that end to the
//     newest log time that the holder had seen when it asked for the release.
//   - The clients' clock. If a holder knew of its grant before the holder of an earlier lease
//     asked for the release, both had the seat at the same time, whatever the log's clock says.
//
// Neither clock shows a grant in the same millisecond as a release that was still in
// progress, because log time has no finer unit.
type leaseLedger struct{ shards []leaseShard }

// leaseShard holds the records of some of the clients, in chunks. A single slice would copy hundreds of megabytes as it grows,
// while claims are measured.
type leaseShard struct {
	mu     sync.Mutex
	chunks [][]leaseRecord
}

const leaseChunk = 8192

func newLeaseLedger(shards int) *leaseLedger { return &leaseLedger{make([]leaseShard, shards)} }

// add stores the record of a lease whose holder is done with it.
func (l *leaseLedger) add(client int, r leaseRecord) {
	s := &l.shards[client%len(l.shards)]
	s.mu.Lock()
	defer s.mu.Unlock()
	last := len(s.chunks) - 1
	if last < 0 || len(s.chunks[last]) == leaseChunk {
		s.chunks = append(s.chunks, make([]leaseRecord, 0, leaseChunk))
		last++
	}
	s.chunks[last] = append(s.chunks[last], r)
}

// leaseEnd returns the log time at which a released lease ended. This is the end that the
// engine reported, but not before seen, the newest log time that the holder knew when it asked,
// and not after expires, the end of the lease without a release.
func leaseEnd(expires, seen, reported int64) int64 { return min(expires, max(seen, reported)) }

// verify checks every lease once. Call it after all clients are done. A repeated token counts as a double allocation, and a token
// that no client received counts as a lost grant.
func (l *leaseLedger) verify() (a Audit) {
	all := l.sorted()
	a.DoubleAllocations, a.LostGrants = tokenFaults(all)

	// Check the leases of each seat, which are adjacent after sorting.
	for i := 0; i < len(all); {
		n := i + 1
		for n < len(all) && all[n].seat == all[i].seat {
			n++
		}
		a.DoubleAllocations += seatDoubles(all[i:n])
		i = n
	}
	return a
}

// sorted returns all records in order of seat and token, and empties the ledger.
func (l *leaseLedger) sorted() []leaseRecord {
	var chunks [][]leaseRecord
	for i := range l.shards {
		chunks = append(chunks, l.shards[i].chunks...)
		l.shards[i].chunks = nil
	}
	all := slices.Concat(chunks...)
	slices.SortFunc(all, func(a, b leaseRecord) int { return cmp.Or(cmp.Compare(a.seat, b.seat), cmp.Compare(a.token, b.token)) })
	return all
}

// seatDoubles counts the grants of one seat, in order of their tokens, that came before
// all earlier leases had ended. It compares a grant with all earlier leases, because the
// last one may have ended before another.
func seatDoubles(leases []leaseRecord) (doubles int64) {
	latestEnd, latestReleaseAsked := leases[0].end, leases[0].releaseAskedAt
	for i := 1; i < len(leases); i++ {
		lease := &leases[i]
		if lease.held < latestEnd || lease.learnedAt < latestReleaseAsked {
			doubles++
		}
		latestEnd, latestReleaseAsked = max(latestEnd, lease.end), max(latestReleaseAsked, lease.releaseAskedAt)
	}
	return doubles
}

// tokenFaults counts the fencing tokens that occur twice, and those that are missing. An event numbers its grants without gaps, so
// the tokens must be consecutive.
func tokenFaults(all []leaseRecord) (repeated, lost int64) {
	if len(all) == 0 {
		return 0, 0
	}
	low, high := all[0].token, all[0].token
	for i := range all {
		low = min(low, all[i].token)
		high = max(high, all[i].token)
	}

	// Every token from low to high should occur once. Count the distinct tokens in a bitmap.
	expected := int64(high-low) + 1
	if expected > int64(len(all))*64+1024 { // far too sparse to be worth a bitmap
		return 0, expected - int64(len(all))
	}
	seen := make([]uint64, (expected+63)/64)
	distinct := int64(0)
	for i := range all {
		n := all[i].token - low
		if bit := uint64(1) << (n % 64); seen[n/64]&bit == 0 {
			seen[n/64] |= bit
			distinct++
		}
	}
	return int64(len(all)) - distinct, expected - distinct
}

// micros converts a time since the start of the run to the clients' clock in leaseRecord. It adds 1, because 0 means "never"
// there.
func micros(since time.Duration) uint32 { return uint32(since.Microseconds()) + 1 }
