package api

import (
	"context"
	"net/http"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/integration"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/scope"
)

// integrationRoutes needs access.Make even for reads, because URLs often contain tokens.
func (a *API) integrationRoutes() []Route {
	const webhooks, webhook, origins = "/v1/venues/{venue_id}/webhooks", "/v1/venues/{venue_id}/webhooks/{webhook_id}", "/v1/venues/{venue_id}/origins"
	service := a.Backend.Integrations
	return []Route{
		dispatch.Define("GET", webhooks, access.Make, scope.Venue, dispatch.ReadID("venue_id"), service.Webhooks, dispatch.Items).Costly(),
		dispatch.Define("POST", webhooks, access.Make, newWebhookInScope, readNewWebhook, service.CreateWebhook, webhookCreated),
		dispatch.Define("GET", webhook, access.Make, scope.Venue, readWebhookRef, service.Webhook, dispatch.OK).Costly(),
		dispatch.Define("PATCH", webhook, access.Make, scope.Venue, readWebhookPatch, a.changeWebhook, dispatch.OK).Replaces(),
		dispatch.Define("DELETE", webhook, access.Make, scope.Venue, readWebhookDeletion, dispatch.WithoutResult(service.DeleteWebhook), dispatch.NoContent),
		dispatch.Define("POST", webhook+"/rotate-secret", access.Make, scope.Venue, readRotation, service.RotateSecret, withSecret).Replaces(),
		dispatch.Define("GET", webhook+"/dead-letters", access.Make, scope.Venue, readDeadLetterQuery, service.DeadLetters, dispatch.OK).Costly(),
		dispatch.Define("POST", webhook+"/dead-letters/retry", access.Make, scope.Venue, readDeadLetterChoice, service.RetryDeadLetters, messageCount),
		dispatch.Define("POST", webhook+"/dead-letters/drop", access.Make, scope.Venue, readDeadLetterChoice, service.DropDeadLetters, messageCount),
		dispatch.Define("GET", origins, access.Make, scope.Venue, dispatch.ReadID("venue_id"), service.Origins, dispatch.OK),
		dispatch.Define("PUT", origins, access.Make, originsInScope, readOrigins, service.SetOrigins, dispatch.OK).Replaces(),
	}
}

func webhookRef(c *Request) integration.Ref {
	return integration.Ref{VenueID: c.Path("venue_id"), WebhookID: c.Path("webhook_id")}
}

func readWebhookRef(c *Request) integration.Ref {
	c.Consistency()
	return webhookRef(c)
}

func readWebhookDeletion(c *Request) integration.Ref {
	c.IdempotencyKey() // checked, but not used: a second deletion changes nothing
	return webhookRef(c)
}

// webhookPatch has nil for each setting that the request does not give.
type webhookPatch struct {
	integration.Ref
	url            *string
	news, imported *bool
	otherVenues    *[]string
}

func (p *webhookPatch) read(body *request.Fields) {
	if body.Has("url") {
		p.url = new(body.Text("url"))
	}
	if body.Has("news") {
		p.news = new(body.Flag("news", false))
	}
	if body.Has("imported") {
		p.imported = new(body.Flag("imported", false))
	}
	if body.Has("other_venues") {
		p.otherVenues = new(body.Texts("other_venues"))
	}
}

func (p *webhookPatch) apply(to *integration.Settings) {
	setIfGiven(&to.URL, p.url)
	setIfGiven(&to.News, p.news)
	setIfGiven(&to.Imported, p.imported)
	setIfGiven(&to.OtherVenues, p.otherVenues)
}

func setIfGiven[T any](to, given *T) {
	if given != nil {
		*to = *given
	}
}

func readNewWebhook(c *Request) integration.NewWebhook {
	var given webhookPatch
	body := c.Body()
	given.read(body)
	if given.url == nil {
		body.Refuse("url", "is missing")
	}
	n := integration.NewWebhook{VenueID: c.Path("venue_id"), IdempotencyKey: c.IdempotencyKey()}
	given.apply(&n.Settings)
	return n
}

func newWebhookInScope(c *Request, n integration.NewWebhook) error {
	return scope.CheckVenues(c.Caller.Identity, append([]string{n.VenueID}, n.OtherVenues...)...)
}

func webhookCreated(w integration.Webhook) Response {
	res := withSecret(w)
	res.Status = http.StatusCreated
	res.Location = "/v1/venues/" + w.VenueID + "/webhooks/" + w.WebhookID
	return res
}

// withSecret forbids caching, whatever an application's middleware has set.
func withSecret(w integration.Webhook) Response {
	return Response{Status: http.StatusOK, Header: http.Header{"Cache-Control": {"no-store"}}, Value: w}
}

func readWebhookPatch(c *Request) webhookPatch {
	p := webhookPatch{Ref: webhookRef(c)}
	p.read(c.Body())
	c.IdempotencyKey() // checked, but not used: the same change twice has the same result
	return p
}

// changeWebhook needs every venue of the resulting webhook in the caller's scope, because the caller can choose its URL.
func (a *API) changeWebhook(ctx context.Context, p webhookPatch) (integration.Webhook, error) {
	return a.Backend.Integrations.ChangeWebhook(ctx, p.Ref, func(s *integration.Settings) error {
		p.apply(s)
		return scope.CheckVenues(scope.Of(ctx), s.OtherVenues...)
	})
}

const defaultOverlap = 24 * time.Hour

func readRotation(c *Request) integration.Rotation {
	r := integration.Rotation{Ref: webhookRef(c), Overlap: defaultOverlap}
	if body := c.Body(); body.Has("overlap_seconds") {
		r.Overlap = time.Duration(body.Integer("overlap_seconds", 0, int64(integration.MaxOverlap/time.Second))) * time.Second
	}
	r.IdempotencyKey = c.IdempotencyKey()
	return r
}

func readDeadLetterQuery(c *Request) integration.DeadLetterQuery {
	q := integration.DeadLetterQuery{Ref: readWebhookRef(c)}
	q.After, q.Limit = c.Query().Page()
	return q
}

func readDeadLetterChoice(c *Request) integration.Choice {
	body := c.Body()
	which := integration.Choice{Ref: webhookRef(c), All: body.Flag("all", false)}
	if body.Has("message_ids") {
		which.MessageIDs = body.Texts("message_ids")
	}
	c.IdempotencyKey() // only the request's attempt uses it
	return which
}

func messageCount(n int) Response { return dispatch.OK(map[string]int{"messages": n}) }

func originsInScope(c *Request, o integration.Origins) error {
	identity := c.Caller.Identity
	if err := scope.Venue(c, o); err != nil || !identity.Limited() {
		return err
	}
	return c.Backend.Integrations.CheckListed(c.Context(), o, identity.Venues)
}

func readOrigins(c *Request) integration.Origins {
	o := integration.Origins{VenueID: c.Path("venue_id"), Origins: c.Body().Texts("origins")}
	c.IdempotencyKey() // checked, but not used: the list is replaced
	return o
}
