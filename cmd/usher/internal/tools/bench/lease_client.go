package bench

import (
	"context"
	"math/rand/v2"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

const (
	// One lease in oneIn is released early, and one in oneIn is renewed. Independently of that,
	// one holder in oneIn comes back after its lease has ended.
	oneIn = 10
	// lateAfter is how long a late holder waits after the end of its lease, by its own clock. If the lease is still valid by the
	// engine's, the call is not counted as late.
	lateAfter = 50 * time.Millisecond
	// attemptsTaken is how many attempts a client reserves at a time, to reduce contention on the shared counter.
	attemptsTaken = 32
)

type leaseLoad struct {
	load
	*stage
	cmd    *LeaseCmd
	ledger *leaseLedger
	start  time.Time
	counts leaseCounts
}

type leaseClient struct {
	*leaseLoad
	worker
	ctx      context.Context
	rng      *rand.Rand
	schedule leaseSchedule
	now      time.Duration // when the last call returned, counted from the start of the run
	seen     int64         // the newest log time in a response to this client

	// The requests of a call. They differ in their seats only.
	seats    []int
	seatIDs  []string
	requests []engine.HoldRequest
}

func (l *leaseLoad) client(ctx context.Context, w worker) *leaseClient {
	n := max(1, l.cmd.Batch)
	holder := holderName(w)
	c := &leaseClient{leaseLoad: l, worker: w, ctx: ctx, rng: rand.New(rand.NewPCG(uint64(w.No), 43)), seats: make([]int, n), seatIDs: make([]string, n)}
	for k := range n {
		c.requests = append(c.requests, engine.HoldRequest{EventID: l.Events[0].ID, SeatIDs: c.seatIDs[k : k+1], HolderID: holder, TTL: leaseTTL, Mode: engine.ModeLease})
	}
	return c
}

func (c *leaseClient) work() {
	c.now = time.Since(c.start)
	size := max(attemptsTaken, c.cmd.Batch)
	for c.Running() {
		reservedBefore := c.Take(size)
		n := min(size, int(c.cmd.Attempts)-reservedBefore)
		if n <= 0 {
			return
		}
		for n > 0 && c.Running() {
			n -= c.attempt(n)
			c.runDue()
		}
	}
}

func (c *leaseClient) runDue() {
	if c.cmd.Batch > 0 {
		c.runDueConcurrently()
		return
	}
	for c.schedule.due(c.now) {
		c.runCall(c.schedule.pop())
		c.now = time.Since(c.start)
	}
}

// runDueConcurrently is for --batch, with which a client has many leases. Each call runs on a temporary client.
func (c *leaseClient) runDueConcurrently() {
	var helpers []*leaseClient
	var calls sync.WaitGroup
	for c.schedule.due(c.now) {
		call := c.schedule.pop()
		helper := &leaseClient{leaseLoad: c.leaseLoad, ctx: c.ctx, worker: c.worker, rng: rand.New(rand.NewPCG(c.rng.Uint64(), 44)), seen: c.seen}
		helpers = append(helpers, helper)
		calls.Go(func() { helper.runCall(call) })
	}
	if helpers == nil {
		return
	}
	calls.Wait()
	c.now = time.Since(c.start)
	for _, helper := range helpers {
		c.seen = max(c.seen, helper.seen)
		for _, call := range helper.schedule {
			c.schedule.add(call, call.do, call.at)
		}
	}
}

// finish runs the remaining scheduled calls, or after a failure only records their leases.
func (c *leaseClient) finish() {
	for len(c.schedule) > 0 {
		call := c.schedule.pop()
		if c.Err() == nil && cli.Sleep(c.ctx, call.at-time.Since(c.start)) {
			c.runCall(call)
		} else {
			c.ledger.add(c.No, call.leaseRecord)
		}
	}
}

// attempt makes up to limit claims in one call, and returns how many. A refusal takes less than a microsecond, so to save reading
// the clock, a call's start time is the end of the previous one.
func (c *leaseClient) attempt(limit int) int {
	n := min(limit, len(c.requests))
	began := c.now
	for i := range n {
		c.seats[i] = c.rng.IntN(len(c.SeatIDs))
		// An id from SeatIDs would not be in the CPU cache, as a real caller's is.
		c.seatIDs[i] = strconv.Itoa(c.seats[i])
	}
	if c.cmd.Batch == 0 {
		// The context has no deadline, because one would slow the caller down measurably.
		h, err := c.Engine.Hold(context.Background(), c.requests[0])
		c.now = time.Since(c.start)
		c.Fail(c.Record(c.now-began, err))
		if err == nil {
			c.granted(c.now, c.seats[0], &h)
		}
		return 1
	}
	results := c.Engine.HoldMany(context.Background(), c.requests[:n])
	c.now = time.Since(c.start)
	c.Fail(c.RecordMany(c.now-began, results))
	for i := range results {
		if results[i].Err == nil {
			c.granted(c.now, c.seats[i], results[i].Hold)
		}
	}
	return n
}

func (c *leaseClient) granted(now time.Duration, seat int, h *engine.Hold) {
	c.noteLogTime(h.ServerTime)
	lease := scheduledCall{holdID: h.HoldID, leaseRecord: leaseRecord{
		token: h.FencingToken, held: h.HeldAt.UnixMilli(), end: h.ExpiresAt.UnixMilli(), seat: uint32(seat), learnedAt: micros(now),
	}}
	lease.late = c.rng.IntN(oneIn) == 0
	switch c.rng.IntN(oneIn) {
	case 0:
		c.schedule.add(lease, (*leaseClient).release, now+c.withinLease())
	case 1:
		c.schedule.add(lease, (*leaseClient).renew, now+c.withinLease())
	default:
		c.endUse(lease, now+leaseTTL+lateAfter)
	}
}

func (c *leaseClient) withinLease() time.Duration {
	return time.Duration(c.rng.Int64N(int64(leaseTTL) * 9 / 10))
}

// endUse adds a lease to the ledger. For a late holder, it instead schedules a late call, which will add the lease.
func (c *leaseClient) endUse(lease scheduledCall, at time.Duration) {
	if !lease.late {
		c.ledger.add(c.No, lease.leaseRecord)
		return
	}
	lease.late = false
	if c.rng.IntN(2) == 0 {
		c.schedule.add(lease, (*leaseClient).lateRenew, at)
	} else {
		c.schedule.add(lease, (*leaseClient).lateRelease, at)
	}
}

func (c *leaseClient) runCall(a scheduledCall) { a.do(c, a) }

// renew extends a lease, which may have ended already if the caller is slow.
func (c *leaseClient) renew(lease scheduledCall) {
	c.extend(&lease)
	c.endUse(lease, time.Since(c.start)+leaseTTL+lateAfter)
}

// release ends a lease early, and then reads the hold to learn at what log time it ended.
func (c *leaseClient) release(lease scheduledCall) {
	seen := c.seen
	asked := micros(time.Since(c.start))
	if err := c.Engine.Release(context.Background(), engine.ReleaseRequest{HoldID: lease.holdID, FencingToken: lease.token}); err != nil {
		c.Fail(err)
	} else if h, err := c.Engine.HoldByID(c.ctx, lease.holdID); err != nil {
		c.Fail(err)
	} else {
		lease.end = leaseEnd(lease.end, seen, h.ExpiresAt.UnixMilli())
		if h.Status == engine.HoldReleased {
			lease.releaseAskedAt = asked
			atomic.AddInt64(&c.counts.Released, 1)
		}
	}
	c.endUse(lease, time.Since(c.start)+lateAfter)
}

func (c *leaseClient) lateRenew(lease scheduledCall) {
	c.extend(&lease)
	c.ledger.add(c.No, lease.leaseRecord)
}

// lateRelease releases a lease that has ended. The engine must change nothing, because the seat may have a new holder. If it
// freed the seat, the ledger would show a double allocation.
func (c *leaseClient) lateRelease(lease scheduledCall) {
	err := c.Engine.Release(context.Background(), engine.ReleaseRequest{HoldID: lease.holdID, FencingToken: lease.token})
	switch {
	case err == nil:
		atomic.AddInt64(&c.counts.LateIgnored, 1)
	case isHoldEnded(err):
		atomic.AddInt64(&c.counts.LateRefused, 1)
	default:
		c.Fail(err)
	}
	c.ledger.add(c.No, lease.leaseRecord)
}

func (c *leaseClient) extend(lease *scheduledCall) {
	h, err := c.Engine.Extend(context.Background(), engine.ExtendRequest{HoldID: lease.holdID, FencingToken: lease.token, TTL: leaseTTL})
	c.extended(lease, h, err)
}

// extended counts a renewal as a fault if the lease had ended by the log time at which the engine handled it.
func (c *leaseClient) extended(lease *scheduledCall, h engine.Hold, err error) {
	switch {
	case err == nil && h.ServerTime.UnixMilli() >= lease.end:
		atomic.AddInt64(&c.counts.LateBelieved, 1)
	case err == nil:
		atomic.AddInt64(&c.counts.Renewed, 1)
		c.noteLogTime(h.ServerTime)
		lease.end = h.ExpiresAt.UnixMilli()
	case isHoldEnded(err):
		atomic.AddInt64(&c.counts.LateRefused, 1)
	default:
		c.Fail(err)
	}
}

func (c *leaseClient) noteLogTime(log time.Time) { c.seen = max(c.seen, log.UnixMilli()) }
