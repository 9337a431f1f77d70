package live

import "github.com/usherhq/usher/transport/internal/request"

// priority says how urgently a client needs seat changes. Under load, low priority gets them less often; see turns.go.
type priority uint8

const (
	normal     priority = iota // it may be choosing seats
	low                        // it waits, pays, or is hidden
	priorities                 // the number of priorities
)

func (req *clientFrame) readPriority(body *request.Fields) {
	req.eventID = body.Text("event_id")
	switch body.Text("level") {
	case "normal":
		req.priority = new(normal)
	case "low":
		req.priority = new(low)
	default:
		body.Refuse("level", "must be normal or low")
	}
	_ = body.Done() // the frame's Done returns this error too
}

// setPriority sets the priority of a subscription to seats, if there is one. Those that the upstream serves keep theirs: it may be
// of an older release, and only staff have them.
func (c *conn) setPriority(req clientFrame) {
	if s := c.subs[req.key()]; s != nil && s.hub != nil {
		s.hub.post(op{verb: prioritize, sub: s, priority: *req.priority})
	}
	c.send(jsonFrame("ok", okMessage{req.id, true}))
}

// setPriority moves a subscription to the end of the queue for p. Queues are ordered by version, so it first sends the backlog.
func (h *hub) setPriority(s *sub, p priority) {
	follows := h.turns.remove(s)
	s.priority = p
	if follows {
		h.sendBacklog(s, true)
		h.turns.add(s, h.version)
		s.hurry() // the client may have written through another server
	}
}
