package scope

import (
	"context"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// Of returns the caller's identity, which is nil for a trusted caller.
func Of(ctx context.Context) *access.Identity { return engine.CallerFrom(ctx).Identity }

// Unlimited reports whether all holds and bookings are in scope.
func Unlimited(caller *access.Identity) bool {
	if caller == nil {
		return true
	}
	return caller.Role != access.Buyer && !caller.Limited()
}

func CheckEvents(caller *access.Identity, eventIDs ...string) error {
	for _, id := range eventIDs {
		if !caller.Reaches(id) {
			return fmt.Errorf("%w: %s", engine.ErrUnknownEvent, id)
		}
	}
	return nil
}

// CheckVenues returns ErrForbidden if a venue is out of scope. A stock's ID stands for its venue.
func CheckVenues(caller *access.Identity, venueIDs ...string) error {
	for _, id := range venueIDs {
		if !caller.Reaches(id) {
			return fmt.Errorf("%w: the key is not for the venue %q", engine.ErrForbidden, access.VenueOf(id))
		}
	}
	return nil
}

func CheckFilter(caller *access.Identity, eventID string) error {
	if eventID == "" {
		return nil
	}
	return CheckEvents(caller, eventID)
}

func CheckHolder(caller *access.Identity, holderID string) error {
	if caller.ActsFor(holderID) {
		return nil
	}
	if id, err := engine.CanonicalHolderID(holderID); err == nil && caller.ActsFor(id) {
		return nil
	}
	return fmt.Errorf("%w: the token is for another holder", engine.ErrForbidden)
}

// Tier returns the waiting room tier that the request names, or else the one in a buyer's token.
func Tier(caller *access.Identity, named string) string {
	if named == "" && caller != nil && caller.Role == access.Buyer {
		return caller.Tier
	}
	return named
}

func CheckTier(caller *access.Identity, tier string) error {
	if caller != nil && caller.Role == access.Buyer && tier != caller.Tier {
		return fmt.Errorf("%w: the token does not name the tier %q", engine.ErrForbidden, tier)
	}
	return nil
}

// CheckChannel checks that the caller may use a channel without its key, as staff at the counter may.
func CheckChannel(caller *access.Identity, channel string) error {
	if channel == "" || caller == nil {
		return nil
	}
	if !caller.May(access.Run) && !slices.Contains(caller.Channels, channel) {
		return fmt.Errorf("%w: the credentials do not name the channel %q: send its channel_key instead", engine.ErrForbidden, channel)
	}
	return nil
}
