package limits

import "slices"

// Unread counts the chunks of a response until the grant is released. It never rejects the response, because the call has already
// had its effect. It drops older unread responses of an exceeded share instead, so clients that do not read cannot keep out
// clients that do.
//
// cut drops the response. It is called at most once, never after Release has returned, and must not use the pool.
func (p *Pool) Unread(party Party, cut func(), chunks ...[]byte) *Grant {
	return p.droppable(party, cut, 0, chunks)
}

// Stalled is like Unread, for the n bytes that a request keeps while it waits for its client.
func (p *Pool) Stalled(party Party, cut func(), n int) *Grant { return p.droppable(party, cut, n, nil) }

func (p *Pool) droppable(party Party, cut func(), n int, chunks [][]byte) *Grant {
	if p == nil {
		return nil
	}
	p.mu.Lock()

	g := p.open(party)
	before := g.account.used
	g.add(n)
	for _, chunk := range chunks {
		g.addBody(chunk)
	}

	// The account has not grown if it already held these chunks, as with a cached body.
	var full *account
	if g.account.used > before {
		full = p.dropExcess(g.account)
	}

	// Only now can this response itself be dropped.
	g.element = p.unread.PushBack(g)
	g.cut = cut
	p.mu.Unlock()
	if full != nil {
		p.warn(full.party)
	}
	return g
}

// dropExcess drops unread responses until a and its ancestors are within their shares, or have none left. It returns the last
// account for which it has dropped one, or nil.
func (p *Pool) dropExcess(a *account) (full *account) {
	for ; a != &p.root; a = a.parent {
		for !p.fits(a, 0) {
			if !p.drop(a) {
				break
			}
			full = a
		}
	}
	return full
}

func (p *Pool) drop(owner *account) bool {
	var grants []*Grant
	for e := p.unread.Front(); e != nil; e = e.Next() {
		if g := e.Value.(*Grant); g.branch(owner) != nil {
			grants = append(grants, g)
		}
	}
	if len(grants) == 0 {
		return false
	}
	g := p.victim(owner, grants)
	p.rejected++
	g.cut()
	g.release()
	return true
}

// victim descends to the party with the largest burden, and returns its oldest response that frees memory, or else its oldest.
// grants is sorted by age.
func (p *Pool) victim(owner *account, grants []*Grant) *Grant {
	heaviest := heaviestBranch(owner, grants)
	grants = slices.DeleteFunc(grants, func(g *Grant) bool { return g.branch(owner) != heaviest })
	if heaviest != owner {
		return p.victim(heaviest, grants)
	}

	for _, g := range grants {
		if _, frees := g.burden(owner); frees {
			return g
		}
	}
	return grants[0]
}

// heaviestBranch returns the [Grant.branch] that burdens owner most. All grants must count for owner.
func heaviestBranch(owner *account, grants []*Grant) *account {
	for _, g := range grants {
		g.branch(owner).burden = 0
	}
	heaviest := grants[0].branch(owner)
	for _, g := range grants {
		branch := g.branch(owner)
		burden, _ := g.burden(owner)
		branch.burden += burden
		if branch.burden > heaviest.burden {
			heaviest = branch
		}
	}
	return heaviest
}

// branch returns the child of owner through which the grant counts for owner: owner itself for its own grant, and nil for an
// unrelated one.
func (g *Grant) branch(owner *account) *account {
	a := g.account
	for a != nil && a != owner && a.parent != owner {
		a = a.parent
	}
	return a
}

// burden returns a grant's share of what an account holds, with each body divided among its readers. frees reports whether
// the account would hold less without the grant.
func (g *Grant) burden(owner *account) (n int, frees bool) {
	n = g.n
	frees = g.n > 0
	for _, first := range g.bodies {
		use := g.pool.bodies[heldBody{owner, first}]
		n += use.size / use.grants
		frees = frees || use.grants == 1
	}
	return n, frees
}
