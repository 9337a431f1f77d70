package limits

import (
	"container/list"
	"context"
	"time"
)

// queue holds requests that wait for room. Queues form the same tree as parties, and the members of each are served in rotation.
// So a shop alternates with all of its buyers together, however many they are.
type queue struct {
	members list.List // of *waiter in an account's own queue; otherwise of the *queue that are not empty
	account *account
	parent  *queue        // nil for the root
	element *list.Element // in parent, unless the queue is empty
}

type waiter struct {
	grant   *Grant
	n       int
	queue   *queue
	element *list.Element // nil once it is served
	ready   chan struct{}
}

func (q *queue) push(member any) *list.Element {
	if q.members.Len() == 0 && q.parent != nil {
		q.element = q.parent.push(q)
	}
	return q.members.PushBack(member)
}

func (q *queue) remove(element *list.Element) {
	q.members.Remove(element)
	if q.members.Len() == 0 && q.parent != nil {
		q.parent.remove(q.element)
	}
}

// Wait adds n units to the grant, waiting for room until ctx ends or the timeout is over. The grant must not be released meanwhile.
func (g *Grant) Wait(ctx context.Context, n int, timeout time.Duration) error {
	const first = false
	return g.wait(ctx, n, timeout, first)
}

// WaitFirst waits like Wait, but ahead of the party's other waiters. It is for a call that has already begun, so that few calls are
// half done at any time.
func (g *Grant) WaitFirst(ctx context.Context, n int, timeout time.Duration) error {
	const first = true
	return g.wait(ctx, n, timeout, first)
}

func (g *Grant) wait(ctx context.Context, n int, timeout time.Duration, first bool) error {
	if g == nil {
		return nil
	}
	p := g.pool
	p.mu.Lock()
	full := p.exceeded(g.account, n)
	if full == nil {
		g.add(n)
	} else if timeout > 0 && p.await(ctx, g, n, timeout, first) {
		full = nil
	}
	p.mu.Unlock()
	switch {
	case full == nil:
		return nil
	case ctx.Err() != nil:
		return ctx.Err()
	}
	return p.reject(full.party)
}

// await reports whether the grant has got n units in time. The caller holds mu, which is unlocked during the wait.
func (p *Pool) await(ctx context.Context, g *Grant, n int, timeout time.Duration, first bool) bool {
	w := &waiter{grant: g, n: n, queue: &g.account.own, ready: make(chan struct{})}
	w.element = w.queue.push(w)
	if first {
		w.queue.members.MoveToFront(w.element)
	}
	p.mu.Unlock()
	timer := time.NewTimer(timeout)
	select {
	case <-w.ready:
	case <-ctx.Done():
	case <-timer.C:
	}
	timer.Stop()
	p.mu.Lock()
	if w.element != nil {
		w.queue.remove(w.element)
	}
	return w.element == nil
}

// wake serves the waiters that fit. The caller holds mu.
func (p *Pool) wake() {
	for {
		w, _ := p.next(&p.root.all)
		if w == nil {
			return
		}
		w.queue.remove(w.element)
		w.element = nil
		w.grant.add(w.n)
		close(w.ready)
	}
}

// next returns the next waiter to serve, and moves the queues that lead to it to the back of their rotations.
//
// If no waiter fits, full is the account whose share was too small. If that is a group, its other members cannot be served
// either. full is nil if each member was stopped only by its own share.
func (p *Pool) next(q *queue) (w *waiter, full *account) {
	for e := q.members.Front(); e != nil; e = e.Next() {
		switch member := e.Value.(type) {
		case *waiter:
			full = p.exceeded(q.account, member.n)
			if full != nil {
				return nil, full
			}
			return member, nil
		case *queue:
			w, full = p.next(member)
			if w != nil {
				q.members.MoveToBack(e)
				return w, nil
			}

			if full != nil && full != member.account {
				return nil, full
			}
		}
	}
	return nil, nil
}
