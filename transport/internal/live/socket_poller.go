package live

import (
	"bufio"
	"sync"
	"time"

	"github.com/usherhq/usher/transport/internal/dispatch"
)

// poller waits for the input of all parked sockets with epoll, since a goroutine for each would more than double their memory.
// The zero value is ready, and its methods are safe for concurrent use.
type poller struct {
	running dispatch.Workers

	// mu guards these fields, and the id of every socket.
	mu     sync.Mutex
	events *pollEvents // the epoll instance; nil until a socket is parked
	lastID uint64      // file descriptors cannot serve as ids, since they are reused
	parked map[uint64]parked
}

type parked struct {
	socket *socket
	resume func()
	timer  *time.Timer // wakes the socket at its read deadline
}

func (p *poller) Takes(s *socket) bool { return s.raw != nil }

// Park calls resume on another goroutine, once: when the socket has input or its peer has gone, at the deadline, or on
// Wake. Until then nobody may read. If Park returns false, the caller must wait in a read instead.
//
// Call Park only after a read has timed out. TLS can buffer input that epoll does not see, and the timeout shows that it has none.
func (p *poller) Park(s *socket, deadline time.Time, resume func()) bool {
	if !p.Takes(s) || s.HasInput() {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.events == nil {
		events, err := newPollEvents()
		if err != nil {
			return false
		}
		p.events = events
		p.parked = map[uint64]parked{}
		p.running.Go(func() { events.run(p.wake) })
	}

	// A socket keeps its id and its registration once it has been parked.
	id := s.id
	isFirstTime := id == 0
	if isFirstTime {
		p.lastID++
		id = p.lastID
	}
	var armErr error
	controlErr := s.raw.Control(func(fd uintptr) { armErr = p.events.arm(fd, id, isFirstTime) })
	if controlErr != nil || armErr != nil {
		return false
	}

	s.id = id
	s.input = bufio.Reader{} // frees the empty input buffer
	timer := time.AfterFunc(time.Until(deadline), func() { p.wake(id) })
	p.parked[id] = parked{socket: s, resume: resume, timer: timer}
	return true
}

// Wake resumes a socket if it is parked. Call it after closing a socket, which the kernel does not report.
func (p *poller) Wake(s *socket) {
	p.mu.Lock()
	id := s.id
	p.mu.Unlock()
	p.wake(id)
}

// wake may be called for input, the deadline and Wake at once. Only the first finds the socket parked.
func (p *poller) wake(id uint64) {
	p.mu.Lock()
	entry, wasParked := p.parked[id]
	delete(p.parked, id)
	p.mu.Unlock()
	if wasParked {
		entry.timer.Stop()
		entry.socket.makeInput()
		p.running.Go(entry.resume)
	}
}

func (p *poller) Len() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.parked)
}

// Close requires all sockets to have ended.
func (p *poller) Close() {
	p.mu.Lock()
	events := p.events
	p.events = nil
	p.mu.Unlock()
	if events != nil {
		events.close()
	}
	p.running.Wait()
}
