package propose

import (
	"errors"
	"slices"
	"testing"

	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/inventory"
)

// spanOf returns a claim of some seats on consecutive events, which need not exist: it is left to the log.
func spanOf(key apikey.ID, firstEvent, nights, seats int) *Request {
	c := &shard.Claim{TTL: 60_000, Holder: []byte("ann")}
	for night := range nights {
		item := inventory.Item{Event: uint32(firstEvent + night)}
		for seat := range seats {
			item.Seats = append(item.Seats, uint32(seat))
		}
		c.Items = append(c.Items, item)
	}
	r := NewRequest()
	r.Cmd = c
	r.APIKey = key
	r.NeedsLog = true
	return r
}

// flood queues a batch of large claims of key 1. first returns the first event of each.
func (b *bench) flood(count int, first func(i int) int) *Batch {
	b.limit = 100_000
	requests := make([]*Request, count)
	for i := range requests {
		requests[i] = spanOf(1, first(i), 64, 15)
	}
	batch := NewBatch(requests)
	b.ProposeMany(batch)
	return batch
}

// next puts the next entry in flight, as proposeNext does. It returns nil if the proposer would wait.
func (b *bench) next() *entry {
	if len(b.inFlight) == entriesInFlight || !b.takePending() {
		return nil
	}
	return b.fly(b.batch...)
}

func (b *bench) mustQueue(t *testing.T, r *Request) *Request {
	t.Helper()
	if !r.Prepare() {
		t.Fatal("the command does not fit the log")
	}
	if err := b.enqueue(r); err != nil {
		t.Fatal(err)
	}
	return r
}

func oneEvent(int) int { return 1 }

func TestSmallClaimOvertakesABatchOfLargeOnes(t *testing.T) {
	b := newBench(t)
	batch := b.flood(200, oneEvent)
	for b.next() != nil {
	}
	if len(b.inFlight) != largeInFlight || b.inFlight[0].work != commandsInEntry {
		t.Fatalf("%d entries are in flight, the first with %d units of work", len(b.inFlight), b.inFlight[0].work)
	}

	<-b.wake
	small := b.mustQueue(t, claimOf(7))
	if len(b.wake) == 0 {
		t.Error("the small claim has not woken the proposer")
	}
	if e := b.next(); e == nil || !slices.Equal(e.requests, []*Request{small}) {
		t.Fatal("the small claim has no entry of its own at once")
	}

	for len(b.inFlight) > 0 {
		b.commit(b.inFlight[0])
		b.next()
	}
	if left := batch.remaining.Load(); left != 0 || b.queued != 0 || b.backlog.work != 0 {
		t.Errorf("%d claims have no result, %d are queued, and the backlog has work %d", left, b.queued, b.backlog.work)
	}
}

func TestLargeClaimsTakeTurns(t *testing.T) {
	for name, c := range map[string]struct {
		firstEvents func(int) int
		key         apikey.ID
	}{
		"another event of the same key":           {oneEvent, 1},
		"another key, beside a key's many events": {func(i int) int { return 1 + i }, 2},
	} {
		b := newBench(t)
		b.flood(200, c.firstEvents)
		other := b.mustQueue(t, spanOf(c.key, 1000, 64, 15))
		if !slices.Contains(b.next().requests, other) {
			t.Errorf("%s is not in the next entry", name)
		}
	}
}

func TestSmallClaimsDoNotStarveLargeOnes(t *testing.T) {
	b := newBench(t)
	large := b.flood(1, oneEvent).Requests[0]
	for range 2 * commandsInEntry / largeWork {
		b.mustQueue(t, spanOf(2, 1000, largeWork, 1))
	}
	if !slices.Contains(b.next().requests, large) {
		t.Error("the large claim is not in the next entry")
	}
}

func TestShortStaysShareOneRequest(t *testing.T) {
	var h Holds
	for i := range 256 {
		if !h.Add(&spanOf(1, 1, 1+i%7, 1).Envelope) {
			t.Fatalf("stay %d was not packed", i)
		}
	}
	if h.Add(&spanOf(1, 1, 64, 15).Envelope) {
		t.Error("a large claim was packed")
	}
}

func TestBacklogCountsAgainstTheLimit(t *testing.T) {
	b := newBench(t)
	b.flood(100, oneEvent)
	b.next()
	b.limit = b.backlog.count
	if err := b.enqueue(claimOf(7)); !errors.Is(err, outcome.ErrOverload) {
		t.Errorf("a full queue accepts a claim: %v", err)
	}
}

func TestBacklogFailsWithoutLeadership(t *testing.T) {
	for name, end := range map[string]func(*bench){
		"closed":   func(b *bench) { b.failQueued(outcome.ErrClosed) },
		"follower": func(b *bench) { b.leads = false; b.proposeNext() },
	} {
		b := newBench(t)
		batch := b.flood(100, oneEvent)
		end(b)
		if left := batch.remaining.Load(); left != 0 || b.queued != 0 {
			t.Fatalf("%s: %d claims still wait, and %d are queued", name, left, b.queued)
		}
		if err := batch.Requests[99].Err(); outcome.Of(err) != outcome.NotApplied {
			t.Errorf("%s: %v", name, err)
		}
	}
}
