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

// A gateway brings hundreds of joins and reads of queue positions at once. JoinAll and ReadPositions take them through the steps
// of their routes, with one call of the engine. No step for a single buyer may block, because that would delay the others, so a
// request that would have to wait is handed back with ErrNotAsync.

// Respond is called once for each request of a batch, from any goroutine. [ErrNotAsync] means that request i has had no effect
// and must be served by its ordinary route. The request is not used afterwards.
type Respond func(i int, res Response, err error)

// IsQuickJoin reports whether a request is for JoinAll. A long body may wait for memory, and only the route checks If-Match.
func IsQuickJoin(c *Request) bool {
	isJoin := c.Method == http.MethodPost && c.Resource.Pattern == JoinPath
	return isJoin && c.Header.Values("If-Match") == nil && len(c.Text) <= limits.SmallBody
}

// IsQuickPosition reports whether a request is for ReadPositions, which reads all at the default consistency.
func IsQuickPosition(c *Request) bool {
	if c.Method != http.MethodGet || c.Resource.Pattern != PositionPath {
		return false
	}
	query := c.URL.RawQuery
	onlyReturnURL := strings.HasPrefix(query, "return_url=") && !strings.Contains(query, "&")
	return query == "" || onlyReturnURL
}

// JoinAll serves joins for one event, and returns when all have their response. The requests must already be authenticated and
// authorized. It skips nil requests.
func (a *API) JoinAll(ctx context.Context, eventID string, all []*Request, respond Respond) {
	type pending struct {
		index     int // in all
		returnURL string
		guessed   func(error)
	}
	sent := make([]pending, 0, len(all))
	callers := make([]context.Context, 0, len(all))
	joins := make([]engine.JoinRequest, 0, len(all))

	public := a.isPublicHere(ctx, eventID)
	for i, c := range all {
		if c == nil {
			continue
		}
		if !public || !c.Caller.Identity.Reaches(eventID) {
			respond(i, Response{}, ErrNotAsync) // this replica may be behind, so let the route ask the leader before it rejects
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

	a.Engine.JoinEach(ctx, callers, joins, func(k int, p engine.Place, err error) {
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

// readQuickJoin decodes and checks a join. The event must be published, and in the caller's scope.
func (a *API) readQuickJoin(c *Request) (r joinRequest, _ error) {
	solution := request.First(c.Header.Values(botcheck.Header))
	// A backend gets no bot challenge itself, but it can forward a visitor's solution. A solution that only another service can verify
	// would have to wait.
	challenged := solution != "" || a.People.Asks(c.Caller, botcheck.Join) || a.People.Asks(c.Caller, botcheck.Hold)
	if challenged && !botcheck.IsQuick(solution) {
		return r, ErrNotAsync
	}

	c.SubjectFound = true // JoinAll has already found the event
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

// forReturnURL makes checkReturn read this replica, without waiting for the leader.
func forReturnURL(c *Request, returnURL string) context.Context {
	if returnURL == "" {
		return c.Context()
	}
	return engine.WithConsistency(c.Context(), engine.Local)
}

// ReadPositions serves reads of queue positions with one call of the engine. The requests must already be authenticated and
// authorized. It skips nil requests.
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

	a.Engine.QueuePlaces(ctx, tickets, func(k int, p engine.Place, err error) {
		i := indexes[k]
		returnURL := returnURLs[k]
		if err != nil {
			respond(i, Response{}, err)
			return
		}
		shown, err := a.shownPosition(engine.WithConsistency(all[i].Context(), engine.Local), p, returnURL)
		if err != nil {
			respond(i, Response{}, ErrNotAsync) // this replica may be behind, so let the route ask the leader before it rejects
			return
		}
		respond(i, positionReply(shown), nil)
	})
}
