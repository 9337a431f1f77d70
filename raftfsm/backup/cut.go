package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/outcome"
)

const (
	// PauseLimit is the longest time for which a backup may pause the groups. It normally takes a few milliseconds.
	PauseLimit = 5 * time.Second
	// cutTries is the number of attempts. One fails, for example, if a group loses its leader meanwhile.
	cutTries   = 5
	cutBackoff = 500 * time.Millisecond // between two attempts
)

// Group is the current leader of a group that is backed up, on this or another node. Take calls Pause, then Open, then
// Resume, one after the other.
type Group interface {
	// Pause stops the group's proposals until Resume, or until the lease ends. It returns when
	// all earlier proposals have been applied.
	Pause(ctx context.Context, lease time.Duration) error
	// Open freezes the state. It fails if the pause has already ended. The stream is the group's
	// compressed snapshot. It may be read after Resume, without a time limit.
	Open(ctx context.Context) (io.ReadCloser, machine.GroupManifest, error)
	// Resume ends the pause. It may also be called without one.
	Resume()
}

// Cut has the frozen states of all groups. They are consistent with each other, because all
// groups were paused when the first was frozen: no state depends on an entry that another lacks.
type Cut struct {
	Groups  []machine.GroupManifest
	streams []io.ReadCloser
}

// Take freezes the states of all groups at one moment. The groups continue before the states are read. find returns the
// current leaders by group number, so the directory's is the first. Take calls find again for each attempt. The caller
// must close the Cut.
func Take(ctx context.Context, find func() ([]Group, error)) (*Cut, error) {
	var lastErr error
	for try := range cutTries {
		if try > 0 && !clock.Sleep(ctx, cutBackoff) {
			break
		}
		groups, err := find()
		if err == nil {
			var c *Cut
			c, err = cutOnce(ctx, groups)
			if err == nil {
				return c, nil
			}
		}
		lastErr = err
		if ctx.Err() != nil || errors.Is(err, outcome.ErrClosed) || errors.Is(err, outcome.ErrHalted) {
			break
		}
	}
	return nil, fmt.Errorf("usher: the groups could not be paused together for the backup: %w", lastErr)
}

// cutOnce is one attempt. It freezes the first group only when all groups have paused, so that
// all states are of the same moment.
func cutOnce(ctx context.Context, groups []Group) (*Cut, error) {
	ctx, cancel := context.WithTimeout(ctx, PauseLimit)
	defer cancel()
	c := &Cut{Groups: make([]machine.GroupManifest, len(groups)), streams: make([]io.ReadCloser, len(groups))}
	err := pauseAll(ctx, groups)
	if err == nil {
		err = forAll(ctx, groups, func(ctx context.Context, i int, g Group) (err error) {
			c.streams[i], c.Groups[i], err = g.Open(ctx)
			return err
		})
	}
	resumeAll(groups)
	for i, g := range c.Groups {
		if err == nil && g.Group != i {
			err = fmt.Errorf("asked for group %d, got group %d", i, g.Group)
		}
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// pauseAll pauses all groups. It waits for all responses even if one group fails: Resume needs a group's response to
// Pause, and without it the group would stay paused until the lease ends.
func pauseAll(ctx context.Context, groups []Group) error {
	var all errgroup.Group
	for _, g := range groups {
		all.Go(func() error { return g.Pause(ctx, PauseLimit) })
	}
	return all.Wait()
}

// resumeAll resumes all groups concurrently, so that no group waits for the leader of another.
func resumeAll(groups []Group) {
	var all sync.WaitGroup
	for _, g := range groups {
		all.Go(g.Resume)
	}
	all.Wait()
}

// forAll calls do for all groups concurrently. The first error cancels ctx for the others.
func forAll(ctx context.Context, groups []Group, do func(context.Context, int, Group) error) error {
	all, ctx := errgroup.WithContext(ctx)
	for i, g := range groups {
		all.Go(func() error { return do(ctx, i, g) })
	}
	return all.Wait()
}

// Close frees the states.
func (c *Cut) Close() error {
	var errs []error
	for i, s := range c.streams {
		if s != nil {
			errs = append(errs, s.Close())
		}
		c.streams[i] = nil
	}
	return errors.Join(errs...)
}

// Write writes the cut as a backup. It sets m.Groups itself. Each state is freed as soon as it is
// written.
func (c *Cut) Write(w io.Writer, m Manifest) (err error) {
	m.Groups = c.Groups
	groups := make([]io.WriterTo, len(c.streams))
	for i, s := range c.streams {
		groups[i] = streamWriter{s}
		c.streams[i] = nil
	}
	defer func() { // deferred, so that the states are freed even if w panics
		for _, g := range groups {
			err = errors.Join(err, g.(streamWriter).in.Close())
		}
	}()
	return Write(w, m, groups)
}

type streamWriter struct{ in io.ReadCloser }

func (s streamWriter) WriteTo(w io.Writer) (int64, error) {
	n, err := io.Copy(w, s.in)
	return n, errors.Join(err, s.in.Close())
}
