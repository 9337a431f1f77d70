package propose

import (
	"runtime"
	"sync/atomic"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
)

// This file lets a caller find out on its own goroutine that its claim (a request for seats) has already lost. Such a claim is
// never queued, so in a rush the proposer handles only the claims that may win.
//
// The check reads the leader's state under the leader lease, a short time in which no other node can have become the leader. A
// claim is decided if that state settles its result, and undecided if only the log can.

// EarlyCheck compares claims with the leader's committed state. Get one from Proposer.EarlyCheck, call Run, and then call Count.
type EarlyCheck struct {
	p         *Proposer
	term      uint64 // raft's term when the check was created
	committed uint64 // raft's commit index when the check was created

	// These count the claims that were checked since the last call of Count.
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

// Run checks len(verdicts) claims, and fills in their verdicts. The function claim returns the command of claim i and the memory
// for its result. If marks is not nil, Run marks in it the seats of each claim that gets the verdict Propose, which tells
// concurrent callers that these seats are wanted. A claim with a seat that is marked already gets the verdict Wait.
//
// No entry is applied while Run works, so claim must not block, and there should be at most some dozens of claims. The caller must
// call Count afterwards.
func (c *EarlyCheck) Run(verdicts []Verdict, marks *Marks, claim func(i int) (*command.Envelope, *shard.Result)) {
	clear(verdicts) // every verdict is Wait until its claim has been checked
	p := c.p

	// Lock the state. If an entry is being applied, waiting for the lock is cheaper than proposing several claims, but not
	// cheaper than proposing one.
	worthWaiting := len(verdicts) > 1
	if worthWaiting && p.fsm.Applied() < c.committed {
		runtime.Gosched() // let the entry be applied that was just committed
	}
	state, leased := p.lockLeased(c.term, worthWaiting)
	if !leased {
		return
	}
	defer p.fsm.UnlockSeats()
	defer leaveToLog() // recovers from a panic, so that the log decides the remaining claims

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
		if marks == nil || marks.set(&p.wanted, cmd) { // set returns false if one of the seats is marked already
			verdicts[i] = Propose
		}
	}
}

// The early check pays off only while many claims lose, because the proposer or the log checks the other claims again. So it runs
// on credit: an undecided claim costs one credit, and a refusal earns creditPerRefusal. Without credit the check is off. It stays
// on while more than one claim in seventeen is refused.
const (
	creditPerRefusal = 16
	maxEarlyCredit   = 4096
)

// earlyYield is the number of early refusals after which a caller's goroutine yields the CPU, so that callers who retry at once
// do not starve raft's heartbeats. Yielding more often would be slow: a switch to another of thousands of callers costs more than
// several refusals, because that caller's memory is not in the CPU's cache.
const earlyYield = 16

// earlyChecks is the state that all early checks of a Proposer share.
type earlyChecks struct {
	earlyRefusals atomic.Uint32 // counts the claims that early checks have decided
	earlyCredit   atomic.Int64  // the early check is on while this is positive

	// wanted is the bitmap of the seats that callers have marked. It also serves as padding. Every caller reads the two fields
	// above, and writes to the queue, which comes next in Proposer. This large field keeps them on different cache lines.
	wanted wanted
}

// Count reports to the proposer the claims that were checked since the last call, so that the proposer knows whether early checks
// pay off. From time to time it lets other goroutines run.
func (c *EarlyCheck) Count() {
	p := c.p
	decided := c.decided
	undecided := c.undecided
	c.decided = 0
	c.undecided = 0

	// Charge for the claims that were checked in vain.
	if undecided > 0 {
		p.earlyCredit.Add(-int64(undecided))
	}
	if decided == 0 {
		return
	}

	// Count the refusals. Writing the shared credit for each refusal would be slow, so only about one refusal in earlyYield does it.
	// The caller who takes the total past a multiple of earlyYield adds the credit for at least that many refusals, and yields the
	// CPU.
	p.observer.Refused(decided)
	totalBefore := p.earlyRefusals.Add(uint32(decided)) - uint32(decided)
	crossedMultiple := totalBefore%earlyYield+uint32(decided) >= earlyYield
	if crossedMultiple {
		p.addCredit(max(decided, earlyYield))
		runtime.Gosched()
	}
}

// addCredit adds the credit for refusals. Of two concurrent calls one may be lost, which does no harm.
func (p *Proposer) addCredit(refusals int) {
	p.earlyCredit.Store(min(p.earlyCredit.Load()+int64(refusals)*creditPerRefusal, maxEarlyCredit))
}
