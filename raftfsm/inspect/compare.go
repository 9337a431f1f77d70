package inspect

import (
	"context"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/machine"
)

// compare compares each group's logs where they overlap, and its states at the last common entry.
func (in *inspection) compare(ctx context.Context) error {
	if len(in.replicas) < 2 {
		return nil
	}
	groups := len(in.replicas[0].groups)
	for _, r := range in.replicas[1:] {
		if len(r.groups) != groups {
			in.problem("%s has %d groups, %s has %d: these are not replicas of one cluster", r.dir, len(r.groups), in.replicas[0].dir, groups)
			return nil
		}
	}
	for no := range groups {
		copies := make([]*storedGroup, len(in.replicas))
		for i, r := range in.replicas {
			copies[i] = r.groups[no]
		}
		if err := in.compareGroup(ctx, copies); err != nil {
			return err
		}
	}
	return nil
}

func (in *inspection) compareGroup(ctx context.Context, copies []*storedGroup) error {
	if slices.ContainsFunc(copies, func(g *storedGroup) bool { return g.m == nil }) {
		return nil // already reported as a problem
	}
	index := in.lastCommon(copies)
	if index == 0 {
		return nil
	}
	comparison := Comparison{Group: copies[0].no, Index: index}
	for _, g := range copies {
		state, err := g.stateAt(ctx, index)
		if err != nil {
			return err
		}
		if state == nil {
			return nil // this replica has only a later snapshot
		}
		comparison.Digests = append(comparison.Digests, machine.HexDigest(state.Digest()))
	}
	in.report.Compared = append(in.report.Compared, comparison)
	if len(slices.Compact(slices.Clone(comparison.Digests))) > 1 {
		in.problem("group %d: the replicas differ at entry %d: %v", comparison.Group, index, comparison.Digests)
	}
	return nil
}

// stateAt returns nil if the snapshots and the log do not go back to index.
func (g *storedGroup) stateAt(ctx context.Context, index uint64) (machine.Machine, error) {
	if index == g.report.Applied {
		return g.m, nil
	}
	past := *g // a copy, so that the replay does not change g's report and problems
	past.problems = nil
	return past.replay(ctx, index)
}

// lastCommon returns the last index up to which all logs are equal, or 0. The ends of logs may differ if they were never committed.
func (in *inspection) lastCommon(copies []*storedGroup) uint64 {
	low := uint64(1)
	high := copies[0].report.Last
	committed := uint64(0)
	for _, g := range copies {
		low = max(low, g.first)
		high = min(high, g.report.Last)
		committed = max(committed, g.report.Known)
	}

	// By Raft's log matching, the logs agree up to an entry with the same term in all. An entry that a log lacks counts too: a
	// snapshot has replaced it, so it was committed.
	agreed := uint64(0)
	for i := high; i >= low; i-- {
		marks, inAllLogs := marksAt(copies, i)
		if !inAllLogs || haveSameTerm(marks) {
			agreed = i
			break
		}
	}

	mustMatch := min(max(agreed, committed), high)
	for i := mustMatch; i >= low; i-- {
		marks, inAllLogs := marksAt(copies, i)
		if inAllLogs && len(slices.Compact(marks)) > 1 {
			in.problem("group %d: the replicas have different entries at %d, which was committed or precedes one they share", copies[0].no, i)
			return 0
		}
	}
	return agreed
}

func marksAt(copies []*storedGroup, i uint64) (marks []entryMark, inAllLogs bool) {
	marks = make([]entryMark, 0, len(copies))
	for _, g := range copies {
		m, ok := g.mark(i)
		if !ok {
			return nil, false
		}
		marks = append(marks, m)
	}
	return marks, true
}

func haveSameTerm(marks []entryMark) bool {
	return !slices.ContainsFunc(marks, func(m entryMark) bool { return m.term != marks[0].term })
}

// checkPlacements checks that each active event exists in its group. It needs a majority of the voters, because on a single
// replica the directory may be ahead of the other groups.
func (in *inspection) checkPlacements() {
	for _, replica := range in.replicas {
		if len(replica.groups) == 0 {
			continue
		}
		if isMajority := 2*len(in.replicas) > len(replica.groups[0].voters()); !isMajority {
			continue
		}
		d, ok := replica.groups[0].m.(*machine.Directory)
		if !ok {
			continue
		}
		for _, event := range d.Dir.Events() {
			placement := d.Dir.Placement(event.ID)
			if placement.Active && in.isMissing(d.Dir, placement) {
				in.problem("%sgroup 0: event %s is active, but group %d does not have it", replica.label, placement.Create.ID, placement.Group)
			}
		}
	}
}

// voters never returns nil, for the report's JSON.
func (g *storedGroup) voters() []string {
	ids := []string{}
	for _, s := range g.config.Servers {
		if s.Suffrage == raft.Voter {
			ids = append(ids, string(s.ID))
		}
	}
	return ids
}

// isMissing reports whether no replica has the event of p. One that its group has deleted is not missing: the directory was about
// to remove it too.
func (in *inspection) isMissing(d *directory.Directory, p *directory.Placement) bool {
	for _, r := range in.replicas {
		if int(p.Group) >= len(r.groups) {
			continue
		}
		seats, ok := r.groups[p.Group].m.(*machine.Seats)
		if !ok {
			return false // already reported as a problem
		}
		if _, deleted := seats.State.FindDeleted(p.Create.ID, p.Nonce()); deleted {
			return false
		}

		no, ok := seats.State.Find(p.Create.ID)
		if !ok {
			continue
		}

		// On a replica that is behind, the id may belong to an earlier event. That is not checked if the chart has changed.
		event := seats.State.Head(no)
		if event.ChartHasChanged() {
			return false
		}
		if event.Chart() == p.Create.Chart && d.CreatedFrom(p, event) {
			return false
		}
	}
	return true
}
