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

func (a *API) waitlistRoutes() []Route {
	return []Route{
		dispatch.Define("POST", "/v1/events/{event_id}/waitlist", access.Buy, waitInScope, readWait, a.joinWaitlist, waitReply),
		dispatch.Define("GET", "/v1/events/{event_id}/waitlist", access.Read, scope.Event, readWaitlistQuery, a.Engine.Waitlist, dispatch.OK).Costly(),
		dispatch.Define("GET", "/v1/waitlist", access.ReadOwn, entriesInScope, readEntryQuery, a.Engine.WaitlistEntries, dispatch.Items),
		dispatch.Define("GET", "/v1/waitlist/{entry_id}", access.ReadOwn, scope.WaitlistEntry, readEntryID, a.Engine.WaitlistEntry, dispatch.OK),
		dispatch.Define("PUT", "/v1/waitlist/{entry_id}/tickets", access.Buy, scope.WaitlistEntry, readEntryChange, a.changeEntry, dispatch.OK),
		dispatch.Define("DELETE", "/v1/waitlist/{entry_id}", access.Buy, scope.WaitlistEntry, readLeaveEntry, dispatch.WithoutResult(a.Engine.LeaveWaitlist), dispatch.NoContent),
	}
}

func waitInScope(c *Request, r engine.WaitRequest) error {
	return cmp.Or(scope.CheckEvents(c.Caller.Identity, r.EventID), scope.CheckHolder(c.Caller.Identity, r.HolderID))
}

func readWait(c *Request) engine.WaitRequest {
	body := c.Body()
	entry := engine.WaitRequest{EventID: c.Path("event_id"), HolderID: c.Claimant()}
	party := request.Party(body, engine.MaxParty)
	entry.Quantity = party.Quantity
	entry.Apart = party.Apart
	entry.Accessible = party.Accessible
	entry.Companion = party.Companion
	entry.Category = body.OptionalText("category")
	if len(party.Categories) > 0 || party.MaxPrice != nil {
		entry.Choices = &engine.WaitChoices{Categories: party.Categories, MaxPrice: party.MaxPrice}
	}
	entry.Invitation = body.TextOrEmpty("invitation")
	entry.Email = body.TextOrEmpty("email")
	entry.Language = guestLanguage(c, body.TextOrEmpty("language"))
	entry.IdempotencyKey = c.IdempotencyKey()
	if tickets := readOfferTickets(c); len(tickets.Types) > 0 || tickets.Voucher != "" {
		entry.Tickets = &tickets
		auditOffer(c, entry.EventID, &tickets)
	}
	return entry
}

func readOfferTickets(c *Request) engine.OfferTickets {
	t := request.OfferTickets(c.Body())
	if i := c.Caller.Identity; i != nil {
		t.Channels = i.Channels
	}
	return t
}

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
		if w, err := c.Backend.Engine.WaitlistEntry(c.Context(), r.EntryID); err == nil { // if the lookup fails, the scope check will report it
			auditOffer(c, w.EventID, &r.OfferTickets)
		}
	}
	return r
}

// changeEntry is rate-limited like a join, because each change can make a hold and a message for the shop.
func (a *API) changeEntry(ctx context.Context, r engine.EntryChange) (engine.WaitlistEntry, error) {
	if err := a.Limiter.Join(engine.CallerFrom(ctx)); err != nil {
		return engine.WaitlistEntry{}, err
	}
	return a.guessOffer(ctx, &r.OfferTickets, func() (engine.WaitlistEntry, error) { return a.Engine.ChangeWaitlistEntry(ctx, r) })
}

func (a *API) guessOffer(ctx context.Context, t *engine.OfferTickets, call func() (engine.WaitlistEntry, error)) (w engine.WaitlistEntry, err error) {
	const noChannelKey = ""
	voucher := ""
	if t != nil {
		voucher = t.Voucher
	}
	err = a.countGuess(ctx, voucher, noChannelKey, func() (err error) {
		w, err = call()
		return err
	})
	return w, err
}

// joinWaitlist applies the bot check of holds too, because an offer is a hold.
func (a *API) joinWaitlist(ctx context.Context, r engine.WaitRequest) (engine.WaitlistEntry, error) {
	if err := a.checkJoiner(ctx, a.anyBotCheck(ctx), r.HolderID, r.EventID); err != nil {
		return engine.WaitlistEntry{}, err
	}
	return a.guessOffer(ctx, r.Tickets, func() (engine.WaitlistEntry, error) { return a.Engine.JoinWaitlist(ctx, r) })
}

// anyBotCheck returns the action for a call that must be challenged if either holds or joins are.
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
