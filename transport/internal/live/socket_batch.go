package live

import (
	"encoding/binary"
	"math"
	"sync"
	"time"

	"github.com/gorilla/websocket"
)

const (
	finalBit       = 0x80 // the message has no further fragments
	maxFrameHeader = 10   // bytes
)

// appendFrameHeader appends the header of a frame with size bytes of payload (RFC 6455, section 5.2).
func appendFrameHeader(to []byte, kind, size int) []byte {
	to = append(to, finalBit|byte(kind))
	switch {
	case size < 126:
		return append(to, byte(size))
	case size <= math.MaxUint16:
		return binary.BigEndian.AppendUint16(append(to, 126), uint16(size))
	}
	return binary.BigEndian.AppendUint64(append(to, 127), uint64(size))
}

// writeBatch gathers frames for one socket at a time, and sends them with as few system calls as possible. After an error it
// drops all frames, and Flush returns the error.
type writeBatch struct {
	to       *socket
	timeout  time.Duration
	deadline time.Time // zero until a write may have to wait
	gathered []byte    // whole frames, so that a control frame can be sent between two writes
	err      error

	unsent []byte           // of the current write
	try    func(fd uintptr) // sends what the kernel takes of unsent at once; a field, so that writes do not allocate
}

var batches = sync.Pool{New: func() any {
	b := &writeBatch{gathered: make([]byte, 0, SocketBufferSize)}
	b.try = func(fd uintptr) { b.unsent = b.unsent[sendWithoutWaiting(fd, b.unsent):] }
	return b
}}

// Batch begins a batch, which must be flushed. Its frames together may wait for the client as long as timeout.
func (s *socket) Batch(timeout time.Duration) *writeBatch {
	b := batches.Get().(*writeBatch)
	b.to = s
	b.SetTimeout(timeout)
	return b
}

// SetTimeout gives the rest of the batch a new timeout.
func (b *writeBatch) SetTimeout(timeout time.Duration) {
	b.timeout = timeout
	b.deadline = time.Time{}
}

// Add adds a frame whose payload is all parts. kind is a message type of package websocket. Add may block, and does not
// keep the parts.
func (b *writeBatch) Add(kind int, parts ...[]byte) {
	size := 0
	for _, part := range parts {
		size += len(part)
	}
	if len(b.gathered)+maxFrameHeader+size > SocketBufferSize {
		b.send(nil)
	}
	b.gathered = appendFrameHeader(b.gathered, kind, size)
	for i, part := range parts {
		n := min(len(part), SocketBufferSize-len(b.gathered))
		b.gathered = append(b.gathered, part[:n]...)
		if n < len(part) {
			b.send(part[n:], parts[i+1:]...)
			return
		}
	}
}

// Flush sends what was gathered, and ends the batch.
func (b *writeBatch) Flush() error {
	b.send(nil)
	err := b.err
	b.to = nil
	b.err = nil
	batches.Put(b)
	return err
}

// send sends what was gathered, and then the rest of its last frame.
func (b *writeBatch) send(rest []byte, more ...[]byte) {
	if len(b.gathered) == 0 {
		return
	}
	b.to.mu.Lock()
	defer b.to.mu.Unlock()
	if b.err == nil {
		b.err = b.to.failed
	}
	b.write(b.gathered)
	b.gathered = b.gathered[:0]
	b.write(rest)
	for _, part := range more {
		b.write(part)
	}
}

// write sets a deadline only if the kernel does not take everything at once. That saves a timer for nearly every frame.
func (b *writeBatch) write(data []byte) {
	if b.err == nil && len(data) > 0 && b.to.plain {
		b.unsent = data
		b.err = b.to.raw.Control(b.try)
		data = b.unsent
		b.unsent = nil
	}
	if b.err != nil || len(data) == 0 {
		return
	}
	if b.deadline.IsZero() {
		b.deadline = time.Now().Add(b.timeout)
	}
	_, b.err = b.to.writeBy(b.deadline, data)
}

// writeBy writes with a deadline. The caller holds mu.
func (s *socket) writeBy(deadline time.Time, data []byte) (n int, err error) {
	if s.failed == nil {
		s.failed = s.Conn.SetWriteDeadline(deadline)
	}
	if s.failed == nil {
		n, s.failed = s.Conn.Write(data)
	}
	return n, s.failed
}

// Write sends the library's response to the handshake, or one control frame. The time that it waits for a batch does not
// count, or a client that pings during a long response would lose its connection.
func (s *socket) Write(data []byte) (int, error) {
	deadline := s.deadline
	called := time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	if !deadline.IsZero() {
		deadline = deadline.Add(time.Since(called))
	}
	n, err := s.writeBy(deadline, data)
	if n > 0 && data[0] == finalBit|websocket.CloseMessage {
		s.failed = websocket.ErrCloseSent
	}
	return n, err
}

// SetWriteDeadline sets the deadline of the next Write. It does not change that of a batch.
func (s *socket) SetWriteDeadline(t time.Time) error {
	s.deadline = t
	return nil
}

// CloseWrite closes the sending side if the connection can do that.
func (s *socket) CloseWrite() error {
	if half, ok := s.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}
