package listener

import (
	"net"
	"sync"
	"time"
)

// FileLimit stops accepting connections while the process has too many open files and sockets. It counts them only now and then,
// so that connections need not tell when they are closed: a wrapper around each would slow down all that is sent.
type FileLimit struct {
	Most  int        // the maximum number of open files
	Count func() int // CountFiles, except in tests
	Full  func()     // makes room

	mu   sync.Mutex
	upTo int // the last count, and one for each caller let in since
}

// take reports whether there is room for one more caller.
func (f *FileLimit) take() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.upTo >= f.Most {
		f.upTo = f.Count()
	}
	if f.upTo >= f.Most {
		f.Full()
		return false
	}
	f.upTo++
	return true
}

// pollInterval is how long callers wait between two polls for room.
const pollInterval = 50 * time.Millisecond

// Bound returns a listener that leaves callers in the kernel's queue while there is no room for them.
func (f *FileLimit) Bound(ln net.Listener) net.Listener {
	l := &limitedListener{Listener: ln, files: f, closed: make(chan struct{})}
	l.close = sync.OnceValue(func() error {
		close(l.closed)
		return ln.Close()
	})
	return l
}

type limitedListener struct {
	net.Listener
	files  *FileLimit
	closed chan struct{}
	close  func() error
}

// Accept waits until a connection may be opened, then for a caller.
func (l *limitedListener) Accept() (net.Conn, error) {
	for !l.files.take() {
		select {
		case <-l.closed:
			return nil, net.ErrClosed
		case <-time.After(pollInterval):
		}
	}
	return l.Listener.Accept()
}

// Close also ends an Accept that waits for room.
func (l *limitedListener) Close() error { return l.close() }
