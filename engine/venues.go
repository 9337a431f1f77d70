package engine

import (
	"context"

	"github.com/usherhq/usher/engine/internal/boxoffice/venues"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/venue"
)

// This file reads and changes a venue's profile: the public details and the logo that buyers see.

// VenueProfile returns a venue's profile, which is public. If there is none, it has only VenueID, whether or not the venue has
// events. Errors: *InvalidError, read errors.
func (eng *Engine) VenueProfile(ctx context.Context, venueID string) (venue.Profile, error) {
	e := instanceOf(eng)
	if err := e.awaitProfile(ctx, venueID); err != nil {
		return venue.Profile{}, err
	}
	return e.profiles.Profile(e.replicas, venueID)
}

// VenueLogo returns a copy of a venue's logo; the zero Logo if it has none. Errors: *InvalidError, read errors.
func (eng *Engine) VenueLogo(ctx context.Context, venueID string) (venue.Logo, error) {
	e := instanceOf(eng)
	if err := e.awaitProfile(ctx, venueID); err != nil {
		return venue.Logo{}, err
	}
	_, logo, err := venues.Read(e.replicas, venueID)
	return logo, err
}

// awaitProfile validates a read of a profile, and waits until the directory (group 0), which stores the profiles, is as current as
// ctx demands.
func (e *instance) awaitProfile(ctx context.Context, venueID string) error {
	if err := e.checkReady(ctx, input.CheckID("venue_id", venueID)); err != nil {
		return err
	}
	const directoryGroup = 0
	return e.replicas.AwaitFreshness(ctx, directoryGroup)
}

// SetVenueProfile replaces all of a profile but its logo, and ignores LogoSHA256. It is idempotent. Errors: *InvalidError,
// consensus errors.
func (eng *Engine) SetVenueProfile(ctx context.Context, p venue.Profile) (venue.Profile, error) {
	e := instanceOf(eng)
	if err := e.checkReady(ctx, input.CheckID("venue_id", p.VenueID)); err != nil {
		return venue.Profile{}, err
	}
	if err := venues.SetDetails(ctx, e.replicas, p); err != nil {
		return venue.Profile{}, err
	}
	p, err := e.profiles.Profile(e.replicas, p.VenueID)
	return p, replicas.Applied(err)
}

// SetVenueLogo replaces a venue's logo by a PNG or JPEG file of at most 60 KiB and 2048 × 2048 pixels. Errors: as for
// SetVenueProfile.
func (eng *Engine) SetVenueLogo(ctx context.Context, venueID string, file []byte) (venue.Profile, error) {
	e := instanceOf(eng)
	if err := e.checkReady(ctx, input.CheckID("venue_id", venueID), venues.CheckLogo(file)); err != nil {
		return venue.Profile{}, err
	}
	if err := venues.SetLogo(ctx, e.replicas, venueID, file); err != nil {
		return venue.Profile{}, err
	}
	p, err := e.profiles.Profile(e.replicas, venueID)
	return p, replicas.Applied(err)
}

// DeleteVenueLogo removes a venue's logo, if it has one. Errors: as for SetVenueProfile.
func (eng *Engine) DeleteVenueLogo(ctx context.Context, venueID string) error {
	e := instanceOf(eng)
	if err := e.checkReady(ctx, input.CheckID("venue_id", venueID)); err != nil {
		return err
	}
	return venues.SetLogo(ctx, e.replicas, venueID, nil)
}
