package peer

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"sync"
	"time"
)

// Layout of a frame, a request or a reply: length of the rest (4 bytes), call id (8), kind of call or status of reply (1), body,
// CRC-32C of all before it (4). Integers are little-endian.
const (
	maxFrame      = 1 << 20 // without the length itself
	lengthBytes   = 4
	kindOffset    = lengthBytes + 8
	frameHeader   = kindOffset + 1
	frameTrailer  = 4
	frameOverhead = frameHeader - lengthBytes + frameTrailer // what the length counts besides the body
	maxCallBody   = maxFrame - frameOverhead

	frameWriteTimeout = 10 * time.Second // for the other side to read what is written
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

var (
	errBadFrame  = errors.New("a frame from the other node is corrupt")
	errSlowPeer  = errors.New("the other node reads too slowly")
	errConnEnded = errors.New("the connection has ended")
)

type frame struct {
	id   uint64
	kind uint8
	body []byte
	call *pendingCall // for a request; nil for other frames
}

func readFrame(r *bufio.Reader) (f frame, err error) {
	var head [frameHeader]byte
	if _, err := io.ReadFull(r, head[:lengthBytes]); err != nil {
		return f, err
	}
	n := binary.LittleEndian.Uint32(head[:])
	if n < frameOverhead || n > maxFrame {
		return f, fmt.Errorf("%w: its length is %d bytes; want %d to %d", errBadFrame, n, frameOverhead, maxFrame)
	}

	if _, err := io.ReadFull(r, head[lengthBytes:]); err != nil {
		return f, err
	}
	body := make([]byte, int(n)-(frameHeader-lengthBytes))
	if _, err := io.ReadFull(r, body); err != nil {
		return f, err
	}

	f.id = binary.LittleEndian.Uint64(head[lengthBytes:])
	f.kind = head[kindOffset]
	f.body = body[: len(body)-frameTrailer : len(body)-frameTrailer]
	want := binary.LittleEndian.Uint32(body[len(f.body):])
	if got := frameSum(head[:], f.body); got != want {
		return f, fmt.Errorf("%w: its checksum is %08x, computed %08x", errBadFrame, want, got)
	}
	return f, nil
}

func frameSum(head, body []byte) uint32 {
	return crc32.Update(crc32.Checksum(head, castagnoli), castagnoli, body)
}

// frameWriter sends the frames of many goroutines over one connection. The queue refuses frames only once it has more than
// maxBytes, so a reply of MaxReply always fits, even behind others.
type frameWriter struct {
	conn     net.Conn
	out      *bufio.Writer
	head     [frameHeader + frameTrailer]byte
	maxBytes int
	maxQueue int

	mu     sync.Mutex
	queue  []frame
	queued int // bytes in queue
	ending bool
	closed bool
	wake   chan struct{}
}

func newFrameWriter(c net.Conn, frames, bytes int) *frameWriter {
	return &frameWriter{conn: c, out: bufio.NewWriterSize(c, 64<<10), maxQueue: frames, maxBytes: bytes, wake: make(chan struct{}, 1)}
}

// put queues all of the frames or none. Their bodies must not be changed afterwards.
func (w *frameWriter) put(fs ...frame) error {
	size := 0
	for i := range fs {
		size += frameHeader + frameTrailer + len(fs[i].body)
	}
	w.mu.Lock()
	switch {
	case w.closed || w.ending:
		w.mu.Unlock()
		return errConnEnded
	case len(w.queue)+len(fs) > w.maxQueue, w.queued > w.maxBytes:
		w.mu.Unlock()
		return errSlowPeer
	}
	w.queue = append(w.queue, fs...)
	w.queued += size
	w.mu.Unlock()
	w.signal()
	return nil
}

func (w *frameWriter) signal() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// finish ends run once all queued frames have been written.
func (w *frameWriter) finish() {
	w.mu.Lock()
	w.ending = true
	w.mu.Unlock()
	w.signal()
}

// close drops the queued frames and ends run.
func (w *frameWriter) close() {
	w.mu.Lock()
	w.closed = true
	w.queue = nil
	w.mu.Unlock()
	w.signal()
}

func (w *frameWriter) run() error {
	var batch []frame
	for {
		w.mu.Lock()
		batch, w.queue = w.queue, batch[:0]
		w.queued = 0
		ending := w.ending
		closed := w.closed
		w.mu.Unlock()
		if closed {
			return errConnEnded
		}

		if len(batch) == 0 {
			if err := w.out.Flush(); err != nil || ending {
				return err
			}
			<-w.wake
			continue
		}

		if err := w.conn.SetWriteDeadline(time.Now().Add(frameWriteTimeout)); err != nil {
			return err
		}
		for i := range batch {
			if err := w.write(&batch[i]); err != nil {
				return err
			}
		}
		clear(batch)
	}
}

func (w *frameWriter) write(f *frame) error {
	if f.call != nil && !f.call.send() {
		return nil
	}
	head := w.head[:frameHeader]
	binary.LittleEndian.PutUint32(head, uint32(frameOverhead+len(f.body)))
	binary.LittleEndian.PutUint64(head[lengthBytes:], f.id)
	head[kindOffset] = f.kind
	sum := w.head[frameHeader:]
	binary.LittleEndian.PutUint32(sum, frameSum(head, f.body))
	for _, piece := range [...][]byte{head, f.body, sum} {
		if _, err := w.out.Write(piece); err != nil {
			return err
		}
	}
	return nil
}
