package api

import (
	"context"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) counterRoutes() []Route {
	return append(a.tillRoutes(),
		dispatch.Define("GET", "/v1/counter", access.Run, scope.None, dispatch.ReadNothing, a.describeCounter, dispatch.OK))
}

type counterDescription struct {
	PaymentMethods []string `json:"payment_methods"`
}

// describeCounter lists the methods that the engine accepts on the seller's word.
func (a *API) describeCounter(context.Context, dispatch.None) (counterDescription, error) {
	d := counterDescription{PaymentMethods: []string{}}
	for _, method := range []string{"cash", "card"} {
		if a.Backend.Node.TrustsCaller(method) {
			d.PaymentMethods = append(d.PaymentMethods, method)
		}
	}
	return d, nil
}
