package process

import (
	"bytes"
	"io"
	"net"
	"sync"
	"testing"
)

// Wires stand between nodes: each node is reached through a listener here, and each direction
// between two nodes can be stopped. Bytes on their way are held back, and arrive when the
// direction is open again, as with TCP.
type Wires struct {
	heads []net.Listener // used only by the test's goroutine
	carry sync.WaitGroup

	mu    sync.Mutex
	cond  *sync.Cond
	cut   map[[2]string]bool // from, to
	conns map[net.Conn]bool
	ended bool
	stuck int // bytes held back, to check that a cut has stopped something
}

// NewWires returns wires on which all directions are open.
func NewWires() *Wires {
	w := &Wires{cut: map[[2]string]bool{}, conns: map[net.Conn]bool{}}
	w.cond = sync.NewCond(&w.mu)
	return w
}

// before opens a listener in front of a node, and returns its address.
func (w *Wires) before(t testing.TB, id, to string) string {
	t.Helper()
	host, _, err := net.SplitHostPort(to)
	if err != nil {
		t.Fatal(err)
	}
	ln, err := net.Listen("tcp", host+":0")
	if err != nil {
		t.Fatal(err)
	}
	w.heads = append(w.heads, ln)
	w.carry.Go(func() {
		for {
			c, err := ln.Accept()
			if err != nil {
				return
			}
			w.carry.Go(func() { w.connect(c, id, to) })
		}
	})
	return ln.Addr().String()
}

// connect carries one connection to a node, in both directions.
func (w *Wires) connect(in net.Conn, id, to string) {
	defer w.drop(in)
	if !w.keep(in) {
		return
	}
	from, head, err := callerOf(in)
	if err != nil {
		return // the caller has closed the connection
	}
	out, err := net.Dial("tcp", to)
	if err != nil {
		return // the node is down
	}
	defer w.drop(out)
	if !w.keep(out) {
		return
	}
	w.carry.Go(func() {
		w.pump(out, io.MultiReader(bytes.NewReader(head), in), from, id)
		w.drop(out) // when one end is closed, the other is closed too
	})
	w.pump(in, out, id, from)
}

// callerOf reads which node has opened a connection, from the header that nodes send first. It also
// returns the bytes that it has read.
func callerOf(c io.Reader) (id string, read []byte, err error) {
	const before = 4 + 1 + 1 + 2 + 16 // magic, version, kind, group, cluster; the id's length follows
	head := make([]byte, before+1)
	if _, err := io.ReadFull(c, head); err != nil {
		return "", nil, err
	}
	name := make([]byte, head[before])
	if _, err := io.ReadFull(c, name); err != nil {
		return "", nil, err
	}
	return string(name), append(head, name...), nil
}

// pump copies one direction of a connection, while that direction is open.
func (w *Wires) pump(to io.Writer, from io.Reader, fromID, toID string) {
	buf := make([]byte, 32<<10)
	for {
		n, err := from.Read(buf)
		if n > 0 {
			if !w.awaitOpen(fromID, toID, n) {
				return
			}
			if _, err := to.Write(buf[:n]); err != nil {
				return
			}
		}
		if err != nil {
			return
		}
	}
}

// awaitOpen waits until a direction is open. It returns false once the wires are closed.
func (w *Wires) awaitOpen(from, to string, bytes int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.cut[[2]string{from, to}] {
		w.stuck += bytes
	}
	for w.cut[[2]string{from, to}] && !w.ended {
		w.cond.Wait()
	}
	return !w.ended
}

// Stop stops the direction from each node of from to each node of to.
func (w *Wires) Stop(from, to []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, f := range from {
		for _, t := range to {
			w.cut[[2]string{f, t}] = true
		}
	}
}

// Heal opens all directions, and returns how many bytes were held back.
func (w *Wires) Heal() (stuck int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	clear(w.cut)
	w.cond.Broadcast()
	stuck, w.stuck = w.stuck, 0
	return stuck
}

// Reset closes all connections between the nodes, as a firewall that has lost its state does. New ones get through. It
// returns how many it closed.
func (w *Wires) Reset() (closed int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for c := range w.conns {
		_ = c.(*net.TCPConn).SetLinger(0) // RST instead of FIN; it may have been closed
		_ = c.Close()
	}
	return len(w.conns) / 2 // each has two ends here
}

func (w *Wires) keep(c net.Conn) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.ended {
		w.conns[c] = true
	}
	return !w.ended
}

func (w *Wires) drop(c net.Conn) {
	w.mu.Lock()
	delete(w.conns, c)
	w.mu.Unlock()
	_ = c.Close() // both directions may close it
}

func (w *Wires) close() {
	for _, ln := range w.heads {
		_ = ln.Close() // nothing is written to it
	}
	w.mu.Lock()
	w.ended = true
	for c := range w.conns {
		_ = c.Close() // it may have been closed
	}
	w.cond.Broadcast()
	w.mu.Unlock()
	w.carry.Wait()
}
