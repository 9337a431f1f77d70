package api

import (
	"context"
	"net/url"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
)

// checkReturn refuses a return URL that the event does not allow, because the admission token is sent there.
func (a *API) checkReturn(ctx context.Context, eventID, returnURL string) error {
	if returnURL == "" {
		return nil
	}
	// The allowed URLs rarely change, so only a rejection needs a fresh read from the leader.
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

const (
	tokenParam  = "usher_token"
	ticketParam = "usher_ticket"
)

func withToken(returnURL string, p engine.Place) string {
	separator := "?"
	if strings.Contains(returnURL, "?") {
		separator = "&"
	}
	if strings.HasSuffix(returnURL, "?") || strings.HasSuffix(returnURL, "&") {
		separator = ""
	}
	token := "" // only the ticket's holder has one
	if p.AdmissionToken != "" {
		token = tokenParam + "=" + url.QueryEscape(p.AdmissionToken) + "&"
	}
	return returnURL + separator + token + ticketParam + "=" + url.QueryEscape(p.Ticket)
}

// hasToken guards against a second token in the URL, where the shop could read the wrong one.
func hasToken(returnURL string) bool {
	_, query, _ := strings.Cut(returnURL, "?")
	values, err := url.ParseQuery(query)
	return err != nil || values.Has(tokenParam) || values.Has(ticketParam)
}
