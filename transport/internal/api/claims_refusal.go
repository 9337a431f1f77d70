package api

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/response"
)

// A search for alternatives to taken seats looks at every seat, which takes about a millisecond for a stadium. So in a rush only
// some refusals get them. Most suggestions would be taken a moment later anyway.

// Refusal returns the client's version of a claim's error. An error about taken seats gets a list of alternatives, which is empty
// unless search is set.
func (a *API) Refusal(ctx context.Context, claim engine.HoldRequest, err error, search bool) error {
	var taken *engine.SeatsUnavailableError
	if !errors.As(err, &taken) {
		return err
	}

	kind := problem.SeatsTaken
	if errors.Is(err, engine.ErrOutOfStock) {
		kind = problem.OutOfStock
	}

	// Most refusals of a rush take this path, which is faster than encoding a map.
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

// MaySearch reports whether a refused claim gets alternatives, and counts the search. It is separate from Refusal so that a
// caller knows beforehand whether Refusal will wait for the engine.
func (a *API) MaySearch(claim engine.HoldRequest, err error) bool {
	// A claim for several nights gets no alternatives, because they would be free on only one night.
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
	alternativesAtOnce    = 10
)
