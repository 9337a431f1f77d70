package api

import (
	"context"
	"net/http"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/scope"
)

// KeyRoutes returns the routes for API keys and for the audit log. The operations listener serves them too.
func (a *API) KeyRoutes() []Route {
	return []Route{
		dispatch.Define("GET", "/v1/keys", access.Govern, scope.None, dispatch.ReadNothing, a.listKeys, dispatch.Items).Costly(),
		dispatch.Define("POST", "/v1/keys", access.Govern, scope.None, readNewKey, a.createKey, keyCreated),
		dispatch.Define("DELETE", "/v1/keys/{key_id}", access.Govern, scope.None, readKeyID, a.revokeKey, dispatch.NoContent),
		dispatch.Define("GET", "/v1/audit", access.Govern, scope.None, readAuditQuery, a.readAudit, dispatch.OK).Costly(),
	}
}

// keys returns the keys of the engine. The engine of an embedder may have none.
func (a *API) keys() (*access.Access, error) {
	if a.Backend.Keys == nil {
		return nil, &problem.Problem{Kind: problem.NotFound, Detail: "this server has no API keys: the application that embeds it authenticates callers"}
	}
	return a.Backend.Keys, nil
}

func (a *API) listKeys(ctx context.Context, _ dispatch.None) ([]access.Key, error) {
	keys, err := a.keys()
	if err != nil {
		return nil, err
	}
	return keys.Keys(ctx)
}

// readNewKey reads a request for a key. It needs no idempotency key: a key that was made twice can be revoked.
func readNewKey(c *Request) access.NewKey {
	body := c.Body()
	n := access.NewKey{Name: body.Text("name"), Role: access.Role(body.Text("role"))}
	if body.Has("venues") {
		n.Venues = body.Texts("venues")
	}
	if body.Has("expires_at") {
		text := body.Text("expires_at")
		var err error
		n.Expires, err = access.ParseExpiry(text)
		if err != nil {
			body.Refuse("expires_at", err.Error())
		}
	}
	c.IdempotencyKey()
	return n
}

func (a *API) createKey(ctx context.Context, n access.NewKey) (access.Created, error) {
	keys, err := a.keys()
	if err != nil {
		return access.Created{}, err
	}
	return keys.Create(ctx, n)
}

// keyCreated responds with a new key, including its secret. It forbids caching, whatever an application's middleware has set.
func keyCreated(k access.Created) Response {
	res := dispatch.Created("/v1/keys/"+k.KeyID, k)
	res.Header = http.Header{"Cache-Control": {"no-store"}}
	return res
}

func readKeyID(c *Request) string {
	c.IdempotencyKey() // checked, but not used: revoking twice changes nothing
	return c.Path("key_id")
}

func (a *API) revokeKey(ctx context.Context, keyID string) (dispatch.None, error) {
	keys, err := a.keys()
	if err == nil {
		_, err = keys.Revoke(ctx, keyID)
	}
	return dispatch.None{}, err
}

func readAuditQuery(c *Request) access.AuditQuery {
	q := c.Query()
	query := access.AuditQuery{KeyID: q.TextOrEmpty("key_id"), About: q.TextOrEmpty("about")}
	query.After, query.Limit = q.Page()
	if since := q.Text("since"); since != "" {
		var err error
		query.Since, err = time.Parse(time.RFC3339, since)
		if err != nil {
			q.Refuse("since", "must be a time such as 2030-05-01T10:00:00Z")
		}
	}
	return query
}

func (a *API) readAudit(ctx context.Context, q access.AuditQuery) (access.AuditPage, error) {
	keys, err := a.keys()
	if err != nil {
		return access.AuditPage{}, err
	}
	return keys.Audit(ctx, q)
}

func callerRoutes() []Route {
	return []Route{dispatch.Public("/v1/caller", access.Ask, func(c *Request) (Response, error) { return dispatch.OK(CallerShown(c.Context())), c.Decoded() })}
}

// callerShown is the response to GET /v1/caller.
type callerShown struct {
	// Trusted callers may do everything, without a key.
	Trusted   bool        `json:"trusted"`
	Role      access.Role `json:"role,omitempty"` // absent for a trusted caller, and for one who only sees what everybody may
	KeyID     string      `json:"key_id,omitempty"`
	SessionID string      `json:"session_id,omitempty"`
	Name      string      `json:"name,omitempty"`
	HolderID  string      `json:"holder_id,omitempty"`
	BookingID string      `json:"booking_id,omitempty"`
	Venues    []string    `json:"venues,omitempty"`
	Events    []string    `json:"events,omitempty"`
	Tier      string      `json:"tier,omitempty"`
	ExpiresAt time.Time   `json:"expires_at,omitzero"`

	Permissions []access.Right `json:"permissions"`
}

// utcOrZero returns t in UTC. JSON leaves a zero time out only if it is the very zero value.
func utcOrZero(t time.Time) time.Time {
	if t.IsZero() {
		return time.Time{}
	}
	return t.UTC()
}

// CallerShown returns the response to GET /v1/caller for the caller in the context.
func CallerShown(ctx context.Context) any {
	c := engine.CallerFrom(ctx)
	i := c.Identity
	if i == nil {
		return callerShown{Trusted: true, HolderID: c.Holder, Permissions: i.Permissions()}
	}
	shown := callerShown{
		Role: i.Role, KeyID: i.KeyID, Name: i.Name, HolderID: i.Holder, BookingID: i.Booking, Venues: i.Venues, Events: i.Events, Tier: i.Tier,
		ExpiresAt: utcOrZero(i.Expires), SessionID: i.SessionID(), Permissions: i.Permissions(),
	}
	if i.IsRenewalLink() {
		shown.BookingID = ""
	}
	if shown.SessionID != "" {
		shown.KeyID = ""
	}
	return shown
}
