package scope

import (
	"context"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// This file checks whether something is in a caller's scope. A buyer's scope is their own holds and bookings, and an API key may be
// limited to some venues or events. The caller is described by an access.Identity, which is nil for a trusted caller, who may do
// everything.

// Of returns the identity of the caller in the context, nil for one without limits.
func Of(ctx context.Context) *access.Identity { return engine.CallerFrom(ctx).Identity }

// Unlimited reports whether all holds and bookings are in scope, so that none has to be read.
func Unlimited(caller *access.Identity) bool {
	if caller == nil {
		return true
	}
	return caller.Role != access.Buyer && !caller.Limited()
}

// CheckEvents returns ErrUnknownEvent if one of the events is out of scope.
func CheckEvents(caller *access.Identity, eventIDs ...string) error {
	for _, id := range eventIDs {
		if !caller.Reaches(id) {
			return fmt.Errorf("%w: %s", engine.ErrUnknownEvent, id)
		}
	}
	return nil
}

// CheckVenues returns ErrForbidden if one of the venues is out of scope. A stock's ID stands for its venue.
func CheckVenues(caller *access.Identity, venueIDs ...string) error {
	for _, id := range venueIDs {
		if !caller.Reaches(id) {
			return fmt.Errorf("%w: the key is not for the venue %q", engine.ErrForbidden, access.VenueOf(id))
		}
	}
	return nil
}

// CheckFilter checks an optional event ID, such as a list's filter. It returns ErrUnknownEvent if the ID is given and out of scope.
func CheckFilter(caller *access.Identity, eventID string) error {
	if eventID == "" {
		return nil
	}
	return CheckEvents(caller, eventID)
}

// CheckHolder returns ErrForbidden if the caller may not act for the holder.
func CheckHolder(caller *access.Identity, holderID string) error {
	if caller.ActsFor(holderID) {
		return nil
	}
	if id, err := engine.CanonicalHolderID(holderID); err == nil && caller.ActsFor(id) {
		return nil
	}
	return fmt.Errorf("%w: the token is for another holder", engine.ErrForbidden)
}

// Tier returns the tier, a class of buyers that a waiting room may prefer, in which a caller joins a waiting room or claims seats.
// It is the tier that the request names, or else the tier in a buyer's token.
func Tier(caller *access.Identity, named string) string {
	if named == "" && caller != nil && caller.Role == access.Buyer {
		return caller.Tier
	}
	return named
}

// CheckTier returns ErrForbidden if a buyer's token does not name the tier.
func CheckTier(caller *access.Identity, tier string) error {
	if caller != nil && caller.Role == access.Buyer && tier != caller.Tier {
		return fmt.Errorf("%w: the token does not name the tier %q", engine.ErrForbidden, tier)
	}
	return nil
}

// CheckChannel returns ErrForbidden unless the caller may use a sales channel without the channel's key. That is allowed if the
// caller's token names the channel, or if the caller has the permission access.Run, as staff who sell at the counter do.
func CheckChannel(caller *access.Identity, channel string) error {
	if channel == "" || caller == nil {
		return nil
	}
	if !caller.May(access.Run) && !slices.Contains(caller.Channels, channel) {
		return fmt.Errorf("%w: the credentials do not name the channel %q: send its channel_key instead", engine.ErrForbidden, channel)
	}
	return nil
}
