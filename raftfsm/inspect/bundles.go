package inspect

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard"
)

// checkBundles checks only clusters of one voter. With several, the groups of one replica may be at different moments.
func (in *inspection) checkBundles() {
	for _, r := range in.replicas {
		if len(r.groups) == 0 || len(r.groups[0].voters()) != 1 {
			continue
		}
		machines := make([]machine.Machine, len(r.groups))
		for i, g := range r.groups {
			machines[i] = g.m
		}
		for _, p := range BundleProblems(machines) {
			in.problem("%s%s", r.label, p)
		}
	}
}

// BundleProblems returns the contradictions between the states of all groups about their common bundles. A backup has none.
func BundleProblems(machines []machine.Machine) []string { return bundleProblems(seatStates(machines)) }

// seatStates has nil for the directory and for groups that could not be read.
func seatStates(machines []machine.Machine) []*shard.State {
	states := make([]*shard.State, len(machines))
	for i, m := range machines {
		if m, ok := m.(*machine.Seats); ok {
			states[i] = m.State
		}
	}
	return states
}

func bundleProblems(states []*shard.State) (problems []string) {
	for group, state := range states {
		if state == nil {
			continue
		}
		for n := uint32(1); n <= state.Bundles(); n++ {
			bundle, ok := state.Bundle(n)
			if !ok {
				continue
			}
			var why string
			if bundle.Home == 0 { // this group is the home
				why = homeProblem(states, group, &bundle)
			} else {
				why = participantProblem(states, group, &bundle)
			}
			if why != "" {
				problems = append(problems, fmt.Sprintf("group %d: bundle %d: %s", group, n, why))
			}
		}
	}
	return problems
}

func homeProblem(states []*shard.State, home int, b *shard.BundleInfo) string {
	if b.State != shard.BundleHeld && b.State != shard.BundleBooked {
		return ""
	}
	for _, part := range b.Parts {
		if part.Group == 0 {
			continue // this is the home's own part
		}
		if int(part.Group) >= len(states) || states[part.Group] == nil {
			continue
		}
		joined, ok := states[part.Group].JoinedBundle(shard.Txn{Home: uint16(home), Bundle: b.Number})
		hasHold := ok && slices.ContainsFunc(joined.Parts, func(q shard.Part) bool { return q.Event == part.Event && q.Hold == part.Hold })
		if !hasHold {
			return fmt.Sprintf("it is held or booked, but group %d does not have hold %d of event %d", part.Group, part.Hold, part.Event)
		}
	}
	return ""
}

// participantProblem checks a group's record of a bundle with another home. The two states must be equal, unless the home has yet
// to tell this group. A bundle goes from open to held, and then either to ended, or to booked and perhaps cancelled.
func participantProblem(states []*shard.State, group int, b *shard.BundleInfo) string {
	if int(b.Home) >= len(states) || states[b.Home] == nil {
		return ""
	}
	home, homeHasIt := states[b.Home].Bundle(b.At) // At is the bundle's number in its home group
	notToldYet := slices.Contains(home.Pending, uint16(group))
	switch {
	case !homeHasIt && b.State != shard.BundleOpen && b.State != shard.BundleEnded:
		return fmt.Sprintf("it exists here, but group %d, which decides, does not have it", b.Home)
	case !homeHasIt, b.State == home.State:
		return ""
	case notToldYet && b.State <= shard.BundleHeld:
		return ""
	case b.State == shard.BundleBooked && notToldYet && home.State == shard.BundleCancelled:
		return ""
	case home.State == shard.BundleEnded && b.State == shard.BundleOpen:
		return "" // the seats were taken too late: this group will ask the home, and end it too
	case home.State == shard.BundleCancelled && b.State == shard.BundleEnded:
		return "" // both states have given up the seats
	}
	return fmt.Sprintf("its state is %d here, but %d in group %d, which decides", b.State, home.State, b.Home)
}
