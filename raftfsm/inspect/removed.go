package inspect

import (
	"fmt"
	"path/filepath"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
)

// RemovedFile marks the data directory of a node that its cluster has removed. No node opens such a directory. The file is empty
// and never read, so it needs no checksum.
const RemovedFile = "REMOVED"

// MarkRemoved durably creates the RemovedFile of a data directory.
func MarkRemoved(dir string) error {
	return disk.ReplaceFile(filepath.Join(dir, RemovedFile), nil, true)
}

// CheckRemoved returns an error that wraps directory.ErrNodeRemoved if the data directory has a RemovedFile.
func CheckRemoved(dir string) error {
	path := filepath.Join(dir, RemovedFile)
	there, err := disk.Exists(path)
	if there {
		return fmt.Errorf("%w, as %s records: this data directory cannot be used again", directory.ErrNodeRemoved, path)
	}
	return err
}
