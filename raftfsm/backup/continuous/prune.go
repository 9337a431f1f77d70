package continuous

import (
	"context"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
)

// This file deletes what the backup no longer has to keep. A checkpoint is a snapshot of every group, a segment is an uploaded
// piece of the log, and a run is a sequence of segments without a gap. The newest checkpoint from before the retention time is
// kept, with everything after it, because a restore to the oldest retained moment begins there.
//
// A checkpoint consists of a manifest, which describes it, and of the groups' states, which are stored below baseDir. Checkpoint
// IDs are numbered in order, and a run has the ID of its first checkpoint.

// deletesAtOnce is the number of concurrent deletions. A busy hour has thousands of segments.
const deletesAtOnce = 8

// keepPruned deletes the checkpoints and log segments that no restore within the retention time needs. A session is one period in
// which this node uploads the backup. keepPruned also prunes when the session begins, because the last session may have ended
// half-way.
func (s *session) keepPruned(ctx context.Context) error {
	var pruned checkpointID // the oldest checkpoint that the last prune kept
	for {
		// Wait until the oldest checkpoint that must be kept has changed. Each poll runs with s.state locked, and moves the
		// checkpoints that are no longer needed from the session to drop. s.latest is nil until the run has a checkpoint.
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

// firstNeeded returns the index of the newest checkpoint that is not after cutoff, or 0 if there is none. checkpoints lists the
// oldest first.
func firstNeeded(checkpoints []checkpointName, cutoff time.Time) int {
	first := 0
	for first+1 < len(checkpoints) && !checkpoints[first+1].at.After(cutoff) {
		first++
	}
	return first
}

// prune deletes the checkpoints in drop, and all states and segments that are older than the first checkpoint in keep. That
// includes the objects of unfinished checkpoints. The manifests go first, so that no restore begins with a checkpoint that is half
// gone.
func (s *session) prune(ctx context.Context, keep, drop []checkpointName) error {
	// Find out what the kept checkpoints need. A manifest names its run, and in From the first segment that a restore from it
	// reads. The loop goes from the newest checkpoint to the oldest, so the oldest one of each run sets neededFrom.
	neededFrom := make(map[checkpointID]uint64) // the first needed segment, by run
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

	// Delete the groups' states, and then the segments. isOld accepts the valid IDs up to that of the oldest kept checkpoint.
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
		// The run has no kept checkpoint, so all of it goes if it is old. The exception is s.run, which is being uploaded, and whose
		// first checkpoint may not be complete yet.
		return isOld(segment.run) && segment.run != s.run
	})
}

// deleteIf deletes the objects below dir for whose names old returns true.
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
