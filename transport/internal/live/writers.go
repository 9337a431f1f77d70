package live

import "sync"

// turnsPerWriter is how many connections a goroutine serves before it ends. This ends the extra goroutines that were started
// while others were blocked, even if the queue is never empty.
const turnsPerWriter = 512

// writers serves the connections that have something to send, in order. One goroutine writes to many sockets in a row,
// which costs much less than waking a goroutine for each.
//
// Any write may block. So while connections wait, there is always a spare goroutine that has been started and has not run yet.
// The scheduler runs it when a CPU is idle or a writer blocks. That makes about one writer for each CPU and one for each
// slow client, with any kind of connection.
type writers struct {
	mu      sync.Mutex
	serving []*conn // those from index next on wait
	next    int
	added   []*conn // wait behind serving; the two swap their arrays
	spare   bool
}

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

func (w *writers) run() {
	for turn := range turnsPerWriter {
		c := w.take(turn == 0)
		if c == nil {
			return
		}
		c.takeTurn()
	}
}

// take returns the connection that has waited longest, or nil.
func (w *writers) take(wasSpare bool) *conn {
	w.mu.Lock()
	defer w.mu.Unlock()
	if wasSpare {
		w.spare = false
	}
	if w.next == len(w.serving) {
		w.serving, w.added, w.next = w.added, w.serving[:0], 0
		if len(w.serving) == 0 {
			return nil
		}
	}
	c := w.serving[w.next]
	w.serving[w.next] = nil
	w.next++
	if w.next < len(w.serving) || len(w.added) > 0 {
		w.keepSpare(c.server)
	}
	return c
}
