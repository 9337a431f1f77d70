package api

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/venue"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) venueRoutes() []Route {
	const profile, logo = "/v1/venues/{venue_id}", "/v1/venues/{venue_id}/logo"
	office := a.Backend.Office
	return []Route{
		a.cached(profile, a.wantProfile).Then(currentForKnownCallers),
		dispatch.Define("PUT", profile, access.Make, scope.Venue, readProfile, office.SetVenueProfile, dispatch.OK).Replaces(),
		a.cached(logo, a.wantLogo),
		dispatch.Define("PUT", logo, access.Make, scope.Venue, readLogo, a.setLogo, dispatch.OK).Long().Replaces(),
		dispatch.Define("DELETE", logo, access.Make, scope.Venue, readChangedVenue, dispatch.WithoutResult(office.DeleteVenueLogo), dispatch.NoContent).Replaces(),
	}
}

func (a *API) wantProfile(c *Request) *response.Wanted {
	id := dispatch.ReadID("venue_id")(c)
	level := engine.ConsistencyFrom(c.Context())
	want := eventsWanted(fmt.Sprint("venue ", level, " ", id), level)
	want.Read = func(ctx context.Context) ([]byte, response.State, error) {
		p, err := a.Backend.Office.VenueProfile(engine.WithConsistency(ctx, level), id)
		if err != nil {
			return nil, response.State{}, err
		}
		body, err := response.Marshal(p)
		return body, response.State{Name: fmt.Sprintf("%.16x", sha256.Sum256(body))}, err
	}
	want.Now = func(ctx context.Context) (response.State, error) { // a profile has no version, and only a few hundred bytes
		_, at, err := want.Read(ctx)
		return at, err
	}
	want.Head = func(h http.Header, at response.State) {
		h.Set("ETag", `"`+at.Name+`"`)
		if level == engine.Stale {
			shareBriefly(h)
		}
	}
	return want
}

func readChangedVenue(c *Request) string {
	c.IdempotencyKey() // checked, but not used: the same change has no effect the second time
	return c.Path("venue_id")
}

// readProfile accepts the read-only fields too, so that a client can send back what it has read.
func readProfile(c *Request) venue.Profile {
	body := c.Body()
	p := venue.Profile{
		VenueID: readChangedVenue(c), Name: body.TextOrEmpty("name"), Address: body.TextOrEmpty("address"), ContactEmail: body.TextOrEmpty("contact_email"),
		TermsURL: body.TextOrEmpty("terms_url"), PrivacyURL: body.TextOrEmpty("privacy_url"), Language: body.TextOrEmpty("language"),
		LogoSHA256: body.TextOrEmpty("logo_sha256"),
	}
	if id := body.TextOrEmpty("venue_id"); id != "" && id != p.VenueID {
		body.Refuse("venue_id", "differs from the one in the path, and cannot be changed")
	}
	return p
}

var errNoLogo = &problem.Problem{Kind: problem.NotFound, Detail: "the venue has no logo, or none with this sha256"}

func (a *API) wantLogo(c *Request) *response.Wanted {
	id := c.Path("venue_id")
	sum := c.Query().Text("sha256")
	want := &response.Wanted{Name: "logo " + id + " " + sum, Caching: "public, " + response.Revalidated}
	if sum != "" {
		want.Caching = response.Immutable
	}
	otherVersionWanted := func(current string) bool { return sum != "" && sum != current }
	want.Now = func(ctx context.Context) (response.State, error) {
		p, err := a.Backend.Office.VenueProfile(ctx, id)
		missing := p.LogoSHA256 == "" || otherVersionWanted(p.LogoSHA256)
		if err == nil && missing {
			err = errNoLogo
		}
		return response.State{Name: p.LogoSHA256}, err
	}
	want.Read = func(ctx context.Context) ([]byte, response.State, error) {
		logo, err := a.Backend.Office.VenueLogo(ctx, id)
		at := response.State{Name: fmt.Sprintf("%x", sha256.Sum256(logo.Data)), Type: logo.Type}
		missing := logo.Type == "" || otherVersionWanted(at.Name) // the logo may have changed since Now
		if err == nil && missing {
			err = errNoLogo
		}
		return logo.Data, at, err
	}
	want.Head = func(h http.Header, at response.State) {
		h.Set("ETag", `"`+at.Name+`"`)
		h.Set("Cross-Origin-Resource-Policy", "cross-origin") // for shops whose pages have a Cross-Origin-Embedder-Policy
	}
	return want
}

type logoUpload struct {
	venueID string
	file    []byte
}

// maxLogoUpload is far above a logo's limit, so that the engine can say what is wrong with a phone's photo.
const maxLogoUpload = 8 << 20 // bytes

// readLogo accepts any Content-Type except a form's, since the format is detected from the content.
func readLogo(c *Request) logoUpload {
	r := logoUpload{venueID: readChangedVenue(c)}
	if strings.HasPrefix(request.First(c.Header.Values("Content-Type")), "multipart/") {
		c.Reject(errFormUpload)
	}
	r.file, _ = c.Upload(maxLogoUpload, request.BodyTimeout)
	return r
}

func (a *API) setLogo(ctx context.Context, r logoUpload) (venue.Profile, error) {
	return a.Backend.Office.SetVenueLogo(ctx, r.venueID, r.file)
}
