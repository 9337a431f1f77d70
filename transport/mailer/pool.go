package mailer

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"
)

// idleTimeout is short, because firewalls silently drop idle connections, and the next message would hang.
const idleTimeout = 30 * time.Second

// pool limits and reuses connections, because providers limit both connections and logins.
type pool struct {
	server      *server
	busy        chan struct{}
	idleTimeout time.Duration

	mu     sync.Mutex
	idle   []*idleConnection // the most recently used is last
	closed bool
}

type idleConnection struct {
	*connection
	expiry *time.Timer
}

func newPool(s *server, size int) *pool {
	return &pool{server: s, busy: make(chan struct{}, size), idleTimeout: idleTimeout}
}

func (p *pool) deliver(ctx context.Context, to string, message []byte) error {
	if err := p.acquire(ctx); err != nil {
		return err
	}
	defer p.release()

	// Servers close connections that are idle or have carried many messages, so a reused one may fail.
	if c := p.take(); c != nil {
		mayRetry, err := p.sendOver(ctx, c, to, message)
		if !mayRetry || ctx.Err() != nil {
			return err
		}
	}
	c, err := p.server.connect(ctx)
	if err != nil {
		return err
	}
	_, err = p.sendOver(ctx, c, to, message)
	return err
}

// sendOver sends a message, and pools c unless it has failed. mayRetry is false from the DATA step on, when the server may have
// the message already.
func (p *pool) sendOver(ctx context.Context, c *connection, to string, message []byte) (mayRetry bool, err error) {
	lastStep, err := c.send(ctx, p.server.from, to, message)
	if err == nil || isRejection(err) {
		p.put(c)
		return false, err
	}
	return lastStep != stepData, err
}

// check opens a new connection, since an old one says nothing about the present password.
func (p *pool) check(ctx context.Context) error {
	if err := p.acquire(ctx); err != nil {
		return err
	}
	defer p.release()
	if old := p.take(); old != nil {
		old.quit() // to stay within the limit
	}
	c, err := p.server.connect(ctx)
	if err != nil {
		return err
	}
	defer c.quit()
	return c.checkSender(ctx, p.server.from)
}

func (p *pool) acquire(ctx context.Context) error {
	select {
	case p.busy <- struct{}{}:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("all connections to the mail server are busy: %w", ctx.Err())
	}
}

func (p *pool) release() { <-p.busy }

// take returns an idle connection, which may be dead, or nil.
func (p *pool) take() *connection {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.idle) == 0 {
		return nil
	}
	last := p.idle[len(p.idle)-1]
	p.idle = p.idle[:len(p.idle)-1]
	last.expiry.Stop()
	return last.connection
}

func (p *pool) put(c *connection) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		c.abort()
		return
	}
	idle := &idleConnection{connection: c}
	idle.expiry = time.AfterFunc(p.idleTimeout, func() {
		if p.remove(idle) {
			c.quit()
		}
	})
	p.idle = append(p.idle, idle)
}

// remove returns false if the connection has been taken meanwhile.
func (p *pool) remove(c *idleConnection) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.Index(p.idle, c)
	if i >= 0 {
		p.idle = slices.Delete(p.idle, i, i+1)
	}
	return i >= 0
}

func (p *pool) close() {
	p.mu.Lock()
	p.closed = true
	p.mu.Unlock()
	var quitting sync.WaitGroup
	for c := p.take(); c != nil; c = p.take() {
		quitting.Go(c.quit)
	}
	quitting.Wait()
}
