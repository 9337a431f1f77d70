package live

import "github.com/usherhq/usher/transport/internal/request"

// When an event has too many subscribers to serve in every tick, they take turns at getting its seat changes. A page can say
// that it needs them less urgently, and so leave more turns to the buyers who are choosing seats.
//
// The event's hub, the goroutine that serves its subscribers, keeps one queue of subscriptions for each priority, called a lane.

// priority says how urgently a client needs seat changes.
type priority uint8

const (
	normal     priority = iota // the buyer may be choosing seats
	low                        // the buyer is waiting or paying, or the page is hidden
	priorities                 // the number of priorities
)

// readPriority reads the arguments of a "priority" request.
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

// setPriority asks the event's hub to change the priority of the client's subscription to seats, if there is one. The
// connection's reader calls it, and holds c.following.
//
// If a gateway has forwarded the subscription to a node, the request is acknowledged but has no effect. Only staff have forwarded
// subscriptions to seats.
func (c *conn) setPriority(req clientFrame) {
	if s, ok := c.subs[req.key()].(*seatSub); ok {
		s.hub.post(op{verb: prioritize, sub: s, priority: *req.priority})
	}
	c.send(okFrame(req.id))
}

// setPriority moves a subscription to the end of the lane for its new priority. The hub's goroutine calls it.
func (h *hub) setPriority(s *seatSub, level priority) {
	wasFollower := h.turns.remove(s)
	s.priority = level
	if !wasFollower {
		return // it joins the lane when it gets its first seat map
	}

	// Lanes are ordered by version, so the subscription must be up to date before it joins at the end.
	h.sendBacklog(s, atOnce)
	h.turns.add(s, h.version)
	s.hurry() // the client may have written through another server
}
