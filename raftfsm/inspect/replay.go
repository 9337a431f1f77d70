package inspect

import (
	"context"
	"errors"

	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/store"
)

// replay returns the state after entry limit. If it does not get there, it returns nil and records a problem, and report.Applied
// is the last entry reached. It fails only if ctx ends.
func (g *storedGroup) replay(ctx context.Context, limit uint64) (machine.Machine, error) {
	m, from, ok := g.restoreSnapshot(limit)
	if !ok {
		return nil, nil
	}
	var err error
	g.panicked = nil
	g.report.Applied, err = machine.Replay(ctx, g.no, m, from, limit, g.log.Read)
	if err != nil {
		if _, panicked := errors.AsType[*machine.Panic](err); panicked {
			g.panicked = err
			g.problem("%v. The entry is intact, and this binary has a bug: use one that is fixed, or see usher cluster skip --help", err)
		} else if ctx.Err() == nil {
			g.problem("%v", err)
		}
		return nil, ctx.Err()
	}
	return m, nil
}

// replayUpToPanic returns the state before the entry at which the node had halted, or nil unless store.UnappliedFile says that
// nothing later was applied.
func (g *storedGroup) replayUpToPanic(ctx context.Context) (machine.Machine, error) {
	cause := g.panicked

	// If the record is in doubt, its entries may have been applied after all, and must not be left out.
	record, err := store.OpenUnapplied(g.dir, 0, 0)
	if err != nil || record.Doubt(record.From()) != "" {
		return nil, nil
	}
	g.problems = g.problems[:len(g.problems)-1]
	g.warn("%v. Entries %d to %d, which this node never applied, are left out. A fixed binary would recover them too", cause, record.From(), g.report.Last)
	return g.replay(ctx, record.From()-1)
}

// restoreSnapshot restores the newest snapshot up to limit. from is its last entry, or 0. If ok is false, it has recorded a problem.
func (g *storedGroup) restoreSnapshot(limit uint64) (m machine.Machine, from uint64, ok bool) {
	m = machine.NewOffline(g.no, g.groups)
	for _, snapshot := range g.snaps {
		if snapshot.Index > limit {
			continue
		}
		if err := snapshot.restore(m); err != nil { // readSnapshots verified it, so the disk has returned different data now
			g.problem("snapshot %s: %v", snapshot.ID, err)
			return nil, 0, false
		}
		g.report.Snapshot = snapshot.report()
		from = snapshot.Index
		break
	}

	g.report.Applied = from
	needsLog := from < limit
	if needsLog && g.first > from+1 {
		g.problem("the log begins at entry %d, but no valid snapshot goes beyond entry %d", g.first, from)
		return nil, 0, false
	}
	return m, from, true
}
