package directory

import (
	"cmp"
	"slices"
)

// GroupLead describes the leader of a group, and the nodes that could lead it.
type GroupLead struct {
	Leader string // "" while there is none: then the group is left alone
	// Able lists the voters that could lead now. A leader that is not among them must hand over.
	Able []string
	// Selling is true if an event of the group is on sale.
	Selling bool
}

// NextLead returns the next leadership transfer, if any. The caller carries it out, and asks again. zones is by node id, and a
// node without a zone is in one of its own.
//
// A node that leads at least two groups more than another hands one over, and repeated calls converge in as few moves as
// possible. Ties go to the node whose zone leads fewer. A selling group counts towards the load, but is moved only if duringSales
// is true, and then last.
func NextLead(zones map[string]string, groups []GroupLead, duringSales bool) (group int, to string, ok bool) {
	s := newLeaderPlan(zones, groups, duringSales)
	group, to, ok = s.relieve()
	if ok {
		return group, to, true
	}
	return s.even()
}

type leaderPlan struct {
	groups      []GroupLead
	duringSales bool
	nodes       []string
	zones       map[string]string
	leads       map[string]int
	zoneLeads   map[string]int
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

// relieve finds a group whose leader should no longer lead. The directory comes last, because its leader directs these moves.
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

// even balances two nodes. If the busy node cannot hand a group to the idle one directly, each node along a path hands one to the
// next. The last step is made first, so that no node in between ever leads more than the busy node.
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

// pathToLighter returns the last step to the nearest node that leads two fewer groups than from.
func (s *leaderPlan) pathToLighter(from string) (group int, to string, ok bool) {
	giverOf := map[string]string{from: ""}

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

// transferableGroup returns a group that from leads and to could lead, or −1. It takes the directory last.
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

func (s *leaderPlan) movable(g int) bool { return s.duringSales || !s.groups[g].Selling }

func (s *leaderPlan) compareLoad(a, b string) int {
	return cmp.Or(cmp.Compare(s.leads[a], s.leads[b]), cmp.Compare(s.zoneLeads[s.zone(a)], s.zoneLeads[s.zone(b)]), cmp.Compare(a, b))
}

func (s *leaderPlan) zone(node string) string { return cmp.Or(s.zones[node], "\x00"+node) }
