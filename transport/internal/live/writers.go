package live

import "sync"

// This file runs the goroutines that write for all websockets. One goroutine writes to many sockets in a row, which costs much less
// than waking a goroutine for each.
//
// Any write may block. So while connections wait, there is always a spare goroutine that has been started and has not run yet. The
// scheduler runs it when a CPU is idle or a writer blocks, and it then starts the next spare. That makes about one writer for each
// CPU and one for each slow client, with any kind of connection.

// writers is the queue of the connections that have something to send, in the order in which they are served.
type writers struct {
	// mu guards all fields. It is taken after conn.mu, and is not held during a write.
	mu sync.Mutex

	// The queue is serving[next:], followed by added. When serving is used up, the two slices swap, so their arrays are reused.
	serving []*conn
	next    int
	added   []*conn

	spare bool // a goroutine has been started, and has not taken a connection yet
}

// turnsPerWriter is how many connections a goroutine serves before it ends. This ends the extra goroutines that were started
// while others were blocked, even if the queue is never empty.
const turnsPerWriter = 512

// add queues a connection whose writer has not ended.
func (w *writers) add(c *conn) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.added = append(w.added, c)
	w.keepSpare(c.server)
}

// keepSpare starts a goroutine if none is about to run. The caller holds mu.
func (w *writers) keepSpare(l *Server) {
	if !w.spare {
		w.spare = true
		l.running.Go(w.run)
	}
}

// run is one writing goroutine. It ends when no connection waits, or after turnsPerWriter connections.
func (w *writers) run() {
	for turn := range turnsPerWriter {
		wasSpare := turn == 0
		c := w.take(wasSpare)
		if c == nil {
			return
		}
		c.takeTurn()
	}
}

// take removes and returns the connection that has waited longest, or nil if none waits. wasSpare says that the calling goroutine
// was the spare until now.
func (w *writers) take(wasSpare bool) *conn {
	w.mu.Lock()
	defer w.mu.Unlock()
	if wasSpare {
		w.spare = false
	}
	if w.next == len(w.serving) {
		usedUp := w.serving[:0]
		w.serving = w.added
		w.next = 0
		w.added = usedUp
		if len(w.serving) == 0 {
			return nil
		}
	}
	c := w.serving[w.next]
	w.serving[w.next] = nil
	w.next++

	// The write to c may block, so the connections behind it need a spare.
	othersWait := w.next < len(w.serving) || len(w.added) > 0
	if othersWait {
		w.keepSpare(c.server)
	}
	return c
}
