package limits

import (
	"container/list"
	"context"
	"time"
)

// This file lets requests wait for room in a Pool, an amount of memory or slots that callers share. Each party, a caller or a group of
// callers, has an account whose share limits what it may hold. When units are released, wake serves the waiters that now fit. A Grant is
// what one request holds of the pool.

// queue is a queue of requests that wait for room in a pool. Queues form the same tree as parties, and the members of each are
// served in rotation. So a shop alternates with all of its buyers together, however many they are.
// Each account has two queues: own has its waiters, and all rotates between own and the queues of the account's children.
type queue struct {
	members list.List // of *waiter in an account's own queue; otherwise of the *queue that are not empty
	account *account
	parent  *queue        // nil for the root
	element *list.Element // in parent, unless the queue is empty
}

// waiter is a request that waits for n more units for its grant.
type waiter struct {
	grant   *Grant
	n       int
	queue   *queue
	element *list.Element // nil once it is served
	ready   chan struct{} // closed when the units have been added
}

// push appends a member. A queue that was empty joins its parent's rotation.
func (q *queue) push(member any) *list.Element {
	if q.members.Len() == 0 && q.parent != nil {
		q.element = q.parent.push(q)
	}
	return q.members.PushBack(member)
}

// remove removes a member. A queue that becomes empty leaves its parent's rotation.
func (q *queue) remove(element *list.Element) {
	q.members.Remove(element)
	if q.members.Len() == 0 && q.parent != nil {
		q.parent.remove(q.element)
	}
}

// Wait adds n units to the grant. If they do not fit, it waits for room until ctx ends or the timeout is over, and then returns an
// error. The grant must not be released meanwhile.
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
	full := p.exceeded(g.account, n) // the account whose share is too small; nil if the units fit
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

// await queues the grant for n units, and reports whether it has got them in time. The caller holds mu, which is unlocked during the
// wait.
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

// next returns the next waiter to serve in a queue, and moves the queues that lead to it to the back of their rotations.
//
// If no waiter fits, w is nil. full is then the account whose share was too small, and the search in the parent queue uses it to decide
// whether to go on. If that account is a group, its other members cannot be served either. full is nil if every member was tried, and each
// was stopped only by its own share.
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

			// If only the member's own share is used up, try the next member. If a group above it is full, the search ends here.
			if full != nil && full != member.account {
				return nil, full
			}
		}
	}
	return nil, nil
}
