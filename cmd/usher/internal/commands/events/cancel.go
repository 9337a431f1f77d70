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
	Reason   string `required:"" placeholder:"TEXT" help:"Why, for people to read. Everybody who may see the event sees it."`
	NoRefund bool   `help:"Leave bookings and money as they are."`
	Wait     bool   `help:"Wait until all money has gone back, or only refunds are left that the provider refuses."`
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
