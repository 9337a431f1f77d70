package continuous

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/command"
)

// keepCheckpoints makes a checkpoint whenever one is due. It does so for quiet groups too, so that erased data leaves the store.
func (s *session) keepCheckpoints(ctx context.Context) error {
	backoff := retryAfter
	for {
		if err := s.await(ctx, s.cfg.Interval, s.isCheckpointDue); err != nil {
			return err
		}
		err := s.checkpoint(ctx)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		s.setProblem("checkpoint", err)
		if err == nil {
			backoff = retryAfter
		} else if clock.Sleep(ctx, backoff) {
			backoff = min(2*backoff, time.Minute)
		}
	}
}

const (
	// A checkpoint is due early when the log since the last one has more than replayBytes, and more than replayFactor times that
	// checkpoint's size. This bounds the time of a restore, and the share of snapshots in the uploads.
	replayBytes   = 1 << 30
	replayFactor  = 4
	leaderTimeout = 2 * time.Second
)

// manifest describes a checkpoint. It is written last, so a checkpoint that has one is complete.
//
// The groups' snapshots are taken at different moments, between the start of segment From and the end of segment Through. A
// restore must replay those segments to make the groups consistent, and can stop anywhere afterwards.
type manifest struct {
	Cluster string       `json:"cluster"` // the backup ID of the cluster
	Run     checkpointID `json:"run"`
	From    uint64       `json:"from"`
	Through uint64       `json:"through"`
	Writer  string       `json:"writer"` // the session that wrote segment Through
	// LogBytes is the size of the run's log before segment From. Bytes is the size of the groups' states.
	LogBytes int64  `json:"log_bytes"`
	Bytes    int64  `json:"bytes"`
	Groups   []base `json:"groups"`
	// Revocations says that the writer keeps revocations of keys as records. Older releases do not.
	Revocations bool `json:"revocations"`
}

// base describes a group's state in a checkpoint. The state is a snapshot as raft stores it, which ends with entry Index, and
// possibly some entries after that, in the format of segments. Both are uploaded in numbered chunks, the entries first. Snapshot
// and Entries count these chunks.
type base struct {
	Index    uint64 `json:"index"`
	Snapshot int    `json:"snapshot_parts"`
	Entries  int    `json:"entry_parts"`
}

// isCheckpointDue must be called with s.state held.
func (s *session) isCheckpointDue() bool {
	if s.latest == nil || s.needsRepair {
		return true
	}
	age := s.cfg.Wall().Sub(s.checkpoints[len(s.checkpoints)-1].at).Abs() // a clock that was wrong must not put it off
	logSinceCheckpoint := s.uploaded.Bytes - s.latest.LogBytes
	return age >= s.cfg.SnapshotEvery || logSinceCheckpoint > max(replayBytes, replayFactor*s.latest.Bytes)
}

func (s *session) checkpoint(ctx context.Context) (err error) {
	// The checkpoint begins with the segment that is being filled. s.open describes the stream just before that segment.
	s.state.Lock()
	id := s.nextCheckpointID()
	from := s.open
	isFirstOfRun := s.latest == nil
	isRepair := s.needsRepair
	s.state.Unlock()
	result := &manifest{Cluster: s.cluster, Run: s.run, From: from.name.seq + 1, LogBytes: from.Bytes, Revocations: true}
	mustReach := make(command.Vector, len(s.logs)) // by group: the entry that the stream must reach before the checkpoint is usable
	if isFirstOfRun {
		mustReach, err = s.committed(ctx)
		if err != nil {
			return err
		}
	}

	// Upload the state of each group.
	u := &uploader{Shipper: s.Shipper}
	for group, start := range from.To {
		writer := &baseWriter{uploader: u, id: id, group: group}
		if err := writer.write(ctx, start.Index); err != nil {
			return fmt.Errorf("the snapshot of group %d: %w", group, err)
		}
		result.Groups = append(result.Groups, writer.base)
		result.Bytes += writer.bytes
		mustReach[group].Index = max(mustReach[group].Index, writer.Index)
	}

	// Wait until the uploaded stream has caught up with these states.
	var through segmentName
	if err := s.await(ctx, s.tick/2, func() bool {
		if s.open.name.seq < result.From {
			s.wantsSegment.Store(true) // end segment From now, even if it is empty
		}
		through = s.uploaded.name
		return through.seq >= result.From && covers(indexes(s.uploaded.To), mustReach)
	}); err != nil {
		return err
	}

	// The manifest completes the checkpoint. A repair also closes the open gap.
	result.Through = through.seq
	result.Writer = through.writer
	name := checkpointName{id, through.at}
	if err := u.put(ctx, name.String(), result, nil, uncompressed); err != nil {
		return err
	}
	if gapStart := s.ownProgress().Broken; isRepair && !gapStart.IsZero() {
		if err := s.storeGap(ctx, Gap{From: gapStart, To: later(gapStart, name.at)}); err != nil {
			return err
		}
	}

	s.state.Lock()
	defer s.state.Unlock()
	s.latest = result
	s.checkpoints = append(s.checkpoints, name)
	s.report()
	if isRepair {
		s.needsRepair = false
		s.update(func(p *progress) { p.Broken = time.Time{} })
		s.cfg.Logger.Info("usher: the continuous backup has new snapshots, and can be restored from them", "from", stamp(name.at))
	}
	return nil
}

// committed returns, for each group, an index that is at least what any node has applied. A run's first checkpoint waits until
// the stream has reached these indexes: its snapshots contain entries from before the run, which the stream never ordered, and
// whatever those depend on lies below the indexes.
func (s *session) committed(ctx context.Context) (command.Vector, error) {
	const linearizable = true
	indexes := s.cfg.Node.Causes().Now()
	for group := range indexes {
		callCtx, cancel := context.WithTimeout(ctx, leaderTimeout)
		index, err := s.cfg.Node.ReadIndex(callCtx, group, linearizable)
		cancel()
		if err != nil && !s.cfg.Node.Group(group).Halted() { // a halted group applies nothing more
			return nil, fmt.Errorf("the first snapshots need a leader in each group: group %d: %w", group, err)
		}
		indexes[group].Index = max(indexes[group].Index, index)
	}
	return indexes, nil
}

type baseWriter struct {
	*uploader
	id    checkpointID
	group int

	base
	bytes int64
}

// write uploads a state that has at least the entry upTo. It streams raft's own snapshot file, so a slow store keeps nothing in
// memory. If the group cannot take a new snapshot, as when it has halted, it uploads the last one and the log after it.
func (w *baseWriter) write(ctx context.Context, upTo uint64) error {
	index, snapshot, err := w.cfg.Node.Group(w.group).OpenSnapshot(upTo)
	if err != nil {
		return err
	}
	w.Index = index
	// The entries come first, before the log can be compacted during a long upload.
	err = w.writeEntries(ctx, upTo)
	if snapshot == nil {
		return err
	}
	if err == nil {
		err = w.writeSnapshot(ctx, snapshot)
	}
	return errors.Join(err, snapshot.Close())
}

func (w *baseWriter) writeEntries(ctx context.Context, upTo uint64) error {
	var chunk []byte
	for index := w.Index + 1; index <= upTo; index++ {
		var l raft.Log
		if err := w.logs[w.group].ReadEntry(index, &l); err != nil {
			return fmt.Errorf("entry %d: %w", index, err)
		}
		chunk = appendEntry(chunk, w.group, &l)
		if len(chunk) >= payloadBytes || index == upTo {
			if err := w.putChunk(ctx, chunk, compressed); err != nil {
				return err
			}
			w.Entries++
			chunk = chunk[:0]
		}
	}
	return nil
}

func (w *baseWriter) writeSnapshot(ctx context.Context, in io.Reader) error {
	for {
		chunk, err := io.ReadAll(io.LimitReader(in, payloadBytes))
		if err != nil || len(chunk) == 0 {
			return err
		}
		if err := w.putChunk(ctx, chunk, uncompressed); err != nil { // raft's snapshots are compressed
			return err
		}
		w.Snapshot++
	}
}

// putChunk uploads the next chunk, which the caller must then count in w.Entries or w.Snapshot.
func (w *baseWriter) putChunk(ctx context.Context, chunk []byte, compress bool) error {
	w.bytes += int64(len(chunk))
	return w.put(ctx, chunkName(w.id, w.group, w.Entries+w.Snapshot), nil, chunk, compress)
}
