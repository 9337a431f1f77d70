package live

import (
	"fmt"

	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// This file parses the requests that a client sends over its websocket, other than API calls. A request is a JSON object
// with an id and exactly one verb, as in {"id":1,"subscribe":{"event_id":"club:2030-05-01"}}.
//
// request.Fields remembers the first invalid field, also of a nested object. So the functions that read fields return no
// error, and parseRequest gets it from Done.

// clientFrame is a parsed request. It authenticates if token is set, sets a focus if sight is set, and sets a priority if
// priority is set. Otherwise it subscribes or unsubscribes.
type clientFrame struct {
	id        uint64 // chosen by the client, and repeated in the response
	subscribe bool   // the verb is "subscribe"

	// What the request is about. At most one of eventID, holdID, entryID and ticket is set.
	eventID  string  // an event's ID or, if nights is set, the name of the combined seat map
	nights   *nights // the events whose seat maps are combined, such as the nights of a hotel stay; nil for a single event
	topic    topic   // what the client follows of the event
	holderID string  // the holder of topicHolder, as the client wrote it
	holdID   string
	entryID  string // an entry of a waiting list
	ticket   string // a queue ticket

	// The options of a subscription to seats.
	since *knownVersion // the version that the client already has, or nil
	heat  bool          // the client also wants to know how contested the seats are

	// The arguments of the other verbs.
	sight    *heat.Sight // the seats or the section that the client looks at
	priority *priority   // how urgently the client needs seat changes
	token    string      // a key's secret or a buyer's token

	text       []byte // the frame itself, which is valid only while the request is handled
	handedOver bool   // a gateway, not the client, wrote the request, to move a subscription to the node that it mirrors
}

// topic is what a subscription to an event is about.
type topic string

const (
	topicSeats    topic = ""
	topicSettings topic = "settings"
	topicHolder   topic = "holder"
	topicCounts   topic = "counts" // clients ask for it by naming a stock_id
)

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

// readVerb returns the request's verb. It returns an error unless there is exactly one.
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

// readSubject reads what a request subscribes to or unsubscribes from.
func (req *clientFrame) readSubject(body *request.Fields, verb string) {
	// The request must name exactly one thing.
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

	// An event has several topics, and its seats have further options.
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
			_ = since.Done() // the body's Done returns this error too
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

// key returns the key in conn.subs of the subscription that the request is about. Requests about the same thing have the
// same key, so a connection follows each thing at most once.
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

// subject returns the kind of thing that the request is about.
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
