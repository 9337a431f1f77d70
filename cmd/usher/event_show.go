package main

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/engine"
)

// eventListCmd prints a page of GET /v1/events.
type eventListCmd struct {
	Words   string `arg:"" optional:"" help:"A part of the name or of the id."`
	VenueID string `placeholder:"ID" help:"Only events of this venue."`
	Series  string `placeholder:"ID" help:"Only events of this series."`
	From    string `placeholder:"YYYY-MM-DD" help:"The first date."`
	To      string `placeholder:"YYYY-MM-DD" help:"The last date."`
	Status  string `enum:",open,cancelled,ended" default:"" placeholder:"open|cancelled|ended" help:"Only events with this status."`
	listFlags
}

// Run prints the events by date. Places in areas count like seats.
func (c *eventListCmd) Run(ctx context.Context, t *term.Term) error {
	var page engine.EventPage
	filters := map[string]string{"q": c.Words, "venue_id": c.VenueID, "series": c.Series, "from": c.From, "to": c.To, "status": c.Status}
	raw, err := ask(ctx, c, http.MethodGet, "/v1/events"+c.page(filters), nil, &page)
	if err != nil {
		return err
	}
	if c.JSON {
		return t.RawJSON(raw)
	}
	l := client.List{Next: page.Next, None: "No event was found.", Header: "EVENT\tDATE\tSTATUS\tBOOKED\tHELD\tFREE\tNAME"}
	for i := range page.Items {
		e := &page.Items[i]
		booked, held, free := e.Seats.Booked, e.Seats.Held, e.Seats.Available
		for _, a := range e.Areas {
			booked, held, free = booked+a.Booked, held+a.Held, free+a.Free
		}
		l.Rows = append(l.Rows, cells(e.EventID, localStart(e), string(e.Status), strconv.Itoa(booked), strconv.Itoa(held), strconv.Itoa(free), e.Name))
	}
	return l.Print(t)
}

// eventShowCmd prints GET /v1/events/{event_id}.
type eventShowCmd struct {
	Event string `arg:"" placeholder:"ID" help:"The event."`
	readFlags
}

// Run prints what a box office asks most. --json has all settings.
func (c *eventShowCmd) Run(ctx context.Context, t *term.Term) error {
	var e engine.Event
	raw, err := ask(ctx, c, http.MethodGet, eventPath(c.Event), nil, &e)
	if err != nil {
		return err
	}
	if c.JSON {
		return t.RawJSON(raw)
	}
	printStatus(t, &e)
	s := e.Seats
	facts := [][2]string{
		{"name", e.Name}, {"date", localStart(&e) + " in " + e.Timezone}, {"sale", saleWords(&e, time.Now())},
		{"settings", fmt.Sprint("version ", e.SettingsVersion)}, {"chart", e.ChartID},
		{"seats", fmt.Sprintf("%d booked, %d held, %d blocked, %d free", s.Booked, s.Held, s.Blocked, s.Available)},
	}
	for _, a := range e.Areas {
		facts = append(facts, [2]string{"area", fmt.Sprintf("%s: %d booked, %d held, %d free", a.AreaID, a.Booked, a.Held, a.Free)})
	}
	printFacts(t, append(facts, priceFacts(&e)...))
	return nil
}

// priceFacts has a line for each price by category and ticket type, and for each fee.
func priceFacts(e *engine.Event) (facts [][2]string) {
	byCategory := func(ticketType string, prices map[string]engine.Money) {
		for _, category := range slices.Sorted(maps.Keys(prices)) {
			facts = append(facts, [2]string{"price", fmt.Sprintf("%s: %v", joined(category, ticketType), prices[category])})
		}
	}
	byCategory("", e.Prices)
	for _, ticketType := range slices.Sorted(maps.Keys(e.TicketTypes)) {
		byCategory(ticketType, e.TicketTypes[ticketType])
	}
	for _, name := range slices.Sorted(maps.Keys(e.Fees)) {
		fee := e.Fees[name]
		facts = append(facts, [2]string{"fee", fmt.Sprintf("%s: %s per %s", name, amountOrPercent(fee.Amount, fee.Percent), fee.Per)})
	}
	return facts
}

// amountOrPercent describes a fee or a voucher, which has one of the two.
func amountOrPercent(amount *engine.Money, hundredths engine.Percent) string {
	if amount != nil {
		return amount.String()
	}
	return fmt.Sprint(float64(hundredths)/100, " %")
}

// localStart returns when an event begins at its venue. Its id has the first date, also after it was postponed.
func localStart(e *engine.Event) string {
	if e.ShowTime == "" {
		return e.EventDate
	}
	return e.EventDate + " " + e.ShowTime
}

// printStatus prints whether an event takes place, and how far the refunds of a cancelled one are.
func printStatus(t *term.Term, e *engine.Event) {
	switch e.Status {
	case engine.EventCancelled:
		say(t, "event %s is cancelled: %s", e.EventID, e.CancelReason)
	case engine.EventEnded:
		say(t, "event %s has ended", e.EventID)
	default:
		say(t, "event %s is open", e.EventID)
	}
	if r := e.Refunds; r != nil {
		t.Printf("refunds: %d of %d done, %d failed\n", r.Done, r.Total, r.Failed)
	}
}
