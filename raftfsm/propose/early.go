package propose

import (
	"runtime"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
)

// earlyYield: after every earlyYield early refusals, the caller's goroutine yields the CPU. Callers that retry at once
// must not starve raft's heartbeats. But each switch to another of thousands of callers costs more than several
// refusals, because that caller's memory is not in the CPU's cache.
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
	p               *Proposer
	term            uint64
	committed       uint64
	decided, passed int // claims that are not counted yet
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

// Run checks len(verdicts) claims, and fills in their verdicts. claim returns the command of claim i and the memory for its result.
// Unless marks is nil, a claim is to be proposed only if no concurrent caller has marked one of its seats. No entry is applied
// meanwhile, so claim must not block, and there should not be more than some dozens. The caller must call Count afterwards.
func (c *EarlyCheck) Run(verdicts []Verdict, marks *Marks, claim func(i int) (*command.Envelope, *shard.Result)) {
	clear(verdicts)
	// If an entry is being applied, waiting for the lock is cheaper than proposing several claims, but not than proposing one.
	p := c.p
	wait := len(verdicts) > 1
	if wait && p.fsm.Applied() < c.committed {
		runtime.Gosched() // let the entry be applied that was just committed
	}
	s, ok := p.lockLeased(c.term, wait)
	if !ok {
		return
	}
	defer p.fsm.UnlockSeats()
	defer leaveToLog()
	for i := 0; s.fresh && s.applied >= c.committed && i < len(verdicts); i++ { // needs a recent lease and an up-to-date state
		cmd, out := claim(i)
		if s.Decided(s.now, cmd, out) {
			verdicts[i] = Decided
			c.decided++
			continue
		}
		c.passed++
		if marks == nil || marks.set(&p.wanted, cmd) {
			verdicts[i] = Propose
		}
	}
}

// leaveToLog is deferred while claims are compared with committed state. If one of them panics, it and the remaining ones go
// through the log, where a panic halts the group and not the process.
func leaveToLog() { _ = recover() }

// Count counts the claims that were checked since its last call, so that the proposer knows whether checks pay. From time to time it
// lets other goroutines run.
func (c *EarlyCheck) Count() {
	p := c.p
	decided := c.decided
	passed := c.passed
	c.decided = 0
	c.passed = 0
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
