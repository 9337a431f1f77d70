package limits

import "container/list"

// Grant is what one request holds of a pool. Its methods are safe for concurrent use. A nil Grant accepts everything.
type Grant struct {
	pool *Pool

	// Guarded by pool.mu.
	account *account      // nil once the grant is released
	n       int           // units held, not counting the bodies
	bodies  []*byte       // each body's first byte
	cut     func()        // aborts the response; nil unless it may be dropped to make room
	element *list.Element // in pool.unread, if cut is set
}

// heldBody identifies a body by its first byte. Cached bodies are shared, so each counts once for an account, however many
// clients it is being sent to.
type heldBody struct {
	account *account
	first   *byte
}

type bodyUse struct{ grants, size int }

// Grow adds n units. If they do not fit, it adds nothing, and returns the error for the client.
func (g *Grant) Grow(n int) error { return g.grow(n, nil) }

// Keep is like Grow for the bytes of a body. A body that the party already holds costs nothing more.
func (g *Grant) Keep(body []byte) error { return g.grow(0, body) }

func (g *Grant) grow(n int, body []byte) error {
	if g == nil {
		return nil
	}
	p := g.pool
	p.mu.Lock()
	var full *account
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

// GrowWithinHalf adds n units if the party and its groups then hold at most half of their shares. It counts no rejection.
func (g *Grant) GrowWithinHalf(n int) bool {
	if g == nil {
		return true
	}
	p := g.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	if g.account == nil {
		return false
	}
	for a := g.account; a != &p.root; a = a.parent {
		// Twice the new total must fit, which takes 2*(a.used+n) - a.used more units.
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

// release requires pool.mu.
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

// add adds n units, which may be negative, to the grant and its accounts. The caller holds pool.mu.
func (g *Grant) add(n int) {
	g.n += n
	if g.pool.watcher != nil {
		g.pool.watcher(n)
	}
	for a := g.account; a != nil; a = a.parent {
		a.used += n
	}
}

func (p *Pool) missing(a *account, body []byte) int {
	if len(body) == 0 || p.bodies[heldBody{a, &body[0]}].grants > 0 {
		return 0
	}
	return len(body)
}

// addBody requires pool.mu.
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
