package commands

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/tax"
)

type HoldsCmd struct {
	Create  holdsCreateCmd  `cmd:"" help:"Hold seats: for minutes, or for days until an invoice is paid."`
	Quote   holdsQuoteCmd   `cmd:"" help:"Print what a hold would cost, without holding anything."`
	List    holdsListCmd    `cmd:"" help:"List a holder's active holds."`
	Change  holdsChangeCmd  `cmd:"" help:"Change a hold's seats, ticket types, voucher or waived fees. It gets a new id, and keeps its expiry."`
	Extend  holdsExtendCmd  `cmd:"" help:"Extend a hold."`
	Release holdsReleaseCmd `cmd:"" help:"Release a hold, which puts its seats back on sale."`
}

type selectionFlags struct {
	Event    string   `arg:"" placeholder:"ID" help:"The event."`
	Seats    []string `arg:"" optional:"" placeholder:"SEAT[=TYPE]" help:"The seats, each with its ticket type if it has one, e.g. A-1 A-2=child."`
	Best     int      `placeholder:"N" help:"Take the N best available seats instead of named ones."`
	Category string   `placeholder:"NAME" help:"The category of the best seats. Default: any."`
	areaFlag
	TicketType []string `sep:"none" placeholder:"TYPE=N" help:"How many of the best seats, or of the places in one area, are of a ticket type, e.g. child=1. Repeatable."`
	Voucher    string   `placeholder:"CODE" help:"The code of a voucher."`
	ChannelKey string   `placeholder:"KEY" help:"The key of a channel, for its seats."`
	Package    string   `env:"-" placeholder:"NAME" help:"Take the places on all remaining nights of this package of the event's series."`
	Through    string   `env:"-" placeholder:"ID" help:"Take the places on every event of the series from the first through this one, as for a stay or a journey."`
}

// counterFlags select the routes below /v1/counter, for box office staff.
type counterFlags struct {
	Counter  bool     `env:"-" help:"For a customer at the counter, who pays the counter's fees and need not pass the waiting room."`
	Channel  string   `env:"-" placeholder:"NAME" help:"A channel whose seats the customer may have without its key. Implies --counter."`
	WaiveFee []string `env:"-" sep:"none" placeholder:"NAME" help:"A fee that the customer does not pay. Repeatable. Implies --counter."`
}

func (c *counterFlags) path(rest string) string {
	switch {
	case c.Channel != "":
		return "/v1/counter" + rest + "?channel=" + url.QueryEscape(c.Channel)
	case c.Counter || len(c.WaiveFee) > 0:
		return "/v1/counter" + rest
	}
	return "/v1" + rest
}

type holdsCreateCmd struct {
	selectionFlags
	Holder string     `required:"" placeholder:"ID" help:"Whom the seats are for."`
	For    cli.Period `placeholder:"TIME" help:"How long the hold lasts, e.g. 30m or 14d, at most 45d. Default: the event's setting."`
	counterFlags
	guaranteeFlag
	client.WriteFlags
}

type seatRequest struct {
	SeatID     string `json:"seat_id"`
	TicketType string `json:"ticket_type,omitempty"`
}

type bestRequest struct {
	Quantity    int            `json:"quantity"`
	Category    string         `json:"category,omitempty"`
	TicketTypes map[string]int `json:"ticket_types,omitempty"`
}

// holdRequest is the body of POST /v1/reservations and, without holder and TTL, of POST /v1/quotes.
type holdRequest struct {
	EventID     string               `json:"event_id"`
	HolderID    string               `json:"holder_id,omitempty"`
	Package     string               `json:"package,omitempty"`
	Through     string               `json:"through,omitempty"`
	Seats       []seatRequest        `json:"seats,omitempty"`
	Best        bestRequest          `json:"best,omitzero"`
	Areas       []engine.AreaRequest `json:"areas,omitempty"`
	TicketTypes map[string]int       `json:"ticket_types,omitempty"`
	Voucher     string               `json:"voucher,omitempty"`
	ChannelKey  string               `json:"channel_key,omitempty"`
	Override    bool                 `json:"override,omitempty"`
	WaiveFees   []string             `json:"waive_fees,omitempty"`
	TTLSeconds  int                  `json:"ttl_seconds,omitempty"`
}

func (c *holdsCreateCmd) Run(ctx context.Context, t *cli.Term) error {
	body, err := c.request()
	if err != nil {
		return err
	}
	body.Override = c.Override
	c.Counter = c.Counter || c.Override
	body.TTLSeconds = c.For.Seconds()
	body.HolderID = c.Holder
	body.WaiveFees = c.WaiveFee
	return client.Show(ctx, t, c, client.Post(c.path("/reservations"), body), printPricedHold)
}

type pricedHold struct {
	engine.Hold
	Breakdown pricing.Price `json:"price"`
}

func printPricedHold(t *cli.Term, h *pricedHold) {
	printHold(t, &h.Hold)
	printBill(t, &h.Breakdown, h.Amount)
}

func (c *selectionFlags) request() (r holdRequest, err error) {
	switch {
	case len(c.Seats) == 0 && c.Best == 0 && len(c.Area) == 0:
		return r, errors.New("no seats given: name them, or use --best or --area")
	case len(c.Seats) > 0 && c.Best != 0:
		return r, errors.New("name seats or give --best, not both")
	case c.Category != "" && c.Best == 0:
		return r, errors.New("--category needs --best")
	}
	r = holdRequest{EventID: c.Event, Package: c.Package, Seats: seatRequests(c.Seats), Best: bestRequest{Quantity: c.Best, Category: c.Category}, Voucher: c.Voucher, ChannelKey: c.ChannelKey}
	r.Through = c.Through
	r.Areas, err = c.areas()
	if err != nil {
		return r, err
	}
	r.TicketTypes, err = cli.Counts(c.TicketType, "--ticket-type TYPE=N, e.g. child=1")
	return r, err
}

func seatRequests(texts []string) (seats []seatRequest) {
	for _, text := range texts {
		seat, ticketType, _ := strings.Cut(text, "=")
		seats = append(seats, seatRequest{seat, ticketType})
	}
	return seats
}

type holdsQuoteCmd struct {
	selectionFlags
	counterFlags
	client.ReadFlags
}

func (c *holdsQuoteCmd) Run(ctx context.Context, t *cli.Term) error {
	body, err := c.request()
	if err != nil {
		return err
	}
	body.WaiveFees = c.WaiveFee
	return client.Show(ctx, t, c, client.Post(c.path("/quotes"), body), func(t *cli.Term, q *engine.Quote) {
		t.Line("a quote for %s; nothing is held", placesText(q.SeatIDs, q.Areas))
		printPackageOf(t, q.Package, len(q.EventIDs))
		printSpanOf(t, q.EventID, q.Through, len(q.EventIDs))
		printBill(t, q.Price, q.Amount)
	})
}

func printHold(t *cli.Term, h *engine.Hold) {
	t.Line("%s has %s until %s", h.HoldID, placesText(h.SeatIDs, h.Areas), t.Time(h.EventID, h.ExpiresAt))
	events := max(len(h.Items), 1) // Items is empty for a hold of a single event
	printPackageOf(t, h.Package, events)
	printSpanOf(t, h.EventID, h.Through, events)
	t.Warn(h.Warnings)
}

// printBill prints how an amount is made up, unless the event has no prices. The rows above the total add up to it, and included
// taxes follow it.
func printBill(t *cli.Term, p *pricing.Price, amount engine.Money) {
	if amount.Currency == "" {
		return
	}
	var rows [][]string
	for _, place := range p.Places {
		rows = append(rows, []string{cmp.Or(place.SeatID, place.AreaID) + " " + place.TicketType, place.Price.String()})
	}
	for _, d := range p.Discounts {
		rows = append(rows, []string{"voucher " + d.Voucher, "-" + d.Amount.String()})
	}
	for _, f := range p.Fees {
		charged := f.Amount.String()
		if f.Waived {
			charged = "waived"
		}
		rows = append(rows, []string{"fee " + f.Name, charged})
	}
	var includedTaxes [][]string
	for _, r := range cmp.Or(p.Tax, &tax.Breakdown{}).Rates {
		charged := inCurrency(r.Amount, amount.Currency)
		if r.Included {
			includedTaxes = append(includedTaxes, []string{"incl. " + taxLabel(r.Key), charged})
		} else {
			rows = append(rows, []string{"plus " + taxLabel(r.Key), charged})
		}
	}
	rows = append(rows, []string{"to pay", amount.String()})
	rows = append(rows, includedTaxes...)
	for _, line := range cli.Align(rows) {
		t.Line("  %s", line)
	}
}

type holdsListCmd struct {
	Holder string `required:"" placeholder:"ID" help:"The holder."`
	Event  string `placeholder:"ID" help:"Only holds of this event."`
	client.ListFlags
}

func (c *holdsListCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, c.Page("/v1/reservations", client.Query{"holder_id": c.Holder, "event_id": c.Event}), printHolds)
}

func printHolds(t *cli.Term, page *engine.HoldPage) {
	table := cli.Table{Next: page.Next, Incomplete: page.Incomplete, Empty: "This holder has no holds.", Header: "HOLD\tEVENT\tSTATUS\tUNTIL\tAMOUNT\tSEATS"}
	for _, h := range page.Items {
		table.Add(h.HoldID, spanText(h.EventID, h.Through), h.Status, t.Time(h.EventID, h.ExpiresAt), cli.MoneyText(&h.Amount), placesText(h.SeatIDs, h.Areas))
		t.Warn(h.Warnings)
	}
	table.Print(t)
}

type holdsExtendCmd struct {
	Hold string     `arg:"" placeholder:"HOLD" help:"The hold (hold_…)."`
	For  cli.Period `required:"" placeholder:"TIME" help:"How long it lasts from now on, e.g. 30m or 14d, at most 45d."`
	client.WriteFlags
}

// Run reads the hold first, because an operator does not have its fencing token.
func (c *holdsExtendCmd) Run(ctx context.Context, t *cli.Term) error {
	var h engine.Hold
	if _, err := client.Send(ctx, c.ServerFlag, client.Get(client.HoldPath(c.Hold)), &h); err != nil {
		return err
	}
	body := object{"fencing_token": h.FencingToken, "ttl_seconds": c.For.Seconds()}
	return client.Show(ctx, t, c, client.Post(client.HoldPath(c.Hold)+"/extend", body), printHold)
}

type holdsReleaseCmd struct {
	Hold string `arg:"" placeholder:"HOLD" help:"The hold (hold_…)."`
	client.ServerChange
}

// Run is idempotent.
func (c *holdsReleaseCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Remove(ctx, t, c, client.HoldPath(c.Hold), c.Hold+" is released")
}
