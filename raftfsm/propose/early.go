package propose

import (
	"runtime"
	"sync/atomic"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
)

// EarlyCheck compares claims with the leader's committed state on the caller's goroutine, so that in a rush the proposer handles
// only the claims that may win. Get one from Proposer.EarlyCheck, call Run, and then call Count.
type EarlyCheck struct {
	p         *Proposer
	term      uint64 // when the check was created
	committed uint64 // raft's commit index at that time

	// These count the claims since the last Count.
	decided, undecided int
}

// EarlyCheck returns a check that is valid for the claims that arrived before this call. It returns false while the check is off,
// because few claims lose.
func (p *Proposer) EarlyCheck() (EarlyCheck, bool) {
	if p.earlyCredit.Load() <= 0 {
		return EarlyCheck{}, false
	}
	return EarlyCheck{p: p, term: p.term(), committed: p.committed()}, true
}

// Verdict is what the early check says about a claim.
type Verdict uint8

// The verdicts.
const (
	Wait    Verdict = iota // the claim may be decided soon, or the state cannot be used now
	Propose                // only the log can decide the claim
	Decided                // the claim has its result
)

// Run fills in the verdicts of len(verdicts) claims. claim returns the command of claim i and the memory for its result. If marks
// is not nil, Run marks the seats of each claim that gets Propose, and a claim with a seat that is marked already gets Wait.
//
// No entry is applied meanwhile, so claim must not block, and there should be at most some dozens of claims. The caller must call
// Count afterwards.
func (c *EarlyCheck) Run(verdicts []Verdict, marks *Marks, claim func(i int) (*command.Envelope, *shard.Result)) {
	clear(verdicts)
	p := c.p

	// Waiting for the lock is cheaper than proposing several claims, but not cheaper than proposing one.
	worthWaiting := len(verdicts) > 1
	if worthWaiting && p.fsm.Applied() < c.committed {
		runtime.Gosched() // let the entry be applied that was just committed
	}
	state, leased := p.lockLeased(c.term, worthWaiting)
	if !leased {
		return
	}
	defer p.fsm.UnlockSeats()
	defer leaveToLog()

	// The lease must be recent, and the state must include everything that was committed when the claims arrived.
	if !state.fresh || state.applied < c.committed {
		return
	}

	for i := range verdicts {
		cmd, result := claim(i)
		if state.Decided(state.now, cmd, result) {
			verdicts[i] = Decided
			c.decided++
			continue
		}
		c.undecided++
		if marks == nil || marks.set(&p.wanted, cmd) {
			verdicts[i] = Propose
		}
	}
}

// The early check pays off only while many claims lose, because the others are checked again. So it runs on credit: an undecided
// claim costs one, and a refusal earns creditPerRefusal. It stays on while more than one claim in seventeen is refused.
const (
	creditPerRefusal = 16
	maxEarlyCredit   = 4096
)

// earlyYield is the number of refusals after which a caller yields the CPU, so that callers who retry at once do not starve
// raft's heartbeats. Yielding more often would be slow, because the next caller's memory is not in the CPU's cache.
const earlyYield = 16

type earlyChecks struct {
	earlyRefusals atomic.Uint32
	earlyCredit   atomic.Int64

	// wanted is also padding: it keeps the two fields above, which every caller reads, off the cache line of the queue, which
	// comes next in Proposer.
	wanted wanted
}

// Count reports the claims checked since the last call, so that the proposer knows whether early checks pay off. It may yield the CPU.
func (c *EarlyCheck) Count() {
	p := c.p
	decided := c.decided
	undecided := c.undecided
	c.decided = 0
	c.undecided = 0

	if undecided > 0 {
		p.earlyCredit.Add(-int64(undecided))
	}
	if decided == 0 {
		return
	}

	// Writing the shared credit for each refusal would be slow, so only about one in earlyYield does it.
	p.observer.Refused(decided)
	totalBefore := p.earlyRefusals.Add(uint32(decided)) - uint32(decided)
	crossedMultiple := totalBefore%earlyYield+uint32(decided) >= earlyYield
	if crossedMultiple {
		p.addCredit(max(decided, earlyYield))
		runtime.Gosched()
	}
}

// addCredit may lose one of two concurrent calls, which does no harm.
func (p *Proposer) addCredit(refusals int) {
	p.earlyCredit.Store(min(p.earlyCredit.Load()+int64(refusals)*creditPerRefusal, maxEarlyCredit))
}
