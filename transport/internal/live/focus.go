package live

import (
	"context"
	"fmt"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// readFocus reads a focus: the seats or section that a client looks at, if any. It counts for the event's heat (demand).
func (req *clientFrame) readFocus(body *request.Fields) {
	req.eventID = body.Text("event_id")
	req.sight = &engine.Sight{Section: body.OptionalText("section")}
	if body.Has("seat_ids") {
		req.sight.SeatIDs = body.Texts("seat_ids")
		if n := len(req.sight.SeatIDs); n < 1 || n > engine.MaxFocus {
			body.Refuse("seat_ids", fmt.Sprintf("has %d seats; 1 to %d are allowed", n, engine.MaxFocus))
		}
		if req.sight.Section != "" {
			body.Refuse("section", "cannot be used with seat_ids")
		}
	}
	_ = body.Done() // the frame's Done returns this error too
}

// hasFocus reports whether the client looks at anything.
func (req *clientFrame) hasFocus() bool { return req.sight.SeatIDs != nil || req.sight.Section != "" }

// focus sets what the client looks at in an event. A connection has one focus for each event. The response follows all
// frames about the old focus.
func (c *conn) focus(req clientFrame) error {
	if s := c.subs[req.key()]; s != nil && s.tunnel != nil {
		return s.tunnel.Send(req.text)
	}
	ctx := c.withAskTimeout(c.ctx)
	viewer, err := c.viewer(ctx, req.eventID)
	if err != nil {
		return err
	}
	if err := viewer.Look(*req.sight); err != nil {
		return err
	}
	if c.viewers[req.eventID] == nil && req.hasFocus() {
		c.viewers[req.eventID] = viewer
		c.server.metrics.subscriptions.WithLabelValues("focus").Inc()
	}
	focus := viewer.Focus()
	if !req.hasFocus() {
		c.unfocus(req.eventID)
	}
	if s := c.subs[req.key()]; s != nil && s.heat != nil {
		s.hub.post(op{verb: look, sub: s, focus: focus, hasFocus: req.hasFocus(), id: req.id})
	} else {
		c.send(jsonFrame("ok", okMessage{req.id, true}))
	}
	return nil
}

// viewer returns the connection's viewer of an event, or a new one that looks at nothing yet.
func (c *conn) viewer(ctx context.Context, eventID string) (backend.HeatViewer, error) {
	if v := c.viewers[eventID]; v != nil {
		return v, nil
	}
	if len(c.viewers) >= c.server.limits.Subscriptions {
		return nil, &problem.Problem{Kind: tooManySubscriptions, Detail: fmt.Sprintf("a websocket may have a focus in %d events", c.server.limits.Subscriptions)}
	}
	return c.server.backend.HeatViewer(ctx, eventID)
}

// unfocus ends the connection's focus on an event, if there is one.
func (c *conn) unfocus(eventID string) {
	v := c.viewers[eventID]
	if v == nil {
		return
	}
	v.Close()
	delete(c.viewers, eventID)
	c.server.metrics.subscriptions.WithLabelValues("focus").Dec()
}

func (c *conn) unfocusAll() {
	for eventID := range c.viewers {
		c.unfocus(eventID)
	}
}
