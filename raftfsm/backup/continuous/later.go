package continuous

import (
	"context"
	"fmt"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/machine"
)

// DirectoryCut is the state of group 0 at a cut.
type DirectoryCut struct {
	*directory.Directory
	Cut time.Time
	// Partial is true if the replay stopped early, because a later part of the backup could not be read.
	Partial bool
}

// LoadDirectory replays only group 0, up to src.At or to the first moment that the location has, whichever is later. It stops
// early at a corrupt segment of the log. A restore to an earlier moment calls it to learn what was decided after that moment.
// Errors: ErrNoBackup, ErrEncrypted, backup.ErrBadBackup, and those of the store.
func LoadDirectory(ctx context.Context, src Source) (*DirectoryCut, error) {
	const onlyDirectory = true
	state, err := loadNearest(ctx, src, onlyDirectory)
	if err != nil {
		return nil, err
	}
	return &DirectoryCut{state.Directory(), state.Cut, state.Partial}, nil
}

// LoadGroups is LoadDirectory for all groups. Unlike Load, it checks no invariants, so the state is only for reading.
func LoadGroups(ctx context.Context, src Source) (*State, error) {
	const onlyDirectory = false
	return loadNearest(ctx, src, onlyDirectory)
}

func loadNearest(ctx context.Context, src Source, onlyDirectory bool) (*State, error) {
	src.AllowPartial = true
	r, err := newRestorer(ctx, src)
	if err != nil {
		return nil, err
	}
	if len(r.checkpoints) == 0 {
		return nil, fmt.Errorf("%w at this location", ErrNoBackup)
	}

	if first := r.checkpoints[0].at; r.isAfterTarget(first) {
		r.At = first
	}
	r.onlyDirectory = onlyDirectory
	return r.loadCut(ctx)
}

// Directory returns the state of group 0.
func (s *State) Directory() *directory.Directory { return s.Machines[0].(*machine.Directory).Dir }
