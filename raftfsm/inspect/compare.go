package inspect

import (
	"context"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/machine"
)

// This file checks that the data directories of several stopped nodes agree. It also checks that every event that the directory
// group (group 0, the cluster's metadata) lists exists in its own group.
//
// An inspection is one such check, and collects what is wrong as problems. Each element of in.replicas is one node's data
// directory, which has a copy of every Raft group. A storedGroup is one such copy. Its field m is the state that a replay of its
// log has produced, or nil if the replay failed.

// compare compares the replicas of each group: entry by entry where their logs overlap,
// and by the digest of the state at the last entry that all of them have.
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

// compareGroup compares the digests of one group's copies at the last entry that they share.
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
			return nil // this replica has only a later snapshot, so the state at index is gone
		}
		comparison.Digests = append(comparison.Digests, machine.HexDigest(state.Digest()))
	}
	in.report.Compared = append(in.report.Compared, comparison)
	if len(slices.Compact(slices.Clone(comparison.Digests))) > 1 {
		in.problem("group %d: the replicas differ at entry %d: %v", comparison.Group, index, comparison.Digests)
	}
	return nil
}

// stateAt returns the state after the entry at index, or nil if the snapshots and the log do not go back that far.
func (g *storedGroup) stateAt(ctx context.Context, index uint64) (machine.Machine, error) {
	if index == g.report.Applied {
		return g.m, nil
	}
	past := *g // a copy, so that the replay does not change g's report and problems
	past.problems = nil
	return past.replay(ctx, index)
}

// lastCommon returns the index of the last entry up to which all logs are equal, or 0 if there is none.
// The ends of logs may differ if they were never committed. Other differences are reported as a problem.
func (in *inspection) lastCommon(copies []*storedGroup) uint64 {
	// Find the range of entries that all logs should have, and the last entry known to be committed.
	low := uint64(1)
	high := copies[0].report.Last
	committed := uint64(0)
	for _, g := range copies {
		low = max(low, g.first)
		high = min(high, g.report.Last)
		committed = max(committed, g.report.Known)
	}

	// Go backwards to the last entry on which the logs agree. By Raft's log matching, that is one with the same term in all logs.
	// An entry that a log lacks counts too: a snapshot has replaced it, so it was committed.
	agreed := uint64(0)
	for i := high; i >= low; i-- {
		marks, inAllLogs := marksAt(copies, i)
		if !inAllLogs || haveSameTerm(marks) {
			agreed = i
			break
		}
	}

	// The logs must be equal up to that entry, and in all committed entries.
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

// marksAt returns each copy's mark of the entry at index i. A mark is the term, type and hash of an entry. inAllLogs is false if a
// log lacks the entry.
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

// checkPlacements checks that each event that is active in the directory group exists in its own group. An event's placement is the
// directory group's record of its creation, and names that group. The check needs the data of a majority of the voters, because on
// a single replica the directory group may be ahead of the others.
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

// voters returns the ids of the group's voters. It is never nil, because the report has it in JSON.
func (g *storedGroup) voters() []string {
	ids := []string{}
	for _, s := range g.config.Servers {
		if s.Suffrage == raft.Voter {
			ids = append(ids, string(s.ID))
		}
	}
	return ids
}

// isMissing reports whether no replica has the event that was created from the placement p. An event that its group has deleted does
// not count as missing: the directory was about to remove it too.
func (in *inspection) isMissing(d *directory.Directory, p *directory.Placement) bool {
	for _, r := range in.replicas {
		if int(p.Group) >= len(r.groups) {
			continue
		}
		seats, ok := r.groups[p.Group].m.(*machine.Seats)
		if !ok {
			return false // the group could not be read, which is already reported
		}
		if _, deleted := seats.State.FindDeleted(p.Create.ID, p.Nonce()); deleted {
			return false
		}

		no, ok := seats.State.Find(p.Create.ID)
		if !ok {
			continue
		}

		// On a replica that is behind, the id may belong to an earlier event, so check that the event comes from this placement.
		// An event whose chart has changed is accepted without the check.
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
