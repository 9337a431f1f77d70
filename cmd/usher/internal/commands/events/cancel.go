package events

import (
	"context"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/engine"
)

// eventCancelCmd cancels an event with POST /v1/events/{event_id}/cancel.
type eventCancelCmd struct {
	Event    string `arg:"" placeholder:"ID" help:"The event."`
	Reason   string `required:"" placeholder:"TEXT" help:"The reason. Everybody who can see the event can read it."`
	NoRefund bool   `help:"Do not cancel or refund the bookings."`
	Wait     bool   `help:"Wait until every refund has either succeeded or been refused by the provider."`
	client.ReadFlags
}

// refundsEvery is how often --wait asks how far the refunds are.
const refundsEvery = time.Second

// Run cancels the event.
func (c *eventCancelCmd) Run(ctx context.Context, t *term.Term) error {
	path := client.EventPath(c.Event)
	var e engine.Event
	raw, err := client.Send(ctx, c, client.Post(path+"/cancel", map[string]any{"reason": c.Reason, "refund": !c.NoRefund}), &e)
	for err == nil && c.Wait && e.Refunds != nil && e.Refunds.Done+e.Refunds.Failed < e.Refunds.Total {
		if !term.Sleep(ctx, refundsEvery) {
			return ctx.Err()
		}
		raw, err = client.Send(ctx, c, client.Get(path), &e)
	}
	if err != nil {
		return err
	}
	if c.JSON {
		return t.RawJSON(raw)
	}
	printStatus(t, &e)
	return nil
}
