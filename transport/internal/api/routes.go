package api

import (
	"slices"

	"golang.org/x/time/rate"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/integration"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/ops"
	"github.com/usherhq/usher/transport/internal/response"
)

// New returns the API of an engine.
func New(c Config) *API {
	a := &API{
		Config: c,
		bodies: response.NewCache(c.CacheBytes),

		alternatives: rate.NewLimiter(alternativesPerSecond, alternativesAtOnce),
	}
	a.routes = slices.DeleteFunc(slices.Concat(
		a.chartRoutes(), a.draftRoutes(), a.eventRoutes(), a.voucherRoutes(), a.seatRoutes(), a.blockRoutes(), a.heatRoutes(),
		a.reportRoutes(),
		a.claimRoutes(), a.reservationRoutes(), a.bookingRoutes(), a.disputeRoutes(), a.moveRoutes(), a.historyRoutes(), a.orderRoutes(), a.importRoutes(), a.feedRoutes(),
		a.queueRoutes(), a.roomRoutes(), a.invitationRoutes(), a.waitlistRoutes(), a.resaleRoutes(),
		a.counterRoutes(),
		a.doorRoutes(), a.webhookRoutes(), a.integrationRoutes(), a.quotaRoutes(), a.KeyRoutes(), callerRoutes(),
		ops.Routes(c.Engine, c.Log, c.Checkup, c.TrustsCallers),
	), func(t Route) bool { return !t.Served() })
	for i, t := range a.routes {
		a.routes[i] = a.guardUnpublished(t)
	}
	return a
}

// Routes returns the routes under /v1 that the engine supports, except those for websockets and batches.
func (a *API) Routes() []Route { return a.routes }

// Table returns the routes of a node with Usher's own engine, for [dispatch.Route.Relayed]. They cannot be called.
func Table() []Route {
	e := new(engine.Engine)
	return New(Config{Engine: &backend.Backend{Engine: e, Core: e, Integrations: new(integration.Service), WaitlistEntry: e.WaitlistEntry}}).routes
}
