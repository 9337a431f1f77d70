package propose

import (
	"context"

	"github.com/usherhq/usher/raftfsm/command"
)

// This file is the bulk path for claims (requests for seats). A caller calls Holds.Add for each claim, then ProposeHolds and
// Holds.Await, reads the results, and calls Holds.Reset to use the memory again.

// Holds are claims that are proposed as one request. They are in one entry of the log, so either all have a result or all have the
// same error. Only the encoded command and the result of each claim are kept: with a Request for each, a busy sale would not fit
// into the CPU's cache.
//
// The proposer does not check whether Holds have already lost, as it does for other claims: the state machine refuses the losers.
// That is cheaper while few lose. When many do, the caller first rejects most of them with an EarlyCheck, which compares claims
// with the leader's committed state.
type Holds struct {
	Results []command.Result // one for each claim, in order; valid when Await has returned nil

	commands []byte    // the encoded claims
	work     int       // the cost of applying the claims, in plain commands; commandsInEntry limits it
	p        *Proposer // the proposer that has queued the claims, or nil if none has
	request  *Request  // carries all the claims through the proposer's queue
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

	// Make room for the result. Reslicing keeps the result from before Reset, so that its slices are used again.
	if count := len(h.Results); count < cap(h.Results) {
		h.Results = h.Results[:count+1]
	} else {
		h.Results = append(h.Results, command.Result{})
	}
	return true
}

// ProposeHolds queues the claims of h, and does not wait for their results. After it has returned true, the caller must call Await.
//
// It returns false if the claims cannot be queued, for example because only some of them are within the limit of requests in
// progress. Nothing has happened then, and the caller can use ProposeMany to get a result or an error for each claim.
func (p *Proposer) ProposeHolds(h *Holds) bool {
	count := int64(len(h.Results))
	if p.fsm.HaltedErr() != nil {
		return false
	}

	// One request carries all the claims through the queue, but each claim counts against the limit.
	h.p = p
	h.request = NewRequest()
	h.request.holds = h
	h.request.arrivedAt = p.latency.sample(p.bootNow())
	withinLimit := p.outstanding.Add(count) <= int64(p.limit)
	if withinLimit && p.enqueue(h.request) == nil {
		return true
	}

	// The request was not queued, so undo the steps above.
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

// Reset removes all claims, so that others can be added. It first tells the proposer how many claims were rejected. Rejections
// earn credit, and the proposer offers its EarlyCheck only while it has credit.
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
				result.Conflicts = nil // too large to keep for the next claim
			}
		}
		if lost > 0 {
			h.p.addCredit(lost)
		}
	}
	*h = Holds{Results: h.Results[:0], commands: h.commands[:0]}
}
