package raftfsm

import (
	"crypto/sha256"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/testkit"
	"github.com/usherhq/usher/shard"
)

// stalledParse is a counter of parses that makes them wait.
type stalledParse struct {
	prometheus.Counter
	wait func()
}

func (p stalledParse) Inc() { p.wait() }

// Many late buyers of an evicted event must not use up the calls that a follower may make to its leader.
func TestLoadsAtTheLeaderDelayNoRead(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1, func(cfg *Config) {
		cfg.ArchiveAfter = time.Millisecond
		cfg.ArchiveInterval = time.Hour
	})
	c.event(1, "a:2026-01-01", 100)
	leader, followers := c.roles(1)
	g := c.nodes[leader].Group(1)
	follower := c.nodes[followers[0]]
	c.propose(1, command.Envelope{Cmd: &shard.Deliver{Subscriber: [16]byte{1}}}, true)
	create := &shard.CreateEvent{ID: "a:2026-01-02", Chart: sha256.Sum256([]byte("chart of 100")), OffsaleAt: g.Now() + 50}
	created := c.propose(1, command.Envelope{Cmd: create}, true)
	noError(t, created.Err)
	testkit.Eventually(t, "the eviction", func() bool {
		c.propose(1, command.Envelope{Cmd: &shard.Tick{}}, true)
		return must(g.fsm.ArchiveEnded(g.Now()))(t) == 1
	})

	parsing := make(chan struct{})
	resume := make(chan struct{})
	g.metrics.loadsUnlocked = stalledParse{wait: sync.OnceFunc(func() {
		close(parsing)
		<-resume
	})}
	var loads sync.WaitGroup
	defer loads.Wait()
	defer close(resume)
	for range 2000 {
		loads.Go(func() {
			follower.PreloadAtLeader(t.Context(), 1, created.Event)
			select {
			case <-resume:
			default:
				t.Error("a load has returned before the leader had the event")
			}
		})
	}
	<-parsing
	for range 100 {
		must(follower.ReadIndex(t.Context(), 1, true))(t)
	}
}
