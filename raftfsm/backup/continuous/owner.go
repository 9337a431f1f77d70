package continuous

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/directory"
)

// This file keeps two clusters from writing to the same backup location. A cluster claims a location by writing an empty object,
// named after its backup ID, into ownerDir.
//
// The location is the object store that holds the backup. A session is one period in which this node uploads, and s.cluster is the
// backup ID. A checkpoint is a snapshot of every group; its manifest names the cluster that wrote it.

// claim makes sure that the location belongs to this cluster, and returns an error that wraps ErrConflict if it belongs to
// another. end.latest is the location's newest intact manifest, or nil. hadBackup says that the cluster has data and had a backup
// before, so an empty location is suspicious.
//
// claim needs no conditional write. Each of two clusters that claim an empty location writes its name and then lists the names, so
// at least one sees the other, and withdraws.
func (s *session) claim(ctx context.Context, end storeEnd, hadBackup bool) error {
	if end.latest != nil && end.latest.Cluster != s.cluster {
		return s.conflictWith(end.latest.Cluster)
	}

	owners, err := s.location.names(ctx, ownerDir)
	if err != nil {
		return err
	}

	// If the location has no owner, write this cluster's name, and list the owners again.
	ownerObject := ownerDir + s.cluster
	if len(owners) == 0 {
		if hadBackup {
			if err := s.checkVanished(ctx, end); err != nil {
				return err
			}
		}
		if err := (&uploader{Shipper: s.Shipper}).put(ctx, ownerObject, nil, nil, uncompressed); err != nil {
			return err
		}
		owners, err = s.location.names(ctx, ownerDir)
		if err != nil {
			return err
		}
	}

	// If there is a manifest, the check at the top has shown that this cluster wrote it. This cluster then owns the location, even
	// if another cluster's name is among the owners.
	if end.latest != nil {
		return nil
	}

	// If another cluster's name is there too, withdraw: delete this cluster's name, and report the conflict.
	other := slices.IndexFunc(owners, func(name string) bool { return name != ownerObject })
	if other < 0 {
		return nil
	}
	if slices.Contains(owners, ownerObject) {
		err = s.location.delete(ctx, ownerObject)
	}
	return errors.Join(s.conflictWith(strings.TrimPrefix(owners[other], ownerDir)), err)
}

// refuseCopy returns an error that wraps ErrConflict in a provisionally isolated copy. Such a copy is often started with the original's
// settings, and must not take the location that is meant for the original or its replacement.
func (s *Shipper) refuseCopy() error {
	var provisional bool
	if err := s.cfg.Node.Group(0).ViewDirectory(func(d *directory.Directory) { provisional = d.IsProvisional() }); err != nil {
		return err
	}
	if provisional {
		return fmt.Errorf("%w, as far as an isolated copy can tell: it has no continuous backup until it is made live", ErrConflict)
	}
	return nil
}

// checkVanished looks into a location that has no owner, although the cluster had a backup. It returns an error if another node
// still finds the backup, because this node then looks at the wrong location.
func (s *session) checkVanished(ctx context.Context, end storeEnd) error {
	// findSuccessor returns a node other than the given one that finds the backup, or "".
	if other := s.findSuccessor(ctx, s.cfg.Node.ID(), hasBackup); other != "" {
		return fmt.Errorf("the location is empty on node %s, but node %s finds the backup there: check the mount and the URL", s.cfg.Node.ID(), other)
	}
	// The location may have been lost, for example with its mount. If all nodes have restarted since, none remembers what it held,
	// so this warning is the only sign of the loss.
	if end.latest == nil {
		s.cfg.Logger.Warn("usher: the location of the continuous backup is empty, so no earlier moment can be restored from it; unless it is new, check its mount")
	}
	return nil
}

func (s *session) conflictWith(other string) error {
	return fmt.Errorf("%w: it has backup ID %s, and this cluster has %s. A new or restored cluster needs an empty location", ErrConflict, other, s.cluster)
}

// historyTimeout limits the read-index requests of checkHistory.
const historyTimeout = 500 * time.Millisecond

// checkHistory returns an error that wraps ErrConflict if the uploaded log is not this cluster's. stored holds, by group, the
// index and the checksum of the last uploaded command. The backup ID alone does not prove ownership: a data directory that was
// copied or rolled back has the same ID, but another log. Entries that this node cannot check count as equal.
func (s *session) checkHistory(ctx context.Context, stored []position) error {
	if len(stored) != len(s.logs) {
		return fmt.Errorf("%w: it has %d groups, and this cluster has %d", ErrConflict, len(stored)-1, len(s.logs)-1)
	}
	ctx, cancel := context.WithTimeout(ctx, historyTimeout)
	defer cancel()
	for group, last := range stored {
		if s.contradicts(ctx, group, last) {
			return fmt.Errorf("%w: its entry %d of group %d is not in this cluster's log. A data directory that was copied or rolled back needs an empty location",
				ErrConflict, last.Command, group)
		}
	}
	return nil
}

// contradicts reports whether a group's log is known to lack the last uploaded command, whose index is last.Command.
func (s *session) contradicts(ctx context.Context, group int, last position) bool {
	// If this replica has not applied that index yet, ask the group's leader how far the log is committed. A log that ends earlier
	// cannot be the uploaded one.
	log := s.logs[group]
	if last.Command > log.Applied() {
		const linearizable = true
		committed, err := s.cfg.Node.ReadIndex(ctx, group, linearizable)
		return err == nil && committed < last.Command
	}

	// Otherwise compare the checksum of the local entry with the uploaded checksum.
	entry := new(raft.Log)
	if last.Command == 0 || log.ReadEntry(last.Command, entry) != nil {
		return false // no command was uploaded, or this node cannot read the entry
	}
	return entryCRC(entry) != last.CRC
}
