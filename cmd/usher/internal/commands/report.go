package commands

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/engine/tax"
)

type ReportCmd struct {
	Event      reportEventCmd      `cmd:"" help:"Show an event's tickets and money."`
	Venue      reportVenueCmd      `cmd:"" help:"Show the tickets and money of a venue's events."`
	Attendance reportAttendanceCmd `cmd:"" help:"Show how many of an event's tickets are checked in."`
}

type reportOutput struct {
	Format   string `enum:",csv,xlsx" default:"" placeholder:"csv|xlsx" help:"Write a file for a spreadsheet, with all columns."`
	BOM      bool   `name:"bom" help:"Start the CSV with a byte order mark, so that Excel reads it as UTF-8."`
	Readable bool   `env:"-" help:"Write the spreadsheet for people: with the console's headings, names, amounts such as 208.33, and the venue's times."`
	client.ReadFlags
}

func showReport[T any](ctx context.Context, t *cli.Term, o *reportOutput, path string, q client.Query, print func(*cli.Term, *T)) error {
	q["bom"], q["readable"] = client.IfSet(o.BOM), client.IfSet(o.Readable)
	switch {
	case o.Format == "" && !o.Readable:
		return client.Show(ctx, t, o, client.Get(q.On(path)), print)
	case o.WantsJSON():
		return errors.New("--json cannot be used with --format or --readable")
	}
	return client.Download(ctx, t, o, q.On(path), cmp.Or(o.Format, "csv"))
}

type reportEventCmd struct {
	Event string `arg:"" placeholder:"ID" help:"The event."`
	By    string `placeholder:"WHAT" help:"Add a row for each category, section, ticket_type, channel, voucher, payment_method, seller, day or tax."`
	reportOutput
}

func (c *reportEventCmd) Run(ctx context.Context, t *cli.Term) error {
	return showReport(ctx, t, &c.reportOutput, client.EventPath(c.Event)+"/report", client.Query{"by": c.By}, printReport)
}

type reportVenueCmd struct {
	Venue string `arg:"" name:"venue_id" help:"The venue's id."`
	From  string `placeholder:"YYYY-MM-DD" help:"Only events on this date or later."`
	To    string `placeholder:"YYYY-MM-DD" help:"Only events on this date or earlier."`
	By    string `placeholder:"WHAT" help:"Add a row for each event, category, section, ticket_type, channel, voucher, payment_method, seller, day or tax."`
	reportOutput
}

func (c *reportVenueCmd) Run(ctx context.Context, t *cli.Term) error {
	return showReport(ctx, t, &c.reportOutput, "/v1/venues/"+url.PathEscape(c.Venue)+"/report", client.Query{"from": c.From, "to": c.To, "by": c.By}, printReport)
}

type reportAttendanceCmd struct {
	Event string `arg:"" placeholder:"ID" help:"The event."`
	By    string `placeholder:"WHAT" help:"Add a row for each door, time, category, section or ticket_type."`
	reportOutput
}

func (c *reportAttendanceCmd) Run(ctx context.Context, t *cli.Term) error {
	return showReport(ctx, t, &c.reportOutput, client.EventPath(c.Event)+"/attendance", client.Query{"by": c.By}, printAttendance)
}

func firstColumn(by report.By) string { return strings.ToUpper(string(cmp.Or(by, "of"))) }

func printReport(t *cli.Term, r *report.Report) {
	table := cli.Table{Header: firstColumn(r.By) + "\tTICKETS\tPAID\tREFUNDED\tCHARGED_BACK\tNET\tTO_PAY_OUT"}
	all := append([]report.Sales{r.Sales}, r.OtherCurrencies...)
	rates := newRateTable("OF")

	// Money is transferred when tickets are exchanged for another event.
	taxed := slices.ContainsFunc(all, func(s report.Sales) bool { return s.Total.Tax != nil })
	if taxed {
		table.Header += "\tTAX_IN_NET"
	}
	exchanged := slices.ContainsFunc(all, func(s report.Sales) bool {
		return s.Total.Transferred.Amount != 0 || slices.ContainsFunc(s.Items, func(item report.Item) bool { return item.Transferred.Amount != 0 })
	})
	if exchanged {
		table.Header = strings.Replace(table.Header, "\tNET", "\tTRANSFERRED\tNET", 1)
	}

	for _, sales := range all {
		for _, item := range append(sales.Items, report.Item{Name: "total", Figures: sales.Total}) {
			item.Refunded.Amount -= item.Owed.Amount // a refund that staff have yet to pay out has its own column
			row := []any{item.Name, item.Tickets, item.Paid.String(), item.Refunded.String(), item.ChargedBack.String(), item.Net.String(), item.Owed.String()}
			if exchanged {
				const netColumn = 5
				row = slices.Insert(row, netColumn, any(inCurrency(item.Transferred.Amount, item.Net.Currency)))
			}
			if item.Tax != nil {
				row = append(row, inCurrency(item.Tax.Amount, item.Net.Currency))
			} else if taxed {
				row = append(row, "")
			}
			table.Add(row...)
		}
		rates.add(sales.Total.Tax, sales.Total.Net.Currency, "total")
	}
	table.Print(t)
	rates.print(t)
}

type rateTable struct {
	cli.Table
	hasRows bool
}

// newRateTable takes the tab-separated headings of the leading columns.
func newRateTable(first string) *rateTable {
	return &rateTable{Header: first + "\tRATE\tBASE\tTAX"}
}

// add adds a row for each rate of b, which may be nil. first holds the leading cells.
func (r *rateTable) add(b *tax.Breakdown, currency string, first ...any) {
	for _, it := range cmp.Or(b, &tax.Breakdown{}).Rates {
		r.Add(slices.Concat(first, []any{report.TaxKey(it.Key), inCurrency(it.Base, currency), inCurrency(it.Amount, currency)})...)
		r.hasRows = true
	}
}

func (r *rateTable) print(t *cli.Term) {
	if r.hasRows {
		t.Printf("\n")
		r.Print(t)
	}
}

func printAttendance(t *cli.Term, a *report.Attendance) {
	table := cli.Table{Header: firstColumn(a.By) + "\tTICKETS\tCHECKED_IN"}
	for _, it := range append(a.Items, report.AttendanceItem{Name: "total", Turnout: a.Total}) {
		table.Add(it.Name, it.Tickets, it.CheckedIn)
	}
	table.Print(t)
}
