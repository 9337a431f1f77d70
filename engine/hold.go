package engine

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/usherhq/usher/engine/internal/core/txn"
)

// Hold reserves everything in the request, or nothing. When it returns, a majority of replicas has the hold in its log.
// Errors: *InvalidError, *UnknownSeatError, *SeatsUnavailableError (with the unavailable seats), *VersionConflictError,
// *LimitError, *ClaimSizeError, *OrphanError, *PartOfWholeError, *TicketTypeError, ErrUnknownEvent, ErrUnknownArea, ErrNotOnSale,
// ErrAdmissionRequired, ErrAdmissionInvalid, ErrAdmissionForeign, ErrAdmissionExpired, ErrAdmissionReplayed,
// ErrUnknownChannel, ErrNoPlan, ErrUnknownPackage, ErrNotInPackage, *SpanUnavailableError, idempotency errors, and consensus errors.
func (eng *Engine) Hold(ctx context.Context, r HoldRequest) (h Hold, err error) {
	e := instanceOf(eng)
	if err := e.check(ctx); err != nil {
		return h, err
	}
	c := singleClaims.Get().(*claim)
	if err = c.hold(ctx, e, &r, &h); err != nil {
		h = Hold{Routing: c.routing} // a rejected claim says how it was routed, too
		if r.Through != "" {
			err = c.nameNightsInTheWay(ctx, &r, err)
		}
	} else if c.override {
		e.warnOfOverride(ctx, &h)
	}
	if !c.shared {
		singleClaims.Put(c)
	}
	return h, err
}

var singleClaims = sync.Pool{New: func() any { return new(claim) }}

// hold runs an unbatched claim from request to response. It starts over if this node's view of an event was out of date.
func (c *claim) hold(ctx context.Context, e *instance, r *HoldRequest, h *Hold) error {
	for try, approved, confirmed := 1, false, false; ; try++ {
		c.reset(e)
		c.approved = approved
		c.confirmed = confirmed
		c.buyer = limitsCaller(ctx, e.replicas)
		err := c.findEvents(ctx, r)
		if hiddenErr := c.checkVisible(ctx, r); hiddenErr != nil {
			return c.replayHidden(ctx, r, h, err == nil, hiddenErr)
		}
		if err == nil {
			err = c.prepare(ctx, r)
		}
		if err == nil {
			err = c.openChannels(ctx, r.Channels)
		}
		prepared := err == nil
		switch {
		case !prepared:
			err = c.rejectUnprepared(ctx, r, err, h)
		case c.pkg != nil:
			err = c.runNights(ctx, r, h)
		default:
			err = c.run(ctx, h)
		}
		if err != nil && try < txn.MaxTries {
			err = c.catchUpIfStale(ctx, r, err)
		}
		switch {
		case err == errCaughtUp:
			approved = approved || c.stage >= claimAdmitted && c.admission.ok
			confirmed = true
		case prepared:
			return c.count(err)
		default:
			return err
		}
	}
}

// checkVisible returns the error for an unknown event if the caller may not see one of the events that were found.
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
// published. All other claims get hiddenErr, whatever else is wrong with them.
func (c *claim) replayHidden(ctx context.Context, r *HoldRequest, h *Hold, found bool, hiddenErr error) error {
	if found && r.IdempotencyKey != "" {
		_ = c.prepare(ctx, r)
		c.confirmed = true // by CheckVisible
		if err := c.rejectUnprepared(ctx, r, hiddenErr, h); OutcomeOf(err) == OutcomeApplied || err == nil {
			return err
		}
	}
	c.routing = nil
	return hiddenErr
}

// A node checks a claim against its own copy of the event's settings and chart, which may be behind the leader's, and which may
// have changed since the first attempt of the request. So before it rejects a claim, it catches up with the leader, checks the claim
// again, and looks for the result of an earlier attempt. A claim that is granted takes none of these steps.

// errCaughtUp means that a claim must begin again, because this node now has what the leader had.
var errCaughtUp = errors.New("usher: the claim must be checked again")

// isFinal reports whether an error of prepare is the response as it is: neither a newer replica nor an earlier attempt can change it.
func (c *claim) isFinal(ctx context.Context, r *HoldRequest, err error) bool {
	if c.stage == claimUnchecked {
		return true
	}
	if errors.Is(err, ErrAdmissionRequired) {
		// An earlier attempt may have been granted before a change added the waiting room.
		changed := slices.ContainsFunc(c.parts, func(p claimPart) bool { return p.ref.Version > 1 })
		return r.IdempotencyKey == "" || !changed
	}
	return r.IdempotencyKey == "" && (c.stage == claimNotAdmitted || !c.e.replicas.MayBeBehind(ctx, err))
}

// rejectUnprepared is reject for an error of prepare, which may have come before the key was made.
func (c *claim) rejectUnprepared(ctx context.Context, r *HoldRequest, cause error, h *Hold) error {
	if c.isFinal(ctx, r, cause) {
		return cause
	}
	if r.IdempotencyKey != "" && !r.hasNights() { // findNights has made the key
		if err := c.makeKey(ctx, r, r.items()); err != nil {
			return err
		}
		if p := &c.parts[0]; !p.ref.Prices.NeedsTerms && len(r.Channels) == 0 && r.namesOnlySeats(c.mode) {
			c.asAsked = r.SeatIDs // as in the first response
		}
	}
	return c.reject(ctx, cause, h)
}

// reject ends a claim that this node has rejected without the log: with the earlier hold if its idempotency key was granted one,
// else with cause. It may return errCaughtUp.
func (c *claim) reject(ctx context.Context, cause error, h *Hold) error {
	// A replica that has an event's waiting room also has every hold that was granted without it.
	upToDate := c.confirmed || len(c.parts) == 1 && errors.Is(cause, ErrAdmissionRequired)
	if !upToDate && c.e.replicas.MayBeBehind(ctx, cause) {
		// An admission is not checked again, since Config.Admission may accept a token only once.
		if err := c.catchUp(ctx); err != errCaughtUp || c.stage != claimNotAdmitted {
			return err
		}
	}
	return c.replayOr(ctx, cause, h)
}

// catchUp gets what the leaders of the claim's groups have, and returns errCaughtUp.
func (c *claim) catchUp(ctx context.Context) error {
	for i := range c.parts {
		ref := c.parts[i].ref
		if !slices.ContainsFunc(c.parts[:i], func(p claimPart) bool { return p.ref.Group == ref.Group }) {
			if err := c.e.replicas.CatchUpToReject(ctx, ref.Group); err != nil {
				return err
			}
		}
		if c.pkg != nil { // findNights reads the series again, and some of these nights may no longer be in it
			break
		}
		if _, err := c.e.catalog.Local(ctx, ref); err != nil {
			return err
		}
	}
	return errCaughtUp
}

// catchUpIfStale catches up and returns errCaughtUp if the log may have rejected the claim because this node built it from stale
// state: old price settings, an old key of one of the caller's channels, an event that had no waiting room yet, or a night that its
// package or span has lost. Otherwise it returns err.
func (c *claim) catchUpIfStale(ctx context.Context, r *HoldRequest, err error) error {
	byChannel := len(r.Channels) > 0 && !c.confirmed
	if _, ok := err.(*SeatsUnavailableError); ok { // most errors of a rush
		if byChannel && !isLost(err) && c.e.replicas.MayBeBehind(ctx, err) {
			return c.catchUp(ctx)
		}
	} else if errors.Is(err, ErrSettingsChanged) || byChannel && errors.Is(err, ErrUnknownChannel) {
		return c.catchUp(ctx)
	} else if err == ErrAdmissionRequired && (r.AdmissionToken != "" || r.AtCounter) { // only the log's error is not wrapped
		return c.catchUp(ctx)
	} else if c.pkg != nil && c.mayHaveLostNight(err) {
		return c.catchUp(ctx)
	}
	return err
}

// mayHaveLostNight reports whether err may be about a night that is no longer in the claim's package or span. Both lose a night that
// is deleted. Only a package also loses one whose sale ends.
func (c *claim) mayHaveLostNight(err error) bool {
	hasEnded := !c.pkg.IsSpan() && errors.Is(err, ErrSaleOver)
	return OutcomeOf(err) == OutcomeNotApplied && (hasEnded || errors.Is(err, ErrUnknownEvent))
}

// isLost reports whether the log has found a seat held or booked, and not just in a channel. A fresher replica cannot change that.
func isLost(err error) bool {
	taken, ok := err.(*SeatsUnavailableError)
	return ok && slices.ContainsFunc(taken.Conflicts, func(k SeatConflict) bool { return k.Status != SeatBlocked })
}
