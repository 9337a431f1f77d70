package live

import "sync"

// One shared goroutine writes to many sockets in a row, which costs much less than waking a goroutine for each.
//
// Any write may block, so while connections wait, a spare goroutine has always been started and not yet run. The scheduler runs
// it when a CPU is idle or a writer blocks, and it starts the next spare. That makes about one writer for each CPU and one for
// each slow client.

type writers struct {
	// mu guards all fields. It is taken after conn.mu, and is not held during a write.
	mu sync.Mutex

	// The queue is serving[next:], followed by added. The slices swap, so that their arrays are reused.
	serving []*conn
	next    int
	added   []*conn

	spare bool // a goroutine has been started, and has not taken a connection yet
}

// turnsPerWriter limits a goroutine's life, so that those started while others were blocked end even if the queue is never empty.
const turnsPerWriter = 512

// add requires that c's writer has not ended.
func (w *writers) add(c *conn) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.added = append(w.added, c)
	w.keepSpare(c.server)
}

// keepSpare requires mu.
func (w *writers) keepSpare(l *Server) {
	if !w.spare {
		w.spare = true
		l.running.Go(w.run)
	}
}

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

// take returns the connection that has waited longest, or nil.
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
