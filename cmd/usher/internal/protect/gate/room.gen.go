// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"context"
	"errors"
	"sync/atomic"
	"time"
)

// roomMaxAge bounds how often requests without a permit make the gate call Usher.
const roomMaxAge = time.Second

type roomStatus struct {
	err        error // of the calls; the other fields are then empty
	hasSpace   bool  // anybody who joins would be admitted at once
	isOver     bool  // the event is cancelled, or its sale has ended
	returnURLs []string

	read time.Time
}

// roomCache reads the room's status on demand, one call at a time.
type roomCache struct {
	usher   *usher
	latest  atomic.Pointer[roomStatus]
	reading chan struct{} // has an element during a call
}

func (c *roomCache) status(ctx context.Context) *roomStatus {
	if s := c.fresh(); s != nil {
		return s
	}
	select {
	case c.reading <- struct{}{}:
		defer func() { <-c.reading }()
	case <-ctx.Done():
		return &roomStatus{err: ctx.Err()}
	}
	if s := c.fresh(); s != nil {
		return s
	}
	s := c.usher.roomStatus(context.WithoutCancel(ctx)) // other requests wait for it too
	s.read = time.Now()
	c.latest.Store(&s)
	return &s
}

func (c *roomCache) fresh() *roomStatus {
	s := c.latest.Load()
	if s == nil || time.Since(s.read) >= roomMaxAge {
		return nil
	}
	return s
}

// noteJoin forgets that the room has space, since the visitor may have taken the last place.
func (c *roomCache) noteJoin() {
	if s := c.latest.Load(); s != nil && s.hasSpace {
		c.latest.CompareAndSwap(s, nil)
	}
}

func (g *Gate) hasSpace(ctx context.Context) bool {
	s := g.room.status(ctx)
	return s.hasSpace || g.config.FailOpen && errors.Is(s.err, errOutage)
}
