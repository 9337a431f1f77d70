package bench

import (
	"errors"
	"io"
	"net"
	"os"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/system"
)

const (
	limitWrite   = 200     // roughly the bytes that a claim of one seat takes in the log
	limitFile    = 8 << 20 // bytes of a log file, allocated before use like a segment of the Raft log
	limitSamples = 50      // samples taken at a time; the client then makes as many claims
)

// diskLimit measures a lower bound for the latency of a durable claim, without any of Usher's code. For one node, that is one
// append with fsync. For several, it is two sequential appends, the leader's and a follower's, and a round trip over loopback.
type diskLimit struct {
	logs    [2]*os.File // the leader's and the follower's
	at      int64       // where the next append goes
	conn    net.Conn    // to the follower; nil for a single node
	buf     [limitWrite]byte
	latency Histogram

	spent, cpu time.Duration // the time and CPU time of the sampling, which the benchmark subtracts
}

func limitMeans(nodes int) string {
	if nodes == 1 {
		return "one write to this disk"
	}
	return "two writes to this disk, one after the other, and a round trip"
}

func newDiskLimit(dir string, nodes int) (*diskLimit, error) {
	l := &diskLimit{latency: NewHistogram()}
	for i := range l.buf {
		l.buf[i] = 1
	}

	for i := range l.logs[:min(nodes, len(l.logs))] {
		f, err := system.ScratchFile(dir, "usher-bench-limit-")
		if err != nil {
			return nil, errors.Join(err, l.close())
		}
		l.logs[i] = f
		if err := errors.Join(system.Preallocate(f, limitFile), f.Sync()); err != nil {
			return nil, errors.Join(err, l.close())
		}
	}

	if nodes == 1 {
		return l, nil
	}
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, errors.Join(err, l.close())
	}
	defer ln.Close()
	l.conn, err = net.Dial("tcp", ln.Addr().String())
	if err != nil {
		return nil, errors.Join(err, l.close())
	}
	other, err := ln.Accept()
	if err != nil {
		return nil, errors.Join(err, l.close())
	}
	go l.follow(other)
	return l, nil
}

func (l *diskLimit) follow(c net.Conn) {
	defer c.Close()
	var buf [limitWrite]byte
	for at := int64(0); ; at = nextAppend(at) {
		if _, err := io.ReadFull(c, buf[:]); err != nil {
			return
		}
		if appendDurably(l.logs[1], buf[:], at) != nil {
			return // the other side sees the end of the connection
		}
		if _, err := c.Write(buf[:1]); err != nil {
			return
		}
	}
}

func (l *diskLimit) measure() (err error) {
	begin := time.Now()
	used := system.CPUTime()
	for i := 0; i < limitSamples && err == nil; i++ {
		start := time.Now()
		err = l.once()
		l.latency.Add(time.Since(start), 1)
	}
	l.spent += time.Since(begin)
	l.cpu += system.CPUTime() - used
	return err
}

func (l *diskLimit) once() error {
	if err := appendDurably(l.logs[0], l.buf[:], l.at); err != nil {
		return err
	}
	l.at = nextAppend(l.at)
	if l.conn == nil {
		return nil
	}
	if _, err := l.conn.Write(l.buf[:]); err != nil {
		return err
	}
	var ack [1]byte
	_, err := io.ReadFull(l.conn, ack[:])
	return err
}

func appendDurably(f *os.File, b []byte, at int64) error {
	if _, err := f.WriteAt(b, at); err != nil {
		return err
	}
	return f.Sync()
}

func nextAppend(at int64) int64 { return (at + limitWrite) % (limitFile - limitWrite) }

func (l *diskLimit) close() error {
	var errs []error
	if l.conn != nil {
		errs = append(errs, l.conn.Close())
	}
	for _, f := range l.logs {
		if f != nil {
			errs = append(errs, f.Close())
		}
	}
	return errors.Join(errs...)
}
