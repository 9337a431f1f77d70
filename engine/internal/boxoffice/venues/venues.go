// Package venues validates, stores and reads the profiles of venues.
package venues

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/picture"
	"github.com/usherhq/usher/engine/venue"
	"github.com/usherhq/usher/raftfsm/directory"
)

// Read returns a venue's profile and logo, as this replica has them. A venue without a profile has an empty one.
func Read(set *replicas.Set, venueID string) (p venue.Profile, logo venue.Logo, err error) {
	var stored directory.Profile
	if err = set.Reader(0).ViewDirectory(func(d *directory.Directory) { stored = d.Profile(venueID) }); err == nil && stored.Details != "" {
		err = json.Unmarshal([]byte(stored.Details), &p)
	}
	if p.VenueID = venueID; stored.Logo != "" {
		file := picture.File(stored.Logo)
		logo, p.LogoSHA256 = venue.Logo{Type: file.Type(), Data: file}, fmt.Sprintf("%x", sha256.Sum256(file))
	}
	return p, logo, err
}
