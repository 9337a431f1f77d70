package limits

import (
	"container/list"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/usherhq/usher/transport/internal/problem"
)

// Pool is an amount of bytes or slots, of which each party has a share. Its methods are safe for concurrent use. A nil Pool
// grants everything.
type Pool struct {
	name, what string
	size       int
	reserve    int // units of size that only queue tickets ([AllTicketsParty]) may use
	sharing    sharing
	log        *slog.Logger
	logged     rate.Sometimes

	mu       sync.Mutex
	root     account // the parent of all others
	accounts map[Party]*account
	bodies   map[heldBody]bodyUse
	unread   list.List // of *Grant: responses that can be cut off, oldest first
	rejected uint64
	watcher  func(change int)
}

type sharing int

const (
	// slots follows [Party.weight]. In a small pool, the share of one buyer or network would round down to 0, so each may always
	// have one slot if its group has room.
	slots sharing = iota
	// strict follows [Party.weight]. It is for bytes, of which one request can ask for any number.
	strict
	// soft lets a group hold up to half of the pool. A party that holds nothing always passes the check of its own share, so the pool can
	// give out more than its size.
	soft
	// wide is for websockets, of which one party may need nearly all. A party may hold wideShare times as many as stay free.
	wide
)

const wideShare = 19

// perTicket is how many slots one queue ticket may hold: for two tabs, and for a connection that has died unnoticed.
const perTicket = 3

type account struct {
	party  Party
	parent *account
	grants int   // its own open grants, plus its children
	used   int   // including what its children hold
	own    queue // its own requests that wait for room
	all    queue // rotates between own and the queues of its children
	burden int   // scratch space of Pool.victim
}

func newPool(name, what string, size int, log *slog.Logger) *Pool {
	return &Pool{
		name: name, what: what, size: size, sharing: slots, log: log, logged: rate.Sometimes{Interval: time.Minute},
		accounts: map[Party]*account{}, bodies: map[heldBody]bodyUse{},
	}
}

func (p *Pool) Stats() (used int, rejected uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.root.used, p.rejected
}

// Watch is for tests. It reports the units that are taken or given back, except bodies. f must not use the pool.
func (p *Pool) Watch(f func(change int)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.watcher = f
}

// Open returns an empty grant, which must be released.
func (p *Pool) Open(party Party) *Grant {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.open(party)
}

// Take grants n units, or returns the error for the client.
func (p *Pool) Take(party Party, n int) (*Grant, error) {
	return p.Wait(context.Background(), party, n, 0)
}

// TryTake is like Take, but returns nil instead of an error, and counts no rejection.
func (p *Pool) TryTake(party Party, n int) *Grant {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	g := p.open(party)
	if p.exceeded(g.account, n) != nil {
		g.release()
		return nil
	}
	g.add(n)
	return g
}

func (p *Pool) HasRoom(party Party, n int) bool {
	if p == nil {
		return true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	a := p.join(party)
	defer p.leave(a)
	return p.exceeded(a, n) == nil
}

func (p *Pool) Wait(ctx context.Context, party Party, n int, timeout time.Duration) (*Grant, error) {
	g := p.Open(party)
	if err := g.Wait(ctx, n, timeout); err != nil {
		g.Release()
		return nil, err
	}
	return g, nil
}

// exceeded returns the account, a or an ancestor, whose share n more units would exceed, or nil.
func (p *Pool) exceeded(a *account, n int) *account {
	for ; a != &p.root; a = a.parent {
		if !p.fits(a, n) {
			return a
		}
	}
	return nil
}

func (p *Pool) fits(a *account, n int) bool {
	left := p.size - p.root.used - n
	isOperators := a.party == Party{}
	switch {
	case a.party.kind == ticket:
		return a.used+n <= perTicket
	case a.used == 0 && p.grantsFirstRequest(a.party):
		// The party's parents are still checked, by exceeded.
		return true
	case p.reserve > 0 && a.party.kind != tickets && left < p.unusedReserve():
		return false
	case p.sharing == wide && !isOperators:
		return left >= 0 && a.used+n <= wideShare*left+1
	case p.sharing == soft && !a.party.single():
		return a.used+n <= left+1
	}

	return left >= 0 && a.party.weight()*(a.used+n) <= left+1 // the 1 lets somebody have the last slot
}

func (p *Pool) grantsFirstRequest(party Party) bool {
	switch p.sharing {
	case soft:
		return true
	case strict:
		return false
	default:
		return party.single()
	}
}

func (p *Pool) unusedReserve() int {
	if a := p.accounts[AllTicketsParty()]; a != nil {
		return max(0, p.reserve-a.used)
	}
	return p.reserve
}

func (p *Pool) reject(full Party) error {
	p.mu.Lock()
	p.rejected++
	p.mu.Unlock()
	p.warn(full)
	return &problem.Problem{Kind: problem.Overloaded, Detail: fmt.Sprintf("%s: this node has %d %s, and the share of %v is used up", p.name, p.size, p.what, full)}
}

func (p *Pool) warn(full Party) {
	p.logged.Do(func() {
		p.log.Warn("a share of a budget is used up; this is logged at most once a minute for each budget", "budget", p.name, "party", full.String())
	})
}

func (p *Pool) open(party Party) *Grant { return &Grant{pool: p, account: p.join(party)} }

// join returns a party's account. Each call must be matched by a call of leave.
func (p *Pool) join(party Party) *account {
	a := p.accounts[party]
	if a == nil {
		a = &account{party: party, parent: &p.root}
		if parent, ok := party.parent(); ok {
			a.parent = p.join(parent)
		}
		a.own.parent = &a.all
		a.all.parent = &a.parent.all
		a.own.account = a
		a.all.account = a
		p.accounts[party] = a
	}
	a.grants++
	return a
}

func (p *Pool) leave(a *account) {
	for ; a != &p.root; a = a.parent {
		a.grants--
		if a.grants > 0 {
			return
		}
		delete(p.accounts, a.party)
	}
}
