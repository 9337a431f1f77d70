package sessions

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// A session's secret is in a cookie that scripts cannot read. A request may use the cookie only if it comes from the origin that
// signed in, and gives the session's ID in a header. Without that header, the buyers' page, which shares the console's origin,
// would act as staff.
//
// The cookie's name includes the ID, because cookies ignore ports, and two servers on one host would overwrite each other's. It
// has no __Host- prefix, which would send the secret to every path of the host, including an embedding application's. Another
// subdomain can therefore set a cookie of the same name, but a cookie is used only if it holds the secret of the session that the
// header names.

// Header names the session of a request. It is not among the headers that CORS allows.
const Header = "Usher-Session"

const (
	protocolPrefix = "usher.session." // a websocket cannot have headers, so it offers this and the id as a subprotocol
	cookiePrefix   = "usher_"
	cookiePath     = "/v1"
	hostOnly       = "__Host-" // no other host name can set a cookie with this prefix. It needs HTTPS and the path /
)

func Named(r *http.Request, isSocket bool) string {
	if named := r.Header[Header]; named != nil {
		return named[0]
	}
	if isSocket {
		for _, offered := range websocket.Subprotocols(r) {
			if id, ok := strings.CutPrefix(offered, protocolPrefix); ok {
				return id
			}
		}
	}
	return ""
}

// Secret returns the secret of the named session if the request may use it. The cookie's value is the secret, "|", and the origin
// that signed in.
func Secret(h request.Header, id string) (string, error) {
	secret, signedInAt, _ := strings.Cut(cookieValue(h, cookiePrefix+id), "|")
	site, origin := header(h, "Sec-Fetch-Site"), header(h, "Origin")

	// Only a websocket's handshake names its session without the header. CORS does not protect a handshake, but browsers always
	// send its origin.
	socketWithoutOrigin := h.Values(Header) == nil && origin == ""
	crossSite := site != "" && site != "same-origin"
	otherOrigin := secret != "" && origin != "" && origin != signedInAt
	switch {
	case crossSite, otherOrigin, socketWithoutOrigin:
		return "", fmt.Errorf("%w: only the pages of the origin that signed in may use a session", access.ErrUnauthenticated)
	case !isSecretOf(id, secret):
		return "", access.ErrSessionEnded // the browser has dropped the cookie
	}
	return secret, nil
}

// isSecretOf ties a secret to the session that the request names, since package access finds a session by its secret alone.
func isSecretOf(id, secret string) bool {
	return access.IsSessionID(id) && strings.HasPrefix(secret, "uss_"+strings.TrimPrefix(id, "ses_")+"_")
}

func cookieValue(h request.Header, name string) string {
	r := http.Request{Header: http.Header{"Cookie": h.Values("Cookie")}} // unlike ParseCookie, it skips malformed cookies of others
	if cookie, err := r.Cookie(name); err == nil {
		return cookie.Value
	}
	return ""
}

// checkOwnPage rejects a request from a page of another origin, even one that may call the API. Sec-Fetch-Site also works behind a
// proxy that does not pass the Host on, but browsers send it only over HTTPS and to loopback.
func checkOwnPage(c *dispatch.Request) error {
	site, origin := header(c.Header, "Sec-Fetch-Site"), header(c.Header, "Origin")
	if isOwnPage(site, origin, HostOf(c)) {
		return nil
	}
	return &problem.Problem{Kind: problem.OriginRefused, Detail: fmt.Sprintf("pages of %q may not sign in or out: only this server's own may", origin)}
}

func isOwnPage(site, origin, host string) bool {
	if site != "" {
		return site == "same-origin"
	}
	if origin == "" {
		return true // a page of another origin would have sent an Origin header
	}
	u, err := url.Parse(origin)
	return err == nil && u.Host != "" && strings.EqualFold(u.Host, host)
}

type browser struct {
	origin  string
	base    string
	headers request.Header
	set     http.Header // the response's headers
}

func (s *Service) readBrowser(c *dispatch.Request) browser {
	c.Reject(checkOwnPage(c))
	c.IdempotencyKey() // checked, but not used: a secret is never stored, so no response can be repeated
	c.ResponseHeader().Set("Cache-Control", "no-store")
	return browser{s.originOf(c), c.BasePath(), c.Header, c.ResponseHeader()}
}

func (b browser) secure() bool { return strings.HasPrefix(b.origin, "https:") }

// setCookie sets a cookie, or removes it if ttl is 0.
func (b browser) setCookie(name, value string, ttl time.Duration) {
	path := b.base + cookiePath
	if strings.HasPrefix(name, hostOnly) {
		path = "/"
	}
	const removeNow = -1
	seconds := int((ttl + time.Second - 1) / time.Second)
	b.set.Add("Set-Cookie", (&http.Cookie{
		Name: name, Value: value, Path: path, MaxAge: cmp.Or(seconds, removeNow),
		HttpOnly: true, SameSite: http.SameSiteStrictMode, Secure: b.secure(),
	}).String())
}
