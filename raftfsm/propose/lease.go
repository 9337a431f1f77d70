package propose

import (
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm/machine"
)

// lease is the leader lease, under which a leader may reject a claim from memory, without the log.
//
// An entry that was proposed at time t, and then was committed and applied here, proves
// that a majority heard from this leader after t. None of those nodes gives its vote to another
// node, or to itself, for the vote hold after that (raftnet.TransportConfig.VoteHold). So no
// other leader can have been elected before t + hold, and until then only this
// replica can have committed entries. One tenth of that time is a margin for clocks that run
// at different speeds. Where clocks advance in steps (clock.Tick), the lease is one step shorter and the hold one step longer.
//
// It holds provided that
//
//   - at least one clock of this machine counts all time that passes, also while the machine
//     sleeps or is paused (clock.Boot);
//   - a restarted follower, which knows no leader, gives no vote for one
//     HeartbeatTimeout (raftnet.Transport);
//   - the lease is dropped before a leadership transfer and stays off until it ends, as a transfer makes followers vote
//     at once;
//   - this replica has led without a break: a leader that steps down knows no leader and
//     votes at once. So raft's term is read before the state. Afterwards the replica must
//     lead in the same term, and have applied an entry of it;
//   - the lease is checked while the state is locked to be read, and leadership after that. A goroutine may stall
//     between any two of these steps;
//   - the state includes all entries that were committed when the claim arrived. A follower may apply an entry earlier
//     than this replica, and a buyer may have seen it there.
//
// raft.VerifyLeader is no substitute: it counts acknowledgements of heartbeats that were
// sent before it was called.
type lease struct {
	span         time.Duration // how long an entry proves leadership
	tick         time.Duration // how far the clock may be behind
	provedAt     atomic.Int64  // when the newest such entry was proposed, boot clock; 0: none
	ignoreBefore atomic.Int64  // entries proposed before this do not count
	suspensions  atomic.Int32  // suspends that have not been resumed; above 0 the lease is invalid
}

func newLease(voteHold, tick time.Duration) *lease {
	return &lease{span: voteHold*9/10 - tick, tick: tick}
}

// confirm notes that an entry proposed at t has been committed and applied here.
func (e *lease) confirm(t time.Duration) {
	if int64(t) < e.ignoreBefore.Load() {
		return
	}
	for {
		old := e.provedAt.Load()
		if int64(t) <= old || e.provedAt.CompareAndSwap(old, int64(t)) {
			return
		}
	}
}

// suspend invalidates the lease until resume has been called as often as suspend. It is called before a leadership
// transfer, and when the proposer closes or fails.
func (e *lease) suspend() { e.suspensions.Add(1) }

// resume ends one suspend. Only entries proposed after now renew the lease.
func (e *lease) resume(now time.Duration) {
	e.forget(now)
	e.suspensions.Add(-1)
}

// forget drops the lease that entries proposed before now have established.
func (e *lease) forget(now time.Duration) {
	e.ignoreBefore.Store(int64(now + e.tick))
	e.provedAt.Store(0)
}

// valid reports whether state that was read before now may be used for results.
func (e *lease) valid(now time.Duration) bool { return e.isWithin(now, e.span) }

// fresh returns false when an entry is needed to renew the lease: after half of its span.
func (e *lease) fresh(now time.Duration) bool { return e.isWithin(now, e.span/2) }

func (e *lease) isWithin(now, span time.Duration) bool {
	at := time.Duration(e.provedAt.Load())
	return at != 0 && e.suspensions.Load() == 0 && now < at+span
}

// leasedState is committed state that the leader lease covers: no other replica has committed anything that it lacks.
type leasedState struct {
	*machine.Seats
	now     int64         // the group's time, unix ms
	boot    time.Duration // of the check
	applied uint64        // a claim may be decided only if no later entry was committed when it arrived
	fresh   bool          // false: an entry should renew the lease
}

// lockLeased is the leader lease check. It read-locks the state until FSM.UnlockSeats, if this replica has a valid
// lease and has led since raft had the term. The check is made while the state is locked, so all that is read of it was
// true at that moment. wait is as for FSM.LockSeats.
func (p *Proposer) lockLeased(term uint64, wait bool) (leasedState, bool) {
	m, applied := p.fsm.LockSeats(wait)
	if m == nil {
		return leasedState{}, false
	}
	boot := p.bootNow()
	valid := p.lease.valid(boot)
	fresh := p.lease.fresh(boot)
	if !valid || !p.leads() || p.term() != term || p.fsm.AppliedTerm() != term {
		p.fsm.UnlockSeats()
		return leasedState{}, false
	}
	return leasedState{m, max(p.clock.Now(), m.Now()), boot, applied, fresh}, true
}
