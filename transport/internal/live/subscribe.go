package live

import (
	"fmt"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// askTimeout bounds how long the engine may take to handle a subscription.
const askTimeout = 5 * time.Second

var tooManySubscriptions = problem.Kind{Status: 429, Code: "too_many_subscriptions", Title: "Too many subscriptions", Retryable: false}

// topic is what a subscription to an event is about.
type topic string

const (
	topicSeats    topic = ""
	topicSettings topic = "settings"
	topicHolder   topic = "holder"
)

// clientFrame is a client's request: to subscribe, to unsubscribe or to set a focus or a priority, about exactly one thing. Or it says who
// the client is.
type clientFrame struct {
	id         uint64
	subscribe  bool // false: unsubscribe, or a focus if sight is set
	eventID    string
	nights     *nights // nil unless the request is about a span or a package, whose name eventID then is
	topic      topic
	holderID   string // of topicHolder, as the client wrote it
	holdID     string
	entryID    string
	ticket     string
	since      *knownVersion
	heat       bool          // also follow the event's heat
	sight      *engine.Sight // what the client looks at; nil if the request is not a focus
	priority   *priority     // nil if the request is not a priority
	token      string        // a key or a buyer's token; "" if the request is none of them
	text       []byte        // the frame itself, while it is handled
	handedOver bool          // a gateway has made the frame; see handOver
}

// parseRequest reads a client's frame. The returned id is nil if the frame's id could not be read.
func parseRequest(body *request.Fields) (clientFrame, *uint64, error) {
	req := clientFrame{id: uint64(body.Integer("id", 0, request.MaxExact))}
	if err := body.Failed(); err != nil {
		return clientFrame{}, nil, err
	}
	id := req.id
	verb, err := readVerb(body)
	if err != nil {
		return clientFrame{}, &id, err
	}
	req.subscribe = verb == "subscribe"
	switch verb {
	case "focus":
		req.readFocus(body.Object(verb))
	case "priority":
		req.readPriority(body.Object(verb))
	case "auth":
		req.readToken(body.Object(verb))
	default:
		req.readSubject(body, verb)
	}
	return req, &id, body.Done()
}

func readVerb(body *request.Fields) (string, error) {
	found := ""
	for _, verb := range []string{"subscribe", "unsubscribe", "focus", "priority", "auth"} {
		if !body.Has(verb) {
			continue
		}
		if found != "" {
			return "", problem.BadField(verb, "a frame must have exactly one of subscribe, unsubscribe, focus, priority and auth")
		}
		found = verb
	}
	if found == "" {
		return "", problem.BadField("subscribe", "a frame must have exactly one of subscribe, unsubscribe, focus, priority and auth")
	}
	return found, nil
}

// readSubject reads the event, hold, entry of a waiting list or queue ticket that the verb is about.
func (req *clientFrame) readSubject(body *request.Fields, verb string) {
	subject := body.Object(verb)
	req.eventID = subject.OptionalText("event_id")
	req.holdID = subject.OptionalText("hold_id")
	req.entryID = subject.OptionalText("entry_id")
	req.ticket = subject.OptionalText("ticket")
	named := 0
	for _, name := range []string{req.eventID, req.holdID, req.entryID, req.ticket} {
		if name != "" {
			named++
		}
	}
	if named != 1 {
		body.Refuse(verb, "must name exactly one of event_id, hold_id, entry_id and ticket")
	}
	if req.eventID != "" {
		req.readTopic(subject)
	}
	if req.eventID != "" && req.topic == topicSeats {
		req.readNights(subject)
	}
	if req.subscribe && req.eventID != "" && req.topic == topicSeats {
		if subject.Has("since") {
			since := subject.Object("since")
			req.since = &knownVersion{epoch: since.Text("epoch"), version: uint64(since.Integer("version", 0, request.MaxExact))}
			_ = since.Done() // the body's Done returns this error too
		}
		req.heat = subject.Flag("heat", false)
	}
	_ = subject.Done()
}

func (req *clientFrame) readTopic(subject *request.Fields) {
	req.topic = topic(subject.OptionalText("topic"))
	switch req.topic {
	case topicSeats, topicSettings:
	case topicHolder:
		req.holderID = subject.Text("holder_id")
	default:
		subject.Refuse("topic", "must be settings or holder; omit it for the seats")
	}
}

// key names a subscription of a connection. There is one for each thing that readSubject reads.
func (req *clientFrame) key() string {
	switch {
	case req.holdID != "":
		return "hold " + req.holdID
	case req.entryID != "":
		return "entry " + req.entryID
	case req.ticket != "":
		return "ticket " + req.ticket
	case req.topic != topicSeats:
		return fmt.Sprintf("%s %q %s", req.topic, req.eventID, req.holderID)
	}
	return "event " + req.eventID
}

// handle processes one frame from the client, and reports whether it is a call.
func (c *conn) handle(data []byte) (isCall bool) {
	body := request.ReadObject(data)
	if body.Has("call") && c.server.calls != nil {
		c.takeCall(body, len(data))
		return true
	}
	c.decideClaims() // what follows may take a while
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
	c.currentCallerCtx()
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
		c.send(jsonFrame("ok", okMessage{req.id, true}))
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

// subscribe starts a subscription. It replaces an earlier one to the same thing, because clients that notice a gap
// subscribe again.
func (c *conn) subscribe(req clientFrame) error {
	if err := c.checkSubscriptionLimit(req); err != nil {
		return err
	}
	ctx := c.withAskTimeout(c.ctx)
	if req.nights != nil {
		return c.subscribeNights(ctx, req)
	}
	s := &sub{conn: c, caller: c.ctx, id: req.id, holdID: req.holdID, entryID: req.entryID, topic: req.topic, since: req.since, heat: c.heatOf(req)}
	var err error
	if s.topic == topicHolder {
		s.holderID, err = c.followableHolder(ctx, req)
		if err != nil {
			return err
		}
	}
	if s.isPrivate() && c.server.Tunnels != nil {
		return c.followUpstream(ctx, req)
	}
	var hold engine.Hold
	var entry engine.WaitlistEntry
	eventID := req.eventID
	switch {
	case s.holdID != "":
		hold, err = c.followableHold(ctx, s.holdID)
		eventID = hold.EventID
	case s.entryID != "":
		entry, err = c.followableEntry(ctx, s.entryID)
		eventID = entry.EventID
	}
	if err != nil {
		return err
	}
	if s.isSwept() {
		ctx = engine.WithCaller(ctx, engine.Caller{}) // buyers keep their holds when an event is unpublished
	}
	cursor, err := c.server.backend.SeatVersion(ctx, eventID)
	if c.mayExistUpstream(ctx, eventID, err) {
		return c.subscribeUpstream(ctx, req)
	}
	if err != nil {
		return err
	}
	if s.topic == topicSettings {
		s.settings, err = c.server.mirroredSettings(ctx, eventID)
		if err != nil {
			return err
		}
	}
	s.hub, err = c.server.attach(eventID, cursor)
	if err != nil {
		return err
	}
	c.add(req.key(), s)
	if s.isPrivate() {
		c.noteFollowed()
	}
	if s.holdID != "" {
		s.noteSent(hold)
		c.send(holdFrame(&s.id, hold)) // before the hub sends later changes
	}
	if s.entryID != "" {
		s.lastState = entry.Status
		c.send(waitlistFrame(&s.id, entry))
	}
	if s.followsSeats() {
		c.addSeatSub(s)
	}
	if s.settings != nil {
		c.send(revisionFrame(&s.id, eventID, s.settings, 1))
	}
	s.hub.post(op{verb: join, sub: s})
	return nil
}

// add puts a subscription in place of an earlier one to the same thing. The caller holds following.
func (c *conn) add(key string, s *sub) {
	c.unsubscribe(key)
	c.subs[key] = s
	s.key = key
	c.server.metrics.subscriptions.WithLabelValues(s.label()).Inc()
}

// checkSubscriptionLimit returns an error if req would be one subscription too many.
func (c *conn) checkSubscriptionLimit(req clientFrame) error {
	if c.subs[req.key()] == nil && len(c.subs) >= c.server.limits.Subscriptions {
		return &problem.Problem{Kind: tooManySubscriptions, Detail: fmt.Sprintf("a websocket may have %d subscriptions", c.server.limits.Subscriptions)}
	}
	return nil
}

// unsubscribe ends a subscription, if there is one. The caller holds following.
func (c *conn) unsubscribe(key string) {
	s := c.subs[key]
	if s == nil {
		return
	}
	delete(c.subs, key)
	c.stopFrames(s)
	if s.followsSeats() {
		c.removeSeatSub(s)
	}
	switch {
	case s.tunnel != nil:
		s.tunnel.Close()
	case s.ticket != nil:
		s.ticket.hub.post(roomOp{sub: s, leave: true})
		c.server.detachRoom(s.ticket)
	default:
		s.hub.post(op{verb: leave, sub: s})
		c.server.detach(s.hub)
	}
	c.server.metrics.subscriptions.WithLabelValues(s.label()).Dec()
}

func (c *conn) unsubscribeAll() {
	c.following.Lock()
	defer c.following.Unlock()
	for key := range c.subs {
		c.unsubscribe(key)
	}
}

func (s *sub) label() string {
	switch {
	case s.holdID != "":
		return "hold"
	case s.entryID != "":
		return "waitlist"
	case s.ticket != nil:
		return "ticket"
	case s.topic != topicSeats:
		return string(s.topic)
	}
	return "event"
}

// noteSent records what the client was sent about its hold.
func (s *sub) noteSent(h engine.Hold) {
	s.last = HoldBody{Status: h.Status, ExpiresAt: h.ExpiresAt, Payment: h.Payment}
}

// differs reports whether the hold differs from what the client was last sent.
func (s *sub) differs(h engine.Hold) bool {
	return s.last.Status != h.Status || !s.last.ExpiresAt.Equal(h.ExpiresAt) || paymentDiffers(s.last.Payment, h.Payment)
}

// paymentDiffers reports whether a checkout differs from what the client was sent. It does not compare the price and
// the provider, which change only with a new checkout.
func paymentDiffers(sent, now *engine.HoldPayment) bool {
	if sent == nil || now == nil {
		return sent != now
	}
	return sent.Status != now.Status || sent.Method != now.Method || sent.Reason != now.Reason ||
		sent.Late != now.Late || sent.BookingID != now.BookingID
}
