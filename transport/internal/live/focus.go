package live

import (
	"context"
	"fmt"

	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// focus sets what the client looks at in an event, which counts toward the event's heat. The response is queued after all frames
// about the old focus. Only the reader calls it.
func (c *conn) focus(req clientFrame) error {
	if forwarded, ok := c.subs[req.key()].(*tunnelSub); ok {
		return forwarded.Send(req.text)
	}

	// Keep the viewer only while the client looks at something.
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

	// The hub responds, which keeps the response behind its frames about the old focus.
	if s, ok := c.subs[req.key()].(*seatSub); ok && s.heat != nil {
		s.hub.post(op{verb: look, sub: s, focus: focus, hasFocus: req.hasFocus(), id: req.id})
	} else {
		c.send(okFrame(req.id))
	}
	return nil
}

// readFocus takes a request with neither seats nor a section as the end of the focus.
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
	_ = body.Done()
}

func (req *clientFrame) hasFocus() bool { return req.sight.SeatIDs != nil || req.sight.Section != "" }

func (c *conn) viewer(ctx context.Context, eventID string) (serving.HeatViewer, error) {
	if viewer := c.viewers[eventID]; viewer != nil {
		return viewer, nil
	}
	if len(c.viewers) >= c.server.limits.Subscriptions {
		return nil, &problem.Problem{Kind: tooManySubscriptions, Detail: fmt.Sprintf("a websocket may have a focus in %d events", c.server.limits.Subscriptions)}
	}
	return c.server.backend.HeatViewer(ctx, eventID)
}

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
