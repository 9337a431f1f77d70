package failover

import (
	"context"
	"slices"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/internal/raftnet"
)

// Report is what a replica tells a follower that has lost the leader.
type Report struct {
	State  raft.RaftState   `json:"state"`
	Term   uint64           `json:"term"`
	Stance raftnet.Stance   `json:"stance"`
	Log    raftnet.Position `json:"log"`
}

// Report returns this replica's report. It does not wait for Raft's main loop.
func (w *Watcher) Report() Report {
	if w.Transport.Fenced() { // it neither leads nor votes, whatever its Raft believes
		return Report{State: raft.Shutdown}
	}
	// The fields are read in the order in which an election changes them, so that no election goes unnoticed.
	_, stance := w.Transport.Contact()
	return Report{Stance: stance, State: w.Raft.State(), Term: w.Raft.CurrentTerm(), Log: raftnet.LastEntry(w.Raft)}
}

type poll struct {
	lost    raftnet.Contact
	voters  []string          // in order of preference, the same on all nodes
	reports map[string]Report // of the voters that have responded
}

func (w *Watcher) poll(ctx context.Context, lost raftnet.Contact) poll {
	p := poll{lost: lost, voters: raftnet.Voters(w.Raft), reports: map[string]Report{}}
	if !slices.Contains(p.voters, w.Node) {
		return p
	}
	// Each group prefers another voter, so that the groups of a lost node do not all go to one.
	slices.Sort(p.voters)
	first := w.Group % len(p.voters)
	p.voters = slices.Concat(p.voters[first:], p.voters[:first])

	ctx, cancel := context.WithTimeout(ctx, w.VoteHold/2) // another voter may be down too
	defer cancel()
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, node := range p.voters {
		if node == w.Node || node == lost.Leader {
			continue
		}
		wg.Go(func() {
			if r, err := w.Ask(ctx, node); err == nil {
				mu.Lock()
				defer mu.Unlock()
				p.reports[node] = r
			}
		})
	}
	wg.Wait()
	p.reports[w.Node] = w.Report()
	return p
}

// elects reports whether a node should stand. Voters with the same reports choose the same node, so they do not split the vote.
func (p poll) elects(node string) bool {
	if p.electionHasBegun() || p.bestCandidate() != node {
		return false
	}

	votes := 0
	for _, report := range p.reports {
		if report.Stance == raftnet.GaveUp && report.Log.Compare(p.reports[node].Log) <= 0 {
			votes++
		}
	}
	return votes > len(p.voters)/2
}

func (p poll) electionHasBegun() bool {
	for _, voter := range p.voters {
		report, responded := p.reports[voter]
		if !responded {
			continue
		}
		if report.Term > p.lost.Term || report.Stance == raftnet.Electing {
			return true
		}
	}
	return false
}

// bestCandidate returns the follower with the most advanced log, or "". Only followers qualify, because a Raft candidate cannot
// stand again before its timeout.
func (p poll) bestCandidate() (best string) {
	for _, voter := range p.voters {
		report, responded := p.reports[voter]
		if !responded || report.State != raft.Follower {
			continue
		}
		if best == "" || report.Log.Compare(p.reports[best].Log) > 0 {
			best = voter
		}
	}
	return best
}
