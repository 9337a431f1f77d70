package commands

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
)

// nightsFlags apply a command about one event to several nights of its series.
type nightsFlags struct {
	AllNights bool     `env:"-" help:"Apply it to all nights of the event's series that are still to come."`
	Night     []string `env:"-" placeholder:"ID" help:"Apply it to this night of the series. Repeatable."`
	From      string   `env:"-" placeholder:"YYYY-MM-DD" help:"Apply it to the nights from this date on."`
	To        string   `env:"-" placeholder:"YYYY-MM-DD" help:"Apply it to the nights up to this date."`
	Weekday   []string `env:"-" placeholder:"DAY" help:"Apply it to the nights on these days, e.g. fri,sat."`
	At        string   `env:"-" placeholder:"HH:MM" help:"Apply it to the shows at this time."`
}

func (f *nightsFlags) several() bool {
	return f.AllNights || len(f.Night)+len(f.Weekday) > 0 || f.From+f.To+f.At != ""
}

// seriesFlags are nightsFlags for a command that has no dry run of its own.
type seriesFlags struct {
	nightsFlags
	DryRun bool `env:"-" help:"With a choice of nights: only show what would change on each."`
}

// changedNights replaces Items of the embedded result, in order to decode the error of each night.
type changedNights struct {
	engine.SeriesResult
	Items []struct {
		engine.NightResult
		Error struct{ Detail string }
	} `json:"items"`
	Warnings []chart.Problem
}

// showChange sends a change of one event, and prints the response with print. If the flags select nights, it sends the change to
// those instead, prints a table without calling print, and fails if any night rejects the change.
func showChange[T any](ctx context.Context, t *cli.Term, c client.Command, flags seriesFlags, event string, request client.Request, print func(*cli.Term, *T)) error {
	if !flags.several() {
		if flags.DryRun {
			return errors.New("--dry-run needs --all-nights, or another choice of nights")
		}
		return client.Show(ctx, t, c, request, print)
	}

	// Turn /v1/events/ID/REST into /v1/events/ID/series/REST.
	rest, rawQuery, _ := strings.Cut(strings.TrimPrefix(request.Path, client.EventPath(event)), "?")
	query, _ := url.ParseQuery(rawQuery) // it was just encoded
	query["night"], query["weekday"] = flags.Night, flags.Weekday
	for name, text := range map[string]string{"from": flags.From, "to": flags.To, "show_time": flags.At, "dry_run": client.IfSet(flags.DryRun)} {
		if text != "" {
			query.Set(name, text)
		}
	}
	request.Path = strings.TrimSuffix(client.EventPath(event)+"/series"+rest+"?"+query.Encode(), "?")
	result, err := client.ShowAndReturn(ctx, t, c, request, printChangedNights)
	if err == nil && result.Rejected > 0 {
		err = fmt.Errorf("%d of %s %w", result.Rejected, cli.Counted(len(result.Items), "night"), errNightsRejected)
	}
	return err
}

var errNightsRejected = errors.New("cannot take the change")

// printChangedNights prints a table of the nights or, if the change has generated vouchers, their codes.
func printChangedNights(t *cli.Term, result *changedNights) {
	for _, v := range result.Made {
		t.Line("%s", v.Code)
	}
	table := cli.Table{Header: "NIGHT\tRESULT\tDETAILS"}
	for _, night := range result.Items {
		var details []string
		for _, change := range night.Changes {
			details = append(details, fmt.Sprintf("%s: %s → %s", strings.Join(change.Path, "."), settingText(change.From), settingText(change.To)))
		}

		// The server fills Changes only in a dry run of a change of settings, and with at most 50 entries.
		if night.Changed > len(details) {
			details = append(details, fmt.Sprintf("%d in all", night.Changed))
		}
		text := cmp.Or(night.Error.Detail, night.Reason, strings.Join(details, "; "))
		table.Add(night.EventID, night.Status, text)
		if len(result.Made) > 0 && night.Status != engine.ChangeApplied {
			t.Notef("%s %s: %s", night.EventID, night.Status, text)
		}
		result.Warnings = withNewWarnings(result.Warnings, night.Warnings)
	}
	if len(result.Made) == 0 { // otherwise the output is a list of codes
		table.Print(t)
	}
	t.Warn(result.Warnings)
}

func withNewWarnings(known, more []chart.Problem) []chart.Problem {
	return append(known, slices.DeleteFunc(more, func(w chart.Problem) bool { return slices.Contains(known, w) })...)
}

func settingText(value json.RawMessage) string {
	var amount engine.Money
	if json.Unmarshal(value, &amount) == nil && amount.Currency != "" {
		return amount.String()
	}
	return cmp.Or(string(value), "none")
}

type eventCalendarCmd struct {
	Event string `arg:"" placeholder:"ID" help:"Any event of the series."`
	From  string `env:"-" placeholder:"YYYY-MM-DD" help:"The first date. Default: past nights are left out."`
	To    string `env:"-" placeholder:"YYYY-MM-DD" help:"The last date."`
	client.ListFlags
}

func (c *eventCalendarCmd) Run(ctx context.Context, t *cli.Term) error {
	r := c.Page(client.EventPath(c.Event)+"/series", client.Query{"from": c.From, "to": c.To, "unpublished": "true"})
	return client.Show(ctx, t, c, r, func(t *cli.Term, page *boxoffice.Calendar) {
		table := cli.Table{Next: page.Next, Empty: "No nights found.", Header: "NIGHT\tWHEN\tSTATUS\tLEFT\tFROM"}
		if page.Series == "" {
			table.Empty = "This event is not in a series."
		}
		for _, n := range page.Items {
			if n.Unpublished && n.Status != engine.CalendarCancelled {
				n.Status = "unpublished"
			}
			table.Add(n.EventID, strings.TrimSpace(n.EventDate+" "+n.ShowTime), n.Status, n.Left, firstPriceText(n.Price, n.PlusTax))
		}
		table.Print(t)
	})
}

func firstPriceText(price *engine.Money, plusTax bool) string {
	if plusTax {
		return cli.MoneyText(price) + " plus tax"
	}
	return cli.MoneyText(price)
}
