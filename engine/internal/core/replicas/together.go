package replicas

import (
	"context"
	"sync"

	"github.com/usherhq/usher/internal/auditlog"
	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
)

// Together makes the first attempt for the commands of several calls at once, so that they share log entries and no waiting call
// needs a goroutine. The zero value is ready, and safe for concurrent use.
type Together struct {
	mu     sync.Mutex
	groups map[int]*sharedAttempt // not proposed yet
}

type sharedAttempt struct {
	set      *Set
	requests []*propose.Request
	many     *Many
	decided  chan struct{}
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
	minVersion := r.Since()
	if t == nil || TracerOf(s).Sampled(ctx) || !s.Supports(minVersion) || s.Reader(group).CheckBarrier() != nil {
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
		t.groups[group] = &sharedAttempt{set: s, decided: make(chan struct{})}
	}
	p.first = t.groups[group]
	p.first.requests = append(p.first.requests, r)
	return p
}

// Propose sends the commands added since its last call, and does not wait. If ctx ends, they fail.
func (t *Together) Propose(ctx context.Context) {
	t.mu.Lock()
	groups := t.groups
	t.groups = nil
	t.mu.Unlock()
	for group, a := range groups {
		go a.run(ctx, group)
	}
}

func (a *sharedAttempt) run(ctx context.Context, group int) {
	defer close(a.decided)
	a.many = a.set.ProposeWithKeys(ctx, group, a.requests)
	a.many.batch.Await(ctx, nil)

	// Otherwise each call would block as it reads its result back. A call that does so gets the error then.
	_ = a.set.AwaitWrites(ctx, group)
}

// Decided returns a channel that is closed when the first attempt is over, or nil if Result makes that attempt. Commands proposed
// together share the channel.
func (p *Proposal) Decided() <-chan struct{} {
	if p.first == nil {
		return nil
	}
	return p.first.decided
}

// Result returns what Set.Propose would. It must be called once.
func (p *Proposal) Result(ctx context.Context) (shard.Result, error) {
	const retryable = true
	if p.first == nil {
		return p.set.Propose(ctx, p.group, p.request, retryable)
	}
	defer p.wait.End()
	<-p.first.decided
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
