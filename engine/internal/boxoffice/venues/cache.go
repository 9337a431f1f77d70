package venues

import (
	"sync"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/venue"
	"github.com/usherhq/usher/raftfsm/directory"
)

// Cache keeps the decoded profiles of venues, so that each version of a profile is decoded once. The zero value is ready, and safe for
// concurrent use.
type Cache struct {
	mu      sync.Mutex
	byVenue map[string]decoded
}

type decoded struct {
	from    directory.Profile
	profile venue.Profile
}

// Profile returns a venue's profile as this replica has it. A venue without a profile has an empty one.
func (c *Cache) Profile(set *replicas.Set, venueID string) (venue.Profile, error) {
	stored, err := load(set, venueID)
	if err != nil || stored.Details == "" && stored.Logo == "" { // invented ids take no memory
		return venue.Profile{VenueID: venueID}, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	known := c.byVenue[venueID]
	if known.from != stored { // takes constant time while both share their strings
		known.profile, _, err = decode(stored)
		if err != nil {
			return venue.Profile{}, err
		}
	}
	if c.byVenue == nil || len(c.byVenue) > directory.MaxProfiles { // some have been removed
		c.byVenue = make(map[string]decoded)
	}
	c.byVenue[stored.Venue] = decoded{stored, known.profile}
	return known.profile, nil
}
