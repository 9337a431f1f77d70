// Package venues validates, stores and reads the profiles of venues.
package venues

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/internal/picture"
	"github.com/usherhq/usher/engine/venue"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Read returns a venue's profile, which is empty if it has none. It copies and hashes the logo, so frequent readers use a [Cache].
func Read(set *replicas.Set, venueID string) (venue.Profile, venue.Logo, error) {
	stored, err := load(set, venueID)
	if err != nil {
		return venue.Profile{}, venue.Logo{}, err
	}
	return decode(stored)
}

const directoryGroup = 0

func load(set *replicas.Set, venueID string) (stored directory.Profile, err error) {
	err = set.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { stored = d.Profile(venueID) })
	return stored, err
}

func decode(stored directory.Profile) (p venue.Profile, logo venue.Logo, err error) {
	if stored.Details != "" {
		err = json.Unmarshal([]byte(stored.Details), &p)
	}
	p.VenueID = stored.Venue
	if stored.Logo != "" {
		file := picture.File(stored.Logo)
		logo = venue.Logo{Type: file.Type(), Data: file}
		p.LogoSHA256 = fmt.Sprintf("%x", sha256.Sum256(file))
	}
	return p, logo, err
}

// SetDetails replaces all of a profile but its logo.
func SetDetails(ctx context.Context, set *replicas.Set, p venue.Profile) error {
	details, err := encodeDetails(p)
	if err != nil {
		return err
	}
	return store(ctx, set, &directory.SetProfile{Venue: p.VenueID, Details: details, SetDetails: true})
}

// SetLogo replaces a logo by a file that has passed [CheckLogo]. nil removes it.
func SetLogo(ctx context.Context, set *replicas.Set, venueID string, file []byte) error {
	return store(ctx, set, &directory.SetProfile{Venue: venueID, Logo: string(file), SetLogo: true})
}

func store(ctx context.Context, set *replicas.Set, c *directory.SetProfile) error {
	requireVersion := func() error {
		stored, err := load(set, c.Venue)
		if set.Supports(shard.StampVersion) {
			c.If = stored.Sum()
		}
		return err
	}
	return txn.Swap(ctx, requireVersion, func() error { return commit(ctx, set, c) }, directory.ErrConflict)
}

// commit explains ErrBadRequest, which means that the directory is full.
func commit(ctx context.Context, set *replicas.Set, c *directory.SetProfile) error {
	_, err := set.Commit(ctx, directoryGroup, c)
	if errors.Is(err, inventory.ErrBadRequest) {
		return input.Invalid("venue_id", "cannot get a profile, because %d venues already have one", directory.MaxProfiles)
	}
	return err
}
