package continuous

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/directory"
)

// errSuperseded ends a session if the store does not end with what the session wrote. The next one continues whatever is there.
var errSuperseded = errors.New("the backup was continued by another node, or changed")

// session uploads one run, a sequence of log segments without a gap. It begins where the store ends, and lasts until the node stops
// shipping or finds a gap.
type session struct {
	*Shipper
	cluster string       // the backup ID
	writer  string       // random; names this session in segment names
	run     checkpointID // the ID of the run's first checkpoint

	records recordList

	wantsSegment atomic.Bool // a checkpoint waits for the open segment, even if that is empty

	state       sync.Mutex       // guards the fields below; taken before Shipper.mu
	open        cursor           // where the segment that is being filled begins
	uploaded    cursor           // where the store ends
	checkpoints []checkpointName // those in the store, the oldest first
	latest      *manifest        // the newest manifest; nil until the run has a checkpoint
	// needsRepair asks for a new checkpoint, because a restore from the latest one could not reach the newest segment.
	needsRepair bool
}

// cursor is the end of a segment, or the beginning of a run.
type cursor struct {
	name segmentName // seq is 0 at the beginning
	segmentHeader
}

// runSession returns why the session has ended. If gap, the errGap that ended the previous session, is not nil, the session
// begins a new run.
func (s *Shipper) runSession(ctx context.Context, gap error) (err error) {
	if err := s.refuseCopy(); err != nil {
		return err
	}
	if err := s.refusePlaintext(ctx); err != nil {
		return err
	}

	// A cluster with both a backup ID and data has had a backup before.
	var hadBackup bool
	_ = s.cfg.Node.Group(0).ViewDirectory(func(d *directory.Directory) { // if this fails, so does Node.BackupID below
		hadBackup = !d.BackupID().IsZero() && !d.Empty()
	})
	id, err := s.cfg.Node.BackupID(ctx)
	if err != nil {
		return err
	}

	// Find where the store ends, make sure that it belongs to this cluster, and decide where to continue.
	sess := &session{Shipper: s, cluster: id.String(), writer: randomName()}
	end, err := s.findEnd(ctx)
	if err == nil {
		err = sess.claim(ctx, end, hadBackup)
	}
	if err == nil {
		err = sess.records.load(ctx, &s.location)
	}
	if err != nil {
		return err
	}
	if err := sess.begin(ctx, end, gap); err != nil {
		return err
	}

	// Forget the problems of the last session, which this one may not need to retry.
	s.setProblem("session", nil)
	s.setProblem("checkpoint", nil)
	s.setProblem("Delete", nil)
	s.setProblem("audit", nil)

	jobs, ctx := errgroup.WithContext(ctx)
	jobs.Go(func() error { return sess.stream(ctx) })
	jobs.Go(func() error { return sess.keepCheckpoints(ctx) })
	jobs.Go(func() error { return sess.keepPruned(ctx) })
	jobs.Go(func() error { return sess.watchStore(ctx) })
	jobs.Go(func() error { return sess.keepAudited(ctx) })
	return jobs.Wait()
}

// storeEnd is the newest content of a location.
type storeEnd struct {
	checkpoints []checkpointName
	latest      *manifest   // the newest manifest that is intact, or nil
	segment     segmentName // the last segment of that manifest's run; seq is 0 if there is none
}

// time returns the time of the last segment, or else that of the oldest checkpoint, which must exist.
func (e storeEnd) time() time.Time { return cmp.Or(e.segment.at, e.checkpoints[0].at) }

func (s *Shipper) findEnd(ctx context.Context) (end storeEnd, err error) {
	end.checkpoints, err = s.location.checkpoints(ctx)
	if err != nil || len(end.checkpoints) == 0 {
		return end, err
	}
	for _, c := range slices.Backward(end.checkpoints) {
		end.latest, err = s.location.manifest(ctx, c)
		if !isBad(err) { // the audit reports a corrupt manifest
			break
		}
	}
	if err != nil {
		return end, s.ignoreBadObject(err)
	}
	chain, err := s.location.chain(ctx, end.latest.Run, maxSeq, maxSeq) // only the run's newest segment
	if len(chain) > 0 {
		end.segment = chain[0].segmentName
	}
	return end, err
}

func (s *Shipper) ignoreBadObject(err error) error {
	if !isBad(err) {
		return err
	}
	s.cfg.Logger.Warn("usher: the continuous backup has a corrupt or missing object", "err", err)
	return nil
}

// begin continues the store's last run if it can, and otherwise prepares a new run.
func (s *session) begin(ctx context.Context, end storeEnd, gap error) error {
	s.checkpoints = end.checkpoints
	runEnd, err := s.readEnd(ctx, end)
	if err != nil {
		return err
	}
	storedGaps, err := s.location.gaps(ctx)
	if err != nil {
		return err
	}

	// Work out the gaps: those that are recorded, and any loss since this node last saw the store.
	previous := s.ownProgress()
	s.update(func(p *progress) {
		p.Gaps = storedGaps
		startOfOpenGap := Gap{From: p.Broken, To: p.Broken.Add(time.Millisecond)}
		if storedGaps.covers(startOfOpenGap) { // another node has closed the open gap
			p.Broken = time.Time{}
		}
		s.needsRepair = !p.Broken.IsZero()
	})
	if err := s.findLosses(ctx, previous, end); err != nil {
		return err
	}

	// If the stored backup cannot be continued, a gap begins where it ends.
	canContinue := runEnd != nil && gap == nil
	if len(end.checkpoints) > 0 && !canContinue {
		s.openGap(end.time(), cmp.Or(gap, errors.New("its newest objects are corrupt or missing")))
	}

	s.update(func(p *progress) { *p = progress{Gaps: p.Gaps, Broken: p.Broken} })

	// If the last run ends intact, publish what it can restore.
	if runEnd != nil {
		s.run = end.latest.Run
		s.latest = end.latest
		s.open = *runEnd
		s.uploaded = *runEnd
		s.report()
	}
	if canContinue {
		return nil
	}

	// Begin a new run, at what the replicas have applied.
	s.run = s.nextCheckpointID()
	s.latest = nil
	s.open = cursor{name: segmentName{run: s.run, writer: s.writer}}
	for _, log := range s.logs {
		s.open.To = append(s.open.To, position{Index: log.Applied()})
	}
	s.uploaded = s.open
	return nil
}

// readEnd returns where the store's last run ends, or nil if it cannot be continued.
func (s *session) readEnd(ctx context.Context, end storeEnd) (*cursor, error) {
	if end.latest == nil || end.segment.seq < end.latest.Through {
		return nil, nil
	}
	last := &cursor{name: end.segment}
	o, err := s.location.get(ctx, end.segment.String())
	if err == nil {
		err = o.readHeader(&last.segmentHeader)
	}
	if err != nil {
		return nil, s.ignoreBadObject(err)
	}
	return last, s.checkHistory(ctx, last.To)
}

// nextCheckpointID must be called with s.state held, once the session runs.
func (s *session) nextCheckpointID() checkpointID {
	if n := len(s.checkpoints); n > 0 {
		return newCheckpointID(s.checkpoints[n-1].id.number() + 1)
	}
	return newCheckpointID(1)
}

// report publishes what can be restored. The caller holds s.state once the session runs.
func (s *session) report() {
	if s.latest == nil {
		return
	}
	s.update(func(p *progress) {
		p.Stored = indexes(s.uploaded.To)
		p.Segment = s.uploaded.name.String()
		p.Newest = s.uploaded.name.at
		p.Gaps = p.Gaps.after(s.retainedFrom())
		p.Oldest = s.checkpoints[0].at
		p.LastSnapshot = s.checkpoints[len(s.checkpoints)-1].at
	})
}

// watchStore ends the session if the store does not end with what the session wrote: another node has shipped too, or objects were deleted.
func (s *session) watchStore(ctx context.Context) error {
	var checked uint64
	for clock.Sleep(ctx, s.checkEvery()) {
		s.state.Lock()
		lastUploaded := s.uploaded.name
		hasCheckpoint := s.latest != nil
		s.state.Unlock()
		if !hasCheckpoint || lastUploaded.seq == checked {
			continue
		}
		end, err := s.findEnd(ctx)
		if err != nil {
			return err
		}
		last := end.segment
		lostSegments := last.run != s.run || last.seq < lastUploaded.seq
		continuedByOther := last.writer != s.writer && last.String() != lastUploaded.String()
		if lostSegments || continuedByOther {
			return errSuperseded
		}
		checked = lastUploaded.seq
	}
	return ctx.Err()
}

// await polls done, with s.state locked, until it returns true or ctx ends.
func (s *session) await(ctx context.Context, every time.Duration, done func() bool) error {
	for {
		s.state.Lock()
		ok := done()
		s.state.Unlock()
		if ok {
			return nil
		}
		if !clock.Sleep(ctx, every) {
			return ctx.Err()
		}
	}
}
