package inspect

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/store"
)

// The JSON files that a node reads from the top of its data directory.
const (
	// IdentityFile holds the names of the directory's nodes, and the settings that were fixed when it was first used.
	IdentityFile = "engine.json"
	// SuspensionFile stores why the node is suspended. After a restart the other cluster may be away for a moment, and
	// the node must still not serve requests.
	SuspensionFile = "OTHER-CLUSTER"
	// AddressFile stores where the other nodes of the cluster last responded. A node replaces it if it is corrupt.
	AddressFile = "peers.json"
)

// checkRecords verifies the files that a node needs in order to start, but that a replay can do without.
func (in *inspection) checkRecords(r *storedReplica) {
	paths := []string{filepath.Join(r.dir, IdentityFile), filepath.Join(r.dir, SuspensionFile)}
	if filepath.Base(r.dir) == "replica-0" { // the replicas of one process share an identity
		paths = append(paths, filepath.Join(r.dir, "..", IdentityFile))
	}
	for _, g := range r.groups {
		paths = append(paths, filepath.Join(g.dir, store.UnappliedFile))
	}
	for _, path := range paths {
		if _, err := disk.ReadJSON(path, &struct{}{}); err != nil && !errors.Is(err, os.ErrNotExist) {
			in.problem("%v", err)
		}
	}
}
