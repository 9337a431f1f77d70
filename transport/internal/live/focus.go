package live

import (
	"context"
	"fmt"

	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// A client can tell the server its focus: the seats or the section of an event that it is looking at. The engine counts the
// focus toward the event's heat, a measure of how contested the seats are. A viewer is the engine's handle for one client's
// focus in one event. Only the connection's reader runs this code.

// focus sets what the client looks at in an event. A connection has one focus for each event. The response is queued after all frames about
// the old focus, so the client knows that later frames are about the new one.
func (c *conn) focus(req clientFrame) error {
	// A gateway, a server that mirrors a node, may have forwarded the subscription to that node. It then forwards the focus too.
	if forwarded, ok := c.subs[req.key()].(*tunnelSub); ok {
		return forwarded.Send(req.text)
	}

	// Tell the engine, and keep the viewer only while the client looks at something.
	ctx := c.withAskTimeout(c.ctx)
	viewer, err := c.viewer(ctx, req.eventID)
	if err != nil {
		return err
	}
	if err := c.allow(ctx, req, req.eventID); err != nil {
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

	// If the client follows the heat, the event's hub, the goroutine that sends the heat, gets the new focus and responds. That
	// keeps the response behind the frames about the old focus.
	if s, ok := c.subs[req.key()].(*seatSub); ok && s.heat != nil {
		s.hub.post(op{verb: look, sub: s, focus: focus, hasFocus: req.hasFocus(), id: req.id})
	} else {
		c.send(okFrame(req.id))
	}
	return nil
}

// readFocus reads the arguments of a "focus" request. A request with neither seats nor a section ends the focus.
func (req *clientFrame) readFocus(body *request.Fields) {
	req.eventID = body.Text("event_id")
	req.sight = &heat.Sight{Section: body.OptionalText("section")}
	if body.Has("seat_ids") {
		req.sight.SeatIDs = body.Texts("seat_ids")
		if count := len(req.sight.SeatIDs); count < 1 || count > heat.MaxFocus {
			body.Refuse("seat_ids", fmt.Sprintf("has %d seats; 1 to %d are allowed", count, heat.MaxFocus))
		}
		if req.sight.Section != "" {
			body.Refuse("section", "cannot be used with seat_ids")
		}
	}
	_ = body.Done() // the frame's Done returns this error too
}

// hasFocus reports whether the client looks at anything.
func (req *clientFrame) hasFocus() bool { return req.sight.SeatIDs != nil || req.sight.Section != "" }

// viewer returns the connection's viewer of an event, or a new one that looks at nothing yet.
func (c *conn) viewer(ctx context.Context, eventID string) (serving.HeatViewer, error) {
	if viewer := c.viewers[eventID]; viewer != nil {
		return viewer, nil
	}
	if len(c.viewers) >= c.server.limits.Subscriptions {
		return nil, &problem.Problem{Kind: tooManySubscriptions, Detail: fmt.Sprintf("a websocket may have a focus in %d events", c.server.limits.Subscriptions)}
	}
	return c.server.backend.HeatViewer(ctx, eventID)
}

// unfocus ends the connection's focus on an event, if there is one.
func (c *conn) unfocus(eventID string) {
	viewer := c.viewers[eventID]
	if viewer == nil {
		return
	}
	viewer.Close()
	delete(c.viewers, eventID)
	c.server.metrics.subscriptions.WithLabelValues("focus").Dec()
}

func (c *conn) unfocusAll() {
	for eventID := range c.viewers {
		c.unfocus(eventID)
	}
}
