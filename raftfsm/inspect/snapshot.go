package inspect

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/store"
)

// This file verifies the snapshots of one Raft group in a stopped node's data directory. A bad snapshot is recorded as a problem
// of the group, and the inspection goes on.

// storedSnapshot is a snapshot whose meta.json is intact.
type storedSnapshot struct{ *store.Snapshot }

// readSnapshots verifies that all snapshots of the group can be restored, and lists the valid ones in g.snaps, newest first.
func (g *storedGroup) readSnapshots() {
	dirs, err := store.SnapshotDirs(g.dir)
	if err != nil {
		g.problem("%v", err)
		return
	}
	for _, dir := range dirs {
		s, err := verifySnapshot(dir, machine.NewOffline(g.no, g.groups))
		if err != nil {
			g.problem("snapshot %s: %v", filepath.Base(dir), err)
			continue
		}
		g.snaps = append(g.snaps, s)
	}
}

// verifySnapshot checks a snapshot's checksums, and that the empty state machine m can restore it. It runs both checks and joins
// their errors: a wrong checksum shows that the data has changed, and the failed restore shows where.
func verifySnapshot(dir string, m machine.Machine) (*storedSnapshot, error) {
	meta, err := store.ReadSnapshot(dir)
	if err != nil {
		return nil, err
	}
	s := &storedSnapshot{meta}
	return s, errors.Join(s.VerifyState(), s.restore(m))
}

// restore replaces the state of m by the snapshot's.
func (s *storedSnapshot) restore(m machine.Machine) error {
	f, err := os.Open(s.StatePath())
	if err != nil {
		return err
	}
	defer f.Close()
	if err := machine.Load(f, m); err != nil {
		return fmt.Errorf("%w: %w", disk.ErrDamaged, err)
	}
	return nil
}

func (s *storedSnapshot) report() *SnapshotReport {
	return &SnapshotReport{ID: s.ID, Index: s.Index, Term: s.Term, Bytes: s.Size}
}
