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

	// The backoff after a failed dial doubles from redialMin up to redialMax.
	redialMin  = 50 * time.Millisecond
	redialMax  = 2 * time.Second
	redialGrow = 6 // doublings from redialMin to redialMax
)

// link is the connection to one node, or the attempt to make it. All calls from this node to that one share the connection, and the
// link replaces it when it breaks. At most one dial is in progress. After a failed dial the next one waits for a moment, and
// callers get the last error until then.
type link struct {
	owner *Calls
	node  string

	mu       sync.Mutex
	conn     *callConn     // nil if there is no connection
	dialing  chan struct{} // closed when the dial in progress ends; nil: none is
	failures int           // the failed dials in a row
	retry    time.Time     // no dial before this time
	err      error         // of the last dial
}

// get returns a connection that works, as far as is known.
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

// try returns a connection, or a channel to wait for, or the last error if the next dial is not due.
func (l *link) try() (*callConn, <-chan struct{}, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if c := l.conn; c != nil {
		if c.self == l.owner.mux.identity() && c.alive() {
			return c, nil, nil
		}
		// The connection has ended, or this node has changed its identity since it was made, for example by joining a cluster.
		// retire lets the calls in flight complete, and has the connection closed afterwards.
		l.conn = nil
		c.retire()
	}
	switch {
	case l.dialing != nil:
		return nil, l.dialing, nil
	case time.Now().Before(l.retry):
		return nil, nil, l.err
	}

	// Start a dial, which all callers share.
	done := make(chan struct{})
	if !l.owner.Go(func() { l.dial(done) }) {
		return nil, nil, ErrClosed
	}
	l.dialing = done
	return nil, done, nil
}

// dial connects to the node, records the connection or the backoff, and closes done.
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
		l.retry = time.Now().Add(backoff/2 + rand.N(backoff)) // a random time of 0.5 to 1.5 times the backoff
		return
	}
	l.failures = 0
	l.conn = c
	if l.owner.ctx.Err() != nil { // Calls.Close ran during the dial, and found no connection to close
		c.close(ErrClosed)
	}
}

// resetBackoff lets the next call dial at once. The node has just connected to this one, so it is probably back.
func (l *link) resetBackoff() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failures = 0
	l.retry = time.Time{}
}

// end closes the connection. After Calls.Close no other is made.
func (l *link) end(why error) {
	l.mu.Lock()
	c := l.conn
	l.mu.Unlock()
	if c != nil {
		c.close(why)
	}
}
