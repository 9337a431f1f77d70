package api

import (
	"context"
	"net/url"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
)

// This file handles return URLs. A shop with its own pages names such a URL when a buyer joins a waiting room. Once admitted, the
// buyer is sent there, with the admission token in the query. So the URL must be one that the event allows.

// checkReturn refuses a return URL that the event does not allow. "" means that the request has none.
func (a *API) checkReturn(ctx context.Context, eventID, returnURL string) error {
	if returnURL == "" {
		return nil
	}
	// The allowed URLs rarely change, so read this node's replica first: engine.Stale and the levels below it do not need the leader.
	// Only a rejection needs a fresh read from the leader.
	level := min(engine.ConsistencyFrom(ctx), engine.Stale)
	event, err := a.Backend.Event(engine.WithConsistency(ctx, level), eventID)
	if err == nil && !event.WaitingRoom.AllowsReturn(returnURL) {
		event, err = a.Backend.Event(engine.WithConsistency(ctx, engine.Linearizable), eventID)
	}
	if err != nil {
		return err
	}
	if event.WaitingRoom == nil {
		return engine.ErrNoWaitingRoom
	}
	if !event.WaitingRoom.AllowsReturn(returnURL) || hasToken(returnURL) {
		return problem.BadField("return_url", "is not allowed by the event's waiting_room.return_urls")
	}
	return nil
}

// The query parameters that an admitted buyer's browser takes to a shop's own page.
const (
	tokenParam  = "usher_token"
	ticketParam = "usher_ticket"
)

// withToken returns an allowed return URL with the admission token and the queue ticket added to its query.
func withToken(returnURL string, p engine.Place) string {
	separator := "?"
	if strings.Contains(returnURL, "?") {
		separator = "&"
	}
	if strings.HasSuffix(returnURL, "?") || strings.HasSuffix(returnURL, "&") {
		separator = ""
	}
	return returnURL + separator + tokenParam + "=" + url.QueryEscape(p.AdmissionToken) + "&" + ticketParam + "=" + url.QueryEscape(p.Ticket)
}

// hasToken reports whether a return URL already has tokenParam or ticketParam, or a malformed query. If a URL had two tokens, the
// shop could read the wrong one.
func hasToken(returnURL string) bool {
	_, query, _ := strings.Cut(returnURL, "?")
	values, err := url.ParseQuery(query)
	return err != nil || values.Has(tokenParam) || values.Has(ticketParam)
}
