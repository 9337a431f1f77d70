package commands

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine/report"
)

// ReportCmd is usher report.
type ReportCmd struct {
	Event      reportEventCmd      `cmd:"" help:"Show an event's tickets and money."`
	Venue      reportVenueCmd      `cmd:"" help:"Show the tickets and money of a venue's events."`
	Attendance reportAttendanceCmd `cmd:"" help:"Show how many of an event's tickets are checked in."`
}

// reportOutput has the flags that all reports share.
type reportOutput struct {
	Format   string `enum:",csv,xlsx" default:"" placeholder:"csv|xlsx" help:"Write a file for a spreadsheet, with all columns."`
	BOM      bool   `name:"bom" help:"Start the CSV with a byte order mark, so that Excel reads it as UTF-8."`
	Readable bool   `env:"-" help:"Write the spreadsheet for people: with the console's headings, names, amounts such as 208.33, and the venue's times."`
	client.ReadFlags
}

func showReport[T any](ctx context.Context, t *cli.Term, o *reportOutput, path string, q client.Query, print func(*cli.Term, *T)) error {
	switch q["bom"], q["readable"] = client.IfSet(o.BOM), client.IfSet(o.Readable); {
	case o.Format == "" && !o.Readable:
		return client.Show(ctx, t, o, client.Get(q.On(path)), print)
	case o.WantsJSON():
		return errors.New("--json cannot be used with --format or --readable")
	}
	return client.Download(ctx, t, o, q.On(path), cmp.Or(o.Format, "csv"))
}

type reportEventCmd struct {
	Event string `arg:"" placeholder:"ID" help:"The event."`
	By    string `placeholder:"WHAT" help:"Add a row for each category, section, ticket_type, channel, voucher, payment_method, seller or day."`
	reportOutput
}

// Run prints the report.
func (c *reportEventCmd) Run(ctx context.Context, t *cli.Term) error {
	return showReport(ctx, t, &c.reportOutput, client.EventPath(c.Event)+"/report", client.Query{"by": c.By}, printReport)
}

type reportVenueCmd struct {
	Venue string `arg:"" name:"venue_id" help:"The venue's id."`
	From  string `placeholder:"YYYY-MM-DD" help:"Only events on this date or later."`
	To    string `placeholder:"YYYY-MM-DD" help:"Only events on this date or earlier."`
	By    string `placeholder:"WHAT" help:"Add a row for each event, category, section, ticket_type, channel, voucher, payment_method, seller or day."`
	reportOutput
}

// Run prints the report.
func (c *reportVenueCmd) Run(ctx context.Context, t *cli.Term) error {
	return showReport(ctx, t, &c.reportOutput, "/v1/venues/"+url.PathEscape(c.Venue)+"/report", client.Query{"from": c.From, "to": c.To, "by": c.By}, printReport)
}

type reportAttendanceCmd struct {
	Event string `arg:"" placeholder:"ID" help:"The event."`
	By    string `placeholder:"WHAT" help:"Add a row for each door, time, category, section or ticket_type."`
	reportOutput
}

// Run prints the counts.
func (c *reportAttendanceCmd) Run(ctx context.Context, t *cli.Term) error {
	return showReport(ctx, t, &c.reportOutput, client.EventPath(c.Event)+"/attendance", client.Query{"by": c.By}, printAttendance)
}

func firstColumn(by report.By) string { return strings.ToUpper(string(cmp.Or(by, "of"))) }

func printReport(t *cli.Term, r *report.Report) {
	table := cli.Table{Header: firstColumn(r.By) + "\tTICKETS\tPAID\tREFUNDED\tCHARGED_BACK\tNET\tTO_PAY_OUT"}
	for _, sales := range append([]report.Sales{r.Sales}, r.OtherCurrencies...) {
		for _, it := range append(sales.Items, report.Item{Name: "total", Figures: sales.Total}) {
			it.Refunded.Amount -= it.Owed.Amount
			table.Add(it.Name, it.Tickets, it.Paid.String(), it.Refunded.String(), it.ChargedBack.String(), it.Net.String(), it.Owed.String())
		}
	}
	table.Print(t)
}

func printAttendance(t *cli.Term, a *report.Attendance) {
	table := cli.Table{Header: firstColumn(a.By) + "\tTICKETS\tCHECKED_IN"}
	for _, it := range append(a.Items, report.AttendanceItem{Name: "total", Turnout: a.Total}) {
		table.Add(it.Name, it.Tickets, it.CheckedIn)
	}
	table.Print(t)
}
