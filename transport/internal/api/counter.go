package api

import (
	"context"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/scope"
)

// A counter is where staff sell in person. Its tills are in till.go, and it uses the ordinary routes for claims and quotes.

// counterRoutes returns the routes of the package.
func (a *API) counterRoutes() []Route {
	e := a.Engine
	trusts := trustedMethods(backend.Method(e, "TrustsCaller", e.Core.TrustsCaller))
	return append(a.tillRoutes(),
		dispatch.Define("GET", "/v1/counter", access.Run, scope.None, dispatch.ReadNothing, trusts.describe, dispatch.OK).If(trusts != nil))
}

// counterDescription is the response to GET /v1/counter.
type counterDescription struct {
	PaymentMethods []string `json:"payment_methods"`
}

// trustedMethods is the engine's TrustsCaller.
type trustedMethods func(method string) bool

func (trusts trustedMethods) describe(context.Context, dispatch.None) (counterDescription, error) {
	d := counterDescription{PaymentMethods: []string{}}
	for _, method := range []string{"cash", "card"} {
		if trusts(method) {
			d.PaymentMethods = append(d.PaymentMethods, method)
		}
	}
	return d, nil
}
