package propose

import (
	"context"

	"github.com/usherhq/usher/raftfsm/command"
)

// Holds are claims that are proposed as one request. They are in one entry of the log, so either all have a result or all have the
// same error. Only the encoded command and the result of each claim are kept: with a Request for each, a busy sale would not fit
// into the CPU's cache.
//
// Holds are not compared with committed state or with entries in flight: the state machine refuses those that have lost. That is
// cheaper while few lose. When many do, the caller's EarlyCheck rejects most of them first.
type Holds struct {
	Results []command.Result // one for each claim, in order; valid when Await has returned nil

	commands []byte // encoded
	work     int    // cost of applying the commands, see commandsInEntry
	p        *Proposer
	request  *Request
}

// Add adds a claim and copies all that it refers to. It returns false, and adds nothing, if the claim must be proposed as a Request:
// there is no room for it, or it does not fit the log.
func (h *Holds) Add(c *command.Envelope) bool {
	if h.work >= commandsInEntry {
		return false
	}
	more, fits := command.Encode(h.commands, c)
	if !fits || len(more) > command.MaxCommand {
		return false
	}
	h.commands = more
	h.work += c.Work()
	if n := len(h.Results); n < cap(h.Results) {
		h.Results = h.Results[:n+1] // the slices of an old result are used again
	} else {
		h.Results = append(h.Results, command.Result{})
	}
	return true
}

// ProposeHolds proposes holds, and does not wait for their results. The caller must call Await. It returns false if they cannot be
// queued, for example because only some of them are within the limit. Then nothing has happened, and ProposeMany can tell what
// becomes of each.
func (p *Proposer) ProposeHolds(h *Holds) bool {
	n := int64(len(h.Results))
	if p.fsm.HaltedErr() != nil {
		return false
	}
	h.p = p
	h.request = NewRequest()
	h.request.holds = h
	h.request.arrivedAt = p.latency.sample(p.bootNow())
	if p.outstanding.Add(n) <= int64(p.limit) && p.enqueue(h.request) == nil {
		return true
	}
	p.outstanding.Add(-n)
	h.request.Free()
	h.p = nil
	return false
}

// Await waits until the holds are decided or ctx ends. After an error, Results must not be read and h not be used for
// other holds, because the proposer or the state machine may still use its memory.
func (h *Holds) Await(ctx context.Context) error {
	err := h.request.Await(ctx)
	h.p.outstanding.Add(-int64(len(h.Results)))
	h.request.Free()
	return err
}

// Reset removes all claims, so that others can be added. If many were rejected, the EarlyCheck begins to find such claims.
func (h *Holds) Reset() {
	lost := 0
	for i := 0; h.p != nil && i < len(h.Results); i++ {
		if r := &h.Results[i]; r.Err != nil {
			lost++
			if cap(r.Conflicts) > conflictsKept {
				r.Conflicts = nil
			}
		}
	}
	if lost > 0 {
		h.p.addCredit(lost)
	}
	*h = Holds{Results: h.Results[:0], commands: h.commands[:0]}
}
