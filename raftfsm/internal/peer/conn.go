package peer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
)

// The status of a reply.
const (
	replyOK    = 0
	replyError = 1 // the body is an error, see Errors
	replyChunk = 2 // a chunk of a reply that is longer than a frame; more follows

	chunkBytes = 512 << 10
	// MaxReply bounds a reply in all its chunks, in bytes.
	MaxReply = 64 << 20
)

var (
	errOtherNode = errors.New("a different node responded")
	errSilent    = errors.New("the other node sent nothing")
	errTooMany   = errors.New("too many calls to the other node are waiting for a response")
	errBadReply  = errors.New("the reply is not valid")
)

type pendingCall struct {
	state atomic.Uint32
	done  chan struct{} // closed when reply and err are set
	reply []byte
	err   error
}

const (
	callQueued    = 0
	callSent      = 1
	callAbandoned = 2 // its caller gave up before it was sent
)

// send returns false if the caller has given up, and the request must not be sent.
func (c *pendingCall) send() bool { return c.state.CompareAndSwap(callQueued, callSent) }

// callConn is the caller's end of a connection.
type callConn struct {
	owner *Calls
	conn  net.Conn
	self  Identity // this node's identity when it made the connection
	to    Identity
	out   *frameWriter

	// heard lets watch detect a silent peer. Each received frame increments it, and so does the first call after an idle time, so
	// that idling does not count as silence.
	heard atomic.Uint64

	mu         sync.Mutex
	calls      map[uint64]*pendingCall
	lastCallID uint64
	err        error // why it is closed
	retired    bool  // takes no new calls, and watch closes it after the last response
	done       chan struct{}
}

func (c *callConn) alive() bool {
	select {
	case <-c.done:
		return false
	default:
		return true
	}
}

func (c *callConn) call(ctx context.Context, kind uint8, body []byte) ([]byte, error) {
	id, call, err := c.begin(kind, body)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	select {
	case <-call.done:
		return call.reply, call.err
	case <-ctx.Done():
	}

	// A request that is still queued is withdrawn, and so was certainly not sent.
	c.mu.Lock()
	delete(c.calls, id)
	c.mu.Unlock()
	if call.state.CompareAndSwap(callQueued, callAbandoned) {
		return nil, fmt.Errorf("%w: %w", ErrNotSent, ctx.Err())
	}
	select {
	case <-call.done:
		return call.reply, call.err
	default:
		return nil, fmt.Errorf("%w: %w", ErrBroken, ctx.Err())
	}
}

func (c *callConn) begin(kind uint8, body []byte) (uint64, *pendingCall, error) {
	call := &pendingCall{done: make(chan struct{})}
	c.mu.Lock()
	switch {
	case c.err != nil:
		err := c.err
		c.mu.Unlock()
		return 0, nil, err
	case len(c.calls) >= maxCallsInFlight:
		c.mu.Unlock()
		return 0, nil, fmt.Errorf("%w: %w", ErrOverload, errTooMany)
	}

	if len(c.calls) == 0 {
		c.heard.Add(1)
	}
	c.lastCallID++
	id := c.lastCallID
	c.calls[id] = call
	c.mu.Unlock()
	if err := c.out.put(frame{id: id, kind: kind, body: body, call: call}); err != nil {
		c.mu.Lock()
		delete(c.calls, id)
		c.mu.Unlock()
		return 0, nil, err
	}
	return id, call, nil
}

func (c *callConn) retire() {
	c.mu.Lock()
	c.retired = true
	c.mu.Unlock()
}

func (c *callConn) waiting() (hasCalls, canClose bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.calls) > 0, c.retired && len(c.calls) == 0
}

// close fails each call with ErrNotSent or ErrBroken.
func (c *callConn) close(why error) {
	if !c.fail(why) {
		return
	}
	c.conn.Close() // with TLS it may have to wait for the other side
}

// fail returns false if the connection has failed before.
func (c *callConn) fail(why error) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil {
		return false
	}
	c.err = why
	c.out.close()
	close(c.done)
	for _, call := range c.calls {
		call.err = fmt.Errorf("%w: %w", ErrBroken, why)
		if call.state.CompareAndSwap(callQueued, callAbandoned) {
			call.err = fmt.Errorf("%w: %w", ErrNotSent, why)
		}
		call.reply = nil
		close(call.done)
	}
	clear(c.calls)
	return true
}
