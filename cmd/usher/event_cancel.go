package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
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
	JSON     bool   `name:"json" help:"Report as one line of JSON."`
	client.ServerFlag
}

// refundsEvery is how often --wait asks how far the refunds are.
const refundsEvery = time.Second

// Run cancels the event.
func (c *eventCancelCmd) Run(ctx context.Context, t *term.Term) error {
	server, err := c.API()
	if err != nil {
		return err
	}
	body, err := json.Marshal(map[string]any{"reason": c.Reason, "refund": !c.NoRefund})
	if err != nil {
		return err
	}
	path := eventPath(c.Event)
	_, raw, err := server.Call(ctx, http.MethodPost, path+"/cancel", "application/json", bytes.NewReader(body), int64(len(body)))
	if err != nil {
		return err
	}
	var e engine.Event
	for {
		if err := json.Unmarshal(raw, &e); err != nil {
			return fmt.Errorf("the server's answer: %w", err)
		}
		if r := e.Refunds; !c.Wait || r == nil || r.Done+r.Failed >= r.Total {
			break
		}
		if !pauseFor(ctx, refundsEvery) {
			return ctx.Err()
		}
		if _, raw, err = server.Call(ctx, http.MethodGet, path, "", nil, 0); err != nil {
			return err
		}
	}
	if c.JSON {
		return t.RawJSON(raw)
	}
	printStatus(t, &e)
	return nil
}
