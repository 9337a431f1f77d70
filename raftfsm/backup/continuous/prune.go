package continuous

import (
	"context"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
)

// deletesAtOnce is the number of concurrent deletions. A busy hour has thousands of segments.
const deletesAtOnce = 8

// keepPruned deletes the checkpoints and log segments that no restore within the retention time needs. It does so at the beginning
// too, because the last session may have ended half-way.
func (s *session) keepPruned(ctx context.Context) error {
	var pruned checkpointID // the oldest checkpoint that the last prune kept
	for {
		var keep, drop []checkpointName
		if err := s.await(ctx, s.checkEvery(), func() bool {
			if s.latest == nil {
				return false
			}
			first := 0
			cutoff := s.retainedFrom()
			for first+1 < len(s.checkpoints) && !s.checkpoints[first+1].at.After(cutoff) {
				first++
			}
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

// prune deletes the checkpoints drop, and all states and segments that are older than the first of keep. That includes those of
// unfinished checkpoints. The manifests go first, so that no restore begins with a checkpoint that is half gone.
func (s *session) prune(ctx context.Context, keep, drop []checkpointName) error {
	neededFrom, kept := make(map[checkpointID]uint64), make(map[checkpointID]bool) // neededFrom: first needed segment, by run
	for _, c := range slices.Backward(keep) {
		m, err := s.location.manifest(ctx, c)
		if err == nil {
			neededFrom[m.Run] = m.From
			kept[c.id] = true
		} else if err := s.ignoreBadObject(err); err != nil {
			return err
		}
	}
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
	isOld := func(id checkpointID) bool { return id.number() > 0 && id.number() <= keep[0].id.number() }
	if err := s.deleteIf(ctx, baseDir, func(name string) bool {
		id, _, _ := strings.Cut(strings.TrimPrefix(name, baseDir), "/")
		return isOld(checkpointID(id)) && !kept[checkpointID(id)]
	}); err != nil {
		return err
	}
	return s.deleteIf(ctx, logDir, func(name string) bool {
		segment, ok := parseSegmentName(name)
		from, needed := neededFrom[segment.run]
		// Delete a segment from before its run's oldest kept checkpoint, or of an earlier run that has no such checkpoint.
		return ok && (segment.seq < from || !needed && isOld(segment.run) && segment.run != s.run)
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
