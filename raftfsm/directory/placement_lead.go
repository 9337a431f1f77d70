package directory

import (
	"cmp"
	"slices"
)

// This file decides which voter should lead each Raft group, so that the work of leading is spread evenly. It is pure: NextLead
// takes the present state and returns a single move. The caller carries the move out, and asks again.

// GroupLead describes the leader of a group, and the nodes that could lead it.
type GroupLead struct {
	Leader string // "" while there is none: then the group is left alone
	// Able lists the voters that could lead the group now. If the leader is not among them, leadership must move, even if the
	// groups are evenly spread.
	Able []string
	// Selling is true if an event of the group is on sale.
	Selling bool
}

// NextLead returns the next leadership transfer: a group, and the node that should lead it. ok is false if there is nothing to move.
// zones holds the zone of each node, by id.
//
// The goal is an even spread. If one node leads at least two groups more than another, it hands over a group that the other can
// lead. A group with an event on sale counts towards its leader's load. It is moved only if duringSales is true, and even then other
// groups are preferred.
//
// Repeated calls converge in as few moves as possible. Between nodes that lead equally many groups, the one whose zone
// leads fewer is chosen; a node without a zone is a zone of its own.
func NextLead(zones map[string]string, groups []GroupLead, duringSales bool) (group int, to string, ok bool) {
	s := newLeaderPlan(zones, groups, duringSales)
	group, to, ok = s.relieve()
	if ok {
		return group, to, true
	}
	return s.even()
}

// leaderPlan is the state that one call of NextLead works on.
type leaderPlan struct {
	groups      []GroupLead
	duringSales bool
	nodes       []string          // the nodes that lead a group or could, sorted by id
	zones       map[string]string // by node
	leads       map[string]int    // how many groups each node leads
	zoneLeads   map[string]int    // how many groups each zone leads
}

func newLeaderPlan(zones map[string]string, groups []GroupLead, duringSales bool) *leaderPlan {
	s := &leaderPlan{groups: groups, duringSales: duringSales, zones: zones, leads: map[string]int{}, zoneLeads: map[string]int{}}
	for i := range groups {
		s.nodes = append(s.nodes, groups[i].Able...)
		if l := groups[i].Leader; l != "" {
			s.nodes = append(s.nodes, l)
			s.leads[l]++
			s.zoneLeads[s.zone(l)]++
		}
	}
	slices.Sort(s.nodes)
	s.nodes = slices.Compact(s.nodes)
	return s
}

// relieve finds a group whose leader should no longer lead. The directory, group 0, comes last, because its
// leader directs these moves.
func (s *leaderPlan) relieve() (int, string, bool) {
	for g := len(s.groups) - 1; g >= 0; g-- {
		group := &s.groups[g]
		hasUnableLeader := group.Leader != "" && !slices.Contains(group.Able, group.Leader)
		hasSuccessor := len(group.Able) > 0
		if hasUnableLeader && hasSuccessor && s.movable(g) {
			return g, slices.MinFunc(group.Able, s.compareLoad), true
		}
	}
	return 0, "", false
}

// even finds a node that leads at least two more groups than another node, and returns the next move to balance them. The busy
// node may be unable to hand a group to the idle one directly. Then each node along a path between them hands one group to the
// next. The last step of the path is made first, so that no node in between ever leads more groups than the busy node.
func (s *leaderPlan) even() (int, string, bool) {
	busiestFirst := slices.SortedFunc(slices.Values(s.nodes), func(a, b string) int { return s.compareLoad(b, a) })
	for _, from := range busiestFirst {
		if s.leads[from] < 2 {
			break
		}
		if group, to, ok := s.pathToLighter(from); ok {
			return group, to, true
		}
	}
	return 0, "", false
}

// pathToLighter searches for the nearest node that leads two fewer groups than from, and returns the last step to it.
func (s *leaderPlan) pathToLighter(from string) (group int, to string, ok bool) {
	giverOf := map[string]string{from: ""} // for each node reached: the node that would hand it a group

	// Search breadth first. A node is one step further if it could take over a group from a node that has been reached.
	for reached := []string{from}; len(reached) > 0; {
		var next []string
		for _, giver := range reached {
			for _, taker := range s.nodes {
				if _, seen := giverOf[taker]; !seen && s.transferableGroup(giver, taker) >= 0 {
					giverOf[taker] = giver
					next = append(next, taker)
				}
			}
		}
		if len(next) > 0 {
			to = slices.MinFunc(next, s.compareLoad)
			if s.leads[from]-s.leads[to] >= 2 {
				return s.transferableGroup(giverOf[to], to), to, true
			}
		}
		reached = next
	}
	return 0, "", false
}

// transferableGroup returns a group that from leads and to could lead, or −1. It prefers groups that are not selling, and takes the
// directory last.
func (s *leaderPlan) transferableGroup(from, to string) int {
	best := -1
	for g := len(s.groups) - 1; g >= 0; g-- {
		group := &s.groups[g]
		if group.Leader != from || !s.movable(g) {
			continue
		}
		bothAreAble := slices.Contains(group.Able, to) && slices.Contains(group.Able, from)
		if !bothAreAble {
			continue
		}
		if !group.Selling {
			return g
		}
		if best < 0 {
			best = g
		}
	}
	return best
}

// movable reports whether a group may get another leader now.
func (s *leaderPlan) movable(g int) bool { return s.duringSales || !s.groups[g].Selling }

// compareLoad orders nodes by the number of groups that they lead, then by the number that their zones lead.
func (s *leaderPlan) compareLoad(a, b string) int {
	return cmp.Or(cmp.Compare(s.leads[a], s.leads[b]), cmp.Compare(s.zoneLeads[s.zone(a)], s.zoneLeads[s.zone(b)]), cmp.Compare(a, b))
}

// zone returns a node's zone. A node without a zone gets a name that no other node shares.
func (s *leaderPlan) zone(node string) string { return cmp.Or(s.zones[node], "\x00"+node) }
