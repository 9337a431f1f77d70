package listener

import (
	"net"
	"sync"
	"time"
)

// FileLimit stops accepting connections while the process has too many open files and sockets.
//
// It is not told when a connection is closed, because a wrapper around each connection would slow down every write. Instead it keeps
// an estimate that only grows, and counts the files anew whenever that estimate reaches the limit.
type FileLimit struct {
	Most  int        // the maximum number of open files
	Count func() int // returns the number of open files, as CountFiles does
	Full  func()     // is called at the limit, to close connections that can be spared

	mu       sync.Mutex
	estimate int // the last count, plus one for each connection allowed since
}

// take reports whether there is room for one more connection. If so, it counts that connection.
func (f *FileLimit) take() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.estimate >= f.Most {
		f.estimate = f.Count()
	}
	if f.estimate >= f.Most {
		f.Full()
		return false
	}
	f.estimate++
	return true
}

// pollInterval is how long a full listener waits before it checks for room again.
const pollInterval = 50 * time.Millisecond

// Bound returns a listener that leaves new connections in the kernel's queue while there is no room for them.
func (f *FileLimit) Bound(ln net.Listener) net.Listener {
	l := &limitedListener{Listener: ln, files: f, closed: make(chan struct{})}
	l.close = sync.OnceValue(func() error {
		close(l.closed)
		return ln.Close()
	})
	return l
}

// limitedListener is a listener that obeys a FileLimit.
type limitedListener struct {
	net.Listener
	files  *FileLimit
	closed chan struct{}
	close  func() error
}

// Accept waits until there is room for a connection, and then for a client.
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
