package store

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"hash/crc64"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/disk"
)

// The file names are those of raft's FileSnapshotStore, which earlier releases use.
const (
	snapshotsDirName   = "snapshots"
	snapshotIDFormat   = "%d-%d-%d" // term, index, and Unix milliseconds
	unfinishedSnapshot = ".tmp"
	snapshotMetaName   = "meta.json"
	snapshotDataName   = "state.bin"
)

var snapshotCRC = crc64.MakeTable(crc64.ECMA)

// Snapshot is the content of meta.json, which describes the state.bin in the same directory.
type Snapshot struct {
	raft.SnapshotMeta
	CRC []byte // of state.bin

	dir         string
	hasChecksum bool // false if an earlier release wrote meta.json
}

func snapshotPosition(dir string) (term, index uint64, ok bool) {
	_, err := fmt.Sscanf(filepath.Base(dir), snapshotIDFormat, &term, &index, new(int64))
	return term, index, err == nil
}

// SnapshotDirs returns the directories of a group's finished snapshots, newest first.
func SnapshotDirs(groupDir string) (dirs []string, err error) {
	parent := filepath.Join(groupDir, snapshotsDirName)
	entries, err := os.ReadDir(parent)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if _, _, ok := snapshotPosition(e.Name()); ok && e.IsDir() && filepath.Ext(e.Name()) != unfinishedSnapshot {
			dirs = append(dirs, filepath.Join(parent, e.Name()))
		}
	}
	slices.SortFunc(dirs, func(a, b string) int {
		termA, indexA, _ := snapshotPosition(a)
		termB, indexB, _ := snapshotPosition(b)
		return cmp.Or(cmp.Compare(termB, termA), cmp.Compare(indexB, indexA), cmp.Compare(b, a))
	})
	return dirs, err
}

// ReadSnapshot reads the meta.json in a snapshot's directory. The error is disk.ErrDamaged if that file is corrupt.
func ReadSnapshot(dir string) (*Snapshot, error) {
	s := &Snapshot{dir: dir}
	var err error
	s.hasChecksum, err = disk.ReadJSON(s.metaPath(), s)
	if err != nil {
		return nil, err
	}
	if err := s.checkFields(); err != nil {
		return nil, disk.Damaged(s.metaPath(), err)
	}
	return s, nil
}

func (s *Snapshot) metaPath() string { return filepath.Join(s.dir, snapshotMetaName) }

// StatePath returns the path of the file with the state.
func (s *Snapshot) StatePath() string { return filepath.Join(s.dir, snapshotDataName) }

// checkFields is the only way to detect corruption in a meta.json of an earlier release, which has no checksum.
func (s *Snapshot) checkFields() error {
	term, index, _ := snapshotPosition(s.dir)
	switch {
	case s.ID != filepath.Base(s.dir) || s.Term != term || s.Index != index:
		return fmt.Errorf("it describes snapshot %s at entry %d of term %d, unlike the name of its directory", s.ID, s.Index, s.Term)
	case s.Version != raft.SnapshotVersionMax:
		return fmt.Errorf("version %d is unknown", s.Version)
	case slices.ContainsFunc(s.Configuration.Servers, isInvalidMember):
		return errors.New("a member is not valid")
	case !s.hasChecksum && !bytes.Equal(s.Peers, encodeVoters(s.Configuration)):
		return errors.New("its two lists of voters differ")
	}
	return nil
}

// isInvalidMember relies on a member's address being its id.
func isInvalidMember(m raft.Server) bool {
	hasKnownSuffrage := m.Suffrage == raft.Voter || m.Suffrage == raft.Nonvoter
	return m.ID == "" || string(m.Address) != string(m.ID) || !hasKnownSuffrage
}

// encodeVoters returns what raft stores in SnapshotMeta.Peers. Raft offers that encoding only through its snapshot stores.
func encodeVoters(c raft.Configuration) []byte {
	scratch := raft.NewInmemSnapshotStore()
	_, _ = scratch.Create(raft.SnapshotVersionMax, 0, 0, c, 0, new(raft.InmemTransport)) // it fails only for another version
	metas, _ := scratch.List()
	return metas[0].Peers
}

// VerifyState returns disk.ErrDamaged unless the state has the size and the checksum that meta.json gives.
func (s *Snapshot) VerifyState() error {
	f, err := os.Open(s.StatePath())
	if err != nil {
		return err
	}
	defer f.Close()
	sum := crc64.New(snapshotCRC)
	size, err := io.Copy(sum, f)
	switch {
	case err != nil:
		return err
	case size != s.Size:
		return disk.Damaged(s.StatePath(), fmt.Errorf("it has %d bytes, but %s says %d", size, snapshotMetaName, s.Size))
	case !bytes.Equal(sum.Sum(nil), s.CRC):
		return disk.Damaged(s.StatePath(), fmt.Errorf("the checksum in %s does not match", snapshotMetaName))
	}
	return nil
}
