package commands

import (
	"context"
	"fmt"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
)

type bookingsExportCmd struct {
	Event    string `placeholder:"ID" help:"Bookings of this event."`
	Holder   string `placeholder:"ID" help:"Bookings of this holder."`
	Status   string `enum:",booked,cancelled" default:"" placeholder:"booked|cancelled" help:"Only bookings with this status."`
	Format   string `enum:"csv,ndjson,xlsx" default:"csv" placeholder:"csv|ndjson|xlsx" help:"csv, ndjson with one line of JSON for each booking, or xlsx for Excel (csv)."`
	BOM      bool   `name:"bom" help:"Start the CSV with a byte order mark, so that Excel reads it as UTF-8."`
	Readable bool   `env:"-" help:"Write the spreadsheet for people: with the console's headings, names, amounts such as 208.33, and the venue's times."`
	Ledger   bool   `help:"Write a row for each payment and refund, in place of one for each ticket."`
	client.ServerFlag
}

func (c *bookingsExportCmd) Run(ctx context.Context, t *cli.Term) error {
	if c.Event == "" && c.Holder == "" {
		return fmt.Errorf("--event or --holder is required")
	}
	filters := client.Query{"event_id": c.Event, "holder_id": c.Holder, "status": c.Status, "bom": client.IfSet(c.BOM), "readable": client.IfSet(c.Readable), "ledger": client.IfSet(c.Ledger)}
	return client.Download(ctx, t, c, filters.On("/v1/bookings"), c.Format)
}
