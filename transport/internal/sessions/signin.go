package sessions

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/scope"
)

const signInPath = "/v1/sign-in"

const removeCookie = 0

// BrowserRoutes returns the routes for signing in and out. They are served before there is a first key, so that an admin with a
// link can create it.
func (s *Service) BrowserRoutes() []dispatch.Route {
	routes := []dispatch.Route{
		dispatch.Define("GET", signInPath, access.See, scope.None, dispatch.ReadNothing, s.options, dispatch.OK),
		dispatch.Define("POST", signInPath, access.See, scope.None, s.readSignIn, ifAvailable(s, s.signIn), signedIn),
		dispatch.Define("DELETE", signInPath, access.See, scope.None, s.readBrowser, ifAvailable(s, dispatch.WithoutResult(s.signOut)), dispatch.NoContent),
		dispatch.Define("POST", signInPath+"/mail", access.See, scope.None, s.readLinkByMail, ifAvailable(s, s.mailLink), dispatch.AsIs),
		dispatch.Define("POST", signInPath+"/oidc", access.See, scope.None, s.readBrowser, ifAvailable(s, s.begin), dispatch.OK),
	}

	// Cookies need a real HTTP request, and Long keeps a route out of batches and websockets.
	for i, route := range routes {
		routes[i] = route.Long().EvenIfClosed()
	}
	return routes
}

type options struct {
	Sessions      bool   `json:"sessions"`
	Keyless       string `json:"keyless"`
	Provider      string `json:"provider,omitempty"`
	Mail          bool   `json:"mail,omitempty"`
	TrustsCallers bool   `json:"trusts_callers,omitempty"`
}

func (s *Service) options(ctx context.Context, _ dispatch.None) (o options, err error) {
	o.Sessions = s.Access != nil
	if o.Sessions && s.Provider != nil {
		o.Provider = s.Provider.Name()
	}
	o.Mail = o.Sessions && s.Access.MailsLinks()
	o.TrustsCallers = s.TrustsCallers
	o.Keyless, err = s.Keyless(ctx)
	return o, err
}

// signInRequest has one credential: a link's token, an API key, or an identity provider's code and state.
type signInRequest struct {
	browser
	link, key   string
	code, state string
}

func (s *Service) readSignIn(c *dispatch.Request) signInRequest {
	r := signInRequest{browser: s.readBrowser(c)}
	body := c.Body()
	switch {
	case body.Has("key"):
		body.Forbid("cannot be used with key", "link", "code", "state")
		r.key = body.Text("key")
	case body.Has("code"):
		body.Forbid("cannot be used with code", "link")
		r.code, r.state = body.Text("code"), body.Text("state")
	default:
		r.link = body.Text("link")
	}
	return r
}

func (s *Service) signIn(ctx context.Context, r signInRequest) (access.Session, error) {
	caller := engine.Caller{Address: engine.CallerFrom(ctx).Address} // drops the identity of whoever was signed in before
	started, err := s.start(engine.WithCaller(ctx, caller), r)
	if err != nil {
		return access.Session{}, err
	}

	// If the audit entry cannot be written, the browser does not get the secret.
	caller.Identity = &access.Identity{Role: started.Role, KeyID: started.SessionID, Name: started.Name}
	entry, err := dispatch.BeginAudit(engine.WithCaller(ctx, caller), s.Access, r.headers, access.AuditEntry{Action: "POST " + signInPath, Privilege: dispatch.SignIn})
	if err != nil {
		return access.Session{}, err
	}
	s.Access.End(entry, http.StatusCreated, "/v1/sessions/"+started.SessionID)

	_ = s.signOut(ctx, r.browser) // if that fails, the earlier session ends by itself
	if r.state != "" {
		r.setCookie(r.attemptCookie(r.state), "", removeCookie)
	}
	r.setCookie(cookiePrefix+started.SessionID, started.Secret+"|"+r.origin, started.Left)
	return started.Session, nil
}

func (s *Service) start(ctx context.Context, r signInRequest) (access.Started, error) {
	switch {
	case r.key != "":
		return s.Access.SignInWithKey(ctx, r.key, s.Length)
	case r.link != "":
		return s.Access.SignInWithLink(ctx, r.link)
	}
	person, err := s.identify(ctx, r)
	if err != nil {
		return access.Started{}, err
	}
	return s.Access.SignIn(ctx, person, s.Length)
}

func signedIn(s access.Session) dispatch.Response {
	return dispatch.Created("/v1/sessions/"+s.SessionID, s)
}

// signOut ends the named session, if any. The cookie stays after an error, so that a retry can finish.
func (s *Service) signOut(ctx context.Context, b browser) error {
	id := header(b.headers, Header)
	secret, err := Secret(b.headers, id)
	if err != nil {
		return nil // it has no session
	}
	if err := s.Access.SignOut(ctx, secret); err != nil {
		return err
	}
	b.setCookie(cookiePrefix+id, "", removeCookie)
	return nil
}
