package api

import (
	"context"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/scope"
)

// The counter is where staff sell in person. This file lists its routes: one that says which payment methods it takes, and those of
// its tills (till.go). Its claims and quotes are in reservations.go.

func (a *API) counterRoutes() []Route {
	return append(a.tillRoutes(),
		dispatch.Define("GET", "/v1/counter", access.Run, scope.None, dispatch.ReadNothing, a.describeCounter, dispatch.OK))
}

// counterDescription is the response to GET /v1/counter.
type counterDescription struct {
	PaymentMethods []string `json:"payment_methods"`
}

// describeCounter lists which of the methods cash and card the engine accepts on the seller's word that the money was paid.
func (a *API) describeCounter(context.Context, dispatch.None) (counterDescription, error) {
	d := counterDescription{PaymentMethods: []string{}}
	for _, method := range []string{"cash", "card"} {
		if a.Backend.Node.TrustsCaller(method) {
			d.PaymentMethods = append(d.PaymentMethods, method)
		}
	}
	return d, nil
}
