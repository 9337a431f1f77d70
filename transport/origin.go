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
	"github.com/usherhq/usher/transport/internal/botcheck"
	"github.com/usherhq/usher/transport/internal/calls"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
)

// origins decides which pages may call the API and open the websocket: those of this server's own host, those of
// the listed origins, and those that a venue allows. A browser connects to loopback for any page, and only the origin shows
// which page it is.
type origins struct {
	listed map[string]bool                                       // as canonicalOrigin writes them
	venues func(origin string) (venues []string, anyOrigin bool) // nil if the engine has no such settings
}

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

// venuesOf is [integration.Service.VenuesOf].
func (o *origins) venuesOf(origin string) (venues []string, anyOrigin bool) {
	if o.venues == nil {
		return nil, false
	}
	return o.venues(origin)
}

// allow reports whether a request's origin is accepted. A request without an origin is accepted, because no page sent
// it.
func (o *origins) allow(r *http.Request) bool {
	if o.trusts(r.Header, r.Host) {
		return true
	}
	// The venue may have allowed the origin after the caller was authenticated, and so too late to confine it.
	i := engine.CallerFrom(r.Context()).Identity
	venues, _ := o.venuesOf(r.Header.Get("Origin"))
	return len(venues) > 0 && i != nil && (i.Page != "" || i.Role == access.Nobody)
}

// trusts reports whether a request is from no page, or from one that may act at all venues. The schemes of the server's own
// page and of its request may differ: behind a proxy that ends TLS, the page is https and the request http. Browsers also name
// that page in Sec-Fetch-Site, a header that pages cannot set. That works even behind proxies that do not pass the Host on.
func (o *origins) trusts(h request.Header, host string) bool {
	origin := h.Values("Origin")
	if len(origin) == 0 || request.First(h.Values("Sec-Fetch-Site")) == "same-origin" || o.listed[canonicalOrigin(origin[0])] {
		return true
	}
	u, err := url.Parse(origin[0])
	return err == nil && u.Host != "" && hostWithoutDefaultPort(u.Host) == hostWithoutDefaultPort(host)
}

// confines reports whether a request is from a page that is allowed only because some venues allow it. own is as for judge.
func (o *origins) confines(h request.Header, host, own string) bool {
	origin := request.First(h.Values("Origin"))
	if origin == "" || origin == own {
		return false
	}
	venues, _ := o.venuesOf(origin)
	return len(venues) > 0 && !o.trusts(h, host)
}

// confine limits the caller on a page to the venues that allow the page's origin. With an error, the caller has only its address.
func (o *origins) confine(caller engine.Caller, origin string) (engine.Caller, error) {
	i := access.Identity{Role: access.Shop} // for a trusted caller: all that can be done at a venue
	if caller.Identity != nil {
		i = *caller.Identity
	}
	if i.Role == access.Nobody {
		return caller, nil
	}
	venues, _ := o.venuesOf(origin)
	if len(i.Venues) > 0 {
		venues = slices.DeleteFunc(slices.Clone(i.Venues), func(v string) bool { return !slices.Contains(venues, v) })
	}
	if len(venues) == 0 {
		return engine.Caller{Address: caller.Address}, errOtherPage(origin)
	}
	i.Venues = venues
	i.Page = strings.Clone(origin)
	caller.Identity = &i
	return caller, nil
}

// stillAllow returns an error if a venue of a confined caller no longer allows its page.
func (o *origins) stillAllow(i *access.Identity) error {
	venues, _ := o.venuesOf(i.Page)
	if slices.ContainsFunc(i.Venues, func(v string) bool { return !slices.Contains(venues, v) }) {
		return errOtherPage(i.Page)
	}
	return nil
}

func errOtherPage(origin string) error {
	return fmt.Errorf("%w: the venue of the key or token does not allow pages of %q", access.ErrUnauthenticated, origin)
}

// hostWithoutDefaultPort returns a host in lower case, without the default port of HTTP or HTTPS. Some proxies add that
// port, but browsers never do.
func hostWithoutDefaultPort(host string) string {
	host = strings.ToLower(host)
	if name, port, err := net.SplitHostPort(host); err == nil && (port == "80" || port == "443") {
		if strings.Contains(name, ":") {
			return "[" + name + "]"
		}
		return name
	}
	return host
}

func canonicalOrigin(origin string) string { return integration.CanonicalOrigin(origin) }

// What pages of the listed origins may send and read. If a resource does not have a method, the resource itself
// responds with 405.
const (
	corsMethods = "GET, HEAD, POST, PUT, PATCH, DELETE"
	corsRequest = "Authorization, Content-Type, Idempotency-Key, If-Match, If-None-Match, Admission-Token, Usher-Holder, X-Request-Id, Traceparent, Tracestate, " + botcheck.Header
	corsMaxAge  = "600" // seconds a browser may remember a preflight
	// A page whose origin a venue has removed is no longer confined, so its preflights must not last.
	corsVenueMaxAge = "5"
)

var corsResponse = strings.Join(calls.ResponseHeaders, ", ")

// judge decides on a request's origin, "" for none. page is the origin of the server's own page if that is not the
// request's host, and otherwise "". Unless matters is true, the response is the same for all origins.
func (o *origins) judge(origin, page string) (matters, allowed bool) {
	venues, anyOrigin := o.venuesOf(origin)
	if len(o.listed) == 0 && page == "" && !anyOrigin {
		return false, false
	}
	return true, origin != "" && (origin == page || len(venues) > 0 || o.listed[canonicalOrigin(origin)])
}

// cors adds the headers that let pages of the allowed origins call the API; see judge. It returns true for a preflight, to
// which the caller responds with 204.
func (s *Server) cors(r *dispatch.Request, page string, add func(name, value string)) (preflight bool) {
	origin := request.First(r.Header.Values("Origin"))
	matters, allowed := s.origins.judge(origin, page)
	// A cached read may outlast the setting, so it varies even while no origin is allowed.
	if r.Resource.FromServers || !matters && (!isRead(r.Method) || s.isFile(r)) {
		return false
	}
	add("Vary", "Origin") // also without an allowed origin, so that caches keep the responses apart
	if !allowed {
		return false
	}
	add("Access-Control-Allow-Origin", origin)
	add("Access-Control-Expose-Headers", corsResponse)
	if r.Method != http.MethodOptions || request.First(r.Header.Values("Access-Control-Request-Method")) == "" {
		return false
	}
	add("Access-Control-Allow-Methods", corsMethods)
	add("Access-Control-Allow-Headers", corsRequest)
	if origin == page || s.origins.listed[canonicalOrigin(origin)] {
		add("Access-Control-Max-Age", corsMaxAge)
	} else {
		add("Access-Control-Max-Age", corsVenueMaxAge)
	}
	s.pipeline.Measure(r.Resource, r.Method, http.StatusNoContent, 0)
	return true
}
