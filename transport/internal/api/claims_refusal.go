package api

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/response"
)

// When a claim (a request for seats) is refused because its seats are taken, the response can suggest alternatives: groups of seats
// that are still free. A search for them looks at every seat, which takes about a millisecond for a stadium. So when many callers are
// refused at once, only some get alternatives. Most suggestions would be taken a moment later anyway.

// Refusal returns the error for the client of a claim that the engine has rejected with err. To an error about taken seats it adds the
// list of alternatives, which is empty if search is false or if none are found. A stock has none. Any other error is returned unchanged.
func (a *API) Refusal(ctx context.Context, claim engine.HoldRequest, err error, search bool) error {
	var taken *engine.SeatsUnavailableError
	if !errors.As(err, &taken) {
		return err
	}

	kind := problem.SeatsTaken
	if errors.Is(err, engine.ErrOutOfStock) {
		kind = problem.OutOfStock
	}

	// Most refusals of a rush get no alternatives. Their JSON is written directly, which is faster than encoding a map.
	if !search {
		if document, ok := response.AppendTaken(nil, err); ok {
			return &problem.Problem{Kind: kind, Detail: problem.Trimmed(err), Cause: err, Document: document}
		}
	}
	if kind == problem.OutOfStock {
		return err
	}

	alternatives := [][]string{} // never null in JSON
	if search {
		found, searchErr := a.Engine.Alternatives(ctx, claim.EventID, claim.SeatIDs, alternativesGiven)
		if searchErr == nil && found != nil {
			alternatives = found
		}
	}
	refusal := problem.Of(err)
	refusal.Extra["alternatives"] = alternatives
	return refusal
}

// MaySearch reports whether a claim that was refused with err gets alternatives. Each call that returns true counts against the rate of
// searches. It is separate from Refusal so that a caller knows beforehand whether Refusal will wait for the engine.
func (a *API) MaySearch(claim engine.HoldRequest, err error) bool {
	// Alternatives are only for named seats at one event. For a package or a span of several nights, they would be free on only one.
	hasSeveralNights := claim.Package != "" || claim.Through != ""
	if len(claim.SeatIDs) == 0 || hasSeveralNights {
		return false
	}
	var taken *engine.SeatsUnavailableError
	seatsAreTaken := errors.As(err, &taken) && len(taken.Conflicts) > 0
	return seatsAreTaken && a.alternatives.Allow()
}

const (
	alternativesGiven     = 3  // groups of seats in one response
	alternativesPerSecond = 50 // searches, for the whole server
	alternativesAtOnce    = 10 // the burst of searches that the rate allows
)
