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
//
// A scheduledCall holds a client's record of one lease, and the next action on it. The embedded load provides Running, Take (a
// shared counter of attempts) and Fail, which ignores a nil error. The embedded worker records latencies.

const (
	// One lease in oneIn is released early, and one in oneIn is renewed. Independently of that,
	// one holder in oneIn comes back after its lease has ended.
	oneIn = 10
	// lateAfter is how long a late holder waits after the end of its lease before it uses the token again. The holder measures that on
	// its own clock. If the lease is still valid by the engine's clock, the call is not counted as late.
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

// client returns the client for a worker, with requests that are complete except for their seats.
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
	size := max(attemptsTaken, c.cmd.Batch)
	for c.Running() {
		// Reserve some of the run's attempts, and make them one call at a time.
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

// finish runs the calls that are still in the schedule, each at its time. If the run has failed or was cancelled, it only records
// their leases.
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

// attempt calls Hold, or HoldMany with up to limit claims, and returns how many claims it made. A refusal takes less than a
// microsecond, so reading the clock is a noticeable cost. attempt therefore reads it only after the call, and uses the end of the
// previous call as the start time.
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
	lease := scheduledCall{holdID: h.HoldID, leaseRecord: leaseRecord{
		token: h.FencingToken, held: h.HeldAt.UnixMilli(), end: h.ExpiresAt.UnixMilli(), seat: uint32(seat), learnedAt: micros(now),
	}}
	lease.late = c.rng.IntN(oneIn) == 0 // the holder will come back after the lease has ended
	switch c.rng.IntN(oneIn) {
	case 0:
		c.schedule.add(lease, (*leaseClient).release, now+c.withinLease())
	case 1:
		c.schedule.add(lease, (*leaseClient).renew, now+c.withinLease())
	default:
		c.endUse(lease, now+leaseTTL+lateAfter)
	}
}

// withinLease returns a random duration within the first nine tenths of a lease.
func (c *leaseClient) withinLease() time.Duration {
	return time.Duration(c.rng.Int64N(int64(leaseTTL) * 9 / 10))
}

// endUse adds a lease whose holder is done with it to the ledger. If the holder is one who comes back late, endUse instead
// schedules a late renewal or release for the time at, and that call adds the lease.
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

// release gives a lease back early, and then reads the hold to learn at what log time the lease ended.
func (c *leaseClient) release(lease scheduledCall) {
	seen := c.seen
	asked := micros(time.Since(c.start))
	if err := c.Engine.Release(context.Background(), engine.ReleaseRequest{HoldID: lease.holdID, FencingToken: lease.token}); err != nil {
		c.Fail(err)
	} else if h, err := c.Engine.HoldByID(c.ctx, lease.holdID); err != nil {
		c.Fail(err)
	} else {
		// The lease ended when the hold says so, but not before the log time that this client had seen when it asked for the release.
		lease.end = leaseEnd(lease.end, seen, h.ExpiresAt.UnixMilli())
		if h.Status == engine.HoldReleased {
			lease.releaseAskedAt = asked
			atomic.AddInt64(&c.counts.Released, 1)
		}
	}
	c.endUse(lease, time.Since(c.start)+lateAfter)
}

// lateRenew tries to renew a lease that has ended.
func (c *leaseClient) lateRenew(lease scheduledCall) {
	c.extend(&lease)
	c.ledger.add(c.No, lease.leaseRecord)
}

// lateRelease releases a lease that has already ended. The engine must accept the call and change nothing, because the seat may have a
// new holder by now. If the call wrongly freed the seat, a third client could lease it too, and the ledger would show a double
// allocation.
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

// extend asks for a renewal of the lease.
func (c *leaseClient) extend(lease *scheduledCall) {
	h, err := c.Engine.Extend(context.Background(), engine.ExtendRequest{HoldID: lease.holdID, FencingToken: lease.token, TTL: leaseTTL})
	c.extended(lease, h, err)
}

// extended evaluates the response to a renewal. The response carries the log time at which the engine handled it. If the lease had
// already ended by then, the engine should have refused, so a success is counted as a fault (LateBelieved).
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
