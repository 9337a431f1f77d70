package propose

import (
	"runtime"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
)

// earlyYield: after every earlyYield early refusals, the caller's goroutine yields the
// processor. Callers that retry at once must not starve raft's heartbeats. But each switch to
// another of thousands of callers costs more than several refusals, because that caller's memory
// is not in the processor's cache.
const earlyYield = 16

// The early check compares claims with committed state before they are queued. This pays off only where
// many claims lose, because the proposer or the log checks the others again. So a claim that passes it
// costs one credit, and each refusal gives creditPerRefusal. Without credit the check is off. It stays on
// while more than one claim in seventeen is refused.
const (
	creditPerRefusal = 16
	maxEarlyCredit   = 4096
)

// EarlyCheck finds claims that committed state has already decided, on their caller's goroutine. Such claims need no other
// goroutine, and the proposer handles only those that may win.
type EarlyCheck struct {
	p         *Proposer
	term      uint64
	committed uint64
}

// EarlyCheck returns the check for claims that have come by now. It returns false while the check does not pay, because few
// claims lose.
func (p *Proposer) EarlyCheck() (EarlyCheck, bool) {
	if p.earlyCredit.Load() <= 0 {
		return EarlyCheck{}, false
	}
	return EarlyCheck{p: p, term: p.term(), committed: p.committed()}, true
}

// Run checks n claims. claim returns the command of claim i and the memory for its result, which IsDecision tells from a claim that
// must be proposed. Run returns false if the state cannot be used now, for example because a committed entry is not applied yet.
// No entry is applied meanwhile, so claim must not block, and there should not be more than some dozens.
func (c EarlyCheck) Run(n int, claim func(i int) (*command.Command, *shard.Result)) bool {
	// To wait for an entry that is being applied costs less than to propose several claims, but more than to propose one.
	p, wait := c.p, n > 1
	if wait && p.fsm.Applied() < c.committed {
		runtime.Gosched() // let the entry be applied that was just committed
	}
	s, ok := p.lockLeased(c.term, wait)
	if !ok {
		return false
	}
	decided, usable := 0, s.fresh && s.applied >= c.committed
	for i := 0; usable && i < n; i++ {
		if cmd, out := claim(i); s.Decided(s.now, cmd, out) {
			decided++
		}
	}
	p.fsm.UnlockSeats()
	if usable {
		p.countEarly(decided, n-decided)
	}
	return usable
}

// IsDecision reports whether the early check has decided the claim with this result.
func IsDecision(r *shard.Result) bool { return r.Err != nil || r.Replayed }

// countEarly counts the claims of a check. From time to time it lets other goroutines run.
func (p *Proposer) countEarly(decided, passed int) {
	if passed > 0 {
		p.earlyCredit.Add(-int64(passed))
	}
	if decided == 0 {
		return
	}
	p.observer.Refused(decided)
	if before := p.earlyRefusals.Add(uint32(decided)) - uint32(decided); before%earlyYield+uint32(decided) >= earlyYield {
		p.addCredit(max(decided, earlyYield))
		runtime.Gosched()
	}
}

// addCredit adds the credit for refusals. Of two concurrent calls one may be lost, which does no harm.
func (p *Proposer) addCredit(refusals int) {
	p.earlyCredit.Store(min(p.earlyCredit.Load()+int64(refusals)*creditPerRefusal, maxEarlyCredit))
}
