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
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/onsale"
)

type eventOnsaleCmd struct {
	Event   string `arg:"" placeholder:"ID" help:"The event."`
	History bool   `env:"-" xor:"history" help:"Print the sale's history from its start. With --json, it comes with the revenue and the demand."`
	Line    string `env:"-" xor:"history" placeholder:"CHANNEL|ID" help:"Print only this line of the waiting room, e.g. that of a presale, and its requests."`
	client.ReadFlags
}

func (c *eventOnsaleCmd) Run(ctx context.Context, t *cli.Term) error {
	path := client.EventPath(c.Event) + "/onsale"

	// A standalone event has no seats and no money.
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

	sale, err := client.ShowAndReturn(ctx, t, c, client.Get(path), printFigures)
	if err != nil || c.WantsJSON() {
		return err
	}
	// A busy server may refuse this costly read.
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

// showRequests prints what the waiting buyers want. An error is only a warning, because the numbers before it are still of use.
func (c *eventOnsaleCmd) showRequests(ctx context.Context, t *cli.Term, r *engine.Room) {
	path := client.Query{"line": r.LineID}.On(client.EventPath(c.Event) + "/room/demand")
	isShared := len(r.Events) > 1
	printDemand := func(t *cli.Term, demand *onsale.Requests) { printRequests(t, demand, isShared) }
	if err := client.Show(ctx, t, c, client.Get(path), printDemand); err != nil {
		t.Notef("warning: the requests could not be read: %v", err)
	}
}

func printRequests(t *cli.Term, demand *onsale.Requests, byNight bool) {
	if demand.Requests == 0 {
		return
	}

	// Each item counts the requests that have the same event, category and quantity.
	ticketsByChoice := map[string]int{}
	partiesBySize := map[int]int{}
	for _, item := range demand.Items {
		choice := cmp.Or(item.Category, "any category")
		if byNight {
			choice = cmp.Or(item.EventID, "any night") + ", " + choice
		}
		ticketsByChoice[choice] += item.Quantity * item.Requests
		partiesBySize[item.Quantity] += item.Requests
	}
	t.Field("requests", fmt.Sprintf("%d of %d waiting, for %s", demand.Requests, demand.People, cli.Counted(demand.Tickets, "ticket")))
	for _, choice := range slices.Sorted(maps.Keys(ticketsByChoice)) {
		t.Field("wanted", choice+": "+cli.Counted(ticketsByChoice[choice], "ticket"))
	}
	var sizes []string
	for _, size := range slices.Sorted(maps.Keys(partiesBySize)) {
		sizes = append(sizes, fmt.Sprintf("%d for %s", partiesBySize[size], cli.Counted(size, "ticket")))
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
	for _, point := range s.History {
		var revenue, waiting, inside any = "", "", ""
		if len(s.Revenue) > 0 {
			revenue = inCurrency(point.Revenue, s.Revenue[0].Currency)
		}
		if point.Line != nil {
			waiting, inside = point.Line.Waiting, point.Line.Inside
		}
		table.Add(t.Time(c.Event, point.At), point.Tickets, point.Bookings, revenue, waiting, inside)
	}
	table.Print(t)
}

// onSale has a positive StaleSeconds if the node has lost contact with the leader.
type onSale struct {
	boxoffice.OnSale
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
	for _, category := range s.Categories {
		t.Field("category", cmp.Or(category.Name, "none")+": "+placesWords(category.Places))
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

// limitWords is keyed by engine.Room.LimitedBy.
var limitWords = map[string]string{
	"max_active":     "the most people inside (--max-active)",
	"new_per_minute": "the most admissions a minute (--per-minute)",
	"guarantee":      "the guarantee: the free places are promised to those inside",
	"ramp_up":        "the automatic pace, which is still rising",
	"usher":          "slow claims in Usher",
	"payments":       "slow payments",
	"shop":           "the shop's capacity, according to its health reports",
}

// printRoom counts buyers as "inside" once they are admitted, whether or not they have begun to shop.
func printRoom(t *cli.Term, eventID string, room *engine.Room) {
	t.Field("line", room.Channel)
	t.Field("room", strings.TrimSuffix(room.State+": "+room.Reason, ": "))
	if len(room.Events) > 1 {
		t.Field("shared", "by "+cli.Counted(len(room.Events), "event"))
	}
	t.Field("people", fmt.Sprintf("%d in the lobby, %d in line, %d inside", room.InLobby, room.Waiting, room.Admitted+room.InShop))
	t.Field("pace", fmt.Sprintf("%d a minute, at most %d inside; %d admitted in the last minute", room.Pace, room.MaxActive, room.AdmittedMinute))
	if room.Promised != nil {
		t.Field("promised", cli.Counted(*room.Promised, "place"))
	}
	t.Field("limited by", cmp.Or(limitWords[room.LimitedBy], room.LimitedBy))
	if room.HealthReports == "stopped" {
		t.Field("warning", "the shop has stopped reporting its health, so the pace does not rise")
	}
	t.Field("message", room.Message)
	for _, line := range room.Lines {
		opens := ""
		if line.OpensAt != nil && line.OpensAt.After(room.ServerTime) {
			opens = ", opens " + t.Time(eventID, *line.OpensAt)
		}
		t.Field("line", fmt.Sprintf("%s: %d waiting, %d inside%s (id %s)", line.Channel, line.Waiting, line.Inside, opens, line.LineID))
	}
}
