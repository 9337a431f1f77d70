package commands

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/pricing"
)

func vouchersPath(eventID string) string { return client.EventPath(eventID) + "/vouchers" }

type eventVouchersCmd struct {
	Event string `arg:"" placeholder:"ID" help:"The event."`
	Code  string `env:"-" placeholder:"CODE" help:"Only the voucher with this code."`
	CSV   bool   `name:"csv" env:"-" help:"Print all vouchers as CSV, in place of one page."`
	Limit int    `env:"-" placeholder:"N" help:"Maximum number of vouchers to print, up to 1000 (1000)."`
	After string `env:"-" placeholder:"PLACE" help:"Continue from this cursor, which the previous run printed. Default: the beginning."`
	client.ReadFlags
}

func (c *eventVouchersCmd) Run(ctx context.Context, t *cli.Term) error {
	if c.CSV {
		return client.Download(ctx, t, c, client.Query{"format": "csv", "code": c.Code}.On(vouchersPath(c.Event)), "csv")
	}
	query := client.Query{"code": c.Code, "after": c.After}
	if c.Limit != 0 {
		query["limit"] = strconv.Itoa(c.Limit)
	}
	return client.Show(ctx, t, c, client.Get(query.On(vouchersPath(c.Event))), c.print)
}

func (c *eventVouchersCmd) print(t *cli.Term, page *engine.VoucherPage) {
	table := cli.Table{Next: page.Next, Empty: "This event has no vouchers.", Header: "CODE\tDISCOUNT\tUSED\tOF"}

	limited := slices.ContainsFunc(page.Items, func(v engine.VoucherUse) bool { return v.ValidUntil != "" || v.Tickets+v.TicketsPerUse > 0 })
	if limited {
		table.Header += "\tTICKETS\tOF\tPER USE\tVALID UNTIL"
	}
	for _, v := range page.Items {
		row := []any{v.Code, amountOrPercent(v.Amount, v.Percent), v.Used, orAny(v.Uses)}
		if limited {
			until, _ := time.Parse(time.RFC3339, v.ValidUntil) // zero without an end
			row = append(row, v.TicketsUsed, orAny(v.Tickets), orAny(v.TicketsPerUse), t.Time(c.Event, until))
		}
		table.Add(row...)
	}
	table.Print(t)
}

func orAny(limit int) string {
	if limit == 0 {
		return "any"
	}
	return strconv.Itoa(limit)
}

type addVouchersCmd struct {
	Event   string   `arg:"" placeholder:"ID" help:"The event."`
	File    cli.File `arg:"" optional:"" help:"The vouchers: a spreadsheet or CSV file with the column code, and optionally percent, amount, currency, uses, valid_until, tickets and tickets_per_use; - for standard input."`
	Count   int      `env:"-" placeholder:"N" help:"Generate N codes instead, 1 to 100000. They are printed one a line."`
	Percent float64  `env:"-" xor:"discount" placeholder:"N" help:"The discount in percent, unless the file specifies one."`
	Amount  string   `env:"-" xor:"discount" placeholder:"AMOUNT" help:"The discount as an amount, e.g. '10.00 EUR', unless the file specifies one."`
	Uses    int      `env:"-" default:"1" placeholder:"N" help:"How many holds and bookings may use each voucher, unless the file specifies it; 0 for any number."`

	ValidUntil    string `env:"-" placeholder:"TIME" help:"The last day, such as 2030-05-01, or a time at the venue, unless the file specifies one. Default: no end."`
	Tickets       int    `env:"-" placeholder:"N" help:"How many tickets each voucher may discount in all, unless the file specifies it. Default: any number."`
	TicketsPerUse int    `env:"-" placeholder:"N" help:"How many tickets one hold with the voucher may have, unless the file specifies it. Default: any number."`
	Scope         string `env:"-" enum:",event,series" default:"" placeholder:"event|series" help:"Whether uses and tickets count for each event, or for the whole series. Default: the series with a choice of nights, else the event."`
	Dates         string `env:"-" enum:",day,month" default:"" placeholder:"day|month" help:"What comes first in the file's dates, such as 03/04/2029. Default: inferred from its other dates."`
	DryRun        bool   `env:"-" help:"Only check the file and show its first vouchers, and store nothing. With a choice of nights: what would change on each."`
	guessableFlag
	nightsFlags
	cli.AmountFlags
	cli.SheetFlags
	client.WriteFlags
}

func (c *addVouchersCmd) Validate() error {
	hasFile := c.File != ""
	hasCount := c.Count != 0
	hasDiscount := c.Percent != 0 || c.Amount != ""
	dryRunOfOneEvent := c.DryRun && !c.several()
	switch {
	case hasFile == hasCount:
		return errors.New("give either a file with codes, or --count for new ones")
	case c.Count < 0 || c.Count > codesAtOnce:
		return fmt.Errorf("--count %d: want 1 to %d", c.Count, codesAtOnce)
	case hasCount && dryRunOfOneEvent:
		return errors.New("--dry-run is for a file")
	case hasCount && !hasDiscount:
		return errors.New("--count needs --percent or --amount")
	}
	return nil
}

func (c *addVouchersCmd) Run(ctx context.Context, t *cli.Term) error {
	c.Amount = client.InCurrencyOf(ctx, c, client.EventPath(c.Event)).Amount(c.Amount)
	request, err := c.request(t)
	if err != nil {
		return err
	}

	// showChange accepts a dry run only for several nights. For one event, c.request has already put it into the request.
	nights := seriesFlags{nightsFlags: c.nightsFlags, DryRun: c.DryRun && c.several()}
	err = showChange(ctx, t, c, nights, c.Event, request, c.print)
	return explainFile(t, c.File, err)
}

// addedVouchers is the server's response. Read and Preview are for a dry run.
type addedVouchers struct {
	engine.AddedVouchers
	cli.Reading
	Read    int
	Preview []pricing.CodedVoucher
}

func (c *addVouchersCmd) print(t *cli.Term, got *addedVouchers) {
	got.Print(t)
	for _, v := range got.Made {
		t.Line("%s", v.Code)
	}
	if c.DryRun {
		table := cli.Table{Header: "CODE\tDISCOUNT\tUSES\tVALID UNTIL"}
		for _, v := range got.Preview {
			table.Add(v.Code, amountOrPercent(v.Amount, v.Percent), orAny(v.Uses), v.ValidUntil)
		}
		table.Print(t)
		t.Printf("%s read, nothing was stored\n", cli.Counted(got.Read, "voucher"))
	} else if len(got.Made) == 0 {
		t.Printf("%s added, %d already existed\n", cli.Counted(got.Added, "voucher"), got.Changed)
	}
	printFileWarnings(t, got.Warnings)
}

func explainFile(t *cli.Term, file cli.File, err error) error {
	if questions := client.Questions(err); questions != nil {
		return file.Explain(t, questions, err)
	}
	return err
}

func (c *addVouchersCmd) request(t *cli.Term) (r client.Request, err error) {
	// A request for generated codes has the flags in its JSON body. An upload has the file there, so the flags go into the query,
	// in the notation of a spreadsheet's cell, as defaults for its rows.
	body := object{"count": c.Count}
	query := client.Query{"dates": c.Dates, "decimal": c.Decimal, "currency": c.Currency, "dry_run": client.IfSet(c.DryRun)}
	query["allow_guessable"] = client.IfSet(c.AllowGuessable)
	for name, n := range map[string]int{"uses": c.Uses, "tickets": c.Tickets, "tickets_per_use": c.TicketsPerUse} {
		if n != 0 {
			body[name] = n
			query[name] = strconv.Itoa(n)
		}
	}
	if c.Scope != "" || c.several() {
		// By default, several nights share the uses of a voucher. Otherwise a single-use code could be used once on each night.
		scope := cmp.Or(c.Scope, "series")
		body["scope"] = scope
		query["scope"] = scope
	}
	if c.ValidUntil != "" {
		body["valid_until"], query["valid_until"] = c.ValidUntil, c.ValidUntil
	}
	if c.Percent != 0 {
		text := strconv.FormatFloat(c.Percent, 'f', -1, 64)
		body["percent"] = json.Number(text)
		query["percent"] = text + "%"
	}
	if c.Amount != "" {
		m, problem := cli.ParseAmount(c.Amount)
		if problem != "" {
			return r, fmt.Errorf("--amount %q: %s", c.Amount, problem)
		}
		body["amount"] = m
		query["amount"] = m.String()
		query["currency"] = cmp.Or(c.Currency, m.Currency)
	}
	if c.Count > 0 {
		return client.Post(vouchersPath(c.Event), body), nil
	}

	data, err := c.File.Read(t)
	return client.Post(query.On(vouchersPath(c.Event)), data).WithSheet(c.SheetFlags), err
}

type withdrawVouchersCmd struct {
	Event string   `arg:"" placeholder:"ID" help:"The event."`
	Codes []string `arg:"" optional:"" sep:"none" placeholder:"CODE" help:"The codes."`
	File  cli.File `env:"-" placeholder:"FILE" help:"Read the codes from the column code of a spreadsheet or CSV file instead; - for standard input."`
	seriesFlags
	cli.SheetFlags
	client.WriteFlags
}

func (c *withdrawVouchersCmd) Validate() error {
	hasFile := c.File != ""
	hasCodes := len(c.Codes) > 0
	if hasFile == hasCodes {
		return errors.New("give either codes, or --file")
	}
	return nil
}

func (c *withdrawVouchersCmd) Run(ctx context.Context, t *cli.Term) (err error) {
	var list []map[string]string
	for _, code := range c.Codes {
		list = append(list, map[string]string{"code": code})
	}
	var body any = object{"items": list}
	if c.File != "" {
		body, err = c.File.Read(t)
		if err != nil {
			return err
		}
	}
	type withdrawn struct {
		Withdrawn, Unknown int
		Warnings           []chart.Problem
	}
	err = showChange(ctx, t, c, c.seriesFlags, c.Event, client.Post(vouchersPath(c.Event)+"/withdraw", body).WithSheet(c.SheetFlags), func(t *cli.Term, got *withdrawn) {
		t.Printf("%s withdrawn, %d unknown\n", cli.Counted(got.Withdrawn, "voucher"), got.Unknown)
		printFileWarnings(t, got.Warnings)
	})
	return explainFile(t, c.File, err)
}
