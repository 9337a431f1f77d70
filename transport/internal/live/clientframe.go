package live

import (
	"fmt"

	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// clientFrame is a parsed request other than an API call. It authenticates, or sets a focus or a priority, if token, sight or
// priority is set. Otherwise it subscribes or unsubscribes.
type clientFrame struct {
	id        uint64
	subscribe bool

	// At most one of eventID, holdID, entryID and ticket is set.
	eventID  string  // an event's ID or, if nights is set, the name of the combined seat map
	nights   *nights // nil for a single event
	topic    topic
	holderID string // the holder of topicHolder, as the client wrote it
	holdID   string
	entryID  string
	ticket   string

	since *knownVersion // the version that the client already has, or nil
	heat  bool

	sight    *heat.Sight
	priority *priority
	token    string

	text       []byte // the frame itself, which is valid only while the request is handled
	handedOver bool   // a gateway wrote the request, to move a subscription to its upstream
}

type topic string

const (
	topicSeats    topic = ""
	topicSettings topic = "settings"
	topicHolder   topic = "holder"
	topicCounts   topic = "counts" // clients ask for it by naming a stock_id
)

// parseRequest returns a nil id if the frame's id could not be read.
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

func (req *clientFrame) readSubject(body *request.Fields, verb string) {
	fields := body.Object(verb)
	req.eventID = fields.OptionalText("event_id")
	stockID := fields.OptionalText("stock_id")
	req.holdID = fields.OptionalText("hold_id")
	req.entryID = fields.OptionalText("entry_id")
	req.ticket = fields.OptionalText("ticket")
	named := 0
	for _, name := range []string{req.eventID, stockID, req.holdID, req.entryID, req.ticket} {
		if name != "" {
			named++
		}
	}
	if named != 1 {
		body.Refuse(verb, "must name exactly one of event_id, stock_id, hold_id, entry_id and ticket")
	}

	if req.eventID != "" {
		req.readTopic(fields)
	}
	if stockID != "" {
		req.eventID = stockID
		req.topic = topicCounts
	}
	isAboutSeats := req.eventID != "" && req.topic == topicSeats
	if isAboutSeats {
		req.readNights(fields)
	}
	if isAboutSeats && req.subscribe {
		if fields.Has("since") {
			since := fields.Object("since")
			req.since = &knownVersion{epoch: since.Text("epoch"), version: uint64(since.Integer("version", 0, request.MaxExact))}
			_ = since.Done()
		}
		req.heat = fields.Flag("heat", false)
	}
	_ = fields.Done()
}

func (req *clientFrame) readTopic(fields *request.Fields) {
	req.topic = topic(fields.OptionalText("topic"))
	switch req.topic {
	case topicSeats, topicSettings:
	case topicHolder:
		req.holderID = fields.Text("holder_id")
	default:
		fields.Refuse("topic", "must be settings or holder; omit it for the seats")
	}
}

// key returns the subscription's key in conn.subs. A connection follows each thing at most once.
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

func (req *clientFrame) subject() subject {
	switch {
	case req.holdID != "":
		return subjectHold
	case req.entryID != "":
		return subjectEntry
	case req.ticket != "":
		return subjectTicket
	case req.topic == topicHolder:
		return subjectHolder
	case req.topic == topicSettings:
		return subjectSettings
	case req.topic == topicCounts:
		return subjectCounts
	}
	return subjectSeats
}
