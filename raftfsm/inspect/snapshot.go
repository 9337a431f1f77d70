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

type storedSnapshot struct{ *store.Snapshot }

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

// verifySnapshot checks the checksums and tries a restore. It does both, because a wrong checksum shows that the data has
// changed, and the failed restore shows where.
func verifySnapshot(dir string, m machine.Machine) (*storedSnapshot, error) {
	meta, err := store.ReadSnapshot(dir)
	if err != nil {
		return nil, err
	}
	s := &storedSnapshot{meta}
	return s, errors.Join(s.VerifyState(), s.restore(m))
}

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
