package commands

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/renewal"
)

type packagesRenewCmd struct {
	packageArgs
	From        string `env:"-" required:"" placeholder:"ID" help:"Any event of last season."`
	FromPackage string `env:"-" placeholder:"NAME" help:"Last season's package. Default: the one with the same name."`
	Deadline    string `env:"-" required:"" placeholder:"TIME" help:"The last day, such as 2030-06-30, or a time at the venue. At most 45 days ahead."`
	Channel     string `env:"-" placeholder:"NAME" help:"The channel that has the seats for season tickets."`
	Wait        bool   `env:"-" help:"Wait until all seats are held."`
	DryRun      bool   `env:"-" help:"Only count the subscribers."`
	client.WriteFlags
}

const renewalsEvery = 500 * time.Millisecond

// Run starts the renewals, which continue in the background.
func (c *packagesRenewCmd) Run(ctx context.Context, t *cli.Term) error {
	var progress renewal.Report
	body := onlyGiven(object{"from_event_id": c.From, "from_package": c.FromPackage, "deadline": c.Deadline, "channel": c.Channel, "dry_run": c.DryRun})
	raw, err := client.Send(ctx, c, client.Post(c.path()+"/renewals", body), &progress)

	// Only the status and the counts are needed, so ask for the shortest page.
	for err == nil && c.Wait && progress.Status == renewal.Running {
		if !cli.Sleep(ctx, renewalsEvery) {
			return ctx.Err()
		}
		raw, err = client.Send(ctx, c.ServerFlag, client.Get(c.path()+"/renewals?limit=1"), &progress)
	}
	switch {
	case err != nil:
		return err
	case c.JSON:
		return t.RawJSON(raw)
	case c.DryRun:
		t.Line("would renew for %s", cli.Counted(progress.Counts.Total, "subscriber"))
	default:
		printRenewalCounts(t, c.Event, &progress)
	}
	return nil
}

// printRenewalCounts prints the subscribers by status. A missed place is one of last season that could not be held again.
func printRenewalCounts(t *cli.Term, eventID string, r *renewal.Report) {
	counts := r.Counts
	t.Line("renewals of %s: %s, deadline %s", r.Package, r.Status, t.Time(eventID, r.Deadline))
	t.Line("%s: %d held, %d renewed, %d declined, %d expired, %d not held; %d with missed places",
		cli.Counted(counts.Total, "subscriber"), counts.Held, counts.Renewed, counts.Declined, counts.Expired, counts.NotHeld, counts.Incomplete)
}

type packagesRenewalsCmd struct {
	packageArgs
	Status string `env:"-" placeholder:"STATUS" help:"Only those that are held, renewed, declined, expired or not_held; or incomplete, for those with missed places."`
	CSV    bool   `name:"csv" env:"-" help:"Print all subscribers as CSV, with their links, in place of one page."`
	client.ListFlags
}

func (c *packagesRenewalsCmd) Run(ctx context.Context, t *cli.Term) error {
	path := c.path() + "/renewals"
	if c.CSV {
		return client.Download(ctx, t, c, client.Query{"format": "csv", "status": c.Status}.On(path), "csv")
	}
	return client.Show(ctx, t, c, c.Page(path, client.Query{"status": c.Status}), c.print)
}

func (c *packagesRenewalsCmd) print(t *cli.Term, r *renewal.Report) {
	if r.Status == renewal.None {
		t.Line("No renewals were started for this package.")
		return
	}
	printRenewalCounts(t, c.Event, r)
	table := cli.Table{Next: r.Next, Empty: "No subscribers found.", Header: "SUBSCRIBER\tOLD CODE\tSTATUS\tHOLD OR BOOKING\tTO PAY\tSEATS\tMISSED"}
	for _, subscriber := range r.Items {
		var areas []engine.AreaRequest
		for _, a := range subscriber.Areas {
			areas = append(areas, engine.AreaRequest{AreaID: a.AreaID, Quantity: a.Quantity})
		}

		var missed []string
		for _, m := range subscriber.Missed {
			missed = append(missed, cmp.Or(m.SeatID, m.AreaID)+" ("+cli.Joined(string(m.Reason), m.EventID)+")")
		}
		table.Add(cmp.Or(subscriber.BuyerName, subscriber.Email, subscriber.HolderID), subscriber.FromCode, subscriber.Status, cmp.Or(subscriber.BookingID, subscriber.HoldID), cli.MoneyText(subscriber.Amount),
			placesText(subscriber.SeatIDs, areas), strings.Join(missed, ", "))
	}
	table.Print(t)
}
