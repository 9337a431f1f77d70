package limits

import "slices"

// This file bounds the memory of responses that clients are slow to read. Each such response is a Grant in a Pool, and counts for
// the account of its caller and of the caller's groups, which form a tree. When an account exceeds its share, one of its unread
// responses is dropped, from the member that burdens it most.

// Unread counts the chunks of a response until the grant is released. It never rejects the response, because the call has already had its
// effect. If the response exceeds a share, older unread responses of that share are dropped instead. So clients that do not read cannot
// keep out clients that do.
//
// cut drops the response. It is called at most once, never after Release has returned, and must not use the pool.
func (p *Pool) Unread(party Party, cut func(), chunks ...[]byte) *Grant {
	return p.droppable(party, cut, 0, chunks)
}

// Stalled counts the n bytes that a request keeps while it waits for its client, until the grant is released. As with Unread, the
// request is never rejected, but may later be dropped by a call of cut.
func (p *Pool) Stalled(party Party, cut func(), n int) *Grant { return p.droppable(party, cut, n, nil) }

// droppable returns a grant for n bytes and the chunks, which cut can drop later.
func (p *Pool) droppable(party Party, cut func(), n int, chunks [][]byte) *Grant {
	if p == nil {
		return nil
	}
	p.mu.Lock()

	// Count the response, whether it fits or not.
	g := p.open(party)
	before := g.account.used
	g.add(n)
	for _, chunk := range chunks {
		g.addBody(chunk)
	}

	// Make room only if the account has grown. It has not if it already held these chunks, as with a cached body.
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

// dropExcess drops unread responses until an account and its parents are within their shares, or have nothing more to drop. It
// returns the last account for which it has dropped a response, or nil if it has dropped none.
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

// drop cuts off an unread response that counts for an account. It returns false if there is none.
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

// victim chooses the grant to drop among an account's grants, which are sorted by age. It descends the tree to the party with the
// largest burden, and takes that party's oldest response that frees memory, or else its oldest.
func (p *Pool) victim(owner *account, grants []*Grant) *Grant {
	// Keep only the grants of the heaviest branch. If that branch is a child's, choose among them in the same way.
	heaviest := heaviestBranch(owner, grants)
	grants = slices.DeleteFunc(grants, func(g *Grant) bool { return g.branch(owner) != heaviest })
	if heaviest != owner {
		return p.victim(heaviest, grants)
	}

	// The remaining grants are the account's own.
	for _, g := range grants {
		if _, frees := g.burden(owner); frees {
			return g
		}
	}
	return grants[0]
}

// heaviestBranch divides grants, which all count for owner, into branches: one for each child of owner, and one for owner's own
// grants. It returns the account of the branch that burdens owner most. The sums are kept in account.burden.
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

// branch returns the child of owner through which the grant counts for owner. It returns owner itself for owner's own grant, and nil
// if the grant does not count for owner.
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
