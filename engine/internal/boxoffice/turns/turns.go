// Package turns limits the rate and concurrency of calls to a payment provider. Each
// call waits for its turn, and each node uses only its share of the provider's limits, so that the cluster as a whole stays
// below them.
package turns

import (
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/usherhq/usher/engine/payment"
)

const (
	// shareEvery is the shortest time between two calls of Turns.share.
	shareEvery = 100 * time.Millisecond
	// minShare is the minimum share of a node, even one that should make no calls, because webhooks can still tell it
	// about payments.
	minShare = 0.05
	// While buyers wait, one in backgroundEvery turns goes to other calls.
	backgroundEvery = 10
)

// Priority says which of the waiting calls go first.
type Priority uint8

// The priorities. Background, Buyer and Paid rise in this order, and Idle is below all of them.
const (
	Background Priority = iota // nobody waits for the response
	Buyer                      // a buyer waits to pay
	Paid                       // a buyer has paid, and waits for the seats
	Idle                       // the call will probably fail, so it gets a turn only while no other call waits
)

// Turns gives out the turns for one provider on one node. Its methods are safe for concurrent use.
type Turns struct {
	limits payment.Limits
	share  func() float64 // this node's share of the limits, 0…1

	// mu guards the remaining fields.
	mu sync.Mutex

	// The rate limits: one for all requests together, and one for each kind of request.
	all         *rate.Limiter
	kinds       map[string]*rate.Limiter
	current     float64   // the share that the limiters are set to
	shareReadAt time.Time // when share was last called

	// The waiting calls, by priority, and the state of their scheduling.
	queues      [Idle + 1]queue
	inFlight    int         // turns that have not ended
	buyerStreak int         // turns in a row that went to buyers while others waited
	arrivals    uint64      // numbers the calls in the order of their arrival
	wake        *time.Timer // runs dispatch when the limits allow the next call
}

// A queue holds the waiting calls of one priority, by name. They are served in FIFO order, but a call whose kinds of requests are at
// their limit lets later calls go first.
type queue map[string][]*call

// call is a call that waits for its turn.
type call struct {
	name     string
	priority Priority
	arrival  uint64
	kinds    []string      // the requests that the call makes; each kind has a rate limit of its own
	turn     chan struct{} // closed when it is its turn
}

// New returns the turns for a provider, or nil if it has no limits. share returns this node's share of the limits, 0…1.
func New(l payment.Limits, share func() float64) *Turns {
	if l.PerSecond <= 0 {
		return nil
	}
	if l.PerKind <= 0 {
		l.PerKind = l.PerSecond
	}
	burst := 1
	for _, kinds := range l.Kinds {
		burst = max(burst, len(kinds))
	}
	return &Turns{limits: l, share: share, all: rate.NewLimiter(0, burst), kinds: make(map[string]*rate.Limiter), queues: [...]queue{{}, {}, {}, {}}}
}

// Turn is the permission to make one call. The call counts as in flight until End.
type Turn struct {
	Waited bool // the call had to wait
	owner  *Turns
}

// Take waits until a call may be made, and returns ctx's error if ctx ends first. name is a key of
// payment.Limits.Kinds. Take on a nil *Turns returns at once.
func (t *Turns) Take(ctx context.Context, name string, p Priority) (Turn, error) {
	if t == nil {
		return Turn{}, nil
	}
	c := &call{name: name, priority: p, kinds: t.limits.Kinds[name], turn: make(chan struct{})}
	if len(c.kinds) == 0 {
		c.kinds = []string{name}
	}

	// Join the queue. If the limits allow, dispatch gives the call its turn at once.
	t.mu.Lock()
	t.arrivals++
	c.arrival = t.arrivals
	t.queues[p][name] = append(t.queues[p][name], c)
	t.dispatch()
	t.mu.Unlock()

	// Poll first, to tell whether the call has had to wait.
	select {
	case <-c.turn:
		return Turn{owner: t}, nil
	default:
	}
	select {
	case <-c.turn:
		return Turn{Waited: true, owner: t}, nil
	case <-ctx.Done():
		t.leave(c)
		return Turn{Waited: true}, ctx.Err()
	}
}

// End reports that the call has returned, or will not be made. Ending a turn again, or the zero Turn, does nothing.
func (u *Turn) End() {
	t := u.owner
	u.owner = nil
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.inFlight--
	t.dispatch()
}

// Wait waits for a turn and ends it at once, for a call that does not count as in flight. It returns whether the call had to wait. The
// priority is Buyer if buyer is true, and otherwise Background.
func (t *Turns) Wait(ctx context.Context, name string, buyer bool) (waited bool, err error) {
	p := Background
	if buyer {
		p = Buyer
	}
	turn, err := t.Take(ctx, name, p)
	turn.End()
	return turn.Waited, err
}

// Lists reports whether the provider's limits list a call by this name.
func (t *Turns) Lists(name string) bool { return t != nil && len(t.limits.Kinds[name]) > 0 }

// Waiting returns how many calls wait for their turn.
func (t *Turns) Waiting() int {
	if t == nil {
		return 0
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.queues[Background].length() + t.queues[Buyer].length() + t.queues[Paid].length() + t.queues[Idle].length()
}

func (l queue) length() (n int) {
	for _, calls := range l {
		n += len(calls)
	}
	return n
}

// leave removes a call that no longer waits.
func (t *Turns) leave(c *call) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if i := slices.Index(t.queues[c.priority][c.name], c); i >= 0 {
		t.queues[c.priority].remove(c.name, i)
	} else {
		t.inFlight-- // its turn has just come
	}
	t.dispatch() // the call may have held up those behind it
}

func (l queue) remove(name string, i int) {
	l[name] = slices.Delete(l[name], i, i+1)
	if len(l[name]) == 0 {
		delete(l, name)
	}
}

// dispatch lets all calls go whose turn it is, and sets a timer for the next ones. The caller holds mu.
func (t *Turns) dispatch() {
	now := time.Now()
	t.updateLimits(now)
	wait := t.dispatchOne(now)
	for wait == 0 {
		wait = t.dispatchOne(now)
	}
	if wait == noCallWaits {
		return
	}

	// Come back when the limits allow the next call.
	if t.wake != nil {
		t.wake.Stop()
	}
	t.wake = time.AfterFunc(min(wait, shareEvery), func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.dispatch()
	})
}

// dispatchOne lets one call go, chosen by priority, and returns 0. If none can go, it returns how long it takes until one can, or
// noCallWaits if all queues are empty.
func (t *Turns) dispatchOne(now time.Time) (wait time.Duration) {
	// After a long streak of buyers, a background call gets the first chance.
	order := [...]Priority{Paid, Buyer, Background}
	if t.buyerStreak >= backgroundEvery-1 {
		order = [...]Priority{Background, Paid, Buyer}
	}

	// A queue that is held up only by the limits of some kinds of requests lets the next queue try.
	wait = noCallWaits
	for _, p := range order {
		delay, exhausted := t.dispatchFirst(t.queues[p], now)
		wait = min(wait, delay)
		if wait == 0 || exhausted {
			return wait
		}
	}

	// An idle call goes only while no other call waits.
	if wait == noCallWaits {
		wait, _ = t.dispatchFirst(t.queues[Idle], now)
	}
	return wait
}

// noCallWaits is the wait that dispatchFirst returns if no call waits.
const noCallWaits = time.Duration(1<<63 - 1)

// dispatchFirst gives a turn to the oldest call in a queue that the limits allow, and returns 0. If no call can go, it returns how long
// that will last. exhausted is true if the obstacle is a limit that all calls share. The caller must then not try a queue of lower
// priority, whose calls would take the capacity that this queue is waiting for.
func (t *Turns) dispatchFirst(l queue, now time.Time) (wait time.Duration, exhausted bool) {
	// Among the first calls of each name, find the oldest whose kinds of requests are all below their limits.
	wait = noCallWaits
	var next *call
	for _, calls := range l {
		c := calls[0]
		delay := time.Duration(0)
		for _, kind := range c.kinds {
			delay = max(delay, untilTokens(t.kind(kind), now, 1))
		}
		switch {
		case delay > 0:
			wait = min(wait, delay)
		case next == nil || c.arrival < next.arrival:
			next = c
		}
	}
	if next == nil {
		return wait, false
	}

	// Check the limits that all calls share: the total rate, and the number in flight.
	if delay := untilTokens(t.all, now, len(next.kinds)); delay > 0 {
		return delay, true
	}
	maxInFlight := max(1, int(float64(t.limits.AtOnce)*t.current))
	if t.limits.AtOnce > 0 && t.inFlight >= maxInFlight {
		return shareEvery, true // or until a turn ends
	}

	// Give the call its turn.
	t.inFlight++
	t.all.AllowN(now, len(next.kinds))
	for _, kind := range next.kinds {
		t.kind(kind).AllowN(now, 1)
	}
	t.buyerStreak++
	if next.priority == Background || len(t.queues[Background]) == 0 {
		t.buyerStreak = 0
	}
	l.remove(next.name, 0)
	close(next.turn)
	return 0, false
}

// untilTokens returns how long it takes until a limiter has n tokens, or 0 if it has them.
func untilTokens(l *rate.Limiter, now time.Time, n int) time.Duration {
	missing := float64(n) - l.TokensAt(now)
	if missing <= 0 {
		return 0
	}
	return max(time.Duration(missing/float64(l.Limit())*float64(time.Second)), time.Millisecond)
}

// kind returns the rate limiter for a kind of request, and creates it on first use.
func (t *Turns) kind(name string) *rate.Limiter {
	l := t.kinds[name]
	if l == nil {
		l = rate.NewLimiter(rate.Limit(t.limits.PerKind*t.current), 1)
		t.kinds[name] = l
	}
	return l
}

// updateLimits adapts the limiters to the current share.
func (t *Turns) updateLimits(now time.Time) {
	if !t.shareReadAt.IsZero() && now.Sub(t.shareReadAt) < shareEvery {
		return
	}
	t.shareReadAt = now
	share := min(max(t.share(), minShare), 1)
	if share == t.current {
		return
	}
	t.current = share
	t.all.SetLimitAt(now, rate.Limit(t.limits.PerSecond*share))
	for _, l := range t.kinds {
		l.SetLimitAt(now, rate.Limit(t.limits.PerKind*share))
	}
}
