package commands

import (
	"context"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/preview"
)

type eventChartCmd struct {
	Event          string   `arg:"" placeholder:"ID" help:"The event."`
	ChartID        string   `required:"" placeholder:"ID" help:"The new chart. Store it first, with usher chart import."`
	ChartSHA256    string   `name:"chart-sha256" env:"-" placeholder:"SHA256" help:"One of its versions, from usher chart versions. Default: the current one."`
	Rename         []string `sep:"none" placeholder:"OLD=NEW" help:"A seat or area that has another id in the new chart, e.g. A-1=A-101. Repeatable."`
	RenameCategory []string `sep:"none" placeholder:"OLD=NEW" help:"A category that has another name in the new chart, and keeps all its prices. Repeatable."`
	Price          []string `sep:"none" placeholder:"CATEGORY=AMOUNT" help:"Price of a new category, e.g. 'Box=60.00 EUR'. Repeatable. Other categories keep theirs."`
	IfVersion      uint32   `placeholder:"N" help:"Change nothing unless the event's settings_version is N."`
	DryRun         bool     `help:"Only check the move, and show what it would change."`
	Override       bool     `env:"-" help:"Move even if blocks, allotments, prices or limits are lost, or places that the waiting room has promised."`
	client.WriteFlags
}

func (c *eventChartCmd) Run(ctx context.Context, t *cli.Term) (err error) {
	body := struct {
		ChartID           string                  `json:"chart_id"`
		ChartSHA256       string                  `json:"chart_sha256,omitempty"`
		Renamed           map[string]string       `json:"renamed,omitempty"`
		RenamedCategories map[string]string       `json:"renamed_categories,omitempty"`
		Prices            map[string]engine.Money `json:"prices,omitempty"`
		IfVersion         uint32                  `json:"if_version,omitempty"`
		DryRun            bool                    `json:"dry_run,omitempty"`
		Override          bool                    `json:"override,omitempty"`
	}{ChartID: c.ChartID, ChartSHA256: c.ChartSHA256, IfVersion: c.IfVersion, DryRun: c.DryRun, Override: c.Override}

	body.Renamed, err = cli.Pairs(c.Rename, "--rename OLD=NEW, e.g. A-1=A-101")
	if err != nil {
		return err
	}
	body.RenamedCategories, err = cli.Pairs(c.RenameCategory, "--rename-category OLD=NEW, e.g. Stalls=Orchestra")
	if err != nil {
		return err
	}
	c.Price = client.InCurrencyOf(ctx, c, client.EventPath(c.Event)).Prices(c.Price)
	body.Prices, err = parsePrices(c.Price)
	if err != nil {
		return err
	}
	request := client.Post(client.EventPath(c.Event)+"/chart", body)
	if c.DryRun {
		return client.Show(ctx, t, c, request, printChartMove)
	}
	return client.Show(ctx, t, c, request, func(t *cli.Term, e *engine.Event) {
		if e.Seats.Total == 0 {
			t.Printf("event %s has chart %s: %s\n", e.EventID, e.ChartID, sizeWords(e))
		} else {
			t.Printf("event %s has chart %s: %d seats, %d of them free\n", e.EventID, e.ChartID, e.Seats.Total, e.Seats.Available)
		}
		printPrices(t, e.Prices)
		printWarnings(t, e, c.Price)
	})
}

type previewedMove struct {
	engine.Event
	Move preview.ChartChange `json:"chart_move"`
}

func printChartMove(t *cli.Term, e *previewedMove) {
	m := &e.Move
	t.Line("event %s would have %s (%d added, %d removed) and %s", e.EventID, cli.Counted(m.Seats, "seat"), m.AddedSeats, m.RemovedSeats, cli.Counted(m.Standing, "standing place"))
	if n := len(m.Relabeled); n > 0 {
		t.Line("%s would get another section, row or number", cli.Counted(n, "held or booked seat"))
	}
	t.Warn(e.Warnings)
	if m.NeedsOverride {
		t.Notef("the move needs --rename or --rename-category for what only has a new name, or --override")
	}
}
