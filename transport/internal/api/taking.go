package api

import (
	"context"
	"fmt"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/people"
)

// All that buyers take passes this file, however the call came: seats and places in queues. Here it is checked for whom they
// take it, asked whether they are people, and counted.

// admit checks a claim, gives it what the buyer's token allows, and counts it. decided must be told the hold's id, "" if the
// claim is refused.
func (e withinReach) admit(ctx context.Context, r *engine.HoldRequest) (decided func(holdID string), err error) {
	caller := engine.CallerFrom(ctx)
	if caller.Identity != nil {
		r.Channels, err = caller.Identity.Channels, e.claim(ctx, r)
	}
	if err == nil && e.people.Asks(caller, people.Hold) {
		eventID := r.EventID
		if len(r.Items) > 0 {
			eventID = r.Items[0].EventID // the check of the first event counts for all
		}
		err = e.people.Check(ctx, people.Hold, r.HolderID, eventID)
	}
	if err != nil {
		return nil, err
	}
	return e.limits.Hold(caller)
}

// claim checks that the holder, the events and the tier of a claim are within the caller's reach.
func (e withinReach) claim(ctx context.Context, r *engine.HoldRequest) error {
	err := e.holder(ctx, r.HolderID)
	if err == nil && r.Items == nil {
		err = e.event(ctx, r.EventID)
	}
	for i := 0; i < len(r.Items) && err == nil; i++ {
		err = e.event(ctx, r.Items[i].EventID)
	}
	if err == nil {
		r.Tier, err = e.tier(ctx, r.Tier)
	}
	return err
}

func (e withinReach) Hold(ctx context.Context, r engine.HoldRequest) (engine.Hold, error) {
	decided, err := e.admit(ctx, &r)
	if err != nil {
		return engine.Hold{}, err
	}
	h, err := e.Engine.Hold(ctx, r)
	decided(h.HoldID)
	return h, err
}

func (e withinReach) Join(ctx context.Context, r engine.JoinRequest) (engine.Place, error) {
	err := e.event(ctx, append([]string{r.EventID}, r.Nights...)...)
	if err == nil {
		err = e.holder(ctx, r.HolderID)
	}
	if err == nil {
		r.Tier, err = e.tier(ctx, r.Tier)
	}
	if err == nil {
		err = e.people.Check(ctx, people.Join, r.HolderID, r.EventID)
	}
	if err == nil {
		err = e.limits.Join(engine.CallerFrom(ctx))
	}
	if err != nil {
		return engine.Place{}, err
	}
	return e.Engine.Join(ctx, r)
}

// tier returns the tier in which the caller joins or claims. A buyer has the one that its token names.
func (withinReach) tier(ctx context.Context, named string) (string, error) {
	i := identityIn(ctx)
	if i == nil || i.Role != access.Buyer || named == i.Tier {
		return named, nil
	}
	if named != "" {
		return "", fmt.Errorf("%w: the token does not name the tier %q", engine.ErrForbidden, named)
	}
	return i.Tier, nil
}
