package replicas

import (
	"context"
	"sync"

	"github.com/usherhq/usher/internal/auditlog"
	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
)

// Together makes the first attempt for the commands of several calls at once, so that they share log entries and no call needs a
// goroutine while it waits. Call Begin for each command, from any goroutine, then Decide, and then each Result. The zero value is ready.
type Together struct {
	mu     sync.Mutex
	groups map[int]*sharedAttempt
}

// sharedAttempt is the part of a Together in one group.
type sharedAttempt struct {
	set      *Set
	requests []*propose.Request
	many     *Many // set by Decide
}

// Proposal is a command whose result has not been fetched. It must be safe to retry.
type Proposal struct {
	set     *Set
	group   int
	request *propose.Request
	first   *sharedAttempt // nil if Result makes the first attempt
	entry   *auditlog.Entry
	wait    timing.Wait
}

// Begin adds a command to t, and does not block. If t is nil, or the command is traced or must wait for the cluster, Result proposes it.
func (s *Set) Begin(ctx context.Context, t *Together, group int, r *propose.Request) Proposal {
	p := Proposal{set: s, group: group, request: r}
	if t == nil || s.Tracer.Sampled(ctx) || !s.Supports(r.Since()) || s.Reader(group).CheckBarrier() != nil {
		return p
	}
	p.entry = s.addCaller(ctx, group, r)
	p.wait = timing.Begin(ctx, timing.Log)

	t.mu.Lock()
	defer t.mu.Unlock()
	if t.groups == nil {
		t.groups = make(map[int]*sharedAttempt)
	}
	if t.groups[group] == nil {
		t.groups[group] = &sharedAttempt{set: s}
	}
	p.first = t.groups[group]
	p.first.requests = append(p.first.requests, r)
	return p
}

// Decide proposes the commands, and waits until each has a result or an error. It also waits until this process's replicas show the
// results, which the calls will read back.
func (t *Together) Decide(ctx context.Context) {
	for group, a := range t.groups {
		a.many = a.set.ProposeWithKeys(ctx, group, a.requests)
	}
	for group, a := range t.groups {
		a.many.batch.Await(ctx, nil)
		_ = a.set.AwaitWrites(ctx, group) // a call that reads back waits again, and gets the error then
	}
}

// Result returns what Set.Propose would, with the same retries. It must be called once.
func (p *Proposal) Result(ctx context.Context) (shard.Result, error) {
	const retryable = true
	if p.first == nil {
		return p.set.Propose(ctx, p.group, p.request, retryable)
	}
	defer p.wait.End()
	r := p.request
	err := p.first.many.Err(r)
	if err == nil {
		err = undecided(r)
	}
	if err != nil {
		r, err = p.set.retry(ctx, p.group, r, retryable, err)
	}
	if err != nil {
		return shard.Result{}, err
	}
	p.entry.Observe(&r.Result.Result)
	return takeResult(r).Result, nil
}
