//go:build linux

package kernel

import (
	"bytes"
	"io"
	"math"
	"net"
	"os"
	"syscall"
	"time"
)

const never = time.Duration(math.MaxInt64)

// conn is one end of a simulated TCP connection. Bytes arrive in order after a delay, and wait while their link is blocked.
type conn struct {
	process *Process
	peer    *conn
	addr    net.Addr
	inbox   []packet
	unread  int
	closed  bool
	broken  bool

	readBy, writeBy time.Duration // the deadlines, in true time
	reader, writer  *time.Timer   // each fires when a blocked call should check again
}

// packet carries data, or the error that ends the connection.
type packet struct {
	at   time.Duration // when it arrives; 0 for a reset, which passes even a blocked link
	data []byte
	err  error
}

func newConn(p *Process, addr net.Addr) *conn {
	return &conn{process: p, addr: addr, readBy: never, writeBy: never, reader: time.NewTimer(never), writer: time.NewTimer(never)}
}

// atOnce is a true time that has always passed.
const atOnce = 0

// arm makes a timer fire at a true time. It sets the timer outside the caller's process, whose drift must not apply.
func arm(t *time.Timer, at time.Duration) {
	if at != never {
		outside(func() { t.Reset(at - Now()) })
	}
}

func (c *conn) nextArrival() time.Duration {
	if len(c.inbox) == 0 {
		return never
	}
	isReset := c.inbox[0].at <= atOnce
	if !isReset && !c.peer.process.Host.reaches(c.process.Host) {
		return never
	}
	return c.inbox[0].at
}

func (c *conn) hasSeenPeerClose() bool {
	return c.peer.closed && Now() >= c.nextArrival() && c.inbox[0].err != nil
}

func (c *conn) isFull() bool { return c.unread >= config.SocketBuffer }

func (c *conn) armReader() { arm(c.reader, min(c.readBy, c.nextArrival())) }

func (c *conn) send(data []byte, err error) {
	to := c.peer
	to.unread += len(data)
	to.inbox = append(to.inbox, packet{Now() + latency(c.process.Host, to.process.Host), data, err})
	if len(to.inbox) == 1 {
		to.armReader()
	}
}

func (c *conn) Read(b []byte) (int, error) {
	for {
		switch {
		case c.closed:
			return 0, &net.OpError{Op: "read", Net: "tcp", Err: net.ErrClosed}
		case Now() >= c.readBy:
			return 0, &net.OpError{Op: "read", Net: "tcp", Err: os.ErrDeadlineExceeded}
		case Now() >= c.nextArrival():
			return c.take(b)
		}
		c.armReader()
		<-c.reader.C
	}
}

func (c *conn) take(b []byte) (n int, err error) {
	// The peer's writer may be waiting for the room that this read makes.
	if c.isFull() {
		arm(c.peer.writer, atOnce)
	}

	for n < len(b) && Now() >= c.nextArrival() && c.inbox[0].err == nil {
		p := &c.inbox[0]
		copied := copy(b[n:], p.data)
		n += copied
		p.data = p.data[copied:]
		if len(p.data) == 0 {
			c.inbox = c.inbox[1:]
		}
	}
	c.unread -= n
	if n == 0 {
		err = c.inbox[0].err
	}
	return n, err
}

func (c *conn) Write(b []byte) (int, error) {
	for {
		switch {
		case c.closed:
			return 0, &net.OpError{Op: "write", Net: "tcp", Err: net.ErrClosed}
		case c.broken || c.hasSeenPeerClose():
			return 0, &net.OpError{Op: "write", Net: "tcp", Err: syscall.EPIPE}
		case Now() >= c.writeBy:
			return 0, &net.OpError{Op: "write", Net: "tcp", Err: os.ErrDeadlineExceeded}
		case len(b) == 0 || c.peer.closed: // as in TCP, a write succeeds until the news of the close arrives
			return len(b), nil
		case !c.peer.isFull():
			tracePacket(c.process, c.peer.process, b)
			c.send(bytes.Clone(b), nil)
			return len(b), nil
		}
		Counters["full send buffer"]++
		arm(c.writer, c.writeBy)
		<-c.writer.C
	}
}

func (c *conn) Close() error {
	c.close()
	return nil
}

func (c *conn) close() {
	if !c.closed {
		c.closed = true
		c.inbox = nil
		c.send(nil, io.EOF)
		c.wake()
		arm(c.peer.writer, atOnce)
	}
}

func (c *conn) reset() {
	c.broken = true
	c.inbox = []packet{{err: &net.OpError{Op: "read", Net: "tcp", Err: syscall.ECONNRESET}}}
	c.wake()
}

func (c *conn) wake() {
	arm(c.reader, atOnce)
	arm(c.writer, atOnce)
}

// trueDeadline converts a deadline on the caller's clock to true time. It ignores the drift until then.
func trueDeadline(t time.Time) time.Duration {
	if t.IsZero() {
		return never
	}
	return Now() + min(max(time.Until(t), 0), 24*time.Hour)
}

func (c *conn) SetReadDeadline(t time.Time) error {
	c.readBy = trueDeadline(t)
	c.armReader()
	return nil
}

func (c *conn) SetWriteDeadline(t time.Time) error {
	c.writeBy = trueDeadline(t)
	if c.peer.isFull() {
		arm(c.writer, c.writeBy)
	}
	return nil
}

func (c *conn) SetDeadline(t time.Time) error {
	_ = c.SetReadDeadline(t)
	return c.SetWriteDeadline(t)
}

func (c *conn) LocalAddr() net.Addr  { return c.addr }
func (c *conn) RemoteAddr() net.Addr { return c.peer.addr }
