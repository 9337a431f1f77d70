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

// claim makes the location this cluster's by writing its backup ID into ownerDir, or returns an ErrConflict. With hadBackup, an
// empty location is suspicious.
//
// claim needs no conditional write. Each of two competing clusters writes its name and then lists the names, so at least one sees
// the other, and withdraws.
func (s *session) claim(ctx context.Context, end storeEnd, hadBackup bool) error {
	if end.latest != nil && end.latest.Cluster != s.cluster {
		return s.conflictWith(end.latest.Cluster)
	}

	owners, err := s.location.names(ctx, ownerDir)
	if err != nil {
		return err
	}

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

	// The cluster that wrote the manifest owns the location, even if another's name is there too.
	if end.latest != nil {
		return nil
	}

	other := slices.IndexFunc(owners, func(name string) bool { return name != ownerObject })
	if other < 0 {
		return nil
	}
	if slices.Contains(owners, ownerObject) {
		err = s.location.delete(ctx, ownerObject)
	}
	return errors.Join(s.conflictWith(strings.TrimPrefix(owners[other], ownerDir)), err)
}

// refuseCopy returns an ErrConflict in a provisionally isolated copy, which is often started with the original's settings, and
// must not take the location of the original or its replacement.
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

// checkVanished fails if another node still finds the backup, because this node then looks at the wrong location.
func (s *session) checkVanished(ctx context.Context, end storeEnd) error {
	if other := s.findSuccessor(ctx, s.cfg.Node.ID(), hasBackup); other != "" {
		return fmt.Errorf("the location is empty on node %s, but node %s finds the backup there: check the mount and the URL", s.cfg.Node.ID(), other)
	}
	// If the location was lost and all nodes have restarted since, this warning is the only sign.
	if end.latest == nil {
		s.cfg.Logger.Warn("usher: the location of the continuous backup is empty, so no earlier moment can be restored from it; unless it is new, check its mount")
	}
	return nil
}

func (s *session) conflictWith(other string) error {
	return fmt.Errorf("%w: it has backup ID %s, and this cluster has %s. A new or restored cluster needs an empty location", ErrConflict, other, s.cluster)
}

const historyTimeout = 500 * time.Millisecond

// checkHistory returns an ErrConflict if the uploaded log is not this cluster's. A data directory that was copied or rolled back
// has the same backup ID, but another log. Entries that this node cannot check count as equal.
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

func (s *session) contradicts(ctx context.Context, group int, last position) bool {
	// A committed log that ends earlier cannot be the uploaded one.
	log := s.logs[group]
	if last.Command > log.Applied() {
		const linearizable = true
		committed, err := s.cfg.Node.ReadIndex(ctx, group, linearizable)
		return err == nil && committed < last.Command
	}

	entry := new(raft.Log)
	if last.Command == 0 || log.ReadEntry(last.Command, entry) != nil {
		return false
	}
	return entryCRC(entry) != last.CRC
}
