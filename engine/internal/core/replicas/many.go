package replicas

import (
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/propose"
)

// Many is a batch of commands in one group that share log entries. Proposing and waiting are separate steps, so that a caller can
// have batches in flight in several groups.
type Many struct {
	set   *Set
	group int
	batch *propose.Batch
}

// ProposeMany proposes commands with the API key in ctx. The caller must call Wait with the same context.
func (s *Set) ProposeMany(ctx context.Context, group int, requests []*propose.Request) *Many {
	key := s.APIKey(ctx)
	for _, r := range requests {
		r.APIKey = key
	}
	return s.ProposeWithKeys(ctx, group, requests)
}

// ProposeWithKeys is ProposeMany for commands that already carry their callers' API keys.
func (s *Set) ProposeWithKeys(ctx context.Context, group int, requests []*propose.Request) *Many {
	m := &Many{set: s, group: group}
	m.propose(ctx, requests)
	return m
}

func (m *Many) propose(ctx context.Context, requests []*propose.Request) {
	m.batch = propose.NewBatch(requests)
	if err := ctx.Err(); err != nil {
		m.batch.Refuse(requests, err)
	} else if g := m.set.Leader(m.group); g != nil {
		g.ProposeMany(m.batch)
	} else {
		m.set.nodes[0].ProposeMany(ctx, m.group, m.batch)
	}
}

// ProposeHolds proposes a batch of holds. The caller must call h.Await with the same context. It returns false, and has done
// nothing, if the batch cannot be proposed as a whole, for example because another node leads. The caller then uses ProposeMany.
func (s *Set) ProposeHolds(ctx context.Context, group int, h *propose.Holds) bool {
	g := s.Leader(group)
	return g != nil && ctx.Err() == nil && g.ProposeHolds(h)
}

// FailedHolds turns a batch of ProposeHolds whose entry has failed into a Many, so that Many.Wait retries what is safe to retry.
// requests has one request for each hold.
func (s *Set) FailedHolds(group int, requests []*propose.Request, err error) *Many {
	m := &Many{set: s, group: group, batch: propose.NewBatch(requests)}
	s.nodes[0].Replica(group).FailHolds(m.batch, err)
	return m
}

// Wait waits until each command has a result or an error, with the retries of Propose.
func (m *Many) Wait(ctx context.Context, retryable func(*propose.Request) bool) {
	m.batch.Await(ctx, nil)
	var deadline time.Time
	for {
		var retries []*propose.Request
		for _, r := range m.batch.Requests {
			if err := r.Err(); err != nil && mayRetry(err, retryable(r)) {
				retries = append(retries, r)
			}
		}
		if len(retries) == 0 {
			return
		}

		if deadline.IsZero() {
			deadline = time.Now().Add(ElectionWait)
		}
		if time.Now().After(deadline) || !m.set.backOff(ctx) {
			return
		}
		for _, r := range retries {
			r.Again()
		}
		m.propose(ctx, retries)
		m.batch.Await(ctx, nil)
	}
}

// Err returns a command's error after Wait. If it is nil, the command's Result is valid.
func (m *Many) Err(r *propose.Request) error {
	err := r.Err()
	if err == nil {
		return nil
	}

	const retryable = false // mayRetry then accepts only a command that was certainly not applied
	if ended := m.set.owner.Err(); ended != nil && mayRetry(err, retryable) {
		return NotApplied(ended)
	}

	return asNoQuorum(err)
}

// committedAtOnce is how many commands of a CommitMany are in flight, and so the most in one log entry. It is small because
// applying one command can cause more work, such as admitting other buyers.
const committedAtOnce = 128

// CommitMany commits a list of commands that are safe to retry, in shared log entries. It returns how many were accepted; a
// rejection is no error.
func (s *Set) CommitMany(ctx context.Context, group int, commands []command.Command) (accepted int, _ error) {
	for chunk := range slices.Chunk(commands, committedAtOnce) {
		requests := make([]*propose.Request, len(chunk))
		for i, c := range chunk {
			requests[i] = propose.NewRequest()
			requests[i].Cmd = c
		}
		proposed := s.ProposeMany(ctx, group, requests)
		proposed.Wait(ctx, func(*propose.Request) bool { return true })
		for _, r := range requests {
			if err := proposed.Err(r); err != nil {
				return accepted, MaybeApplied(err)
			}
			if r.Result.Err == nil {
				accepted++
			}
		}
	}
	return accepted, nil
}
