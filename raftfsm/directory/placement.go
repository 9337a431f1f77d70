package directory

import (
	"cmp"
	"slices"
)

// NextPlacement applies these rules, in this order:
//
//  1. A voter that should no longer vote (drained, removed, dead for long) is replaced by another node.
//  2. A group that has fewer voters than it should gets one more.
//  3. The voters of one group are in different zones, if there are enough zones.
//  4. No node votes in two or more groups more than another node does.
//
// A group that is selling is left alone, except for rule 2, a dead node and an urgent node. Rules 3 and 4 also leave a group
// alone while one of its voters is unreachable: during the move it could not lose another.

// NextPlacement returns the next move, if any: a group and its new voters, which differ by one node. voters is how many a group
// should have. The caller completes the move, and asks again.
func NextPlacement(nodes []PlacedNode, groups []GroupVoters, voters int) (group int, next []string, ok bool) {
	p := newVoterPlan(nodes, groups)
	for _, rule := range []func(voters int) (int, []string){p.replace, p.fill, p.zones, p.balance} {
		if g, v := rule(voters); v != nil {
			return g, v, true
		}
	}
	return 0, nil, false
}

// PlacedNode is a member of the cluster.
type PlacedNode struct {
	ID   string
	Zone string // each node with "" is in a zone of its own
	// Eligible means active and not a read replica.
	Eligible bool
	// Dead means unreachable for so long that the node is replaced.
	Dead bool
	// Answers means reachable. An unreachable node gets no votes.
	Answers bool
	// Urgent is as in Member.
	Urgent bool
}

// GroupVoters describes a group's present voters.
type GroupVoters struct {
	// Voters are node ids, in any order.
	Voters []string
	// Selling is true if an event of the group is on sale.
	Selling bool
}

// initialPlacement spreads votes and first positions evenly. The result does not depend on the order of nodes, nor on the release.
func initialPlacement(nodes []PlacedNode, groups, voters int) [][]string {
	p := newVoterPlan(nodes, make([]GroupVoters, groups))
	firsts := map[string]int{} // by node: in how many groups it is listed first
	for g := range p.groups {
		for len(p.groups[g].Voters) < voters {
			id := p.candidate(g, noVoter)
			if id == "" {
				break
			}
			p.groups[g].Voters = append(p.groups[g].Voters, id)
			p.votes[id]++
		}

		if v := p.groups[g].Voters; len(v) > 0 {
			first := slices.MinFunc(v, func(a, b string) int { return cmp.Compare(firsts[a], firsts[b]) })
			at := slices.Index(v, first)
			p.groups[g].Voters = slices.Insert(slices.Delete(v, at, at+1), 0, first)
			firsts[first]++
		}
	}
	out := make([][]string, groups)
	for g := range out {
		out[g] = p.groups[g].Voters
	}
	return out
}

type voterPlan struct {
	nodes  []PlacedNode // by id
	byID   map[string]*PlacedNode
	groups []GroupVoters
	votes  map[string]int // by node: how many groups it votes in
}

func newVoterPlan(nodes []PlacedNode, groups []GroupVoters) *voterPlan {
	p := &voterPlan{nodes: slices.Clone(nodes), byID: map[string]*PlacedNode{}, groups: slices.Clone(groups), votes: map[string]int{}}
	slices.SortFunc(p.nodes, func(a, b PlacedNode) int { return cmp.Compare(a.ID, b.ID) })
	for i := range p.nodes {
		p.byID[p.nodes[i].ID] = &p.nodes[i]
	}
	for _, g := range groups {
		for _, id := range g.Voters {
			p.votes[id]++
		}
	}
	return p
}

// replace is rule 1. If no node can take over, the group keeps the voter: with fewer voters it would be no
// safer.
func (p *voterPlan) replace(int) (int, []string) {
	for g := range p.groups {
		for at, id := range p.groups[g].Voters {
			n := p.byID[id]
			gone := n == nil || n.Dead
			mayStay := !gone && n.Eligible
			waitsForSale := !gone && p.groups[g].Selling && !n.Urgent
			if mayStay || waitsForSale {
				continue
			}
			if to := p.candidate(g, id); to != "" {
				return g, p.swapped(g, at, to)
			}
		}
	}
	return 0, nil
}

// fill is rule 2. It does not disturb a sale: no voter is removed, and the new one votes only once it has caught up.
func (p *voterPlan) fill(voters int) (int, []string) {
	for g := range p.groups {
		if len(p.groups[g].Voters) >= voters {
			continue
		}
		if to := p.candidate(g, noVoter); to != "" {
			return g, append(slices.Clone(p.groups[g].Voters), to)
		}
	}
	return 0, nil
}

// zones is rule 3.
func (p *voterPlan) zones(int) (int, []string) {
	for g := range p.groups {
		at := p.duplicateZone(g)
		if at < 0 || !p.allReachable(g) {
			continue
		}
		from := p.groups[g].Voters[at]
		to := p.candidate(g, from)
		if to != "" && !p.sharesZone(g, to, from) && p.movable(g, to) {
			return g, p.swapped(g, at, to)
		}
	}
	return 0, nil
}

// balance is rule 4.
func (p *voterPlan) balance(int) (int, []string) {
	for g := range p.groups {
		if !p.allReachable(g) {
			continue
		}
		for at, from := range p.groups[g].Voters {
			to := p.candidate(g, from)
			if to == "" || p.votes[from]-p.votes[to] < 2 || !p.movable(g, to) {
				continue
			}
			newSharesZone := p.sharesZone(g, to, from)
			oldSharesZone := p.sharesZone(g, from, from)
			if newSharesZone && !oldSharesZone {
				continue // it would undo rule 3
			}
			return g, p.swapped(g, at, to)
		}
	}
	return 0, nil
}

const noVoter = ""

// candidate returns the best node to replace the voter from, or to add if from is noVoter. It prefers a node in a zone of its
// own, and then the fewest votes. It returns "" if none is available.
func (p *voterPlan) candidate(g int, from string) string {
	best := ""
	bestShares := false
	for i := range p.nodes {
		n := &p.nodes[i]
		isAvailable := n.Eligible && !n.Dead && n.Answers
		if !isAvailable || slices.Contains(p.groups[g].Voters, n.ID) {
			continue
		}
		sharesZone := p.sharesZone(g, n.ID, from)
		hasBetterZone := bestShares && !sharesZone
		hasFewerVotes := sharesZone == bestShares && p.votes[n.ID] < p.votes[best]
		if best == "" || hasBetterZone || hasFewerVotes {
			best = n.ID
			bestShares = sharesZone
		}
	}
	return best
}

func (p *voterPlan) sharesZone(g int, id, from string) bool {
	return slices.ContainsFunc(p.groups[g].Voters, func(voter string) bool {
		return voter != id && voter != from && p.inSameZone(id, voter)
	})
}

func (p *voterPlan) duplicateZone(g int) int {
	for at, id := range p.groups[g].Voters {
		for _, earlier := range p.groups[g].Voters[:at] {
			if p.inSameZone(id, earlier) {
				return at
			}
		}
	}
	return -1
}

func (p *voterPlan) inSameZone(id, otherID string) bool {
	node, other := p.byID[id], p.byID[otherID]
	if node == nil || other == nil {
		return false
	}
	return node.Zone != "" && node.Zone == other.Zone
}

func (p *voterPlan) allReachable(g int) bool {
	for _, id := range p.groups[g].Voters {
		if n := p.byID[id]; n == nil || !n.Answers {
			return false
		}
	}
	return true
}

func (p *voterPlan) movable(g int, to string) bool {
	return !p.groups[g].Selling || p.byID[to].Urgent
}

func (p *voterPlan) swapped(g, at int, to string) []string {
	return slices.Replace(slices.Clone(p.groups[g].Voters), at, at+1, to)
}
