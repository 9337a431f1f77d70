package listener

import (
	"errors"
	"net"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// pipeListener accepts the connections that are sent to callers.
type pipeListener struct {
	net.Listener
	callers chan net.Conn
	closed  chan struct{}
}

func (l *pipeListener) Accept() (net.Conn, error) {
	select {
	case c := <-l.callers:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *pipeListener) Close() error {
	close(l.closed)
	return nil
}

// Callers above the limit wait until another one leaves. Closing the listener ends the wait.
func TestBoundedListener(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		under := &pipeListener{callers: make(chan net.Conn, 4), closed: make(chan struct{})}
		for range cap(under.callers) {
			c, _ := net.Pipe()
			under.callers <- c
		}
		var open atomic.Int32
		ln := (&FileLimit{Most: 2, Count: func() int { return int(open.Load()) }, Full: func() {}}).Bound(under)
		ended := make(chan error)
		go func() {
			for {
				if _, err := ln.Accept(); err != nil {
					ended <- err
					return
				}
				open.Add(1)
			}
		}()
		time.Sleep(time.Minute)
		if open.Load() != 2 {
			t.Fatalf("%d were let in, want 2", open.Load())
		}
		open.Add(-1)
		time.Sleep(time.Minute)
		if open.Load() != 2 || len(under.callers) != 1 {
			t.Errorf("after one left %d are in, and %d wait", open.Load(), len(under.callers))
		}
		if err := ln.Close(); err != nil {
			t.Error(err)
		}
		if err := <-ended; !errors.Is(err, net.ErrClosed) {
			t.Errorf("Accept ended with %v", err)
		}
	})
}

func TestCountFiles(t *testing.T) { testCount(t, CountFiles) }

func testCount(t *testing.T, count func() int) {
	before := count()
	var files []*os.File
	for range 100 {
		f, err := os.Open(os.DevNull)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, f)
	}
	if n := count() - before; n < 90 || n > 110 { // other tests open files too
		t.Errorf("100 more files count as %d", n)
	}
	for _, f := range files {
		_ = f.Close()
	}
}
