package main

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/engine"
)

// waitlistCmd groups the commands for the waiting lists of sold-out events.
type waitlistCmd struct {
	List  waitlistListCmd  `cmd:"" help:"List who waits for seats of an event, and what has become of them."`
	Join  waitlistJoinCmd  `cmd:"" help:"Put a party on the waiting list of an event."`
	Show  waitlistShowCmd  `cmd:"" help:"Tell whether there are seats for a party."`
	Leave waitlistLeaveCmd `cmd:"" help:"Take a party off its waiting list. What it was offered goes to the next one."`
}

type waitlistListCmd struct {
	Event  string `arg:"" placeholder:"ID" help:"The event."`
	Status string `enum:",waiting,offered,booked,lapsed,left" default:"" placeholder:"waiting|offered|booked|lapsed|left" help:"Only parties with this status."`
	listFlags
}

// Run prints a page, in the order in which the parties came.
func (c *waitlistListCmd) Run(ctx context.Context, t *term.Term) error {
	var page engine.WaitlistPage
	raw, err := ask(ctx, c, http.MethodGet, eventPath(c.Event)+"/waitlist"+c.page(map[string]string{"status": c.Status}), nil, &page)
	if err != nil {
		return err
	}
	if c.JSON {
		return t.RawJSON(raw)
	}
	l := client.List{Next: page.Next, None: "Nobody waits for seats of this event.", Header: "JOINED\tENTRY\tHOLDER\tSEATS\tCATEGORY\tSTATUS\tUNTIL"}
	for i := range page.Items {
		w := &page.Items[i]
		l.Rows = append(l.Rows, cells(timeText(w.JoinedAt), w.EntryID, w.HolderID, strconv.Itoa(w.Quantity), w.Category, string(w.Status), timeText(w.ExpiresAt)))
	}
	return l.Print(t)
}

type waitlistJoinCmd struct {
	Event    string `arg:"" placeholder:"ID" help:"The event."`
	Holder   string `required:"" placeholder:"ID" help:"Whom the seats are for."`
	Quantity int    `required:"" placeholder:"N" help:"How many seats, 1 to 100. The party gets all of them or none."`
	Category string `placeholder:"NAME" help:"The category of the seats. Default: any."`
	Apart    bool   `help:"The seats need not be side by side."`
	writeFlags
}

// Run prints the id of the party's entry.
func (c *waitlistJoinCmd) Run(ctx context.Context, t *term.Term) error {
	body := map[string]any{"holder_id": c.Holder, "quantity": c.Quantity, "adjacent": !c.Apart}
	if c.Category != "" {
		body["category"] = c.Category
	}
	var w engine.WaitlistEntry
	raw, err := ask(ctx, c, http.MethodPost, eventPath(c.Event)+"/waitlist", body, &w)
	if err != nil {
		return err
	}
	if c.JSON {
		return t.RawJSON(raw)
	}
	printEntry(t, &w)
	return nil
}

type waitlistShowCmd struct {
	Entry string `arg:"" placeholder:"ENTRY" help:"The party's entry (wait_…)."`
	readFlags
}

// Run prints the party's status.
func (c *waitlistShowCmd) Run(ctx context.Context, t *term.Term) error {
	var w engine.WaitlistEntry
	raw, err := ask(ctx, c, http.MethodGet, "/v1/waitlist/"+url.PathEscape(c.Entry), nil, &w)
	if err != nil {
		return err
	}
	if c.JSON {
		return t.RawJSON(raw)
	}
	printEntry(t, &w)
	return nil
}

func printEntry(t *term.Term, w *engine.WaitlistEntry) {
	t.Printf("%s  %s", w.EntryID, w.Status)
	switch {
	case w.Ahead != nil:
		t.Printf(", %d ahead", *w.Ahead)
	case w.Status == engine.WaitOffered:
		t.Printf(": %s until %s", w.HoldID, w.ExpiresAt.UTC().Format(time.RFC3339))
	case w.BookingID != "":
		t.Printf(": %s", w.BookingID)
	}
	t.Printf("\n")
}

type waitlistLeaveCmd struct {
	Entry string `arg:"" placeholder:"ENTRY" help:"The party's entry (wait_…)."`
	client.ServerFlag
}

// Run takes the party off the list. Repeating it changes nothing.
func (c *waitlistLeaveCmd) Run(ctx context.Context, t *term.Term) error {
	if _, err := ask(ctx, c, http.MethodDelete, "/v1/waitlist/"+url.PathEscape(c.Entry), nil, nil); err != nil {
		return err
	}
	t.Printf("%s has left\n", term.OnScreen(c.Entry))
	return nil
}
