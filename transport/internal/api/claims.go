package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/botcheck"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

// During an on-sale nearly all calls are claims. Batches and websockets pass many of them to the engine at once, by ReadClaim
// and HoldAsync. These use the same steps as the route.

// ClaimPath is where claims are posted.
const ClaimPath = "/v1/reservations"

// ClaimPermission is what a claim needs.
const ClaimPermission = access.Buy

const (
	admissionHeader = "Admission-Token" // the token that the waiting room gave the buyer
	maxAdmission    = 1024              // characters
)

func (a *API) claimRoutes() []Route {
	return []Route{dispatch.Define("POST", ClaimPath, ClaimPermission, claimInScope, readClaim, a.hold, HoldCreated)}
}

func readClaim(c *Request) engine.HoldRequest {
	body := c.Body()
	body.Share()
	r := request.Reservation(body, c.Claimant)
	r.IdempotencyKey = c.IdempotencyKey()
	r.AdmissionToken = admissionToken(c)
	auditLongHold(c, r.TTL)
	auditReservedTypes(c, r.EventID, r.Tickets)
	if (r.Package != "" || r.Through != "") && mayTakeReservedTypes(c, r.EventID, r.Tickets) {
		for _, night := range claimedNights(c, engine.SpanQuery{EventID: r.EventID, Through: r.Through}, r.Package) {
			auditReservedTypes(c, night, r.Tickets)
		}
	}
	for i := range r.Items {
		auditReservedTypes(c, r.Items[i].EventID, r.Items[i].Tickets)
	}
	if i := c.Caller.Identity; i != nil {
		r.Tier = scope.Tier(i, r.Tier)
		r.Channels = i.Channels
	}
	return r
}

func admissionToken(c *Request) string {
	token, err := request.HeaderText(c.Header, admissionHeader, maxAdmission)
	c.Reject(err)
	return token
}

// auditLongHold has a request recorded in the audit log if only operators may hold seats for so long.
func auditLongHold(c *Request, ttl time.Duration) {
	if ttl > time.Hour {
		c.Uses(dispatch.LongHold)
	}
}

// auditReservedTypes has a request recorded in the audit log if staff take tickets that not every buyer may have.
func auditReservedTypes(c *Request, eventID string, tickets []engine.TicketRequest) {
	if mayTakeReservedTypes(c, eventID, tickets) && c.Backend.Core.HasReservedType(c.Context(), eventID, tickets) {
		c.Uses(dispatch.StaffTicket)
	}
}

func mayTakeReservedTypes(c *Request, eventID string, tickets []engine.TicketRequest) bool {
	return len(tickets) > 0 && c.Backend.Core != nil && c.Caller.Identity.IsStaffOf(eventID)
}

// claimInScope checks the holder, the events and the tier of a claim. The engine checks the nights of a package or a span.
func claimInScope(c *Request, r engine.HoldRequest) error {
	i := c.Caller.Identity
	if i == nil {
		return nil
	}
	err := scope.CheckHolder(i, r.HolderID)
	if err == nil && r.Items == nil {
		err = scope.CheckEvents(i, r.EventID)
	}
	for k := 0; k < len(r.Items) && err == nil; k++ {
		err = scope.CheckEvents(i, r.Items[k].EventID)
	}
	return cmp.Or(err, scope.CheckTier(i, r.Tier))
}

// charged has the callbacks that settle a claim's rate-limit tokens, for holds and for guessed codes, once it is decided.
type charged struct {
	hold  func(holdID string)
	guess func(error) // nil if no voucher or channel key is counted
}

// decided must be told the claim's result. holdID is "" if it was rejected.
func (c charged) decided(holdID string, err error) {
	c.hold(holdID)
	if c.guess != nil {
		c.guess(err)
	}
}

// charge applies bot protection, and the limits on holds and guesses.
func (a *API) charge(ctx context.Context, caller engine.Caller, r *engine.HoldRequest) (c charged, err error) {
	if a.People.Asks(caller, botcheck.Hold) {
		eventID := r.EventID
		if len(r.Items) > 0 {
			eventID = r.Items[0].EventID // the challenge of the first event counts for all
		}
		if err := a.People.Check(ctx, botcheck.Hold, r.HolderID, eventID); err != nil {
			return c, err
		}
	}
	c.hold, err = a.Limiter.Hold(caller)
	if err != nil {
		return c, err
	}
	c.guess, err = a.guess(caller, r)
	if err != nil {
		c.hold("")
	}
	return c, err
}

// guess applies the limit on wrong vouchers and channel keys. decided must be told the claim's error, unless it is nil because
// the claim has neither.
func (a *API) guess(caller engine.Caller, r *engine.HoldRequest) (decided func(error), err error) {
	voucher := r.Voucher != ""
	key := r.ChannelKey != ""
	for i := range r.Items {
		voucher = voucher || r.Items[i].Voucher != ""
		key = key || r.Items[i].ChannelKey != ""
	}
	if !voucher && !key || !a.Limiter.Limits(caller) {
		return nil, nil
	}
	// With any_of, the grant or the error of one item hides what was wrong with the others. So each key counts, unless all items have
	// the same one and a grant proves it right.
	var keys []string
	mixed := false
	for i := 0; r.AnyOf && i < min(len(r.Items), engine.MaxItems); i++ {
		k := r.Items[i].ChannelKey
		mixed = mixed || k != r.Items[0].ChannelKey
		if k != "" && !slices.Contains(keys, k) {
			keys = append(keys, k)
		}
	}
	counted, err := a.Limiter.Guess(caller, max(len(keys), 1))
	if err != nil {
		return nil, err
	}
	masked := len(keys) > 0
	return func(err error) {
		counted(errors.Is(err, engine.ErrUnknownVoucher) || errors.Is(err, engine.ErrUnknownChannel) || masked && (mixed || err != nil))
	}, nil
}

// hold holds everything that was asked for, or nothing.
func (a *API) hold(ctx context.Context, r engine.HoldRequest) (engine.Hold, error) {
	cost, err := a.charge(ctx, engine.CallerFrom(ctx), &r)
	if err != nil {
		return engine.Hold{}, err
	}
	h, err := a.Engine.Hold(ctx, r)
	cost.decided(h.HoldID, err)
	if err != nil {
		return h, a.Refusal(ctx, r, err, a.MaySearch(r, err))
	}
	asRequested(&r, &h)
	return h, nil
}

// HoldCreated is the response to a claim that was granted.
func HoldCreated(h engine.Hold) Response {
	return dispatch.Rendered(http.StatusCreated, ClaimPath+"/"+h.HoldID, func(to []byte) []byte { return response.AppendGranted(to, &h) })
}

// IsQuickClaim reports whether a call is a claim that ReadClaim and HoldAsync can take without waiting. Verifying the solution to a
// challenge may wait for another service, and a long body may wait for memory. Only the route checks If-Match.
func IsQuickClaim(method, target string, h request.Header, body string) bool {
	return method == http.MethodPost && target == ClaimPath && h.Values(botcheck.Header) == nil && h.Values("If-Match") == nil && len(body) <= limits.SmallBody
}

// ErrNotAsync means that a call cannot be batched, and must be served by its ordinary route. An audited claim is an example.
var ErrNotAsync = errors.New("usher: the call cannot be decided asynchronously")

// ReadClaim decodes an admitted claim and checks its scope, for HoldAsync. It may return ErrNotAsync.
func ReadClaim(c *Request) (r engine.HoldRequest, err error) {
	r = readClaim(c)
	if err = c.Decoded(); err != nil {
		return r, err
	}
	if c.Audited() {
		return r, ErrNotAsync
	}
	return r, claimInScope(c, r)
}

// HoldAsync decides many claims without waiting; see [engine.Engine.HoldAsync], which the engine must have. It overwrites rs, so
// done gets each request besides its original index. Errors have yet to pass Refusal.
//
// callers is nil if all claims are of the caller in ctx. Otherwise it has a context for each, which needs Usher's own engine, and is
// overwritten too.
func (a *API) HoldAsync(ctx context.Context, callers []context.Context, rs []engine.HoldRequest, done func(i int, r *engine.HoldRequest, res engine.HoldResult)) {
	type pending struct {
		index int
		charged
	}
	caller := engine.CallerFrom(ctx)
	all := make([]pending, 0, len(rs))
	for i := range rs {
		own := ctx
		if callers != nil {
			own = callers[i]
			caller = engine.CallerFrom(callers[i])
			callers[len(all)] = own
		}
		cost, err := a.charge(own, caller, &rs[i])
		if err != nil {
			done(i, &rs[i], engine.HoldResult{Err: err})
			continue
		}
		if len(all) < i {
			rs[len(all)] = rs[i]
		}
		all = append(all, pending{i, cost})
	}
	decided := func(k int, res engine.HoldResult) {
		holdID := ""
		if res.Err == nil {
			holdID = res.Hold.HoldID
			asRequested(&rs[k], res.Hold)
		}
		all[k].decided(holdID, res.Err)
		done(all[k].index, &rs[k], res)
	}
	if callers == nil {
		a.Backend.HoldAsync(ctx, rs[:len(all)], decided)
	} else {
		a.Backend.Core.HoldAsyncFor(ctx, callers[:len(all)], rs[:len(all)], decided)
	}
}

// asRequested gives a new hold items if its request has them.
func asRequested(r *engine.HoldRequest, h *engine.Hold) {
	if len(r.Items) > 0 && !r.AnyOf {
		h.Items = inItems(*h)
	}
}

// A search for alternatives looks at every seat, which takes about a millisecond for a stadium. When many callers are
// refused at once, only some get alternatives, because most of these would be taken a moment later.
const (
	alternativesGiven     = 3 // groups of seats in one response
	alternativesPerSecond = 50
	alternativesAtOnce    = 10
)

// MaySearch reports whether a claim that was refused with err gets alternatives in its response. A search waits for the
// engine. Each call that returns true counts as a search. A package or a span gets none: they would be free on
// only one night.
func (a *API) MaySearch(r engine.HoldRequest, err error) bool {
	var taken *engine.SeatsUnavailableError
	return len(r.SeatIDs) > 0 && r.Package == "" && r.Through == "" && errors.As(err, &taken) && len(taken.Conflicts) > 0 && a.alternatives.Allow()
}

// Refusal returns the error for a rejected claim. To the error about taken seats it adds the groups of seats that could
// be held instead. The list is empty if there are none, or if search is false. Any other error is returned unchanged.
func (a *API) Refusal(ctx context.Context, r engine.HoldRequest, err error, search bool) error {
	var taken *engine.SeatsUnavailableError
	if !errors.As(err, &taken) {
		return err
	}
	groups := [][]string{} // never null in JSON
	if !search {
		if document, ok := response.AppendTaken(nil, err); ok {
			return &problem.Problem{Kind: problem.SeatsTaken, Detail: problem.Trimmed(err), Cause: err, Document: document}
		}
	} else {
		found, ferr := a.Engine.Alternatives(ctx, r.EventID, r.SeatIDs, alternativesGiven)
		if ferr == nil && found != nil {
			groups = found
		}
	}
	p := problem.Of(err)
	p.Extra["alternatives"] = groups
	return p
}
