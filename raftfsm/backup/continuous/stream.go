package continuous

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
)

// This file uploads the stream, which is the log entries of all Raft groups merged into one sequence. A collector goroutine cuts
// the stream into segments, and a second goroutine uploads them in order. Time records between the entries mark the moments to
// which the backup can be restored.
//
// A session is one period in which this node uploads. It tracks two cursors, each the end of a segment: open is where the segment
// that is being filled begins, and uploaded is where the store ends. A checkpoint, a snapshot of every group, is usable only once
// the stream has caught up with it, and so may ask for a segment to end early.

// stream uploads the logs until ctx ends or an error occurs. If this node no longer has an entry that the stream needs, stream
// uploads what it has read before it returns that error.
func (s *session) stream(ctx context.Context) error {
	queue := make(chan segment, queuedSegments)
	spare := make(chan []byte, 1)
	c := &collector{
		session:  s,
		merger:   newMerger(s.logs, slices.Clone(s.open.To)),
		queue:    queue,
		spare:    spare,
		complete: time.UnixMilli(s.open.Complete),
	}

	// Times in the stream begin at the time of the last uploaded segment, or now if that is earlier or there is no such segment.
	c.earliest = s.sample().wall
	if s.open.name.seq > 0 && s.open.name.at.Before(c.earliest) {
		c.earliest = s.open.name.at
	}

	// Collect in the background, and upload on this goroutine.
	var collectErr error
	stop := start(ctx, func(ctx context.Context) {
		defer close(queue)
		collectErr = c.collect(ctx)
	})
	err := s.upload(ctx, queue, spare)
	stop()
	return cmp.Or(err, collectErr)
}

const (
	// queuedSegments bounds the memory while the store is slow or away. Further entries wait in the log.
	queuedSegments = 4
	// heartbeatEvery is how often an idle cluster writes a segment without entries. It shows that the backup was current then,
	// and finds a store that has stopped working before there is something to lose.
	heartbeatEvery = time.Minute
)

// segment is a piece of the stream that is ready for upload.
type segment struct {
	cursor
	payload []byte
}

// collector reads the committed entries of all groups, and packs them into segments. It goes from one sample to the next; a sample
// says which entries were committed by a certain time.
type collector struct {
	*session
	merger *merger        // orders the entries of all groups
	queue  chan<- segment // finished segments, for the uploading goroutine
	spare  <-chan []byte  // uploaded payloads, whose memory can be reused

	// earliest is the time at which the stream ended before this session. Older samples get this time, so that times do not go
	// back.
	earliest time.Time

	payload  []byte    // the records of the segment that is being filled
	lastTime time.Time // the last time record in payload
	complete time.Time // the latest time up to which the stream has every entry that this node knew of
	sealed   time.Time // when the last segment ended; monotonic
}

// collect fills and queues segments until ctx ends. It reads the logs at every tick, even while an upload is in flight, because
// Raft compacts a log after a few thousand entries.
func (c *collector) collect(ctx context.Context) error {
	var mergedUpTo time.Time // when the last sample that was merged was taken
	for {
		// A checkpoint sets wantsSegment when it needs the open segment to end. The segment's time then becomes the checkpoint's
		// time. Read the flag before taking the samples, so that this time is never earlier than the checkpoint's request.
		wanted := c.wantsSegment.Load()
		todo := c.samplesSince(mergedUpTo)
		if err := c.mergeAll(ctx, todo); err != nil {
			return err
		}
		newest := todo[len(todo)-1]
		mergedUpTo = newest.taken

		// End the segment if it is due. An empty segment consists of a time record.
		if c.isDue(wanted) {
			if len(c.payload) == 0 {
				c.setTime(newest.wall)
			}
			if err := c.seal(ctx); err != nil {
				return err
			}
		}
		if !clock.Sleep(ctx, c.tick) {
			return ctx.Err()
		}
	}
}

// samplesSince takes a fresh sample, and returns the samples that were taken after t, the oldest first. The result is never empty.
// The samples and their lock mu belong to the Shipper, which the session embeds.
func (c *collector) samplesSince(t time.Time) samples {
	fresh := c.sample()
	c.mu.Lock()
	list := c.samples.after(t)
	c.mu.Unlock()

	// The Shipper keeps a sample only if something new is committed. The fresh one is needed anyway, because this node may have
	// received entries that it lacked.
	if n := len(list); n == 0 || list[n-1].taken.Before(fresh.taken) {
		list = append(list, fresh)
	}
	return list
}

// mergeAll adds the entries of the samples to the stream. After an error, it still queues what has been read.
func (c *collector) mergeAll(ctx context.Context, list samples) error {
	for _, s := range list {
		if err := c.merge(ctx, s); err != nil {
			if len(c.payload) > 0 {
				_ = c.seal(ctx) // fails only if ctx has ended, which the uploader reports
			}
			return err
		}
	}
	return nil
}

// merge adds the entries up to a sample.
func (c *collector) merge(ctx context.Context, s sample) error {
	err := c.merger.advance(s.known, func(group int, l *raft.Log) error {
		c.setTime(s.wall)
		c.payload = appendEntry(c.payload, group, l)
		if len(c.payload) < payloadBytes {
			return nil
		}
		return c.seal(ctx)
	})
	if c.merger.unmet(s.known) < 0 { // the stream now has every entry of the sample
		c.complete = s.wall
	}
	return err
}

// setTime appends a time record for the entries that follow, unless the segment already has that time. Each segment begins with a
// time record.
func (c *collector) setTime(at time.Time) {
	if at.Before(c.earliest) {
		at = c.earliest
	}
	if len(c.payload) == 0 || !at.Equal(c.lastTime) {
		c.payload = appendTime(c.payload, at)
		c.lastTime = at
	}
}

// isDue reports whether the segment should end although it is not full. wanted says that a checkpoint waits for it. A segment
// keeps growing while the previous segment is being uploaded.
func (c *collector) isDue(wanted bool) bool {
	c.state.Lock()
	allUploaded := c.uploaded.name.seq == c.open.name.seq
	c.state.Unlock()
	age := time.Since(c.sealed)
	switch {
	case !allUploaded:
		return false
	case wanted:
		c.wantsSegment.Store(false)
		return true
	case len(c.payload) == 0:
		return age >= heartbeatEvery
	}

	// End the segment if a caller of Flush waits for it, or at the tick that is nearest to the end of the interval.
	return c.flushWaiters.Load() > 0 || age >= c.cfg.Interval-c.tick/2
}

// seal ends the segment and queues it.
func (c *collector) seal(ctx context.Context) error {
	c.state.Lock()
	last := c.open
	c.open = cursor{
		segmentName{run: c.run, seq: last.name.seq + 1, at: c.lastTime, writer: c.writer, previous: last.name.writer},
		segmentHeader{To: slices.Clone(c.merger.at), Bytes: last.Bytes + int64(len(c.payload)), Complete: c.complete.UnixMilli()},
	}
	next := segment{c.open, c.payload}
	c.state.Unlock()
	select {
	case c.queue <- next:
	case <-ctx.Done():
		return ctx.Err()
	}

	// Begin the next segment, in the memory of an uploaded one if there is any.
	c.payload = nil
	c.sealed = time.Now()
	select {
	case c.payload = <-c.spare:
	default:
	}
	return nil
}

// upload uploads the segments one after the other, so that the store never has one without those before it.
func (s *session) upload(ctx context.Context, queue <-chan segment, spare chan<- []byte) error {
	u := &uploader{Shipper: s.Shipper}
	for next := range queue {
		// Erasures and key revocations must be stored no later than the entries that made them.
		if err := s.records.update(ctx, u); err != nil {
			return err
		}
		if err := u.put(ctx, next.name.String(), next.segmentHeader, next.payload, compressed); err != nil {
			return err
		}
		s.state.Lock()
		s.uploaded = next.cursor
		s.report()
		s.state.Unlock()
		select {
		case spare <- next.payload[:0]:
		default:
		}
	}
	return nil
}
