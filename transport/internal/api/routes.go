package api

import (
	"slices"

	"golang.org/x/time/rate"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/ops"
	"github.com/usherhq/usher/transport/internal/response"
)

// New returns the API of a backend. A gateway's backend has no engine, so its API has only the route for seat maps.
func New(c Config) *API {
	a := &API{
		Config: c,
		Engine: c.Backend.Engine,
		bodies: response.NewCache(c.CacheBytes),

		alternatives: rate.NewLimiter(alternativesPerSecond, alternativesAtOnce),
	}
	all := a.seatRoutes()
	if a.Engine != nil {
		all = slices.Concat(a.coreRoutes(), a.boxOfficeRoutes(), a.adminRoutes())
	}
	for _, route := range all {
		a.routes = append(a.routes, a.guardUnpublished(route))
	}
	return a
}

func (a *API) coreRoutes() []Route {
	return slices.Concat(
		a.chartRoutes(), a.eventRoutes(), a.seatRoutes(), a.blockRoutes(), a.heatRoutes(), a.stockRoutes(),
		a.claimRoutes(), a.reservationRoutes(), a.bookingRoutes(), a.feedRoutes(),
		a.queueRoutes(), a.roomRoutes(), a.invitationRoutes(), a.guestRoutes(), a.networkRoutes(),
	)
}

func (a *API) boxOfficeRoutes() []Route {
	return slices.Concat(
		a.venueRoutes(), a.seriesRoutes(), a.draftRoutes(), a.voucherRoutes(), a.importRoutes(), a.counterRoutes(), a.webhookRoutes(),
		a.orderRoutes(), a.moveRoutes(), a.disputeRoutes(), a.historyRoutes(), a.waitlistRoutes(), a.resaleRoutes(),
		a.doorRoutes(), a.reportRoutes(), a.mailRoutes(), a.packageRoutes(), a.spanRoutes(), a.unitRoutes(), a.renewalRoutes(),
	)
}

func (a *API) adminRoutes() []Route {
	return slices.Concat(
		a.integrationRoutes(), a.quotaRoutes(), a.KeyRoutes(), callerRoutes(),
		ops.Routes(a.Backend, a.Log, a.Checkup, a.TrustsCallers),
	)
}

// Routes returns the routes under /v1, except those for websockets and batches.
func (a *API) Routes() []Route { return a.routes }

// Table returns a node's routes, from which a gateway learns what to forward. Their engine was never opened, so their handlers
// must not be called.
func Table() []Route {
	return New(Config{Backend: backend.Of(new(engine.Engine))}).routes
}
