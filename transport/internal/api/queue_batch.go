package api

import (
	"context"
	"net/http"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/botcheck"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/request"
)

// A gateway forwards its buyers' requests to a node over one connection, which brings hundreds of joins and reads of queue positions
// at once. JoinAll and ReadPositions take these requests through the same steps as their routes do, but with one call of the engine
// for the whole batch. No step for a single buyer may block, because that would delay the others. A request that would have to wait
// is handed back with ErrNotAsync, and is then served by its ordinary route.

// Respond receives the response to request i of a batch, or its error. The error is [ErrNotAsync] if the request has had no effect
// and must be served by its ordinary route. The request is not used afterwards. Respond is called once for each request, from any
// goroutine.
type Respond func(i int, res Response, err error)

// IsQuickJoin reports whether a request is for JoinAll. A long body may wait for memory, and only the route checks If-Match.
func IsQuickJoin(c *Request) bool {
	return c.Method == http.MethodPost && c.Resource.Pattern == JoinPath && c.Header.Values("If-Match") == nil && len(c.Text) <= limits.SmallBody
}

// IsQuickPosition reports whether a request is for ReadPositions, which reads all at the default consistency.
func IsQuickPosition(c *Request) bool {
	query := c.URL.RawQuery
	return c.Method == http.MethodGet && c.Resource.Pattern == PositionPath && (query == "" || strings.HasPrefix(query, "return_url=") && !strings.Contains(query, "&"))
}

// JoinAll serves joins for one event that the pipeline has admitted, and returns when all have their response. It skips nil requests.
func (a *API) JoinAll(ctx context.Context, eventID string, all []*Request, respond Respond) {
	type pending struct {
		index     int
		returnURL string
		guessed   func(error)
	}
	sent := make([]pending, 0, len(all))
	callers := make([]context.Context, 0, len(all))
	joins := make([]engine.JoinRequest, 0, len(all))

	// Decode and check each request, and collect the joins that may go ahead.
	public := a.isPublicHere(ctx, eventID)
	for i, c := range all {
		if c == nil {
			continue
		}
		if !public || !c.Caller.Identity.Reaches(eventID) {
			respond(i, Response{}, ErrNotAsync) // the route asks the leader before it rejects
			continue
		}
		r, err := a.readQuickJoin(c)
		if err != nil {
			respond(i, Response{}, err)
			continue
		}
		callers = append(callers, c.Context())
		sent = append(sent, pending{i, r.returnURL, r.guessed})
		joins = append(joins, r.JoinRequest)
	}

	// Make all joins in one call. k is an index into the collected joins.
	a.Backend.Core.JoinEach(ctx, callers, joins, func(k int, p engine.Place, err error) {
		if sent[k].guessed != nil {
			sent[k].guessed(err)
		}
		var res Response
		if err == nil {
			res = joinReply(ticketPosition{p, sent[k].returnURL})
		}
		respond(sent[k].index, res, err)
	})
}

// isPublicHere reports whether this replica shows an event to everybody. It may wait for the event to be loaded.
func (a *API) isPublicHere(ctx context.Context, eventID string) bool {
	_, err := a.Backend.SeatVersion(engine.WithConsistency(engine.WithCaller(ctx, engine.BuyerCaller("")), engine.Local), eventID)
	return err == nil
}

// readQuickJoin decodes and checks a join for a published event in the caller's scope.
func (a *API) readQuickJoin(c *Request) (r joinRequest, _ error) {
	solution := request.First(c.Header.Values(botcheck.Header))
	// A backend is not challenged itself, but it can pass on the solution of a visitor.
	challenged := solution != "" || a.People.Asks(c.Caller, botcheck.Join) || a.People.Asks(c.Caller, botcheck.Hold)
	if challenged && !botcheck.IsQuick(solution) {
		return r, ErrNotAsync
	}
	c.SubjectFound = true
	r = readJoin(c)
	if err := c.Decoded(); err != nil {
		return r, err
	}
	if err := joinInScope(c, r); err != nil {
		return r, err
	}
	ctx := forReturnURL(c, r.returnURL)
	if challenged {
		ctx = botcheck.With(ctx, solution, c.ResponseHeader())
	}
	err := a.checkJoin(ctx, &r)
	return r, err
}

// forReturnURL returns a context in which checkReturn does not wait.
func forReturnURL(c *Request, returnURL string) context.Context {
	if returnURL == "" {
		return c.Context()
	}
	return engine.WithConsistency(c.Context(), engine.Local)
}

// ReadPositions serves reads of queue positions that the pipeline has admitted, with one call of the engine. It skips nil requests.
func (a *API) ReadPositions(ctx context.Context, all []*Request, respond Respond) {
	indexes := make([]int, 0, len(all))
	tickets := make([]string, 0, len(all))
	returnURLs := make([]string, 0, len(all))
	for i, c := range all {
		if c == nil {
			continue
		}
		r := readTicket(c)
		if err := c.Decoded(); err != nil {
			respond(i, Response{}, err)
			continue
		}
		indexes = append(indexes, i)
		tickets = append(tickets, r.ticket)
		returnURLs = append(returnURLs, r.returnURL)
	}
	a.Backend.Core.QueuePlaces(ctx, tickets, func(k int, p engine.Place, err error) {
		var res Response
		if err == nil {
			if a.checkPosition(forReturnURL(all[indexes[k]], returnURLs[k]), p.EventID, returnURLs[k]) == nil {
				res = positionReply(ticketPosition{p, returnURLs[k]})
			} else {
				err = ErrNotAsync // the route asks the leader before it rejects
			}
		}
		respond(indexes[k], res, err)
	})
}
