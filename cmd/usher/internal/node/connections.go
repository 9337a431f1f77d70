package node

import (
	"log/slog"
	"net"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// FilesWanted is how many files, including sockets, a node may need at once: 50,000
	// websockets, which is the most that it accepts, and 10,000 for everything else.
	FilesWanted = 60_000
	// filesKept is how many files of a lower limit are reserved for the node itself, at most half of them. Without
	// them the log could not open its next file, and the node would have to stop.
	filesKept = 2000
)

// boundConnections lets callers wait while too many files are open, if the process may open fewer than FilesWanted, and logs
// a warning. Go has already raised the soft limit to the hard one. A listener may be nil.
func boundConnections(log *slog.Logger, all ...net.Listener) []net.Listener {
	var limit unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_NOFILE, &limit); err != nil || limit.Cur >= FilesWanted {
		return all
	}
	callers := connectionsWithin(int(limit.Cur))
	log.Warn("usher: the limit on open files is low, so fewer callers can be connected at once: raise it (systemd: LimitNOFILE=, containers: ulimits, shell: ulimit -n)",
		"limit", limit.Cur, "wanted", FilesWanted, "callers", callers)
	files := &openFiles{most: callers, count: countFiles}
	for i, ln := range all {
		if ln != nil {
			all[i] = newBoundedListener(ln, files)
		}
	}
	return all
}

func connectionsWithin(limit int) int { return limit - min(limit/2, filesKept) }

// openFiles bounds the files, sockets included, that are open when a caller is let in. It counts them only now and then, so
// that connections need not tell when they are closed: a wrapper around each would slow down all that is sent.
type openFiles struct {
	most  int
	count func() int

	mu   sync.Mutex
	upTo int // the last count, and one for each caller let in since
}

// take reports whether there is room for one more caller.
func (f *openFiles) take() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.upTo >= f.most {
		f.upTo = f.count()
	}
	if f.upTo >= f.most {
		return false
	}
	f.upTo++
	return true
}

// countFiles returns how many files this process has open, 0 if the kernel does not tell.
func countFiles() int {
	dir, err := os.Open("/proc/self/fd")
	if err != nil {
		return 0
	}
	defer dir.Close()
	names, _ := dir.Readdirnames(0)
	return len(names)
}

// pollInterval is how long callers wait between two polls for room.
const pollInterval = 50 * time.Millisecond

// boundedListener leaves callers in the kernel's queue while there is no room for them.
type boundedListener struct {
	net.Listener
	files  *openFiles
	closed chan struct{}
	close  func() error
}

func newBoundedListener(ln net.Listener, files *openFiles) *boundedListener {
	l := &boundedListener{Listener: ln, files: files, closed: make(chan struct{})}
	l.close = sync.OnceValue(func() error {
		close(l.closed)
		return ln.Close()
	})
	return l
}

// Accept waits until a connection may be opened, then for a caller.
func (l *boundedListener) Accept() (net.Conn, error) {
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
func (l *boundedListener) Close() error { return l.close() }
