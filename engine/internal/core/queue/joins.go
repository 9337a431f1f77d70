package queue

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/raftfsm/reuse"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/waitroom"
)

// maxSenders bounds a room's join commands in flight. Joins that arrive meanwhile wait for the next command, so the more people
// arrive, the more share a log entry.
const maxSenders = 2

var errJoinResult = fmt.Errorf("%w: the result of a batch of joins has the wrong length", disk.ErrDamaged)

// Join gives an invitee a position, or returns the one that it has. The code matters only in an invitation-only room.
func (r *Room) Join(ctx context.Context, invitee waitroom.Invitee) (waitroom.Joined, error) {
	j := joiners.Get().(*joiner)
	j.invitee = invitee
	j.got = waitroom.Joined{}
	j.err = nil
	j.state = joinWaits
	j.key = r.q.Replicas.APIKey(ctx)

	added, start := r.joins.add(r.q.MaxWaiting, j)
	if added == 0 {
		joiners.Put(j)
		return waitroom.Joined{}, replicas.NotApplied(outcome.ErrOverload)
	}
	if start {
		r.q.joins.start(r)
	}

	// A joiner whose caller gives up is not reused, since a sender may still have it.
	select {
	case <-j.done:
		got, err := j.got, j.err
		joiners.Put(j)
		return got, err
	case <-ctx.Done():
		return r.joins.giveUp(j, ctx.Err())
	}
}

type joiner struct {
	invitee waitroom.Invitee
	key     apikey.ID
	got     waitroom.Joined
	err     error
	state   joinState     // guarded by joinQueue.mu
	done    chan struct{} // receives one value when the result is set
}

type joinState uint8

const (
	joinWaits     joinState = iota
	joinTaken               // it may be in the log
	joinAbandoned           // its caller gave up before it was taken
	joinDone
)

var joiners = reuse.Pool{New: func() any { return &joiner{done: make(chan struct{}, 1)} }}

// joinQueue holds a room's joins in order of arrival, until a sender commits them.
type joinQueue struct {
	mu      sync.Mutex
	waiting []*joiner
	senders int
}

// add appends joiners up to limit, and returns how many. If start is true, the caller must start another sender, which add has
// already counted.
func (q *joinQueue) add(limit int, all ...*joiner) (n int, start bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	n = min(len(all), max(0, limit-len(q.waiting)))
	q.waiting = append(q.waiting, all[:n]...)
	if n == 0 || q.senders == maxSenders {
		return n, false
	}
	q.senders++
	return n, true
}

// take returns joiners with the same API key, because a command carries only one. If take returns nil, the sender must end.
func (q *joinQueue) take() []*joiner {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting = slices.DeleteFunc(q.waiting, func(j *joiner) bool { return j.state == joinAbandoned })
	if len(q.waiting) == 0 {
		q.senders--
		return nil
	}

	batch := make([]*joiner, 0, min(len(q.waiting), waitroom.MaxJoin))
	key := q.waiting[0].key
	q.waiting = slices.DeleteFunc(q.waiting, func(j *joiner) bool {
		if j.key == key && len(batch) < waitroom.MaxJoin {
			batch = append(batch, j)
			j.state = joinTaken
		}
		return j.state == joinTaken
	})
	return batch
}

func (q *joinQueue) deliver(batch []*joiner, joined []waitroom.Joined, err error) {
	q.mu.Lock()
	for i, j := range batch {
		j.state = joinDone
		j.err = err
		if err == nil {
			j.got = joined[i]
		}
	}
	q.mu.Unlock()
	for _, j := range batch {
		j.done <- struct{}{}
	}
}

// giveUp ends a caller's wait. The error tells whether the join may still happen.
func (q *joinQueue) giveUp(j *joiner, cause error) (waitroom.Joined, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	switch j.state {
	case joinWaits:
		j.state = joinAbandoned
		return waitroom.Joined{}, replicas.NotApplied(cause)
	case joinDone:
		return j.got, j.err
	default:
		return waitroom.Joined{}, replicas.MaybeApplied(cause)
	}
}

// Joins is a batch of joins, each with its own caller and result.
type Joins struct {
	room *Room
	all  []joiner
}

func (r *Room) NewJoins(n int) *Joins { return &Joins{r, make([]joiner, 0, n)} }

func (b *Joins) Add(ctx context.Context, invitee waitroom.Invitee) {
	b.all = append(b.all, joiner{invitee: invitee, key: b.room.q.Replicas.APIKey(ctx)})
}

func (b *Joins) Invitee(i int) *waitroom.Invitee { return &b.all[i].invitee }

// Send waits for all joins, and then passes their results to each, in the order of Add.
func (b *Joins) Send(ctx context.Context, each func(i int, got waitroom.Joined, err error)) {
	r := b.room
	done := make(chan struct{}, len(b.all))
	list := make([]*joiner, len(b.all))
	for i := range list {
		list[i] = &b.all[i]
		b.all[i].done = done
	}
	added, start := r.joins.add(r.q.MaxWaiting, list...)
	if start {
		r.q.joins.start(r)
	}

	unfinished := added
	for unfinished > 0 && ctx.Err() == nil {
		select {
		case <-done:
			unfinished--
		case <-ctx.Done():
		}
	}

	for i, j := range list {
		switch {
		case i >= added:
			each(i, waitroom.Joined{}, replicas.NotApplied(outcome.ErrOverload))
		case unfinished > 0:
			got, err := r.joins.giveUp(j, ctx.Err())
			each(i, got, err)
		default:
			each(i, j.got, j.err)
		}
	}
}

// joinSenders owns the goroutines that send joins. They do not use a caller's context, because other
// callers wait for the same command.
type joinSenders struct {
	mu     sync.Mutex
	closed bool
	wg     sync.WaitGroup
}

// start starts a sender, or fails the waiting joins if the engine is being closed.
func (s *joinSenders) start(r *Room) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed {
		s.wg.Go(r.sendWaiting)
		return
	}
	for batch := r.joins.take(); batch != nil; batch = r.joins.take() {
		r.joins.deliver(batch, nil, replicas.NotApplied(outcome.ErrClosed))
	}
}

// close waits for the senders. The context of the Queues must have ended.
func (s *joinSenders) close() {
	s.mu.Lock()
	s.closed = true
	s.mu.Unlock()
	s.wg.Wait()
}

func (r *Room) sendWaiting() {
	for batch := r.joins.take(); batch != nil; batch = r.joins.take() {
		joined, err := r.sendBatch(batch)
		r.joins.deliver(batch, joined, replicas.AsClosed(err))
	}
}

func (r *Room) sendBatch(batch []*joiner) ([]waitroom.Joined, error) {
	ctx := replicas.WithAPIKey(r.q.ctx, batch[0].key)
	if r.Invited {
		invitees := make([]waitroom.Invitee, len(batch))
		for i, j := range batch {
			invitees[i] = j.invitee
		}
		return r.JoinInvitees(ctx, invitees)
	}
	entrants := make([]waitroom.Entrant, len(batch))
	for i, j := range batch {
		entrants[i] = j.invitee.Entrant
	}
	return r.JoinAll(ctx, entrants)
}

// JoinAll commits up to waitroom.MaxJoin entrants, and returns their results in the same order. After an error the log may still
// use the slice, so the caller must not change it.
func (r *Room) JoinAll(ctx context.Context, entrants []waitroom.Entrant) ([]waitroom.Joined, error) {
	// Optional fields make each entrant larger, so that fewer fit into the command.
	c := &waitroom.Join{Room: r.No, Entrants: entrants}
	for i := range entrants {
		c.Requests = c.Requests || entrants[i].Request.Quantity() > 0
		c.Wide = c.Wide || entrants[i].Wanted.High != 0
		c.Marked = c.Marked || entrants[i].Mark != 0
	}
	if len(entrants) <= c.MaxEntrants() {
		return r.proposeJoin(ctx, c, len(entrants))
	}

	first, err := r.JoinAll(ctx, entrants[:c.MaxEntrants()])
	if err != nil {
		return nil, err
	}
	rest, err := r.JoinAll(ctx, entrants[c.MaxEntrants():])
	if err != nil {
		return nil, replicas.AfterSteps(1, err)
	}
	return append(first, rest...), nil
}

func (r *Room) proposeJoin(ctx context.Context, cmd command.Command, n int) ([]waitroom.Joined, error) {
	req := propose.NewRequest()
	req.Cmd = cmd
	const retryable = true // an entrant who already has a position keeps it
	res, err := r.q.Replicas.ProposeFull(ctx, r.Group, req, retryable)
	err = cmp.Or(err, res.Err)
	if err == nil && len(res.Joined) != n {
		err = replicas.Applied(errJoinResult)
	}
	return res.Joined, err
}
