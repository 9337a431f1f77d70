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

// Take makes a cut. find returns the current leaders by group number, so the leader of the directory, group 0, comes first. Take
// makes several attempts, and calls find again for each. The caller must close the Cut.
func Take(ctx context.Context, find func() ([]Group, error)) (*Cut, error) {
	var lastErr error
	for try := range cutTries {
		if try > 0 && !clock.Sleep(ctx, cutBackoff) {
			break
		}
		cut, err := cutOnce(ctx, find)
		if err == nil {
			return cut, nil
		}
		lastErr = err

		hopeless := ctx.Err() != nil || errors.Is(err, outcome.ErrClosed) || errors.Is(err, outcome.ErrHalted)
		if hopeless {
			break
		}
	}
	return nil, fmt.Errorf("usher: the groups could not be paused together for the backup: %w", lastErr)
}

const (
	// PauseLimit is the longest time for which a backup may pause the groups. It normally takes a few milliseconds.
	PauseLimit = 5 * time.Second
	// cutTries allows for failures such as a group that loses its leader meanwhile.
	cutTries   = 5
	cutBackoff = 500 * time.Millisecond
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

// Cut holds the frozen states of all groups. They are consistent with each other, because all groups were paused when the first
// was frozen: no state depends on an entry that another lacks.
type Cut struct {
	Groups  []machine.GroupManifest
	streams []io.ReadCloser // by group; nil once closed or handed to Write
}

func cutOnce(ctx context.Context, find func() ([]Group, error)) (*Cut, error) {
	groups, err := find()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, PauseLimit)
	defer cancel()

	// Freeze only when all groups have paused, so that all states are of the same moment.
	cut := &Cut{Groups: make([]machine.GroupManifest, len(groups)), streams: make([]io.ReadCloser, len(groups))}
	err = pauseAll(ctx, groups)
	if err == nil {
		err = cut.freezeAll(ctx, groups)
	}
	resumeAll(groups)

	if err == nil {
		err = cut.checkOrder()
	}
	if err != nil {
		return nil, errors.Join(err, cut.Close())
	}
	return cut, nil
}

// pauseAll waits for all responses even if one group fails: Resume needs a group's response, and the group would otherwise stay
// paused until the lease ends.
func pauseAll(ctx context.Context, groups []Group) error {
	var all errgroup.Group
	for _, g := range groups {
		all.Go(func() error { return g.Pause(ctx, PauseLimit) })
	}
	return all.Wait()
}

func (c *Cut) freezeAll(ctx context.Context, groups []Group) error {
	all, ctx := errgroup.WithContext(ctx)
	for number, group := range groups {
		all.Go(func() (err error) {
			c.streams[number], c.Groups[number], err = group.Open(ctx)
			return err
		})
	}
	return all.Wait()
}

// resumeAll is concurrent, so that no group waits for the leader of another.
func resumeAll(groups []Group) {
	var all sync.WaitGroup
	for _, g := range groups {
		all.Go(g.Resume)
	}
	all.Wait()
}

func (c *Cut) checkOrder() error {
	for number, manifest := range c.Groups {
		if manifest.Group != number {
			return fmt.Errorf("asked for group %d, got group %d", number, manifest.Group)
		}
	}
	return nil
}

// Write writes the cut as a backup. It sets manifest.Groups itself. Each state is freed as soon as it is written.
func (c *Cut) Write(w io.Writer, manifest Manifest) (err error) {
	manifest.Groups = c.Groups

	// Take the streams over, so that Close leaves them alone.
	snapshots := make([]io.WriterTo, len(c.streams))
	for number, stream := range c.streams {
		snapshots[number] = streamWriter{stream}
		c.streams[number] = nil
	}

	// Free the states even if w fails or panics.
	defer func() {
		for _, snapshot := range snapshots {
			err = errors.Join(err, snapshot.(streamWriter).in.Close())
		}
	}()
	return Write(w, manifest, snapshots)
}

// Close frees the states that have not been written.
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

type streamWriter struct{ in io.ReadCloser }

func (s streamWriter) WriteTo(w io.Writer) (int64, error) {
	n, err := io.Copy(w, s.in)
	return n, errors.Join(err, s.in.Close())
}
