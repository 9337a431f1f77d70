package engine

import (
	"context"
	"errors"
	"slices"
)

// A node checks a claim against its own copy of the event's settings and chart. That copy may be behind the leader's, and it may have
// changed since an earlier attempt of the same request was granted. So before a node rejects a claim, it catches up with the leader,
// checks the claim again, and looks for the result of an earlier attempt. A granted claim takes none of these steps.

// reject ends a claim that this node has rejected without asking the log. It writes an earlier attempt's hold to h, or else
// returns cause, or errCaughtUp if the claim must be checked again.
func (c *claim) reject(ctx context.Context, cause error, h *Hold) error {
	if !c.isCurrentEnough(cause) && c.e.replicas.MayBeBehind(ctx, cause) {
		err := c.catchUp(ctx)
		if err != errCaughtUp {
			return err
		}
		// Check the claim again, unless its admission has failed: Config.Admission may accept a token only once.
		if c.stage != claimNotAdmitted {
			return errCaughtUp
		}
	}
	return c.replayOr(ctx, cause, h)
}

func (c *claim) isCurrentEnough(cause error) bool {
	if c.caughtUp {
		return true
	}
	// A claim without an admission token can have been granted only before its event got a waiting room. This replica knows of the
	// room, so it also has every hold of that event from before then.
	return len(c.parts) == 1 && errors.Is(cause, ErrAdmissionRequired)
}

// errCaughtUp makes a claim start over.
var errCaughtUp = errors.New("usher: the claim must be checked again")

// rejectUnprepared ends a claim for which prepare has failed. To find an earlier attempt, it makes the idempotency key, which
// prepare may not have reached.
func (c *claim) rejectUnprepared(ctx context.Context, r *HoldRequest, cause error, h *Hold) error {
	if c.isFinal(ctx, r, cause) {
		return cause
	}
	if r.IdempotencyKey != "" && !r.hasNights() { // findNights has made the key of a package or a span.
		if err := c.makeKey(ctx, r, r.items()); err != nil {
			return err
		}
		// A replayed response must list the seats in the same order as the first response.
		if !c.parts[0].ref.Prices.NeedsTerms && len(r.Channels) == 0 && r.namesOnlySeats(c.mode) {
			c.seatsAsAsked = r.SeatIDs
		}
	}
	return c.reject(ctx, cause, h)
}

// isFinal reports whether neither a newer replica nor an earlier attempt can change an error of prepare.
func (c *claim) isFinal(ctx context.Context, r *HoldRequest, err error) bool {
	if c.stage == claimUnchecked {
		return true
	}
	mayBeRetry := r.IdempotencyKey != ""
	if errors.Is(err, ErrAdmissionRequired) {
		// An earlier attempt may have been granted before a change of the settings added the waiting room.
		changed := slices.ContainsFunc(c.parts, func(p claimPart) bool { return p.ref.Version > 1 }) // A new event has version 1.
		return !mayBeRetry || !changed
	}
	if mayBeRetry {
		return false
	}
	return c.stage == claimNotAdmitted || !c.e.replicas.MayBeBehind(ctx, err)
}

// catchUpIfStale returns errCaughtUp in place of err if the log may have rejected the claim because it was built from outdated state.
func (c *claim) catchUpIfStale(ctx context.Context, r *HoldRequest, err error) error {
	// This node looks up the keys of Channels in its own replica. With an outdated key, the log treats the channel's seats as
	// blocked, or the channel as unknown.
	keyMayBeOld := len(r.Channels) > 0 && !c.caughtUp
	mayBeAdmitted := r.AdmissionToken != "" || r.AtCounter
	_, seatsUnavailable := err.(*SeatsUnavailableError)

	stale := false
	switch {
	case seatsUnavailable: // Most errors of a rush end here.
		stale = keyMayBeOld && !isLost(err) && c.e.replicas.MayBeBehind(ctx, err)
	case errors.Is(err, ErrSettingsChanged), keyMayBeOld && errors.Is(err, ErrUnknownChannel):
		stale = true
	case err == ErrAdmissionRequired && mayBeAdmitted:
		// Only the log returns this error unwrapped. The event has a waiting room that this node did not know of.
		stale = true
	case c.pkg != nil:
		stale = c.mayHaveLostNight(err)
	}
	if stale {
		return c.catchUp(ctx)
	}
	return err
}

// catchUp returns errCaughtUp once this node has all that the leaders of the claim's groups have.
func (c *claim) catchUp(ctx context.Context) error {
	for i := range c.parts {
		ref := c.parts[i].ref
		groupDone := slices.ContainsFunc(c.parts[:i], func(p claimPart) bool { return p.ref.Group == ref.Group })
		if !groupDone {
			if err := c.e.replicas.CatchUpToReject(ctx, ref.Group); err != nil {
				return err
			}
		}

		// Refresh the event's settings. For a package or a span, findNights does that: it reads the series again, which may
		// have lost some of these nights.
		if c.pkg != nil {
			break
		}
		if _, err := c.e.catalog.Local(ctx, ref); err != nil {
			return err
		}
	}
	return errCaughtUp
}

// mayHaveLostNight reports whether err may be about a night that has left the package or span. Both lose a deleted night, but
// only a package loses one whose sale ends.
func (c *claim) mayHaveLostNight(err error) bool {
	if OutcomeOf(err) != OutcomeNotApplied {
		return false
	}
	hasEnded := !c.pkg.IsSpan() && errors.Is(err, ErrSaleOver)
	return hasEnded || errors.Is(err, ErrUnknownEvent)
}

// isLost reports whether a seat is held or booked, so that catching up would not help. A blocked seat may instead belong to a
// channel whose newest key this node lacks.
func isLost(err error) bool {
	taken, ok := err.(*SeatsUnavailableError)
	return ok && slices.ContainsFunc(taken.Conflicts, func(k SeatConflict) bool { return k.Status != SeatBlocked })
}
