package continuous

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"
)

// This file tracks gaps: periods to which the backup cannot be restored, because log segments are missing or corrupt. A gap stays
// open until the next checkpoint, a new snapshot of every group, has been uploaded. A closed gap is stored as an empty object
// whose name gives its two ends.
//
// A Shipper runs the backup on one node, and a session is one period in which that node uploads. The progress is what the node
// knows of the backup. Its field Broken is the beginning of the open gap, or zero if no gap is open.

// Gap is a period to which the backup cannot be restored. While it is open, To is zero; the next checkpoint closes it.
type Gap struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to,omitzero"`
}

// name returns the name of the object that records a closed gap.
func (g Gap) name() string {
	return gapDir + g.From.UTC().Format(timeLayout) + "-" + g.To.UTC().Format(timeLayout)
}

// parseGapName returns the gap that an object's name describes. It returns false if the name is not that of a gap.
func parseGapName(name string) (g Gap, ok bool) {
	from, to, _ := strings.Cut(strings.TrimPrefix(name, gapDir), "-")
	g.From, _ = time.Parse(timeLayout, from)
	g.To, _ = time.Parse(timeLayout, to)
	return g, g.name() == name
}

// gaps are closed gaps in order, none of which touches another. The slice is replaced, never changed.
type gaps []Gap

// covers reports whether one of the gaps contains all of g.
func (all gaps) covers(g Gap) bool {
	return slices.ContainsFunc(all, func(k Gap) bool { return !k.From.After(g.From) && !k.To.Before(g.To) })
}

// with returns the union of the gaps and more, sorted, with overlapping gaps merged.
func (all gaps) with(more ...Gap) (merged gaps) {
	all = slices.Concat(all, more)
	slices.SortFunc(all, func(a, b Gap) int { return a.From.Compare(b.From) })
	for _, g := range all {
		if last := len(merged) - 1; last >= 0 && !merged[last].To.Before(g.From) {
			merged[last].To = later(merged[last].To, g.To)
		} else {
			merged = append(merged, g)
		}
	}
	return merged
}

// after returns the gaps that end after t.
func (all gaps) after(t time.Time) gaps {
	for len(all) > 0 && !all[0].To.After(t) {
		all = all[1:]
	}
	return all
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// gaps returns the gaps that are recorded in the store.
func (loc *location) gaps(ctx context.Context) (gaps, error) {
	all, err := listParsed(ctx, loc, gapDir, parseGapName)
	return gaps(all).with(), err // with sorts and merges them
}

// retainedFrom returns the oldest moment that the backup should have.
func (s *Shipper) retainedFrom() time.Time { return s.cfg.Wall().Add(-s.cfg.Retention) }

// openGap records that nothing after the moment from can be restored, and asks for a new checkpoint, which will close the gap. If
// a gap is open already, the earlier beginning counts. Once the session runs, the caller must hold s.state.
func (s *session) openGap(from time.Time, why error) {
	s.needsRepair = true
	openSince := s.ownProgress().Broken
	if openSince.IsZero() {
		s.metrics.gaps.Inc()
		s.cfg.Logger.Warn("usher: the continuous backup has a gap, and starts again from new snapshots; the moments in between cannot be restored",
			"from", stamp(from), "why", why)
	} else if openSince.Before(from) {
		return // the open gap began earlier
	}
	s.update(func(p *progress) { p.Broken = from })
}

// reportGap reports a gap before the latest checkpoint, unless it is known or no longer retained.
func (s *session) reportGap(ctx context.Context, g Gap, why error) error {
	if !g.To.After(s.retainedFrom()) || s.ownProgress().Gaps.covers(g) {
		return nil
	}
	s.metrics.gaps.Inc()
	s.cfg.Logger.Warn("usher: the continuous backup has a gap: these moments cannot be restored", "from", stamp(g.From), "to", stamp(g.To), "why", why)
	return s.storeGap(ctx, g)
}

// storeGap records a closed gap, for the nodes that ship later.
func (s *session) storeGap(ctx context.Context, g Gap) error {
	s.update(func(p *progress) { p.Gaps = p.Gaps.with(g) })
	return (&uploader{Shipper: s.Shipper}).put(ctx, g.name(), nil, nil, uncompressed)
}

// findLosses compares the oldest and the newest objects in the store with the progress that this node knew before the session. The
// audit, a job that reads the stored objects back, cannot find losses at either end, because nothing that is left refers to them.
// previous is that progress, and end describes what the store has now.
func (s *session) findLosses(ctx context.Context, previous progress, end storeEnd) error {
	// There is nothing to look for if this node knew of no backup. The same holds if even the newest moment that it knew of is too old
	// to be retained.
	if previous.Stored == nil || !previous.Newest.After(s.retainedFrom()) {
		return nil
	}

	// The store may have lost every checkpoint.
	if len(end.checkpoints) == 0 {
		s.openGap(previous.Oldest, errors.New("the location has lost all its snapshots"))
		return nil
	}

	// The store may have lost its newest segments. If it ends before the last segment that this node knew of, try to read that
	// segment. isBad means that the segment is missing or corrupt; any other error is a failure of the store.
	endsWithAnotherSegment := previous.Segment != "" && previous.Segment != end.segment.String()
	if endsWithAnotherSegment && end.time().Before(previous.Newest) {
		if _, err := s.location.get(ctx, previous.Segment); isBad(err) {
			s.openGap(end.time(), err)
		} else if err != nil {
			return err
		}
	}

	// The store may have lost its oldest checkpoints. It has not if one of them is as old as the oldest moment that this node knew
	// of.
	if slices.ContainsFunc(end.checkpoints, func(c checkpointName) bool { return !c.at.After(previous.Oldest) }) {
		return nil
	}
	return s.reportGap(ctx, Gap{previous.Oldest, end.checkpoints[0].at}, errors.New("the location has lost its oldest snapshots"))
}
