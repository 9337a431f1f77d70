package peer

import (
	"bufio"
	"fmt"
	"time"
)

// This file has the three goroutines of an outgoing connection: they write, read, and detect a silent peer.

func (c *callConn) write() { c.close(c.out.run()) }

// read hands replies to their callers until the connection ends.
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

// reply hands a frame to its call. If the caller has given up, the frame is dropped.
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

// watch closes the connection if calls are waiting and the peer sends nothing, not even a ping response. The peer is
// gone or stopped, or nothing from it arrives. So callers need not wait for their deadlines, and do not pile up until
// then.
func (c *callConn) watch() {
	s := silence{step: c.owner.quiet / 3}
	tick := time.NewTicker(s.step)
	defer tick.Stop()
	for {
		select {
		case <-c.done:
			return
		case <-tick.C:
		}
		waiting, drained := c.waiting()
		quiet := s.lasts(c.heard.Load())
		switch {
		case drained:
			c.close(errConnEnded)
			return
		case waiting && quiet > c.owner.silence:
			c.close(fmt.Errorf("%w for %v", errSilent, quiet.Round(time.Millisecond)))
			return
		case waiting && quiet > c.owner.quiet:
			// If the ping cannot be queued, the silence goes on and ends the connection.
			_ = c.out.put(frame{kind: callPing})
		}
	}
}

// silence measures how long a peer has sent nothing. It counts ticks and reads no clock: if this process
// itself was paused, it did not listen, and the peer's frames are still in its sockets.
type silence struct {
	step  time.Duration // between ticks
	heard uint64
	ticks time.Duration
}

// lasts is called at each tick with the value of callConn.heard. It returns how long the peer has been
// silent.
func (s *silence) lasts(heard uint64) time.Duration {
	s.ticks += s.step
	if heard != s.heard {
		s.heard = heard
		s.ticks = 0
	}
	return s.ticks
}
