package live

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// A gateway mirrors only public data. It forwards subscriptions to holds, holders, waiting list entries and unpublished events
// through a tunnel, whose upstream end is a [Remote].

// tunnelSub is a subscription that the upstream serves. The tunnel calls receive and ended from another goroutine, one call at a time.
type tunnelSub struct {
	sub
	Tunnel
	result chan error // nil if the reader does not wait for the outcome

	// Only receive and ended use these fields.
	resultKnown bool // the upstream has accepted or rejected the subscription
	silent      bool // the gateway has subscribed without a request of the client, which therefore needs no confirmation

	// mu guards the order of the frames. It is taken before conn.mu.
	mu      sync.Mutex
	early   []frame // frames that wait until an earlier subscription to the same thing has ended
	flowing bool    // early has been sent, and further frames are sent at once
}

func (t *tunnelSub) detach() { t.Close() }

// subscribeUpstream requires c.following.
func (c *conn) subscribeUpstream(ctx context.Context, req clientFrame) (err error) {
	t := &tunnelSub{sub: c.newSub(req), silent: req.handedOver}

	// Waiting for the upstream keeps rejections in the order of their requests. But a subscription to a holder gets its response
	// only with the upstream's next poll, so the reader does not wait if the event is known to exist.
	toHolder := req.topic == topicHolder
	skipsWait := toHolder && c.server.hasHub(req.eventID)
	if !skipsWait {
		t.result = make(chan error, 1)
	}
	t.Tunnel, err = c.server.Tunnels.OpenTunnel(ctx, req.text, c.binary, toHolder, t.receive, t.ended)
	if err != nil {
		return err
	}
	if t.result != nil {
		select {
		case err = <-t.result:
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	if err != nil {
		t.Close()
		return err
	}

	// End the earlier subscription, and only then let the new one's frames through.
	c.add(req.key(), t)
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, f := range t.early {
		c.send(f)
	}
	t.early = nil
	t.flowing = true
	return nil
}

type Tunnels interface {
	// OpenTunnel sends a client's frame, as the caller in ctx, or as a visitor if there is none. toHolder says that it subscribes to a
	// holder. receive and ended are called one at a time, and must neither block nor keep the payload.
	OpenTunnel(ctx context.Context, frame []byte, binary, toHolder bool, receive func(TunnelFrame), ended func(error)) (Tunnel, error)
}

// Tunnel is one subscription upstream. Its methods do not block.
type Tunnel interface {
	Send(frame []byte) error
	Become(engine.Caller)
	// Close must be called once, also after the tunnel has ended.
	Close()
}

type TunnelFrame struct {
	Label   string
	Payload []byte
	Binary  bool
}

const reasonUpstream = "the gateway has lost its node"

// mayExistUpstream reports whether a lookup may have failed only because a gateway's mirror lacks unpublished events, which staff
// may see.
func (c *conn) mayExistUpstream(ctx context.Context, eventID string, err error) bool {
	return c.server.Tunnels != nil && errors.Is(err, engine.ErrUnknownEvent) && engine.CallerFrom(ctx).Identity.IsStaffOf(eventID)
}

// handOver continues a staff subscription upstream when its event has been unpublished. It returns false if the subscription must
// end after all. The caller holds c.following.
func (c *conn) handOver(s *eventSub, from resumePoint, why error) bool {
	eventID := s.hub.eventID
	if !c.mayExistUpstream(s.caller, eventID, why) {
		return false
	}

	// Write the request that the client would send to resume. With a version, the client keeps its map and does not notice the
	// handover.
	hasSeatMap := from.sent.Epoch != ""
	req := clientFrame{id: s.id, eventID: eventID, handedOver: hasSeatMap}
	fields := map[string]any{"event_id": eventID}
	switch s.subject {
	case subjectSettings:
		req.topic = topicSettings
		fields["topic"] = topicSettings
	case subjectCounts: // the client gets all counts again
		req.topic = topicCounts
		fields = map[string]any{"stock_id": eventID}
	default:
		fields["heat"] = from.wantsHeat
		if hasSeatMap {
			fields["since"] = map[string]any{"epoch": from.sent.Epoch, "version": from.sent.Version}
		}
	}
	req.text, _ = json.Marshal(map[string]any{"id": s.id, "subscribe": fields})

	ctx, cancel := context.WithTimeout(s.caller, askTimeout)
	defer cancel()
	return c.subscribeUpstream(ctx, req) == nil
}

func (c *conn) followUpstream(ctx context.Context, req clientFrame) error {
	if err := c.mayFollowHolds(ctx); err != nil {
		return err
	}
	defer c.watchIfTokenless()
	return c.subscribeUpstream(ctx, req)
}

func (l *Server) hasHub(eventID string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.events[eventID] != nil
}

func (t *tunnelSub) receive(from TunnelFrame) {
	// The gateway watches the client's token itself, and relays only the kinds of frame that it knows.
	c := t.conn
	if from.Label == "auth" || c.server.metrics.frames[from.Label] == nil {
		return
	}

	if failure := t.ownError(from); failure != nil {
		t.end(failure.Error.problem(), upstreamRefused)
		return
	}

	// Any frame but the subscription's own error shows that it was accepted.
	build := textFrame
	if from.Binary {
		build = binaryFrame
	}
	f := build(from.Label, from.Payload)
	f.sub = &t.sub
	t.mu.Lock()
	defer t.mu.Unlock()
	isResponse := t.reportResult(nil)
	switch {
	case isResponse && t.silent && from.Label == "recovered": // the client did not ask to resume, so it expects no confirmation
	case t.flowing:
		c.send(f)
	default:
		t.early = append(t.early, f)
	}
}

func (t *tunnelSub) ownError(from TunnelFrame) *errorMessage {
	if from.Label != "error" {
		return nil
	}
	var failure errorMessage
	if json.Unmarshal(from.Payload, &failure) != nil {
		return nil
	}
	if failure.ID == nil || *failure.ID != t.id {
		return nil
	}
	return &failure
}

// reportResult returns false if the outcome was already known, or if subscribeUpstream does not wait for it.
func (t *tunnelSub) reportResult(err error) (delivered bool) {
	delivered = !t.resultKnown && t.result != nil
	t.resultKnown = true
	if delivered {
		t.result <- err
	}
	return delivered
}

func (t *tunnelSub) ended(why error) { t.end(why, tunnelBroke) }

type endCause uint8

const (
	upstreamRefused endCause = iota
	tunnelBroke              // the client should try again
)

func (t *tunnelSub) end(why error, cause endCause) {
	neverAccepted := !t.resultKnown
	if t.reportResult(why) {
		return // subscribeUpstream returns the error
	}

	// This method must not block, and the connection's reader may hold c.following while it waits for the upstream.
	go func() {
		c := t.conn
		c.following.Lock()
		defer c.following.Unlock()
		switch {
		case !c.stillHas(&t.sub):
		case neverAccepted:
			c.endWithError(&t.sub, why)
		case cause == tunnelBroke && t.subject == subjectHolder:
			// Every buyer's page subscribes to its holder. Closing their websockets would make all pages reconnect at once.
			c.endWithError(&t.sub, fmt.Errorf("%w: %s", engine.ErrNoQuorum, reasonUpstream))
		case cause == tunnelBroke:
			c.closeAfterCalls(CloseRestart, reasonUpstream)
		case errors.Is(why, access.ErrUnauthenticated) && t.subject.isPrivate():
			c.tokenEnded(why)
		default:
			c.endWithError(&t.sub, why)
		}
	}()
}
