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
	shareEvery = 100 * time.Millisecond
	// minShare applies even to a node that should make no calls, because webhooks can still tell it about payments.
	minShare = 0.05
	// While buyers wait, one in backgroundEvery turns goes to other calls.
	backgroundEvery = 10
)

type Priority uint8

// Background, Buyer and Paid rise in this order, and Idle is below them all.
const (
	Background Priority = iota // nobody waits for the response
	Buyer                      // a buyer waits to pay
	Paid                       // a buyer has paid, and waits for the seats
	Idle                       // the call will probably fail, so it gets a turn only while no other call waits
)

// Turns gives out the turns for one provider on one node. It is safe for concurrent use.
type Turns struct {
	limits payment.Limits
	share  func() float64

	// mu guards the remaining fields.
	mu sync.Mutex

	all         *rate.Limiter
	kinds       map[string]*rate.Limiter
	current     float64 // the share that the limiters are set to
	shareReadAt time.Time

	queues      [Idle + 1]queue
	inFlight    int // turns that have not ended
	buyerStreak int // turns in a row that went to buyers while others waited
	arrivals    uint64
	wake        *time.Timer // runs dispatch when the limits allow the next call
}

// A queue holds the waiting calls of one priority, by name. It is FIFO, but a call whose kinds of requests are at their limit
// lets later calls go first.
type queue map[string][]*call

type call struct {
	name     string
	priority Priority
	arrival  uint64
	kinds    []string // the requests that the call makes; each kind has a rate limit of its own
	turn     chan struct{}
}

// New returns nil if the provider has no limits. share returns this node's share of them, 0…1.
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
	Waited bool
	owner  *Turns
}

// Take waits until a call may be made, or ctx ends. name is a key of payment.Limits.Kinds. On a nil *Turns it returns at once.
func (t *Turns) Take(ctx context.Context, name string, p Priority) (Turn, error) {
	if t == nil {
		return Turn{}, nil
	}
	c := &call{name: name, priority: p, kinds: t.limits.Kinds[name], turn: make(chan struct{})}
	if len(c.kinds) == 0 {
		c.kinds = []string{name}
	}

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

// Wait is for a call that does not count as in flight.
func (t *Turns) Wait(ctx context.Context, name string, buyer bool) (waited bool, err error) {
	p := Background
	if buyer {
		p = Buyer
	}
	turn, err := t.Take(ctx, name, p)
	turn.End()
	return turn.Waited, err
}

func (t *Turns) Lists(name string) bool { return t != nil && len(t.limits.Kinds[name]) > 0 }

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

// dispatch lets all calls go whose turn it is. The caller holds mu.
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

	if t.wake != nil {
		t.wake.Stop()
	}
	t.wake = time.AfterFunc(min(wait, shareEvery), func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.dispatch()
	})
}

// dispatchOne lets one call go and returns 0, or returns how long until one can, or noCallWaits.
func (t *Turns) dispatchOne(now time.Time) (wait time.Duration) {
	order := [...]Priority{Paid, Buyer, Background}
	if t.buyerStreak >= backgroundEvery-1 {
		order = [...]Priority{Background, Paid, Buyer}
	}

	wait = noCallWaits
	for _, p := range order {
		delay, exhausted := t.dispatchFirst(t.queues[p], now)
		wait = min(wait, delay)
		if wait == 0 || exhausted {
			return wait
		}
	}

	if wait == noCallWaits {
		wait, _ = t.dispatchFirst(t.queues[Idle], now)
	}
	return wait
}

const noCallWaits = time.Duration(1<<63 - 1)

// dispatchFirst is dispatchOne for one queue. exhausted means that the obstacle is a limit that all calls share. The caller must
// then not try a lower priority, whose calls would take the capacity that this queue is waiting for.
func (t *Turns) dispatchFirst(l queue, now time.Time) (wait time.Duration, exhausted bool) {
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

	if delay := untilTokens(t.all, now, len(next.kinds)); delay > 0 {
		return delay, true
	}
	maxInFlight := max(1, int(float64(t.limits.AtOnce)*t.current))
	if t.limits.AtOnce > 0 && t.inFlight >= maxInFlight {
		return shareEvery, true // or until a turn ends
	}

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

func untilTokens(l *rate.Limiter, now time.Time, n int) time.Duration {
	missing := float64(n) - l.TokensAt(now)
	if missing <= 0 {
		return 0
	}
	return max(time.Duration(missing/float64(l.Limit())*float64(time.Second)), time.Millisecond)
}

func (t *Turns) kind(name string) *rate.Limiter {
	l := t.kinds[name]
	if l == nil {
		l = rate.NewLimiter(rate.Limit(t.limits.PerKind*t.current), 1)
		t.kinds[name] = l
	}
	return l
}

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
