package venues

import (
	"sync"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/venue"
	"github.com/usherhq/usher/raftfsm/directory"
)

// Cache decodes each version of a profile once. The zero value is ready, and safe for concurrent use.
type Cache struct {
	mu      sync.Mutex
	byVenue map[string]decoded
}

type decoded struct {
	from    directory.Profile
	profile venue.Profile
}

func (c *Cache) Profile(set *replicas.Set, venueID string) (venue.Profile, error) {
	stored, err := load(set, venueID)
	isEmpty := stored.Details == "" && stored.Logo == ""
	if err != nil || isEmpty { // an empty profile is not cached, so that requests for invented ids use no memory
		return venue.Profile{VenueID: venueID}, err
	}

	// Comparing an unchanged profile is cheap despite its logo, because both values point to the same strings.
	c.mu.Lock()
	defer c.mu.Unlock()
	known := c.byVenue[venueID]
	if known.from != stored {
		known.profile, _, err = decode(stored)
		if err != nil {
			return venue.Profile{}, err
		}
	}

	// More entries than there can be profiles means that some were deleted.
	if c.byVenue == nil || len(c.byVenue) > directory.MaxProfiles {
		c.byVenue = make(map[string]decoded)
	}
	c.byVenue[stored.Venue] = decoded{stored, known.profile}
	return known.profile, nil
}
