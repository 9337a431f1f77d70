package commands

import (
	"context"
	"maps"
	"net/url"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

type eventAvailabilityCmd struct {
	Event   string `arg:"" placeholder:"ID" help:"The first event of the span."`
	Through string `env:"-" required:"" placeholder:"ID" help:"The last event of the span."`
	client.ReadFlags
}

func (c *eventAvailabilityCmd) Run(ctx context.Context, t *cli.Term) error {
	r := client.Get(client.EventPath(c.Event) + "/series/availability?through=" + url.QueryEscape(c.Through))
	return client.Show(ctx, t, c, r, func(t *cli.Term, a *engine.Availability) {
		table := cli.Table{Header: "KIND\tNAME\tLEFT\tAMOUNT"}
		if a.OnsaleAt != nil {
			table.Empty = "The span goes on sale at " + a.OnsaleAt.Format(time.RFC3339) + "."
		} else {
			addSpanOffers(&table, "category", a.Categories)
			addSpanOffers(&table, "area", a.Areas)
		}
		table.Print(t)
	})
}

// addSpanOffers adds a row for each offer. MaxAmount is zero if all places cost the same.
func addSpanOffers(table *cli.Table, kind string, offers map[string]engine.SpanOffer) {
	for _, name := range slices.Sorted(maps.Keys(offers)) {
		offer := offers[name]
		amount := cli.MoneyText(nil)
		if offer.Amount.Currency != "" {
			amount = cli.MoneyText(&offer.Amount)
		}
		if offer.MaxAmount.Currency != "" {
			amount += " to " + cli.MoneyText(&offer.MaxAmount)
		}
		table.Add(kind, name, offer.Left, amount)
	}
}
