package api

import (
	"cmp"
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

// This file is the route POST /v1/reservations, which makes a claim: a request for seats. A claim that wins becomes a hold, which
// keeps the seats while the buyer pays. A claim is for one event, for several events that it lists as items, or for several nights
// that are sold together: a named package, or a span from one event through another.
//
// During an on-sale nearly all calls are claims. claims_batch.go therefore runs the same steps for many claims at once.

// claimRoutes returns the route for claims. Its four steps follow, in the order in which they run: readClaim, claimInScope, hold and
// HoldCreated. The caller has been authenticated, rate-limited and authorized before.
func (a *API) claimRoutes() []Route {
	return []Route{dispatch.Define("POST", ClaimPath, ClaimPermission, claimInScope, readClaim, a.hold, HoldCreated).CarriesAudit()}
}

// ClaimPath is where claims are posted.
const ClaimPath = "/v1/reservations"

// ClaimPermission is the permission that a caller needs to make a claim.
const ClaimPermission = access.Buy

// readClaim decodes a claim. It returns no error: c remembers the first invalid input, and the later steps are then skipped.
func readClaim(c *Request) engine.HoldRequest {
	// Decode the body and the headers. The claim's strings end with the request, so they may point into the body's text.
	body := c.Body()
	body.Share()

	// c.Claimant returns the holder, the buyer for whom the seats are claimed, from the body, the token or a header.
	claim := request.Reservation(body, c.Claimant)
	claim.IdempotencyKey = c.IdempotencyKey()
	claim.AdmissionToken = admissionToken(c)

	auditStaffClaim(c, &claim)

	// A buyer's token can carry privileges: a tier of the waiting room, which applies unless the claim names one, and access to channels,
	// which are seats reserved for some buyers, as in a presale. A trusted caller, who needs no credentials, has no identity.
	if identity := c.Caller.Identity; identity != nil {
		claim.Tier = scope.Tier(identity, claim.Tier)
		claim.Channels = identity.Channels
	}
	return claim
}

// claimInScope checks that the caller may act for the claim's holder, at its events and in its tier. The other nights of a package or
// a span are checked by the engine.
func claimInScope(c *Request, claim engine.HoldRequest) error {
	identity := c.Caller.Identity
	if identity == nil { // a trusted caller
		return nil
	}
	err := scope.CheckHolder(identity, claim.HolderID)
	if err == nil && claim.Items == nil {
		err = scope.CheckEvents(identity, claim.EventID)
	}
	for i := 0; i < len(claim.Items) && err == nil; i++ {
		err = scope.CheckEvents(identity, claim.Items[i].EventID)
	}
	return cmp.Or(err, scope.CheckTier(identity, claim.Tier))
}

// hold asks the engine to hold everything that the claim asks for, or nothing.
func (a *API) hold(ctx context.Context, claim engine.HoldRequest) (engine.Hold, error) {
	// The claim is counted against the caller's limits in advance. Its result then decides what is refunded.
	charge, err := a.chargeClaim(ctx, engine.CallerFrom(ctx), &claim)
	if err != nil {
		return engine.Hold{}, err
	}
	hold, err := a.Backend.Hold(ctx, claim)
	charge.settle(hold.HoldID, err)

	// If the seats are taken, the error may suggest others.
	if err != nil {
		return hold, a.Refusal(ctx, claim, err, a.MaySearch(claim, err))
	}
	mirrorItems(&claim, &hold)
	return hold, nil
}

// mirrorItems gives a new hold the shape of its claim: if the claim has listed items, so does the hold. The exception is a claim with
// AnyOf, whose items are alternatives of which only one is held.
func mirrorItems(claim *engine.HoldRequest, hold *engine.Hold) {
	if len(claim.Items) > 0 && !claim.AnyOf {
		hold.Items = inItems(*hold)
	}
}

// HoldCreated returns the response to a claim that was granted: 201, with the hold and its URL.
func HoldCreated(hold engine.Hold) Response {
	appendJSON := func(buffer []byte) []byte { return response.AppendGranted(buffer, &hold) }
	return dispatch.Rendered(http.StatusCreated, ClaimPath+"/"+hold.HoldID, appendJSON)
}

const (
	admissionHeader = "Admission-Token"
	maxAdmission    = 1024 // characters
)

// admissionToken returns the token with which a waiting room has admitted the buyer, or "" if the request has none.
func admissionToken(c *Request) string {
	token, err := request.HeaderText(c.Header, admissionHeader, maxAdmission)
	c.Reject(err)
	return token
}

// auditStaffClaim marks a claim for the audit log if it uses a privilege of staff. Ordinary claims are not audited.
func auditStaffClaim(c *Request, claim *engine.HoldRequest) {
	auditLongHold(c, claim.TTL)

	// Ticket types belong to an event, so look at every event of the claim.
	auditReservedTypes(c, claim.EventID, claim.Tickets)
	hasSeveralNights := claim.Package != "" || claim.Through != ""
	if hasSeveralNights && mayTakeReservedTypes(c, claim.EventID, claim.Tickets) {
		span := engine.SpanQuery{EventID: claim.EventID, Through: claim.Through}
		for _, night := range claimedNights(c, span, claim.Package) {
			auditReservedTypes(c, night, claim.Tickets)
		}
	}
	for i := range claim.Items {
		auditReservedTypes(c, claim.Items[i].EventID, claim.Items[i].Tickets)
	}
}

// auditLongHold marks a request for the audit log if its hold lasts longer than an hour, which only operators may ask for.
func auditLongHold(c *Request, ttl time.Duration) {
	if ttl > time.Hour {
		c.Uses(dispatch.LongHold)
	}
}

// auditReservedTypes marks a request for the audit log if staff take tickets of a reserved type: a type that not every buyer may have.
func auditReservedTypes(c *Request, eventID string, tickets []engine.TicketRequest) {
	if !mayTakeReservedTypes(c, eventID, tickets) {
		return
	}
	reserved := c.Backend.Node.ReservedTypes(c.Context(), eventID)
	for _, t := range tickets {
		if _, ok := reserved[strings.TrimSpace(t.Type)]; ok {
			c.Uses(dispatch.StaffTicket)
			return
		}
	}
}

// mayTakeReservedTypes reports whether the request's ticket types need to be looked up. That is the case if it names any, and comes from
// the event's staff, so buyers' claims skip the lookup.
func mayTakeReservedTypes(c *Request, eventID string, tickets []engine.TicketRequest) bool {
	return len(tickets) > 0 && c.Caller.Identity.IsStaffOf(eventID)
}

// claimedNights returns the events of a claim for several nights: those of the span or, if span.Through is empty, those of the
// named package. It returns nil if they cannot be read, because the claim itself will then report the error.
func claimedNights(c *Request, span engine.SpanQuery, packageName string) (ids []string) {
	ctx := engine.WithConsistency(c.Context(), engine.Local)
	if span.Through != "" {
		ids, _ = c.Backend.Engine.Spans().Events(ctx, span)
		return ids
	}
	nights, _ := c.Backend.Engine.PackageNights(ctx, engine.PackageID{EventID: span.EventID, Name: packageName})
	for _, night := range nights {
		ids = append(ids, night.EventID)
	}
	return ids
}
