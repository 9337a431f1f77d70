package commands

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

// eventCopyCmd calls POST /v1/events/{event_id}/copy for each date.
type eventCopyCmd struct {
	Event   string   `arg:"" placeholder:"ID" help:"The event. Settings without a flag are copied."`
	Dates   []string `arg:"" placeholder:"DATE" help:"The dates of the copies: YYYY-MM-DD, or FIRST..LAST for each day of a period."`
	Weekday []string `env:"-" enum:"mon,tue,wed,thu,fri,sat,sun" placeholder:"DAY" help:"Only the dates on these days, e.g. fri,sat."`
	Series  string   `env:"-" placeholder:"ID" help:"Put the copies into another series."`
	settingFlags
	Unpublished bool `env:"-" help:"Hide the copies from everybody without a key for them."`
	NoBlocks    bool `env:"-" help:"Leave out the blocks, and the seats of channels."`
	NoVouchers  bool `env:"-" help:"Leave out the vouchers."`
	client.WriteFlags
}

// Run stops at the first date that fails. With an idempotency key, it can then be run again.
func (c *eventCopyCmd) Run(ctx context.Context, t *cli.Term) error {
	dates, err := c.dates()
	if err != nil {
		return err
	}
	body, err := parseSettings(c.Settings)
	if err != nil {
		return err
	}
	c.Price = client.InCurrencyOf(ctx, c, client.EventPath(c.Event)).Prices(c.Price)
	if err := c.addSettings(addGiven(body, object{"series": c.Series, "unpublished": c.Unpublished}), ""); err != nil {
		return err
	}
	body["copy_blocks"], body["copy_vouchers"] = !c.NoBlocks, !c.NoVouchers
	var warnings []chart.Problem
	defer func() { printWarnings(t, &engine.Event{Warnings: warnings}, c.Price) }()
	for _, date := range dates {
		body["event_date"] = date
		if err := client.Show(ctx, t, c, client.Post(client.EventPath(c.Event)+"/copy", body), func(t *cli.Term, e *engine.Event) {
			if isStandalone(e) {
				t.Line("event %s created: %s", e.EventID, standaloneWords)
			} else {
				t.Line("event %s created: %d seats, %d of them blocked, %s", e.EventID, e.Seats.Total, e.Seats.Blocked, saleWords(e, time.Now()))
			}
			warnings = withNewWarnings(warnings, e.Warnings)
		}); err != nil {
			return err
		}
	}
	return nil
}

// maxCopies guards against a mistyped year.
const maxCopies = 400

func (c *eventCopyCmd) dates() (dates []string, _ error) {
	for _, text := range c.Dates {
		ends := strings.SplitN(text, "..", 2)
		day, err := time.Parse(time.DateOnly, ends[0])
		last, lastErr := time.Parse(time.DateOnly, ends[len(ends)-1])
		if err != nil || lastErr != nil || last.Before(day) {
			return nil, fmt.Errorf("%q: want a date such as 2030-05-31, or a period such as 2030-05-01..2030-05-31", text)
		}
		for ; !day.After(last) && len(dates) <= maxCopies; day = day.AddDate(0, 0, 1) {
			if len(c.Weekday) == 0 || slices.Contains(c.Weekday, strings.ToLower(day.Format("Mon"))) {
				dates = append(dates, day.Format(time.DateOnly))
			}
		}
	}
	switch {
	case len(dates) == 0:
		return nil, errors.New("none of the dates is on a day of --weekday")
	case len(dates) > maxCopies:
		return nil, fmt.Errorf("these are more than %d dates: choose a shorter period", maxCopies)
	}
	return dates, nil
}
