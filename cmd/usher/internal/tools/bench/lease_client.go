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

// This file simulates the clients of usher bench lease. A lease is a hold of one second. A client leases random seats, and
// schedules what to do with each lease later: release it, renew it, or use its token after it has ended, which must not work. When
// it is done with a lease, it adds a record to the ledger, which is checked for overlapping leases at the end. "Log time" is the
// engine's clock, as stamped on its responses.

const (
	// One lease in oneIn is released early, and one in oneIn is renewed. Independently of that,
	// one holder in oneIn comes back after its lease has ended.
	oneIn = 10
	// lateAfter is how long after the lease's end a late holder comes back, by its own clock.
	// If the log's time shows that the lease had not ended yet, the call does not count as late.
	lateAfter = 50 * time.Millisecond
	// attemptsTaken is how many attempts a client reserves at a time, to reduce contention on the shared counter.
	attemptsTaken = 32
)

// leaseLoad simulates many clients that lease seats of one event.
type leaseLoad struct {
	load
	*stage
	cmd    *LeaseCmd
	ledger *leaseLedger
	start  time.Time
	counts leaseCounts
}

// leaseClient is one caller. It claims seats, and renews or releases some of its leases.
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

// work claims seats until no attempts are left.
func (c *leaseClient) work() {
	c.now = time.Since(c.start)
	for size := max(attemptsTaken, c.cmd.Batch); c.Running(); {
		n := min(size, int(c.cmd.Attempts)-c.Take(size))
		if n <= 0 {
			return
		}
		for n > 0 && c.Running() {
			n -= c.attempt(n)
			c.runDue()
		}
	}
}

// runDue makes the calls whose time has come.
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

// runDueConcurrently makes all due calls in parallel, because a client with --batch has many leases. Each call runs on a temporary
// client, whose follow-up calls are then moved to c's schedule.
func (c *leaseClient) runDueConcurrently() {
	var helpers []*leaseClient
	var calls sync.WaitGroup
	for c.schedule.due(c.now) {
		a := c.schedule.pop()
		h := &leaseClient{leaseLoad: c.leaseLoad, ctx: c.ctx, worker: c.worker, rng: rand.New(rand.NewPCG(c.rng.Uint64(), 44)), seen: c.seen}
		helpers = append(helpers, h)
		calls.Go(func() { h.runCall(a) })
	}
	if helpers == nil {
		return
	}
	calls.Wait()
	c.now = time.Since(c.start)
	for _, h := range helpers {
		c.seen = max(c.seen, h.seen)
		for _, a := range h.schedule {
			c.schedule.add(a, a.do, a.at)
		}
	}
}

// finish runs the calls that are still in the schedule, each at its time.
func (c *leaseClient) finish() {
	for len(c.schedule) > 0 {
		a := c.schedule.pop()
		if c.Err() == nil && cli.Sleep(c.ctx, a.at-time.Since(c.start)) {
			c.runCall(a)
		} else {
			c.ledger.add(c.No, a.leaseRecord)
		}
	}
}

// attempt calls Hold, or HoldMany with up to limit claims, and returns how many it made. A claim that loses takes less than
// a microsecond, so the clock is read once for each call: an attempt begins where the one before it ended.
func (c *leaseClient) attempt(limit int) int {
	n := min(limit, len(c.requests))
	began := c.now
	for i := range n {
		c.seats[i] = c.rng.IntN(len(c.SeatIDs))
		// Format the id here, so that it is in the CPU cache as a real caller's would be. One from SeatIDs would not be.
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

// granted records a new lease, and draws whether its holder will release it, renew it, or let it run out.
func (c *leaseClient) granted(now time.Duration, seat int, h *engine.Hold) {
	c.noteLogTime(h.ServerTime)
	l := scheduledCall{holdID: h.HoldID, leaseRecord: leaseRecord{
		token: h.FencingToken, held: h.HeldAt.UnixMilli(), end: h.ExpiresAt.UnixMilli(), seat: uint32(seat), learnedAt: micros(now),
	}}
	l.late = c.rng.IntN(oneIn) == 0
	switch c.rng.IntN(oneIn) {
	case 0:
		c.schedule.add(l, (*leaseClient).release, now+c.withinLease())
	case 1:
		c.schedule.add(l, (*leaseClient).renew, now+c.withinLease())
	default:
		c.endUse(l, now+leaseTTL+lateAfter)
	}
}

// withinLease returns a random duration within the first nine tenths of a lease.
func (c *leaseClient) withinLease() time.Duration {
	return time.Duration(c.rng.Int64N(int64(leaseTTL) * 9 / 10))
}

// endUse records that the holder is done with a lease. If the holder is to come back too late, endUse schedules that first.
func (c *leaseClient) endUse(l scheduledCall, at time.Duration) {
	if !l.late {
		c.ledger.add(c.No, l.leaseRecord)
		return
	}
	l.late = false
	if c.rng.IntN(2) == 0 {
		c.schedule.add(l, (*leaseClient).lateRenew, at)
	} else {
		c.schedule.add(l, (*leaseClient).lateRelease, at)
	}
}

func (c *leaseClient) runCall(a scheduledCall) { a.do(c, a) }

// renew extends a lease, which may have ended already if the caller is slow.
func (c *leaseClient) renew(l scheduledCall) {
	c.extend(&l)
	c.endUse(l, time.Since(c.start)+leaseTTL+lateAfter)
}

// release gives a lease back early.
func (c *leaseClient) release(l scheduledCall) {
	seen := c.seen
	asked := micros(time.Since(c.start))
	if err := c.Engine.Release(context.Background(), engine.ReleaseRequest{HoldID: l.holdID, FencingToken: l.token}); err != nil {
		c.Fail(err)
	} else if h, err := c.Engine.HoldByID(c.ctx, l.holdID); err != nil {
		c.Fail(err)
	} else {
		l.end = leaseEnd(l.end, seen, h.ExpiresAt.UnixMilli())
		if h.Status == engine.HoldReleased {
			l.releaseAskedAt = asked
			atomic.AddInt64(&c.counts.Released, 1)
		}
	}
	c.endUse(l, time.Since(c.start)+lateAfter)
}

// lateRenew tries to renew a lease that has ended.
func (c *leaseClient) lateRenew(l scheduledCall) {
	c.extend(&l)
	c.ledger.add(c.No, l.leaseRecord)
}

// lateRelease releases a lease that has ended. That is not an error and must change nothing: if it
// freed the seat of a later lease, the ledger would show that lease and the next as a double.
func (c *leaseClient) lateRelease(l scheduledCall) {
	err := c.Engine.Release(context.Background(), engine.ReleaseRequest{HoldID: l.holdID, FencingToken: l.token})
	switch {
	case err == nil:
		atomic.AddInt64(&c.counts.LateIgnored, 1)
	case isHoldEnded(err):
		atomic.AddInt64(&c.counts.LateRefused, 1)
	default:
		c.Fail(err)
	}
	c.ledger.add(c.No, l.leaseRecord)
}

// extend asks for a renewal of the lease.
func (c *leaseClient) extend(l *scheduledCall) {
	h, err := c.Engine.Extend(context.Background(), engine.ExtendRequest{HoldID: l.holdID, FencingToken: l.token, TTL: leaseTTL})
	c.extended(l, h, err)
}

// extended evaluates the response to a renewal. A renewal that succeeds although the lease had
// ended or was released, by the log time of the response, is a fault.
func (c *leaseClient) extended(l *scheduledCall, h engine.Hold, err error) {
	switch {
	case err == nil && h.ServerTime.UnixMilli() >= l.end:
		atomic.AddInt64(&c.counts.LateBelieved, 1)
	case err == nil:
		atomic.AddInt64(&c.counts.Renewed, 1)
		c.noteLogTime(h.ServerTime)
		l.end = h.ExpiresAt.UnixMilli()
	case isHoldEnded(err):
		atomic.AddInt64(&c.counts.LateRefused, 1)
	default:
		c.Fail(err)
	}
}

func (c *leaseClient) noteLogTime(log time.Time) { c.seen = max(c.seen, log.UnixMilli()) }
