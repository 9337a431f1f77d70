package engine

import (
	"context"
	"sync"

	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/propose"
)

// Hold reserves everything in the request, or nothing. When it returns, a majority of replicas has the hold in its log.
// Errors: *InvalidError, *invalid.UnknownSeatError, *SeatsUnavailableError (with the unavailable seats), *VersionConflictError,
// *LimitError, *ClaimSizeError, *OrphanError, *PartOfWholeError, *TicketTypeError, ErrUnknownEvent, ErrUnknownArea, ErrNotOnSale,
// ErrAdmissionRequired, ErrAdmissionInvalid, ErrAdmissionForeign, ErrAdmissionExpired, ErrAdmissionReplayed,
// ErrUnknownChannel, ErrNoPlan, ErrUnknownPackage, ErrNotInPackage, *SpanUnavailableError, idempotency errors, and consensus errors.
func (eng *Engine) Hold(ctx context.Context, r HoldRequest) (h Hold, err error) {
	e := instanceOf(eng)
	if err := e.check(ctx); err != nil {
		return h, err
	}

	r.expandCounts()
	c := singleClaims.Get().(*claim)
	err = c.hold(ctx, e, &r, &h)
	switch {
	case err != nil:
		h = Hold{Routing: c.routing} // Even a rejected claim says how it was routed.
		if r.Through != "" {
			err = c.nameNightsInTheWay(ctx, &r, err)
		}
	case c.override: // Staff may have taken places that a waiting room had promised to others.
		e.warnOfOverride(ctx, &h)
	}

	// Reuse the claim, unless other code may still read its memory.
	if !c.memoryShared {
		singleClaims.Put(c)
	}
	return h, err
}

var singleClaims = sync.Pool{New: func() any { return new(claim) }}

// hold runs an unbatched claim. It starts over if this node's copy of an event turns out to be outdated: see claim_recheck.go.
func (c *claim) hold(ctx context.Context, e *instance, r *HoldRequest, h *Hold) error {
	// Each attempt resets the claim, except for these two fields of claimProgress.
	var (
		approved bool
		caughtUp bool
	)
	for try := 1; ; try++ {
		c.reset(e)
		c.approved = approved
		c.caughtUp = caughtUp
		c.buyer = limitsCaller(ctx)

		// Find the events. An unpublished event must look unknown, so that error takes precedence over all others.
		err := c.findEvents(ctx, r)
		if hiddenErr := c.checkVisible(ctx, r); hiddenErr != nil {
			foundAll := err == nil
			return c.replayHidden(ctx, r, h, foundAll, hiddenErr)
		}

		// Check the request, and add the keys of the caller's channels.
		if err == nil {
			err = c.prepare(ctx, r)
		}
		if err == nil {
			err = c.openChannels(ctx, r.Channels)
		}

		// Get the result. Even a claim that this node rejects may be the retry of a claim that was granted.
		prepared := err == nil
		switch {
		case !prepared:
			err = c.rejectUnprepared(ctx, r, err, h)
		case c.pkg != nil:
			err = c.runNights(ctx, r, h)
		default:
			err = c.run(ctx, h)
		}

		// Start over if the claim may have failed only because this node was behind the leader.
		if err != nil && try < txn.MaxTries {
			err = c.catchUpIfStale(ctx, r, err)
		}
		switch {
		case err == errCaughtUp:
			wasAdmitted := c.stage >= claimAdmitted && c.admission.ok
			approved = approved || wasAdmitted
			caughtUp = true
		case prepared:
			return c.count(err)
		default:
			return err
		}
	}
}

// run sends a prepared claim to the log, waits for the result, and writes the granted hold to h.
func (c *claim) run(ctx context.Context, h *Hold) error {
	if len(c.parts) > 1 || c.sameSeats {
		return c.runItems(ctx, h)
	}
	return c.runInGroup(ctx, h)
}

// runInGroup runs a claim that a single log entry decides.
func (c *claim) runInGroup(ctx context.Context, h *Hold) error {
	request := propose.NewRequest()
	c.Command(&request.Buffer)
	request.OwnHold()
	request.NeedsLog = c.admission.mayBeginSession() // The first use of an admission is logged even if the claim loses.

	request, err := claims.Decide(ctx, c.e.replicas, c.group(), request)
	if err != nil {
		c.memoryShared = true // The proposer may still read the command.
		return err
	}

	c.prefetch()
	err = c.respond(ctx, &request.Result.Result, h)
	request.Free()
	return err
}

func (c *claim) checkVisible(ctx context.Context, r *HoldRequest) error {
	if r.hasNights() { // the catalog has checked them
		return nil
	}
	for i := range c.parts {
		if err := c.e.catalog.CheckVisible(ctx, c.parts[i].ref); err != nil {
			return err
		}
	}
	return nil
}

// replayHidden ends a claim on an event that the caller may not see. A retry gets the hold that was granted while the event was
// published, and all other claims get hiddenErr. foundAll says whether all their events exist.
func (c *claim) replayHidden(ctx context.Context, r *HoldRequest, h *Hold, foundAll bool, hiddenErr error) error {
	if foundAll && r.IdempotencyKey != "" {
		_ = c.prepare(ctx, r) // The error would reveal that the event exists.
		c.caughtUp = true     // CheckVisible has caught up with the leader.
		err := c.rejectUnprepared(ctx, r, hiddenErr, h)
		if err == nil || OutcomeOf(err) == OutcomeApplied { // An earlier attempt was granted.
			return err
		}
	}
	c.routing = nil
	return hiddenErr
}
