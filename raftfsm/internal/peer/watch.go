package peer

import (
	"bufio"
	"fmt"
	"time"
)

// This file has the three goroutines of a connection over which this node calls another: they write requests, read replies, and
// detect a silent peer. Each message is a frame with the id of its call. A long reply comes in several frames.

// write sends the queued frames until the connection ends.
func (c *callConn) write() { c.close(c.out.run()) }

// read hands replies to their callers until the connection ends.
func (c *callConn) read() {
	in := bufio.NewReaderSize(c.conn, 64<<10)
	for {
		f, err := readFrame(in)
		if err == nil {
			c.heard.Add(1) // tells watch that the peer is alive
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

// watch detects a peer that sends nothing while calls are waiting. It first pings the peer, and closes the connection if even the
// ping gets no response. Callers thus need not wait for their deadlines, and do not pile up until then. watch also closes a
// connection that has been replaced, once its last call is complete.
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
		case canClose: // the connection has been replaced, and its last call is complete
			c.close(errConnEnded)
			return
		case hasCalls && silentFor > c.owner.silence: // the limit for closing
			c.close(fmt.Errorf("%w for %v", errSilent, silentFor.Round(time.Millisecond)))
			return
		case hasCalls && silentFor > c.owner.quiet: // the lower limit, for a ping
			// If the ping cannot be queued, the silence goes on and ends the connection.
			_ = c.out.put(frame{kind: callPing})
		}
	}
}

// silence measures how long a peer has sent nothing. It counts ticks and reads no clock: if this process
// itself was paused, it did not listen, and the peer's frames are still in its sockets.
type silence struct {
	step  time.Duration // the time between two ticks
	heard uint64        // callConn.heard at the last tick
	total time.Duration // the sum of the steps since heard last changed
}

// lasts is called at each tick with the value of callConn.heard. It returns how long the peer has been
// silent.
func (s *silence) lasts(heard uint64) time.Duration {
	s.total += s.step
	if heard != s.heard {
		s.heard = heard
		s.total = 0
	}
	return s.total
}
