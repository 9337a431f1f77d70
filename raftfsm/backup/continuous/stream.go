package continuous

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
)

// stream uploads the logs until ctx ends or an error occurs. If this node no longer has a needed entry, stream first uploads what
// it has read.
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

	c.earliest = s.sample().wall
	if s.open.name.seq > 0 && s.open.name.at.Before(c.earliest) {
		c.earliest = s.open.name.at
	}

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

type segment struct {
	cursor
	payload []byte
}

// collector packs the committed entries of all groups into segments, one sample at a time.
type collector struct {
	*session
	merger *merger
	queue  chan<- segment
	spare  <-chan []byte // uploaded payloads, whose memory can be reused

	// earliest is the time at which the stream ended before this session. Older samples get this time, so that times do not go
	// back.
	earliest time.Time

	payload  []byte
	lastTime time.Time // the last time record in payload
	complete time.Time // the latest time up to which the stream has every entry that this node knew of
	sealed   time.Time // when the last segment ended; monotonic
}

// collect reads the logs at every tick, even while an upload is in flight, because Raft compacts a log after a few thousand entries.
func (c *collector) collect(ctx context.Context) error {
	var mergedUpTo time.Time
	for {
		// The segment's time becomes that of the checkpoint that wants it. Read the flag before sampling, so that this time is
		// not earlier than the checkpoint's request.
		wanted := c.wantsSegment.Load()
		todo := c.samplesSince(mergedUpTo)
		if err := c.mergeAll(ctx, todo); err != nil {
			return err
		}
		newest := todo[len(todo)-1]
		mergedUpTo = newest.taken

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

// samplesSince takes a fresh sample, and returns those taken after t, the oldest first. The result is never empty.
func (c *collector) samplesSince(t time.Time) samples {
	fresh := c.sample()
	c.mu.Lock()
	list := c.samples.after(t)
	c.mu.Unlock()

	// The fresh sample is needed even if nothing new is committed, because this node may have received entries that it lacked.
	if n := len(list); n == 0 || list[n-1].taken.Before(fresh.taken) {
		list = append(list, fresh)
	}
	return list
}

// mergeAll queues what it has read even after an error.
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

func (c *collector) merge(ctx context.Context, s sample) error {
	err := c.merger.advance(s.known, func(group int, l *raft.Log) error {
		c.setTime(s.wall)
		c.payload = appendEntry(c.payload, group, l)
		if len(c.payload) < payloadBytes {
			return nil
		}
		return c.seal(ctx)
	})
	if c.merger.unmet(s.known) < 0 {
		c.complete = s.wall
	}
	return err
}

// setTime appends a time record if the time has changed, or the segment is empty.
func (c *collector) setTime(at time.Time) {
	if at.Before(c.earliest) {
		at = c.earliest
	}
	if len(c.payload) == 0 || !at.Equal(c.lastTime) {
		c.payload = appendTime(c.payload, at)
		c.lastTime = at
	}
}

// isDue reports whether the segment should end although it is not full. A segment keeps growing while the previous one is being
// uploaded.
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

	// End the segment at the tick that is nearest to the end of the interval.
	return c.flushWaiters.Load() > 0 || age >= c.cfg.Interval-c.tick/2
}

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

	c.payload = nil
	c.sealed = time.Now()
	select {
	case c.payload = <-c.spare:
	default:
	}
	return nil
}

// upload is sequential, so that the store never has a segment without those before it.
func (s *session) upload(ctx context.Context, queue <-chan segment, spare chan<- []byte) error {
	u := &uploader{Shipper: s.Shipper}
	for next := range queue {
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
