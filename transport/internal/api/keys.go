package api

import (
	"context"
	"net/http"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/scope"
)

// KeyRoutes are served by the operations listener too.
func (a *API) KeyRoutes() []Route {
	return []Route{
		dispatch.Define("GET", "/v1/keys", access.Govern, scope.None, dispatch.ReadNothing, a.listKeys, dispatch.Items).Costly(),
		dispatch.Define("POST", "/v1/keys", access.Govern, scope.None, readNewKey, a.Backend.Keys.Create, keyCreated),
		dispatch.Define("DELETE", "/v1/keys/{key_id}", access.Govern, scope.None, dispatch.ReadRevocation("key_id"), a.revokeKey, dispatch.NoContent),
		dispatch.Define("GET", "/v1/audit", access.Govern, scope.None, readAuditQuery, a.Backend.Keys.Audit, dispatch.OK).Costly(),
	}
}

func (a *API) listKeys(ctx context.Context, _ dispatch.None) ([]access.Key, error) {
	return a.Backend.Keys.Keys(ctx)
}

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
	n.By = c.Caller.Identity
	n.IdempotencyKey = c.IdempotencyKey()
	return n
}

// keyCreated forbids caching of the secret, whatever an application's middleware has set.
func keyCreated(k access.Created) Response {
	res := dispatch.Created("/v1/keys/"+k.KeyID, k)
	res.Header = http.Header{"Cache-Control": {"no-store"}}
	return res
}

func (a *API) revokeKey(ctx context.Context, r dispatch.Revocation) (dispatch.None, error) {
	_, err := a.Backend.Keys.Revoke(ctx, r.ID, r.Dependents)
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
