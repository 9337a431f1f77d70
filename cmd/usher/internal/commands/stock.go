package commands

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

// StockCmd is usher stock. Wherever it takes a stock, an event will do too: its areas, such as room types, are then the items.
type StockCmd struct {
	List    stockListCmd    `cmd:"" help:"List stocks."`
	Show    stockShowCmd    `cmd:"" help:"Show how many units of each item are free, held, sold and on hand."`
	Adjust  stockAdjustCmd  `cmd:"" help:"Add or remove units, all or none. The first delivery creates the stock and its items."`
	Import  stockImportCmd  `cmd:"" help:"Apply a spreadsheet of counts as a delivery or a stocktake, all or none."`
	History stockHistoryCmd `cmd:"" help:"List the adjustments of a stock, the latest first."`
}

type stockArg struct {
	Stock string `arg:"" placeholder:"STOCK" help:"The stock, e.g. shop or shop:drop, or an event with areas."`
}

func (a stockArg) path() string { return "/v1/stocks/" + url.PathEscape(a.Stock) }

type stockListCmd struct {
	VenueID string `placeholder:"ID" help:"Only stocks of this venue."`
	client.ListFlags
}

func (c *stockListCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, c.Page("/v1/stocks", client.Query{"venue_id": c.VenueID}), func(t *cli.Term, page *engine.EventPage) {
		table := cli.Table{Next: page.Next, Incomplete: page.Incomplete, Empty: "No stocks found.", Header: "STOCK\tITEMS\tNAME"}
		for _, stock := range page.Items {
			table.Add(stock.StockID, len(stock.Areas), stock.Name)
		}
		table.Print(t)
	})
}

type stockShowCmd struct {
	stockArg
	client.ReadFlags
}

func (c *stockShowCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Get(c.path()), printLevels)
}

func printLevels(t *cli.Term, stock *engine.StockLevels) {
	if stock.FreeOnly {
		printFree(t, stock)
		return
	}
	table := cli.Table{Empty: "No items.", Header: "ITEM\tFREE\tHELD\tBLOCKED\tON HAND\tSOLD"}
	for _, item := range slices.Sorted(maps.Keys(stock.Items)) {
		level := stock.Items[item]
		table.Add(item, level.Free, level.Held, level.Blocked, level.OnHand, level.Sold)
	}
	table.Print(t)
}

func printFree(t *cli.Term, stock *engine.StockLevels) {
	table := cli.Table{Empty: "No items.", Header: "ITEM\tFREE"}
	for _, item := range slices.Sorted(maps.Keys(stock.Items)) {
		table.Add(item, stock.Items[item].Free)
	}
	table.Print(t)
	t.Notef("note: the other counts need a key for %s", stock.StockID)
}

type stockHistoryCmd struct {
	stockArg
	client.ListFlags
}

func (c *stockHistoryCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, c.Page(c.path()+"/adjustments", nil), func(t *cli.Term, page *engine.AdjustmentPage) {
		table := cli.Table{Next: page.Next, Empty: "No adjustments.", Header: "TIME\tITEM\tCHANGE\tBY\tREASON"}
		for _, record := range page.Items {
			for _, item := range slices.Sorted(maps.Keys(record.Counts)) {
				table.Add(record.At, item, fmt.Sprintf("%+d", record.Counts[item]), record.By, record.Reason)
			}
		}
		table.Print(t)
	})
}

type stockAdjustCmd struct {
	stockArg
	Changes []string `arg:"" placeholder:"ITEM=N" help:"How many units to add, or with a minus sign to remove, e.g. air.42=100 socks=-2."`
	adjustFlags
}

func (c *stockAdjustCmd) Run(ctx context.Context, t *cli.Term) error {
	counts, err := cli.Counts(c.Changes, "ITEM=N, e.g. socks=50 or socks=-2")
	if err != nil {
		return err
	}
	return countOnce(&c.WriteFlags, func() error { return c.adjust(ctx, t, c.stockArg, engine.Adjustment{Counts: counts}) })
}

// adjustFlags send --reason into the stock's history too.
type adjustFlags struct {
	Through  string   `env:"-" placeholder:"ID" help:"Adjust each night of the event's series up to this one, by the same counts."`
	Price    []string `env:"-" sep:"none" placeholder:"ITEM=AMOUNT" help:"Price of a new item, e.g. 'socks=5.00 EUR'. Repeatable."`
	Override bool     `env:"-" help:"Remove units even if the waiting room has promised them to admitted buyers."`
	client.WriteFlags
}

func (f *adjustFlags) adjust(ctx context.Context, t *cli.Term, to stockArg, a engine.Adjustment) error {
	prices := map[string]engine.Money{}
	for _, text := range client.InCurrencyOf(ctx, f.ServerFlag, client.EventPath(to.Stock)).Prices(f.Price) {
		item, price, err := cli.ParsePrice(text)
		if err != nil {
			return err
		}
		prices[item] = price
	}
	body := onlyGiven(object{
		"counts": a.Counts, "set": a.Set, "if_on_hand": a.IfOnHand, "prices": prices,
		"reason": strings.TrimSpace(f.Reason), "through": f.Through, "override": f.Override,
	})
	return client.Show(ctx, t, f, client.Post(to.path()+"/adjustments", body), printLevels)
}
