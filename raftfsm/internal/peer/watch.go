package peer

import (
	"bufio"
	"fmt"
	"time"
)

func (c *callConn) write() { c.close(c.out.run()) }

func (c *callConn) read() {
	in := bufio.NewReaderSize(c.conn, 64<<10)
	for {
		f, err := readFrame(in)
		if err == nil {
			c.heard.Add(1)
			err = c.reply(&f)
		}
		if err != nil {
			c.close(err)
			return
		}
	}
}

func (c *callConn) reply(f *frame) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	call := c.calls[f.id]
	if call == nil {
		return nil
	}
	if len(call.reply)+len(f.body) > MaxReply {
		return fmt.Errorf("%w: it has more than %d bytes", errBadReply, MaxReply)
	}
	switch f.kind {
	case replyChunk:
		call.reply = append(call.reply, f.body...)
		return nil
	case replyOK:
		if call.reply == nil {
			call.reply = f.body
		} else {
			call.reply = append(call.reply, f.body...)
		}
	case replyError:
		remoteErr, rest, err := c.owner.errs.ReadError(f.body)
		if err != nil {
			return err
		}
		if len(rest) != 0 {
			return fmt.Errorf("%w: %d bytes follow its error", errBadReply, len(rest))
		}
		call.reply = nil
		call.err = remoteErr
	default:
		return fmt.Errorf("%w: its status is %d", errBadReply, f.kind)
	}
	delete(c.calls, f.id)
	close(call.done)
	return nil
}

// watch pings a peer that is silent while calls are waiting. If the silence goes on, it closes the connection, so that callers do
// not pile up until their deadlines.
func (c *callConn) watch() {
	const ticksBeforePing = 3
	s := silence{step: c.owner.quiet / ticksBeforePing}
	tick := time.NewTicker(s.step)
	defer tick.Stop()
	for {
		select {
		case <-c.done:
			return
		case <-tick.C:
		}
		hasCalls, canClose := c.waiting()
		silentFor := s.lasts(c.heard.Load())
		switch {
		case canClose:
			c.close(errConnEnded)
			return
		case hasCalls && silentFor > c.owner.silence:
			c.close(fmt.Errorf("%w for %v", errSilent, silentFor.Round(time.Millisecond)))
			return
		case hasCalls && silentFor > c.owner.quiet:
			// If the ping cannot be queued, the silence goes on and ends the connection.
			_ = c.out.put(frame{kind: callPing})
		}
	}
}

// silence measures how long a peer has sent nothing. It counts ticks and reads no clock: if this process
// itself was paused, it did not listen, and the peer's frames are still in its sockets.
type silence struct {
	step  time.Duration
	heard uint64
	total time.Duration
}

// lasts is called at each tick with callConn.heard.
func (s *silence) lasts(heard uint64) time.Duration {
	s.total += s.step
	if heard != s.heard {
		s.heard = heard
		s.total = 0
	}
	return s.total
}
