package commands

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

const (
	feedLimit      = 200 // changes per page; halved while a response is too long
	feedWait       = 20 * time.Second
	feedMaxBackoff = 30 * time.Second
)

type FeedCmd struct {
	After  string `placeholder:"PLACE" help:"Continue from this cursor, which the previous run printed. Default: the beginning."`
	Follow bool   `help:"Wait for new changes until interrupted, and reconnect if the server is unavailable."`
	News   bool   `help:"Also print event notifications: changes to events, and waiting-list offers."`
	JSON   bool   `name:"json" help:"Print each change as one line of JSON."`
	client.ServerFlag
}

// feedPage is one response. Its items stay raw, so that --json prints them unchanged.
type feedPage struct {
	Items []json.RawMessage `json:"items"`
	Next  string            `json:"next"`
	More  bool              `json:"more"`
}

// Run prints the changes. At its end, also after an interrupt, it notes the cursor to continue from: all changes before it have
// been printed.
func (c *FeedCmd) Run(ctx context.Context, t *cli.Term) error {
	server, err := c.API()
	if err != nil {
		return err
	}
	cursor := c.After
	limit := feedLimit
	defer func() {
		if cursor != "" {
			t.Notef("continue with --after %s", cursor)
		}
	}()
	for backoff := time.Second; ; {
		page, err := c.page(ctx, server, cursor, limit)
		switch {
		case errors.Is(err, client.ErrResponseTooLong) && limit > 1:
			limit /= 2
			continue
		case ctx.Err() != nil && c.Follow:
			return nil
		case err != nil && c.Follow && worthRetrying(err):
			t.PrintError(err)
			if !cli.Sleep(ctx, backoff) {
				return nil
			}
			backoff = min(2*backoff, feedMaxBackoff)
			continue
		case err != nil:
			return err
		}
		backoff = time.Second

		// Advance the cursor only once the whole page has been written.
		for _, raw := range page.Items {
			if err := c.print(t, raw); err != nil {
				return err
			}
		}
		if t.Out.Failed() {
			return errors.New("the output was closed")
		}
		cursor = page.Next
		if !page.More && !c.Follow {
			return nil
		}
	}
}

func (c *FeedCmd) page(ctx context.Context, server *client.API, cursor string, limit int) (*feedPage, error) {
	q := client.Query{"limit": strconv.Itoa(limit), "after": cursor, "news": client.IfSet(c.News)}
	if c.Follow {
		q["wait_seconds"] = strconv.Itoa(int(feedWait.Seconds()))
	}
	page := &feedPage{}
	_, err := server.Do(ctx, client.Get(q.On("/v1/feed")), page)
	if err == nil && page.Next == "" {
		err = server.Unexpected("not a feed")
	}
	return page, err
}

func (c *FeedCmd) print(t *cli.Term, raw json.RawMessage) error {
	if c.JSON {
		return t.RawJSON(raw)
	}
	var change struct {
		Type string
		At   time.Time `json:"timestamp"`
		Data json.RawMessage
	}
	if err := client.Decode(raw, &change); err != nil {
		return err
	}

	var subjectIDs struct {
		EventID string `json:"event_id"`
	}
	about, err := aboutChange(change.Type, change.Data)
	if err := cmp.Or(err, client.Decode(change.Data, &subjectIDs)); err != nil {
		return err
	}
	t.Line("%s  %-23s %s", t.Time(subjectIDs.EventID, change.At), change.Type, about)
	return nil
}

func aboutChange(changeType string, data json.RawMessage) (string, error) {
	switch subject, _, _ := strings.Cut(changeType, "."); subject {
	case "event":
		var e engine.Event
		err := client.Decode(data, &e)
		if changeType == "event.deleted" { // its data has only ids
			return e.EventID, err
		}
		return fmt.Sprintf("%s  starts %s", e.EventID, cli.Time(e.Local(e.StartsAt))), err
	case "queue":
		// NoHold says why a buyer who asked for seats has no hold.
		var a engine.QueueAdmission
		err := client.Decode(data, &a)
		return strings.TrimSpace(fmt.Sprintf("%s  %s  %s", a.EventID, a.HolderID, cmp.Or(a.HoldID, string(a.NoHold)))), err
	case "waitlist":
		var w engine.WaitlistEntry
		err := client.Decode(data, &w)
		return fmt.Sprintf("%s  %s  %s  %s", w.EntryID, w.EventID, w.HolderID, w.HoldID), err
	}
	var b engine.Booking
	err := client.Decode(data, &b)
	return fmt.Sprintf("%s  %s  %s  %s", b.BookingID, b.EventID, b.HolderID, whatIsBooked(&b)), err
}

func whatIsBooked(b *engine.Booking) string {
	if b.Status == engine.BookingCancelled {
		return "cancelled"
	}
	words := append([]string(nil), b.SeatIDs...)
	for _, a := range b.Areas {
		words = append(words, fmt.Sprintf("%d×%s", a.Quantity, a.AreaID))
	}
	if n := len(b.Items); n > 1 {
		words = append(words, fmt.Sprintf("and %d more events", n-1))
	}
	return strings.Join(words, " ")
}

func worthRetrying(err error) bool {
	if errors.Is(err, client.ErrResponseTooLong) {
		return false
	}
	var p *client.Problem
	if !errors.As(err, &p) { // the server has not refused: the connection may have failed
		return true
	}
	return p.Retryable || p.Status >= 500
}
