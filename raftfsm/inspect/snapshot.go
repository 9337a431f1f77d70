package inspect

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc64"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/machine"
)

// storedSnapshot is raft's meta.json of a snapshot. raft's own snapshot store is not used, because it writes to the
// directory when it is opened.
type storedSnapshot struct {
	raft.SnapshotMeta
	CRC []byte

	path string // of the file with the state
}

// readSnapshots verifies all snapshots of the group completely, and lists the valid ones in g.snaps, newest first.
func (g *storedGroup) readSnapshots() {
	dir := filepath.Join(g.dir, "snapshots")
	list, err := os.ReadDir(dir)
	if errors.Is(err, os.ErrNotExist) {
		return
	}
	if err != nil {
		g.problem("%v", err)
		return
	}
	for _, e := range list {
		if !e.IsDir() || strings.HasSuffix(e.Name(), ".tmp") {
			continue // raft never uses an unfinished snapshot
		}
		s, err := readSnapshotMeta(filepath.Join(dir, e.Name()))
		if err == nil {
			err = s.verify(machine.New(g.no, g.groups))
		}
		if err != nil {
			g.problem("snapshot %s: %v", e.Name(), err)
			continue
		}
		g.snaps = append(g.snaps, s)
	}
	slices.SortFunc(g.snaps, func(a, b *storedSnapshot) int {
		return cmp.Or(cmp.Compare(b.Term, a.Term), cmp.Compare(b.Index, a.Index))
	})
}

func readSnapshotMeta(dir string) (*storedSnapshot, error) {
	raw, err := os.ReadFile(filepath.Join(dir, "meta.json"))
	if err != nil {
		return nil, err
	}
	s := &storedSnapshot{path: filepath.Join(dir, "state.bin")}
	if err := json.Unmarshal(raw, s); err != nil {
		return nil, fmt.Errorf("%w: meta.json: %w", disk.ErrDamaged, err)
	}
	return s, nil
}

// verify checks the file's checksum, and that m can restore the state. It returns the errors of
// both: the first shows that the data has changed, the second where.
func (s *storedSnapshot) verify(m machine.Machine) error {
	return errors.Join(s.checksum(), s.restore(m))
}

func (s *storedSnapshot) checksum() error {
	f, err := os.Open(s.path)
	if err != nil {
		return err
	}
	defer f.Close()
	h := crc64.New(crc64.MakeTable(crc64.ECMA))
	n, err := io.Copy(h, f)
	if err != nil {
		return err
	}
	if n != s.Size {
		return fmt.Errorf("%w: state.bin has %d bytes instead of %d", disk.ErrDamaged, n, s.Size)
	}
	if got := h.Sum(nil); !bytes.Equal(got, s.CRC) {
		return fmt.Errorf("%w: the checksum of state.bin does not match", disk.ErrDamaged)
	}
	return nil
}

// restore replaces the state of m by the snapshot's.
func (s *storedSnapshot) restore(m machine.Machine) error {
	f, err := os.Open(s.path)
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
