package live

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/dispatch"
)

// watchers indexes the websockets that follow seats by their holder. Under load they take turns at getting changes, but a buyer
// who has just claimed seats over HTTP must not wait for a turn.
type watchers struct {
	count atomic.Int64 // subscriptions to seats, including those without a holder

	mu       sync.RWMutex // guards byHolder; taken after conn.following and before conn.mu
	byHolder map[string][]*conn
}

const noHolder = ""

// Crowded reports whether followers of seats may have to wait for their turn. If not, nobody needs to call Wrote.
func (l *Server) Crowded() bool {
	framesPerTick := float64(l.limits.Frames) * l.limits.Tick.Seconds()
	return float64(l.watchers.count.Load()) > framesPerTick
}

// Wrote lets the seat maps of a holder who has tried to change seats over HTTP skip their wait for a turn. It affects only
// timing, and any goroutine may call it.
func (l *Server) Wrote(holderID string) {
	l.watchers.mu.RLock()
	defer l.watchers.mu.RUnlock()
	for _, c := range l.watchers.byHolder[holderID] {
		c.mu.Lock()
		c.hurryMaps()
		c.mu.Unlock()
	}
}

// addSeatSub runs on the reader, which holds c.following.
func (c *conn) addSeatSub(s *seatSub) {
	c.mu.Lock()
	c.seatSubs = append(c.seatSubs, s)
	c.mu.Unlock()
	c.server.watchers.count.Add(1)
	c.indexHolder()
}

// removeSeatSub requires c.following.
func (c *conn) removeSeatSub(s *seatSub) {
	c.mu.Lock()
	c.seatSubs = slices.DeleteFunc(c.seatSubs, func(other *seatSub) bool { return other == s })
	c.mu.Unlock()
	c.server.watchers.count.Add(-1)
	if len(c.seatSubs) == 0 {
		c.server.watchers.move(c, noHolder)
	}
}

// indexHolder runs on the reader, which holds c.following.
func (c *conn) indexHolder() {
	if len(c.seatSubs) > 0 {
		holder, _ := dispatch.SocketHolder(engine.CallerFrom(c.ctx).Holder, c.opened, "") // noHolder after an error
		c.server.watchers.move(c, holder)
	}
}

// move removes c from the index if holder is noHolder. The caller holds c.following.
func (w *watchers) move(c *conn, holder string) {
	previous := c.indexedAs
	if holder == previous {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.byHolder == nil {
		w.byHolder = map[string][]*conn{}
	}
	w.byHolder[previous] = slices.DeleteFunc(w.byHolder[previous], func(other *conn) bool { return other == c })
	if len(w.byHolder[previous]) == 0 {
		delete(w.byHolder, previous)
	}
	c.indexedAs = holder
	if holder != noHolder {
		w.byHolder[holder] = append(w.byHolder[holder], c)
	}
}
