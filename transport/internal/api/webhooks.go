package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/scope"
)

// webhookRoutes needs no key and no Content-Type, because the payment provider's signature over the body authenticates the request.
func (a *API) webhookRoutes() []Route {
	return []Route{dispatch.Define("POST", "/v1/webhooks/{method}", dispatch.Signed, scope.None, readWebhook, a.providerWebhook, dispatch.OK)}
}

type webhook struct {
	method string // the payment method
	header http.Header
	body   []byte
}

func readWebhook(c *Request) webhook {
	*c.Query() = request.Query{} // an operator may have given the provider a URL with any query
	body, _ := c.RawBody(request.MaxBody, request.BodyTimeout)
	return webhook{c.Path("method"), request.HTTPHeader(c.Header), body}
}

// providerWebhook succeeds only once the webhook is in the log. If that fails, the response is a 503, which providers retry.
func (a *API) providerWebhook(ctx context.Context, w webhook) (engine.NoticeResult, error) {
	result, err := a.Backend.PaymentNotice(ctx, w.method, w.header, w.body)
	var invalidMethod *engine.InvalidError
	switch {
	case err == nil:
		return result, nil
	case errors.As(err, &invalidMethod):
		return result, &problem.Problem{Kind: problem.NotFound, Detail: fmt.Sprintf("no payment method %q sends webhooks", w.method), Cause: err}
	case errors.Is(err, payment.ErrBadNotice):
		a.Log.Warn("usher: a provider webhook was rejected", "method", w.method, "err", err) // its body must not be logged
		return result, &problem.Problem{Kind: problem.BadNotice, Detail: "its signature, age or format is invalid; the log says which", Cause: err}
	}
	a.Log.Warn("usher: a provider webhook could not be processed: the provider will retry it", "method", w.method, "err", err)
	return result, problem.Unavailable(err)
}
