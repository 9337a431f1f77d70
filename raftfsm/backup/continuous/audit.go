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

// keepAudited reads the backup back in rounds, to find bad objects before a restore needs them. It asks for a new checkpoint if
// the newest are bad, and records a gap if older ones are.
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
		var checkpoints []checkpointName
		var uploadedSeq uint64
		if err := s.await(ctx, s.cfg.Interval, func() bool {
			checkpoints = s.checkpoints
			uploadedSeq = s.uploaded.name.seq
			return s.latest != nil && !s.needsRepair && uploadedSeq != audited // an idle cluster audits as rarely as it writes
		}); err != nil {
			return err
		}

		err := a.audit(ctx, checkpoints, uploadedSeq)
		if ctx.Err() != nil || err == errSuperseded {
			return cmp.Or(ctx.Err(), err)
		}
		pause := s.checkEvery() / 2
		s.setProblem("audit", err)
		if err == nil {
			pause = 2 * s.checkEvery()
			audited = uploadedSeq
		}
		clock.Sleep(ctx, pause+time.Duration(a.listed)*delayPerName)
	}
}

// Object stores charge for each call, so the work of a round is limited.
const (
	// A round examines olderPerRound checkpoints besides the latest, or fewer once it has listed manyNames objects.
	olderPerRound = 3
	manyNames     = 10_000
	// delayPerName lengthens the interval between rounds by a second for each S3 page of 1,000 objects.
	delayPerName  = time.Millisecond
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
	recorded scrubber
	round    int
	listed   int
}

// span is what an auditor remembers of a checkpoint and the segments up to the next.
type span struct {
	base, log scrubber
	round     int
	warned    bool // a fault in the checkpoint has been logged
}

func (a *auditor) span(c checkpointName) *span {
	if a.spans[c.id] == nil {
		a.spans[c.id] = new(span)
	}
	return a.spans[c.id]
}

// audit runs one round over checkpoints, the oldest first.
func (a *auditor) audit(ctx context.Context, checkpoints []checkpointName, uploadedSeq uint64) error {
	a.round++
	a.listed = 0

	maps.DeleteFunc(a.spans, func(id checkpointID, _ *span) bool { return id.number() < checkpoints[0].id.number() })

	// A location without an owner object may be an unmounted network share, which a repair would hide. End the session, and let
	// the next one decide whether to claim the location.
	if owners, err := a.store.names(ctx, ownerDir); len(owners) == 0 {
		return cmp.Or(err, errSuperseded)
	}

	if err := a.auditLatest(ctx, checkpoints, uploadedSeq); err != nil {
		return err
	}
	if err := a.auditRecords(ctx); err != nil {
		return err
	}

	// The older checkpoints take turns.
	older := slices.Clone(checkpoints[:len(checkpoints)-1])
	slices.Reverse(older)
	slices.SortStableFunc(older, func(x, y checkpointName) int { return a.span(x).round - a.span(y).round })
	for _, c := range older[:min(len(older), olderPerRound)] {
		a.span(c).round = a.round
		next := slices.Index(checkpoints, c) + 1
		if err := a.auditOlder(ctx, checkpoints[:next], checkpoints[next]); err != nil {
			return err
		}
		if a.listed > manyNames {
			break
		}
	}
	return nil
}

// auditLatest asks for a new checkpoint unless the latest checkpoint is intact, and a restore from it reaches the segment
// uploadedSeq.
func (a *auditor) auditLatest(ctx context.Context, checkpoints []checkpointName, uploadedSeq uint64) error {
	reach, err := a.examine(ctx, checkpoints, nil)
	a.state.Lock()
	defer a.state.Unlock()
	if err != nil {
		return err
	}

	if hasNewerCheckpoint := a.checkpoints[len(a.checkpoints)-1] != checkpoints[len(checkpoints)-1]; hasNewerCheckpoint {
		return nil // the result is out of date
	}

	endsEarly := reach.end.run != a.run || reach.end.seq < uploadedSeq
	if endsEarly {
		a.openGap(reach.until, cmp.Or(reach.fault, errLogEnds))
	}

	// A restore that gets to the end only from an earlier checkpoint needs a repair too.
	if endsEarly || reach.bypassed {
		a.needsRepair = true
		a.metrics.repairs.Inc()
	}
	return nil
}

// auditOlder reports a gap unless a restore from the last of checkpoints reaches the checkpoint next.
func (a *auditor) auditOlder(ctx context.Context, checkpoints []checkpointName, next checkpointName) error {
	if !next.at.After(a.retainedFrom()) { // it is being pruned
		return nil
	}
	nextManifest, err := a.store.manifest(ctx, next)
	if err != nil && !isBad(err) {
		return err
	}
	reach, err := a.examine(ctx, checkpoints, nextManifest)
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

// examine returns how far a restore would get beyond the last of the checkpoints, falling back to earlier ones as a real restore
// does. next is the following checkpoint's manifest, or nil.
func (a *auditor) examine(ctx context.Context, checkpoints []checkpointName, next *manifest) (coverage, error) {
	reach := coverage{until: checkpoints[len(checkpoints)-1].at}
	for _, checkpoint := range slices.Backward(checkpoints) {
		switch verified, err := a.verifiedPlan(ctx, checkpoint, next); {
		case errors.Is(err, errAbandoned): // nobody continued its segments, so a restore skips it too
		case isBad(err):
			reach.bypassed = true
			reach.fault = err
			if !a.span(checkpoint).warned {
				a.span(checkpoint).warned = true
				_ = a.ignoreBadObject(err)
			}
		case err != nil:
			return reach, err
		default:
			for _, segment := range verified.segments {
				reach.until = later(reach.until, segment.at)
				reach.end = segment.segmentName
			}
			if verified.broken != nil {
				reach.fault = verified.broken
			}
			return reach, nil
		}
	}
	return reach, nil
}

// verifiedPlan returns the plan of a restore from a checkpoint, cut off before the first corrupt segment. next may be nil. If the
// checkpoint itself cannot be restored, the error is a *badObject or errAbandoned.
func (a *auditor) verifiedPlan(ctx context.Context, checkpoint checkpointName, next *manifest) (*plan, error) {
	upTo := uint64(maxSeq)
	nextIsInSameRun := next != nil && next.Run.number() <= checkpoint.id.number() // a run is named after its first checkpoint
	if nextIsInSameRun {
		upTo = next.Through + forkSegments
	}
	p, err := newPlan(ctx, &a.store, checkpoint, upTo)
	if err == nil {
		err = a.verifyChunks(ctx, p)
	}
	if err != nil {
		return nil, err
	}
	a.listed += len(p.segments)

	var toVerify []listed
	for _, segment := range p.segments {
		isBeyondNext := next != nil && next.Run == p.Run && segment.seq > next.Through
		if !isBeyondNext {
			toVerify = append(toVerify, listed{segment.String(), cmp.Or(segment.modified, segment.at)})
		}
	}
	intact, err := a.span(checkpoint).log.verify(ctx, &a.store, toVerify)

	// A fault beyond segment Through leaves the checkpoint usable, and only shortens the plan.
	if fault, ok := errors.AsType[*badObject](err); ok && p.segments[intact].seq > p.Through {
		p.segments = p.segments[:intact]
		p.broken = fault
		err = nil
	}
	return p, err
}

func (a *auditor) verifyChunks(ctx context.Context, p *plan) error {
	var chunks []listed
	modifiedAt := make(map[string]time.Time)
	if err := a.store.scan(ctx, baseDir+string(p.name.id)+"/", "", func(o listed) bool {
		modifiedAt[o.name] = cmp.Or(o.modified, p.name.at)
		return true
	}); err != nil {
		return err
	}

	for group, state := range p.Groups {
		for chunk := range state.Entries + state.Snapshot {
			name := chunkName(p.name.id, group, chunk)
			if modifiedAt[name].IsZero() {
				return &badObject{name, "it is missing"}
			}
			chunks = append(chunks, listed{name, modifiedAt[name]})
		}
	}
	_, err := a.span(p.name).base.verify(ctx, &a.store, chunks)
	return err
}

// auditRecords makes the session upload missing or corrupt records again.
func (a *auditor) auditRecords(ctx context.Context) error {
	// Each record that should be stored counts as lost until it is found intact.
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
	maps.DeleteFunc(lost, func(_ string, isLost bool) bool { return !isLost })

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
