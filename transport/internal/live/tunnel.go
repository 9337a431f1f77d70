package live

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/request"
)

// A gateway has no private data. So its upstream serves the subscriptions to holds, holders, waiting lists and unpublished events, as those
// of a [Remote] client, and the gateway passes their frames on.

// Tunnels opens subscriptions upstream.
type Tunnels interface {
	// OpenTunnel sends a client's frame, as the caller in ctx, or as a visitor if there is none. toHolder says that it subscribes to a
	// holder. receive and ended are called one at a time, and must neither block nor keep the payload.
	OpenTunnel(ctx context.Context, frame []byte, binary, toHolder bool, receive func(TunnelFrame), ended func(error)) (Tunnel, error)
}

// Tunnel is one subscription upstream. Its methods do not block.
type Tunnel interface {
	// Send sends a further frame of the client.
	Send(frame []byte) error
	// Become replaces the caller, whose token has been renewed.
	Become(engine.Caller)
	// Close must be called once, also after the tunnel has ended.
	Close()
}

// TunnelFrame is a frame for a gateway's client.
type TunnelFrame struct {
	Label   string
	Payload []byte
	Binary  bool
}

// tunnel is the part of a subscription that the upstream serves.
type tunnel struct {
	Tunnel
	sub   *sub
	key   string     // in conn.subs
	first chan error // gets the result of the subscription; nil if the reader does not wait for that

	// Used only by receive and ended.
	answered bool // the result of the subscription is known
	silent   bool // the client has not asked, and needs no confirmation

	mu      sync.Mutex
	early   []frame // wait until an earlier subscription to the same thing has ended
	flowing bool    // early has been sent, and further frames are sent at once
}

// reasonUpstream is the close reason when a tunnel ends. The client subscribes again, as when its node stops.
const reasonUpstream = "the gateway has lost its node"

// mayExistUpstream reports whether an event that a gateway's mirror does not have may be an unpublished one that the caller sees.
func (c *conn) mayExistUpstream(ctx context.Context, eventID string, err error) bool {
	return c.server.Tunnels != nil && errors.Is(err, engine.ErrUnknownEvent) && engine.CallerFrom(ctx).Identity.IsStaffOf(eventID)
}

// handOver continues a subscription upstream, from a version, when its event has been unpublished. It returns false if the
// subscription must end. The caller holds following.
func (c *conn) handOver(s *sub, from engine.Cursor, why error) bool {
	req := clientFrame{id: s.id, eventID: s.hub.eventID, topic: s.topic, handedOver: from.Epoch != ""}
	if !c.mayExistUpstream(s.caller, req.eventID, why) {
		return false
	}
	subject := map[string]any{"event_id": req.eventID, "heat": s.heat != nil}
	if s.topic != topicSeats {
		subject = map[string]any{"event_id": req.eventID, "topic": s.topic}
	} else if req.handedOver {
		subject["since"] = map[string]any{"epoch": from.Epoch, "version": from.Version}
	}
	req.text, _ = json.Marshal(map[string]any{"id": s.id, "subscribe": subject}) // strings and numbers cannot fail
	ctx, cancel := context.WithTimeout(s.caller, askTimeout)
	defer cancel()
	return c.subscribeUpstream(ctx, req) == nil
}

// followUpstream subscribes to a hold, a holder or an entry of a waiting list.
func (c *conn) followUpstream(ctx context.Context, req clientFrame) error {
	if err := c.mayFollowHolds(ctx); err != nil {
		return err
	}
	defer c.noteFollowed()
	return c.subscribeUpstream(ctx, req)
}

// subscribeUpstream is subscribe through a tunnel. It does not wait for the response about a holder, which comes only with
// the upstream's next poll, if the event is known to exist. Otherwise it waits, so that rejections keep the order of their
// requests.
func (c *conn) subscribeUpstream(ctx context.Context, req clientFrame) (err error) {
	s := &sub{conn: c, id: req.id, holdID: req.holdID, entryID: req.entryID, topic: req.topic}
	t := &tunnel{sub: s, key: req.key(), silent: req.handedOver}
	s.tunnel = t
	if req.topic != topicHolder || !c.server.hasHub(req.eventID) {
		t.first = make(chan error, 1)
	}
	t.Tunnel, err = c.server.Tunnels.OpenTunnel(ctx, req.text, c.binary, req.topic == topicHolder, t.receive, t.ended)
	if err != nil {
		return err
	}
	if t.first != nil {
		select {
		case err = <-t.first:
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	if err != nil {
		t.Close()
		return err
	}
	c.add(t.key, s)
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, f := range t.early {
		c.send(f)
	}
	t.early = nil
	t.flowing = true
	return nil
}

func (l *Server) hasHub(eventID string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.events[eventID] != nil
}

func (t *tunnel) receive(from TunnelFrame) {
	c := t.sub.conn
	if from.Label == "auth" || c.server.metrics.frames[from.Label] == nil { // the gateway watches the token itself
		return
	}
	var failure errorMessage
	if from.Label == "error" && json.Unmarshal(from.Payload, &failure) == nil && failure.ID != nil && *failure.ID == t.sub.id {
		t.end(failure.Error.problem(), false)
		return
	}
	build := textFrame
	if from.Binary {
		build = binaryFrame
	}
	f := build(from.Label, from.Payload)
	f.sub = t.sub
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.answer(nil) && t.silent && from.Label == "recovered" {
		return
	}
	if t.flowing {
		c.send(f)
	} else {
		t.early = append(t.early, f)
	}
}

// answer reports the result of the subscription. It returns false if nobody waits for it any more.
func (t *tunnel) answer(err error) (first bool) {
	first = !t.answered && t.first != nil
	t.answered = true
	if first {
		t.first <- err
	}
	return first
}

func (t *tunnel) ended(why error) { t.end(why, true) }

// end ends the subscription. broken means that the client should try again.
func (t *tunnel) end(why error, broken bool) {
	rejected := !t.answered
	if t.answer(why) {
		return
	}
	go func() { // the connection's reader may be waiting for the upstream
		c := t.sub.conn
		c.following.Lock()
		defer c.following.Unlock()
		switch {
		case c.subs[t.key] != t.sub:
		case rejected:
			c.unsubscribe(t.key)
			c.send(errorFrame(&t.sub.id, why))
		case broken && t.sub.topic == topicHolder: // every page has one, and they must not all reconnect
			c.unsubscribe(t.key)
			c.send(errorFrame(&t.sub.id, fmt.Errorf("%w: %s", engine.ErrNoQuorum, reasonUpstream)))
		case broken:
			c.closeAfterCalls(CloseRestart, reasonUpstream)
		case errors.Is(why, access.ErrUnauthenticated) && t.sub.isPrivate():
			c.tokenEnded(why)
		default:
			c.unsubscribe(t.key)
			c.send(errorFrame(&t.sub.id, why))
		}
	}()
}

// Remote is a gateway's client, as the upstream sees it. One goroutine calls its methods.
type Remote struct {
	conn *conn
	send func(TunnelFrame)
	stop func()
}

// Attach returns a Remote, which must be closed. send gets its frames, and stop is called when a websocket would be closed. Neither
// may block.
func (l *Server) Attach(caller engine.Caller, binary bool, send func(TunnelFrame), stop func()) (*Remote, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil, engine.ErrClosed
	}
	l.running.Add(1) // as for a reader; see attach
	r := &Remote{send: send, stop: stop}
	r.conn = newSinkConn(engine.WithCaller(l.ctx, caller), l, binary, r)
	r.conn.recognise = func(context.Context, string) (engine.Caller, error) { return engine.Caller{}, errCallerChanged }
	return r, nil
}

// Handle handles a frame that is not a call.
func (r *Remote) Handle(frame []byte) {
	body := request.ReadObject(frame)
	r.conn.handleRequest(body, frame)
	body.Free()
}

// Become replaces the caller.
func (r *Remote) Become(caller engine.Caller) {
	r.conn.following.Lock()
	defer r.conn.following.Unlock()
	r.conn.become(caller)
}

// Close ends the subscriptions.
func (r *Remote) Close() {
	defer r.conn.server.running.Done()
	r.conn.finish()
}

func (r *Remote) frame(f frame) {
	payload, binary := f.payload()
	r.send(TunnelFrame{f.label, payload, binary})
}

func (r *Remote) end(int, string) { r.stop() }
