package raftfsm

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/machine"
)

const (
	// archiveAfter is the default of Config.ArchiveAfter: by then refunds are rare, and whoever reads an old event can
	// wait for the disk.
	archiveAfter = 30 * 24 * time.Hour
	archiveEvery = time.Minute

	// loadHandlers limits the loads for other nodes that are handled at once. They are slow, so they must not share the limit of
	// other calls.
	loadHandlers = 256
	loadTimeout  = 5 * time.Second
)

func (g *Group) newMachine(dir string) machine.Machine {
	m := machine.New(g.no, g.node.cfg.Groups)
	if g.node.cfg.InMemory {
		dir = ""
	}
	archiving := machine.Archiving{Dir: dir, After: g.node.cfg.ArchiveAfter}
	if g.no != directoryGroup {
		archiving.OnParse = g.metrics.parsed
	}
	m.SetArchiving(archiving)
	return m
}

// startArchiving starts the job that evicts ended events to a file, the archive, and keeps only a summary of each, its head.
// Every replica runs it once it has replayed its log.
func (g *Group) startArchiving() {
	if g.node.cfg.ArchiveAfter >= 0 {
		g.jobs.Go(func() { g.archiveEnded() })
		g.jobs.Poll(cmp.Or(g.node.cfg.ArchiveInterval, archiveEvery), g.archiveEnded)
	}
}

func (g *Group) archiveEnded() time.Duration {
	switch n, err := g.fsm.ArchiveEnded(g.clock.Now()); {
	case err != nil:
		g.warn("ended events stay in memory, because they could not be written to the data directory", err)
	case n > 0:
		g.node.cfg.Logger.Debug("usher: evicted ended events from memory", "group", g.no, "events", n)
	}
	return jobs.Never
}

// Preload loads an evicted event for reads that follow at once. The event stays in memory until a few other events have been
// loaded.
func (g *Group) Preload(event uint32) {
	release := g.Pin(event)
	release()
}

type loadCall struct {
	Group int    `json:"group"`
	Event uint32 `json:"event"`
}

// PreloadAtLeader asks a group's leader, if that is another node, to load an evicted event before a command for it is forwarded.
// Forwarded commands travel in shared batches, so the leader cannot wait for a load when the command arrives. Callers for the same
// event share one call.
func (n *Node) PreloadAtLeader(ctx context.Context, group int, event uint32) {
	leader := n.Group(group).Leader()
	if leader == "" || leader == n.cfg.NodeID {
		return
	}
	loaded := n.leaderLoads.DoChan(fmt.Sprint(leader, "/", group, "/", event), func() (any, error) {
		shared, cancel := context.WithTimeout(n.life, loadTimeout)
		defer cancel()
		return nil, n.ask(shared, leader, callLoad, loadCall{group, event}, nil)
	})
	select {
	case <-loaded:
		// After an error, the leader parses the event under its lock.
	case <-ctx.Done():
	}
}

func (n *Node) serveLoad(_ context.Context, _ string, c loadCall) (any, error) {
	g, err := n.groupByNumber(c.Group)
	if err == nil {
		g.Preload(c.Event)
	}
	return nil, err
}
