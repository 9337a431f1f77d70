package commands

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/onsale"
)

// eventOnsaleCmd is usher event onsale. It prints the live numbers of a sale: the waiting room, bookings, revenue, and the
// requests, in which waiting buyers say what seats they want. A waiting room has a general line, and may have a line for each
// presale channel.
type eventOnsaleCmd struct {
	Event   string `arg:"" placeholder:"ID" help:"The event."`
	History bool   `env:"-" xor:"history" help:"Print the sale's history from its start. With --json, it comes with the revenue and the demand."`
	Line    string `env:"-" xor:"history" placeholder:"CHANNEL|ID" help:"Print only this line of the waiting room, e.g. that of a presale, and its requests."`
	client.ReadFlags
}

// Run prints the figures once.
func (c *eventOnsaleCmd) Run(ctx context.Context, t *cli.Term) error {
	path := client.EventPath(c.Event) + "/onsale"

	// A standalone event is only a waiting room, so leave out seats and money for it.
	printHistory := c.printHistory
	printFigures := c.printOnSale
	printSummary := printSaleSummary
	if !c.WantsJSON() && c.isStandalone(ctx) {
		printHistory = c.printLineHistory
		printFigures = c.printQueue
		printSummary = printWait
	}
	if c.History {
		return client.Show(ctx, t, c, client.Get(path+"/summary"), printHistory)
	}
	if c.Line != "" {
		return c.showLine(ctx, t)
	}

	// Print the live numbers, and then, except with --json, the summary and the requests.
	sale, err := client.ShowAndReturn(ctx, t, c, client.Get(path), printFigures)
	if err != nil || c.WantsJSON() {
		return err
	}
	// A busy server may refuse this costly read, and an earlier release lacks it.
	if err := client.Show(ctx, t, c, client.Get(path+"/summary"), printSummary); err != nil {
		t.Notef("warning: revenue and demand could not be read: %v", err)
	}
	if sale.Room != nil {
		c.showRequests(ctx, t, sale.Room)
	}
	return nil
}

func (c *eventOnsaleCmd) showLine(ctx context.Context, t *cli.Term) error {
	line, err := lineQuery(ctx, c, c.Event, c.Line)
	if err != nil {
		return err
	}
	return client.Show(ctx, t, c, client.Get(line.On(client.EventPath(c.Event)+"/room")), func(t *cli.Term, r *engine.Room) {
		printRoom(t, c.Event, r)
		c.showRequests(ctx, t, r)
	})
}

// showRequests prints what the waiting buyers have asked for. An error is only a warning, because an earlier release lacks the
// route.
func (c *eventOnsaleCmd) showRequests(ctx context.Context, t *cli.Term, r *engine.Room) {
	path := client.Query{"line": r.LineID}.On(client.EventPath(c.Event) + "/room/demand")
	if err := client.Show(ctx, t, c, client.Get(path), func(t *cli.Term, d *onsale.Requests) { printRequests(t, d, len(r.Events) > 1) }); err != nil {
		t.Notef("warning: the requests could not be read: %v", err)
	}
}

// printRequests prints how many tickets are wanted for each first choice of category, and how many parties there are of each size.
// If byNight is set, the choices are also split by event.
func printRequests(t *cli.Term, d *onsale.Requests, byNight bool) {
	if d.Requests == 0 {
		return
	}
	tickets := map[string]int{}
	parties := map[int]int{}
	for _, item := range d.Items {
		choice := cmp.Or(item.Category, "any category")
		if byNight {
			choice = cmp.Or(item.EventID, "any night") + ", " + choice
		}
		tickets[choice] += item.Quantity * item.Requests
		parties[item.Quantity] += item.Requests
	}
	t.Field("requests", fmt.Sprintf("%d of %d waiting, for %s", d.Requests, d.People, cli.Counted(d.Tickets, "ticket")))
	for _, choice := range slices.Sorted(maps.Keys(tickets)) {
		t.Field("wanted", choice+": "+cli.Counted(tickets[choice], "ticket"))
	}
	var sizes []string
	for _, size := range slices.Sorted(maps.Keys(parties)) {
		sizes = append(sizes, fmt.Sprintf("%d for %s", parties[size], cli.Counted(size, "ticket")))
	}
	t.Field("parties", cli.Joined(sizes...))
}

func seconds(n int) time.Duration { return time.Duration(n) * time.Second }

func printWait(t *cli.Term, s *onsale.Summary) {
	if s.Demand != nil && s.Demand.Wait != nil {
		t.Field("wait", fmt.Sprintf("%v to %v at the back of the line", seconds(s.Demand.Wait.Low), seconds(s.Demand.Wait.High)))
	}
}

func printSaleSummary(t *cli.Term, s *onsale.Summary) {
	t.Field("tickets", fmt.Sprintf("%d sold, %d in the last minute", s.Tickets, s.TicketsLastMinute))
	for _, net := range s.Revenue {
		t.Field("revenue", net.String())
	}
	if d := s.Demand; d != nil {
		t.Field("demand", fmt.Sprintf("about %s for %s left", cli.Counted(d.Tickets, "ticket"), cli.Counted(d.PlacesLeft, "place")))
	}
	printWait(t, s)
	if s.SellOutSeconds > 0 {
		t.Field("sell-out", fmt.Sprintf("in %v at this pace", seconds(s.SellOutSeconds)))
	}
}

func (c *eventOnsaleCmd) printHistory(t *cli.Term, s *onsale.Summary) {
	table := cli.Table{Empty: "Nothing is sold yet.", Header: "UNTIL\tTICKETS\tBOOKINGS\tREVENUE\tWAITING\tINSIDE"}
	for _, p := range s.History {
		var revenue, waiting, inside any = "", "", ""
		if len(s.Revenue) > 0 {
			revenue = inCurrency(p.Revenue, s.Revenue[0].Currency)
		}
		if p.Line != nil {
			waiting, inside = p.Line.Waiting, p.Line.Inside
		}
		table.Add(t.Time(c.Event, p.At), p.Tickets, p.Bookings, revenue, waiting, inside)
	}
	table.Print(t)
}

type onSale struct {
	engine.OnSale
	StaleSeconds int `json:"stale_seconds"`
}

func (c *eventOnsaleCmd) printQueue(t *cli.Term, s *onSale) {
	if s.StaleSeconds > 0 {
		t.Notef("warning: the figures may be old: this node has had no contact with the leader for %d s", s.StaleSeconds)
	}
	if s.Room != nil {
		printRoom(t, c.Event, s.Room)
	}
}

func (c *eventOnsaleCmd) printOnSale(t *cli.Term, s *onSale) {
	c.printQueue(t, s)
	t.Field("bookings", fmt.Sprintf("%d, %d in the last minute", s.Bookings, s.BookingsLastMinute))
	t.Field("places", placesWords(s.Places))
	for _, c := range s.Categories {
		t.Field("category", cmp.Or(c.Name, "none")+": "+placesWords(c.Places))
	}
	t.Field("payments", fmt.Sprintf("%d declined and %d failed in the last 5 minutes, %d and %d in 24 hours",
		s.Recent.Declined, s.Recent.Failed, s.LastDay.Declined, s.LastDay.Failed))
	if l := s.Latency; l != nil {
		t.Field("latency", fmt.Sprintf("%.1f ms (p99 of the group's claims in the last %d s)", l.P99MS, l.WindowSeconds))
	}
}

func placesWords(p onsale.Places) string {
	return fmt.Sprintf("%d of %d free, %d held, %d booked, %d blocked", p.Free, p.Total, p.Held, p.Booked, p.Blocked)
}

// limitWords explains engine.Room.LimitedBy.
var limitWords = map[string]string{
	"max_active":     "the most people inside (--max-active)",
	"new_per_minute": "the most admissions a minute (--per-minute)",
	"guarantee":      "the guarantee: the free places are promised to those inside",
	"ramp_up":        "the automatic pace, which is still rising",
	"usher":          "slow claims in Usher",
	"payments":       "slow payments",
	"shop":           "the shop's capacity, according to its health reports",
}

func printRoom(t *cli.Term, eventID string, r *engine.Room) {
	t.Field("line", r.Channel)
	t.Field("room", strings.TrimSuffix(r.State+": "+r.Reason, ": "))
	if len(r.Events) > 1 {
		t.Field("shared", "by "+cli.Counted(len(r.Events), "event"))
	}
	t.Field("people", fmt.Sprintf("%d in the lobby, %d in line, %d inside", r.InLobby, r.Waiting, r.Admitted+r.InShop))
	t.Field("pace", fmt.Sprintf("%d a minute, at most %d inside; %d admitted in the last minute", r.Pace, r.MaxActive, r.AdmittedMinute))
	if r.Promised != nil {
		t.Field("promised", cli.Counted(*r.Promised, "place"))
	}
	t.Field("limited by", cmp.Or(limitWords[r.LimitedBy], r.LimitedBy))
	if r.HealthReports == "stopped" {
		t.Field("warning", "the shop has stopped reporting its health, so the pace does not rise")
	}
	t.Field("message", r.Message)
	for _, l := range r.Lines {
		opens := ""
		if l.OpensAt != nil && l.OpensAt.After(r.ServerTime) {
			opens = ", opens " + t.Time(eventID, *l.OpensAt)
		}
		t.Field("line", fmt.Sprintf("%s: %d waiting, %d inside%s (id %s)", l.Channel, l.Waiting, l.Inside, opens, l.LineID))
	}
}
