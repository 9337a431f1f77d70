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
//
// The location is the object store that holds the backup. A session is one period in which this node uploads.

// keepAudited audits the store at once, and then in rounds.
func (s *session) keepAudited(ctx context.Context) error {
	a := &auditor{session: s, store: s.quietLocation(auditAttempts), spans: make(map[checkpointID]*span)}

	// Earlier sessions have verified the existing checkpoints, and the segments between them. Setting readUpTo marks the objects up to
	// that time as read.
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
		var checkpoints []checkpointName
		var uploadedSeq uint64
		if err := s.await(ctx, s.cfg.Interval, func() bool {
			checkpoints = s.checkpoints
			uploadedSeq = s.uploaded.name.seq
			return s.latest != nil && !s.needsRepair && uploadedSeq != audited // an idle cluster audits as rarely as it writes
		}); err != nil {
			return err
		}

		// Run a round, and pause. The next round comes sooner after a failure, and later after a long listing.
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
	// olderPerRound is how many checkpoints a round examines besides the latest; the round stops sooner once it has
	// listed more than manyNames objects.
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

// auditor checks that the store still has what a restore needs. It cannot decrypt, so it checks names and checksums. The embedded
// session supplies the state of the upload, such as checkpoints, run and needsRepair, and the mutex state that guards these fields.
type auditor struct {
	*session
	store    location               // has limited retries, and its errors do not count as failures of shipping
	spans    map[checkpointID]*span // what earlier rounds have found, by checkpoint
	recorded scrubber               // verifies the checksums of the erasures and key revocations
	round    int                    // the number of the current round
	listed   int                    // how many object names this round has listed
}

// span is what an auditor remembers of a checkpoint and the segments up to the next.
type span struct {
	base, log scrubber // base verifies the checksums of the checkpoint's snapshots, and log those of the segments
	round     int      // the round in which the checkpoint was last examined
	warned    bool     // a fault in the checkpoint has been logged
}

// span returns what the auditor remembers of a checkpoint, and creates that record if there is none.
func (a *auditor) span(c checkpointName) *span {
	if a.spans[c.id] == nil {
		a.spans[c.id] = new(span)
	}
	return a.spans[c.id]
}

// audit runs one round. checkpoints lists the checkpoints, the oldest first, and uploadedSeq is the number of the last segment
// that the session has uploaded.
func (a *auditor) audit(ctx context.Context, checkpoints []checkpointName, uploadedSeq uint64) error {
	a.round++
	a.listed = 0

	// Forget the checkpoints that have been pruned.
	maps.DeleteFunc(a.spans, func(id checkpointID, _ *span) bool { return id.number() < checkpoints[0].id.number() })

	// The owner object says which cluster writes to the location. A location without one may be an unmounted network share. A
	// repair would hide that, so end the session. The next session decides whether to claim the location.
	if owners, err := a.store.names(ctx, ownerDir); len(owners) == 0 {
		return cmp.Or(err, errSuperseded)
	}

	// Every round checks the latest checkpoint and the records.
	if err := a.auditLatest(ctx, checkpoints, uploadedSeq); err != nil {
		return err
	}
	if err := a.auditRecords(ctx); err != nil {
		return err
	}

	// The older checkpoints take turns, beginning with the one that has waited longest.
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
			break // the round has done enough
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
		return nil // a newer checkpoint was completed meanwhile, so the result is out of date
	}

	// A restore that ends in an earlier run, or before the last uploaded segment, would lose data: that opens a gap.
	endsEarly := reach.end.run != a.run || reach.end.seq < uploadedSeq
	if endsEarly {
		a.openGap(reach.until, cmp.Or(reach.fault, errLogEnds))
	}

	// Ask for a repair, which is a new checkpoint. It is also needed if the restore gets to the end only from an earlier checkpoint.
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

// examine returns how far a restore would get beyond the last of the checkpoints. Like a real restore, it falls back to an earlier
// checkpoint if that checkpoint is corrupt. next is the manifest of the checkpoint after them, or nil.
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
				_ = a.ignoreBadObject(err) // logs the fault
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

// verifiedPlan returns the plan of a restore from a checkpoint: the objects that the restore would read, cut off before the first
// corrupt segment. next is the manifest of the following checkpoint, or nil. If the checkpoint itself cannot be restored, the error is
// a *badObject or errAbandoned.
//
// A manifest's Through is the number of the last segment that the checkpoint needs in order to be consistent.
func (a *auditor) verifiedPlan(ctx context.Context, checkpoint checkpointName, next *manifest) (*plan, error) {
	// List the segments, and verify the checkpoint's own objects.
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

	// Verify the segments up to the next checkpoint.
	var toVerify []listed
	for _, segment := range p.segments {
		isBeyondNext := next != nil && next.Run == p.Run && segment.seq > next.Through
		if !isBeyondNext {
			toVerify = append(toVerify, listed{segment.String(), cmp.Or(segment.modified, segment.at)})
		}
	}
	intact, err := a.span(checkpoint).log.verify(ctx, &a.store, toVerify)

	// After a fault, intact counts the good segments before it. A fault beyond segment Through leaves the checkpoint usable, and
	// only shortens the plan.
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
	modifiedAt := make(map[string]time.Time)
	if err := a.store.scan(ctx, baseDir+string(p.name.id)+"/", "", func(o listed) bool {
		modifiedAt[o.name] = cmp.Or(o.modified, p.name.at)
		return true
	}); err != nil {
		return err
	}

	// Entries and Snapshot count the chunks of log entries and of snapshot data that a group must have.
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

// auditRecords makes the session upload again the records that are missing or corrupt. Records are the erasures of personal data and
// the revocations of API keys, which are stored apart from the log.
func (a *auditor) auditRecords(ctx context.Context) error {
	// lost begins as the set of records that the session believes to be stored. Each counts as lost until it is found intact.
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
