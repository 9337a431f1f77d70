package propose

import (
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm/machine"
)

// lease is the leader lease, under which a leader may reject a claim from memory, without the log. Its times are readings of the
// boot clock.
//
// A node that hears from a leader gives no vote, not even to itself, for a fixed time, the vote hold
// (raftnet.TransportConfig.VoteHold). An entry that was proposed at time t, and then was committed and applied here, proves that
// a majority heard from this leader after t. So no other leader can have been elected before t plus the vote hold, and until then
// only this replica can have committed entries.
//
// The lease is one tenth shorter than the vote hold, as a margin for clocks that run at different speeds. On some systems the
// clock advances in coarse steps (clock.Tick). There, the lease is one step shorter still, and the vote hold one step longer.
//
// This reasoning is valid provided that
//
//   - at least one clock of this machine counts all time that passes, also while the machine sleeps or is paused (clock.Boot);
//   - a restarted follower, which knows no leader, gives no vote for one HeartbeatTimeout (raftnet.Transport);
//   - the lease is dropped before a leadership transfer and stays off until it ends, as a transfer makes followers vote at once;
//   - this replica has led without a break, because a leader that steps down knows no leader and votes at once. So raft's term
//     is read before the state. Afterwards the replica must lead in the same term, and have applied an entry of that term;
//   - the lease is checked while the state is locked to be read, and leadership after that. A goroutine may stall between any
//     two of these steps;
//   - the state includes all entries that were committed when the claim arrived. A follower may apply an entry earlier than
//     this replica, and a buyer may have seen it there.
//
// raft.VerifyLeader is no substitute: it counts acknowledgements of heartbeats that were sent before it was called.
type lease struct {
	span         time.Duration // how long an entry proves leadership
	tick         time.Duration // how far the clock may be behind
	provedAt     atomic.Int64  // when the newest entry that proves leadership was proposed; 0 if there is none
	ignoreBefore atomic.Int64  // entries proposed before this do not count
	suspensions  atomic.Int32
}

func newLease(voteHold, tick time.Duration) *lease {
	return &lease{span: voteHold*9/10 - tick, tick: tick}
}

// confirm extends the lease after an entry was committed and applied here.
func (l *lease) confirm(proposed time.Duration) {
	if int64(proposed) < l.ignoreBefore.Load() {
		return
	}
	for {
		old := l.provedAt.Load()
		if int64(proposed) <= old || l.provedAt.CompareAndSwap(old, int64(proposed)) {
			return
		}
	}
}

// suspend invalidates the lease until resume has been called as often.
func (l *lease) suspend() { l.suspensions.Add(1) }

// resume ends one suspend. Only entries proposed after now renew the lease.
func (l *lease) resume(now time.Duration) {
	l.forget(now)
	l.suspensions.Add(-1)
}

func (l *lease) forget(now time.Duration) {
	l.ignoreBefore.Store(int64(now + l.tick))
	l.provedAt.Store(0)
}

// valid reports whether state that was read before now may be used for results.
func (l *lease) valid(now time.Duration) bool { return l.isWithin(now, l.span) }

// fresh is false once half of the span has elapsed, so that an entry should renew the lease.
func (l *lease) fresh(now time.Duration) bool { return l.isWithin(now, l.span/2) }

func (l *lease) isWithin(now, span time.Duration) bool {
	at := time.Duration(l.provedAt.Load())
	return at != 0 && l.suspensions.Load() == 0 && now < at+span
}

// leasedState is committed state that the leader lease covers: no other replica has committed anything that it lacks.
type leasedState struct {
	*machine.Seats
	now     int64         // the group's time, in unix ms
	boot    time.Duration // when the lease was checked, on the boot clock
	applied uint64        // the last entry in the state
	fresh   bool
}

const waitForLock = true

// lockLeased read-locks the state if the lease is valid and this replica has led without a break in term. After true, the caller
// must call FSM.UnlockSeats. Without wait, it gives up if the lock is taken.
func (p *Proposer) lockLeased(term uint64, wait bool) (leasedState, bool) {
	seats, applied := p.fsm.LockSeats(wait)
	if seats == nil {
		return leasedState{}, false
	}

	boot := p.bootNow()
	valid := p.lease.valid(boot)
	fresh := p.lease.fresh(boot)
	if !valid || !p.stillLeadsIn(term) {
		p.fsm.UnlockSeats()
		return leasedState{}, false
	}
	return leasedState{Seats: seats, now: max(p.clock.Now(), seats.Now()), boot: boot, applied: applied, fresh: fresh}, true
}

func (p *Proposer) stillLeadsIn(term uint64) bool {
	return p.leads() && p.term() == term && p.fsm.AppliedTerm() == term
}

// Current reports whether this replica certainly leads the group. If so, what the caller reads afterwards includes everything
// that was decided before the call.
func (p *Proposer) Current() bool { return p.leads() && p.lease.valid(p.bootNow()) }

// SuspendEvidence suspends the leader lease, so that all claims go through the log until resume is called. A leadership transfer
// needs this, because followers then vote without waiting for a timeout.
func (p *Proposer) SuspendEvidence() (resume func()) {
	p.lease.suspend()
	return func() { p.lease.resume(p.bootNow()) }
}
