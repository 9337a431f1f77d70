package inspect

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// A node refuses to open a data directory that has one of these files.
const (
	// QuarantineFile marks the directory of a node whose state differed from the majority's. Nothing removes the file:
	// such a directory is never used again.
	QuarantineFile = "QUARANTINE"
	// UnfinishedFile marks a directory while a restore writes it. Without the mark, a missing group would look like a new
	// one.
	UnfinishedFile = "RESTORING"
)

// Quarantine is the content of QuarantineFile, for operators to read.
type Quarantine struct {
	NodeID   string         `json:"node_id"`
	Group    int            `json:"group"`
	Index    uint64         `json:"index"` // the entry at which the digests were compared
	Digest   machine.Digest `json:"digest"`
	Majority machine.Digest `json:"majority"`
	Time     time.Time      `json:"time"`
}

// Write marks a data directory with q.
func (q Quarantine) Write(dir string) error {
	return disk.WriteJSON(filepath.Join(dir, QuarantineFile), q)
}

// CheckQuarantine returns an error that wraps outcome.ErrDiverged if the directory has a QuarantineFile, even one with
// unreadable content.
func CheckQuarantine(dir string) error {
	path := filepath.Join(dir, QuarantineFile)
	raw, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("usher: %w", err)
	}
	why := "the content of the file cannot be read"
	var q Quarantine
	if _, err := disk.DecodeJSON(raw, &q); err == nil {
		why = fmt.Sprintf("at entry %d of group %d node %q had digest %s, the majority %s", q.Index, q.Group, q.NodeID, q.Digest, q.Majority)
	}
	return fmt.Errorf("%w: %s says that the state in this directory is wrong: %s. Keep a copy of the directory to find the cause, "+
		"remove the node from the cluster, and start it with an empty directory under a new id", outcome.ErrDiverged, path, why)
}

// CheckFinished returns an error that wraps disk.ErrDamaged if the directory has an UnfinishedFile.
func CheckFinished(dir string) error {
	there, err := disk.Exists(filepath.Join(dir, UnfinishedFile))
	if err == nil && there {
		err = fmt.Errorf("%w: the restore into %s was not finished: remove the directory and restore again", disk.ErrDamaged, dir)
	}
	return err
}
