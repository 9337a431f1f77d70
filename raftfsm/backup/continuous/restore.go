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

// ErrNoBackup is wrapped if a location has nothing to restore for the moment that was asked for.
var ErrNoBackup = errors.New("usher: there is no backup")

// ErrPartial is wrapped if Source.AllowPartial would let the restore succeed.
var ErrPartial = errors.New("a partial restore")

const (
	// A restore tries each call for about half a minute.
	restoreAttempts = 12
	restoreBackoff  = 4 * time.Second
	// incompleteAfter is how far a group must be behind a cut's time for the restore to say so.
	incompleteAfter = 2 * time.Second
)

// Source says which backup to restore, and to which time. engine.BackupSource documents the fields.
type Source struct {
	Store        Store
	Decrypt      func([]byte) ([]byte, error)
	At           time.Time
	AllowPartial bool
	Progress     func(done, total int)
	File         io.Reader
}

// State is the state of all groups at a cut: a point at which no group depends on an entry that another lacks.
type State struct {
	Machines []machine.Machine // by group
	Indexes  []uint64          // by group: the last entry in its state
	// Cut is a time by which all these entries were committed. Oldest and Newest are the first and the last cut in the location.
	Cut, Oldest, Newest time.Time
	// Partial says that the location should have a later cut, which cannot be read.
	Partial  bool
	Records  [][]byte // see LoadRecords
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

// Load returns the state at the latest cut that is not after src.At, or that of src.File. It verifies every checksum, and the
// invariants of what is not evicted.
// Errors: ErrNoBackup, ErrEncrypted, backup.ErrBadBackup, and those of the store.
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
	s, err := load(ctx)
	if err != nil {
		return nil, err
	}
	if err := s.checkEach(machine.Machine.CheckLive); err != nil {
		return nil, err
	}
	s.Warnings = append(s.Warnings, inspect.BundleProblems(s.Machines)...)
	if err := r.findSpan(ctx, s); err != nil {
		return nil, err
	}
	return s, nil
}

func stamp(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }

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

// loadCut begins with the latest checkpoint before r.At. If that is corrupt, an earlier one of its run leads to the same cut.
func (r *restorer) loadCut(ctx context.Context) (*State, error) {
	var faults []*badObject
	var atLeast time.Time // the store should have a cut from this time on

	// Try the checkpoints from the newest back, and collect the distinct faults on the way.
	for _, c := range slices.Backward(r.checkpoints) {
		if r.isAfterTarget(c.at) {
			continue
		}
		s, err := r.loadFrom(ctx, c)
		fault, isFault := errors.AsType[*badObject](err)
		switch {
		case errors.Is(err, errAbandoned):
			continue
		case isFault && !slices.ContainsFunc(faults, func(f *badObject) bool { return *f == *fault }):
			faults = append(faults, fault)
		case err != nil && !isFault:
			return nil, err
		}
		if s != nil {
			s.Partial = isFault || s.Cut.Before(atLeast)
			return r.accept(s, faults)
		}
		if atLeast.IsZero() {
			atLeast = c.at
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

// loadFrom replays a run from a checkpoint. With a *badObject it returns the last cut before that object, or nil if there is none.
func (r *restorer) loadFrom(ctx context.Context, c checkpointName) (*State, error) {
	p, err := newPlan(ctx, &r.location, c, maxSeq)
	if err != nil {
		return nil, err
	}
	p.until = r.At
	s, err := r.replay(ctx, p)

	// If an entry cannot be applied, a later segment may say that an operator has skipped its command.
	if _, stuck := errors.AsType[*badEntry](err); stuck {
		if err := r.findSkips(ctx, p); err != nil {
			return nil, err
		}
		s, err = r.replay(ctx, p)
	}
	entry, stuck := errors.AsType[*badEntry](err)
	if !stuck {
		return s, err
	}
	// The entry is half applied, so only another replay gives the state before it.
	p.until = entry.at.Add(-time.Millisecond)
	if p.until.Before(c.at) {
		return nil, &entry.badObject
	}
	s, err = r.replay(ctx, p)
	if err != nil {
		return nil, err
	}
	return s, &entry.badObject
}

// findSpan sets s.Oldest and s.Newest.
func (r *restorer) findSpan(ctx context.Context, s *State) error {
	last := r.checkpoints[len(r.checkpoints)-1]
	s.Oldest = r.checkpoints[0].at
	s.Newest = last.at
	m, err := r.location.manifest(ctx, last)
	var chain []listedSegment
	if err == nil {
		chain, err = r.location.chain(ctx, m.Run, maxSeq, maxSeq)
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
