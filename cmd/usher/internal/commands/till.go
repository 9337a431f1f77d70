package commands

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/till"
)

// A till is the account of one seller at a counter. Closing it records how the counted cash and card totals differ from the
// ledger. The float is the cash that was in the drawer at the start.

type TillCmd struct {
	Report   tillReportCmd   `cmd:"" help:"Show what a till has taken and paid out, by default since its last closing."`
	Close    tillCloseCmd    `cmd:"" help:"Record what was counted in a till. Its next span begins now."`
	Closings tillClosingsCmd `cmd:"" help:"List the closings of a till."`
}

type tillFlag struct {
	Seller string `placeholder:"NAME" help:"The till, e.g. 'till 2'. Default: the name of your key."`
}

type tillSheet struct {
	XLSX     bool `name:"xlsx" env:"-" help:"Like --csv, but write a file for Excel."`
	Readable bool `env:"-" help:"Write the spreadsheet for people: with the console's headings, names, amounts such as 208.33, and the venue's times."`
}

func (s tillSheet) format(csv bool) string {
	switch {
	case s.XLSX:
		return "xlsx"
	case csv || s.Readable:
		return "csv"
	}
	return ""
}

type tillReportCmd struct {
	tillFlag
	From    cli.Moment `env:"-" placeholder:"TIME" help:"The beginning of the span, e.g. 2030-05-01T10:00:00Z. Default: the last closing."`
	To      cli.Moment `env:"-" placeholder:"TIME" help:"The end of the span. Default: now."`
	CSV     bool       `name:"csv" env:"-" help:"Print CSV."`
	Entries bool       `env:"-" help:"With --csv: a row for each sale and payout, in place of the sums."`
	tillSheet
	client.ReadFlags
}

func momentText(m cli.Moment) string {
	if m.IsZero() {
		return ""
	}
	return m.UTC().Format(time.RFC3339Nano)
}

func (c *tillReportCmd) Run(ctx context.Context, t *cli.Term) error {
	path := client.Query{"seller": c.Seller, "from": momentText(c.From), "to": momentText(c.To), "entries": client.IfSet(c.Entries), "readable": client.IfSet(c.Readable)}.On("/v1/till/report")
	if format := c.format(c.CSV); format != "" {
		return client.Download(ctx, t, c, path, format)
	}
	return client.Show(ctx, t, c, client.Get(path), func(t *cli.Term, r *till.Report) {
		table := cli.Table{Empty: "No sales or payouts found.", Header: "METHOD\tTICKETS\tPAID\tPAID OUT\tNET"}
		rates := newRateTable("METHOD")
		for _, it := range r.Items {
			table.Add(it.Method, it.Tickets, inCurrency(it.Paid, it.Currency), inCurrency(it.PaidOut, it.Currency), inCurrency(it.Net, it.Currency))
			rates.add(it.Tax, it.Currency, it.Method)
		}
		table.Print(t)
		t.Field("till", r.Seller)
		if !r.From.IsZero() {
			t.Field("from", r.From.Format(time.RFC3339Nano))
		}
		t.Field("to", r.To.Format(time.RFC3339Nano))
		rates.print(t)
	})
}

func inCurrency(amount int64, currency string) string {
	return engine.Money{Amount: amount, Currency: currency}.String()
}

type tillCloseCmd struct {
	tillFlag
	Cash  []string   `sep:"none" env:"-" placeholder:"AMOUNT" help:"The cash in the drawer, with the float, e.g. 412.50EUR. Repeat it for each currency, like the next two."`
	Float []string   `sep:"none" env:"-" placeholder:"AMOUNT" help:"The cash that was in the drawer at the beginning."`
	Card  []string   `sep:"none" env:"-" placeholder:"AMOUNT" help:"The card terminal's total. Default: what the ledgers say."`
	From  cli.Moment `env:"-" placeholder:"TIME" help:"For a till's first closing: the beginning of the span. Default: its first sale."`
	client.WriteFlags
}

func (c *tillCloseCmd) Run(ctx context.Context, t *cli.Term) error {
	counts, err := c.counts()
	if err != nil {
		return err
	}

	// A card total that was not counted comes from the ledger of the open period.
	var period till.Report
	if _, err := client.Send(ctx, c.ServerFlag, client.Get(client.Query{"seller": c.Seller, "from": momentText(c.From)}.On("/v1/till/report")), &period); err != nil {
		return err
	}
	for _, item := range period.Items {
		if item.Method == "card" && findCount(counts, "card", item.Currency) < 0 {
			counts = append(counts, till.Count{Method: "card", Currency: item.Currency, Counted: item.Net})
		}
	}
	body := struct {
		till.Span
		Counts []till.Count `json:"counts"`
	}{period.Span, counts}
	return client.Show(ctx, t, c, client.Post("/v1/till/closings", body), func(t *cli.Term, closing *till.Closing) { printClosings(t, *closing) })
}

func findCount(counts []till.Count, method, currency string) int {
	return slices.IndexFunc(counts, func(c till.Count) bool { return c.Method == method && c.Currency == currency })
}

func (c *tillCloseCmd) counts() ([]till.Count, error) {
	counts := []till.Count{}
	for _, flag := range []struct {
		method string
		texts  []string
	}{{"cash", c.Cash}, {"card", c.Card}} {
		for _, text := range flag.texts {
			amount, problem := cli.ParseAmount(text)
			if problem != "" {
				return nil, fmt.Errorf("--%s %q: %s", flag.method, text, problem)
			}
			counts = append(counts, till.Count{Method: flag.method, Currency: amount.Currency, Counted: amount.Amount})
		}
	}

	for _, text := range c.Float {
		amount, problem := cli.ParseAmount(text)
		if problem != "" {
			return nil, fmt.Errorf("--float %q: %s", text, problem)
		}
		drawer := findCount(counts, "cash", amount.Currency)
		if drawer < 0 {
			return nil, fmt.Errorf("--float %q needs --cash in %s", text, amount.Currency)
		}
		counts[drawer].Float = amount.Amount
	}
	return counts, nil
}

type tillClosingsCmd struct {
	tillFlag
	CSV bool `name:"csv" env:"-" help:"Print all closings as CSV, in place of the newest 100."`
	tillSheet
	client.ReadFlags
}

func (c *tillClosingsCmd) Run(ctx context.Context, t *cli.Term) error {
	path := client.Query{"seller": c.Seller, "readable": client.IfSet(c.Readable)}.On("/v1/till/closings")
	if format := c.format(c.CSV); format != "" {
		return client.Download(ctx, t, c, path, format)
	}
	return client.Show(ctx, t, c, client.Get(path), func(t *cli.Term, list *struct{ Items []till.Closing }) { printClosings(t, list.Items...) })
}

func printClosings(t *cli.Term, all ...till.Closing) {
	table := cli.Table{Empty: "No closings found.", Header: "UNTIL\tCLOSED BY\tMETHOD\tFLOAT\tEXPECTED\tCOUNTED\tDIFFERENCE\tREASON"}
	rates := newRateTable("UNTIL\tMETHOD")
	for _, closing := range all {
		if len(closing.Items) == 0 {
			table.Add(closing.To, closing.ClosedBy, "", "", "", "", "", closing.Reason)
		}
		for _, balance := range closing.Items {
			table.Add(closing.To, closing.ClosedBy, balance.Method, inCurrency(balance.Float, balance.Currency), inCurrency(balance.Expected, balance.Currency), inCurrency(balance.Counted, balance.Currency),
				inCurrency(balance.Difference, balance.Currency), closing.Reason)
			rates.add(balance.Tax, balance.Currency, closing.To, balance.Method)
		}

		// A closing is stored without its tax if it has too many rates.
		if closing.TaxOmitted {
			rates.Add(closing.To, "", "too many rates: see usher till report", "", "")
			rates.hasRows = true
		}
	}
	table.Print(t)
	rates.print(t)
}
