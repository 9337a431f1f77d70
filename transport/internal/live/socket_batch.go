package live

import (
	"encoding/binary"
	"math"
	"sync"
	"time"

	"github.com/gorilla/websocket"
)

// This file writes websocket frames to a socket. The connection's writer gathers all that is due in a writeBatch, which usually
// sends it with one system call. The websocket library writes only the handshake and control frames, through socket.Write, possibly
// from another goroutine. socket.mu keeps the two from interleaving within a frame.

// writeBatch gathers frames for one socket at a time, and sends them with as few system calls as possible. After an error it
// drops all frames, and Flush returns the error.
type writeBatch struct {
	to       *socket
	timeout  time.Duration
	deadline time.Time // zero until a write may have to wait
	gathered []byte    // whole frames, so that a control frame can be sent between two writes
	err      error

	unsent []byte           // what the kernel has not taken yet of the current write
	try    func(fd uintptr) // sends what the kernel takes of unsent at once; a field, so that writes do not allocate
}

// Batch begins a batch, which must be flushed. Its frames together may wait for the client as long as timeout.
func (s *socket) Batch(timeout time.Duration) *writeBatch {
	b := batches.Get().(*writeBatch)
	b.to = s
	b.SetTimeout(timeout)
	return b
}

// Add adds a frame whose payload is the concatenation of chunks. kind is a message type of package websocket. Add may block, and does
// not keep the chunks.
func (b *writeBatch) Add(kind int, chunks ...[]byte) {
	// If the frame does not fit behind the gathered frames, send them first.
	size := 0
	for _, chunk := range chunks {
		size += len(chunk)
	}
	if len(b.gathered)+maxFrameHeader+size > SocketBufferSize {
		b.send(nil)
	}

	// Copy the frame into the buffer. If it is larger than the buffer, send it now, and its rest without copying.
	b.gathered = appendFrameHeader(b.gathered, kind, size)
	for i, chunk := range chunks {
		fits := min(len(chunk), SocketBufferSize-len(b.gathered))
		b.gathered = append(b.gathered, chunk[:fits]...)
		if fits < len(chunk) {
			b.send(chunk[fits:], chunks[i+1:]...)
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

const (
	finalBit       = 0x80 // the message has no further fragments
	maxFrameHeader = 10   // bytes
)

// appendFrameHeader appends the header of a frame with size bytes of payload (RFC 6455, section 5.2).
func appendFrameHeader(to []byte, kind, size int) []byte {
	// The second byte is the size itself, or one of these markers for a size that follows.
	const (
		size16Follows = 126
		size64Follows = 127
	)
	to = append(to, finalBit|byte(kind))
	switch {
	case size < size16Follows:
		return append(to, byte(size))
	case size <= math.MaxUint16:
		return binary.BigEndian.AppendUint16(append(to, size16Follows), uint16(size))
	}
	return binary.BigEndian.AppendUint64(append(to, size64Follows), uint64(size))
}

var batches = sync.Pool{New: func() any {
	b := &writeBatch{gathered: make([]byte, 0, SocketBufferSize)}
	b.try = func(fd uintptr) { b.unsent = b.unsent[sendWithoutWaiting(fd, b.unsent):] }
	return b
}}

// SetTimeout gives the rest of the batch a new timeout.
func (b *writeBatch) SetTimeout(timeout time.Duration) {
	b.timeout = timeout
	b.deadline = time.Time{}
}

// send sends the gathered bytes. If they end within a frame, rest and more are the remainder of that frame.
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
	for _, chunk := range more {
		b.write(chunk)
	}
}

// write writes data to the socket, unless the batch has failed. The caller holds the socket's mu.
func (b *writeBatch) write(data []byte) {
	// First offer the data to the kernel without waiting. It nearly always takes everything, which saves the timer of a deadline.
	if b.err == nil && len(data) > 0 && b.to.plain {
		b.unsent = data
		b.err = b.to.raw.Control(b.try)
		data = b.unsent
		b.unsent = nil
	}
	if b.err != nil || len(data) == 0 {
		return
	}

	// The rest has to wait for the client. The batch's timeout starts with the first such write.
	if b.deadline.IsZero() {
		b.deadline = time.Now().Add(b.timeout)
	}
	_, b.err = b.to.writeBy(b.deadline, data)
}

// writeBy writes with a deadline. After one failure, all later writes fail too. The caller holds s.mu.
func (s *socket) writeBy(deadline time.Time, data []byte) (n int, err error) {
	if s.failed == nil {
		s.failed = s.Conn.SetWriteDeadline(deadline)
	}
	if s.failed == nil {
		n, s.failed = s.Conn.Write(data)
	}
	return n, s.failed
}

// Write sends the library's response to the handshake, or one control frame. It may first have to wait while a batch is written, and
// extends its deadline by that time. Otherwise the pong to a client that pings during a long response would time out, and end the
// connection.
func (s *socket) Write(data []byte) (int, error) {
	deadline := s.deadline
	called := time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	if !deadline.IsZero() {
		deadline = deadline.Add(time.Since(called))
	}
	n, err := s.writeBy(deadline, data)
	sentClose := n > 0 && data[0] == finalBit|websocket.CloseMessage
	if sentClose {
		s.failed = websocket.ErrCloseSent
	}
	return n, err
}

// SetWriteDeadline sets the deadline of the next Write. It does not change the deadline of a batch.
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
