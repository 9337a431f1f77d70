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
func Unlimited(i *access.Identity) bool { return i == nil || i.Role != access.Buyer && !i.Limited() }

// Covers reports whether a hold, a booking or an entry of a waiting list is in scope.
func Covers(i *access.Identity, holderID, eventID string, items []engine.HoldItem) bool {
	return engine.InScope(i, holderID, eventID, items)
}

// CheckEvents returns ErrUnknownEvent if one of the events is out of scope.
func CheckEvents(i *access.Identity, eventIDs ...string) error {
	for _, id := range eventIDs {
		if !i.Reaches(id) {
			return fmt.Errorf("%w: %s", engine.ErrUnknownEvent, id)
		}
	}
	return nil
}

// CheckVenues returns ErrForbidden if one of the venues is out of scope.
func CheckVenues(i *access.Identity, venueIDs ...string) error {
	for _, id := range venueIDs {
		if !i.Reaches(id) {
			return fmt.Errorf("%w: the key is not for the venue %q", engine.ErrForbidden, id)
		}
	}
	return nil
}

// CheckFilter checks an optional event ID, such as a list's filter. It returns ErrUnknownEvent if the ID is given and out of scope.
func CheckFilter(i *access.Identity, eventID string) error {
	if eventID == "" {
		return nil
	}
	return CheckEvents(i, eventID)
}

// CheckHolder returns ErrForbidden if the caller may not act for the holder.
func CheckHolder(i *access.Identity, holderID string) error {
	if i.ActsFor(holderID) {
		return nil
	}
	if id, err := engine.CanonicalHolderID(holderID); err == nil && i.ActsFor(id) {
		return nil
	}
	return fmt.Errorf("%w: the token is for another holder", engine.ErrForbidden)
}

// Tier returns the tier in which a caller joins or claims: the one that the request names, or else that of a buyer's token.
func Tier(i *access.Identity, named string) string {
	if named == "" && i != nil && i.Role == access.Buyer {
		return i.Tier
	}
	return named
}

// CheckTier returns ErrForbidden if a buyer's token does not name the tier.
func CheckTier(i *access.Identity, tier string) error {
	if i != nil && i.Role == access.Buyer && tier != i.Tier {
		return fmt.Errorf("%w: the token does not name the tier %q", engine.ErrForbidden, tier)
	}
	return nil
}

// CheckChannel returns ErrForbidden unless the caller may use a channel without its key: its token names it, or it may sell at the counter.
func CheckChannel(i *access.Identity, channel string) error {
	if channel != "" && i != nil && !i.May(access.Run) && !slices.Contains(i.Channels, channel) {
		return fmt.Errorf("%w: the credentials do not name the channel %q: send its channel_key instead", engine.ErrForbidden, channel)
	}
	return nil
}
