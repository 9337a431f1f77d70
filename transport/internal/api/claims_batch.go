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

// HoldAsync submits many claims without waiting, and calls done once for each, with its original index. An error in a result has
// yet to go through Refusal.
//
// callers holds the context of each claim's caller, or is nil if all come from the caller in ctx. HoldAsync overwrites both
// claims and callers.
func (a *API) HoldAsync(ctx context.Context, callers []context.Context, claims []engine.HoldRequest,
	done func(index int, claim *engine.HoldRequest, result engine.HoldResult)) {
	type submission struct {
		originalIndex int
		charge        claimCharge
	}

	// Claims within their limits move to the front, so that the engine gets slices without gaps.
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

// ReadClaim decodes a claim and checks its scope. The caller must already be authorized. It returns ErrNotAsync if the claim has
// to be audited, which only the route does.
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

// ErrNotAsync means that a call must be served by its ordinary route.
var ErrNotAsync = errors.New("usher: the call cannot be decided asynchronously")
