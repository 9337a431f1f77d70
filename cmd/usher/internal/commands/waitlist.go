package commands

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

type WaitlistCmd struct {
	List    waitlistListCmd    `cmd:"" help:"List the entries of an event's waiting list, with their status."`
	Join    waitlistJoinCmd    `cmd:"" help:"Put a party on the waiting list of an event."`
	Show    waitlistShowCmd    `cmd:"" help:"Show an entry's status, and any offer."`
	Tickets waitlistTicketsCmd `cmd:"" help:"Replace the ticket types and the voucher of a party. An offer gets a new hold for the same seats."`
	Leave   waitlistLeaveCmd   `cmd:"" help:"Remove a party from its waiting list. Its offer goes to the next party."`
}

type waitlistListCmd struct {
	Event  string `arg:"" placeholder:"ID" help:"The event."`
	Status string `enum:",waiting,offered,booked,lapsed,left" default:"" placeholder:"waiting|offered|booked|lapsed|left" help:"Only parties with this status."`
	client.ListFlags
}

func (c *waitlistListCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, c.Page(client.EventPath(c.Event)+"/waitlist", client.Query{"status": c.Status}), printWaitlist)
}

func printWaitlist(t *cli.Term, page *engine.WaitlistPage) {
	table := cli.Table{Next: page.Next, Empty: "The waiting list is empty.", Header: "JOINED\tENTRY\tHOLDER\tSEATS\tCATEGORY\tSTATUS\tUNTIL"}
	for _, w := range page.Items {
		table.Add(t.Time(w.EventID, w.JoinedAt), w.EntryID, w.HolderID, w.Quantity, choiceWords(&w), w.Status, t.Time(w.EventID, w.ExpiresAt))
	}
	table.Print(t)
}

func choiceWords(w *engine.WaitlistEntry) string {
	if w.Choices == nil {
		return w.Category
	}
	words := strings.Join(w.Choices.Categories, " or ")
	if price := w.Choices.MaxPrice; price != nil {
		return cli.Joined(words, "at most "+price.String())
	}
	return words
}

type waitlistJoinCmd struct {
	Event      string   `arg:"" placeholder:"ID" help:"The event."`
	Holder     string   `required:"" placeholder:"ID" help:"Whom the seats are for."`
	Quantity   int      `required:"" placeholder:"N" help:"How many seats, 1 to 100. The party gets all of them or none."`
	Category   string   `placeholder:"NAME" help:"The category of the seats. Default: any."`
	OrCategory []string `env:"-" sep:"none" placeholder:"NAME" help:"A category to try next. Repeatable, up to three times."`
	MaxPrice   string   `env:"-" placeholder:"AMOUNT" help:"The most that one ticket may cost with its fees, e.g. '80.00 EUR'."`
	Apart      bool     `help:"The seats need not be side by side."`
	Invitation string   `placeholder:"CODE" help:"The holder's invitation, if the event's waiting room is by invitation only."`
	offerFlags
	client.WriteFlags
}

type offerFlags struct {
	TicketType []string `env:"-" sep:"none" placeholder:"TYPE=N" help:"How many of the party are of a ticket type, e.g. child=1. Repeatable."`
	Voucher    string   `env:"-" placeholder:"CODE" help:"The code of a voucher."`
}

func (f *offerFlags) addTo(body object) (err error) {
	addGiven(body, object{"voucher": f.Voucher})
	if len(f.TicketType) > 0 {
		body["ticket_types"], err = cli.Counts(f.TicketType, "--ticket-type TYPE=N, e.g. child=1")
	}
	return err
}

func (c *waitlistJoinCmd) Run(ctx context.Context, t *cli.Term) error {
	body := object{"holder_id": c.Holder, "quantity": c.Quantity, "adjacent": !c.Apart}
	addGiven(body, object{"category": c.Category, "invitation": c.Invitation})
	if len(c.OrCategory) > 0 {
		if c.Category == "" {
			return errors.New("--or-category needs --category")
		}
		delete(body, "category")
		body["categories"] = append([]string{c.Category}, c.OrCategory...)
	}
	maxPrice := client.InCurrencyOf(ctx, c.ServerFlag, client.EventPath(c.Event)).Amount(c.MaxPrice)
	if err := cmp.Or(c.addTo(body), addAmount(body, "max-price", maxPrice)); err != nil {
		return err
	}
	return client.Show(ctx, t, c, client.Post(client.EventPath(c.Event)+"/waitlist", body), printWaitlistEntry)
}

type waitlistTicketsCmd struct {
	Entry string `arg:"" placeholder:"ENTRY" help:"The party's entry (wait_…)."`
	offerFlags
	client.WriteFlags
}

func (c *waitlistTicketsCmd) Run(ctx context.Context, t *cli.Term) error {
	body := object{}
	if err := c.addTo(body); err != nil {
		return err
	}
	return client.Show(ctx, t, c, client.Put("/v1/waitlist/"+url.PathEscape(c.Entry)+"/tickets", body), printWaitlistEntry)
}

type waitlistShowCmd struct {
	Entry string `arg:"" placeholder:"ENTRY" help:"The party's entry (wait_…)."`
	client.ReadFlags
}

func (c *waitlistShowCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Get("/v1/waitlist/"+url.PathEscape(c.Entry)), printWaitlistEntry)
}

func printWaitlistEntry(t *cli.Term, w *engine.WaitlistEntry) {
	t.Printf("%s  %s", w.EntryID, w.Status)
	switch {
	case w.Ahead != nil:
		t.Printf(", %d ahead", *w.Ahead)
	case w.Status == engine.WaitOffered:
		t.Printf(": %s until %s", w.HoldID, t.Time(w.EventID, w.ExpiresAt))
	case w.BookingID != "":
		t.Printf(": %s", w.BookingID)
	}
	if w.Choices != nil {
		t.Printf(", %s", cli.OnScreen(choiceWords(w)))
	}
	if w.Tickets != nil {
		for _, name := range slices.Sorted(maps.Keys(w.Tickets.Types)) {
			t.Printf(", %d %s", w.Tickets.Types[name], cli.OnScreen(name))
		}
		if w.Tickets.TypesDropped {
			t.Printf(", standard price for unavailable types")
		}
		if w.Tickets.Voucher != "" {
			t.Printf(", voucher %s", w.Tickets.Voucher)
		}
	}
	t.Printf("\n")
}

type waitlistLeaveCmd struct {
	Entry string `arg:"" placeholder:"ENTRY" help:"The party's entry (wait_…)."`
	client.ServerFlag
}

// Run is idempotent.
func (c *waitlistLeaveCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Remove(ctx, t, c, "/v1/waitlist/"+url.PathEscape(c.Entry), c.Entry+" has left")
}
