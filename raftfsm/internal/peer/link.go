package peer

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"
)

const (
	dialTimeout = 5 * time.Second

	redialMin  = 50 * time.Millisecond
	redialMax  = 2 * time.Second
	redialGrow = 6 // doublings from redialMin to redialMax
)

// link is the shared connection to one node. At most one dial is in progress, and callers get the last error during the backoff.
type link struct {
	owner *Calls
	node  string

	mu       sync.Mutex
	conn     *callConn
	dialing  chan struct{} // closed when the dial in progress ends; nil: none is
	failures int
	retry    time.Time
	err      error // of the last dial
}

func (l *link) get(ctx context.Context) (*callConn, error) {
	for {
		c, wait, err := l.try()
		if c != nil || err != nil {
			return c, err
		}
		select {
		case <-wait:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// try returns a connection, a channel to wait for, or an error.
func (l *link) try() (*callConn, <-chan struct{}, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if c := l.conn; c != nil {
		if c.self == l.owner.mux.identity() && c.alive() {
			return c, nil, nil
		}
		// The connection has ended, or this node's identity has changed, as by joining a cluster. Calls in flight still complete.
		l.conn = nil
		c.retire()
	}
	switch {
	case l.dialing != nil:
		return nil, l.dialing, nil
	case time.Now().Before(l.retry):
		return nil, nil, l.err
	}

	done := make(chan struct{})
	if !l.owner.Go(func() { l.dial(done) }) {
		return nil, nil, ErrClosed
	}
	l.dialing = done
	return nil, done, nil
}

func (l *link) dial(done chan struct{}) {
	ctx, cancel := context.WithTimeout(l.owner.ctx, dialTimeout)
	defer cancel()
	c, err := l.owner.connect(ctx, l.node, l.node)
	l.mu.Lock()
	defer l.mu.Unlock()
	defer close(done)
	l.dialing = nil
	if err != nil {
		l.err = fmt.Errorf("no connection: %w", err)
		backoff := min(redialMin<<min(l.failures, redialGrow), redialMax)
		l.failures++
		l.retry = time.Now().Add(backoff/2 + rand.N(backoff))
		return
	}
	l.failures = 0
	l.conn = c
	if l.owner.ctx.Err() != nil { // Calls.Close ran during the dial, and found no connection to close
		c.close(ErrClosed)
	}
}

// resetBackoff is for a node that has just connected to this one, and so is probably back.
func (l *link) resetBackoff() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failures = 0
	l.retry = time.Time{}
}

func (l *link) end(why error) {
	l.mu.Lock()
	c := l.conn
	l.mu.Unlock()
	if c != nil {
		c.close(why)
	}
}
