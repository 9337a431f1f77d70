package replicas

import (
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/propose"
)

// This file proposes many commands to one group (a set of events with one Raft log) at once, so that they share log entries. Proposing
// and waiting are separate steps, which lets a caller have batches in several groups in flight.

// Many is a batch of commands that were proposed together in one group. Each has its own result.
type Many struct {
	set   *Set
	group int
	batch *propose.Batch
}

// ProposeMany proposes commands in a group, and does not wait for their results: the caller must call Wait with the
// same context. If another node leads, they travel there together.
func (s *Set) ProposeMany(ctx context.Context, group int, requests []*propose.Request) *Many {
	key := s.APIKey(ctx)
	for _, r := range requests {
		r.APIKey = key
	}
	return s.ProposeWithKeys(ctx, group, requests)
}

// ProposeWithKeys proposes commands that already carry the API keys of their callers, whereas ProposeMany gives all commands the API key
// of the one caller in ctx. The caller must call Wait with the same context.
func (s *Set) ProposeWithKeys(ctx context.Context, group int, requests []*propose.Request) *Many {
	m := &Many{set: s, group: group}
	m.propose(ctx, requests)
	return m
}

// propose hands the requests to the group's leader: directly if it is in this process, and otherwise through the node.
func (m *Many) propose(ctx context.Context, requests []*propose.Request) {
	m.batch = propose.NewBatch(requests)
	if err := ctx.Err(); err != nil {
		m.batch.Refuse(requests, err)
	} else if g := m.set.Leader(m.group); g != nil {
		g.ProposeMany(m.batch)
	} else {
		// The first node of a process forwards commands to other processes.
		m.set.nodes[0].ProposeMany(ctx, m.group, m.batch)
	}
}

// ProposeHolds proposes a batch of holds in a group, and does not wait for their results: the caller must call h.Await with the
// same context. It returns false, and has done nothing, if the batch cannot be proposed as a whole, for example because another
// node leads. The caller then gives the holds to ProposeMany as separate requests.
func (s *Set) ProposeHolds(ctx context.Context, group int, h *propose.Holds) bool {
	g := s.Leader(group)
	return g != nil && ctx.Err() == nil && g.ProposeHolds(h)
}

// FailedHolds turns a batch of ProposeHolds, whose log entry has failed with err, into a Many. requests has one request for each hold of
// the batch. Each is marked as failed, so that Many.Wait retries those that are safe to retry.
func (s *Set) FailedHolds(group int, requests []*propose.Request, err error) *Many {
	m := &Many{set: s, group: group, batch: propose.NewBatch(requests)}
	s.nodes[0].Group(group).FailHolds(m.batch, err)
	return m
}

// Wait waits until each command has its result or its error, see Err. Like Propose it waits out elections, and retries
// commands without a result. A command whose outcome is unknown is retried only if retryable says that this is safe.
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

		// Back off, unless the time for an election is up, and propose the failed commands again.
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

// Err returns the error of a command after Wait. If it is nil, the command's Result is valid.
func (m *Many) Err(r *propose.Request) error {
	err := r.Err()
	if err == nil {
		return nil
	}

	// If the command has reached no leader and the engine has ended, the end of the engine is the error to report.
	const retryable = false // so that mayRetry accepts only a command that was certainly not applied
	if ended := m.set.owner.Err(); ended != nil && mayRetry(err, retryable) {
		return NotApplied(ended)
	}

	// Callers need not know about routing, so the error that a node is not the leader is reported as a missing quorum.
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
