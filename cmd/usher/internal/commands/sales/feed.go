package sales

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/engine"
)

const (
	feedLimit = 200 // changes per page; halved while an answer is too long
	feedWait  = 20 * time.Second
	// feedPatience is the longest pause between two requests to a server that does not answer.
	feedPatience = 30 * time.Second
)

// FeedCmd reads GET /v1/feed page by page.
type FeedCmd struct {
	After  string `placeholder:"PLACE" help:"Where to continue, as the last run printed it. Default: the beginning."`
	Follow bool   `help:"Wait for new changes until interrupted, even while the server is away."`
	News   bool   `help:"Also print news that is not about one booking: changes of events, and offers to waiting lists."`
	JSON   bool   `name:"json" help:"Print each change as one line of JSON."`
	client.ServerFlag
}

// feedPage is one answer. Its items stay raw, so that --json prints them unchanged.
type feedPage struct {
	Items []json.RawMessage `json:"items"`
	Next  string            `json:"next"`
	More  bool              `json:"more"`
}

// Run prints the changes. At its end, also after an interrupt, it writes the place to continue from to the error output:
// all changes before that place have been printed.
func (c *FeedCmd) Run(ctx context.Context, t *term.Term) error {
	server, err := c.API()
	if err != nil {
		return err
	}
	place, limit := c.After, feedLimit
	defer func() {
		if place != "" {
			t.Notef("continue with --after %s", place)
		}
	}()
	for pause := time.Second; ; {
		page, err := c.page(ctx, server, place, limit)
		switch {
		case errors.Is(err, client.ErrLongAnswer) && limit > 1:
			limit /= 2
			continue
		case ctx.Err() != nil && c.Follow:
			return nil
		case err != nil && c.Follow && worthRetrying(err):
			t.PrintError(err)
			if !term.Sleep(ctx, pause) {
				return nil
			}
			pause = min(2*pause, feedPatience)
			continue
		case err != nil:
			return err
		}
		pause = time.Second
		for _, raw := range page.Items {
			if err := c.print(t, raw); err != nil {
				return err
			}
		}
		if t.Out.Failed() {
			return errors.New("nobody reads the output any more")
		}
		place = page.Next
		if !page.More && !c.Follow {
			return nil
		}
	}
}

func (c *FeedCmd) page(ctx context.Context, server *client.API, place string, limit int) (*feedPage, error) {
	q := client.Query{"limit": strconv.Itoa(limit), "after": place, "news": client.IfSet(c.News)}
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

func (c *FeedCmd) print(t *term.Term, raw json.RawMessage) error {
	if c.JSON {
		return t.RawJSON(raw)
	}
	var it struct {
		Type string
		At   time.Time `json:"timestamp"`
		Data json.RawMessage
	}
	if err := client.Decode(raw, &it); err != nil {
		return err
	}
	about, err := aboutChange(it.Type, it.Data)
	if err != nil {
		return err
	}
	t.Line("%s  %-23s %s", term.Time(it.At), it.Type, about)
	return nil
}

// aboutChange describes the data of a change: a booking, an event, or an entry of a waiting list.
func aboutChange(changeType string, data json.RawMessage) (string, error) {
	switch subject, _, _ := strings.Cut(changeType, "."); subject {
	case "event":
		var e engine.Event
		err := client.Decode(data, &e)
		return fmt.Sprintf("%s  starts %s", e.EventID, term.Time(e.StartsAt)), err
	case "waitlist":
		var w engine.WaitlistEntry
		err := client.Decode(data, &w)
		return fmt.Sprintf("%s  %s  %s  %s", w.EntryID, w.EventID, w.HolderID, w.HoldID), err
	}
	var b engine.Booking
	err := client.Decode(data, &b)
	return fmt.Sprintf("%s  %s  %s  %s", b.BookingID, b.EventID, b.HolderID, whatIsBooked(&b)), err
}

// whatIsBooked lists the seats and places that the booking still has.
func whatIsBooked(b *engine.Booking) string {
	if b.Status == engine.BookingCancelled {
		return "cancelled"
	}
	words := append([]string(nil), b.SeatIDs...)
	for _, a := range b.Areas {
		words = append(words, fmt.Sprintf("%d×%s", a.Quantity, a.AreaID))
	}
	if n := len(b.Items); n > 1 {
		words = append(words, fmt.Sprintf("and %d events more", n-1))
	}
	return strings.Join(words, " ")
}

// worthRetrying reports whether the same request may succeed later.
func worthRetrying(err error) bool {
	if errors.Is(err, client.ErrLongAnswer) {
		return false
	}
	var p *client.Problem
	return !errors.As(err, &p) || p.Retryable || p.Status >= 500
}
