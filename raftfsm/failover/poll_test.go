package failover

import (
	"testing"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/internal/raftnet"
)

func TestWhoStands(t *testing.T) {
	const term = 7
	report := func(state raft.RaftState, stance raftnet.Stance, index uint64) Report {
		return Report{State: state, Term: term, Stance: stance, Log: raftnet.Position{Term: term, Index: index}}
	}
	gaveUp := func(index uint64) Report { return report(raft.Follower, raftnet.GaveUp, index) }
	type reports = map[string]Report
	for name, c := range map[string]struct {
		reports reports
		want    string
	}{
		"the preferred one of equals": {reports{"b": gaveUp(5), "c": gaveUp(5), "d": gaveUp(5)}, "b"},
		"the longest log":             {reports{"b": gaveUp(5), "c": gaveUp(6), "d": gaveUp(5)}, "c"},
		"the newest term of a log":    {reports{"b": {Term: term, Stance: raftnet.GaveUp, Log: raftnet.Position{Term: term - 1, Index: 9}}, "c": gaveUp(5), "d": gaveUp(5)}, "c"},
		"half is no majority":         {reports{"b": gaveUp(5), "c": gaveUp(5)}, ""},
		"a loyal voter gives no vote": {reports{"b": gaveUp(5), "c": gaveUp(5), "d": report(raft.Follower, raftnet.Loyal, 5)}, ""},
		"a candidate only votes":      {reports{"b": report(raft.Candidate, raftnet.GaveUp, 5), "c": gaveUp(5), "d": gaveUp(5)}, "c"},
		"a longer log gives no vote":  {reports{"b": report(raft.Candidate, raftnet.GaveUp, 6), "c": gaveUp(5), "d": gaveUp(5)}, ""},
		"somebody stands":             {reports{"b": gaveUp(5), "c": gaveUp(5), "d": gaveUp(5), "e": report(raft.Candidate, raftnet.Electing, 5)}, ""},
		"a newer term":                {reports{"b": gaveUp(5), "c": gaveUp(5), "d": gaveUp(5), "e": {Term: term + 1}}, ""},
	} {
		p := poll{lost: raftnet.Contact{Leader: "a", Term: term}, voters: []string{"a", "b", "c", "d", "e"}, reports: c.reports}
		got := ""
		for _, node := range p.voters {
			if p.elects(node) {
				got += node
			}
		}
		if got != c.want {
			t.Errorf("%s: %q stands, want %q", name, got, c.want)
		}
	}
}
