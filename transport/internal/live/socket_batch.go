package live

import (
	"encoding/binary"
	"math"
	"sync"
	"time"

	"github.com/gorilla/websocket"
)

// writeBatch gathers frames for one socket, and sends them with as few system calls as possible. After an error it drops all
// frames, and Flush returns the error.
type writeBatch struct {
	to       *socket
	timeout  time.Duration
	deadline time.Time // zero until a write may have to wait
	gathered []byte    // whole frames, so that a control frame can be sent between two writes
	err      error

	unsent []byte           // what the kernel has not taken yet of the current write
	try    func(fd uintptr) // a field, so that writes do not allocate
}

// Batch begins a batch, which must be flushed. Its frames together may wait for the client as long as timeout.
func (s *socket) Batch(timeout time.Duration) *writeBatch {
	b := batches.Get().(*writeBatch)
	b.to = s
	b.SetTimeout(timeout)
	return b
}

// Add adds a frame whose payload is the concatenation of chunks. It may block, and does not keep the chunks.
func (b *writeBatch) Add(kind int, chunks ...[]byte) {
	size := 0
	for _, chunk := range chunks {
		size += len(chunk)
	}
	if len(b.gathered)+maxFrameHeader+size > SocketBufferSize {
		b.send(nil)
	}

	// The part of a frame that exceeds the buffer is sent without copying.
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

func (b *writeBatch) Flush() error {
	b.send(nil)
	err := b.err
	b.to = nil
	b.err = nil
	batches.Put(b)
	return err
}

const (
	finalBit       = 0x80
	maxFrameHeader = 10 // bytes
)

// appendFrameHeader follows RFC 6455, section 5.2.
func appendFrameHeader(to []byte, kind, size int) []byte {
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

// write requires the socket's mu.
func (b *writeBatch) write(data []byte) {
	// The kernel nearly always takes everything at once, which saves the timer of a deadline.
	if b.err == nil && len(data) > 0 && b.to.plain {
		b.unsent = data
		b.err = b.to.raw.Control(b.try)
		data = b.unsent
		b.unsent = nil
	}
	if b.err != nil || len(data) == 0 {
		return
	}

	// The batch's timeout starts with the first write that has to wait.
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

// Write sends the library's handshake or control frame, and extends its deadline by the time that it waits for a batch. Otherwise
// a pong during a long response would time out, and end the connection.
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

// SetWriteDeadline applies to Write, and not to a batch.
func (s *socket) SetWriteDeadline(t time.Time) error {
	s.deadline = t
	return nil
}

func (s *socket) CloseWrite() error {
	if half, ok := s.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}
