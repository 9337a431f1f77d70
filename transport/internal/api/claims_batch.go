package api

import (
	"context"
	"errors"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/botcheck"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/request"
)

// During an on-sale nearly all calls are claims, which are requests for seats. Batches and websockets therefore bypass the route for
// claims, and hand many of them to the engine at once. They pick the claims with IsQuickClaim, decode each with ReadClaim, and submit
// them together with HoldAsync. These functions apply the same checks and limits as the route in claims.go.

// HoldAsync submits many claims without waiting for their results. It calls done once for each claim, with the claim's original index.
// An error in a result has yet to go through Refusal, which makes the
// client's version of it.
//
// callers is nil if all claims come from the caller in ctx. Otherwise it holds the context of each claim's caller.
// HoldAsync overwrites both claims and callers, which is why done is also given the claim.
func (a *API) HoldAsync(ctx context.Context, callers []context.Context, claims []engine.HoldRequest,
	done func(index int, claim *engine.HoldRequest, result engine.HoldResult)) {
	type submission struct {
		originalIndex int
		charge        claimCharge
	}

	// Count each claim against its caller's rate limits. A claim over a limit is finished at once. The others move to the front of
	// claims and callers, so that the engine gets slices without gaps.
	submitted := make([]submission, 0, len(claims))
	caller := engine.CallerFrom(ctx)
	for i := range claims {
		next := len(submitted)
		callerCtx := ctx
		if callers != nil {
			callerCtx = callers[i]
			caller = engine.CallerFrom(callerCtx)
			callers[next] = callerCtx
		}
		charge, err := a.chargeClaim(callerCtx, caller, &claims[i])
		if err != nil {
			done(i, &claims[i], engine.HoldResult{Err: err})
			continue
		}
		if next < i {
			claims[next] = claims[i]
		}
		submitted = append(submitted, submission{originalIndex: i, charge: charge})
	}

	// The engine reports each result by the claim's new index.
	decided := func(index int, result engine.HoldResult) {
		holdID := ""
		if result.Err == nil {
			holdID = result.Hold.HoldID
			mirrorItems(&claims[index], result.Hold)
		}
		submitted[index].charge.settle(holdID, result.Err)
		done(submitted[index].originalIndex, &claims[index], result)
	}
	count := len(submitted)
	if callers == nil {
		a.Backend.HoldAsync(ctx, claims[:count], decided)
	} else {
		a.Engine.HoldAsyncFor(ctx, callers[:count], claims[:count], decided)
	}
}

// IsQuickClaim reports whether a call is a claim that ReadClaim and HoldAsync can take without waiting.
func IsQuickClaim(method, target string, h request.Header, body string) bool {
	if method != http.MethodPost || target != ClaimPath {
		return false
	}
	if h.Values(botcheck.Header) != nil { // verifying the solution to a bot challenge may wait for another service
		return false
	}
	if h.Values("If-Match") != nil { // only the route checks this header
		return false
	}
	return len(body) <= limits.SmallBody // a longer body may wait for memory
}

// ReadClaim decodes a claim and checks that it is within its caller's scope. The caller must already be authorized. ReadClaim returns
// ErrNotAsync if the claim has to be recorded in the audit log, which only the route does.
func ReadClaim(c *Request) (claim engine.HoldRequest, err error) {
	claim = readClaim(c)
	if err = c.Decoded(); err != nil {
		return claim, err
	}
	if c.Audited() {
		return claim, ErrNotAsync
	}
	return claim, claimInScope(c, claim)
}

// ErrNotAsync means that a call cannot be batched, and must be served by its ordinary route.
var ErrNotAsync = errors.New("usher: the call cannot be decided asynchronously")
