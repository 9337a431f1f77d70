package api

import (
	"cmp"
	"context"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/botcheck"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/scope"
)

// This file defines the routes for waiting lists. A buyer who finds no seats adds an entry for their party. When seats become free,
// the entry gets an offer, which is a hold for the buyer.

func (a *API) waitlistRoutes() []Route {
	if a.Backend.WaitlistEntry == nil {
		return nil
	}
	return []Route{
		dispatch.Define("POST", "/v1/events/{event_id}/waitlist", access.Buy, waitInScope, readWait, a.joinWaitlist, waitReply).If(a.Backend.JoinWaitlist != nil),
		dispatch.Define("GET", "/v1/events/{event_id}/waitlist", access.Read, scope.Event, readWaitlistQuery, a.Backend.Waitlist, dispatch.OK).Costly(),
		dispatch.Define("GET", "/v1/waitlist", access.ReadOwn, entriesInScope, readEntryQuery, a.Backend.WaitlistEntries, dispatch.Items),
		dispatch.Define("GET", "/v1/waitlist/{entry_id}", access.ReadOwn, scope.WaitlistEntry, readEntryID, a.Backend.WaitlistEntry, dispatch.OK),
		dispatch.Define("PUT", "/v1/waitlist/{entry_id}/tickets", access.Buy, scope.WaitlistEntry, readEntryChange, a.changeEntry, dispatch.OK).If(a.Backend.ChangeWaitlistEntry != nil),
		dispatch.Define("DELETE", "/v1/waitlist/{entry_id}", access.Buy, scope.WaitlistEntry, readLeaveEntry, dispatch.WithoutResult(a.Backend.LeaveWaitlist), dispatch.NoContent),
	}
}

func waitInScope(c *Request, r engine.WaitRequest) error {
	return cmp.Or(scope.CheckEvents(c.Caller.Identity, r.EventID), scope.CheckHolder(c.Caller.Identity, r.HolderID))
}

func readWait(c *Request) engine.WaitRequest {
	body := c.Body()
	r := engine.WaitRequest{EventID: c.Path("event_id"), HolderID: c.Claimant()}
	party := request.Party(body, engine.MaxParty)
	r.Quantity = party.Quantity
	r.Apart = party.Apart
	r.Accessible = party.Accessible
	r.Companion = party.Companion
	r.Category = body.OptionalText("category")
	if len(party.Categories) > 0 || party.MaxPrice != nil {
		r.Choices = &engine.WaitChoices{Categories: party.Categories, MaxPrice: party.MaxPrice}
	}
	r.Invitation = body.TextOrEmpty("invitation")
	r.Email = body.TextOrEmpty("email")
	r.Language = guestLanguage(c, body.TextOrEmpty("language"))
	r.IdempotencyKey = c.IdempotencyKey()
	if t := readOfferTickets(c); len(t.Types) > 0 || t.Voucher != "" {
		r.Tickets = &t
		auditOffer(c, r.EventID, &t)
	}
	return r
}

func readOfferTickets(c *Request) engine.OfferTickets {
	t := request.OfferTickets(c.Body())
	if i := c.Caller.Identity; i != nil {
		t.Channels = i.Channels
	}
	return t
}

// auditOffer marks the request for the audit log if it asks for reserved ticket types.
func auditOffer(c *Request, eventID string, t *engine.OfferTickets) {
	var tickets []engine.TicketRequest
	for name := range t.Types {
		tickets = append(tickets, engine.TicketRequest{Type: name})
	}
	auditReservedTypes(c, eventID, tickets)
}

func readEntryChange(c *Request) engine.EntryChange {
	c.ActFor(c.Body().OptionalText("holder_id"))
	r := engine.EntryChange{EntryID: c.Path("entry_id"), OfferTickets: readOfferTickets(c), IdempotencyKey: c.IdempotencyKey()}
	if len(r.Types) > 0 {
		if w, err := c.Backend.WaitlistEntry(c.Context(), r.EntryID); err == nil { // the scope check reports an error
			auditOffer(c, w.EventID, &r.OfferTickets)
		}
	}
	return r
}

// changeEntry counts a change as a join, because each one can make a hold and a message for the shop.
func (a *API) changeEntry(ctx context.Context, r engine.EntryChange) (engine.WaitlistEntry, error) {
	if err := a.Limiter.Join(engine.CallerFrom(ctx)); err != nil {
		return engine.WaitlistEntry{}, err
	}
	return a.guessOffer(ctx, &r.OfferTickets, func() (engine.WaitlistEntry, error) { return a.Backend.ChangeWaitlistEntry(ctx, r) })
}

// guessOffer applies a claim's limit on wrong vouchers to a call with these tickets, which may be nil.
func (a *API) guessOffer(ctx context.Context, t *engine.OfferTickets, call func() (engine.WaitlistEntry, error)) (w engine.WaitlistEntry, err error) {
	err = a.countGuess(ctx, cmp.Or(t, &engine.OfferTickets{}).Voucher, "", func() (err error) {
		w, err = call()
		return err
	})
	return w, err
}

// joinWaitlist adds an entry, after the same checks as for joining a waiting room. An offer is a hold, so a bot check for holds
// applies too.
func (a *API) joinWaitlist(ctx context.Context, r engine.WaitRequest) (engine.WaitlistEntry, error) {
	if err := a.checkJoiner(ctx, a.anyBotCheck(ctx), r.HolderID, r.EventID); err != nil {
		return engine.WaitlistEntry{}, err
	}
	return a.guessOffer(ctx, r.Tickets, func() (engine.WaitlistEntry, error) { return a.Backend.JoinWaitlist(ctx, r) })
}

// anyBotCheck returns an action for which the caller must pass a bot check, if there is one.
func (a *API) anyBotCheck(ctx context.Context) botcheck.Action {
	if a.People.Asks(engine.CallerFrom(ctx), botcheck.Hold) {
		return botcheck.Hold
	}
	return botcheck.Join
}

func waitReply(w engine.WaitlistEntry) Response {
	return dispatch.Created("/v1/waitlist/"+w.EntryID, w)
}

func readWaitlistQuery(c *Request) engine.WaitlistQuery {
	q := c.Query()
	r := engine.WaitlistQuery{EventID: c.Path("event_id"), Status: engine.WaitStatus(q.Text("status"))}
	r.After, r.Limit = q.Page()
	c.Consistency()
	return r
}

func readEntryQuery(c *Request) engine.EntryQuery {
	q := c.Query()
	if c.ActFor(q.Text("holder_id")) && c.Caller.Holder == "" {
		q.Refuse("holder_id", "is missing")
	}
	r := engine.EntryQuery{EventID: q.Text("event_id"), HolderID: c.Caller.Holder}
	if r.EventID == "" {
		q.Refuse("event_id", "is missing")
	}
	c.Consistency()
	return r
}

func entriesInScope(c *Request, q engine.EntryQuery) error {
	return cmp.Or(scope.CheckHolder(c.Caller.Identity, q.HolderID), scope.CheckEvents(c.Caller.Identity, q.EventID))
}

func readEntryID(c *Request) string {
	c.ActFor(c.Query().Text("holder_id"))
	c.Consistency()
	return c.Path("entry_id")
}

func readLeaveEntry(c *Request) string {
	c.ActFor(c.Query().Text("holder_id"))
	c.IdempotencyKey() // checked, but not used: leaving twice changes nothing
	return c.Path("entry_id")
}
