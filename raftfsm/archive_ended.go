package raftfsm

import (
	"time"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/machine"
)

const (
	// archiveAfter is the default of Config.ArchiveAfter: by then refunds are rare, and who looks at an old event can wait for the disk.
	archiveAfter = 30 * 24 * time.Hour
	archiveEvery = time.Minute
)

// newMachine returns the group's machine, whose archive is in dir.
func (g *Group) newMachine(dir string) machine.Machine {
	m := machine.New(g.no, g.node.cfg.Groups)
	if g.node.cfg.InMemory {
		dir = ""
	}
	m.SetArchiving(machine.Archiving{Dir: dir, After: g.node.cfg.ArchiveAfter})
	return m
}

// archiveEnded moves ended events out of memory, until the group closes. Every replica does so by itself.
func (g *Group) archiveEnded() {
	if g.node.cfg.ArchiveAfter < 0 {
		return
	}
	for !g.ready.Load() { // the log is being applied
		if !clock.Sleep(g.ctx, time.Second) {
			return
		}
	}
	for ok := true; ok; ok = clock.Sleep(g.ctx, archiveEvery) {
		switch n, err := g.fsm.ArchiveEnded(g.clock.Now()); {
		case err != nil:
			g.warn("ended events stay in memory, because they could not be written to the data folder", err)
		case n > 0:
			g.node.cfg.Logger.Debug("usher: ended events have left memory", "group", g.no, "events", n)
		}
	}
}
