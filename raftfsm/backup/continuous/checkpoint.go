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

// This file writes checkpoints. A checkpoint has a snapshot of each group; a restore loads one and replays the log segments after
// it.

const (
	// A checkpoint is due early when the log since the last one has more than replayBytes, and more than replayFactor times that
	// checkpoint's size. This bounds the time of a restore, and the share of snapshots in the uploads.
	replayBytes  = 1 << 30
	replayFactor = 4
	// leaderTimeout limits one question to a group's leader.
	leaderTimeout = 2 * time.Second
)

// manifest describes a checkpoint. It is written last, so a checkpoint that has one is complete.
//
// The groups' states are from different moments, none of them before the beginning of segment From. Replaying the segments from
// there brings each to the stream's position by the end of segment Through. From then on, every prefix of the stream is a
// consistent state of all groups.
type manifest struct {
	Cluster string       `json:"cluster"`
	Run     checkpointID `json:"run"`
	From    uint64       `json:"from"`
	Through uint64       `json:"through"`
	Writer  string       `json:"writer"` // of segment Through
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

// keepCheckpoints makes a checkpoint whenever one is due. Quiet groups get a new one too, so that erased data leaves the store.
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

// isCheckpointDue reports whether the run needs a first checkpoint or a repair, or the last checkpoint is too far back. The caller
// holds s.state.
func (s *session) isCheckpointDue() bool {
	if s.latest == nil || s.needsRepair {
		return true
	}
	age := s.cfg.Wall().Sub(s.checkpoints[len(s.checkpoints)-1].at).Abs() // a clock that was wrong must not put it off
	logSinceCheckpoint := s.uploaded.Bytes - s.latest.LogBytes
	return age >= s.cfg.SnapshotEvery || logSinceCheckpoint > max(replayBytes, replayFactor*s.latest.Bytes)
}

// checkpoint uploads the states of all groups, while the stream goes on.
func (s *session) checkpoint(ctx context.Context) (err error) {
	// The checkpoint begins with the segment that is being filled now.
	s.state.Lock()
	id := s.nextCheckpointID()
	from := s.open
	first := s.latest == nil
	repairs := s.needsRepair
	s.state.Unlock()
	m := &manifest{Cluster: s.cluster, Run: s.run, From: from.name.seq + 1, LogBytes: from.Bytes, Revocations: true}
	mustReach := make(command.Vector, len(s.logs)) // by group: the entry that the stream must reach before the checkpoint is usable
	if first {
		mustReach, err = s.committed(ctx)
		if err != nil {
			return err
		}
	}

	// Upload the state of each group.
	u := &uploader{Shipper: s.Shipper}
	for group, p := range from.To {
		w := &baseWriter{uploader: u, id: id, group: group}
		if err := w.write(ctx, p.Index); err != nil {
			return fmt.Errorf("the snapshot of group %d: %w", group, err)
		}
		m.Groups = append(m.Groups, w.base)
		m.Bytes += w.bytes
		mustReach[group].Index = max(mustReach[group].Index, w.Index)
	}

	// Wait until the uploaded stream has caught up with all these states.
	var through segmentName
	if err := s.await(ctx, s.tick/2, func() bool {
		if s.open.name.seq < m.From {
			s.wantsSegment.Store(true)
		}
		through = s.uploaded.name
		return through.seq >= m.From && covers(indexes(s.uploaded.To), mustReach)
	}); err != nil {
		return err
	}

	// Complete the checkpoint with its manifest. A repair also closes the open gap.
	m.Through = through.seq
	m.Writer = through.writer
	name := checkpointName{id, through.at}
	if err := u.put(ctx, name.String(), m, nil, false); err != nil {
		return err
	}
	if from := s.ownProgress().Broken; repairs && !from.IsZero() {
		if err := s.storeGap(ctx, Gap{from, later(from, name.at)}); err != nil {
			return err
		}
	}

	// Publish the checkpoint.
	s.state.Lock()
	defer s.state.Unlock()
	s.latest = m
	s.checkpoints = append(s.checkpoints, name)
	s.report()
	if repairs {
		s.needsRepair = false
		s.update(func(p *progress) { p.Broken = time.Time{} })
		s.cfg.Logger.Info("usher: the continuous backup has new snapshots, and can be restored from them", "from", stamp(name.at))
	}
	return nil
}

// committed returns, for each group, an index that is at least what any node has applied. The first checkpoint of a run waits until
// the stream has reached these indexes. Its snapshots have entries from before the run, whose vector clocks were never checked;
// whatever those depend on was committed earlier, and so lies below these indexes.
func (s *session) committed(ctx context.Context) (command.Vector, error) {
	v := s.cfg.Node.Causes().Now()
	for group := range v {
		call, cancel := context.WithTimeout(ctx, leaderTimeout)
		index, err := s.cfg.Node.ReadIndex(call, group, true)
		cancel()
		if err != nil && !s.cfg.Node.Group(group).Halted() { // a halted group applies nothing more
			return nil, fmt.Errorf("the first snapshots need a leader in each group: group %d: %w", group, err)
		}
		v[group].Index = max(v[group].Index, index)
	}
	return v, nil
}

// baseWriter uploads one group's state.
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
	index, in, err := w.cfg.Node.Group(w.group).OpenSnapshot(upTo)
	if err != nil {
		return err
	}
	w.Index = index
	// The entries come first, before the log can be compacted during a long upload.
	err = w.writeEntries(ctx, upTo)
	if in == nil {
		return err
	}
	if err == nil {
		err = w.writeSnapshot(ctx, in)
	}
	return errors.Join(err, in.Close())
}

// writeEntries uploads the log entries after the snapshot, up to the index upTo.
func (w *baseWriter) writeEntries(ctx context.Context, upTo uint64) error {
	var chunk []byte
	for index := w.Index + 1; index <= upTo; index++ {
		var l raft.Log
		if err := w.logs[w.group].ReadEntry(index, &l); err != nil {
			return fmt.Errorf("entry %d: %w", index, err)
		}
		chunk = appendEntry(chunk, w.group, &l)
		if len(chunk) >= payloadBytes || index == upTo {
			if err := w.putChunk(ctx, chunk, true); err != nil {
				return err
			}
			w.Entries++
			chunk = chunk[:0]
		}
	}
	return nil
}

// writeSnapshot uploads a snapshot file in chunks of payloadBytes.
func (w *baseWriter) writeSnapshot(ctx context.Context, in io.Reader) error {
	for {
		chunk, err := io.ReadAll(io.LimitReader(in, payloadBytes))
		if err != nil || len(chunk) == 0 {
			return err
		}
		if err := w.putChunk(ctx, chunk, false); err != nil { // raft's snapshots are compressed
			return err
		}
		w.Snapshot++
	}
}

func (w *baseWriter) putChunk(ctx context.Context, chunk []byte, compress bool) error {
	w.bytes += int64(len(chunk))
	return w.put(ctx, chunkName(w.id, w.group, w.Entries+w.Snapshot), nil, chunk, compress)
}
