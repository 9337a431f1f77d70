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

// Load returns the state at the latest cut that is not after src.At, or that of src.File. It verifies every checksum, and the
// invariants of all events but the evicted ones. Errors: ErrNoBackup, ErrEncrypted, backup.ErrBadBackup, and those of the store.
func Load(ctx context.Context, src Source) (*State, error) {
	r, err := newRestorer(ctx, src)
	if err != nil {
		return nil, err
	}
	if len(r.checkpoints) == 0 {
		return nil, fmt.Errorf("%w at this location, or its first snapshots were never completed", ErrNoBackup)
	}

	load := r.loadCut
	if src.File != nil {
		load = r.loadFile
	}
	state, err := load(ctx)
	if err != nil {
		return nil, err
	}

	// Groups that disagree about a bundle only cause a warning.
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
	// A restore warns if its state is complete only up to a time more than incompleteAfter before its cut.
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
	Machines []machine.Machine
	Indexes  []uint64 // by group: the last entry in its state
	// Cut is a time by which all these entries were committed. Oldest and Newest are the first and the last cut in the location.
	Cut, Oldest, Newest time.Time
	// Partial says that the location should have a later cut, which cannot be read.
	Partial  bool
	Records  [][]byte // the erasures and key revocations, once LoadRecords has been called
	Warnings []string
}

type restorer struct {
	Source
	location    location
	checkpoints []checkpointName
	done, total int

	onlyDirectory bool
}

func newRestorer(ctx context.Context, src Source) (r *restorer, err error) {
	r = &restorer{Source: src, location: location{store: src.Store, attempts: restoreAttempts, maxBackoff: restoreBackoff}}
	r.checkpoints, err = r.location.checkpoints(ctx)
	return r, err
}

func (r *restorer) isAfterTarget(t time.Time) bool { return !r.At.IsZero() && t.After(r.At) }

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

// loadCut returns the state at r.At. If the latest checkpoint before that time is corrupt, it tries earlier ones, since those of
// the same run lead to the same cut.
func (r *restorer) loadCut(ctx context.Context) (*State, error) {
	var faults []*badObject
	var newestFailedAt time.Time

	// The newest checkpoint that yields a state ends the search. That state is partial if a fault has stopped its replay, or if
	// it ends before a newer checkpoint that was unusable.
	for _, checkpoint := range slices.Backward(r.checkpoints) {
		if r.isAfterTarget(checkpoint.at) {
			continue
		}
		state, err := r.loadFrom(ctx, checkpoint)
		if errors.Is(err, errAbandoned) { // this is no fault
			continue
		}
		fault, isFault := errors.AsType[*badObject](err)
		if err != nil && !isFault {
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

// loadFrom restores from one checkpoint. Its results mean the same as those of replay.
func (r *restorer) loadFrom(ctx context.Context, checkpoint checkpointName) (*State, error) {
	p, err := newPlan(ctx, &r.location, checkpoint, maxSeq)
	if err != nil {
		return nil, err
	}
	p.until = r.At
	state, err := r.replay(ctx, p)

	// A later segment may say that an operator has skipped the failing command, so collect all skips and replay again.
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

	// The entry has left the state half changed. Replay once more, and stop just before its time.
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
