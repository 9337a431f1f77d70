package listener

import (
	"net"
	"sync"
	"time"
)

// FileLimit stops accepting connections while the process has too many open files. It is not told of closed connections, because
// a wrapper around each would slow down every write. It counts the files anew whenever its estimate reaches the limit.
type FileLimit struct {
	Most  int
	Count func() int
	Full  func() // is called at the limit, to close connections that can be spared

	mu       sync.Mutex
	estimate int // the last count, plus one for each connection allowed since
}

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

type limitedListener struct {
	net.Listener
	files  *FileLimit
	closed chan struct{}
	close  func() error
}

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
