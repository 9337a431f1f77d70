// Package sessions has the routes by which people sign in and admins manage their sessions, and reads a session from a request.
// Only nodes serve these routes: a gateway must never see a person's credentials.
package sessions

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/proxy"
	"github.com/usherhq/usher/transport/internal/qrcode"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/scope"
)

// pagePath is the console's screen that takes a link's token or an identity provider's response.
const pagePath = "/console/sign-in"

// Service serves the routes for sessions and staff.
type Service struct {
	Access     *access.Access          // nil if an application authenticates the callers
	Length     time.Duration           // of a session; 0 means the default
	Provider   access.IdentityProvider // may be nil
	URL        string                  // the console's origin and base path; may be ""
	RequireURL bool                    // if URL is empty, the address is not guessed from the request
	TLS        bool                    // the main listener speaks HTTPS
	Limiter    *limits.Limiter
	// Keyless returns Everything, OnlyPublic or Nothing: what the context's caller may do without a key.
	Keyless func(context.Context) (string, error)
	// TrustsCallers says that callers without a key have full access even when keys exist.
	TrustsCallers bool
}

const (
	Everything = "everything"
	OnlyPublic = "public"
	Nothing    = "nothing"
)

var errNoSessions = &problem.Problem{Kind: problem.NotFound, Detail: "this server has no sessions: the application that embeds it authenticates callers"}

func ifAvailable[In, Out any](s *Service, call func(context.Context, In) (Out, error)) func(context.Context, In) (Out, error) {
	if s.Access == nil {
		return func(context.Context, In) (none Out, _ error) { return none, errNoSessions }
	}
	return call
}

// AdminRoutes returns the routes for admins. consoleAt guesses Service.URL from a request.
func (s *Service) AdminRoutes(consoleAt func(*dispatch.Request) string) []dispatch.Route {
	list := func(ctx context.Context, _ dispatch.None) ([]access.Session, error) { return s.Access.Sessions(ctx) }
	readLink := func(c *dispatch.Request) linkRequest { return s.readLink(c, consoleAt(c)) }
	return append(s.staffRoutes(),
		dispatch.Define("GET", "/v1/sessions", access.Govern, scope.None, dispatch.ReadNothing, ifAvailable(s, list), dispatch.Items).Costly(),
		dispatch.Define("POST", "/v1/sessions", access.Govern, scope.None, readLink, ifAvailable(s, s.createLink), linkCreated).Long(),
		dispatch.Define("DELETE", "/v1/sessions/{session_id}", access.Govern, scope.None, dispatch.ReadRevocation("session_id"), ifAvailable(s, s.revokeSession), dispatch.NoContent),
	)
}

// URLOf returns the origin and base path at which a request has reached the main listener.
func (s *Service) URLOf(c *dispatch.Request) string { return s.originOf(c) + c.BasePath() }

// originOf returns the origin at which a request arrived. It believes the Origin header only from this server's own pages.
func (s *Service) originOf(c *dispatch.Request) string {
	if origin := header(c.Header, "Origin"); isOrigin(origin) && checkOwnPage(c) == nil {
		return origin
	}
	if s.TLS || header(c.Header, "X-Forwarded-Proto") == "https" {
		return "https://" + HostOf(c)
	}
	return "http://" + HostOf(c)
}

func HostOf(c *dispatch.Request) string {
	if conn, ok := c.Conn.(interface{ Host() string }); ok {
		return conn.Host()
	}
	return ""
}

func header(h request.Header, name string) string { return request.First(h.Values(name)) }

// maxOrigin is the length of a scheme, the longest domain and a port. It keeps a link within a QR code.
const maxOrigin = 8 + 253 + 6

func isOrigin(text string) bool {
	u, err := url.Parse(text)
	if err != nil || len(text) > maxOrigin {
		return false
	}
	isWeb := u.Scheme == "http" || u.Scheme == "https"
	return isWeb && u.Host != "" && text == u.Scheme+"://"+u.Host
}

// IsURL accepts an origin with an optional base path, but not /console, which people are likely to include by accident.
func IsURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil {
		return false
	}
	validBase := proxy.ValidBasePath(u.Path) && u.Path != "/console"
	return validBase && isOrigin(strings.TrimSuffix(text, u.Path))
}

type linkRequest struct {
	access.NewLink
	origin string // the address that precedes /console in the link
}

func (r *linkRequest) Exposed() any { return &r.NewLink }

func (s *Service) readLink(c *dispatch.Request, guessed string) linkRequest {
	if s.RequireURL {
		guessed = ""
	}
	body := c.Body()
	r := linkRequest{origin: cmp.Or(strings.TrimSuffix(body.OptionalText("origin"), "/"), s.URL, guessed)}
	r.Name = body.Text("name")
	r.Role = access.Role(body.Text("role"))
	r.Venues = readVenues(body)
	r.Validity = time.Duration(body.OptionalInteger("valid_seconds", 1, int64(access.MaxLinkValidity/time.Second))) * time.Second
	r.Length = cmp.Or(time.Duration(body.OptionalInteger("session_seconds", 1, int64(access.MaxSessionLength/time.Second)))*time.Second, s.Length)
	if s.RequireURL && r.origin == "" {
		body.Refuse("origin", "is required, because this server has no console: give the address of one that has (usher console --console-url)")
	} else if !IsURL(r.origin) {
		body.Refuse("origin", "must be the address that precedes /console, such as https://tickets.example.com")
	}
	r.IdempotencyKey = c.IdempotencyKey()
	return r
}

type link struct {
	access.Link
	URL string `json:"url"`
	QR  string `json:"qr_svg"`
}

func (s *Service) createLink(ctx context.Context, r linkRequest) (link, error) {
	r.By = engine.CallerFrom(ctx).Identity
	made, err := s.Access.CreateLink(ctx, r.NewLink)
	if err != nil {
		return link{}, err
	}
	address := r.origin + pagePath + "#" + made.Token // browsers send a fragment to no server, so it is in no log
	code, err := qrcode.New(address)
	if err != nil {
		return link{}, err
	}
	return link{made, address, string(code.SVG())}, nil
}

// linkCreated forbids caching, whatever a middleware has set, because the response has the token.
func linkCreated(l link) dispatch.Response {
	res := dispatch.Created("/v1/sessions/"+l.SessionID, l)
	res.Header = http.Header{"Cache-Control": {"no-store"}}
	return res
}

func (s *Service) revokeSession(ctx context.Context, r dispatch.Revocation) (dispatch.None, error) {
	return dispatch.None{}, s.Access.RevokeSession(ctx, r.ID, r.Dependents)
}
