package live

import (
	"bufio"
	"sync"
	"time"

	"github.com/usherhq/usher/transport/internal/dispatch"
)

// poller waits for the input of idle sockets ("parked" ones) with one goroutine and epoll. A goroutine for each would more than
// double their memory. The zero value is ready, and its methods are safe for concurrent use.
type poller struct {
	running dispatch.Workers

	mu     sync.Mutex
	events *pollEvents // nil until a socket is parked
	lastID uint64      // file descriptors cannot serve as ids, since they are reused
	parked map[uint64]parked
}

type parked struct {
	socket *socket
	resume func()
	timer  *time.Timer
}

// Takes reports whether the socket is of a kind that can be parked: one with a file descriptor, on Linux.
func (p *poller) Takes(s *socket) bool { return s.raw != nil }

// Park calls resume on another goroutine, once: when the socket has input or its peer has gone, at the deadline, or on
// Wake. Until then nobody may read. If Park returns false, the caller must wait in a read instead.
//
// The last read must have timed out, which shows that TLS holds no input either.
func (p *poller) Park(s *socket, deadline time.Time, resume func()) bool {
	if !p.Takes(s) || s.HasInput() {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.events == nil {
		e, err := newPollEvents()
		if err != nil {
			return false
		}
		p.events = e
		p.parked = map[uint64]parked{}
		p.running.Go(func() { e.run(p.wake) })
	}
	id := s.id
	if id == 0 {
		p.lastID++
		id = p.lastID
	}
	var err error
	if s.raw.Control(func(fd uintptr) { err = p.events.arm(fd, id, s.id == 0) }) != nil || err != nil {
		return false
	}
	s.id = id
	s.input = bufio.Reader{}
	p.parked[id] = parked{s, resume, time.AfterFunc(time.Until(deadline), func() { p.wake(id) })}
	return true
}

// Wake resumes a socket if it is parked. Call it after closing one, which the kernel does not report.
func (p *poller) Wake(s *socket) {
	p.mu.Lock()
	id := s.id
	p.mu.Unlock()
	p.wake(id)
}

func (p *poller) wake(id uint64) {
	p.mu.Lock()
	was, ok := p.parked[id]
	delete(p.parked, id)
	p.mu.Unlock()
	if ok {
		was.timer.Stop()
		was.socket.makeInput()
		p.running.Go(was.resume)
	}
}

// Len returns how many sockets are parked.
func (p *poller) Len() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.parked)
}

// Close ends the goroutine. All sockets must have ended.
func (p *poller) Close() {
	p.mu.Lock()
	e := p.events
	p.events = nil
	p.mu.Unlock()
	if e != nil {
		e.close()
	}
	p.running.Wait()
}
