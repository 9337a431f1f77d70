package limits

import "container/list"

// A Pool is an amount of memory or slots that callers share. Each party, a caller or a group of callers, has an account in it, and
// accounts form a tree: whatever an account holds also counts for its parents, up to the pool's root. This file adds units to an
// account and takes them off again, on behalf of one request.

// Grant is what one request holds of a pool. Its methods are safe for concurrent use. A nil Grant accepts everything.
type Grant struct {
	pool *Pool

	// Guarded by pool.mu.
	account *account      // nil once the grant is released
	n       int           // units held, not counting the bodies
	bodies  []*byte       // the response bodies held, each identified by its first byte
	cut     func()        // aborts the response; set only for a response that waits for its client, and may be dropped to make room
	element *list.Element // such a response's entry in pool.unread
}

// heldBody is a body that an account holds. Cached bodies are shared, so each counts once, however many clients it is
// being sent to. Its first byte identifies it.
type heldBody struct {
	account *account
	first   *byte
}

// bodyUse says how many of an account's grants hold a body, and the body's size in bytes.
type bodyUse struct{ grants, size int }

// Grow adds n units. If they do not fit into the party's share, it adds nothing, and returns the error to send to the client.
func (g *Grant) Grow(n int) error { return g.grow(n, nil) }

// Keep charges the bytes of a body to the grant, or returns an error if they do not fit. A body that the party already holds costs
// nothing more.
func (g *Grant) Keep(body []byte) error { return g.grow(0, body) }

// grow adds n units and a body, which may be nil, if both fit. It does nothing for a grant that has been released.
func (g *Grant) grow(n int, body []byte) error {
	if g == nil {
		return nil
	}
	p := g.pool
	p.mu.Lock()
	var full *account // the account whose share would be exceeded
	if a := g.account; a != nil {
		if more := n + p.missing(a, body); more > 0 {
			full = p.exceeded(a, more)
		}
		if full == nil {
			g.add(n)
			g.addBody(body)
		}
	}
	p.mu.Unlock()
	if full != nil {
		return p.reject(full.party)
	}
	return nil
}

// GrowWithinHalf adds n units if the party and its groups then hold at most half of their shares, and reports whether it did. It
// is for a caller who has an alternative, and counts no rejection.
func (g *Grant) GrowWithinHalf(n int) bool {
	if g == nil {
		return true
	}
	p := g.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	if g.account == nil {
		return false // the grant has been released
	}
	for a := g.account; a != &p.root; a = a.parent {
		// The account would hold a.used+n. That is within half of its share if twice that amount would fit. fits takes the number of
		// additional units, which is 2*(a.used+n) - a.used.
		if !p.fits(a, a.used+2*n) {
			return false
		}
	}
	g.add(n)
	return true
}

// Release gives everything back. Further calls do nothing.
func (g *Grant) Release() {
	if g == nil {
		return
	}
	g.pool.mu.Lock()
	defer g.pool.mu.Unlock()
	if g.account != nil {
		g.release()
		g.pool.wake()
	}
}

// release takes the grant's units and bodies off its account and all parents. The caller holds pool.mu.
func (g *Grant) release() {
	p := g.pool
	g.add(-g.n)
	for _, first := range g.bodies {
		for a := g.account; a != nil; a = a.parent {
			key := heldBody{a, first}
			use := p.bodies[key]
			use.grants--
			p.bodies[key] = use
			if use.grants == 0 {
				a.used -= use.size
				delete(p.bodies, key)
			}
		}
	}
	if g.element != nil {
		p.unread.Remove(g.element)
	}
	p.leave(g.account)
	g.account = nil
	g.bodies = nil
	g.cut = nil
	g.element = nil
}

// add adds n units, which may be negative, to the grant, its account and all parents. The caller holds pool.mu.
func (g *Grant) add(n int) {
	g.n += n
	if g.pool.watcher != nil {
		g.pool.watcher(n)
	}
	for a := g.account; a != nil; a = a.parent {
		a.used += n
	}
}

// missing returns how many bytes a body would add to an account: none if the account already holds it.
func (p *Pool) missing(a *account, body []byte) int {
	if len(body) == 0 || p.bodies[heldBody{a, &body[0]}].grants > 0 {
		return 0
	}
	return len(body)
}

// addBody adds a body to the grant. Its size counts for each account up the tree that does not hold it yet. The caller holds pool.mu.
func (g *Grant) addBody(body []byte) {
	if len(body) == 0 {
		return
	}
	g.bodies = append(g.bodies, &body[0])
	for a := g.account; a != nil; a = a.parent {
		key := heldBody{a, &body[0]}
		use := g.pool.bodies[key]
		use.grants++
		if use.grants == 1 {
			use.size = len(body)
			a.used += use.size
		}
		g.pool.bodies[key] = use
	}
}
