package webhooks

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/raftfsm/jobs"
)

// Gate decides when messages may be sent to a receiver, for all goroutines that send to it. While the receiver is up,
// all may send. While it is down, one message at a time is tried, with exponential backoff. A message that has not been
// tried yet comes first and skips the backoff, because the failure may be due to one message and not to the receiver.
// The first response that shows that the receiver is up lets all messages go at once.
//
// Its methods may be called from any goroutine. Its times are readings of the monotonic clock jobs.Now.
type Gate struct {
	pause Backoff
	jobs  *jobs.Scheduler // of the tasks that call Enter

	mu        sync.Mutex
	failed    int           // attempts in a row that found the receiver down; 0 if it is up
	nextTry   time.Duration // while it is down: the earliest time to retry a message that has failed
	notBefore time.Duration // the receiver wants to get no messages until then
	trying    bool          // while it is down: a try is in progress
	waiting   []*waiter     // waiting messages, in the order in which they came
	changes   uint64        // counts the changes of the receiver's state, so that outdated responses can be recognized
}

// waiter is a message that waits in Enter.
type waiter struct {
	fresh  bool // the message has not been tried yet
	sleep  *jobs.Waiter
	until  time.Duration // when to call admit again
	permit Permit        // set by letIn; until then its gate is nil
}

// triesBeforeAlert is how many attempts in a row must fail before a warning is logged. A short outage, or one message
// that fails, is not worth one.
const triesBeforeAlert = 4

// Permit is permission to send one message. The caller must call exactly one of its methods, once.
type Permit struct {
	gate  *Gate
	fresh bool   // the message has not been tried before
	alone bool   // the receiver is down, and this is the only try
	since uint64 // Gate.changes when the try began
}

// NewGate returns the gate of a receiver. pause is the backoff while the receiver is down.
func NewGate(pause Backoff, s *jobs.Scheduler) *Gate { return &Gate{pause: pause, jobs: s} }

// Enter waits until a message may be sent. fresh means that it has not been tried yet. Enter returns
// false if ctx has ended.
func (g *Gate) Enter(ctx context.Context, fresh bool) (Permit, bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.failed == 0 {
		return Permit{gate: g, fresh: fresh, since: g.changes}, ctx.Err() == nil
	}

	// The receiver is down. Join the waiting messages, and sleep until this message is let in or its backoff is over.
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

	// ctx has ended, so give the turn to the next message.
	if i := slices.Index(g.waiting, w); i >= 0 {
		g.waiting = slices.Delete(g.waiting, i, i+1)
	} else {
		g.end(&w.permit) // the message was let in at the same moment
	}
	g.admit()
	return Permit{}, false
}

// EnterIfUp returns a permit for a message that has not been tried yet, without waiting. It returns false while the receiver is down.
func (g *Gate) EnterIfUp() (Permit, bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return Permit{gate: g, fresh: true, since: g.changes}, g.failed == 0
}

// IsUp reports whether all messages may be sent now.
func (g *Gate) IsUp() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.failed == 0
}

// Up tells the gate that the receiver is up, because it responded normally, even if it rejected the message. back is true if the
// outage was long enough for a warning.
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

// Down tells the gate that the receiver did not respond, or responded that it is unavailable. wait is how long it asked to get no
// messages, or 0.
//
// held is true if the gate is now closed, so that the caller's next Enter does the waiting. It is false if the receiver has responded
// to other messages meanwhile, and the caller must then back off by itself. alert is true when the receiver has been down for so long
// that operators should be warned.
func (p Permit) Down(wait time.Duration) (held, alert bool) {
	g := p.gate
	g.mu.Lock()
	defer g.mu.Unlock()
	g.end(&p)
	now := g.jobs.Now()
	failedBefore := g.failed

	// Concurrent failures count once: the first one changes the state, which makes the others outdated. While the receiver is down, the
	// failure of a fresh message does not lengthen the backoff.
	isOutdated := p.since != g.changes
	isFreshInOutage := p.fresh && failedBefore > 0
	counts := !isOutdated && !isFreshInOutage
	if counts {
		g.nextTry = now + g.pause.Next(g.failed)
		g.failed++
	}

	// Respect the receiver's request to wait, with some jitter.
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

// Hurry ends the backoff, because there is reason to believe that the receiver is back. It does not shorten a wait that
// the receiver has asked for.
func (g *Gate) Hurry() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.nextTry = max(g.notBefore, g.jobs.Now())
	g.admit()
}

// end finishes the try that p permitted. If it was the single try of an outage, another may begin.
func (g *Gate) end(p *Permit) {
	if p.alone {
		g.trying = false
	}
}

// admit lets in the messages that may be sent now. If the next one has to wait for a backoff, admit wakes it to set its
// timer.
func (g *Gate) admit() { g.admitFor(nil) }

// admitFor lets in the messages that may be sent now. self is the calling goroutine's waiter, which needs no waking, or nil.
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

	// The receiver is down, so one message goes alone: the first fresh message, or else the oldest once the backoff is over.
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

// letIn gives a waiter its permit and wakes it. alone says that the receiver is down, and this is the only try.
func (g *Gate) letIn(w *waiter, alone bool) {
	w.permit = Permit{gate: g, fresh: w.fresh, alone: alone, since: g.changes}
	w.sleep.Wake()
}
