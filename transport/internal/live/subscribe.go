package live

import (
	"context"
	"fmt"
	"time"

	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

func (c *conn) handle(data []byte) (isCall bool) {
	body := request.ReadObject(data)
	if body.Has("call") && c.server.calls != nil && !c.reach.MapsOnly {
		c.takeCall(body, len(data))
		return true
	}

	// A request may take a while, so first submit the claims that were held back for batching.
	c.decideClaims()
	if body.Has("batch") {
		c.handleBatch(body)
	} else {
		c.handleRequest(body, data)
	}
	body.Free()
	return false
}

func (c *conn) handleRequest(body *request.Fields, text []byte) {
	req, id, err := parseRequest(body)
	if err != nil {
		c.rejectMalformed(id, err)
		return
	}
	req.text = text
	if err := c.reach.refuse(&req); err != nil {
		c.send(errorFrame(id, err))
		return
	}

	c.refreshCaller()

	// Each case sends its own response if it succeeds.
	c.following.Lock()
	defer c.following.Unlock()
	switch {
	case req.token != "":
		err = c.authenticate(req)
	case req.sight != nil:
		err = c.focus(req)
	case req.priority != nil:
		c.setPriority(req)
	case !req.subscribe:
		c.unsubscribe(req.key())
		if req.topic == topicSeats {
			c.unfocus(req.eventID)
		}
		c.send(okFrame(req.id))
	case req.ticket != "":
		err = c.subscribeTicket(req)
	default:
		err = c.subscribe(req)
	}
	if err == nil {
		return
	}

	if problem.Of(err).Status == problem.Internal.Status {
		c.server.log.Error("usher: a subscription failed", "key", req.key(), "err", err)
	}
	c.send(errorFrame(id, err))
}

// subscribe starts a subscription. It replaces an earlier one to the same thing, because clients that notice a gap subscribe
// again. The caller holds c.following.
func (c *conn) subscribe(req clientFrame) error {
	if err := c.checkSubscriptionLimit(req); err != nil {
		return err
	}
	ctx := c.withAskTimeout(c.ctx)
	if req.nights != nil {
		return c.subscribeNights(ctx, req)
	}
	switch req.subject() {
	case subjectHolder:
		return c.subscribeHolder(ctx, req)
	case subjectHold:
		return c.subscribeHold(ctx, req)
	case subjectEntry:
		return c.subscribeEntry(ctx, req)
	}
	return c.subscribeEvent(ctx, req)
}

func (c *conn) subscribeEvent(ctx context.Context, req clientFrame) error {
	// Reading the version also checks that the event exists, and that the caller may see it.
	cursor, err := c.server.backend.SeatVersion(ctx, req.eventID)
	if c.mayExistUpstream(ctx, req.eventID, err) {
		return c.subscribeUpstream(ctx, req)
	}
	if err == nil {
		err = c.allow(ctx, req, req.eventID)
	}
	if err != nil {
		return err
	}
	if req.topic == topicSettings {
		return c.subscribeSettings(ctx, req, cursor)
	}

	// The hub sends the response.
	eventHub, err := c.server.attach(req.eventID, cursor)
	if err != nil {
		return err
	}
	s := &seatSub{eventSub: c.newEventSub(req, eventHub), since: req.since, heat: c.heatOf(req)}
	c.add(req.key(), s)
	c.addSeatSub(s)
	eventHub.post(op{verb: join, sub: s})
	return nil
}

func (c *conn) newSub(req clientFrame) sub {
	return sub{conn: c, id: req.id, subject: req.subject()}
}

func (c *conn) newEventSub(req clientFrame, eventHub *hub) eventSub {
	return eventSub{sub: c.newSub(req), hub: eventHub, caller: c.ctx}
}

const askTimeout = 5 * time.Second

var tooManySubscriptions = problem.Kind{Status: 429, Code: "too_many_subscriptions", Title: "Too many subscriptions", Retryable: false}

func (c *conn) checkSubscriptionLimit(req clientFrame) error {
	isNew := c.subs[req.key()] == nil
	if isNew && len(c.subs) >= c.server.limits.Subscriptions {
		return &problem.Problem{Kind: tooManySubscriptions, Detail: fmt.Sprintf("a websocket may have %d subscriptions", c.server.limits.Subscriptions)}
	}
	return nil
}
