package bench

import (
	"cmp"
	"slices"
	"sync"
	"time"
)

// leaseRecord is one lease as its holder knows it. Log times are the engine's, in Unix milliseconds. The client's own clock
// counts microseconds since the run began.
type leaseRecord struct {
	token          uint64
	held           int64  // log time of the grant
	end            int64  // log time from which another holder may have the seat; see leaseEnd
	seat           uint32 // in chart order
	learnedAt      uint32 // own clock: when the holder learned of the grant
	releaseAskedAt uint32 // own clock: when the holder asked for the release; 0 if it never did
}

// leaseLedger collects the records of all leases in no order. Their fencing tokens give the order of the log.
//
// A seat is allocated twice if it was granted before an earlier lease of it had ended. Either of two clocks proves that:
//
//   - The log's clock: held < end of an earlier lease. Grants and renewals report exact times.
//     The end of a released lease comes from a later query, and is bounded by leaseEnd.
//   - The clients' clock: a holder knew of its grant before the holder of an earlier lease
//     asked for the release.
//
// Neither shows a grant in the same millisecond as a release that was still in progress, because log time has no finer unit.
type leaseLedger struct{ shards []leaseShard }

// leaseShard holds the records of some of the clients, in chunks. A single slice would copy hundreds of megabytes as it grows,
// while claims are measured.
type leaseShard struct {
	mu     sync.Mutex
	chunks [][]leaseRecord
}

const leaseChunk = 8192

func newLeaseLedger(shards int) *leaseLedger { return &leaseLedger{make([]leaseShard, shards)} }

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

// leaseEnd returns the log time at which a released lease ended. A release cannot take effect before it is sent, so that is not
// before seen, the newest log time that the holder knew when it asked.
func leaseEnd(expires, seen, reported int64) int64 { return min(expires, max(seen, reported)) }

// verify checks every lease. Call it after all clients are done. A repeated token counts as a double allocation, and a missing
// one as a lost grant.
func (l *leaseLedger) verify() (a Audit) {
	all := l.sorted()
	a.DoubleAllocations, a.LostGrants = tokenFaults(all)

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

// seatDoubles counts the double grants among one seat's leases, given in order of their tokens. It compares a grant with all
// earlier leases, because the last one may have ended before another.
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

// tokenFaults counts repeated and missing tokens. An event numbers its grants without gaps.
func tokenFaults(all []leaseRecord) (repeated, lost int64) {
	if len(all) == 0 {
		return 0, 0
	}
	low, high := all[0].token, all[0].token
	for i := range all {
		low = min(low, all[i].token)
		high = max(high, all[i].token)
	}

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

// micros converts to the clients' clock in leaseRecord. It adds 1, because 0 means "never" there.
func micros(since time.Duration) uint32 { return uint32(since.Microseconds()) + 1 }
