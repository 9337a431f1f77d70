package transport

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/sessions"
)

// SessionHeader names the session whose cookie authenticates a request. Without it, the cookie is ignored.
const SessionHeader = sessions.Header // "Usher-Session"

// SignIn configures the sessions of people who use the console. There are none with Config.Callers.
type SignIn struct {
	// SessionLength is how long a session lasts, up to [access.MaxSessionLength]. 0 means 12 hours.
	SessionLength time.Duration
	// URL is what precedes /console in the console's address, such as "https://office.example.com" or "https://shop.example/tickets".
	// One-time links lead there. If it is "", that is guessed from the request for the link.
	URL string
	// RequireURL turns that guess off, for a server without the console. Unless URL is set, a request for a link must say where it leads.
	RequireURL bool
	// Provider lets people sign in with their organization's accounts. Package oidc has one. If it is nil, they need a link or a key.
	Provider access.IdentityProvider
}

func (c SignIn) validate() error {
	n := c.SessionLength
	inRange := time.Second <= n && n <= access.MaxSessionLength
	if n != 0 && !inRange {
		return fmt.Errorf("transport: Config.SignIn.SessionLength is %v: it must be from 1s to %v", n, access.MaxSessionLength)
	}
	if c.URL == "" {
		return nil
	}
	if sessions.IsURL(c.URL) && request.Printable(c.URL) {
		return nil
	}
	return checkOrigin("SignIn.URL", c.URL)
}

func newSessions(cfg *Config, c *callers, limiter *limits.Limiter) *sessions.Service {
	s := &sessions.Service{
		Length: cfg.SignIn.SessionLength, Provider: cfg.SignIn.Provider, URL: cfg.SignIn.URL, RequireURL: cfg.SignIn.RequireURL, TLS: cfg.TLS != nil,
		Limiter: limiter, Keyless: c.keylessMay, TrustsCallers: c.trust,
	}
	if c.hasSessions() {
		s.Access = c.access
	}
	return s
}

func (c *callers) hasSessions() bool { return c.access != nil && c.check == nil }

// inSession returns the caller of a session, without an Address. It checks the session even where a local caller would be trusted
// anyway, so that the audit log names the person.
func (c *callers) inSession(ctx context.Context, h request.Header, id string) (engine.Caller, error) {
	secret, err := sessions.Secret(h, id)
	if err != nil {
		return engine.Caller{}, err
	}
	staff, err := c.access.RecogniseSession(ctx, secret)
	if err != nil {
		return engine.Caller{}, err
	}
	return engine.Caller{Name: staff.Scope(), Identity: staff}, nil
}

// keylessMay returns what the caller in ctx may do without a key, for [sessions.Service.Keyless].
func (c *callers) keylessMay(ctx context.Context) (string, error) {
	beforeFirstKey := sessions.OnlyPublic
	if c.beforeFirstKey(engine.CallerFrom(ctx).Locality).Identity == nil {
		beforeFirstKey = sessions.Everything
	}
	switch {
	case c.check != nil:
		return sessions.OnlyPublic, nil // as far as Usher knows
	case c.access == nil:
		return beforeFirstKey, nil
	}

	startingErr := c.knowsKeys()
	hasKeys, readErr := c.access.HasKeys()
	if err := cmp.Or(startingErr, readErr); err != nil {
		return "", err
	}
	switch {
	case !hasKeys && c.closed:
		return sessions.Nothing, nil
	case !hasKeys:
		return beforeFirstKey, nil
	case c.trust:
		return sessions.Everything, nil
	}
	return sessions.OnlyPublic, nil
}

// consoleBeside guesses the console's origin, for a sign-in link that is requested on the operations listener. The result is ""
// if Serve is not running.
func (s *Server) consoleBeside(r *dispatch.Request) string {
	main := s.addresses.main.Load()
	if main == nil {
		return ""
	}
	host := main.IP.String()
	scheme := "http://"
	if main.IP.IsUnspecified() {
		host = (&url.URL{Host: sessions.HostOf(r)}).Hostname()
	}
	if s.addresses.secure {
		scheme = "https://"
	}
	return canonicalOrigin(scheme + net.JoinHostPort(host, strconv.Itoa(main.Port)))
}
