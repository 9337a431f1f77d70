//go:build slow

package bench

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
)

// goodLeases returns correct histories of a few seats. Leases of a seat follow each other: some
// expired, some were renewed, some released, and some ended in the same millisecond as the
// next grant.
func goodLeases(rng *rand.Rand, seats, each int) []leaseRecord {
	var all []leaseRecord
	for seat := range seats {
		at := int64(1_000_000) + rng.Int64N(1000)
		for range each {
			r := leaseRecord{seat: uint32(seat), held: at, end: at + 1000, learnedAt: micros(time.Duration(at) * time.Millisecond)}
			switch rng.IntN(3) {
			case 0: // renewed
				r.end += rng.Int64N(1000)
			case 1: // given back
				r.end = at + rng.Int64N(1000)
				r.releaseAskedAt = micros(time.Duration(r.end)*time.Millisecond - time.Microsecond)
			}
			at = r.end + rng.Int64N(3)
			all = append(all, r)
		}
	}
	slices.SortStableFunc(all, func(a, b leaseRecord) int { return int(a.held - b.held) })
	for i := range all {
		all[i].token = 1<<40 + uint64(i)
	}
	return all
}

func judge(rng *rand.Rand, all []leaseRecord) Audit {
	l := newLeaseLedger(4)
	for _, i := range rng.Perm(len(all)) { // clients report in no order
		l.add(rng.IntN(100), all[i])
	}
	return l.verify()
}

// nextOf returns the index of the seat's next lease after lease i, or -1.
func nextOf(all []leaseRecord, i int) int {
	for k := i + 1; k < len(all); k++ {
		if all[k].seat == all[i].seat {
			return k
		}
	}
	return -1
}

// The ledger must find every double allocation that is injected, and no others.
func TestLeaseLedger(t *testing.T) {
	for seed := range uint64(50) {
		rng := rand.New(rand.NewPCG(seed, 1))
		all := goodLeases(rng, 20, 50)
		if v := judge(rng, all); v != (Audit{}) {
			t.Fatalf("seed %d: what is right was judged %+v", seed, v)
		}
		for name, plant := range map[string]func(first, second *leaseRecord){
			"a millisecond early": func(a, b *leaseRecord) { a.end = b.held + 1 },
			"not ended at all":    func(a, b *leaseRecord) { a.end = a.held + 5000 },
			"known before the holder asked": func(a, b *leaseRecord) {
				a.end = b.held
				a.releaseAskedAt = b.learnedAt + 1
			},
			"granted at the same moment": func(a, b *leaseRecord) {
				a.end = a.held + 1
				b.held = a.held
			},
		} {
			bad := slices.Clone(all)
			i := rng.IntN(200)
			k := nextOf(bad, i)
			bad[i].releaseAskedAt = 0
			plant(&bad[i], &bad[k])
			if judge(rng, bad).DoubleAllocations == 0 {
				t.Errorf("seed %d, %s: not found", seed, name)
			}
		}
	}
}

// A grant is compared with all earlier leases of its seat, even if the last one has ended.
func TestLeaseLedgerLooksBehindTheNext(t *testing.T) {
	all := []leaseRecord{
		{token: 1, seat: 7, held: 0, end: 1000, learnedAt: 1},
		{token: 2, seat: 8, held: 0, end: 1000, learnedAt: 1},
		{token: 3, seat: 7, held: 400, end: 500, learnedAt: 2},
		{token: 4, seat: 7, held: 600, end: 1600, learnedAt: 3},
		{token: 5, seat: 7, held: 1600, end: 2600, learnedAt: 4},
	}
	if v := judge(rand.New(rand.NewPCG(1, 1)), all); v.DoubleAllocations != 2 || v.LostGrants != 0 {
		t.Errorf("%+v, want the two grants within the first lease", v)
	}
}

// Each token is given out once, and to a client that knows of it.
func TestLeaseLedgerTokens(t *testing.T) {
	rng := rand.New(rand.NewPCG(2, 2))
	all := goodLeases(rng, 20, 50)
	if v := judge(rng, slices.Delete(slices.Clone(all), 500, 503)); v.LostGrants != 3 || v.DoubleAllocations != 0 {
		t.Errorf("three grants that nobody was told of: %+v", v)
	}
	twice := slices.Clone(all)
	twice[600].token = twice[601].token
	if v := judge(rng, twice); v.DoubleAllocations == 0 || v.LostGrants != 1 {
		t.Errorf("a token for two: %+v", v)
	}
	if v := judge(rng, nil); v != (Audit{}) {
		t.Errorf("no lease: %+v", v)
	}
	if v := judge(rng, []leaseRecord{{token: 1, seat: 1}, {token: 1 << 50, seat: 2}}); v.LostGrants == 0 {
		t.Errorf("tokens far apart: %+v", v)
	}
}

// The engine's time for a release counts only within the limits that the holder knows.
func TestLeaseEnd(t *testing.T) {
	for _, c := range []struct{ expires, seen, word, want int64 }{
		{1000, 300, 400, 400},   // a possible time
		{1000, 300, 200, 300},   // before the holder asked: no excuse for an early grant
		{1000, 300, 1500, 1000}, // the lease had expired before, and was removed later
		{1000, 1200, 400, 1000}, // the holder asked after the end
	} {
		if got := leaseEnd(c.expires, c.seen, c.word); got != c.want {
			t.Errorf("%+v: %d", c, got)
		}
	}
}

// Appointments come in order of their time.
func TestLeaseSchedule(t *testing.T) {
	var g leaseSchedule
	rng := rand.New(rand.NewPCG(3, 3))
	for range 100 {
		g.add(scheduledCall{}, nil, time.Duration(rng.IntN(20)))
	}
	if g.due(-1) || !g.due(20) {
		t.Error("due at the wrong time")
	}
	for last := time.Duration(0); len(g) > 0; {
		a := g.pop()
		if a.at < last {
			t.Fatalf("%v after %v", a.at, last)
		}
		last = a.at
	}
}

// A late holder whose token is accepted is counted. Only the log time of the response
// decides who is late.
func TestLateBelieved(t *testing.T) {
	for _, c := range []struct {
		at   int64
		err  error
		want leaseCounts
	}{
		{999, nil, leaseCounts{Renewed: 1}},
		{1000, nil, leaseCounts{LateBelieved: 1}},
		{0, engine.ErrHoldExpired, leaseCounts{LateRefused: 1}},
		{0, engine.ErrStaleFencingToken, leaseCounts{LateRefused: 1}},
		{0, engine.ErrHoldReleased, leaseCounts{LateRefused: 1}},
		{0, errors.New("broken"), leaseCounts{}},
	} {
		client := &leaseClient{leaseLoad: &leaseLoad{}}
		l := &scheduledCall{held: 0, end: 1000}
		client.extended(l, engine.Hold{ServerTime: time.UnixMilli(c.at), ExpiresAt: time.UnixMilli(c.at + 1000)}, c.err)
		if client.counts != c.want || (client.Err() != nil) != (c.want == leaseCounts{}) {
			t.Errorf("answered at %d with %v: %+v", c.at, c.err, client.counts)
		}
		if c.want.Renewed == 1 && l.end != c.at+1000 {
			t.Errorf("renewed until %d", l.end)
		}
	}
}

func TestLeaseVerdict(t *testing.T) {
	for name, spoil := range map[string]func(*leaseReport){
		"double":   func(r *leaseReport) { r.DoubleAllocations = 1 },
		"lost":     func(r *leaseReport) { r.LostGrants = 1 },
		"believed": func(r *leaseReport) { r.LateBelieved = 1 },
		"stuck":    func(r *leaseReport) { r.StuckSeats = 1 },
		"failed":   func(r *leaseReport) { r.Errors = 1 },
	} {
		var r leaseReport
		spoil(&r)
		if r.Verdict() == nil {
			t.Errorf("%s: no error", name)
		}
	}
	if err := (&leaseReport{LateRefused: 12}).Verdict(); err != nil {
		t.Error(err)
	}
}
