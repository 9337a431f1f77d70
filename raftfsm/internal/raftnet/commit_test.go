package raftnet

import (
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/raftfsm/testkit"
)

func TestOnlyNewsAreSent(t *testing.T) {
	sent := heartbeat
	sent.Entries = testkit.Entries(8, 2, 10)
	sent.LeaderCommitIndex = 7
	for name, c := range map[string]struct {
		entries        uint64
		commit         uint64
		lostHeartbeats uint64
		after          time.Duration
		repeats        bool
	}{
		"nothing new":              {commit: 7, repeats: true},
		"an entry":                 {commit: 7, entries: 1},
		"a later commit index":     {commit: 9},
		"after a failed heartbeat": {commit: 7, lostHeartbeats: 1},
		"after a long pause":       {commit: 7, after: repeatAfter},
	} {
		var last lastSent
		last.set(&sent, 0)
		last.at = last.at.Add(-c.after)
		next := last.empty
		if next.PrevLogEntry != 9 || next.PrevLogTerm != sent.Entries[1].Term || len(next.Entries) > 0 {
			t.Fatalf("after entries 8 and 9 comes %+v", next)
		}
		next.Entries = testkit.Entries(10, c.entries, 10)
		next.LeaderCommitIndex = c.commit
		if got := last.isRepeatedBy(&next, c.lostHeartbeats); got != c.repeats {
			t.Errorf("%s: a repetition: %v", name, got)
		}
	}
}

func TestPipelineDropsRepetitions(t *testing.T) {
	p := newTwoPeers(t, TransportConfig{}, respondOK)
	defer p.close(t)
	pipe, err := p.a.AppendEntriesPipeline("b", p.b.LocalAddr())
	if err != nil {
		t.Fatal(err)
	}
	defer testkit.Close(t, pipe)
	inner := pipe.(*safePipeline)
	never := time.Now().Add(time.Hour) // so that no limit is reached on a slow machine
	for i, c := range []struct {
		commit        uint64
		wasIdle, sent bool
	}{
		{commit: 1, wasIdle: true, sent: true},
		{commit: 1, wasIdle: true},
		{commit: 1, sent: true}, // as in a leadership transfer
		{commit: 2, wasIdle: true, sent: true},
	} {
		inner.last.at = never
		inner.askedAt = never
		if c.wasIdle {
			inner.askedAt = time.Now().Add(-minIdle)
		}
		req := heartbeat
		req.PrevLogEntry = 2
		req.PrevLogTerm = 2
		req.LeaderCommitIndex = c.commit
		future, err := pipe.AppendEntries(&req, new(raft.AppendEntriesResponse))
		if err != nil || (future != nil) != c.sent {
			t.Errorf("request %d: sent %v, %v", i, future != nil, err)
		}
	}
}

// Raft's own CommitTimeout never passes here, so a follower learns of the last commit only if it is announced.
func TestAnnounceCommit(t *testing.T) {
	nodes, _, addrs := startNodes(t, store.WAL, func(c *raft.Config) { c.CommitTimeout = time.Hour })
	defer func() {
		for _, n := range nodes {
			n.close()
		}
	}()
	at := leaderOf(t, nodes)
	leader := nodes[at]
	follower := nodes[(at+1)%3]
	id := raft.ServerID(addrs[(at+1)%3])
	testkit.Eventually(t, "the follower has caught up", func() bool {
		applyMany(t, leader, 1, "first")
		_, isPipelined := leader.trans.pipelines.Load(id)
		return isPipelined
	})
	applyMany(t, leader, 1, "last")
	last := leader.raft.LastIndex()
	testkit.Eventually(t, "the follower applies the last entry", func() bool {
		leader.trans.AnnounceCommit(id)
		return follower.raft.AppliedIndex() == last
	})
}
