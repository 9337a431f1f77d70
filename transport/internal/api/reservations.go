package api

import (
	"cmp"
	"context"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/transport/internal/botcheck"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) reservationRoutes() []Route {
	const path = "/v1/reservations/{hold_id}"
	return []Route{
		dispatch.Define("POST", "/v1/quotes", access.Buy, quoteInScope, readQuote, a.quote, dispatch.OK).ForRenewalLinks(),
		dispatch.Define("POST", "/v1/counter/reservations", access.Run, claimInScope, readCounterClaim, a.hold, HoldCreated).CarriesAudit().Expires(),
		dispatch.Define("PATCH", "/v1/counter/reservations/{hold_id}", access.Run, scope.Hold, readCounterChange, a.changeHold, counterChangeReply),
		dispatch.Define("POST", "/v1/counter/quotes", access.Run, quoteInScope, readCounterQuote, a.quote, dispatch.OK).Unaudited(),
		dispatch.Define("GET", "/v1/reservations", access.ReadOwn, holdsInScope, readHoldQuery, a.listHolds, dispatch.OK).Costly().ForRenewalLinks(),
		dispatch.Define("GET", path, access.ReadOwn, scope.Hold, dispatch.ReadID("hold_id"), a.holdByID, holdReply).ForRenewalLinks(),
		dispatch.Define("PATCH", path, access.Buy, scope.Hold, readHoldChange, a.changeHold, holdReply).ForRenewalLinks(),
		dispatch.Define("DELETE", path, access.Buy, scope.Hold, readRelease, dispatch.WithoutResult(a.Engine.Release), dispatch.NoContent).ForRenewalLinks(),
		dispatch.Define("DELETE", path+"/payment", access.Buy, scope.Hold, readHoldOnly, dispatch.WithoutResult(a.Engine.CancelPayment), dispatch.NoContent).ForRenewalLinks(),
		dispatch.Define("POST", path+"/extend", access.Buy, scope.Hold, readExtend, a.extend, holdReply),
		dispatch.Define("POST", path+"/accept", access.Buy, scope.Hold, readAccept, a.Engine.AcceptHold, holdReply),
		dispatch.Define("GET", path+"/fence", access.Run, scope.Hold, readFence, a.fence, dispatch.OK),
	}
}

func readHoldQuery(c *Request) engine.HoldQuery {
	q := c.Query()
	if c.ActFor(q.Text("holder_id")) && c.Caller.Holder == "" {
		q.Refuse("holder_id", "is missing")
	}
	r := engine.HoldQuery{HolderID: c.Caller.Holder, EventID: q.Text("event_id")}
	r.After, r.Limit = q.Page()
	c.Consistency()
	return r
}

func holdsInScope(c *Request, q engine.HoldQuery) error {
	return cmp.Or(scope.CheckHolder(c.Caller.Identity, q.HolderID), scope.CheckFilter(c.Caller.Identity, q.EventID))
}

func (a *API) listHolds(ctx context.Context, q engine.HoldQuery) (engine.HoldPage, error) {
	q.Scope = scope.Of(ctx)
	page, err := a.Engine.Holds(ctx, q)
	page.Items = response.List(page.Items, response.Hold)
	return page, err
}

// inItems returns a hold's items. For a single event the engine returns none, so inItems makes one.
func inItems(h engine.Hold) []engine.HoldItem {
	if len(h.Items) > 0 {
		return h.Items
	}
	return []engine.HoldItem{{
		EventID: h.EventID, SeatIDs: h.SeatIDs, Areas: h.Areas, Counts: h.Counts, FencingToken: h.FencingToken, Version: h.Version, Substituted: h.Substituted,
	}}
}

type pricedHold struct {
	engine.Hold
	Price *pricing.Price `json:"price,omitempty"`
}

func holdReply(h engine.Hold) Response { return dispatch.OK(pricedHold{response.Hold(h), h.Price()}) }

func (a *API) holdByID(ctx context.Context, holdID string) (engine.Hold, error) {
	h, err := a.Backend.HoldByID(ctx, holdID)
	if h.Status == engine.HoldBooked {
		a.Limiter.Booked(h.HoldID) // a payment can complete in the background, so the limiter may not know of the booking yet
	}
	return h, err
}

func readQuote(c *Request) engine.QuoteRequest {
	r := request.Quote(c.Body())
	if c.Caller.Holder != "" || c.Body().Has("holder_id") {
		r.HolderID = c.Claimant()
	}
	if i := c.Caller.Identity; i != nil {
		r.Channels = i.Channels
	}
	r.AdmissionToken = admissionToken(c)
	if r.Best != nil {
		c.Costly()
	}
	return r
}

func quoteInScope(c *Request, r engine.QuoteRequest) error {
	if r.HolderID == "" {
		return scope.CheckEvents(c.Caller.Identity, r.EventID)
	}
	return claimInScope(c, engine.HoldRequest{EventID: r.EventID, HolderID: r.HolderID})
}

// quote applies a claim's bot check and limit on guesses, so that it is not a cheaper way to try vouchers and keys.
func (a *API) quote(ctx context.Context, r engine.QuoteRequest) (q engine.Quote, err error) {
	// A quote that reveals whether a code is right, or which seats are best, needs the bot check.
	if r.NeedsAdmission() {
		if err := a.People.Check(ctx, botcheck.Hold, r.HolderID, r.EventID); err != nil {
			return q, err
		}
	}
	err = a.countGuess(ctx, r.Voucher, r.ChannelKey, func() (err error) {
		q, err = a.Engine.Quote(ctx, r)
		return err
	})
	return q, err
}

func readHoldChange(c *Request) engine.HoldChange {
	change := request.HoldChange(c.Body())
	change.HoldID = c.Path("hold_id")
	change.IdempotencyKey = c.IdempotencyKey()
	change.AdmissionToken = admissionToken(c)
	if change.Best != nil {
		c.Costly()
	}
	identity := c.Caller.Identity
	if identity != nil {
		change.Channels = identity.Channels
	}
	if identity != nil && identity.Role == access.Buyer {
		return change // a buyer can do nothing that is audited
	}

	if h, err := c.Backend.HoldByID(c.Context(), change.HoldID); err == nil {
		for _, it := range inItems(h) {
			auditReservedTypes(c, it.EventID, change.Tickets)
		}
		if identity.May(access.Run) {
			auditLongHold(c, h.ExpiresAt.Sub(h.ServerTime))
		}
	}
	return change
}

func (a *API) changeHold(ctx context.Context, r engine.HoldChange) (h engine.Hold, err error) {
	h, err = a.Backend.HoldByID(ctx, r.HoldID)
	if err == nil {
		err = a.People.Check(ctx, botcheck.Hold, h.HolderID, h.EventID)
	}

	// Changing a waiting list's offer sends the shop a message, so it is rate-limited like a join.
	if err == nil && h.IsOffer() {
		err = a.Limiter.Join(engine.CallerFrom(ctx))
	}
	if err != nil {
		return engine.Hold{}, err
	}

	voucher := ""
	if r.Voucher != nil {
		voucher = *r.Voucher
	}
	err = a.countGuess(ctx, voucher, r.ChannelKey, func() (err error) {
		h, err = a.Engine.ChangeHold(ctx, r)
		return err
	})
	if err == nil {
		a.Limiter.Replaced(r.HoldID, h.HoldID)
	}
	return h, err
}

func readExtend(c *Request) engine.ExtendRequest {
	body := c.Body()
	r := engine.ExtendRequest{HoldID: c.Path("hold_id"), IdempotencyKey: c.IdempotencyKey()}
	const tokenRequired = true
	r.FencingToken, r.FencingTokens = body.FencingTokens(tokenRequired)
	r.TTL = time.Duration(body.Integer("ttl_seconds", 1, request.MaxTTLSeconds)) * time.Second
	auditLongHold(c, r.TTL)
	return r
}

func (a *API) extend(ctx context.Context, r engine.ExtendRequest) (engine.Hold, error) {
	h, err := a.Engine.Extend(ctx, r)
	if r.FencingTokens != nil {
		h.Items = inItems(h)
	}
	return h, err
}

// readAccept needs no idempotency key: accepting twice changes nothing.
func readAccept(c *Request) engine.AcceptRequest {
	return engine.AcceptRequest{HoldID: c.Path("hold_id"), HolderID: c.Claimant()}
}

func readHoldOnly(c *Request) string { return c.Path("hold_id") }

func readRelease(c *Request) engine.ReleaseRequest {
	r := engine.ReleaseRequest{HoldID: c.Path("hold_id"), IdempotencyKey: c.IdempotencyKey()}
	r.FencingToken, r.FencingTokens = c.Query().FencingTokens()
	return r
}

type fenceRequest struct {
	holdID string
	token  uint64
}

func readFence(c *Request) fenceRequest {
	token := c.Query().Integer("token", 1, request.MaxExact)
	if token == 0 {
		c.Query().Refuse("token", "is missing")
	}
	return fenceRequest{c.Path("hold_id"), token}
}

type fenced struct {
	Valid        bool              `json:"valid"` // always true: otherwise the response is a problem
	HoldID       string            `json:"hold_id"`
	EventID      string            `json:"event_id"`
	Status       engine.HoldStatus `json:"status"`
	FencingToken uint64            `json:"fencing_token"`
	ExpiresAt    time.Time         `json:"expires_at,omitzero"` // absent for a booked hold
	ServerTime   time.Time         `json:"server_time"`
}

// fence is for systems that are about to act for a holder. It confirms from the log, not this replica's memory, that the seats
// still belong to the hold with this token. The response is true only for the moment, and is never cached.
func (a *API) fence(ctx context.Context, r fenceRequest) (fenced, error) {
	h, err := a.Engine.Fence(ctx, r.holdID, r.token)
	if err != nil {
		return fenced{}, err
	}
	return fenced{true, h.HoldID, h.EventID, h.Status, r.token, h.ExpiresAt.UTC(), h.ServerTime.UTC()}, nil
}
