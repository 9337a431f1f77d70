package propose

import (
	"context"

	"github.com/usherhq/usher/raftfsm/command"
)

// Holds are claims that are proposed as one request: call Add for each, then ProposeHolds, Await and Reset. They are in one
// entry, so either all have a result or all have the same error. With a Request for each claim, a busy sale would not fit into
// the CPU's cache.
//
// The proposer leaves it to the state machine to refuse their losers, which is cheaper while few lose. When many do, the caller
// first rejects most of them with an EarlyCheck.
type Holds struct {
	Results []command.Result // one for each claim, in order; valid when Await has returned nil

	commands []byte
	work     int       // in the unit of commandsInEntry
	p        *Proposer // nil until the claims are queued
	request  *Request
}

// Add adds a claim, and copies everything that the claim refers to. It returns false, and adds nothing, if the Holds are full, or
// the claim is large or does not fit the log. The claim must then be proposed as a Request.
func (h *Holds) Add(claim *command.Envelope) bool {
	work := claim.Work()
	if h.work >= commandsInEntry || work > largeWork {
		return false
	}
	commands, fits := command.Encode(h.commands, claim)
	if !fits || len(commands) > command.MaxCommand {
		return false
	}
	h.commands = commands
	h.work += work

	// Reslicing reuses the slices of the result from before Reset.
	if count := len(h.Results); count < cap(h.Results) {
		h.Results = h.Results[:count+1]
	} else {
		h.Results = append(h.Results, command.Result{})
	}
	return true
}

// ProposeHolds queues the claims of h. After true, the caller must call Await. After false, for example because some claims
// exceed the limit, nothing has happened, and the caller can use ProposeMany to get a result or an error for each claim.
func (p *Proposer) ProposeHolds(h *Holds) bool {
	count := int64(len(h.Results))
	if p.fsm.HaltedErr() != nil {
		return false
	}

	// Each claim counts against the limit.
	h.p = p
	h.request = NewRequest()
	h.request.holds = h
	h.request.arrivedAt = p.latency.sample(p.bootNow())
	withinLimit := p.outstanding.Add(count) <= int64(p.limit)
	if withinLimit && p.enqueue(h.request) == nil {
		return true
	}

	p.outstanding.Add(-count)
	h.request.Free()
	h.p = nil
	return false
}

// Await waits until the claims are decided or ctx ends. After an error, Results must not be read and h must not be used again,
// because the proposer or the state machine may still use its memory.
func (h *Holds) Await(ctx context.Context) error {
	err := h.request.Await(ctx)
	h.p.outstanding.Add(-int64(len(h.Results)))
	h.request.Free()
	return err
}

// Reset removes all claims, so that others can be added. The rejected ones earn credit for the EarlyCheck.
func (h *Holds) Reset() {
	if wasProposed := h.p != nil; wasProposed {
		lost := 0
		for i := range h.Results {
			result := &h.Results[i]
			if result.Err == nil {
				continue
			}
			lost++
			if cap(result.Conflicts) > conflictsKept {
				result.Conflicts = nil
			}
		}
		if lost > 0 {
			h.p.addCredit(lost)
		}
	}
	*h = Holds{Results: h.Results[:0], commands: h.commands[:0]}
}
