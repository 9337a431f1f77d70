package continuous

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/usherhq/usher/raftfsm/backup"
	"github.com/usherhq/usher/raftfsm/inspect"
	"github.com/usherhq/usher/raftfsm/machine"
)

// This file chooses where a restore begins, and verifies its result. A location is where a backup is stored. It holds checkpoints,
// each a snapshot of every group, and segments of the log between them. A restore loads the latest checkpoint before the target
// time, and replays the segments after it (replay.go).
//
// A cut is a consistent state of all groups at one moment. A run is a sequence of segments without a gap.

// Load returns the state at the latest cut that is not after src.At, or that of src.File. It verifies every checksum, and the
// invariants of all events but the evicted ones, which are past events that the state keeps only as packed blocks. Errors:
// ErrNoBackup, ErrEncrypted, backup.ErrBadBackup, and those of the store.
func Load(ctx context.Context, src Source) (*State, error) {
	r, err := newRestorer(ctx, src)
	if err != nil {
		return nil, err
	}
	if len(r.checkpoints) == 0 {
		return nil, fmt.Errorf("%w at this location, or its first snapshots were never completed", ErrNoBackup)
	}

	// Load the state, from the location or from the file.
	load := r.loadCut
	if src.File != nil {
		load = r.loadFile
	}
	state, err := load(ctx)
	if err != nil {
		return nil, err
	}

	// Verify the state. Groups that disagree about a reservation over several events only cause a warning.
	if err := state.checkEach(machine.Machine.CheckLive); err != nil {
		return nil, err
	}
	state.Warnings = append(state.Warnings, inspect.BundleProblems(state.Machines)...)
	if err := r.findSpan(ctx, state); err != nil {
		return nil, err
	}
	return state, nil
}

// ErrNoBackup is wrapped if a location has nothing to restore for the moment that was asked for.
var ErrNoBackup = errors.New("usher: there is no backup")

// ErrPartial is wrapped if Source.AllowPartial would let the restore succeed.
var ErrPartial = errors.New("a partial restore")

const (
	// A restore tries each call for about half a minute.
	restoreAttempts = 12
	restoreBackoff  = 4 * time.Second
	// incompleteAfter is the threshold for a warning. The uploading node may have lacked some committed entries, so a restored state
	// can be complete only up to an earlier time than its cut. The restore warns if the two times differ by more than this.
	incompleteAfter = 2 * time.Second
)

// Source says which backup to restore, and to which time.
type Source struct {
	Store        Store
	Decrypt      func([]byte) ([]byte, error) // may be nil if the backup is not encrypted
	At           time.Time                    // the target time; zero means the latest
	AllowPartial bool                         // accept an earlier cut if a corrupt or missing object keeps the restore from reaching At
	Progress     func(done, total int)        // called after each object that was read; may be nil
	File         io.Reader                    // if not nil, a backup file that is restored instead of a cut from Store
}

// State is the state of all groups at a cut: a point at which no group depends on an entry that another lacks.
type State struct {
	Machines []machine.Machine // by group
	Indexes  []uint64          // by group: the last entry in its state
	// Cut is a time by which all these entries were committed. Oldest and Newest are the first and the last cut in the location.
	Cut, Oldest, Newest time.Time
	// Partial says that the location should have a later cut, which cannot be read.
	Partial  bool
	Records  [][]byte // the erasures and key revocations, once LoadRecords has been called
	Warnings []string
}

// restorer is one call of Load.
type restorer struct {
	Source
	location    location
	checkpoints []checkpointName
	done, total int // the progress, counted in objects

	onlyDirectory bool // the other groups are left out: see LoadDirectory
}

func newRestorer(ctx context.Context, src Source) (r *restorer, err error) {
	r = &restorer{Source: src, location: location{store: src.Store, attempts: restoreAttempts, maxBackoff: restoreBackoff}}
	r.checkpoints, err = r.location.checkpoints(ctx)
	return r, err
}

func (r *restorer) isAfterTarget(t time.Time) bool { return !r.At.IsZero() && t.After(r.At) }

// loadFile reads a backup file, which is a cut too.
func (r *restorer) loadFile(ctx context.Context) (*State, error) {
	m, machines, err := backup.Load(ctx, r.File)
	if err != nil {
		return nil, err
	}
	s := &State{Machines: machines, Cut: m.MadeAt}
	for _, g := range m.Groups {
		s.Indexes = append(s.Indexes, g.Index)
	}
	return s, nil
}

// loadCut returns the state at the target time, r.At. It begins with the latest checkpoint before that time. If that checkpoint is
// corrupt, it tries earlier ones, since an earlier checkpoint of the same run leads to the same cut.
func (r *restorer) loadCut(ctx context.Context) (*State, error) {
	var faults []*badObject
	var newestFailedAt time.Time // the time of the newest unusable checkpoint; a cut before it has lost data

	// Try the checkpoints from the newest back, and collect the distinct faults on the way. A fault is a *badObject, the error for
	// an object that is corrupt or missing. The first checkpoint that yields a state ends the search. That state is partial if a
	// fault has stopped its replay early, or if it ends before a newer checkpoint that was unusable.
	for _, checkpoint := range slices.Backward(r.checkpoints) {
		if r.isAfterTarget(checkpoint.at) {
			continue
		}
		state, err := r.loadFrom(ctx, checkpoint)
		if errors.Is(err, errAbandoned) { // nobody continued its segments, which is no fault
			continue
		}
		fault, isFault := errors.AsType[*badObject](err)
		if err != nil && !isFault { // for example, the store has failed
			return nil, err
		}
		if isFault && !slices.ContainsFunc(faults, func(known *badObject) bool { return *known == *fault }) {
			faults = append(faults, fault)
		}
		if state != nil {
			state.Partial = isFault || state.Cut.Before(newestFailedAt)
			return r.accept(state, faults)
		}
		if newestFailedAt.IsZero() {
			newestFailedAt = checkpoint.at
		}
	}
	if len(faults) > 0 {
		return nil, fmt.Errorf("%w; no earlier moment can be restored either", faults[0])
	}
	return nil, fmt.Errorf("%w of %s: the oldest moment is %s", ErrNoBackup, stamp(r.At), stamp(r.checkpoints[0].at))
}

// accept returns s with a warning for each fault, unless s is partial and the caller has not allowed that.
func (r *restorer) accept(s *State, faults []*badObject) (*State, error) {
	if s.Partial && !r.AllowPartial {
		return nil, fmt.Errorf("%w; %w reaches %s", faults[len(faults)-1], ErrPartial, stamp(s.Cut))
	}
	effect := "an earlier snapshot and the log replaced it, so nothing is lost"
	if s.Partial {
		effect = "everything after " + stamp(s.Cut) + " is lost"
	}
	for _, f := range faults {
		s.Warnings = append(s.Warnings, f.what()+"; "+effect)
	}
	return s, nil
}

// loadFrom loads a checkpoint, and replays the segments after it. If an object is corrupt or missing, it returns a *badObject
// together with the last cut before that object. The state is nil if there is no such cut.
func (r *restorer) loadFrom(ctx context.Context, checkpoint checkpointName) (*State, error) {
	p, err := newPlan(ctx, &r.location, checkpoint, maxSeq)
	if err != nil {
		return nil, err
	}
	p.until = r.At
	state, err := r.replay(ctx, p)

	// A *badEntry is the error for an intact log entry that cannot be applied. A later segment may say that an operator has skipped
	// its command, so collect all such skips, and replay again.
	if _, stuck := errors.AsType[*badEntry](err); stuck {
		if err := r.findSkips(ctx, p); err != nil {
			return nil, err
		}
		state, err = r.replay(ctx, p)
	}
	entry, stuck := errors.AsType[*badEntry](err)
	if !stuck {
		return state, err
	}

	// The entry still cannot be applied, and has left the state half changed. Replay once more, and stop just before its time.
	p.until = entry.at.Add(-time.Millisecond)
	if p.until.Before(checkpoint.at) {
		return nil, &entry.badObject
	}
	state, err = r.replay(ctx, p)
	if err != nil {
		return nil, err
	}
	return state, &entry.badObject
}

// findSpan sets s.Oldest and s.Newest to the first and the last moment that the location can restore.
func (r *restorer) findSpan(ctx context.Context, s *State) error {
	last := r.checkpoints[len(r.checkpoints)-1]
	s.Oldest = r.checkpoints[0].at
	s.Newest = last.at
	m, err := r.location.manifest(ctx, last)
	var chain []listedSegment
	if err == nil {
		chain, err = r.location.chain(ctx, m.Run, maxSeq, maxSeq) // only the run's newest segment
	}
	if len(chain) > 0 {
		s.Newest = chain[0].at
	}
	s.Newest = later(s.Newest, s.Cut)
	if isBad(err) { // it was reported if the restore needed it
		return nil
	}
	return err
}

// Check verifies the invariants of evicted events too, which Load leaves out. Its error wraps backup.ErrBadBackup.
func (s *State) Check() error { return s.checkEach(machine.Machine.Check) }

func (s *State) checkEach(check func(machine.Machine) error) error {
	for group, m := range s.Machines {
		if err := machine.CatchPanic(func() error { return check(m) }); err != nil {
			return fmt.Errorf("%w: the state of group %d at %s is invalid: %w", backup.ErrBadBackup, group, stamp(s.Cut), err)
		}
	}
	return nil
}

func stamp(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }
