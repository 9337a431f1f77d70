// Package counter has the routes that tell what a counter can take, and those of its tills. Its claims and quotes are in package
// api, with the others.
package counter

import (
	"context"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/api/parts"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/scope"
)

// Routes returns the routes of the package.
func Routes(e *backend.Backend, download parts.Download) []dispatch.Route {
	trusts := trustedMethods(backend.Method(e, "TrustsCaller", e.Core.TrustsCaller))
	return append(tillRoutes(e, download),
		dispatch.Define("GET", "/v1/counter", access.Run, scope.None, parts.ReadNothing, trusts.describe, parts.OK).If(trusts != nil))
}

// description is the response to GET /v1/counter.
type description struct {
	PaymentMethods []string `json:"payment_methods"`
}

// trustedMethods is the engine's TrustsCaller.
type trustedMethods func(method string) bool

func (trusts trustedMethods) describe(context.Context, parts.None) (description, error) {
	d := description{PaymentMethods: []string{}}
	for _, method := range []string{"cash", "card"} {
		if trusts(method) {
			d.PaymentMethods = append(d.PaymentMethods, method)
		}
	}
	return d, nil
}
