package raftfsm

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/raftfsm/inspect"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/outcome"
)

const (
	checksumEqual    = "equal"
	checksumAlone    = "alone"     // no other replica has a digest to compare with
	checksumDiverged = "diverged"  // a majority of the voters agrees, other replicas differ
	checksumSplit    = "split"     // voters differ, and none of their digests has a majority
	checksumUnclear  = "undecided" // only non-voters differ, and too few voters responded for a majority
	checksumFailed   = "failed"
)

var checksumResults = []string{checksumEqual, checksumAlone, checksumDiverged, checksumSplit, checksumUnclear, checksumFailed}

type verdict struct {
	result string
	right  machine.Digest // the majority's digest, if result is checksumDiverged
	wrong  []string       // ids of the replicas that must halt, sorted
}

// judge takes as correct the digest of a majority of all voters, counting those that did not respond, because only a majority
// decides what is committed. If voters differ and there is no such majority, all replicas that responded must halt.
func judge(voters []string, digests map[string]machine.Digest) verdict {
	everyone := slices.Sorted(maps.Keys(digests))
	votes := make(map[machine.Digest]int)
	for _, id := range voters {
		if digest, ok := digests[id]; ok {
			votes[digest]++
		}
	}
	switch {
	case len(digests) < 2:
		return verdict{result: checksumAlone}
	case allEqual(digests):
		return verdict{result: checksumEqual}
	}

	for digest, count := range votes {
		if count > len(voters)/2 {
			wrong := slices.DeleteFunc(everyone, func(id string) bool { return digests[id] == digest })
			return verdict{result: checksumDiverged, right: digest, wrong: wrong}
		}
	}

	if len(votes) < 2 {
		return verdict{result: checksumUnclear}
	}
	return verdict{result: checksumSplit, wrong: everyone}
}

func allEqual(digests map[string]machine.Digest) bool {
	seen := make(map[machine.Digest]bool)
	for _, d := range digests {
		seen[d] = true
	}
	return len(seen) == 1
}

func divergedError(index uint64, own machine.Digest, majority *machine.Digest) error {
	if majority == nil {
		return fmt.Errorf("%w: %w: at entry %d this replica has digest %s, and no majority agrees on one", outcome.ErrHalted, outcome.ErrDiverged, index, own)
	}
	return fmt.Errorf("%w: %w: at entry %d this replica has digest %s, the majority has %s", outcome.ErrHalted, outcome.ErrDiverged, index, own, *majority)
}

// halt stops this replica from serving clients and other replicas at once, while the node goes on. It returns false if the
// replica had already halted.
func (g *Group) halt(err error) bool {
	if !g.fsm.HaltQuietly(err) {
		return false
	}
	g.trans.Fence(err)
	g.proposer.Fail(err)
	return true
}

// quarantine follows halt. It bars the data directory from further starts, and stops the node. Without a majority for another
// digest, only a node with a fixed list of voters stops: that of a cluster goes on with its other groups.
func (g *Group) quarantine(index uint64, own machine.Digest, majority *machine.Digest) error {
	err := g.markDiverged(index, own, majority)
	if err != nil {
		err = fmt.Errorf("group %d: could not quarantine the data directory: %w", g.no, err)
	}
	if majority != nil || g.node.cfg.Cluster == nil {
		g.fail(errors.Join(g.fsm.HaltedErr(), err))
	}
	return err
}

func (g *Group) markDiverged(index uint64, own machine.Digest, majority *machine.Digest) error {
	cfg := &g.node.cfg
	if majority == nil {
		return inspect.MarkDisputed(cfg.Dir)
	}
	return inspect.Quarantine{NodeID: cfg.NodeID, Group: g.no, Index: index, Digest: own, Majority: *majority, Time: cfg.Clock.Wall().UTC()}.Write(cfg.Dir)
}
