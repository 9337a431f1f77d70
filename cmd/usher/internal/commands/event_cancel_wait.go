package commands

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
)

const (
	refundsEvery = time.Second
	// pollsPerReport keeps the progress of thousands of refunds from filling the screen.
	pollsPerReport = 10
)

// refundWait polls a cancelled event until its refunds have finished, and prints no note twice.
type refundWait struct {
	term   *cli.Term
	server client.Target
	said   map[string]bool
}

// run overwrites e with each response, and returns the JSON of the last one, or raw if there is nothing to wait for.
func (w *refundWait) run(ctx context.Context, e *engine.Event, raw json.RawMessage) (_ json.RawMessage, err error) {
	for polls := 0; err == nil && pendingRefunds(e) > 0; polls++ {
		if polls%pollsPerReport == 0 {
			w.report(ctx, e)
		}
		if !cli.Sleep(ctx, refundsEvery) {
			return nil, ctx.Err()
		}
		path := client.EventPath(e.EventID)
		*e = engine.Event{} // the response leaves out the counts that have fallen to zero
		raw, err = client.Send(ctx, w.server, client.Get(path), e)
	}
	return raw, err
}

func pendingRefunds(e *engine.Event) int {
	if e.Refunds == nil {
		return 0
	}
	return e.Refunds.Total - e.Refunds.Done - e.Refunds.Failed
}

func (w *refundWait) report(ctx context.Context, e *engine.Event) {
	w.say("the event is cancelled, and its refunds continue if you stop waiting")
	w.say("waiting for the payment provider to complete %s", cli.Counted(pendingRefunds(e), "refund"))
	if disputes := w.openDisputes(ctx, e.EventID); disputes != "" {
		w.say("a disputed payment is not refunded until the bank decides, which can take months. The event has %s: usher bookings disputes --event %s --status open",
			disputes, e.EventID)
	}
	if failed := e.Refunds.Failed; failed > 0 {
		w.say("not waiting for %s that the provider has refused: usher payments open", cli.Counted(failed, "refund"))
	}

	// Owed counts the refunds that staff must pay out, and WithShop those of payments that a shop has collected itself.
	if owed := e.Refunds.Owed + e.Refunds.WithShop; owed > 0 {
		w.say("not waiting for %s that you must pay out: usher bookings list --event %s --owed", cli.Counted(owed, "refund"), e.EventID)
	}
}

// openDisputes returns "" if there are none, or if they cannot be read, which is no reason to stop waiting.
func (w *refundWait) openDisputes(ctx context.Context, eventID string) string {
	var page ledger.DisputePage
	path := client.Query{"event_id": eventID, "status": "open"}.On("/v1/disputes")
	if _, err := client.Send(ctx, w.server, client.Get(path), &page); err != nil || len(page.Items) == 0 {
		return ""
	}
	count := cli.Counted(len(page.Items), "open dispute")
	if page.Next != "" {
		return "more than " + count
	}
	return count
}

func (w *refundWait) say(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	if !w.said[line] {
		w.said[line] = true
		w.term.Notef("%s", line)
	}
}
