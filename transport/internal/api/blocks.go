package api

import (
	"context"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) blockRoutes() []Route {
	return []Route{
		dispatch.Define("POST", "/v1/events/{event_id}/seats", access.Run, scope.Event, readBlock, a.Engine.Block, dispatch.OK),
		dispatch.Define("GET", "/v1/events/{event_id}/blocks", access.Read, scope.Event, dispatch.ReadEventOnly, a.Engine.Blocks, blockList).Costly(),

		// This POST only reads.
		dispatch.Define("POST", "/v1/events/{event_id}/channel", access.Buy, scope.Event, readChannel, a.channelAccess, dispatch.OK).Unaudited().Costly().ForRenewalLinks(),
	}
}

func readBlock(c *Request) engine.BlockRequest {
	body := c.BodyOf(request.MaxList)
	action := body.Text("action")
	block := engine.BlockRequest{
		EventID:        c.Path("event_id"),
		Until:          body.OptionalText("until"),
		Unblock:        action == "unblock",
		Reason:         body.TextOrEmpty("reason"),
		IdempotencyKey: c.IdempotencyKey(),
	}
	block.AllowGuessable = body.Flag("allow_guessable", false)
	block.Override = readOverride(c, body.Flag("override", false))
	block.Areas = request.OptionalObjects(body, "areas", func(o *request.Fields) engine.AreaRequest {
		return engine.AreaRequest{AreaID: o.Text("area_id"), Quantity: int(o.Integer("quantity", 1, chart.MaxCapacity))}
	})
	if len(block.Areas) == 0 || body.Has("seat_ids") {
		block.SeatIDs = body.Texts("seat_ids")
	}

	switch {
	case action == "allot":
		block.Channel = body.Text("channel")
		block.ChannelKey = body.OptionalText("channel_key")
	case action == "unblock" && len(block.Areas) > 0:
		block.Channel = body.OptionalText("channel")
		body.Forbid("is for action allot only", "channel_key")
	case action == "block", action == "unblock":
		body.Forbid("is for action allot only", "channel", "channel_key")
	default:
		body.Refuse("action", `must be "block", "unblock" or "allot"`)
	}
	c.Because(block.Reason)
	return block
}

func blockList(list engine.BlockList) Response {
	list.Items = response.NeverNull(list.Items)
	return dispatch.OK(list)
}

// readChannel takes the channel's key from the body, because URLs are logged.
func readChannel(c *Request) engine.ChannelRequest {
	r := engine.ChannelRequest{EventID: c.Path("event_id"), ChannelKey: c.Body().OptionalText("channel_key")}
	if identity := c.Caller.Identity; identity != nil {
		r.Channels = identity.Channels
	}
	return r
}

func (a *API) channelAccess(ctx context.Context, r engine.ChannelRequest) (found engine.ChannelAccess, err error) {
	err = a.tryChannelKey(ctx, r.EventID, r.ChannelKey, func() (err error) {
		found, err = a.Engine.ChannelAccess(ctx, r)
		return err
	})
	return found, err
}

// tryChannelKey runs a read that takes a channel key. It applies the same bot check and limit on wrong keys as joins and claims,
// so that the read is not a cheaper way to guess keys.
func (a *API) tryChannelKey(ctx context.Context, eventID, key string, read func() error) error {
	if key != "" {
		if err := a.People.Check(ctx, a.anyBotCheck(ctx), engine.CallerFrom(ctx).Holder, eventID); err != nil {
			return err
		}
	}
	const noVoucher = ""
	return a.countGuess(ctx, noVoucher, key, read)
}
