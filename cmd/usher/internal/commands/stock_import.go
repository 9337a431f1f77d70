package commands

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/countlist"
	"github.com/usherhq/usher/transport/unclear"
)

// stockImportCmd turns a file into one adjustment. A second run sends the same request, which the idempotency key makes harmless. Only
// with --unchecked does the request depend on the stock's levels, and the server then refuses the second run.
type stockImportCmd struct {
	stockArg
	File      cli.File `arg:"" help:"CSV, XLSX or ODS with the columns item and count; - for standard input."`
	As        string   `required:"" env:"-" enum:"delivery,stocktake" placeholder:"delivery|stocktake" help:"A delivery adds the counts. A stocktake sets what is on hand, if that still equals the column expected."`
	Unchecked bool     `env:"-" help:"Accept a stocktake without the column expected. Units that were sold since the count are then on sale again."`
	DryRun    bool     `env:"-" help:"Only show what the file would change."`
	cli.SheetFlags
	adjustFlags
}

// Validate demands a key. One that was derived from the file would take next week's identical delivery for a retry.
func (c *stockImportCmd) Validate() error {
	if c.IdempotencyKey == "" && !c.DryRun {
		return errors.New("missing flags: --idempotency-key=KEY, such as the number of the delivery note, so that a second run counts nothing twice")
	}
	return nil
}

// Run applies all of the file, or nothing.
func (c *stockImportCmd) Run(ctx context.Context, t *cli.Term) error {
	var stock engine.StockLevels
	_, err := client.Send(ctx, c.ServerFlag, client.Get(client.Query{"consistency": "leader"}.On(c.path())), &stock)
	if err != nil && !hasCode(err, "unknown_event") { // the first import creates the stock
		return err
	}
	if stock.FreeOnly {
		return fmt.Errorf("the server does not show what %s has on hand: give a key for its venue", c.Stock)
	}
	a, err := c.read(ctx, t, stock.Items)
	if err != nil {
		return err
	}
	if c.DryRun {
		return c.preview(t, a, stock.Items)
	}
	err = c.adjust(ctx, t, c.stockArg, a)
	if hasCode(err, "idempotency_mismatch") {
		return fmt.Errorf("%w. An earlier run with this key was applied, and this one has changed nothing: see usher stock history", err)
	}
	return err
}

func (c *stockImportCmd) read(ctx context.Context, t *cli.Term, items engine.Levels) (a engine.Adjustment, err error) {
	options := countlist.Options{Charset: c.Charset, Sheet: c.Sheet, Stocktake: c.As == "stocktake", Items: slices.Collect(maps.Keys(items))}
	options.Columns, err = cli.Mapping("column", c.Column)
	if err != nil {
		return a, err
	}
	data, err := c.File.Read(t)
	if err != nil {
		return a, err
	}
	list, err := countlist.Read(ctx, data, options)
	if e, ok := errors.AsType[*unclear.Error](err); ok {
		return a, c.File.Explain(t, e.Questions, err)
	}
	if err != nil {
		return a, err
	}
	for _, w := range list.Warnings {
		t.Notef("note: %s", c.File.Problem(w))
	}

	switch {
	case !options.Stocktake:
		return engine.Adjustment{Counts: list.Counts}, nil
	case list.Expected != nil:
	case c.Unchecked:
		list.Expected = engine.Counts{}
		for item := range list.Counts {
			list.Expected[item] = items[item].OnHand
		}
	default:
		return a, fmt.Errorf("%s has no column expected, with what was on hand when you counted. Add it, or name it with --column HEADER=expected. If nothing was sold since, use --unchecked", c.File.Name())
	}
	return engine.Adjustment{Set: list.Counts, IfOnHand: list.Expected}, nil
}

func (c *stockImportCmd) preview(t *cli.Term, a engine.Adjustment, levels engine.Levels) error {
	if c.JSON {
		return t.JSON(a)
	}
	after := engine.Counts{}
	maps.Copy(after, a.Set)
	for item, delta := range a.Counts {
		after[item] = levels[item].OnHand + delta
	}
	table := cli.Table{Header: "ITEM\tON HAND\tAFTERWARDS\tNOTE"}
	for _, item := range slices.Sorted(maps.Keys(after)) {
		level, exists := levels[item]
		expected, compared := a.IfOnHand[item]
		note := ""
		switch {
		case compared && expected != level.OnHand:
			note = fmt.Sprintf("the file expects %d on hand", expected)
		case after[item] < level.OnHand-level.Free:
			note = fmt.Sprintf("only %d are free to remove", level.Free)
		case !exists:
			note = "new item"
		}
		table.Add(item, level.OnHand, after[item], note)
	}
	table.Print(t)
	return nil
}
