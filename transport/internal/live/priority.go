package live

import "github.com/usherhq/usher/transport/internal/request"

// priority says how urgently a client needs seat changes. A low priority leaves more turns to the buyers who are choosing seats.
type priority uint8

const (
	normal priority = iota // the buyer may be choosing seats
	low                    // the buyer is waiting or paying, or the page is hidden
	priorities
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
	_ = body.Done()
}

// setPriority passes the request to the hub. It has no effect on a forwarded subscription to seats, which only staff have. The
// caller holds c.following.
func (c *conn) setPriority(req clientFrame) {
	if s, ok := c.subs[req.key()].(*seatSub); ok {
		s.hub.post(op{verb: prioritize, sub: s, priority: *req.priority})
	}
	c.send(okFrame(req.id))
}

func (h *hub) setPriority(s *seatSub, level priority) {
	wasFollower := h.turns.remove(s)
	s.priority = level
	if !wasFollower {
		return // it joins the lane when it gets its first seat map
	}

	// Lanes are ordered by version, so the subscription must be up to date to join at the end.
	h.sendBacklog(s, atOnce)
	h.turns.add(s, h.version)
	s.hurry() // the client may have written through another server
}
