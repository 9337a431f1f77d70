package api

import (
	"bytes"
	"cmp"
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/boxoffice/exports"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

const maxFeedWait = 30 // seconds

func (a *API) feedRoutes() []Route {
	return []Route{dispatch.Define("GET", "/v1/feed", access.Read, scope.None, readFeedQuery, a.getFeed, dispatch.AsIs).Costly()}
}

// readFeedQuery rejects a request that acts for one holder, because the feed shows all holders.
func readFeedQuery(c *Request) listRequest[engine.FeedQuery] {
	if c.ActFor("") && c.Caller.Holder != "" {
		c.Reject(&problem.Problem{Kind: problem.Forbidden, Detail: "the list has the bookings of all holders, but " + dispatch.HolderHeader + " names one"})
	}
	q := c.Query()
	query := engine.FeedQuery{Wait: time.Duration(q.Integer("wait_seconds", 0, maxFeedWait)) * time.Second, News: q.Flag("news"), Scope: c.Caller.Identity}
	query.After, query.Limit = q.Page()
	c.ResponseHeader().Add("Vary", "Accept")
	media := c.Accepted(response.TypeJSON, response.TypeNDJSON)
	if query.Wait > 0 {
		c.WaitsForFeed() // rejects the request if too many are waiting already
	}
	return listRequest[engine.FeedQuery]{query, media}
}

func (a *API) getFeed(ctx context.Context, r listRequest[engine.FeedQuery]) (Response, error) {
	page, err := a.feed(ctx, r.query)
	if err != nil {
		return Response{}, err
	}

	shown := make([]engine.FeedItem, 0, len(page.Items)) // never null in JSON
	for _, it := range page.Items {
		it.At = it.At.UTC()
		it.Booking = response.Booking(it.Booking)
		if e, ok := it.News.(*engine.Event); ok {
			it.News = new(response.Event(*e))
		}
		shown = append(shown, it)
	}
	page.Items = shown

	next := url.Values{"after": {page.Next}}
	if r.query.Limit != 0 {
		next.Set("limit", strconv.Itoa(r.query.Limit))
	}
	if r.query.News {
		next.Set("news", "true")
	}
	header := http.Header{problem.NextHeader: {page.Next}, "Link": {"</v1/feed?" + next.Encode() + `>; rel="next"`}}
	return Response{Status: http.StatusOK, Header: header, Type: r.media, Value: page, Encode: func() ([]byte, error) { return encodeFeed(&page, r.media) }}, nil
}

// feedItemJSON encodes as an engine.FeedItem does, in less than half the time: encoding/json scans and copies whatever a MarshalJSON
// method returns.
type feedItemJSON struct {
	*plainFeedItem
	Data any `json:"data"` // hides Booking
}

type plainFeedItem engine.FeedItem

func encodeFeed(page *engine.FeedPage, media string) ([]byte, error) {
	items := make([]feedItemJSON, len(page.Items))
	for i := range page.Items {
		it := &page.Items[i]
		items[i] = feedItemJSON{(*plainFeedItem)(it), it.News}
		if it.News == nil {
			items[i].Data = &it.Booking
		}
	}
	if media == response.TypeJSON {
		return response.Marshal(struct {
			Items []feedItemJSON `json:"items"`
			*engine.FeedPage
		}{items, page})
	}
	var lines bytes.Buffer
	err := exports.NDJSON[feedItemJSON](&lines).Write(items)
	return lines.Bytes(), err
}

// feed gives waiting callers engine.ErrClosed when the server stops.
func (a *API) feed(ctx context.Context, query engine.FeedQuery) (engine.FeedPage, error) {
	if query.Wait == 0 {
		return a.ownFeedPage(ctx, query)
	}

	waiting, cancel := context.WithCancel(ctx)
	defer cancel()
	ended := make(chan struct{})
	go func() { // ends with the call
		defer close(ended)
		select {
		case <-a.Stopping:
			cancel()
		case <-waiting.Done():
		}
	}()
	page, err := a.ownFeedPage(waiting, query)
	cancel()
	<-ended

	select {
	case <-a.Stopping:
		if err != nil {
			return engine.FeedPage{}, engine.ErrClosed
		}
	default:
	}
	if err == nil {
		err = a.Reauthenticate(ctx) // its key may have expired meanwhile
	}
	if err != nil {
		return engine.FeedPage{}, err
	}
	return page, nil
}

// ownFeedPage reads the next page. For a caller with a limited scope, it skips empty pages before the feed's end. Their items
// were replaced by later changes, and may have been other callers' bookings, which must not end this caller's long poll.
func (a *API) ownFeedPage(ctx context.Context, q engine.FeedQuery) (engine.FeedPage, error) {
	callersCursor := q.After
	deadline := time.Now().Add(q.Wait)
	for {
		page, err := a.Backend.Feed(ctx, q)
		if err != nil || scope.Unlimited(q.Scope) || len(page.Items) > 0 || !page.More {
			return page, err
		}
		if page.Next == q.After { // no progress
			return engine.FeedPage{Next: cmp.Or(callersCursor, page.Next)}, nil
		}
		if err := ctx.Err(); err != nil {
			return engine.FeedPage{}, err
		}
		q.After = page.Next
		q.Wait = max(time.Until(deadline), 0)
	}
}
