package live

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/dispatch"
)

// Under load, the subscribers to a seat map take turns at getting its changes. A buyer who has just claimed seats over HTTP must
// not wait for a turn. This file keeps the index that leads from a holder, the buyer as the shop identifies them, to their
// websockets. The reader is the goroutine that handles a client's frames, and conn.following is the mutex of its subscriptions.

// watchers indexes the websockets that follow seats by their holder.
type watchers struct {
	count atomic.Int64 // the server's subscriptions to seats, including those without a holder; Crowded reads it

	mu       sync.RWMutex // guards byHolder; taken after conn.following and before conn.mu
	byHolder map[string][]*conn
}

// noHolder stands for a connection that is not in the index.
const noHolder = ""

// Crowded reports whether followers of seats may have to wait for their turn. If not, nobody needs to call Wrote.
func (l *Server) Crowded() bool {
	framesPerTick := float64(l.limits.Frames) * l.limits.Tick.Seconds()
	return float64(l.watchers.count.Load()) > framesPerTick
}

// Wrote says that a holder has changed seats over HTTP, or has tried to. The holder's seat maps then skip
// the wait for their turn. It affects only when frames are sent. Any goroutine may call it.
func (l *Server) Wrote(holderID string) {
	l.watchers.mu.RLock()
	defer l.watchers.mu.RUnlock()
	for _, c := range l.watchers.byHolder[holderID] {
		c.mu.Lock()
		c.hurryMaps()
		c.mu.Unlock()
	}
}

// addSeatSub records a subscription to seats, so that the buyer's writes can speed it up.
// Only the reader calls it, and holds c.following.
func (c *conn) addSeatSub(s *seatSub) {
	c.mu.Lock()
	c.seatSubs = append(c.seatSubs, s)
	c.mu.Unlock()
	c.server.watchers.count.Add(1)
	c.indexHolder()
}

// removeSeatSub forgets a subscription to seats. With the last one, the connection leaves the index. The caller holds c.following.
func (c *conn) removeSeatSub(s *seatSub) {
	c.mu.Lock()
	c.seatSubs = slices.DeleteFunc(c.seatSubs, func(other *seatSub) bool { return other == s })
	c.mu.Unlock()
	c.server.watchers.count.Add(-1)
	if len(c.seatSubs) == 0 {
		c.server.watchers.move(c, noHolder)
	}
}

// indexHolder puts a connection that follows seats into the index, under its current holder. The holder comes from the client's token, or
// from the headers of the handshake (c.opened). Only the reader calls it, and holds c.following.
func (c *conn) indexHolder() {
	if len(c.seatSubs) > 0 {
		holder, _ := dispatch.SocketHolder(engine.CallerFrom(c.ctx).Holder, c.opened, "") // noHolder after an error
		c.server.watchers.move(c, holder)
	}
}

// move files a connection under a holder, or removes it from the index if holder is noHolder. The caller holds c.following.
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
