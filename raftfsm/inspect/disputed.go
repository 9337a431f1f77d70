package inspect

import (
	"fmt"
	"path/filepath"

	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// DisputedFile marks the data directory of a node whose group diverged without a majority for any digest. No node opens such a
// directory, or a restart would sell from states that differ. Unlike a QuarantineFile, the mark does not say that the state is
// wrong, so the directory can still be checked and recovered. The file is empty and never read.
const DisputedFile = "DISPUTED"

// MarkDisputed durably creates the DisputedFile of a data directory.
func MarkDisputed(dir string) error {
	return disk.ReplaceFile(filepath.Join(dir, DisputedFile), nil, true)
}

// CheckDisputed returns an error that wraps outcome.ErrDiverged if the data directory has a DisputedFile.
func CheckDisputed(dir string) error {
	path := filepath.Join(dir, DisputedFile)
	there, err := disk.Exists(path)
	if there {
		return fmt.Errorf("%w, and no majority agrees, as %s records. Stop all nodes, find a correct directory with usher check, "+
			"and run usher cluster recover on it", outcome.ErrDiverged, path)
	}
	return err
}
