package continuous

import (
	"context"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
)

// Deletions are concurrent, because a busy hour has thousands of segments.
const deletesAtOnce = 8

// keepPruned deletes what no restore within the retention time needs. It also prunes when the session begins, because the last
// session may have ended half-way.
func (s *session) keepPruned(ctx context.Context) error {
	var pruned checkpointID // the oldest checkpoint that the last prune kept
	for {
		var keep, drop []checkpointName
		if err := s.await(ctx, s.checkEvery(), func() bool {
			if s.latest == nil {
				return false
			}
			first := firstNeeded(s.checkpoints, s.retainedFrom())
			drop, s.checkpoints = s.checkpoints[:first], s.checkpoints[first:]
			keep = slices.Clone(s.checkpoints)
			s.report()
			return keep[0].id != pruned
		}); err != nil {
			return err
		}
		if err := s.prune(ctx, keep, drop); err != nil {
			return err
		}
		pruned = keep[0].id
	}
}

// firstNeeded returns the index of the newest checkpoint that is not after cutoff, where a restore to cutoff begins, or 0 if
// there is none.
func firstNeeded(checkpoints []checkpointName, cutoff time.Time) int {
	first := 0
	for first+1 < len(checkpoints) && !checkpoints[first+1].at.After(cutoff) {
		first++
	}
	return first
}

// prune deletes the checkpoints in drop, and all objects older than keep[0], including those of unfinished checkpoints. The
// manifests go first, so that no restore begins with a checkpoint that is half gone.
func (s *session) prune(ctx context.Context, keep, drop []checkpointName) error {
	// The oldest kept checkpoint of each run decides the first segment that the run needs.
	neededFrom := make(map[checkpointID]uint64)
	kept := make(map[checkpointID]bool)
	for _, c := range slices.Backward(keep) {
		m, err := s.location.manifest(ctx, c)
		if err == nil {
			neededFrom[m.Run] = m.From
			kept[c.id] = true
		} else if err := s.ignoreBadObject(err); err != nil {
			return err
		}
	}

	// Delete the manifests, and the records of gaps that are no longer retained.
	for _, c := range drop {
		if err := s.location.delete(ctx, c.String()); err != nil {
			return err
		}
	}
	cutoff := s.retainedFrom()
	if err := s.deleteIf(ctx, gapDir, func(name string) bool {
		g, ok := parseGapName(name)
		return ok && !g.To.After(cutoff)
	}); err != nil {
		return err
	}

	// Delete the groups' states, and then the segments.
	isOld := func(id checkpointID) bool { return id.number() > 0 && id.number() <= keep[0].id.number() }
	if err := s.deleteIf(ctx, baseDir, func(name string) bool {
		id, _, _ := strings.Cut(strings.TrimPrefix(name, baseDir), "/")
		return isOld(checkpointID(id)) && !kept[checkpointID(id)]
	}); err != nil {
		return err
	}
	return s.deleteIf(ctx, logDir, func(name string) bool {
		segment, ok := parseSegmentName(name)
		if !ok {
			return false
		}
		if from, needed := neededFrom[segment.run]; needed {
			return segment.seq < from
		}
		// s.run stays, because its first checkpoint may not be complete yet.
		return isOld(segment.run) && segment.run != s.run
	})
}

func (s *session) deleteIf(ctx context.Context, dir string, old func(name string) bool) error {
	names, err := listParsed(ctx, &s.location, dir, func(name string) (string, bool) { return name, old(name) })
	if err != nil {
		return err
	}
	deletes, ctx := errgroup.WithContext(ctx)
	deletes.SetLimit(deletesAtOnce)
	for _, name := range names {
		if ctx.Err() != nil {
			break
		}
		deletes.Go(func() error { return s.location.delete(ctx, name) })
	}
	return deletes.Wait()
}
