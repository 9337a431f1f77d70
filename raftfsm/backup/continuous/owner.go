package continuous

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

// This file keeps two clusters from writing to the same backup location. A cluster claims a location by writing an empty object,
// named after its backup ID, into ownerDir.

// claim makes sure that the location belongs to this cluster, whose name is that of an object in ownerDir. hadBackup says that the
// cluster has data and had a backup before, so an empty location is suspicious. It needs no conditional write: each of two clusters
// that claim an empty location writes its name and then lists the names, so at least one sees the other, and withdraws.
func (s *session) claim(ctx context.Context, end storeEnd, hadBackup bool) error {
	if end.latest != nil && end.latest.Cluster != s.cluster {
		return s.conflictWith(end.latest.Cluster)
	}

	// If the location has no owner, write this cluster's name, and list the owners again.
	ownerObject := ownerDir + s.cluster
	owners, err := s.location.names(ctx, ownerDir)
	if err == nil && len(owners) == 0 {
		if hadBackup {
			if other := s.findSuccessor(ctx, s.cfg.Node.ID(), hasBackup); other != "" {
				return fmt.Errorf("the location is empty on node %s, but node %s finds the backup there: check the mount and the URL", s.cfg.Node.ID(), other)
			}
		}
		if hadBackup && end.latest == nil { // after a restart of all nodes, nothing else tells of a location that has vanished
			s.cfg.Logger.Warn("usher: the location of the continuous backup is empty, so no earlier moment can be restored from it; unless it is new, check its mount")
		}
		err = (&uploader{Shipper: s.Shipper}).put(ctx, ownerObject, nil, nil, false)
		if err == nil {
			owners, err = s.location.names(ctx, ownerDir)
		}
	}

	// If another cluster's name is there too, withdraw.
	other := slices.IndexFunc(owners, func(name string) bool { return name != ownerObject })
	if err != nil || other < 0 || end.latest != nil { // a checkpoint of this cluster proves ownership, even beside another name
		return err
	}
	if slices.Contains(owners, ownerObject) {
		err = s.location.delete(ctx, ownerObject)
	}
	return errors.Join(s.conflictWith(strings.TrimPrefix(owners[other], ownerDir)), err)
}

func (s *session) conflictWith(other string) error {
	return fmt.Errorf("%w: it has backup ID %s, and this cluster has %s. A new or restored cluster needs an empty location", ErrConflict, other, s.cluster)
}

// historyTimeout limits the read-index requests of checkHistory.
const historyTimeout = 500 * time.Millisecond

// checkHistory compares the last entries in the store with this cluster's. A copy of a data directory has the original's backup ID, and
// so has one that was rolled back, but its log differs. Entries that this node cannot check count as equal.
func (s *session) checkHistory(ctx context.Context, stored []position) error {
	if len(stored) != len(s.logs) {
		return fmt.Errorf("%w: it has %d groups, and this cluster has %d", ErrConflict, len(stored)-1, len(s.logs)-1)
	}
	ctx, cancel := context.WithTimeout(ctx, historyTimeout)
	defer cancel()
	for group, p := range stored {
		var differs bool

		// The store's last command must be an entry of this cluster. If this replica is behind it, the leader must have got that
		// far. Otherwise the two checksums must match.
		if log := s.logs[group]; p.Command > log.Applied() {
			index, err := s.cfg.Node.ReadIndex(ctx, group, true)
			differs = err == nil && index < p.Command
		} else if l := new(raft.Log); p.Command > 0 && log.ReadEntry(p.Command, l) == nil {
			differs = entryCRC(l) != p.CRC
		}
		if differs {
			return fmt.Errorf("%w: its entry %d of group %d is not in this cluster's log. A data directory that was copied or rolled back needs an empty location",
				ErrConflict, p.Command, group)
		}
	}
	return nil
}
