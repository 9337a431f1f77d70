package webhooks

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/raftfsm/jobs"
)

// Gate decides when messages may be sent to a receiver. While the receiver is down, one message at a time is tried, with
// exponential backoff. A "fresh" message, which has not been tried yet, comes first and skips the backoff, because the failure
// may be due to one message. The first sign that the receiver is up lets all messages go. A Gate is safe for concurrent use.
type Gate struct {
	pause Backoff
	jobs  *jobs.Scheduler // of the tasks that call Enter

	mu        sync.Mutex
	failed    int           // attempts in a row that found the receiver down; 0 if it is up
	nextTry   time.Duration // while it is down: the earliest time to retry a message that has failed
	notBefore time.Duration // the receiver wants to get no messages until then
	trying    bool          // while it is down: a try is in progress
	waiting   []*waiter
	changes   uint64 // counts the changes of state, to recognize outdated responses
}

type waiter struct {
	fresh  bool
	sleep  *jobs.Waiter
	until  time.Duration // when to call admit again
	permit Permit        // set by letIn; until then its gate is nil
}

// triesBeforeAlert keeps a short outage, or one failing message, from causing a warning.
const triesBeforeAlert = 4

// Permit is permission to send one message. The caller must call exactly one of its methods, once.
type Permit struct {
	gate  *Gate
	fresh bool
	alone bool   // the only try while the receiver is down
	since uint64 // Gate.changes when the try began
}

// NewGate returns a gate whose backoff during an outage is pause.
func NewGate(pause Backoff, s *jobs.Scheduler) *Gate { return &Gate{pause: pause, jobs: s} }

// Enter waits until a message may be sent. It returns false if ctx has ended.
func (g *Gate) Enter(ctx context.Context, fresh bool) (Permit, bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.failed == 0 {
		return Permit{gate: g, fresh: fresh, since: g.changes}, ctx.Err() == nil
	}

	w := &waiter{fresh: fresh, sleep: g.jobs.NewWaiter()}
	g.waiting = append(g.waiting, w)
	for ctx.Err() == nil {
		w.until = jobs.Never
		g.admitFor(w)
		if w.permit.gate != nil {
			return w.permit, true
		}
		until := w.until
		g.mu.Unlock()
		w.sleep.Wait(ctx, nil, until)
		g.mu.Lock()
	}

	if i := slices.Index(g.waiting, w); i >= 0 {
		g.waiting = slices.Delete(g.waiting, i, i+1)
	} else {
		g.end(&w.permit) // the message was let in at the same moment
	}
	g.admit()
	return Permit{}, false
}

// EnterIfUp is Enter for a fresh message, but fails instead of waiting.
func (g *Gate) EnterIfUp() (Permit, bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return Permit{gate: g, fresh: true, since: g.changes}, g.failed == 0
}

func (g *Gate) IsUp() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.failed == 0
}

// Up reports a normal response, even a rejection. back is true if the outage was long enough for a warning.
func (p Permit) Up() (back bool) {
	g := p.gate
	g.mu.Lock()
	defer g.mu.Unlock()
	g.end(&p)
	if p.since != g.changes && g.jobs.Now() < g.notBefore {
		g.admit()
		return false // the response is older than the receiver's request to wait
	}
	back = g.failed >= triesBeforeAlert
	g.failed = 0
	g.changes++
	g.admit()
	return back
}

// Down reports that the receiver is unavailable. wait is how long it asked to get no messages, or 0. Unless held, other messages
// have got through meanwhile, and the caller must back off by itself. alert is true when operators should be warned.
func (p Permit) Down(wait time.Duration) (held, alert bool) {
	g := p.gate
	g.mu.Lock()
	defer g.mu.Unlock()
	g.end(&p)
	now := g.jobs.Now()
	failedBefore := g.failed

	// Concurrent failures count once: the first makes the others outdated. A fresh message's failure does not lengthen an
	// outage's backoff.
	isOutdated := p.since != g.changes
	isFreshInOutage := p.fresh && failedBefore > 0
	counts := !isOutdated && !isFreshInOutage
	if counts {
		g.nextTry = now + g.pause.Next(g.failed)
		g.failed++
	}

	if wait > 0 {
		wait = max(wait, g.pause.Min)
		g.notBefore = max(g.notBefore, now+wait+rand.N(wait/10+1))
		g.nextTry = g.notBefore
		g.failed = max(g.failed, 1)
	}
	if counts || wait > 0 {
		g.changes++
	}
	g.admit()
	held = g.failed > 0
	alert = failedBefore < triesBeforeAlert && g.failed >= triesBeforeAlert
	return held, alert
}

// Drop returns the permit because nothing was sent.
func (p Permit) Drop() {
	p.gate.mu.Lock()
	defer p.gate.mu.Unlock()
	p.gate.end(&p)
	p.gate.admit()
}

// Hurry ends the backoff, but not a wait that the receiver has asked for.
func (g *Gate) Hurry() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.nextTry = max(g.notBefore, g.jobs.Now())
	g.admit()
}

func (g *Gate) end(p *Permit) {
	if p.alone {
		g.trying = false
	}
}

// admit lets in the messages that may be sent now, or wakes the next one to set its timer.
func (g *Gate) admit() { g.admitFor(nil) }

// admitFor is admit without waking self.
func (g *Gate) admitFor(self *waiter) {
	if g.failed == 0 {
		for _, w := range g.waiting {
			g.letIn(w, false)
		}
		g.waiting = nil
		return
	}
	if g.trying || len(g.waiting) == 0 {
		return
	}

	// One message goes alone: the first fresh one, or else the oldest after the backoff.
	i := slices.IndexFunc(g.waiting, func(w *waiter) bool { return w.fresh })
	at := g.notBefore
	if i < 0 {
		i = 0
		at = g.nextTry
	}
	w := g.waiting[i]
	if at > g.jobs.Now() {
		if w != self && w.until != at {
			w.sleep.Wake()
		}
		w.until = at
		return
	}
	g.waiting = slices.Delete(g.waiting, i, i+1)
	g.trying = true
	g.letIn(w, true)
}

func (g *Gate) letIn(w *waiter, alone bool) {
	w.permit = Permit{gate: g, fresh: w.fresh, alone: alone, since: g.changes}
	w.sleep.Wake()
}
