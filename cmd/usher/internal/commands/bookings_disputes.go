package commands

import (
	"context"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine/ledger"
)

type bookingsDisputeCmd struct {
	Booking   string `arg:"" placeholder:"BOOKING" help:"The booking (book_…)."`
	Dispute   string `arg:"" placeholder:"DISPUTE" help:"The dispute's ID at the payment provider."`
	Status    string `env:"-" enum:"open,won,lost" default:"open" placeholder:"open|won|lost" help:"The dispute's status."`
	Amount    string `env:"-" placeholder:"AMOUNT" help:"The disputed amount, e.g. 30.00EUR, if it is not the whole payment."`
	PaymentID string `env:"-" placeholder:"ID" help:"The disputed payment, if it is that of a move."`
	Cause     string `env:"-" placeholder:"TEXT" help:"Why the buyer disputes the payment."`
	client.WriteFlags
}

func (c *bookingsDisputeCmd) Run(ctx context.Context, t *cli.Term) error {
	body := object{"dispute_id": c.Dispute, "status": c.Status}
	addGiven(body, object{"payment_id": c.PaymentID, "reason": c.Cause})

	if err := addAmount(body, "amount", client.InCurrencyOf(ctx, c, client.BookingPath(c.Booking)).Amount(c.Amount)); err != nil {
		return err
	}
	return client.Show(ctx, t, c, client.Post(client.BookingPath(c.Booking)+"/disputes", body), printBooking)
}

type bookingsDisputesCmd struct {
	Event  string `placeholder:"ID" help:"Only disputes of this event."`
	Status string `env:"-" enum:",open,won,lost" default:"" placeholder:"open|won|lost" help:"Only disputes with this status."`
	client.ListFlags
}

func (c *bookingsDisputesCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, c.Page("/v1/disputes", client.Query{"event_id": c.Event, "status": c.Status}), printDisputes)
}

func printDisputes(t *cli.Term, page *ledger.DisputePage) {
	table := cli.Table{Next: page.Next, Incomplete: page.Incomplete, Empty: "No disputes found.", Header: "OPENED\tDISPUTE\tSTATUS\tAMOUNT\tBOOKING\tEVENT\tPAYMENT\tREASON"}
	for _, d := range page.Items {
		table.Add(t.Time(d.EventID, d.OpenedAt), d.DisputeID, d.Status, cli.MoneyText(&d.Amount), d.BookingID, d.EventID, d.PaymentID, d.Reason)
	}
	table.Print(t)
}
