package commands

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

// eventCopyCmd copies an event to many dates. A copy is identified by its slot: its venue, date, show time and space. After an
// interruption, the command can be run again, and skips the copies that exist.
type eventCopyCmd struct {
	Event       string   `arg:"" placeholder:"ID" help:"The event. Settings without a flag are copied."`
	Dates       []string `arg:"" placeholder:"DATE" help:"The dates of the copies: YYYY-MM-DD, or FIRST..LAST for each day of a period. Events that exist are skipped."`
	Weekday     []string `env:"-" enum:"mon,tue,wed,thu,fri,sat,sun" placeholder:"DAY" help:"Only the dates on these days, e.g. fri,sat."`
	Times       []string `env:"-" placeholder:"TIME" help:"A copy at each of these times on each date, e.g. 14:30,7pm. FIRST..LAST/STEP is a range: 09:00..16:45/15m."`
	Series      string   `env:"-" placeholder:"ID" help:"Put the copies into another series."`
	WholeSeries bool     `env:"-" help:"Copy all events of the series, such as the legs of a trip, into a new series for each date and time. Its id is that of the series, or --series, with the date."`
	settingFlags
	Unpublished        bool `env:"-" help:"Hide the copies from everybody without a key for them."`
	NoBlocks           bool `env:"-" help:"Leave out the blocks, and the seats of channels."`
	NoVouchers         bool `env:"-" help:"Leave out the vouchers."`
	Override           bool `env:"-" help:"Copy even if the chart's current version lacks places that are blocked or in a channel."`
	WithoutWaitingRoom bool `env:"-" help:"Give the copies no waiting room, not even that of their series."`
	client.WriteFlags
}

// copyKey is the default idempotency key. It is the same in every run, so that the server completes a copy that was interrupted.
const copyKey = "usher event copy"

// firstSettingsVersion is the version of settings that have not changed since the event was created.
const firstSettingsVersion = 1

// Run creates the copies in the order of their starts, and stops at the first that fails. A gap in the series would let a trip be
// sold without one of its legs.
func (c *eventCopyCmd) Run(ctx context.Context, t *cli.Term) error {
	body, err := c.body(ctx)
	if err != nil {
		return err
	}
	copies, err := c.plan(ctx, body)
	if err != nil {
		return err
	}
	existing, err := c.existingEvents(ctx, copies)
	if err != nil {
		return err
	}
	if err := c.checkSeriesOf(copies, existing); err != nil {
		return err
	}

	// Most warnings are the same for all copies, so print each once at the end.
	var warnings []chart.Problem
	defer func() { printWarnings(t, &engine.Event{Warnings: warnings}, c.Price) }()
	skipped := 0
	for _, next := range copies {
		// An unpublished event whose settings have never changed may be a copy that an earlier run left unfinished. The same
		// request completes it.
		found, exists := existing[next.slot()]
		mayBeIncomplete := exists && found.Unpublished && found.SettingsVersion == firstSettingsVersion
		if exists && !mayBeIncomplete {
			skipped++
			continue
		}
		var created engine.Event
		raw, err := c.send(ctx, next, body, &created)
		if hasCode(err, "event_exists") && c.canSkip(ctx, next, exists) {
			t.Notef("skipped %s: %v", next.slot(), err)
			continue
		}
		if err != nil {
			return fmt.Errorf("%s: %w", next.slot(), err)
		}

		// If an earlier run has created the copy, the response is that event, which may have been cancelled or postponed since.
		wasPostponed := slotOf(&created) != next.slot()
		if created.Status == engine.EventCancelled || wasPostponed {
			skipped++
			continue
		}
		warnings = withNewWarnings(warnings, created.Warnings)
		if err := c.print(t, &created, raw); err != nil {
			return err
		}
	}
	if skipped > 0 {
		t.Notef("skipped %s that existed already", cli.Counted(skipped, "event"))
	}
	return nil
}

func (c *eventCopyCmd) body(ctx context.Context) (object, error) {
	body, err := parseSettings(c.Settings)
	if err != nil {
		return nil, err
	}
	c.Price = client.InCurrencyOf(ctx, c, client.EventPath(c.Event)).Prices(c.Price)
	body["copy_blocks"] = !c.NoBlocks
	body["copy_vouchers"] = !c.NoVouchers
	addGiven(body, object{"series": c.Series, "unpublished": c.Unpublished, "without_waiting_room": c.WithoutWaitingRoom, "override": c.Override})
	const noDate = "" // send sets the date of each copy
	return body, c.addSettings(body, noDate)
}

// existingEvents returns the events that are not cancelled, by slot.
func (c *eventCopyCmd) existingEvents(ctx context.Context, copies []plannedCopy) (map[string]*engine.Event, error) {
	existing := make(map[string]*engine.Event)

	// The copies are sorted by date, so one list for each venue covers them.
	listed := make(map[string]bool)
	for _, next := range copies {
		if listed[next.venue] {
			continue
		}
		listed[next.venue] = true
		events, err := c.listEvents(ctx, client.Query{"venue_id": next.venue, "from": next.date, "to": copies[len(copies)-1].date})
		if err != nil {
			return nil, err
		}
		for i, e := range events {
			if e.Status != engine.EventCancelled {
				existing[slotOf(&e)] = &events[i]
			}
		}
	}
	return existing, nil
}

// checkSeriesOf fails if, with --whole-series, an event of another series has a copy's slot, so that the new series would have a gap.
func (c *eventCopyCmd) checkSeriesOf(copies []plannedCopy, existing map[string]*engine.Event) error {
	if !c.WholeSeries {
		return nil
	}
	seriesAt := make(map[string]string)
	for slot, e := range existing {
		seriesAt[slot] = e.Series
	}
	for _, next := range copies {
		if other, taken := seriesAt[next.slot()]; taken && other != next.series {
			return fmt.Errorf("the series %s needs %s, which belongs to %s: a space has one event at a time, so give each vehicle its own --space",
				next.series, next.slot(), cmp.Or(other, "no series"))
		}
		seriesAt[next.slot()] = next.series
	}
	return nil
}

// canSkip reports whether a copy whose id is taken may be skipped. With --whole-series, the other event must belong to the copy's
// series, or the new series would have a gap.
func (c *eventCopyCmd) canSkip(ctx context.Context, next plannedCopy, slotTaken bool) bool {
	if !c.WholeSeries {
		return true
	}
	if slotTaken { // checkSeriesOf has found that the event in the slot belongs to the copy's series
		return true
	}

	// The slot is empty, so the event with the copy's id was cancelled or postponed. If it belongs to the copy's series, it is an
	// earlier copy. The slot serves as its id.
	var earlier engine.Event
	err := c.ReadEvent(ctx, next.slot(), &earlier)
	return err == nil && earlier.Series == next.series
}

func (c *eventCopyCmd) listEvents(ctx context.Context, q client.Query) (all []engine.Event, _ error) {
	q["limit"] = "200" // so that large settings fit into a response
	q["consistency"] = "leader"
	for {
		var page engine.EventPage
		if _, err := client.Send(ctx, c.ServerFlag, client.Get(q.On("/v1/events")), &page); err != nil {
			return nil, err
		}
		all = append(all, page.Items...)
		if page.Next == "" {
			return all, nil
		}
		q["after"] = page.Next
	}
}

// send requests one copy. It overwrites the date, show time and series in body, which all copies share.
func (c *eventCopyCmd) send(ctx context.Context, next plannedCopy, body object, created *engine.Event) (json.RawMessage, error) {
	body["event_date"] = next.date
	if c.WholeSeries || len(c.Times) > 0 {
		delete(body, "show_time")
		addGiven(body, object{"show_time": next.showTime, "series": next.series})
	}
	request := client.Post(client.EventPath(next.source)+"/copy", body)
	flags := c.WriteFlags
	flags.IdempotencyKey = cmp.Or(c.IdempotencyKey, copyKey)
	raw, err := client.Send(ctx, flags, request, created)

	// An earlier run may have used the key for an event that is gone, or have got a rejection whose cause has passed.
	p, isProblem := errors.AsType[*client.Problem](err)
	if c.IdempotencyKey == "" && isProblem && (p.Code == "event_deleted" || p.Remembered) {
		flags.IdempotencyKey = rand.Text()
		return client.Send(ctx, flags, request, created)
	}
	return raw, err
}

func (c *eventCopyCmd) print(t *cli.Term, e *engine.Event, raw json.RawMessage) error {
	created := "created"
	if c.WholeSeries {
		created += " in series " + e.Series
	}
	switch {
	case c.WantsJSON():
		return t.RawJSON(raw)
	case isStandalone(e):
		t.Line("event %s %s: %s", e.EventID, created, standaloneWords)
	case e.Seats.Total == 0:
		t.Line("event %s %s: %s, %s", e.EventID, created, sizeWords(e), saleWords(e, time.Now()))
	default:
		t.Line("event %s %s: %d seats, %d of them blocked, %s", e.EventID, created, e.Seats.Total, e.Seats.Blocked, saleWords(e, time.Now()))
	}
	return nil
}

// slotOf returns the slot that an event occupies now. After a postponement, the slot differs from the id.
func slotOf(e *engine.Event) string {
	return plannedCopy{venue: e.VenueID, date: e.EventDate, showTime: e.ShowTime, space: e.Space}.slot()
}

func hasCode(err error, code string) bool {
	p, ok := errors.AsType[*client.Problem](err)
	return ok && p.Code == code
}
