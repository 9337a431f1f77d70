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

// During an on-sale nearly all calls are claims, so batches and websockets bypass this route through claims_batch.go, which must
// apply the same checks and limits.

func (a *API) claimRoutes() []Route {
	return []Route{dispatch.Define("POST", ClaimPath, ClaimPermission, claimInScope, readClaim, a.hold, HoldCreated).CarriesAudit().Expires()}
}

const ClaimPath = "/v1/reservations"

const ClaimPermission = access.Buy

func readClaim(c *Request) engine.HoldRequest {
	// The claim's strings end with the request, so they may point into the body's text.
	body := c.Body()
	body.Share()

	claim := request.Reservation(body, c.Claimant)
	claim.IdempotencyKey = c.IdempotencyKey()
	claim.AdmissionToken = admissionToken(c)

	auditStaffClaim(c, &claim)

	if identity := c.Caller.Identity; identity != nil {
		claim.Tier = scope.Tier(identity, claim.Tier)
		claim.Channels = identity.Channels
	}
	return claim
}

// claimInScope checks a claim's holder, events and tier. The engine checks the other nights of a package or a span.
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

func (a *API) hold(ctx context.Context, claim engine.HoldRequest) (engine.Hold, error) {
	charge, err := a.chargeClaim(ctx, engine.CallerFrom(ctx), &claim)
	if err != nil {
		return engine.Hold{}, err
	}
	hold, err := a.Backend.Hold(ctx, claim)
	charge.settle(hold.HoldID, err)

	if err != nil {
		return hold, a.Refusal(ctx, claim, err, a.MaySearch(claim, err))
	}
	mirrorItems(&claim, &hold)
	return hold, nil
}

// mirrorItems gives a hold items if its claim has listed items, unless they are alternatives.
func mirrorItems(claim *engine.HoldRequest, hold *engine.Hold) {
	if len(claim.Items) > 0 && !claim.AnyOf {
		hold.Items = inItems(*hold)
	}
}

func HoldCreated(hold engine.Hold) Response {
	appendJSON := func(buffer []byte) []byte { return response.AppendGranted(buffer, &hold) }
	return dispatch.Rendered(http.StatusCreated, ClaimPath+"/"+hold.HoldID, appendJSON)
}

const (
	admissionHeader = "Admission-Token"
	maxAdmission    = 1024 // characters
)

func admissionToken(c *Request) string {
	token, err := request.HeaderText(c.Header, admissionHeader, maxAdmission)
	c.Reject(err)
	return token
}

// auditStaffClaim audits only a claim that uses a privilege of staff.
func auditStaffClaim(c *Request, claim *engine.HoldRequest) {
	auditLongHold(c, claim.TTL)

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

// auditLongHold marks a hold of over an hour, which only operators may ask for.
func auditLongHold(c *Request, ttl time.Duration) {
	if ttl > time.Hour {
		c.Uses(dispatch.LongHold)
	}
}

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

// mayTakeReservedTypes lets buyers' claims skip the lookup of ticket types.
func mayTakeReservedTypes(c *Request, eventID string, tickets []engine.TicketRequest) bool {
	return len(tickets) > 0 && c.Caller.Identity.IsStaffOf(eventID)
}

// claimedNights returns the events of a span or package. It returns nil if they cannot be read, because the claim itself will
// report the error.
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
