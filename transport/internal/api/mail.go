package api

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) mailRoutes() []Route {
	office := a.Backend.Office
	return []Route{
		dispatch.Public("/v1/mail", access.See, a.mailStatus),
		dispatch.Define("GET", "/v1/mail/failed", access.Read, scope.None, readFailedMailQuery, office.FailedMail, dispatch.OK).Costly(), // the engine returns only mail in the caller's scope
		dispatch.Define("POST", "/v1/mail/retry", access.Govern, scope.None, readMailRetry, a.retryMail, messageCount).Costly(),
		dispatch.Define("GET", "/v1/bookings/{booking_id}/mail", access.Read, scope.Booking, dispatch.ReadID("booking_id"), office.MailLog, dispatch.OK),
		dispatch.Define("POST", "/v1/bookings/{booking_id}/mail", access.Run, scope.Booking, readResend, office.ResendMail, accepted),
		dispatch.Define("POST", "/v1/venues/{venue_id}/order-links", access.See, scope.None, readOrderSearch, a.sendOrderLinks, accepted).Costly(),
	}
}

func accepted[T any](v T) Response { return Response{Status: http.StatusAccepted, Value: v} }

func (a *API) mailStatus(c *Request) (Response, error) {
	return dispatch.OK(map[string]bool{"enabled": a.Backend.Office.SendsMail()}), c.Decoded()
}

func readFailedMailQuery(c *Request) (q mail.FailedQuery) {
	c.Consistency()
	q.After, q.Limit = c.Query().Page()
	return q
}

func readMailRetry(c *Request) struct{} {
	c.IdempotencyKey() // only the request's attempt uses it
	return struct{}{}
}

func (a *API) retryMail(ctx context.Context, _ struct{}) (int, error) {
	return a.Backend.Office.RetryMail(ctx)
}

func readResend(c *Request) mail.Resend {
	return mail.Resend{BookingID: c.Path("booking_id"), IdempotencyKey: c.IdempotencyKey()}
}

func readOrderSearch(c *Request) mail.OrderSearch {
	// Anybody may ask about any venue, so skip the check that it exists and is in scope.
	c.SubjectFound = true
	body := c.Body()
	c.IdempotencyKey() // checked, but not used: nothing is stored
	return mail.OrderSearch{VenueID: c.Path("venue_id"), Email: body.Text("email"), Language: body.TextOrEmpty("language")}
}

func (a *API) sendOrderLinks(ctx context.Context, q mail.OrderSearch) (struct{}, error) {
	if err := needAddress(ctx); err != nil {
		return struct{}{}, err
	}
	return struct{}{}, a.Limiter.MailLink(engine.CallerFrom(ctx), "orders at "+q.VenueID, q.Email, func() error { return a.Backend.Office.SendOrderLinks(ctx, q) })
}
