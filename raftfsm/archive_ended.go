package raftfsm

import (
	"cmp"
	"time"

	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/machine"
)

const (
	// archiveAfter is the default of Config.ArchiveAfter: by then refunds are rare, and whoever reads an old event can
	// wait for the disk.
	archiveAfter = 30 * 24 * time.Hour
	archiveEvery = time.Minute
)

// newMachine returns an empty state machine for the group. It evicts ended events from memory to a file in dir, its archive.
func (g *Group) newMachine(dir string) machine.Machine {
	m := machine.New(g.no, g.node.cfg.Groups)
	if g.node.cfg.InMemory {
		dir = ""
	}
	m.SetArchiving(machine.Archiving{Dir: dir, After: g.node.cfg.ArchiveAfter})
	return m
}

// startArchiving starts the job that evicts ended events from memory. Every replica runs it, once it has replayed its log.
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
	return jobs.Never // nothing is due before the next regular run: see jobs.Runner.Poll
}
