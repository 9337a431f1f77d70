package integration

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/inventory"
)

const directoryGroup = 0

// Origins are the web origins whose pages may call the API and open the websocket for a venue. At other venues they may do
// only what everybody may.
type Origins struct {
	VenueID string   `json:"venue_id"`
	Origins []string `json:"origins"` // up to 50, such as https://shop.example
}

// Origins returns a venue's origins.
func (svc *Service) Origins(ctx context.Context, venueID string) (Origins, error) {
	x, err := serviceOf(svc).read(ctx, venueID)
	return Origins{venueID, append([]string{}, x.OriginsOf(venueID)...)}, err
}

// SetOrigins replaces a venue's origins, and returns them as browsers send them. It is idempotent.
func (svc *Service) SetOrigins(ctx context.Context, o Origins) (Origins, error) {
	s := serviceOf(svc)
	list, err := checkOrigins(o.Origins)
	if err := s.ready(ctx, checkVenue("venue_id", o.VenueID), err); err != nil {
		return Origins{}, err
	}
	_, err = s.outbox.Replicas.Commit(ctx, directoryGroup, &directory.SetOrigins{Venue: o.VenueID, Origins: list})
	switch {
	case errors.Is(err, inventory.ErrBadRequest):
		return Origins{}, input.Invalid("origins", "%d venues have origins, and no more are allowed", directory.MaxOriginVenues)
	case errors.Is(err, directory.ErrConflict):
		return Origins{}, errNewOrigin("an origin that they do not list")
	case err != nil:
		return Origins{}, err
	}
	return Origins{o.VenueID, list}, nil
}

// CheckListed returns access.ErrForbidden if o has an origin that none of the venues lists. An organizer must not add one, because
// every caller that comes with a listed origin is confined to the venues that list it.
func (svc *Service) CheckListed(ctx context.Context, o Origins, venues []string) error {
	list, invalid := checkOrigins(o.Origins)
	x, err := serviceOf(svc).read(withLeaderRead(ctx), o.VenueID, invalid)
	if err != nil {
		return err
	}
	if origin := x.NewOrigin(venues, list); origin != "" {
		return errNewOrigin(origin)
	}
	return nil
}

func errNewOrigin(origin string) error {
	return fmt.Errorf("%w: a caller that is limited to some venues cannot add %s: ask an admin to list it for the venue", access.ErrForbidden, origin)
}

// originForm excludes wildcards, paths, and the origin "null", which any page can have.
var originForm = regexp.MustCompile(`^[a-z][a-z0-9+.-]*://([a-z0-9._-]+|\[[0-9a-f:.]+\])(:[0-9]{1,5})?$`)

func checkOrigins(given []string) ([]string, error) {
	if len(given) > directory.MaxVenueOrigins {
		return nil, input.Invalid("origins", "has %d origins; at most %d are allowed", len(given), directory.MaxVenueOrigins)
	}
	list := []string{}
	for i, text := range given {
		origin := strings.TrimSuffix(strings.ToLower(text), "/")
		if len(origin) > directory.MaxOriginLen || !originForm.MatchString(origin) {
			return nil, input.Invalid(fmt.Sprintf("origins[%d]", i),
				"is not an origin such as https://shop.example: it has at most %d characters, no path, no wildcard, and non-ASCII names in Punycode", directory.MaxOriginLen)
		}
		origin = CanonicalOrigin(origin)
		if !slices.Contains(list, origin) {
			list = append(list, origin)
		}
	}
	return list, nil
}

// CanonicalOrigin returns an origin as browsers send it: in lower case and without its scheme's default port. Other
// text is returned unchanged.
func CanonicalOrigin(origin string) string {
	u, err := url.Parse(strings.ToLower(origin))
	if err != nil || u.Host == "" {
		return origin
	}
	host := u.Host
	if port := defaultPorts[u.Scheme]; port != "" {
		host = strings.TrimSuffix(host, ":"+port)
	}
	return u.Scheme + "://" + host
}

var defaultPorts = map[string]string{"http": "80", "https": "443"}

// originIndex is a copy of the origins, which requests read without a lock.
type originIndex struct {
	applied uint64                  // the last entry of the directory's log that this copy includes
	from    []*directory.SetOrigins // venues was built from these
	venues  map[string][]string
}

// VenuesOf returns the venues that allow an origin, as far as this node knows; the caller must not change them. anyOrigin reports
// whether any venue allows any origin. It waits for nothing.
//
//go:noinline
func (svc *Service) VenuesOf(origin string) (venues []string, anyOrigin bool) {
	x := serviceOf(svc).originIndex()
	return x.venues[origin], len(x.venues) > 0
}

// AllOrigins returns the result of VenuesOf for every origin that a venue allows; the caller must not change it.
//
//go:noinline
func (svc *Service) AllOrigins() map[string][]string { return serviceOf(svc).originIndex().venues }

func (s *service) originIndex() *originIndex {
	old := s.origins.Load()
	applied := s.outbox.Replicas.Reader(directoryGroup).Applied()
	if old != nil && old.applied == applied {
		return old
	}

	stored, err := s.outbox.Integrations()
	x := &originIndex{applied: applied, from: stored.Origins}
	switch {
	case old == nil:
		x.venues = venuesByOrigin(x.from)
	case err != nil, slices.Equal(old.from, x.from): // the replica has halted, or the origins are the same
		x.from, x.venues = old.from, old.venues
	default:
		x.venues = venuesByOrigin(x.from)
	}
	s.origins.Store(x)
	return x
}

func venuesByOrigin(all []*directory.SetOrigins) map[string][]string {
	venues := map[string][]string{}
	for _, o := range all {
		for _, origin := range o.Origins {
			venues[origin] = append(venues[origin], o.Venue)
		}
	}
	return venues
}
