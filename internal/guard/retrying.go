package guard

import (
	"errors"
	"net"
	"sync"
	"syscall"
	"time"

	"github.com/usherhq/usher/raftfsm/syserr"
)

// Retrying returns a listener whose Accept retries, with backoff, when the process is out of files or memory or one connection
// has failed. failed is told of each such error.
func Retrying(l net.Listener, failed func(error)) net.Listener {
	closed := make(chan struct{})
	return &retrying{Listener: l, failed: failed, closed: closed, close: sync.OnceFunc(func() { close(closed) })}
}

type retrying struct {
	net.Listener
	failed func(error)
	closed chan struct{}
	close  func()
}

func (l *retrying) Accept() (net.Conn, error) {
	for backoff := 5 * time.Millisecond; ; backoff = min(2*backoff, time.Second) {
		c, err := l.Listener.Accept()
		_, isSystemError := errors.AsType[syscall.Errno](err)
		worthRetrying := isSystemError && !syserr.BadSocket(err)
		if !worthRetrying {
			return c, err
		}
		l.failed(err)
		select {
		case <-l.closed:
			return nil, net.ErrClosed
		case <-time.After(backoff):
		}
	}
}

func (l *retrying) Close() error {
	l.close()
	return l.Listener.Close()
}
