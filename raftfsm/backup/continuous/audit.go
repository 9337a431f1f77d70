package continuous

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/raftfsm/clock"
)

// This file reads the backup back in rounds, to find corrupt or missing objects before a restore needs them. A checkpoint is a
// snapshot of every group, a segment is an uploaded piece of the log, and a run is a sequence of segments without a gap. A restore
// needs a checkpoint and the segments after it. If the newest of these are bad, the audit asks for a new checkpoint. If older ones
// are bad, it records a gap.

// Object stores charge for each call, so the work of a round is limited.
const (
	// olderPerRound is how many checkpoints a round examines besides the latest; only one once it has listed manyNames.
	olderPerRound = 3
	manyNames     = 10_000
	// delayPerName is added to the interval between rounds for each listed object: a second for each S3 page of 1,000.
	delayPerName = time.Millisecond
	// auditAttempts is how many times a round tries a call.
	auditAttempts = 4
	// forkSegments is how many segments are listed beyond a checkpoint. If two nodes wrote at once, these segments show which
	// node's stream was continued.
	forkSegments = 100
)

var errLogEnds = errors.New("the log ends early")

// auditor checks that the store still has what a restore needs. It cannot decrypt, so it checks names and checksums.
type auditor struct {
	*session
	store    location // has limited retries, and its errors do not count as failures of shipping
	spans    map[checkpointID]*span
	recorded scrubber // for the erasures and key revocations
	round    int      // the number of the current round
	listed   int      // how many object names this round has listed
}

// span is what an auditor remembers of a checkpoint and the segments up to the next.
type span struct {
	base, log scrubber // for the checkpoint's snapshots, and for the segments
	round     int      // the round in which the checkpoint was last examined
	warned    bool     // a fault in the checkpoint has been logged
}

// keepAudited audits the store at once, and then in rounds.
func (s *session) keepAudited(ctx context.Context) error {
	a := &auditor{session: s, store: s.quietLocation(auditAttempts), spans: make(map[checkpointID]*span)}

	// Earlier sessions have verified the existing checkpoints, and the segments between them.
	s.state.Lock()
	for i, c := range s.checkpoints {
		a.span(c).base.readUpTo = c.at
		if i > 0 {
			a.span(s.checkpoints[i-1]).log.readUpTo = c.at
		}
	}
	s.state.Unlock()

	var audited uint64 // the newest segment that a successful round has covered
	for {
		// Wait until something new has been uploaded.
		var all []checkpointName
		var seq uint64
		if err := s.await(ctx, s.cfg.Interval, func() bool {
			all = s.checkpoints
			seq = s.uploaded.name.seq
			return s.latest != nil && !s.needsRepair && seq != audited // an idle cluster audits as rarely as it writes
		}); err != nil {
			return err
		}

		// Run a round, and pause. The next round comes sooner after a failure, and later after a long listing.
		err := a.audit(ctx, all, seq)
		if ctx.Err() != nil || err == errSuperseded {
			return cmp.Or(ctx.Err(), err)
		}
		pause := s.checkEvery() / 2
		s.setProblem("audit", err)
		if err == nil {
			pause = 2 * s.checkEvery()
			audited = seq
		}
		clock.Sleep(ctx, pause+time.Duration(a.listed)*delayPerName)
	}
}

// span returns what the auditor remembers of a checkpoint, and creates that record if there is none.
func (a *auditor) span(c checkpointName) *span {
	if a.spans[c.id] == nil {
		a.spans[c.id] = new(span)
	}
	return a.spans[c.id]
}

// audit is one round. The session has uploaded the segments up to seq.
func (a *auditor) audit(ctx context.Context, all []checkpointName, seq uint64) error {
	a.round++
	a.listed = 0

	// Forget the checkpoints that have been pruned.
	maps.DeleteFunc(a.spans, func(id checkpointID, _ *span) bool { return id.number() < all[0].id.number() })
	// A location without an owner object may be an unmounted network share. A repair would hide that, so end the session, and let
	// the next one decide in session.claim.
	if owners, err := a.store.names(ctx, ownerDir); len(owners) == 0 {
		return cmp.Or(err, errSuperseded)
	}

	// Every round checks the latest checkpoint and the records.
	if err := a.auditLatest(ctx, all, seq); err != nil {
		return err
	}
	if err := a.auditRecords(ctx); err != nil {
		return err
	}

	// The older checkpoints take turns, beginning with the one that has waited longest.
	older := slices.Clone(all[:len(all)-1])
	slices.Reverse(older)
	slices.SortStableFunc(older, func(x, y checkpointName) int { return a.span(x).round - a.span(y).round })
	for _, c := range older[:min(len(older), olderPerRound)] {
		a.span(c).round = a.round
		next := slices.Index(all, c) + 1
		if err := a.auditOlder(ctx, all[:next], all[next]); err != nil || a.listed > manyNames {
			return err
		}
	}
	return nil
}

// auditLatest asks for a new checkpoint unless a restore from the latest checkpoint reaches the segment seq.
func (a *auditor) auditLatest(ctx context.Context, all []checkpointName, seq uint64) error {
	reach, err := a.examine(ctx, all, nil)
	a.state.Lock()
	defer a.state.Unlock()
	switch {
	case err != nil || a.checkpoints[len(a.checkpoints)-1] != all[len(all)-1]:
		return err
	case reach.end.run != a.run || reach.end.seq < seq:
		a.openGap(reach.until, cmp.Or(reach.fault, errLogEnds))
	case !reach.bypassed:
		return nil
	}
	a.needsRepair = true
	a.metrics.repairs.Inc()
	return nil
}

// auditOlder reports a gap unless a restore from the last of checkpoints reaches the checkpoint next.
func (a *auditor) auditOlder(ctx context.Context, checkpoints []checkpointName, next checkpointName) error {
	if !next.at.After(a.retainedFrom()) { // it is being pruned
		return nil
	}
	m, err := a.store.manifest(ctx, next)
	if err != nil && !isBad(err) {
		return err
	}
	reach, err := a.examine(ctx, checkpoints, m)
	if err != nil || !reach.until.Before(next.at) {
		return err
	}
	return a.reportGap(ctx, Gap{reach.until, next.at}, cmp.Or(reach.fault, errLogEnds))
}

// coverage says how far a restore gets from a checkpoint.
type coverage struct {
	end      segmentName // the last segment that the restore can apply; zero if there is none
	until    time.Time   // the last moment that it reaches; the checkpoint's time if there is no later one
	bypassed bool        // the checkpoint has a fault, so the restore has to begin with an earlier one
	fault    error       // the last corrupt or missing object in its way, or nil
}

// examine returns how far a restore would get beyond the last of the checkpoints. Like a real restore, it falls back to an earlier
// checkpoint if that checkpoint is corrupt. next is the manifest of the checkpoint after them, or nil.
func (a *auditor) examine(ctx context.Context, checkpoints []checkpointName, next *manifest) (coverage, error) {
	reach := coverage{until: checkpoints[len(checkpoints)-1].at}
	for _, c := range slices.Backward(checkpoints) {
		switch p, err := a.verifiedPlan(ctx, c, next); {
		case errors.Is(err, errAbandoned):
		case isBad(err):
			reach.bypassed = true
			reach.fault = err
			if !a.span(c).warned {
				a.span(c).warned = true
				_ = a.ignoreBadObject(err)
			}
		case err != nil:
			return reach, err
		default:
			for _, s := range p.segments {
				reach.until = later(reach.until, s.at)
				reach.end = s.segmentName
			}
			if p.broken != nil {
				reach.fault = p.broken
			}
			return reach, nil
		}
	}
	return reach, nil
}

// verifiedPlan returns a checkpoint's plan, up to the first segment that is corrupt. If the checkpoint itself cannot be restored, the
// error is a *badObject or errAbandoned.
func (a *auditor) verifiedPlan(ctx context.Context, c checkpointName, next *manifest) (*plan, error) {
	// List the segments, and verify the checkpoint's own objects.
	upTo := uint64(maxSeq)
	if next != nil && next.Run.number() <= c.id.number() { // else it is of a later run
		upTo = next.Through + forkSegments
	}
	p, err := newPlan(ctx, &a.store, c, upTo)
	if err == nil {
		err = a.verifyChunks(ctx, p)
	}
	if err != nil {
		return nil, err
	}
	a.listed += len(p.segments)

	// Verify the segments up to the next checkpoint. A bad segment after the checkpoint's own only shortens the plan.
	var log []listed
	for _, s := range p.segments {
		if next == nil || next.Run != p.Run || s.seq <= next.Through {
			log = append(log, listed{s.String(), cmp.Or(s.modified, s.at)})
		}
	}
	intact, err := a.span(c).log.verify(ctx, &a.store, log)
	if fault, ok := errors.AsType[*badObject](err); ok && p.segments[intact].seq > p.Through {
		p.segments = p.segments[:intact]
		p.broken = fault
		err = nil
	}
	return p, err
}

// verifyChunks checks that the objects with a checkpoint's states exist, and has their checksums verified.
func (a *auditor) verifyChunks(ctx context.Context, p *plan) error {
	var chunks []listed
	found := make(map[string]time.Time)
	if err := a.store.scan(ctx, baseDir+string(p.name.id)+"/", "", func(o listed) bool {
		found[o.name] = cmp.Or(o.modified, p.name.at)
		return true
	}); err != nil {
		return err
	}
	for group, b := range p.Groups {
		for chunk := range b.Entries + b.Snapshot {
			name := chunkName(p.name.id, group, chunk)
			if found[name].IsZero() {
				return &badObject{name, "it is missing"}
			}
			chunks = append(chunks, listed{name, found[name]})
		}
	}
	_, err := a.span(p.name).base.verify(ctx, &a.store, chunks)
	return err
}

// auditRecords makes the session upload again the records that are missing or corrupt.
func (a *auditor) auditRecords(ctx context.Context) error {
	// Every record counts as lost until it is found intact.
	lost := a.records.all()
	found, err := a.store.records(ctx)
	if err != nil {
		return err
	}
	a.listed += len(found)
	found = slices.DeleteFunc(found, func(o listed) bool { return !lost[o.name] })
	if _, err := a.recorded.verify(ctx, &a.store, found); err != nil && !isBad(err) {
		return err
	}
	for _, o := range found {
		lost[o.name] = a.recorded.bad[o.name] != nil
	}
	clear(a.recorded.bad)
	maps.DeleteFunc(lost, func(_ string, is bool) bool { return !is })

	// Have the lost records uploaded with the next segment.
	if len(lost) == 0 {
		return nil
	}
	a.cfg.Logger.Warn("usher: the continuous backup has lost erasures or revocations, which are uploaded again", "objects", len(lost))
	a.metrics.repairs.Inc()
	for name := range lost {
		a.records.setStored(name, false)
	}
	a.wantsSegment.Store(true)
	return nil
}
