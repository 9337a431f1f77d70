package commands

import (
	"context"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/preview"
)

type eventCancelCmd struct {
	Event    string `arg:"" placeholder:"ID" help:"The event."`
	Reason   string `required:"" placeholder:"TEXT" help:"The reason. Everybody who can see the event can read it."`
	NoRefund bool   `help:"Do not cancel or refund the bookings."`
	Wait     bool   `help:"Wait until every refund has succeeded, was refused by the provider, or is yours to pay out. It says on stderr what it waits for."`
	DryRun   bool   `help:"Only show how many bookings would be cancelled, and what would be refunded."`
	client.ReadFlags
}

func (c *eventCancelCmd) Run(ctx context.Context, t *cli.Term) error {
	path := client.EventPath(c.Event)
	body := object{"reason": c.Reason, "refund": !c.NoRefund}
	if c.DryRun {
		body["dry_run"] = true
		return client.Show(ctx, t, c, client.Post(path+"/cancel", body), printCancellation)
	}
	var e engine.Event
	raw, err := client.Send(ctx, c, client.Post(path+"/cancel", body), &e)
	if err == nil && c.Wait {
		wait := refundWait{term: t, server: c, said: map[string]bool{}}
		raw, err = wait.run(ctx, &e, raw)
	}
	if err != nil {
		return err
	}
	if c.JSON {
		return t.RawJSON(raw)
	}
	printEventStatus(t, &e)
	return nil
}

func printCancellation(t *cli.Term, dryRun *struct{ Cancellation preview.Cancellation }) {
	c := &dryRun.Cancellation
	t.Line("would cancel %s with %s", cli.Counted(c.Bookings, "booking"), cli.Counted(c.Tickets, "ticket"))
	if c.SeriesBookings > 0 {
		t.Line("%s would lose only this night", cli.Counted(c.SeriesBookings, "booking"))
	}
	if c.MultiEventBookings > 0 {
		t.Line("%s would lose the tickets for other events too", cli.Counted(c.MultiEventBookings, "booking"))
	}
	for _, r := range c.Refunds {
		money := func(amount int64) string { return inCurrency(amount, r.Currency) }
		t.Line("would refund %s, %s: %s by providers, %s to pay out", cli.Counted(r.Bookings, "booking"), money(r.Amount), money(r.ByProvider), money(r.ByStaff))
	}
}
