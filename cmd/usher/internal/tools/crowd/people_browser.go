package crowd

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
)

// browser is a person with a websocket. It follows the queue ticket, buys when it is admitted, and resumes after a lost
// connection. Its on… methods are called with mu held.
type browser struct {
	*person
	share *share

	mu sync.Mutex // guards the fields below

	// These fields describe the current connection.
	ws          *websocket.Conn // nil between connections
	lost        error           // why the last connection ended
	following   time.Time       // when this connection got its first frame about the queue ticket; zero before that
	low         bool            // this connection has asked for seat updates at low priority
	hasSettings bool
	hasHolder   bool

	// These fields describe the person's visit, and outlast a connection.
	position int  // in line, as last told; 0 in the lobby and after the admission
	watcher  bool // the person follows the seats even while not buying
	seats    seatMap
	timed    bool // the browser reports when frames of seats arrive
	purchase
}

// open starts a browser. The first s.Connected people stay to the end; the others disconnect once they have paid.
func (s *share) open(p *person, position int) {
	b := &browser{person: p, share: s, position: position}
	p.browser.Store(b)
	s.running.Go(func() {
		for {
			err := b.session()
			b.mu.Lock()
			b.ws = nil
			b.following = time.Time{}
			b.lost = err
			delay := b.reconnectDelay()
			b.mu.Unlock()
			if err == nil || !cli.Sleep(s.ctx, delay) {
				return
			}
		}
	})
}

func (b *browser) isAtFront() bool {
	amongFirst := b.position > 0 && b.position <= 1000
	return b.isBuying() || amongFirst
}

// reconnectDelay spreads the clients of a lost server over time, with the JavaScript client's intervals.
func (b *browser) reconnectDelay() time.Duration {
	switch {
	case b.isBuying():
		return retryDelay()
	case b.isAtFront():
		return 500*time.Millisecond + rand.N(1500*time.Millisecond)
	}
	return 2*time.Second + rand.N(8*time.Second)
}

// connectAll connects one person first. If the servers reject batched requests, the run fails before the others connect.
func (s *share) connectAll() error {
	people := s.first(s.Connected)
	probes := min(1, len(people))
	if err := s.each(people[:probes], s.connect); err != nil {
		return err
	}
	if err := s.each(people[probes:], s.connect); err != nil {
		return err
	}
	return s.awaitTopics(people)
}

func (s *share) connect(p *person) error {
	s.open(p, 0)
	return s.await([]*person{p}, "a connection", (*browser).isConnected)
}

func (b *browser) isConnected() bool { return !b.following.IsZero() }

// await waits until done is true of each person's browser. It calls done with the browser's mutex held.
func (s *share) await(people []*person, what string, done func(*browser) bool) error {
	deadline := time.Now().Add(maxWait)
	for len(people) > 0 {
		var isDone bool
		var lost error
		if b := people[0].browser.Load(); b != nil {
			b.mu.Lock()
			isDone = done(b)
			lost = b.lost
			b.mu.Unlock()
		}
		if isDone {
			people = people[1:]
		} else if time.Now().After(deadline) || !cli.Sleep(s.ctx, 20*time.Millisecond) {
			return fmt.Errorf("%s has waited %v for %s (last connection error: %v)", people[0].holder(), maxWait, what, lost)
		}
	}
	return nil
}

// session serves one connection. It returns nil when the person leaves.
func (b *browser) session() error {
	s := b.share
	ws, err := s.openSocket(b.person, b.isAtFront())
	if err != nil {
		s.record(func(t *tally) { t.Retries++ })
		return err
	}
	defer ws.Close()
	defer context.AfterFunc(s.ctx, func() { ws.Close() })()
	s.record(func(t *tally) { t.Connections++ })
	b.mu.Lock()
	b.ws = ws
	b.greet()
	b.mu.Unlock()

	staysAfterPaying := b.No < s.Connected
	for !b.Paid || staysAfterPaying { // only this goroutine sets Paid
		if err := b.receive(ws); err != nil {
			s.record(func(t *tally) { t.Drops++ })
			return err
		}
	}
	return nil
}

var frameBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// receive handles one frame. An error ends the connection, but not the run.
func (b *browser) receive(ws *websocket.Conn) error {
	kind, r, err := ws.NextReader()
	if err != nil {
		return err
	}
	buffer := frameBuffers.Get().(*bytes.Buffer)
	defer frameBuffers.Put(buffer)
	buffer.Reset()
	if _, err := buffer.ReadFrom(r); err != nil {
		return err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	switch frame := buffer.Bytes(); {
	case kind == websocket.BinaryMessage:
		b.share.fail(b.onSeats(frame))
	case bytes.Contains(frame, []byte(`"queue":{`)):
		b.share.fail(b.onPosition(frame))
	default:
		return b.onReply(frame)
	}
	return nil
}

type reply struct {
	ID, Status       int
	Body             json.RawMessage
	Settings, Holder *struct{} // not nil if the frame belongs to that subscription
	Error            *struct{ Code string }
}

func (b *browser) onReply(frame []byte) error {
	var r reply
	b.share.fail(json.Unmarshal(frame, &r))
	switch {
	case r.Error != nil:
		return b.onRefusal(r.ID, r.Error.Code, frame)
	case r.Settings != nil, r.Holder != nil:
		b.hasSettings = b.hasSettings || r.Settings != nil
		b.hasHolder = b.hasHolder || r.Holder != nil
		b.share.record(func(t *tally) { t.TopicFrames++ })
	case r.ID == authID:
		b.resume()
	case r.ID == callID:
		b.share.fail(b.onResponse(r.Status, r.Body))
	}
	return nil
}

// resume resends the call that was in flight when the last connection ended.
func (b *browser) resume() {
	if b.pending != nil {
		b.share.record(func(t *tally) { t.Retries++ })
		send(b.ws, b.pending.frame(callID))
	}
}

func (b *browser) onPosition(frame []byte) error {
	if !b.isConnected() {
		b.following = time.Now()
	}
	b.notePosition(frame)
	b.position = number(frame, `"position":`)
	b.share.record(func(t *tally) { t.QueueFrames++ })
	if b.admission != "" {
		return nil
	}
	switch string(field(frame, `"state":`)) {
	case "lobby", "waiting":
		return nil
	case "admitted":
		return b.onAdmission(frame)
	}
	return fmt.Errorf("%s has lost its place: %s", b.holder(), frame)
}
