package boxoffice

import (
	"context"

	"github.com/usherhq/usher/engine/draft"
	"github.com/usherhq/usher/engine/integration"
	"github.com/usherhq/usher/engine/internal/boxoffice/venues"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/venue"
)

// VenueFilter selects a page of venues.
type VenueFilter struct {
	Limit int    // 1…1000; 0 means 100
	After string // VenuePage.Next of the previous page
}

// Venue is a venue in a list.
type Venue struct {
	VenueID string `json:"venue_id"`
	Events  int    `json:"events"`         // also ended and cancelled ones
	Name    string `json:"name,omitempty"` // from its profile
}

// VenuePage is one page of venues; Next is empty on the last page.
type VenuePage struct {
	Items []Venue `json:"items"`
	Next  string  `json:"next,omitempty"`
}

// Venues lists the venues of the caller's API key, by id. A caller that is not limited to some venues gets every venue that has an
// event or a profile.
// Errors: as for [engine.Engine.Charts].
func (o *Office) Venues(ctx context.Context, f VenueFilter) (VenuePage, error) {
	e := instanceOf(o)
	if err := e.CheckReady(ctx, e.NeedWholeVenues(ctx, "list venues"), input.PageLimit(&f.Limit), input.CheckOptionalID("after", f.After)); err != nil {
		return VenuePage{}, err
	}
	list, err := e.Catalog.OwnVenues(ctx, f.After, f.Limit+1)
	if err != nil {
		return VenuePage{}, err
	}
	page := VenuePage{Items: []Venue{}}
	if len(list) > f.Limit {
		page.Next = list[f.Limit-1].ID
		list = list[:f.Limit]
	}
	for _, v := range list {
		p, err := e.Profiles.Profile(e.Replicas, v.ID)
		if err != nil {
			return VenuePage{}, err
		}
		page.Items = append(page.Items, Venue{VenueID: v.ID, Events: v.Events, Name: p.Name})
	}
	return page, nil
}

// Drafts returns the unfinished work of chart editors.
//
//go:noinline
func (o *Office) Drafts() *draft.Service { return instanceOf(o).Drafts }

// Integrations returns the webhooks and allowed origins that venues set for themselves.
//
//go:noinline
func (o *Office) Integrations() *integration.Service { return instanceOf(o).Integrations }

// VenueProfile returns a venue's profile, which is public. If there is none, it has only VenueID, whether or not the venue has
// events. Errors: *engine.InvalidError, read errors.
func (o *Office) VenueProfile(ctx context.Context, venueID string) (venue.Profile, error) {
	e := instanceOf(o)
	if err := e.awaitProfile(ctx, venueID); err != nil {
		return venue.Profile{}, err
	}
	return e.Profiles.Profile(e.Replicas, venueID)
}

// VenueLogo returns a copy of a venue's logo; the zero Logo if it has none. Errors: *engine.InvalidError, read errors.
func (o *Office) VenueLogo(ctx context.Context, venueID string) (venue.Logo, error) {
	e := instanceOf(o)
	if err := e.awaitProfile(ctx, venueID); err != nil {
		return venue.Logo{}, err
	}
	_, logo, err := venues.Read(e.Replicas, venueID)
	return logo, err
}

func (e *instance) awaitProfile(ctx context.Context, venueID string) error {
	if err := e.CheckReady(ctx, input.CheckID("venue_id", venueID)); err != nil {
		return err
	}
	const directoryGroup = 0
	return e.Replicas.AwaitFreshness(ctx, directoryGroup)
}

// SetVenueProfile replaces all of a profile but its logo, and ignores LogoSHA256. It is idempotent. Errors: *engine.InvalidError,
// consensus errors.
func (o *Office) SetVenueProfile(ctx context.Context, p venue.Profile) (venue.Profile, error) {
	e := instanceOf(o)
	if err := e.CheckReady(ctx, input.CheckID("venue_id", p.VenueID)); err != nil {
		return venue.Profile{}, err
	}
	if err := venues.SetDetails(ctx, e.Replicas, p); err != nil {
		return venue.Profile{}, err
	}
	p, err := e.Profiles.Profile(e.Replicas, p.VenueID)
	return p, replicas.Applied(err)
}

// SetVenueLogo replaces a venue's logo by a PNG or JPEG file of at most 60 KiB and 2048 × 2048 pixels. Errors: as for
// SetVenueProfile.
func (o *Office) SetVenueLogo(ctx context.Context, venueID string, file []byte) (venue.Profile, error) {
	e := instanceOf(o)
	if err := e.CheckReady(ctx, input.CheckID("venue_id", venueID), venues.CheckLogo(file)); err != nil {
		return venue.Profile{}, err
	}
	if err := venues.SetLogo(ctx, e.Replicas, venueID, file); err != nil {
		return venue.Profile{}, err
	}
	p, err := e.Profiles.Profile(e.Replicas, venueID)
	return p, replicas.Applied(err)
}

// DeleteVenueLogo removes a venue's logo, if it has one. Errors: as for SetVenueProfile.
func (o *Office) DeleteVenueLogo(ctx context.Context, venueID string) error {
	e := instanceOf(o)
	if err := e.CheckReady(ctx, input.CheckID("venue_id", venueID)); err != nil {
		return err
	}
	return venues.SetLogo(ctx, e.Replicas, venueID, nil)
}
