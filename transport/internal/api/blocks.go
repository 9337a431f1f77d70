package api

import (
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/api/parts"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/scope"
)

// blockRoutes returns the operators' routes for seats that are not on general sale.
func (a *API) blockRoutes() []Route {
	return []Route{
		dispatch.Define("POST", "/v1/events/{event_id}/seats", access.Run, scope.Event, readBlock, a.Engine.Block, parts.OK),
		dispatch.Define("GET", "/v1/events/{event_id}/blocks", access.Read, scope.Event, parts.ReadEventOnly, a.Engine.Blocks, blockList).Costly(),
	}
}

// readBlock reads which seats to block, to unblock, or to give to a channel.
func readBlock(c *Request) engine.BlockRequest {
	body := c.BodyOf(request.MaxList)
	action := body.Text("action")
	r := engine.BlockRequest{
		EventID:        c.Path("event_id"),
		SeatIDs:        body.Texts("seat_ids"),
		Unblock:        action == "unblock",
		Reason:         body.TextOrEmpty("reason"),
		IdempotencyKey: c.IdempotencyKey(),
	}
	switch action {
	case "allot":
		r.Channel, r.ChannelKey = body.Text("channel"), body.Text("channel_key")
	case "block", "unblock":
		body.Forbid("is for action allot only", "channel", "channel_key")
	default:
		body.Refuse("action", `must be "block", "unblock" or "allot"`)
	}
	c.Because(r.Reason)
	return r
}

// blockList responds with the seats that are not on general sale, grouped by reason.
func blockList(list engine.BlockList) Response {
	list.Items = answer.NeverNull(list.Items)
	return parts.OK(list)
}
