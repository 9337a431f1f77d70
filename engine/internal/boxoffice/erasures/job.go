package erasures

import (
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/jobs"
)

const (
	pollInterval = 50 * time.Millisecond
	retryBackoff = 5 * time.Second
)

// job applies erasures during one term of the directory's leader.
type job struct {
	*Service
	failedAt map[[16]byte]time.Time
	rotation rotation
}

// Start applies erasures while this process leads the directory. No other process may: it could still be searching after the
// caller was told that the erasure is done, and erase records that the caller creates afterwards.
func (s *Service) Start(r *jobs.Runner) {
	for _, n := range s.Replicas.Nodes() {
		r.WhileLeading(n.Replica(directoryGroup).Leadership(), func(term *jobs.Runner) {
			j := &job{Service: s, failedAt: make(map[[16]byte]time.Time)}
			term.Poll(pollInterval, func() time.Duration { return j.applyOpen(term.Context()) })
		})
	}
}

// applyOpen returns in how long more work is due.
func (j *job) applyOpen(ctx context.Context) time.Duration {
	if _, open := j.open(); len(open) == 0 {
		j.rotation = rotation{}
		return jobs.Never
	}
	if j.Replicas.CatchUp(ctx, directoryGroup, replicas.Leader) != nil { // a new leader may not have applied its predecessor's progress yet
		return jobs.Never
	}

	// An erasure with Erased set only waits for payments, and needs no turn. Any other yields its attempt to the organizer whose
	// turn it is.
	k, open := j.open()
	for _, e := range open {
		if e.Erased {
			j.attempt(ctx, k, e)
		} else if waiting := j.waiting(); len(waiting) > 0 { // reread the list, so that a new erasure need not wait for all others
			j.attempt(ctx, k, j.rotation.next(waiting))
		}
	}
	if _, left := j.open(); !slices.Equal(left, open) {
		return 0 // there was progress, so the next step may be due already
	}
	return jobs.Never
}

// waiting returns the erasures whose search can begin. Those that have failed come last, so that the others get their turn in the
// remaining groups while a group is down.
func (j *job) waiting() []*directory.Erasure {
	_, open := j.open()
	open = slices.DeleteFunc(open, func(e *directory.Erasure) bool { return e.Erased || j.isBackingOff(e) })
	slices.SortStableFunc(open, func(a, b *directory.Erasure) int { return j.failedAt[a.ID].Compare(j.failedAt[b.ID]) })
	return open
}

func (j *job) isBackingOff(e *directory.Erasure) bool {
	at, failed := j.failedAt[e.ID]
	return failed && time.Since(at) < retryBackoff
}

func (j *job) attempt(ctx context.Context, k key, e *directory.Erasure) {
	if j.isBackingOff(e) || ctx.Err() != nil {
		return
	}
	delete(j.failedAt, e.ID)
	if err := apply(ctx, j.Service, k, e, j.Replicas.Reader(directoryGroup).Now()); err != nil && ctx.Err() == nil {
		j.failedAt[e.ID] = time.Now()
		j.Logger.Warn("usher: could not complete an erasure; retrying", "erasure_id", PublicID(e.ID), "err", err)
	}
}
