package continuous

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"
)

// Gap is a period to which the backup cannot be restored. While it is open, To is zero; the next checkpoint closes it.
type Gap struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to,omitzero"`
}

// name returns the name of the empty object that records a closed gap.
func (g Gap) name() string {
	return gapDir + g.From.UTC().Format(timeLayout) + "-" + g.To.UTC().Format(timeLayout)
}

func parseGapName(name string) (g Gap, ok bool) {
	from, to, _ := strings.Cut(strings.TrimPrefix(name, gapDir), "-")
	g.From, _ = time.Parse(timeLayout, from)
	g.To, _ = time.Parse(timeLayout, to)
	return g, g.name() == name
}

// gaps are closed gaps in order, none of which touches another. The slice is replaced, never changed.
type gaps []Gap

func (all gaps) covers(g Gap) bool {
	return slices.ContainsFunc(all, func(k Gap) bool { return !k.From.After(g.From) && !k.To.Before(g.To) })
}

// with returns the union of the gaps and more, sorted and merged.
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

func (loc *location) gaps(ctx context.Context) (gaps, error) {
	all, err := listParsed(ctx, loc, gapDir, parseGapName)
	return gaps(all).with(), err
}

// retainedFrom returns the oldest moment that the backup should have.
func (s *Shipper) retainedFrom() time.Time { return s.cfg.Wall().Add(-s.cfg.Retention) }

// openGap records that nothing after from can be restored, and asks for a repair: a new checkpoint that closes the gap. Once the
// session runs, the caller must hold s.state.
func (s *session) openGap(from time.Time, why error) {
	s.needsRepair = true
	openSince := s.ownProgress().Broken
	if openSince.IsZero() {
		s.metrics.gaps.Inc()
		s.cfg.Logger.Warn("usher: the continuous backup has a gap, and starts again from new snapshots; the moments in between cannot be restored",
			"from", stamp(from), "why", why)
	} else if openSince.Before(from) {
		return
	}
	s.update(func(p *progress) { p.Broken = from })
}

func (s *session) reportGap(ctx context.Context, g Gap, why error) error {
	if !g.To.After(s.retainedFrom()) || s.ownProgress().Gaps.covers(g) {
		return nil
	}
	s.metrics.gaps.Inc()
	s.cfg.Logger.Warn("usher: the continuous backup has a gap: these moments cannot be restored", "from", stamp(g.From), "to", stamp(g.To), "why", why)
	return s.storeGap(ctx, g)
}

// storeGap records a closed gap for the nodes that ship later.
func (s *session) storeGap(ctx context.Context, g Gap) error {
	s.update(func(p *progress) { p.Gaps = p.Gaps.with(g) })
	return (&uploader{Shipper: s.Shipper}).put(ctx, g.name(), nil, nil, uncompressed)
}

// findLosses compares both ends of the store with the progress that this node knew before the session. The audit cannot find
// losses there, because nothing that is left refers to them.
func (s *session) findLosses(ctx context.Context, previous progress, end storeEnd) error {
	if previous.Stored == nil || !previous.Newest.After(s.retainedFrom()) {
		return nil
	}

	if len(end.checkpoints) == 0 {
		s.openGap(previous.Oldest, errors.New("the location has lost all its snapshots"))
		return nil
	}

	// The store may have lost its newest segments.
	endsWithAnotherSegment := previous.Segment != "" && previous.Segment != end.segment.String()
	if endsWithAnotherSegment && end.time().Before(previous.Newest) {
		if _, err := s.location.get(ctx, previous.Segment); isBad(err) {
			s.openGap(end.time(), err)
		} else if err != nil {
			return err
		}
	}

	// The store may have lost its oldest checkpoints.
	if slices.ContainsFunc(end.checkpoints, func(c checkpointName) bool { return !c.at.After(previous.Oldest) }) {
		return nil
	}
	return s.reportGap(ctx, Gap{previous.Oldest, end.checkpoints[0].at}, errors.New("the location has lost its oldest snapshots"))
}
