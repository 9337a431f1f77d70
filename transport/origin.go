package transport

import (
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/integration"
	"github.com/usherhq/usher/transport/internal/request"
)

// origins decides which web pages may call the API and open the websocket. Even a server on loopback needs this, since a browser
// connects to loopback for any page. There are two kinds of allowed pages:
//
//   - A trusted page may act at all venues. It is on this server's own host, or at an origin in Config.AllowedOrigins.
//   - A confined page is at an origin that some venues allow in their settings. Its caller may act only at those venues.
type origins struct {
	listed map[string]bool                                       // Config.AllowedOrigins, in canonical form
	venues func(origin string) (venues []string, anyOrigin bool) // may be nil
}

const noOrigin = ""

func newOrigins(list []string, venues *integration.Service) *origins {
	o := &origins{listed: map[string]bool{}}
	if venues != nil {
		o.venues = venues.VenuesOf
	}
	for _, origin := range list {
		o.listed[canonicalOrigin(origin)] = true
	}
	return o
}

// venuesOf returns the venues that allow an origin, and whether any venue allows any origin at all.
func (o *origins) venuesOf(origin string) (venues []string, anyOrigin bool) {
	if o.venues == nil {
		return nil, false
	}
	return o.venues(origin)
}

func (o *origins) allow(r *http.Request) bool {
	if o.trusts(r.Header, r.Host) {
		return true
	}

	if venues, _ := o.venuesOf(r.Header.Get("Origin")); len(venues) == 0 {
		return false
	}

	// Authentication normally confines the caller. But a venue may have added the origin just afterwards, and the unconfined
	// caller is then refused.
	identity := engine.CallerFrom(r.Context()).Identity
	if identity == nil {
		return false
	}
	isConfined := identity.Page != ""
	isAnonymous := identity.Role == access.Nobody
	return isConfined || isAnonymous
}

// judge reports whether pages of an origin may call the API. matters is false if no other origin is allowed at all. pageOrigin is
// as in authenticateDirect.
func (o *origins) judge(origin, pageOrigin string) (matters, allowed bool) {
	venues, someVenueHasOrigins := o.venuesOf(origin)
	if len(o.listed) == 0 && pageOrigin == "" && !someVenueHasOrigins {
		return false, false
	}
	if origin == noOrigin {
		return true, false
	}
	return true, origin == pageOrigin || len(venues) > 0 || o.listed[canonicalOrigin(origin)]
}

func (o *origins) trusts(h request.Header, host string) bool {
	origin := h.Values("Origin")
	if len(origin) == 0 {
		return true
	}

	// Browsers mark the server's own page in Sec-Fetch-Site, which pages cannot set. That works even behind a proxy that changes Host.
	if request.First(h.Values("Sec-Fetch-Site")) == "same-origin" || o.listed[canonicalOrigin(origin[0])] {
		return true
	}

	// The schemes may differ, behind a proxy that ends TLS.
	u, err := url.Parse(origin[0])
	return err == nil && u.Host != "" && hostWithoutDefaultPort(u.Host) == hostWithoutDefaultPort(host)
}

// confines reports whether a request is from a confined page. pageOrigin is as in authenticateDirect.
func (o *origins) confines(h request.Header, host, pageOrigin string) bool {
	origin := request.First(h.Values("Origin"))
	if origin == "" || origin == pageOrigin {
		return false
	}
	venues, _ := o.venuesOf(origin)
	return len(venues) > 0 && !o.trusts(h, host)
}

// confine limits the caller on a page to the venues that allow the page's origin. After an error, only the caller's address is set.
func (o *origins) confine(caller engine.Caller, origin string) (engine.Caller, error) {
	// A trusted caller has no identity, and gets the role that can do everything at a venue.
	identity := access.Identity{Role: access.Shop}
	if caller.Identity != nil {
		identity = *caller.Identity
	}
	if identity.Role == access.Nobody {
		return caller, nil
	}

	venues, _ := o.venuesOf(origin)
	if len(identity.Venues) > 0 {
		venues = slices.DeleteFunc(slices.Clone(identity.Venues), func(v string) bool { return !slices.Contains(venues, v) })
	}
	if len(venues) == 0 {
		return engine.Caller{Address: caller.Address}, errOtherPage(origin)
	}

	identity.Venues = venues
	identity.Page = strings.Clone(origin)
	caller.Identity = &identity
	return caller, nil
}

func (o *origins) stillAllow(identity *access.Identity) error {
	venues, _ := o.venuesOf(identity.Page)
	for _, venue := range identity.Venues {
		if !slices.Contains(venues, venue) {
			return errOtherPage(identity.Page)
		}
	}
	return nil
}

func errOtherPage(origin string) error {
	return fmt.Errorf("%w: the venue of the key or token does not allow pages of %q", access.ErrUnauthenticated, origin)
}

// hostWithoutDefaultPort drops :80 and :443, which some proxies add, but browsers never do.
func hostWithoutDefaultPort(host string) string {
	host = strings.ToLower(host)
	name, port, err := net.SplitHostPort(host)
	isDefaultPort := port == "80" || port == "443"
	if err != nil || !isDefaultPort {
		return host
	}
	if strings.Contains(name, ":") {
		return "[" + name + "]"
	}
	return name
}

func canonicalOrigin(origin string) string { return integration.CanonicalOrigin(origin) }
